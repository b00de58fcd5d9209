package cluster

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/logs"
)

func TestOnlyLastingRefusalsHaveACause(t *testing.T) {
	own := transport.Cluster{ID: "ours", Epoch: 5}
	refused := func(code transport.Code, cluster string, epoch uint64) error {
		return &transport.RefusedError{Code: code, Peer: transport.Peer{ClusterID: cluster, Epoch: epoch}}
	}
	for name, tc := range map[string]struct {
		err  error
		want Cause
	}{
		"no common protocol": {fmt.Errorf("dial: %w", transport.ErrVersion), OtherVersion},
		"another preamble":   {refused(transport.CodeVersion, "", 0), OtherVersion},
		"another key":        {transport.ErrWrongKey, OtherKey},
		"no key":             {transport.ErrKeyRequired, OtherKey},
		"a foreign server":   {refused(transport.CodeWrongServer, "theirs", 1), OtherCluster},
		"recovered":          {refused(transport.CodeWrongEpoch, "ours", 6), OtherEpoch},
		"down":               {syscall.ECONNREFUSED, ""},
		"starting":           {refused(transport.CodeNotAdmitted, "ours", 5), ""},
		"an empty disk":      {refused(transport.CodeWrongServer, "", 0), ""},
		"a replaced disk":    {refused(transport.CodeWrongServer, "ours", 5), ""},
		"anything else":      {errors.New("reset"), ""},
	} {
		if got := causeOf(tc.err, own); got != tc.want {
			t.Errorf("%s: %q, want %q", name, got, tc.want)
		}
	}
}

func TestNodeIsExcludedOnlyIfOthersCanDecide(t *testing.T) {
	var servers []server
	for _, id := range []string{"self", "b", "c", "replica"} {
		servers = append(servers, server{target: transport.Target{ID: id}, voter: id != "replica"})
	}
	type causes map[string]Cause
	for name, tc := range map[string]struct {
		leader  string
		refused causes
		want    bool
	}{
		"no quorum":                     {"", nil, false},
		"one refuses, one is down":      {"", causes{"b": OtherKey}, false},
		"a voter and a replica refuse":  {"", causes{"b": OtherKey, "replica": OtherKey}, false},
		"a majority refuses":            {"", causes{"b": OtherVersion, "c": OtherKey}, true},
		"strangers at both addresses":   {"", causes{"b": OtherCluster, "c": OtherCluster}, false},
		"left behind by a recovery":     {"", causes{"b": OtherEpoch}, true},
		"the leader refuses":            {"b", causes{"b": OtherVersion}, true},
		"a follower refuses":            {"b", causes{"c": OtherVersion}, false},
		"a follower was recovered":      {"b", causes{"c": OtherEpoch}, false},
		"a majority refuses the leader": {"self", causes{"b": OtherVersion, "c": OtherVersion}, false},
	} {
		recent := recentRefusals{}
		for id, cause := range tc.refused {
			recent[link{id, transport.ProtocolRPC}] = refusedAt{cause: cause}
		}
		if got := recent.excludes(servers, tc.leader, 2); got != tc.want {
			t.Errorf("%s: %v, want %v", name, got, tc.want)
		}
	}
}

func TestRefusalEndsWithAConnectionOrWithSilence(t *testing.T) {
	now := time.Unix(0, 0)
	r := refusals{log: slog.New(slog.DiscardHandler), limit: logs.NewLimit(func() time.Time { return now })}
	want := func(when string, want ...Refusal) {
		t.Helper()
		if got := r.recent(now).list(); !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", when, got, want)
		}
	}
	r.add(transport.Target{ID: "n3-1"}, transport.ProtocolRPC, refusedAt{cause: OtherKey, at: now})
	r.add(transport.Target{ID: "n2-1"}, transport.ProtocolRPC, refusedAt{cause: OtherVersion, at: now})
	r.add(transport.Target{ID: "n2-1"}, transport.ProtocolRaft, refusedAt{cause: OtherVersion, at: now})
	want("refused", Refusal{"n2", OtherVersion}, Refusal{"n3", OtherKey})

	r.connected(link{"n2-1", transport.ProtocolRPC})
	r.connected(link{"n3-1", transport.ProtocolRPC})
	want("only raft is refused", Refusal{"n2", OtherVersion})

	now = now.Add(refusedFor + 1)
	want("the peer is down")
}

func TestRefusalOfAProbeEndsOnlyWithALaterProbe(t *testing.T) {
	now := time.Unix(10, 0)
	r := refusals{log: slog.New(slog.DiscardHandler), limit: logs.NewLimit(func() time.Time { return now })}
	r.add(transport.Target{ID: "n2-1"}, transport.ProtocolRPC, refusedAt{cause: OtherHistory, at: now, probed: true})

	r.connected(link{"n2-1", transport.ProtocolRPC})
	r.answered("n2-1", now.Add(-time.Millisecond))
	if got := r.recent(now).of("n2-1"); got != OtherHistory {
		t.Errorf("after a new connection and an earlier probe: %q, want %q", got, OtherHistory)
	}
	r.answered("n2-1", now.Add(time.Millisecond))
	if got := r.recent(now).of("n2-1"); got != "" {
		t.Errorf("after a later probe: %q, want no refusal", got)
	}
}
