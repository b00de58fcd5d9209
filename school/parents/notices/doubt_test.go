package notices

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/incomplete"
)

// pass checks pupils in at a gate now.
func (s *school) pass(gate uint64, pupils ...uint64) {
	s.T.Helper()
	for _, id := range pupils {
		s.asGate(gate, attendance.CheckIn{UserID: id, Kind: attendance.In})
	}
}

func (s *school) asGate(gate uint64, b attendance.Body) {
	s.T.Helper()
	s.DoAs(attendance.Principal{Kind: attendance.DevicePrincipal, ID: gate}, b)
}

// readFile reads in the file of the machine "Side", with the arrival of a pupil.
func (s *school) readFile(machine, pupil uint64, clock string) {
	s.T.Helper()
	lines := []attendance.MachineLine{{PIN: fmt.Sprint(pupil), Wall: s.at(clock) + 7*hour, Kind: attendance.In}}
	s.Do(attendance.Audit{Action: attendance.FileUploadedAction, Subject: "Side"})
	s.asGate(machine, attendance.Upload{Lines: lines})
	s.Do(attendance.DecideLines{MachineID: machine, Accept: true, Lines: lines})
}

// forgetGates lets node 2 lose the requests that it has heard, as when it is replaced.
func (s *school) forgetGates() {
	n := s.nodes[1]
	n.devices = activity.OpenDevices(n, n.sender.cfg.Log, "", 0)
	n.restart()
}

func TestMachineWithoutANetworkHoldsItsUsersUntilTodaysFile(t *testing.T) {
	s := newSchool(t)
	s.jump("-84:00") // Thursday
	machine := s.addGate("Side", attendance.MachineScope)
	s.forgetGates()
	s.readFile(machine, 1, "-90:00")
	s.Do(attendance.PutUser{
		UserID: 2, Identifiers: []attendance.Identifier{{Kind: attendance.MachinePIN}},
	})

	s.morning(1, 2, 11)
	s.runUntil("08:01")
	s.wantStates("1 absent gate_silent Side", "2 absent sent", "11 absent sent")

	s.readFile(machine, 3, "-66:00") // The file ends on Friday.
	s.runUntil("08:03")
	s.wantStates("1 absent gate_silent Side", "2 absent sent", "11 absent sent")

	s.readFile(machine, 3, "06:40")
	s.runUntil("08:04")
	s.wantStates("1 absent sent", "2 absent sent", "11 absent sent")
}

func TestKioskStaysSilentWhenItsNodeIsReplaced(t *testing.T) {
	for added, used := range map[string]string{"-240:00": "06:30", "06:10": "07:59"} {
		s := newSchool(t)
		s.jump(added)
		kiosk := s.addGate("Side", attendance.KioskScope)
		s.jump("06:20")
		s.arrive(allBut(1, 2)...)
		s.jump(used)
		s.pass(kiosk, 2)
		s.forgetGates()
		s.jump("08:00")
		s.runFor(40 * time.Second)
		s.wantStates("1 absent gate_silent Side")
	}
}

func TestSilentGateHoldsOnlyTheClassesThatUseIt(t *testing.T) {
	for hasHabits, want := range map[bool]string{true: "sent", false: "gate_silent Side"} {
		s := newSchool(t)
		s.jump("-66:00") // Friday
		main, side := s.addGate("Main", attendance.KioskScope), s.addGate("Side", attendance.KioskScope)
		s.pass(side, 2)
		if hasHabits {
			s.pass(main, 12)
		}

		s.gates[main] = 1
		s.morning(1, 11)
		s.runUntil("08:01")
		s.wantStates("1 absent gate_silent Side", "11 absent "+want)
	}
}

func TestLatenessIsCountedAmongThoseWhoAreDue(t *testing.T) {
	for _, c := range []struct {
		name                  string
		late, sick, afternoon []uint64
		held                  int
	}{
		{"three of five", []uint64{1, 2, 3}, []uint64{6, 7, 8, 9, 10}, nil, 3},
		{"two of three", []uint64{1, 2}, []uint64{4, 5, 6, 7, 8, 9, 10}, nil, 0},
		{"two of two", []uint64{1, 2}, []uint64{3, 4, 5, 6, 7, 8, 9, 10}, nil, 2},
		{"three of six", []uint64{1, 2, 3}, nil, []uint64{7, 8, 9, 10}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSchool(t)
			s.configure(func(m *Settings) { m.Lateness = true })
			for _, pupil := range c.sick {
				s.note(pupil, attendance.Sick, attendance.Approved)
			}
			group := s.Do(attendance.PutGroup{Name: "Workshop", Kind: attendance.Department, AddMembers: c.afternoon})
			week := attendance.Week{{attendance.NewHours(13*60, 17*60)}}
			versions := []attendance.Version{{Since: s.monday, Week: week}}
			hours := s.Put(attendance.Schedule{Name: "late", Versions: versions})
			s.Put(attendance.Assignment{
				GroupID: group.ID, ScheduleID: hours.ID, DayRange: s.monday.Onwards(),
				ClassWeek: attendance.ReplaceClass,
			})

			s.arrive(allBut(slices.Concat(c.late, c.sick, c.afternoon)...)...)
			s.jump("07:45")
			s.arrive(c.late...)
			s.runUntil("07:47")
			if held := s.nodes[0].sender.Report().Counts[Held]; held != c.held || len(s.taken) != len(c.late)-held {
				t.Errorf("%d messages are held, want %d; sent: %v", held, c.held, s.taken)
			}
		})
	}
}

func TestLatenessOfMostOfAClassIsADoubt(t *testing.T) {
	for late, sent := range map[int]int{5: 5, 6: 0, classSize: 0} {
		s := newSchool(t)
		s.configure(func(m *Settings) { m.Lateness = true })
		s.arrive(allBut()[late:]...)
		s.jump("07:45")
		s.arrive(allBut()[:late]...)
		s.runUntil("07:47")
		if len(s.taken) != sent {
			t.Errorf("%d pupils are late, and the messages are %v", late, s.taken)
		}
	}
}

func TestLateClassHoldsNoAbsence(t *testing.T) {
	s := newSchool(t)
	s.configure(func(m *Settings) { m.Lateness = true })
	s.jump("07:45")
	s.arrive(allBut(1)...)
	s.jump("08:00")
	s.runUntil("08:01")
	s.wantTaken("p1 absent")
}

func TestClaimHoldsOnlyTheLatenessOfItsPupil(t *testing.T) {
	s := newSchool(t)
	s.configure(func(m *Settings) { m.Lateness = true })
	s.arrive(allBut(1, 2)...)
	s.jump("07:20")
	s.claim(1)
	s.jump("07:30")
	s.arrive(1, 2)
	s.runUntil("07:31")
	s.wantStates("1 late undecided p1", "2 late sent")
}

// The reservation of pupil 1 has skipped the hold, so it does not prove that the queue of the other node was empty.
func TestRollCallEndsEveryDoubtOfItsClassAndNoOther(t *testing.T) {
	s := newSchool(t)
	s.addGate("Gate", attendance.KioskScope, 1)
	s.reasons = incomplete.NodeAway
	s.morning(1, 11)
	s.jump("08:05")
	s.miss(1)
	s.runUntil("08:08")
	s.wantStates("1 absent sent", "11 absent no_leader")
}

func TestRestoreByAClockThatIsFarAheadHoldsOnlyItsOwnSession(t *testing.T) {
	for clock, want := range map[string]string{"03:00": "sent", "06:30": "restored"} {
		s := newSchool(t)
		s.jump("-72:00")
		note := attendance.RestoreNote("new epoch 2", s.at(clock).Time().AddDate(5, 0, 0), "root")
		s.Do(attendance.Audit{Action: attendance.RestoredAction, Note: note})
		s.jump(clock)
		s.configure(func(*Settings) {})
		s.morning(1)
		s.runUntil("08:01")
		s.wantStates("1 absent " + want)

		s.taken = nil
		s.jump("30:50")
		s.arrive(allBut(2)...)
		s.jump("32:00")
		s.runFor(time.Minute)
		s.wantTaken("p2 absent")
	}
}
