package notices

import (
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
)

// requestFromLink sends a request of pupil 1 for Monday. The function that it returns changes its state.
func (s *school) requestFromLink() (id uint64, change func(attendance.NoteState)) {
	s.T.Helper()
	n := attendance.Note{
		UserID: 1, Dates: attendance.Dates{First: s.monday, Last: s.monday}, Code: attendance.Sick,
		Text: "visit x.test", State: attendance.Requested, ByGuardian: true, Announced: true,
	}
	entered := s.Put(n)
	return entered.ID, func(state attendance.NoteState) {
		n.State = state
		entered = s.Do(attendance.PutFact{ID: entered.ID, Seq: entered.Seq, Content: n})
	}
}

// confirmation returns the text that confirms a request of requestFromLink.
func (s *school) confirmation() string {
	return "Dear parent, a request for sick leave for p1 (X-1) on " + s.monday.Time().Format("Monday, 2 January 2006") +
		" has come through the guardians' link. If it is not from you, please contact the homeroom teacher. " +
		"Thank you.\nThe school"
}

func (s *school) wantFailedConfirmation(request uint64, want bool) {
	s.T.Helper()
	got, err := schooltest.Read(s.School, 1, func(scope *access.Scope) (bool, error) {
		return HasFailedConfirmation(scope, 1, request)
	})
	s.Must(err)
	if got != want {
		s.T.Errorf("the confirmation has failed: %t, want %t", got, want)
	}
}

func TestRequestWithAGapIsConfirmedOnceWithItsDays(t *testing.T) {
	s := newSchool(t)
	n := attendance.Note{
		UserID: 1, Code: attendance.Sick, State: attendance.Requested, ByGuardian: true, Announced: true,
	}
	n.Dates, n.Gaps = attendance.DatesOf(s.monday, s.monday+2)
	s.Put(n)
	s.runUntil("06:01")

	wednesday := (s.monday + 2).Time().Format("Monday, 2 January 2006")
	s.wantTaken(strings.Replace(s.confirmation(), " has come", "; "+wednesday+" has come", 1))
}

func TestRequestIsConfirmedToEachNumberOnce(t *testing.T) {
	s := newSchool(t)
	s.Put(attendance.Guardian{UserID: 1, Phone: phoneOf(99)})
	request, change := s.requestFromLink()
	s.runUntil("06:01")
	if got := s.wantTaken(s.confirmation(), s.confirmation()); len(got) == 2 && got[0].Phone == got[1].Phone {
		t.Errorf("both went to %s", got[0].Phone)
	}

	s.elect(1)
	s.morning(1)
	s.runUntil("08:02")
	change(attendance.Approved)
	s.runUntil("08:04")
	s.wantTaken()
	s.wantStates()
	s.wantFailedConfirmation(request, false)
}

func TestRequestAtNightIsConfirmedInTheMorning(t *testing.T) {
	s := newSchool(t)
	s.morning()
	s.jump("22:00")
	_, change := s.requestFromLink()
	s.runUntil("22:02")
	change(attendance.Approved)
	s.jump("29:58")
	s.runFor(119 * time.Second)
	s.wantTaken()

	s.runUntil("30:01")
	s.wantTaken(s.confirmation())
}

func TestConfirmationGoesBeforeAnAbsenceThatWaits(t *testing.T) {
	s := newSchool(t)
	s.configure(func(c *Settings) { c.Pause = time.Minute })
	s.Put(attendance.Guardian{UserID: 1, Phone: phoneOf(99)})
	s.morning(1, 2)
	s.requestFromLink()
	s.runUntil("08:10")
	s.wantTaken(s.confirmation(), s.confirmation(), "p2 absent")
}

func TestRepeatedRequestsAreBoundedAndSilenceNothing(t *testing.T) {
	s := newSchool(t)
	for range 10 {
		_, change := s.requestFromLink()
		s.runFor(10 * time.Second)
		change(attendance.Withdrawn)
	}
	_, change := s.requestFromLink()
	s.morning(1)
	s.runUntil("08:01")
	s.wantTaken(s.confirmation(), s.confirmation(), s.confirmation(), "p1 absent")

	change(attendance.Approved)
	s.runUntil("08:02")
	s.jump("30:00")
	s.runUntil("30:01")
	s.wantTaken("p1 is recorded as sick", s.confirmation())
}

func TestNumberWithoutTheConfirmationGetsTheAbsence(t *testing.T) {
	for class, copies := range map[error]int{gateway.ErrRefused: 0, gateway.ErrUnknown: maxUnsure} {
		s := newSchool(t)
		s.answer = func(gateway.Message) error { return &gateway.Error{Class: class, Fault: gateway.Other} }
		request, _ := s.requestFromLink()
		s.runUntil("06:10")
		if len(s.taken) != copies {
			t.Errorf("%v: %d copies, want %d", class, len(s.taken), copies)
		}
		s.wantFailedConfirmation(request, true)

		s.answer, s.taken = nil, nil
		s.Put(attendance.Guardian{UserID: 1, Phone: phoneOf(99)})
		s.morning(1)
		s.runUntil("08:02")
		if got := s.wantTaken(s.confirmation(), "p1 absent"); len(got) == 2 && got[1].Phone != string(phoneOf(1)) {
			t.Errorf("the absence went to %s", got[1].Phone)
		}
		s.wantFailedConfirmation(request, false)
	}
}

func TestNextLeaderConfirmsAfterTheLease(t *testing.T) {
	s := newSchool(t)
	s.requestFromLink()
	s.onCommit = func(b attendance.Body) {
		if !isReservation(b) {
			return
		}
		s.onCommit, s.nodes[0].isDown = nil, true
		s.elect(1)
	}
	s.runFor(29 * time.Second)
	s.wantTaken()
	s.runUntil("06:02")
	s.wantTaken(s.confirmation())
}

// A confirmation says only that a request has come, which stays true. It spares the guardian the message about the
// absence only while the request stands.
func TestAbsenceIsReportedOnceAConfirmedRequestNoLongerStands(t *testing.T) {
	for _, end := range []attendance.NoteState{attendance.Refused, attendance.Withdrawn} {
		s := newSchool(t)
		_, change := s.requestFromLink()
		s.morning(1)
		change(attendance.Approved)
		s.runUntil("08:02")
		change(attendance.Requested)
		s.runUntil("08:04")
		s.wantTaken(s.confirmation())

		change(end)
		s.runUntil("08:06")
		s.wantTaken("p1 absent")
	}
}

func TestDividedRequestIsConfirmedOnce(t *testing.T) {
	s := newSchool(t)
	n := attendance.Note{
		UserID: 1, Dates: attendance.Dates{First: s.monday, Last: s.monday + 1}, Code: attendance.Sick,
		State: attendance.Requested, ByGuardian: true, Announced: true,
	}
	sent := s.Put(n)
	s.runUntil("06:01")
	if len(s.taken) != 1 {
		t.Fatalf("%d messages, want the confirmation", len(s.taken))
	}
	s.taken = nil

	n.First, n.State = n.Last, attendance.Approved
	n.Rest = attendance.Requested
	s.Do(attendance.PutFact{ID: sent.ID, Seq: sent.Seq, Content: n})
	s.morning(1)
	s.runUntil("08:02")
	s.wantTaken()
}
