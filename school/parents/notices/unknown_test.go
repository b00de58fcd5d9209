package notices

import (
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// The kiosk is dead since 06:40. The teacher of class 1 takes the roll call at 09:30.
func TestUnknownAbsenceHasNoNoticeUntilATeacherMarksThePupilAbsent(t *testing.T) {
	s := newSchool(t)
	s.jump("06:40")
	s.addGate("Gate", attendance.KioskScope)
	s.jump("07:59")
	s.runUntil("08:02")
	s.wantStates()

	s.jump("09:30")
	s.miss(1, 2)
	s.runUntil("09:31")
	s.wantStates("1 absent sent", "2 absent sent")
}

func TestTraceAtTheGateStopsAMessageThatAPersonHasReleased(t *testing.T) {
	s := newSchool(t)
	s.nodes[1].isDown = true
	s.morning(1, 2, 3)
	s.runUntil("08:01")
	s.decide(Decision{})
	s.checkOut(1)
	claim := s.claim(2)
	s.runUntil("08:02")
	s.wantTaken("p3 absent")
	s.wantStatuses("1 not_taken", "2 not_taken", "3 sent")

	s.nodes[1].restart()
	s.jump("10:30")
	s.miss(1)
	s.Do(attendance.Resolve{Seq: claim.Seq, Note: "was at home"})
	s.runUntil("10:31")
	s.wantStatuses("1 sent", "2 sent", "3 sent")
}

func TestDelayedCardsOfClassmatesMakeAnAbsenceDue(t *testing.T) {
	for _, hasNewLeader := range []bool{false, true} {
		s := newSchool(t)
		s.morning(1, 2, 3, 4, 5, 6)
		s.runUntil("08:01")
		s.wantStates()

		s.jump("09:20")
		s.deliver(s.at("06:55"), 2, 3, 4, 5, 6)
		if hasNewLeader {
			s.elect(1)
		}
		s.runUntil("09:21")
		s.wantStates("1 absent sent")
	}
}

func TestCardThatIsDecidedJustAfterTheCutOffMakesAnAbsenceDue(t *testing.T) {
	s := newSchool(t)
	s.morning(1, 2, 3, 4)
	s.runFor(time.Second)
	s.wantStates()

	s.deliver(s.at("08:00")-second, 4)
	s.runUntil("08:01")
	s.wantStates("1 absent sent", "2 absent sent", "3 absent sent")
}

// Class 1 stays at school over noon, so only its check-outs show that the gate has worked for the afternoon.
func TestCheckOutsOfClassmatesUncoverAnOpenItem(t *testing.T) {
	s := newSchool(t, attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 16*60))
	s.morning()
	s.jump("12:05")
	s.checkOut(1)
	s.jump("16:05")
	s.runUntil("16:06")
	s.wantStates()

	s.checkOut(allBut(1)...)
	s.runUntil("16:07")
	s.wantStates("1 absent expired")
	s.wantOpen(1)
}

func TestPresentMarkInALessonRetractsTheMessage(t *testing.T) {
	s := newSchool(t)
	s.morning(1)
	s.runUntil("08:01")
	s.wantTaken("p1 absent")

	s.jump("09:00")
	lesson := s.teach(1)
	s.runUntil("09:01")
	s.wantTaken("p1 is recorded as present")
	s.wantOpen()

	s.remove(attendance.LessonFact, lesson)
	s.runUntil("09:02")
	s.wantStatuses("1 retracted")
	s.wantOpen(1)
}

func TestPresentMarkThatIsTakenBackLetsTheMessageGo(t *testing.T) {
	s := newSchool(t)
	s.arrive(allBut(1)...)
	s.jump("07:10")
	lesson := s.teach(1)
	s.jump("09:30")
	s.runUntil("09:31")
	s.wantStates()

	s.remove(attendance.LessonFact, lesson)
	s.runUntil("09:32")
	s.wantTaken("p1 absent")
}

func TestAbsenceThatBecomesUnknownIsRetractedUntilItsSessionCloses(t *testing.T) {
	retraction := []string{"p1 may have been at school, which we have yet to confirm"}
	for clock, want := range map[string][]string{"08:20": retraction, "17:50": retraction, "18:10": nil, "79:00": nil} {
		s := newSchool(t)
		s.morning(1)
		s.runUntil("08:01")
		s.wantTaken("p1 absent")

		s.jump(clock)
		s.Do(attendance.CheckIn{UserID: 1, Kind: attendance.Out, Age: s.Now() - s.at("08:15"), Recorded: true})
		s.runFor(time.Minute)
		s.wantTaken(want...)
		s.wantOpen()
		if all := s.notices(); len(all) != 1+len(want) || (want != nil && all[1].Code != attendance.NotYet) {
			t.Errorf("at %s the notices are %+v", clock, all)
		}
	}
}

// storeAsBefore stores a notice about Monday's absence, as 0.4.0 did also for an absence that is unknown now.
func (s *school) storeAsBefore(pupil uint64, states ...attendance.NoticeState) {
	s.T.Helper()
	key := attendance.NoticeKey{UserID: pupil, Day: s.monday, Session: 1, About: attendance.Absent}
	key.Phone = phoneOf(pupil)
	n := attendance.Notice{NoticeKey: key, GroupID: 1, Code: attendance.Absent}
	n.Due, n.Expires = s.at("08:00"), s.at("14:00")

	var stored attendance.Outcome
	for _, state := range slices.Insert(states, 0, attendance.NoticeWaiting) {
		n.State = state
		stored = s.Do(attendance.PutFact{ID: stored.ID, Seq: stored.Seq, Content: n})
	}
}

func TestUpgradeWithdrawsTheHeldNoticesOfUnknownAbsences(t *testing.T) {
	s := newSchool(t)
	s.jump("08:01")
	s.storeAsBefore(1)
	s.storeAsBefore(2)
	s.runUntil("08:02")
	s.wantStates("1 absent withdrawn", "2 absent withdrawn")
	s.wantOpen()

	s.jump("09:30")
	s.miss(1)
	s.runUntil("09:31")
	s.wantTaken("p1 absent")
}

func TestUpgradeLeavesTheMessagesOfEarlierDaysAlone(t *testing.T) {
	s := newSchool(t)
	s.jump("08:01")
	s.storeAsBefore(1, attendance.NoticeSending, attendance.NoticeSent)
	s.storeAsBefore(2, attendance.NoticeExpired)
	s.jump("31:00") // on Tuesday
	s.runUntil("31:02")
	s.wantStates("1 absent sent", "2 absent expired")
	s.wantTaken()
	s.wantOpen()
}
