package cluster

import (
	"slices"
	"testing"
	"time"
)

func TestElectionHasTheTimesOfItsWinner(t *testing.T) {
	t.Parallel()
	at := func(ms int64) time.Time { return time.UnixMilli(ms).UTC() }
	const ms = time.Millisecond
	won := Election{Term: 4, Leader: "n2", Former: "n1", Called: at(1550), At: at(1566), Leaderless: 566 * ms}
	started := Election{Term: 4, Leader: "n2", Called: at(20_990), At: at(21_000), Leaderless: 700 * ms}
	other := Election{Term: 4, Leader: "n3", Former: "n1", At: at(1570), Leaderless: 570 * ms}

	for name, tt := range map[string]struct{ seen, won, want Election }{
		"thawed node": {Election{Term: 4, Leader: "n2", Former: "n1", At: at(7257), Leaderless: 6257 * ms}, won, won},
		"winner has just started": {
			Election{Term: 4, Leader: "n2", Former: "n1", At: at(21_002), Leaderless: 20_002 * ms}, started,
			Election{Term: 4, Leader: "n2", Former: "n1", Called: at(20_990), At: at(21_000), Leaderless: 20_002 * ms},
		},
		"two leaders of a term stay visible": {other, won, other},
	} {
		var e elections
		e.add(tt.seen)
		e.add(tt.seen)
		sent, err := decodeElection(tt.won.encode())
		if err != nil {
			t.Fatal(err)
		}
		e.correct(sent)
		e.correct(sent)
		if got := e.newestFirst(); len(got) != 1 || !slices.Equal(got[0].encode(), tt.want.encode()) {
			t.Errorf("%s: %+v, want %+v", name, got, tt.want)
		}
	}
}

func TestCandidacyKeepsItsFirstRoundUntilThereIsALeader(t *testing.T) {
	t.Parallel()
	var e elections
	first := time.UnixMilli(1000)
	e.stand(first)
	e.stand(first.Add(time.Second))
	e.withdraw(first.Add(-time.Millisecond))
	if got := e.candidateSince(); !got.Equal(first) {
		t.Errorf("candidate since %v, want %v", got, first)
	}
	e.withdraw(first)
	if got := e.candidateSince(); !got.IsZero() {
		t.Errorf("candidate since %v with a leader", got)
	}
}
