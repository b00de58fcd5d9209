package notices

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// newOldSchool returns a school at 08:01 in which only an older release has run. Some pupils have not come.
func newOldSchool(t *testing.T, missing ...uint64) *school {
	s := newSchool(t)
	s.Do(attendance.PutItem{Name: keptSince.Name(), Value: []byte("1")})
	s.jump("06:50")
	s.arrive(allBut(missing...)...)
	s.jump("08:01")
	return s
}

func (s *school) sendAsBefore(pupil uint64) {
	s.storeAsBefore(pupil, attendance.NoticeSending, attendance.NoticeSent)
}

func TestUpgradeRetractsAMessageOnlyAfterANewEntry(t *testing.T) {
	const perhaps = "p1 may have been at school, which we have yet to confirm"
	for name, tt := range map[string]struct {
		enter func(*school)
		want  []string
	}{
		"nothing":             {func(*school) {}, nil},
		"election":            {func(s *school) { s.elect(1) }, nil},
		"classmate leaves":    {func(s *school) { s.checkOut(5) }, nil},
		"request for leave":   {func(s *school) { s.note(1, attendance.Sick, attendance.Requested) }, nil},
		"marked absent":       {func(s *school) { s.miss(1) }, nil},
		"corrected":           {func(s *school) { s.correct(1, attendance.Sick) }, []string{"p1 is recorded as sick"}},
		"present in a lesson": {func(s *school) { s.teach(1) }, []string{"p1 is recorded as present"}},
		"check-out":           {func(s *school) { s.checkOut(1) }, []string{perhaps}},
		"claim":               {func(s *school) { s.claim(1) }, []string{perhaps}},
	} {
		for when, entered := range map[string]string{" during the restart": "11:00", " afterwards": "11:01"} {
			t.Run(name+when, func(t *testing.T) {
				s := newOldSchool(t, 1, 2, 3, 4)
				s.sendAsBefore(1)
				s.jump("11:00")
				s.runUntil(entered)
				s.wantStates("1 absent sent")

				tt.enter(s)
				s.runUntil("11:02")
				s.wantTaken(tt.want...)
			})
		}
	}
}

func TestUpgradeIgnoresACheckOutThatTheOlderReleaseHasSeen(t *testing.T) {
	s := newOldSchool(t, 1)
	s.sendAsBefore(1)
	s.checkOut(1)
	s.jump("15:00")
	s.runUntil("15:01")
	s.wantStates("1 absent sent")
}

func TestUpgradeKeepsALatenessThatWasReportedDespiteLeave(t *testing.T) {
	s := newOldSchool(t, 1)
	s.note(1, attendance.Sick, attendance.Approved)
	s.arrive(1)
	key := attendance.NoticeKey{UserID: 1, Day: s.monday, Session: 1, About: attendance.Late, Phone: phoneOf(1)}
	n := attendance.Notice{NoticeKey: key, GroupID: 1, Code: attendance.Late, Due: s.Now(), Expires: s.at("14:00")}
	var stored attendance.Outcome
	for n.State = attendance.NoticeWaiting; n.State <= attendance.NoticeSent; n.State++ {
		stored = s.Do(attendance.PutFact{ID: stored.ID, Seq: stored.Seq, Content: n})
	}

	s.jump("31:00")
	s.runUntil("31:01")
	s.wantStates("1 late sent")
	s.correct(1, attendance.Sick)
	s.runUntil("31:02")
	s.wantTaken("p1 is recorded as sick")
}

func TestUpgradeLeavesWithheldMessagesToAPerson(t *testing.T) {
	s := newOldSchool(t, 1, 2, 3)
	s.storeAsBefore(1)
	s.storeAsBefore(2, attendance.NoticeWithdrawn)
	s.jump("08:20")
	s.runUntil("08:22")
	s.wantStates("1 absent overdue", "2 absent overdue", "3 absent overdue")

	s.decide(Decision{})
	s.runUntil("08:23")
	s.wantTaken("p1 absent", "p2 absent", "p3 absent")
}

func TestUpgradeSendsWhatTheOlderReleaseWasAboutToSend(t *testing.T) {
	s := newOldSchool(t, 1)
	s.runUntil("08:02")
	s.wantTaken("p1 absent")

	s = newOldSchool(t, 1, 2)
	s.jump("08:20")
	s.sendAsBefore(1)
	s.storeAsBefore(2)
	s.runUntil("08:21")
	s.wantTaken("p2 absent")
}

func TestRollingUpgradeAdoptsTheMessagesOfEachOlderLeader(t *testing.T) {
	s := newOldSchool(t, 1, 2, 3, 4)
	s.Must(s.State.Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Level = attendance.Level - 1 })
		return nil
	}))
	s.runUntil("08:02")

	s.sendAsBefore(1)
	s.elect(1)
	s.runUntil("08:03")

	s.sendAsBefore(2)
	s.Do(attendance.SetLevel{Level: attendance.Level})
	s.elect(0)
	s.runUntil("08:04")
	s.wantStates("1 absent sent", "2 absent sent")
}

func TestNewLeaderAdoptsNothingAfterAFinishedUpgrade(t *testing.T) {
	s := newOldSchool(t, 1)
	s.jump("07:00")
	s.runUntil("07:01")

	s.jump("08:00")
	s.storeAsBefore(1)
	s.jump("11:00")
	s.elect(1)
	s.runUntil("11:02")
	s.wantStates("1 absent sent")
}

// A restore keeps the leader's term and the command level, so only the new epoch shows that the data has changed.
func TestLeaderAdoptsTheMessagesInARestoredBackupOfAnOlderRelease(t *testing.T) {
	s := newOldSchool(t, 1, 2, 3, 4)
	s.jump("07:00")
	s.runUntil("07:01")

	s.jump("08:01")
	s.sendAsBefore(1)
	s.Must(s.State.Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Epoch++ })
		return tx.PutItem(attendance.Item{Name: baselineItem.Name()})
	}))
	s.jump("11:00")
	s.runUntil("11:02")
	s.wantStates("1 absent sent")
	s.wantTaken()
}

// Up to release 0.3.0, a sender stored no item, and an administrator may have dismissed the notice about new rules.
func TestSentMessageAloneShowsThatAnOlderReleaseHasRun(t *testing.T) {
	s := newSchool(t)
	s.jump("06:50")
	s.arrive(allBut(1, 2, 3, 4)...)
	s.jump("08:01")
	s.sendAsBefore(1)

	s.jump("11:00")
	s.runUntil("11:02")
	s.wantStates("1 absent sent")
	s.wantTaken()
}

func TestUpgradeKeepsARetractionWaitingForATimeCorrection(t *testing.T) {
	s := newOldSchool(t, 1)
	s.sendAsBefore(1)
	s.jump("15:20")
	decline := s.proposeTimeCorrection(15*hour, func() { s.checkOut(11) })
	s.jump("30:30")
	s.correct(1, attendance.Sick)
	s.Put(attendance.Notice{
		NoticeKey: s.notices()[0].Retraction(), GroupID: 1, Code: attendance.Sick, State: attendance.NoticeWaiting,
		Due: s.Now(), Expires: s.at("192:00"),
	})
	s.jump("31:00")
	s.runUntil("31:01")
	s.elect(1)
	s.runUntil("31:02")
	s.wantTaken()

	decline()
	s.runUntil("31:03")
	s.wantTaken("p1 is recorded as sick")
}

func TestSwitchingMessagesOnAfterAnUpgradeSendsTheNewMessages(t *testing.T) {
	s := newOldSchool(t, 1, 2)
	s.storeAsBefore(1)
	s.configure(func(m *Settings) { m.Enabled = false })
	s.runUntil("08:02")

	s.jump("08:20")
	s.configure(func(m *Settings) { m.Enabled = true })
	s.runUntil("08:22")
	s.wantStates("1 absent overdue", "2 absent sent")
}

func TestAbsenceThatWasHeldAtAnUpgradeStaysInDoubt(t *testing.T) {
	s := newOldSchool(t, 1, 11)
	s.jump("07:00")
	s.addGate("Gate", attendance.KioskScope, 1)
	s.jump("08:20")
	s.storeAsBefore(1)
	s.runUntil("08:21")
	s.wantStates("1 absent gate_silent Gate, overdue", "11 absent overdue")

	s.jump("14:00")
	s.elect(1)
	s.runUntil("14:01")
	s.wantStates("1 absent expired", "11 absent expired")
	for pupil, want := range map[uint64]bool{1: true, 11: false} {
		got, err := schooltest.Read(s.School, pupil, func(scope *access.Scope) (bool, error) {
			return IsInDoubt(scope, pupil, s.monday, 1, nil)
		})
		s.Must(err)
		if got != want {
			t.Errorf("pupil %d is in doubt: %t, want %t", pupil, got, want)
		}
	}
}
