package notices

import (
	"errors"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/internal/panics"
	"github.com/hadir-school/hadir/school/incomplete"
)

// The request may have left before the panic, so the attempts are limited as after any unclear response.
func TestPanicDuringAnAttemptIsAnUnclearResponse(t *testing.T) {
	s := newSchool(t)
	s.answer = func(gateway.Message) error { panic("a bug") }
	s.morning(1)
	s.runUntil("08:10")

	if got := s.failures(); len(s.attempts) != maxUnsure || len(got) != 1 || got[0] != "message failed: unclear" {
		t.Errorf("after %d attempts, the backlog has %q", len(s.attempts), got)
	}
	if log := s.nodes[0].log.String(); !strings.Contains(log, "a bug") || !strings.Contains(log, t.Name()) {
		t.Errorf("the log lacks the panic or its stack:\n%s", log)
	}
}

func TestSenderContinuesAfterAPanic(t *testing.T) {
	s := newSchool(t)
	s.morning(1)
	s.runUntil("08:00")
	s.runFor(2 * tick)
	sender := s.nodes[0].sender
	working := sender.cfg.Incomplete
	sender.cfg.Incomplete = func() incomplete.Reasons { panic("a bug") }

	if _, err := sender.guardedStep(t.Context()); !errors.Is(err, panics.ErrPanicked) || !sender.Report().IsFailing {
		t.Errorf("got %v and %+v", err, sender.Report())
	}
	sender.cfg.Incomplete = working
	s.runUntil("08:02")
	s.wantTaken("p1 absent")
}

func TestEachGatewayErrorIsLoggedOnce(t *testing.T) {
	s := newSchool(t)
	s.answer = always(errDown)
	s.morning(1, 11)
	s.runUntil("08:03")
	s.answer = always(&gateway.Error{Class: gateway.ErrUnavailable, Fault: gateway.WrongToken, Status: 401})
	s.runUntil("08:06")
	s.answer = always(&gateway.Error{Class: gateway.ErrRefused, Fault: gateway.Other, Status: 400})
	s.runUntil("08:09")

	for _, fault := range []string{"unreachable", "token", "other"} {
		if log := s.nodes[0].log.String(); strings.Count(log, "fault="+fault) != 1 {
			t.Errorf("want the fault %s once in the log:\n%s", fault, log)
		}
	}
}
