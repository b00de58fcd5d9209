package notices

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/items"
)

// TestHoldEndsWithItsReason has pupil 1 of class 1 and pupil 11 of class 2 absent.
func TestHoldEndsWithItsReason(t *testing.T) {
	queue := func(r incomplete.Reasons) func(*school) func() {
		return func(s *school) func() {
			s.reasons = r
			return func() { s.reasons = 0 }
		}
	}
	for _, c := range []struct {
		hold     string
		oneClass bool
		begin    func(*school) (end func())
	}{
		{"queued", false, queue(incomplete.Queued)},
		{"set_aside", false, queue(incomplete.SetAside)},
		{"no_leader", false, queue(incomplete.Behind)},
		{"node_away n2", false, func(s *school) func() {
			s.nodes[1].isDown = true
			return s.nodes[1].restart
		}},
		{"gate_silent Lab", true, func(s *school) func() {
			gate := s.addGate("Lab", attendance.KioskScope, 1)
			return func() { s.gates[gate] = 1 }
		}},
		{"gate_silent Lobby", false, func(s *school) func() {
			gate := s.addGate("Lobby", attendance.MachineScope)
			return func() { s.Do(attendance.RevokeToken{TokenID: gate}) }
		}},
		{"bundle Lobby", true, func(s *school) func() {
			gate := s.addGate("Lobby", attendance.MachineScope)
			s.gates[gate] = 0
			lines := []attendance.MachineLine{{PIN: "1", Wall: 946_710_000_000, Kind: attendance.In}} // of 2000
			s.asGate(gate, attendance.Upload{Lines: lines})
			return func() { s.Do(attendance.DecideLines{MachineID: gate, Lines: lines}) }
		}},
	} {
		t.Run(c.hold, func(t *testing.T) {
			s := newSchool(t)
			s.arrive(allBut(1, 11)...)
			s.jump("07:58")
			end := c.begin(s)
			s.runUntil("08:03")
			if c.oneClass {
				s.wantStates("1 absent "+c.hold, "11 absent sent")
				s.wantTaken("p11 absent")
			} else {
				s.wantStates("1 absent "+c.hold, "11 absent "+c.hold)
			}

			end()
			s.runFor(20 * time.Second)
			s.wantTaken()
			s.runUntil("08:05")
			s.wantStates("1 absent sent", "11 absent sent")
		})
	}
}

// The kiosk has the cards of two pupils, so the gate has worked without them. Node 2 hears it, with a fast clock.
func TestKioskThatDrainsAfterTheCutOffCausesNoWrongMessage(t *testing.T) {
	s := newSchool(t)
	n2 := s.nodes[1]
	n2.ahead = 3 * time.Hour
	s.jump("06:40")
	kiosk := s.addGate("Gate", attendance.KioskScope)
	s.morning(1, 2, 11)
	s.runUntil("08:02")
	s.wantStates("1 absent gate_silent Gate", "2 absent gate_silent Gate", "11 absent gate_silent Gate")

	s.gates[kiosk] = 1
	for _, pupil := range []uint64{1, 11} {
		for range 4 {
			n2.devices.Note(kiosk, attendance.MillisOf(n2.Now()))
			n2.devices.NoteBacklog(kiosk, attendance.MillisOf(n2.Now()))
			s.runFor(15 * time.Second)
		}
		s.deliver(s.at("06:55"), pupil)
	}
	s.wantTaken()
	s.runUntil("08:06")
	s.wantTaken("p2 absent")
}

func TestGateMustBeHeardAfterTheCutOff(t *testing.T) {
	s := newSchool(t)
	s.jump("07:50")
	s.gates[s.addGate("Gate", attendance.KioskScope)] = 1
	s.deliver(s.at("06:50"), allBut(1)...)
	s.runFor(9*time.Minute + 50*time.Second)
	clear(s.gates)
	s.runUntil("08:01")
	s.wantStates("1 absent waiting")
	s.runUntil("08:03")
	s.wantStates("1 absent gate_silent Gate")
}

func TestGateThatReturnsForOneRequestIsNotTrusted(t *testing.T) {
	s := newSchool(t)
	kiosk := s.addGate("Gate", attendance.KioskScope)
	s.morning(1)
	s.nodes[0].devices.Note(kiosk, s.Now())
	s.runUntil("08:01")
	s.wantStates("1 absent gate_draining Gate")
}

func TestGateCountsForTwoSchoolDays(t *testing.T) {
	const day = 24 * time.Hour
	for before, want := range map[time.Duration]string{
		3 * day: "gate_silent Gate", // since Friday
		4 * day: "gate_silent Gate",
		5 * day: "sent",
	} {
		s := newSchool(t)
		s.Clock.Advance(-before)
		s.addGate("Gate", attendance.KioskScope)
		s.morning(1)
		s.runUntil("08:01")
		s.wantStates("1 absent " + want)
	}
}

func TestRestoreHoldsTheSessionsThatHadOpened(t *testing.T) {
	for clock, want := range map[string]string{"03:00": "sent", "06:30": "restored"} {
		s := newSchool(t)
		s.Clock.Advance(-3 * 24 * time.Hour) // the event has the time of the backup
		note := attendance.RestoreNote("new epoch 2", s.at(clock).Time(), "root")
		s.Do(attendance.Audit{Action: attendance.RestoredAction, Note: note})
		s.morning(1)
		s.runUntil("08:01")
		s.wantStates("1 absent " + want)
	}
}

func TestRestoreWithAnUnreadableNoteHoldsTheRunningSession(t *testing.T) {
	s := newSchool(t)
	s.Clock.Advance(-3 * 24 * time.Hour)
	s.Do(attendance.Audit{Action: attendance.RestoredAction, Note: "in other words"})
	s.morning(1)
	s.runUntil("08:01")
	s.wantStates("1 absent restored")
}

func (s *school) confirmCopy() {
	put, err := items.Plain[bool](backups.ConfirmedItem).Put(true)
	s.Must(err)
	s.Do(put)
}

func TestCopySendsNothingAndItsConfirmationHoldsWhatMayBeOutdated(t *testing.T) {
	for confirmedAt, want := range map[string]string{"08:20": "restored", "15:00": "expired"} {
		s := newSchool(t)
		excuse := s.note(1, attendance.Sick, attendance.Approved)
		s.morning(1, 3)
		s.runUntil("08:01")
		s.wantTaken("p3 absent")

		// The backup has a released message, and the reason for a retraction.
		s.reasons = incomplete.Queued
		s.remove(attendance.NoteFact, excuse)
		s.runUntil("08:02")
		s.decide(Decision{})
		s.correct(3, attendance.Present)
		s.Must(s.State.Update(backups.MarkCopy))
		s.reasons = 0
		s.elect(1)
		s.runUntil("08:10")
		s.wantTaken()
		s.wantStates("1 absent off", "3 absent sent")

		s.jump(confirmedAt)
		s.confirmCopy()
		s.runFor(10 * time.Minute)
		s.wantTaken("p3 is recorded as present")
		s.wantStates("1 absent "+want, "3 absent sent", "3 retraction sent")
	}
}

func TestCopyThatIsConfirmedBeforeSchoolSendsAsUsual(t *testing.T) {
	s := newSchool(t)
	s.Must(s.State.Update(backups.MarkCopy))
	s.jump("03:00")
	s.runUntil("03:01")
	s.confirmCopy()
	s.morning(1)
	s.runUntil("08:01")
	s.wantTaken("p1 absent")
}

func TestReleaseCoversOnlyWhatWasHeldAndTheCodeIsRecomputed(t *testing.T) {
	s := newSchool(t)
	s.reasons = incomplete.Queued
	excuse := s.note(11, attendance.Sick, attendance.Approved)
	s.morning(1, 2, 11)
	s.runUntil("08:01")
	s.decide(Decision{})
	s.arrive(1)
	s.remove(attendance.NoteFact, excuse)
	s.runUntil("08:03")
	s.wantTaken("p2 absent")
	s.wantStates("1 absent withdrawn", "2 absent sent", "11 absent queued")

	s.decide(Decision{Discard: true})
	s.reasons = 0
	s.runUntil("08:05")
	s.wantTaken()
	s.wantStates("1 absent withdrawn", "2 absent sent", "11 absent discarded")
}

func TestMachineIsCaughtUpOnlyAfterItsNextUploadWasDue(t *testing.T) {
	s := newSchool(t)
	s.jump("07:57") // a short silence counts, too
	machine := s.addGate("Lobby", attendance.MachineScope)
	s.morning(1, 2)
	s.gates[machine] = 1
	for range 3 {
		s.runFor(70 * time.Second)
		s.nodes[1].devices.NoteBacklog(machine, s.Now())
	}
	s.wantStates("1 absent gate_draining Lobby", "2 absent gate_draining Lobby")
	s.deliver(s.at("06:55"), 1)
	s.runUntil("08:06")
	s.wantTaken("p2 absent")
}

func TestKioskThatIsSwitchedOffAfterTheCutOffHoldsNothing(t *testing.T) {
	for hasBacklog, want := range map[bool]string{false: "sent", true: "gate_silent Gate"} {
		s := newSchool(t)
		kiosk := s.addGate("Gate", attendance.KioskScope)
		s.gates[kiosk], s.reasons = 1, incomplete.Queued
		s.morning(1)
		s.runUntil("08:01")
		if hasBacklog {
			s.nodes[1].devices.NoteBacklog(kiosk, s.Now())
		}
		clear(s.gates)
		s.runUntil("08:04")
		s.reasons = 0
		s.runUntil("08:05")
		s.wantStates("1 absent " + want)
	}
}

// Such a machine is refused, so it is not heard. It only has a backlog.
func TestMachineAtAnUnconfirmedAddressHoldsMessages(t *testing.T) {
	for _, wasHeard := range []bool{true, false} {
		s := newSchool(t)
		s.jump("07:00")
		machine := s.addGate("Lobby", attendance.MachineScope)
		s.forgetGates()
		if wasHeard {
			s.gates[machine] = 1
		}
		s.arrive(allBut(1)...)
		s.runUntil("07:30")
		clear(s.gates)
		s.runUntil("07:32")
		s.nodes[1].devices.NoteBacklog(machine, s.Now())
		s.runUntil("08:05")
		s.wantStates("1 absent gate_silent Lobby")
	}
}

func TestGateThatIsSwitchedOffAfterTheToleranceHoldsOnlyIfThatIsUnusual(t *testing.T) {
	const held = "gate_silent Gate"
	for _, c := range []struct{ fridayUntil, mondayUntil, want string }{
		{"", "07:30", "sent"},
		{"-65:30", "07:30", "sent"}, // Friday at 07:30
		{"-58:00", "07:30", held},
		{"", "07:55", held}, // It may be a short loss of the network.
		{"", "07:09", held},
	} {
		s := newSchool(t)
		s.jump("-66:00")
		kiosk := s.addGate("Gate", attendance.KioskScope)
		s.forgetGates()
		if c.fridayUntil != "" {
			s.nodes[1].devices.NoteStart(kiosk, s.Now(), s.at(c.fridayUntil))
		}

		s.jump("06:50")
		s.gates[kiosk] = 1
		s.nodes[1].devices.NoteStart(kiosk, s.Now(), s.Now())
		s.pass(kiosk, allBut(1)...)
		s.runUntil(c.mondayUntil)
		clear(s.gates)
		s.runUntil("08:03")
		s.wantStates("1 absent " + c.want)
	}
}

func TestReaderIsSilentOnlyIfItHasMissedTheWholeSession(t *testing.T) {
	for _, c := range []struct{ added, heard, want string }{
		{"-72:00", "-72:00", "gate_silent Reader"}, // on Friday
		{"-72:00", "06:30", "sent"},
		{"-72:00", "07:58", "sent"},
		{"-120:00", "-120:00", "sent"},
		{"01:00", "01:00", "sent"},
	} {
		s := newSchool(t)
		s.jump(c.added)
		reader := s.addGate("Reader", attendance.CheckInScope)
		s.jump(c.heard)
		s.nodes[1].devices.Note(reader, s.Now())
		s.morning(1)
		s.runFor(40 * time.Second)
		s.wantStates("1 absent " + c.want)
	}
}

func TestReaderHoldsWhileItDrains(t *testing.T) {
	for endsWithFresh, sentBy := range map[bool]time.Duration{true: 40 * time.Second, false: 110 * time.Second} {
		s := newSchool(t)
		reader, devices := s.addGate("Reader", attendance.CheckInScope), s.nodes[1].devices
		s.morning(1)
		for range 2 {
			devices.Note(reader, s.Now())
			devices.NoteBacklog(reader, s.Now())
			s.runFor(70 * time.Second)
			s.wantStates("1 absent gate_draining Reader")
		}
		devices.NoteBacklog(reader, s.Now())
		s.runFor(tick)
		if endsWithFresh {
			devices.NoteFresh(reader, s.Now())
		}
		s.runFor(sentBy)
		s.wantTaken("p1 absent")
	}
}

func TestKioskHoldsNothingInASchoolWithoutAGate(t *testing.T) {
	s := newSchool(t)
	s.jump("06:40")
	s.addGate("Gate", attendance.KioskScope)
	s.morning(1)
	s.runUntil("08:03")
	s.wantStates("1 absent gate_silent Gate")

	s.removeGate()
	s.runUntil("08:05")
	s.wantTaken("p1 absent")
}

// removeGate lets the school state that it has no gate.
func (s *school) removeGate() {
	put, err := items.Plain[bool]("no-gate").Put(true)
	s.Must(err)
	s.Do(put)
}

// Four of ten pupils have no check-in, and the roll call at 07:19 marks pupil 1 absent.
func TestClassWithFewCardsWaitsForAnAbsentMarkAfterTheCutOff(t *testing.T) {
	for name, end := range map[string]func(*school){
		"a second miss":  func(s *school) { s.miss(1) },
		"a correction":   func(s *school) { s.correct(1, attendance.Absent) },
		"a delayed card": func(s *school) { s.deliver(s.at("06:55"), 2) },
		"a release":      func(s *school) { s.decide(Decision{}) },
		"no gate":        (*school).removeGate,
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.arrive(allBut(1, 2, 3, 4)...)
			s.jump("07:19")
			s.miss(1)
			s.teach(3)
			s.correct(4, attendance.Present)
			s.jump("08:00")
			s.runUntil("08:02")
			s.wantStates("1 absent few_cards")

			end(s)
			s.runUntil("08:03")
			s.wantTaken("p1 absent")
		})
	}
}

func TestClassWithoutCardsNeedsNoSecondAbsentMark(t *testing.T) {
	for cards, want := range map[uint64]string{0: "sent", 3: "sent", 4: "few_cards"} {
		s := newSchool(t)
		for id := cards + 1; id <= classSize; id++ {
			s.Do(attendance.PutUser{UserID: id, Identifiers: []attendance.Identifier{{Kind: attendance.MachinePIN}}})
		}
		s.jump("07:19")
		s.miss(1)
		s.jump("08:00")
		s.runUntil("08:01")
		s.wantStates("1 absent " + want)
	}
}

func TestRollCallBeforeTheCutOffDoesNotSpeakForASilentGate(t *testing.T) {
	s := newSchool(t)
	s.jump("06:40")
	s.addGate("Gate", attendance.KioskScope)
	s.arrive(allBut(1)...)
	s.jump("07:05")
	s.miss(1)
	s.jump("07:59")
	s.runUntil("08:03")
	s.wantStates("1 absent gate_silent Gate")
}

func TestStoredRollCallThatOmitsAPupilLeavesHerMessageToAPerson(t *testing.T) {
	s := newSchool(t)
	s.morning(1, 2)
	s.Put(attendance.RollCall{GroupID: 1, Day: s.monday, Session: 1, Missing: []uint64{1}})
	s.runUntil("08:02")
	s.wantStates("1 absent sent", "2 absent overdue")
}

func TestDisputeHoldsTheMessageUntilATeacherDecides(t *testing.T) {
	s := newSchool(t)
	s.configure(func(m *Settings) { m.Lateness = true })
	s.morning(1)
	s.jump("07:22")
	s.miss(1)

	s.jump("07:40")
	tick := s.look(attendance.Present, 1)
	tick.Added[0].Yields = attendance.YieldsToAll | attendance.Blind
	call := attendance.RollCall{GroupID: 1, Day: s.monday, Session: 1, ByName: true, IsObserved: true}
	s.Do(attendance.PutRoll{Seq: s.Meta().Seq, Call: call, Reason: "roll call", Observations: tick})
	s.runUntil("08:02")
	s.wantStates("1 late disputed")

	s.correct(1, attendance.Absent)
	s.runUntil("08:04")
	s.wantTaken("p1 absent")
}
