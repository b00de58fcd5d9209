package activity

import (
	"context"
	"log/slog"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// node is one of the nodes a and b. A third one hangs if it is reachable.
type node struct {
	name      string
	answerers map[string]cluster.Answerer // by node
	hanging   bool
}

func (n node) Status() cluster.Status {
	return cluster.Status{Node: n.name, Nodes: []cluster.NodeStatus{
		{Name: "a", Reachable: true}, {Name: "b", Reachable: true}, {Name: "c", Reachable: n.hanging},
	}}
}

func (n node) Ask(ctx context.Context, member, _ string, body []byte) ([]byte, error) {
	if answer := n.answerers[member]; answer != nil {
		return answer(ctx, body)
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

func (n node) Answer(_ string, f cluster.Answerer) { n.answerers[n.name] = f }

func newLogs(hanging bool) (a, b *Log) {
	answerers, log := make(map[string]cluster.Answerer), slog.New(slog.DiscardHandler)
	return New(node{"a", answerers, hanging}, log), New(node{"b", answerers, hanging}, log)
}

const claimed = 1_000_000 * minute

func TestOnlineAtFindsARequestAtAnyNodeBetweenClaimAndReceipt(t *testing.T) {
	const received = claimed + 60*minute
	phone := SignIn{User: 1, ID: 1}
	for name, tc := range map[string]struct {
		atA, atB []attendance.Millis
		hanging  bool
		want     attendance.Millis
	}{
		"none":         {},
		"at both ends": {atA: []attendance.Millis{claimed - 1, claimed + minute, received - minute, received}},
		"at this node": {atA: []attendance.Millis{claimed + 2*minute, received}, want: claimed + 2*minute},
		"later at another one": {
			atA: []attendance.Millis{claimed + 2*minute}, atB: []attendance.Millis{claimed + 9*minute}, want: claimed + 9*minute,
		},
		"while a node hangs": {atB: []attendance.Millis{claimed + 9*minute}, hanging: true, want: claimed + 9*minute},
		"before a burst": {
			atA:  []attendance.Millis{claimed + 2*minute, received - 2, received, received - 1, received, received - 1},
			want: claimed + 2*minute,
		},
	} {
		a, b := newLogs(tc.hanging)
		for log, times := range map[*Log][]attendance.Millis{a: tc.atA, b: tc.atB} {
			log.Note(SignIn{User: 1, ID: 2}, claimed+30*minute) // the same user's laptop
			for _, at := range times {
				log.Note(phone, at)
			}
		}
		if got := a.OnlineAt(t.Context(), phone, claimed, received); got != tc.want {
			t.Errorf("%s: %d, want %d", name, got, tc.want)
		}
	}
}

func TestSignInAfterTheClaimedTimeCountsAsOnline(t *testing.T) {
	l, _ := newLogs(false)
	const received = claimed + 60*minute
	if got := l.OnlineAt(t.Context(), SignIn{User: 1, Issued: received - 1}, claimed, received); got != received-1 {
		t.Errorf("online at %d, want %d", got, received-1)
	}
}

func TestIdleSignInsAreRemoved(t *testing.T) {
	l, _ := newLogs(false)
	for id := range attendance.SignInID(minSweep - 2) {
		l.Note(SignIn{User: 1, ID: id}, claimed-1)
	}
	l.Note(SignIn{User: 2}, claimed)
	l.Note(SignIn{User: 3}, claimed+attendance.MaxClaimAge)
	if len(l.bySignIn) != 2 {
		t.Errorf("%d sessions are left, want 2", len(l.bySignIn))
	}
}
