package machines_test

import (
	"encoding/json"
	"errors"
	"log/slog"
	"net/netip"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/machines/usb"
	"github.com/hadir-school/hadir/school/schooltest"
)

const serial = "ABC1234567"

// school has one machine, an administrator, and a pupil with the PIN 1.
type school struct {
	*schooltest.School
	machines *machines.Machines
	machine  uint64
	admin    *access.Caller
}

func newSchool(base *schooltest.School) *school {
	s := &school{School: base}
	log := slog.New(slog.DiscardHandler)
	devices := activity.OpenDevices(s, log, "", 0)
	s.machines = machines.New(machines.Config{Cluster: s.Cluster, Devices: devices, Peers: s, Log: log})
	pupil := attendance.PutUser{Name: "Ani", Role: attendance.Student, Active: new(true)}
	pupil.SetIdentifier(attendance.Identifier{Kind: attendance.MachinePIN, Value: "1"})
	hash := attendance.MachineHash(serial)
	token := attendance.PutToken{Name: "Gate", Hash: hash[:], Scope: attendance.MachineScope, Serial: serial}
	s.machine = s.Do(pupil, token).ID
	s.At(schooltest.Monday, "07:00")

	var err error
	s.admin, err = s.Cluster.Owner(s.T.Context(), s.AddUser("Kepala", attendance.Admin), 0, attendance.Sender{})
	s.Must(err)
	return s
}

func (s *school) encode(v any) []byte {
	encoded, err := json.Marshal(v)
	s.Must(err)
	return encoded
}

func TestMachineOutsideItsNetworkIsRefusedUnderEachFault(t *testing.T) {
	t.Parallel()
	schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
		s, ctx := newSchool(base), base.T.Context()
		s.Must(machines.Bind(ctx, s.admin, "bind", s.machine, netip.MustParsePrefix("192.0.2.0/24")))
		_, err := s.machines.Admit(ctx, serial, netip.MustParseAddr("192.0.2.1"))
		s.Must(err)

		wantRefused := func() {
			if _, err := s.machines.Admit(ctx, serial, netip.MustParseAddr("198.51.100.1")); err == nil {
				s.T.Error("the machine was admitted")
			}
		}
		inject(wantRefused)
		s.Damage("items") // An unreadable network must not count as "any network".
		wantRefused()
	})
}

// A job that returns no error is never run again.
func TestJobAcceptsEachLineOnceUnderEachFault(t *testing.T) {
	t.Parallel()
	wall := attendance.MillisOf(time.Date(2026, time.November, 23, 6, 50, 0, 0, time.UTC))
	lines := []attendance.MachineLine{{PIN: "1", Wall: wall}}
	progress := func(int, int) {}
	type job func() (jobs.Result, error)

	for name, prepare := range map[string]func(*school) job{
		"file": func(s *school) job {
			options := machines.FileOptions{MachineID: s.machine}
			task := jobs.Task{Spec: s.encode(options), File: s.encode(usb.Log{Lines: lines})}
			return func() (jobs.Result, error) { return s.machines.RunFile(s.T.Context(), s.admin, task, progress) }
		},
		"bundle": func(s *school) job {
			machine := attendance.Principal{Kind: attendance.DevicePrincipal, ID: s.machine}
			s.DoAs(machine, attendance.Upload{Lines: lines})
			decision := machines.Decision{MachineID: s.machine, Accept: true, ReceivedUntil: s.Now()}
			task := jobs.Task{Spec: s.encode(decision)}
			return func() (jobs.Result, error) { return s.machines.Run(s.T.Context(), s.admin, task, progress) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
				run := prepare(newSchool(s))
				inject(func() {
					if _, err := run(); (err == nil || errors.Is(err, jobs.ErrPermanent)) && len(s.CheckIns()) == 0 {
						s.T.Errorf("the job ended without a check-in: %v", err)
					}
				})

				_, err := run()
				s.Must(err)
				if all := s.CheckIns(); len(all) != 1 {
					s.T.Errorf("after a second run: got %+v, want one check-in", all)
				}
			})
		})
	}
}
