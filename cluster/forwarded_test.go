package cluster

import (
	"errors"
	"io"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// The queue records a check-in after ErrNoLeader and ErrUnknown, and returns any other error to the client.
func TestLeadersFailureNeverReachesTheFollowerAsADecision(t *testing.T) {
	t.Parallel()
	for sent, want := range map[error]error{
		ErrNoLeader: ErrNoLeader, ErrClosing: ErrNoLeader, ErrDiskLow: ErrNoLeader,
		ErrUnknown: ErrUnknown, io.ErrUnexpectedEOF: ErrUnknown,
		ErrOverloaded: ErrOverloaded, ErrInvalid: ErrInvalid,
	} {
		d, err := decodeDecision(decision{err: sent}.encode())
		if err != nil || !errors.Is(d.err, want) {
			t.Errorf("%v: got %+v, %v, want %v", sent, d, err, want)
		}
	}
	if err := code(255).err(); !errors.Is(err, ErrUnknown) {
		t.Errorf("code of a later version: got %v, want ErrUnknown", err)
	}
}

func TestTruncatedResponseOfTheLeaderIsNoDecision(t *testing.T) {
	t.Parallel()
	outcome := attendance.Outcome{Status: attendance.AcceptedStatus, Seq: 7}
	whole := decision{result: Result{Outcome: outcome, Leader: "n1", Term: 2, Index: 9}}.encode()
	if _, err := decodeDecision(whole); err != nil {
		t.Fatal(err)
	}
	for length := range whole {
		if d, err := decodeDecision(whole[:length]); !errors.Is(err, errWire) {
			t.Errorf("%d of %d bytes: got %+v, %v", length, len(whole), d, err)
		}
	}
}
