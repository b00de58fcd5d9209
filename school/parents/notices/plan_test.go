package notices

import (
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestEachPhoneOfAnAbsentPupilGetsOneMessage(t *testing.T) {
	s := newSchool(t)
	s.Put(attendance.Guardian{UserID: 1, Phone: phoneOf(1)})
	s.Put(attendance.Guardian{UserID: 2, Phone: phoneOf(102)})
	s.Put(attendance.Guardian{UserID: 11, Phone: "62215550100"}) // a landline
	s.note(3, attendance.Sick, attendance.Approved)
	s.morning(1, 2, 3, 11)
	s.wantStates()

	s.runFor(20 * time.Second)
	s.wantTaken()
	s.runUntil("08:10")
	ids, phones := make(map[string]bool), make(map[string]bool)
	taken := s.taken
	for _, m := range taken {
		ids[m.ID], phones[m.Phone+" "+m.Text] = true, true
	}
	for _, want := range []string{"0001 p1", "0002 p2", "0102 p2", "0011 p11"} {
		if !phones["628120000"+want+" absent"] || len(ids) != 4 || len(taken) != 4 {
			t.Errorf("%v lacks %s, or has others", taken, want)
		}
	}
}

func TestChangedCodeIsRetractedOnceWithTheTrueCode(t *testing.T) {
	for want, change := range map[string]func(*school){
		"p1 is recorded as late, and arrived at 08:20": func(s *school) { s.arrive(1) },
		"p1 is recorded as present":                    func(s *school) { s.correct(1, attendance.Present) },
		"p1 is recorded as sick": func(s *school) {
			s.jump("30:30") // Tuesday
			s.note(1, attendance.Sick, attendance.Approved)
		},
		"p1 does not have to attend": func(s *school) { s.setHours() },
		"p1 is not recorded as present yet, and may still come": func(s *school) {
			s.setHours(attendance.NewHours(9*60, 14*60))
		},
	} {
		s := newSchool(t)
		s.configure(func(m *Settings) { m.Lateness = true })
		s.morning(1)
		s.runUntil("08:01")
		s.wantTaken("p1 absent")

		s.jump("08:20")
		s.reasons = 0xff // holds no retraction
		change(s)
		s.runFor(20 * time.Second)
		s.wantTaken(want)
		s.reasons = 0
		s.runFor(2 * time.Minute)
		s.wantTaken()
	}
}

func TestRetractionGoesToTheNumberThatWasTold(t *testing.T) {
	s := newSchool(t)
	s.morning(1)
	s.runUntil("08:01")
	s.wantTaken("p1 absent")
	s.Put(attendance.Guardian{UserID: 1, Phone: phoneOf(101)})
	s.correct(1, attendance.Sick)
	s.runUntil("08:03")
	if taken := s.wantTaken("p1 is recorded as sick"); len(taken) == 1 && taken[0].Phone != string(phoneOf(1)) {
		t.Errorf("the retraction went to %s", taken[0].Phone)
	}
}

func TestCodeThatChangesBeforeTheMessageNeedsNoRetraction(t *testing.T) {
	s := newSchool(t)
	s.morning(1, 2)
	s.runFor(10 * time.Second)
	s.arrive(1)
	excuse := s.note(2, attendance.Excused, attendance.Approved)
	s.runUntil("08:02")
	s.wantTaken()
	s.wantStates("1 absent withdrawn", "2 absent withdrawn")

	s.jump("11:00")
	s.remove(attendance.NoteFact, excuse)
	s.runUntil("11:01")
	s.wantTaken("p2 absent")
}

func TestOnlyARequestThatCoversTheCutOffDelaysTheMessage(t *testing.T) {
	at := func(hour attendance.Minute) attendance.Bound { return attendance.Bound{Set: true, At: hour * 60} }
	for _, c := range []struct {
		request attendance.Note
		want    []string
	}{
		{attendance.Note{ByGuardian: true}, nil},
		{attendance.Note{}, []string{"1 absent requested p1"}},
		{attendance.Note{From: at(7), Until: at(9)}, []string{"1 absent requested p1"}},
		{attendance.Note{From: at(13), Until: at(14)}, []string{"1 absent sent"}},
		{attendance.Note{From: at(13), ByGuardian: true}, []string{"1 absent sent"}},
	} {
		s, n := newSchool(t), c.request
		n.UserID, n.Code, n.State = 1, attendance.Excused, attendance.Requested
		n.Dates = attendance.Dates{First: s.monday, Last: s.monday}
		request := s.Put(n)
		s.morning(1)
		s.runUntil("08:02")
		s.wantStates(c.want...)

		s.jump("11:00")
		n.State = attendance.Refused
		s.Do(attendance.PutFact{ID: request.ID, Seq: request.Seq, Content: n})
		s.runUntil("11:01")
		s.wantTaken("p1 absent")
	}
}

func TestPupilsOwnRequestHoldsNoClassmateAndTheDeskCanSend(t *testing.T) {
	s := newSchool(t)
	s.note(1, attendance.Sick, attendance.Requested)
	s.morning(1, 2)
	s.runUntil("08:02")
	s.wantTaken("p2 absent")
	s.decide(Decision{})
	s.runUntil("08:03")
	s.wantTaken("p1 absent")
}

func TestLeaveForSomeHoursMovesTheCutOff(t *testing.T) {
	s := newSchool(t)
	for pupil := uint64(2); pupil <= 3; pupil++ {
		s.Put(attendance.Note{
			UserID: pupil, Dates: attendance.Dates{First: s.monday, Last: s.monday}, Code: attendance.Excused,
			State: attendance.Approved, Until: attendance.Bound{Set: true, At: 10 * 60},
		})
	}
	s.morning(1, 2, 3)
	s.runUntil("08:01")
	s.wantTaken("p1 absent")

	s.jump("10:00")
	s.arrive(3)
	s.runUntil("10:01")
	s.wantTaken()
	s.jump("11:00")
	s.runUntil("11:01")
	s.wantTaken("p2 absent")
}

func TestLatenessIsAnOptionWithItsOwnRetraction(t *testing.T) {
	for _, lateness := range []bool{false, true} {
		s := newSchool(t)
		s.configure(func(m *Settings) { m.Lateness = lateness })
		s.arrive(allBut(1)...)
		s.jump("07:20")
		s.arrive(1)
		s.runUntil("07:21")
		s.correct(1, attendance.Present)
		s.runUntil("07:22")
		if lateness {
			s.wantTaken("p1 late", "p1 is recorded as present, and arrived at 07:20")
		}
		s.wantTaken()
	}
}

func TestEachSessionHasItsOwnMessageAlsoAtNight(t *testing.T) {
	s := newSchool(t, attendance.NewHours(7*60, 12*60), attendance.NewHours(23*60+30, 29*60))
	s.configure(func(m *Settings) { m.Texts.Absent = "{name} {date}" })
	s.morning(1)
	s.runUntil("08:01")
	s.wantTaken("p1 Monday, 23 November 2026 (session 1)")

	s.jump("12:05")
	s.checkOut(allBut(1)...)
	s.jump("23:20")
	s.arrive(allBut(1, 2)...)
	s.runUntil("23:21")
	s.jump("24:29")
	s.runUntil("24:30")
	s.wantTaken()
	s.runUntil("24:31")
	if len(s.taken) != 2 || !strings.HasSuffix(s.taken[0].Text, "Monday, 23 November 2026 (session 2)") {
		t.Errorf("the night has %v", s.taken)
	}
	s.taken = nil
	s.arrive(2)
	s.runUntil("24:32")
	s.wantTaken("p2 is recorded as late, and arrived at 00:31")
}

func TestOldAbsencesCauseNoFlood(t *testing.T) {
	s := newSchool(t)
	s.configure(func(m *Settings) { m.Enabled = false })
	s.morning(1)
	s.jump("12:00")
	s.runUntil("12:01")
	s.wantStates()

	s.configure(func(*Settings) {})
	s.runUntil("12:02")
	s.wantStates("1 absent overdue")
	s.jump("14:00")
	s.runUntil("14:01")
	s.wantStates("1 absent expired")

	s.jump("63:00") // the cluster was off on Tuesday and Wednesday
	s.elect(1)
	s.runUntil("63:02")
	s.wantStates("1 absent expired")
	s.wantTaken()
}

func TestPupilWhoLeavesGetsNoMessageAndErasureDeletesTheNotices(t *testing.T) {
	s := newSchool(t)
	s.morning(1, 2)
	s.runFor(10 * time.Second)
	s.Do(attendance.DeactivateUser{UserID: 1})
	s.runUntil("08:01")
	s.wantTaken("p2 absent")
	s.wantStates("1 absent withdrawn", "2 absent sent")

	s.Do(attendance.DeactivateUser{UserID: 2}, attendance.EraseUser{UserID: 2})
	s.runUntil("08:02")
	s.wantStates("1 absent withdrawn")
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		tx.Events(0, store.MaxPage, func(seq uint64, event []byte) bool {
			if strings.Contains(string(event), string(phoneOf(2))) {
				t.Errorf("event %d has the number", seq)
			}
			return true
		})
		return nil
	}))
}

func TestRemovalRetractsTheMessageAboutAnAbsence(t *testing.T) {
	s := newSchool(t)
	s.morning(1, 2)
	s.runFor(10 * time.Second)
	s.Do(attendance.RemoveUser{UserID: 1})
	s.runUntil("08:01")
	s.wantTaken("p2 absent")

	s.Do(attendance.RemoveUser{UserID: 2})
	s.runUntil("08:02")
	s.wantTaken("p2 was reported because of a wrong entry in our list of pupils")
}

func TestIdleSenderEvaluatesNoPupil(t *testing.T) {
	s := newSchool(t)
	s.morning(1)
	s.runUntil("08:01")
	w := &s.nodes[0].sender.leading.watcher
	surveyed, index := w.scannedAt, s.Applied()
	s.runUntil("08:10")
	if w.scannedAt != surveyed || len(w.dirty) > 0 || s.Applied() != index {
		t.Errorf("surveyed at %d and again at %d, with %d entries", surveyed, w.scannedAt, s.Applied()-index)
	}
}

func TestPupilWhoJoinsAfterTheCutOffNeedsAPerson(t *testing.T) {
	const pupil = 2*classSize + 1
	for _, join := range []func(*school){
		func(s *school) {
			s.Do(attendance.PutGroup{Name: "X-3", Kind: attendance.Class, AddMembers: append(allBut(), pupil)})
		},
		func(s *school) {
			s.Do(attendance.Join{GroupID: 1, Users: []uint64{pupil}, DayRange: s.monday.Onwards()})
		},
	} {
		s := newSchool(t)
		pin := []attendance.Identifier{{Kind: attendance.MachinePIN, Value: "21"}}
		s.Do(attendance.PutUser{Name: "new", Role: attendance.Student, Active: new(true), Identifiers: pin})
		s.morning()
		s.jump("08:20")
		s.Put(attendance.Guardian{UserID: pupil, Phone: phoneOf(pupil)})
		join(s)
		s.runUntil("08:22")
		s.wantStates("21 absent overdue")
	}
}

func TestCutOffThatMovesIntoThePastHasTheGrace(t *testing.T) {
	s := newSchool(t)
	late := s.setHours(attendance.NewHours(9*60, 14*60))
	s.morning(1)
	s.jump("08:20")
	s.remove(attendance.SpecialDayFact, late)
	s.runFor(25 * time.Second)
	s.wantTaken()
	s.runUntil("08:21")
	s.wantTaken("p1 absent")
}

func TestTapThatIsUndoneAtOnceCausesNoRetraction(t *testing.T) {
	s := newSchool(t)
	s.morning(1)
	s.runUntil("08:01")
	s.wantTaken("p1 absent")
	tap := s.correct(1, attendance.Present)
	s.runFor(12 * time.Second)
	s.remove(attendance.CorrectionFact, tap)
	s.runUntil("08:03")
	s.wantTaken()

	s.correct(1, attendance.Sick)
	s.runFor(20 * time.Second)
	s.wantTaken("p1 is recorded as sick")
}

// On Monday at 06:00 the clock shows Tuesday, and pupil 1 is reactivated. The time correction moves that to Monday,
// without an event about the pupil.
func TestAbsenceThatATimeCorrectionUncoversIsReported(t *testing.T) {
	s := newSchool(t)
	s.jump("-72:00")
	s.Do(attendance.DeactivateUser{UserID: 1})
	s.jump("30:00")
	seq := s.Do(attendance.PutUser{UserID: 1, Active: new(true)}).Seq
	s.jump("06:00")
	s.Do(attendance.SetClock{Clock: s.Now()})
	s.morning(1)
	s.runUntil("08:10")
	s.wantStates()

	wrong := attendance.Span{From: s.at("30:00"), Until: s.at("30:01")}
	correction := attendance.TimeCorrection{
		First: seq, Last: seq, Span: wrong, By: -24 * hour, State: attendance.TimeCorrectionRunning,
	}
	s.Do(attendance.PutTimeCorrection{TimeCorrection: correction})
	s.runUntil("08:11")
	s.wantTaken("p1 absent")
}

func TestSenderReevaluatesEveryPupilAfterARestoreAndAfterPruning(t *testing.T) {
	for name, change := range map[string]func(*store.Tx) error{
		"restore": func(tx *store.Tx) error {
			tx.SetMeta(func(m *store.Meta) { m.Epoch++ })
			return nil
		},
		"pruning": func(tx *store.Tx) error {
			tx.SetMeta(func(m *store.Meta) { m.FirstSeq = m.Seq + 1 })
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			excuse := s.note(1, attendance.Excused, attendance.Approved)
			s.morning(1)
			s.runUntil("08:10")
			w := &s.nodes[0].sender.leading.watcher

			s.remove(attendance.NoteFact, excuse)
			s.Must(s.State.Update(change))
			s.runFor(tick)
			if w.scannedAt != s.at("08:10") {
				t.Errorf("the last survey was at %v", w.scannedAt.Time())
			}
			s.wantStates("1 absent waiting")
		})
	}
}
