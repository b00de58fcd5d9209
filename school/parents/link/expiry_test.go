package link_test

import (
	"errors"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

const day = 24 * time.Hour

func (s school) wantOpenAfter(d time.Duration, v link.Visit, want error) {
	s.T.Helper()
	s.Clock.Advance(d)
	if _, err := s.open(v, rightDigits); !errors.Is(err, want) {
		s.T.Errorf("opening the link on %s: %v, want %v", s.Today(), err, want)
	}
}

func TestSlipAdmitsNewDevicesForALimitedTime(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	visit := s.putLink(attendance.LinkIssued)
	unlock := func() { s.Put(attendance.Link{UserID: ani, Change: attendance.LinkUnlocked}) }

	unlock() // Unlocking does not shorten the time, and opening does not extend it.
	s.wantOpenAfter(29*day, visit, nil)
	s.wantOpenAfter(day, visit, link.ErrExpired)
	before := s.Entries()
	if _, err := s.open(visit, "0000"); !errors.Is(err, link.ErrExpired) || s.Entries() != before {
		t.Errorf("wrong digits: %v, and %d new entries", err, s.Entries()-before)
	}

	unlock()
	s.wantOpenAfter(6*day, visit, nil)
	s.wantOpenAfter(day, visit, link.ErrExpired)

	visit = s.putLink(attendance.LinkReplaced)
	s.wantOpenAfter(29*day, visit, nil)
	s.wantOpenAfter(day, visit, link.ErrExpired)
}

func TestKeyAdmitsADeviceWithoutRenewingTheSlip(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	visit := s.putLink(attendance.LinkIssued)
	s.wantOpenAfter(60*day, visit, link.ErrExpired)

	tokens, err := link.UseKey(t.Context(), &s.Cluster, s.sendKey(phone), "press")
	if err != nil || tokens[ani] == "" {
		t.Errorf("tokens %v, error %v", tokens, err)
	}
	s.wantOpenAfter(0, visit, link.ErrExpired)
}

// A restore signs all devices out, and the guardians have only their slips.
func TestRestoreRenewsEverySlip(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	visit := s.putLink(attendance.LinkIssued)
	s.wantOpenAfter(60*day, visit, link.ErrExpired)

	s.Restore(s.Entries())
	s.wantOpenAfter(29*day, visit, nil)
	s.wantOpenAfter(day, visit, link.ErrExpired)
}

func TestRecoveryRenewsNoSlip(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	visit := s.putLink(attendance.LinkIssued)
	s.wantOpenAfter(60*day, visit, link.ErrExpired)

	s.Must(s.State.Update(func(tx *store.Tx) error {
		loss := store.LossAfter(tx.Meta(), s.Now())
		loss.IsRecovery = true
		tx.SetMeta(func(m *store.Meta) { m.Epoch++ })
		return tx.AddLoss(loss)
	}))
	s.wantOpenAfter(0, visit, link.ErrExpired)

	s.Restore(s.Entries())
	s.wantOpenAfter(0, visit, nil)
}
