package machines_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

const (
	lobby     = "192.168.1.20"
	elsewhere = "192.168.1.99"
)

func (s *school) isAdmitted(from string) bool {
	_, err := s.machines.Admit(s.T.Context(), serial, netip.MustParseAddr(from))
	return err == nil
}

func (s *school) wantAdmitted(from string, want bool) {
	s.T.Helper()
	if got := s.isAdmitted(from); got != want {
		s.T.Errorf("a request from %s is admitted: %v, want %v", from, got, want)
	}
}

func (s *school) lastRefusal() (r machines.Refusal) {
	contact := s.machines.Contacts(s.T.Context())[serial]
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		m, err := machines.Find(tx, s.machine)
		if err != nil {
			return err
		}
		r = m.LastRefusal(contact, s.Now())
		return nil
	}))
	return r
}

func (s *school) hasBacklog() bool { return s.machines.Devices.Own(s.Now()).Backlog[s.machine] != 0 }

func TestFirstRequestConfirmsTheAddressUnderEachFault(t *testing.T) {
	t.Parallel()
	schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
		s := newSchool(base)
		inject(func() { s.isAdmitted(lobby) })
		s.wantAdmitted(lobby, true)
		s.wantAdmitted(elsewhere, false)
	})
}

func TestLateFirstRequestCountsOnlyForAMachineThatHasCalledBefore(t *testing.T) {
	t.Parallel()
	for name, earlier := range map[string]attendance.Upload{
		"read by USB stick": {},
		"has a stamp":       {Stamp: "77"},
		"made a handshake":  {Memory: attendance.Memory{Request: 5, Stage: attendance.MemoryRewound}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(schooltest.New(t))
			c, err := s.Cluster.Machine(t.Context(), serial)
			s.Must(err)
			_, err = c.Step(t.Context(), earlier)
			s.Must(err)

			s.Clock.Advance(25 * time.Hour)
			hasCalled := earlier.Stamp != "" || earlier.Memory.Request != 0
			s.wantAdmitted(lobby, hasCalled)
			s.wantAdmitted(elsewhere, false)
			if got := s.lastRefusal().HasMoved; got == hasCalled {
				t.Errorf("the address awaits confirmation: %v", got)
			}
		})
	}
}

func TestMachineHasMovedOnlyIfItIsSilentAtItsAddress(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	for range 10 {
		s.wantAdmitted(lobby, true)
		s.Clock.Advance(10 * time.Second)
		s.wantAdmitted(elsewhere, false)
	}
	if r := s.lastRefusal(); r.From.String() != elsewhere || r.HasMoved || s.hasBacklog() {
		t.Errorf("beside a working machine: %+v, backlog %v", r, s.hasBacklog())
	}

	s.Clock.Advance(time.Minute)
	s.wantAdmitted(elsewhere, false)
	if r := s.lastRefusal(); !r.HasMoved || !s.hasBacklog() {
		t.Errorf("after a silence: %+v, backlog %v", r, s.hasBacklog())
	}

	s.Must(machines.Bind(t.Context(), s.admin, "bind", s.machine, netip.MustParsePrefix(elsewhere+"/32")))
	if r := s.lastRefusal(); r != (machines.Refusal{}) {
		t.Errorf("after the confirmation: %+v", r)
	}
	s.wantAdmitted(elsewhere, true)
	s.wantAdmitted(lobby, false)
}

func TestNetworkIsOfferedOnlyForNearbyPublicAddresses(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ old, now, want string }{
		{"203.0.113.7", "203.0.113.200", "203.0.0.0/16"},
		{"203.0.113.7", "198.51.100.7", ""},
		{lobby, elsewhere, ""},
	} {
		s := newSchool(schooltest.New(t))
		s.wantAdmitted(c.old, true)
		s.wantAdmitted(c.now, false)
		if got := machines.AddressText(s.lastRefusal().Provider); got != c.want {
			t.Errorf("from %s to %s: network %q, want %q", c.old, c.now, got, c.want)
		}
	}
}
