package notices

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/store"
)

// observe lets something happen to pupil 1, such as "06:50 out" or "08:20 missed2". The digit names the session.
func (s *school) observe(what string) {
	s.T.Helper()
	clock, action, _ := strings.Cut(what, " ")
	s.jump(clock)
	session := uint8(1)
	if name, isSecond := strings.CutSuffix(action, "2"); isSecond {
		action, session = name, 2
	}

	correction := attendance.Correction{UserID: 1, Day: s.monday, Session: session, Reason: "seen"}
	switch action {
	case "in":
		s.arrive(1)
	case "out":
		s.Do(attendance.CheckIn{UserID: 1, Kind: attendance.Out})
	case "claim":
		s.Do(attendance.CheckIn{UserID: 1, Kind: attendance.In, Offline: true, ClientTime: s.at("06:55")})
	case "ticked":
		s.Put(attendance.RollCall{GroupID: 1, Day: s.monday, Session: session})
	case "unseen": // The teacher's form has not shown the pupil.
		call := attendance.RollCall{GroupID: 1, Day: s.monday, Session: session, ByName: true}
		roll := attendance.PutRoll{Request: [32]byte{1}, Call: call, Reason: "roll call"}
		s.withView(func(v *view) error {
			roll.Seq = v.Meta().Seq
			return nil
		})
		s.Do(roll)
	case "missed":
		s.Put(attendance.RollCall{GroupID: 1, Day: s.monday, Session: session, Missing: []uint64{1}})
	case "taught", "untaught":
		l := attendance.Lesson{Title: "IPA", State: attendance.LessonHeld, Present: []uint64{1}}
		l.Slot = attendance.Slot{GroupID: 1, TeacherID: 2, Day: s.monday, From: 7 * 60, Until: 7*60 + 45}
		if action == "untaught" {
			l.Present, l.Missing = nil, l.Present
		}
		s.Put(l)
	case "left":
		correction.Out = attendance.Override{Set: true, At: 11 * 60}
		s.Put(correction)
	default:
		correction.Code, _ = attendance.ParseCode(action)
		s.Put(correction)
	}
}

func (s *school) sign(session uint8) (sign Sign) {
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		v := newView(tx, Settings{}, s.Now())
		l, err := v.letters(1, s.monday)
		if err == nil {
			sign, err = v.sign(l, session)
		}
		return err
	}))
	return sign
}

func TestSignStopsTheMessageUntilATeacherMissesThePupil(t *testing.T) {
	for story, want := range map[string]SignKind{
		"06:50 out":                          AtGate,
		"06:50 out, 06:58 out":               AtGate,
		"06:50 out, 06:55 missed":            AtGate,
		"06:50 out, 07:10 missed":            "",
		"06:50 out, 07:10 absent":            "",
		"07:10 absent, 07:40 in":             AtGate,
		"07:10 missed, 07:40 out":            AtGate,
		"07:09 out, 07:10 missed, 07:11 out": AtGate, // a duplicate
		"07:30 claim":                        Pending,
		"07:30 claim, 07:40 missed":          "",
		"07:10 ticked":                       Tick,
		"07:10 unseen":                       "",
		"07:10 ticked, 07:20 missed":         "",
		"07:10 ticked, 07:20 absent":         "",
		"07:10 taught":                       InClass,
		"07:10 untaught":                     "",
		"06:50 out, 07:10 untaught":          AtGate,
		"07:10 taught, 07:20 missed":         "",
		"07:10 missed, 07:20 taught":         InClass,
		"07:50 missed, 07:55 taught":         "",
	} {
		t.Run(story, func(t *testing.T) {
			s := newSchool(t)
			s.arrive(allBut(1)...)
			for what := range strings.SplitSeq(story, ", ") {
				s.observe(what)
			}
			s.jump("08:00")
			s.runUntil("08:01")
			if got := s.sign(1).Kind; got != want || (len(s.taken) == 0) != (want != "") {
				t.Errorf("sign is %q, want %q; messages: %v", got, want, s.taken)
			}
		})
	}
}

func TestTickThatIsTakenBackLetsTheMessageGo(t *testing.T) {
	for _, isDeleted := range []bool{false, true} {
		s := newSchool(t)
		s.arrive(allBut(1)...)
		s.jump("07:10")
		l := attendance.Lesson{Title: "IPA", State: attendance.LessonHeld, Present: []uint64{1}}
		l.Slot = attendance.Slot{GroupID: 1, TeacherID: 2, Day: s.monday, From: 7 * 60, Until: 7*60 + 45}
		entered := s.Put(l)
		s.jump("08:00")
		s.runUntil("08:01")

		s.jump("09:30")
		if isDeleted {
			s.remove(attendance.LessonFact, entered)
		} else {
			l.State, l.Present = attendance.LessonCancelled, nil
			s.Do(attendance.PutFact{ID: entered.ID, Seq: entered.Seq, Content: l})
		}
		s.runUntil("09:32")
		if len(s.taken) != 1 {
			t.Errorf("deleted: %v; messages: %v", isDeleted, s.taken)
		}
	}
}

func TestStayOfTheMorningStopsTheMessageOfTheAfternoon(t *testing.T) {
	for story, want := range map[string]SignKind{
		"06:55 in":                       Stay,
		"06:50 out":                      Stay,
		"07:10 present":                  Stay,
		"06:55 in, 12:05 out":            "",
		"06:55 in, 12:05 out, 12:06 out": "",
		"06:55 in, 12:05 out, 12:50 out": AtGate,
		"06:50 out, 12:05 out":           "",
		"11:55 out, 12:30 present":       "",
		"06:55 in, 07:10 missed":         "",
		"06:55 in, 11:10 left":           "",
		"06:55 in, 13:10 missed2":        "",
		"06:55 in, 13:10 absent2":        "",
	} {
		t.Run(story, func(t *testing.T) {
			s := newSchool(t, attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 16*60))
			s.arrive(allBut(1)...)
			for what := range strings.SplitSeq(story, ", ") {
				s.observe(what)
			}
			s.jump("13:20")
			s.deliver(s.at("12:55"), allBut(1)...)
			s.jump("14:00")
			s.runUntil("14:01")

			isSent := slices.ContainsFunc(s.notices(), func(n store.Notice) bool {
				return n.Session == 2 && n.State == attendance.NoticeSent
			})
			if got := s.sign(2).Kind; got != want || isSent != (want == "") {
				t.Errorf("sign is %q, want %q; sent: %t", got, want, isSent)
			}
		})
	}
}

func TestMessageFollowsHoursLaterWhenItsSignIsOverruled(t *testing.T) {
	for _, isRoll := range []bool{true, false} {
		s := newSchool(t)
		s.arrive(allBut(1, 2)...)
		s.jump("07:30")
		claim := s.Do(attendance.CheckIn{UserID: 1, Kind: attendance.In, Offline: true, ClientTime: s.at("06:55")})
		s.jump("08:00")
		s.runUntil("08:01")
		s.wantTaken("p2 absent")

		s.jump("10:30")
		if isRoll {
			s.Put(attendance.RollCall{GroupID: 1, Day: s.monday, Session: 1, Missing: []uint64{1, 2}})
		} else {
			s.Do(attendance.Resolve{Seq: claim.Seq, Note: "was at home"})
		}
		s.runFor(time.Minute)
		s.wantTaken("p1 absent")
	}
}

func TestSignStopsAMessageThatAPersonHasReleased(t *testing.T) {
	s := newSchool(t)
	s.reasons = incomplete.Queued
	s.morning(1, 2)
	s.runUntil("08:01")
	s.decide(Decision{})
	s.observe("08:01 out")
	s.runUntil("08:02")
	s.wantTaken("p2 absent")
}

func TestOverdueMessageWaitsForAPersonDespiteATick(t *testing.T) {
	s := newSchool(t)
	s.arrive(allBut(1)...)
	s.observe("11:00 ticked")
	s.runUntil("11:01")
	s.wantStates("1 absent overdue")

	s.decide(Decision{})
	s.runUntil("11:02")
	s.wantTaken("p1 absent")
}

func TestLateTickStopsAMessageOfTheMorningAndLeavesALateOneToAPerson(t *testing.T) {
	s := newSchool(t)
	s.reasons = incomplete.Queued
	excuse := s.note(2, attendance.Sick, attendance.Approved)
	s.morning(1, 2)
	s.runUntil("08:01")
	s.jump("10:55")
	s.remove(attendance.NoteFact, excuse)
	s.runUntil("10:56")
	s.decide(Decision{})

	s.observe("11:00 ticked")
	s.reasons = 0
	s.runUntil("11:02")
	s.wantStates("1 absent withdrawn", "2 absent overdue")
	s.wantTaken()
}
