package presence_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/presstest"
)

// answer is what a teacher does in the row of a pupil.
type answer string

const (
	ticked  answer = "H"
	late    answer = "T"
	sick    answer = "S"
	missing answer = "A"     // "Not in class" for a pupil who was seen
	never   answer = "never" // "Did not come"
	notPart answer = "not_part"
)

// entry is what a teacher does with the form of a roll call or a lesson.
type entry struct {
	by       uint64
	fromHome bool
	ticksAll bool // She presses "All present", if the form offers that.
	answers  map[uint64]answer
	isSure   bool // If the form asks, she checks her answers and saves again.

	// isSuggested means that she opens a new lesson by a link with its periods. Otherwise the form begins with others.
	isSuggested bool
}

// lesson has the fields of a lesson. Its times follow from the periods, unless it has others. Without periods it is an
// activity.
type lesson struct {
	subject     string
	first, last string
	from, until string
}

// takeRoll fills in the roll call of a session, counted from 1. It reports whether the form has asked for confirmation.
func (s *school) takeRoll(c class, session int, e entry) (hasAsked bool) {
	s.T.Helper()
	return s.fill(fmt.Sprintf("/groups/%d/roll-call?date=%s&session=%d", c.id, s.day, session), nil, e)
}

// keepRoll fills in a roll call, and keeps it on the phone.
func (s *school) keepRoll(c class, e entry) keptForm {
	s.T.Helper()
	return s.keepForm(fmt.Sprintf("/groups/%d/roll-call?date=%s", c.id, s.day), e)
}

// keepForm fills in a form, which then waits on a phone.
func (s *school) keepForm(path string, e entry) keptForm {
	s.T.Helper()
	f := s.begin(path, nil, e)
	for pupil, a := range e.answers {
		s.Must(setAnswer(f, pupil, a))
	}
	return s.keep(f, e.by)
}

// takePart saves a roll call with only the rows of some members, as one part of a large group does.
func (s *school) takePart(c class, members []uint64, e entry) {
	s.T.Helper()
	kept := s.keepRoll(c, e)
	for _, id := range attendance.Minus(c.members, members) {
		for _, field := range []string{"was.", "pick.", "why.", "all.", "evidence_"} {
			kept.fields.Del(fmt.Sprint(field, id))
		}
	}
	s.send(kept)
}

// postMarks saves a roll call through the API.
func (s *school) postMarks(c class, e entry) {
	s.T.Helper()
	marks := []object{}
	for pupil, a := range e.answers {
		marks = append(marks, object{"user_id": pupil, "code": codeOf(string(a))})
	}
	body := object{"group_id": c.id, "date": s.day.String(), "marks": marks, "all_present": e.ticksAll}
	s.call(e.by, "POST /roll-calls", body, nil)
}

// patchLesson changes the topic of a lesson through the API, and replaces only the lists that the answers need.
func (s *school) patchLesson(c class, subject string, e entry) {
	s.T.Helper()
	body := object{"topic": "Fractions"}
	for _, pupil := range slices.Sorted(maps.Keys(e.answers)) {
		name := map[answer]string{ticked: "present", late: "late", missing: "missing"}[e.answers[pupil]]
		list, _ := body[name].([]uint64)
		body[name] = append(list, pupil)
	}
	s.call(e.by, fmt.Sprint("PATCH /lessons/", s.lessons(c)[subject].id), body, nil)
}

// saveLesson enters a lesson, or changes the one with that subject. It reports whether the form has asked.
func (s *school) saveLesson(c class, l lesson, e entry) (hasAsked bool) {
	s.T.Helper()
	if stored, ok := s.lessons(c)[l.subject]; ok {
		return s.fill(fmt.Sprint("/lessons/", stored.id), nil, e)
	}

	path := fmt.Sprintf("/lessons/new?group_id=%d&date=%s", c.id, s.day)
	if e.isSuggested && l.from != "" {
		path += fmt.Sprintf("&from=%s&until=%s", l.from, l.until)
	} else if e.isSuggested {
		path += fmt.Sprintf("&first=%s&last=%s", l.first, l.last)
	}
	return s.fill(path, map[string]string{
		"subject": l.subject, "first_period": l.first, "last_period": l.last,
		"lesson_from": l.from, "lesson_until": strings.Replace(l.until, "24:00", "00:00", 1),
	}, e)
}

// newLessonPath returns the path of the form for a new lesson, with its subject and periods filled in.
func (s *school) newLessonPath(c class, l lesson) string {
	return fmt.Sprintf("/lessons/new?group_id=%d&date=%s&first=%s&last=%s&subject=%s",
		c.id, s.day, l.first, l.last, l.subject)
}

func (s *school) deleteLesson(c class, subject string, by uint64) {
	s.T.Helper()
	b := s.browser(by, false)
	page := s.open(b, fmt.Sprint("/lessons/", s.lessons(c)[subject].id))
	s.wantStatus(s.press(b, s.form(page, "delete"), "delete"), http.StatusSeeOther)
}

// begin opens a form, sets some fields, and presses "All present" if the entry does.
func (s *school) begin(path string, fields map[string]string, e entry) presstest.Form {
	s.T.Helper()
	b := s.browser(e.by, e.fromHome)
	f := s.form(s.open(b, path), "taken_at")
	for name, value := range fields {
		s.Must(f.Set(name, value))
	}
	if e.ticksAll && f.Has("all") {
		f = s.form(s.press(b, f, "all"), "taken_at")
	}
	return f
}

func (s *school) fill(path string, fields map[string]string, e entry) (hasAsked bool) {
	s.T.Helper()
	b, f := s.browser(e.by, e.fromHome), s.begin(path, fields, e)
	save := func(f presstest.Form) presstest.Page {
		for pupil, a := range e.answers {
			s.Must(setAnswer(f, pupil, a))
		}
		return s.press(b, f, "")
	}

	page := save(f)
	question, hasAsked := page.Form("anyway")
	if hasAsked && !e.isSure {
		return true
	}
	if hasAsked && question.Has("refill") { // She has changed the periods, and lets the untouched rows follow.
		question = s.form(s.press(b, question, "refill"), "date")
	}
	if hasAsked {
		page = save(question)
	}
	s.wantStatus(page, http.StatusSeeOther)
	return hasAsked
}

// keptForm is a form that waits on a phone.
type keptForm struct {
	by     uint64
	path   string
	fields url.Values
}

// keep saves a form on the phone of a teacher who would confirm any question.
func (s *school) keep(f presstest.Form, by uint64) keptForm {
	path, fields := f.Request()
	fields.Set("anyway", "on")
	fields.Set("taken_at", fmt.Sprint(s.Clock.Now().UnixMilli()))
	return keptForm{by, path, fields}
}

func (s *school) send(f keptForm) {
	s.T.Helper()
	r := httptest.NewRequestWithContext(s.T.Context(), "POST", f.path, strings.NewReader(f.fields.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.AddCookie(&http.Cookie{Name: "hadir_session", Value: s.Token(f.by)})
	if response := s.serve(r); !strings.Contains(response.Header().Get("Location"), "did=") {
		s.T.Fatalf("%s: %s is not stored: status %d", s.now(), f.path, response.Code)
	}
}

func setAnswer(f presstest.Form, pupil uint64, a answer) error {
	pick, why := fmt.Sprint("pick.", pupil), fmt.Sprint("why.", pupil)
	if a == ticked {
		return f.Set(pick, "on")
	}
	if err := f.Set(pick, ""); err != nil {
		return err
	}

	isOnLeave := slices.Contains([]string{"sick", "excused", "on_duty"}, f.Value(why))
	switch {
	case a == missing && isOnLeave:
		return nil
	case a == missing && f.Offers(why, "away"):
		return f.Set(why, "away")
	}
	return f.Set(why, reasons[a])
}

// reasons maps the answers for a member who is not marked present to the values that the form uses.
var reasons = map[answer]string{missing: "absent", late: "late", sick: "sick", never: "never", notPart: "not_part"}

// browser returns the browser of a user who has signed in, and reads English.
func (s *school) browser(user uint64, fromHome bool) presstest.Browser {
	site := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Accept-Language", "en")
		if fromHome {
			s.api.ServeOutside(w, r)
			return
		}
		s.api.ServeHTTP(w, r)
	})
	return presstest.NewBrowser(site, &http.Cookie{Name: "hadir_session", Value: s.Token(user)})
}

func (s *school) open(b presstest.Browser, path string) presstest.Page {
	s.T.Helper()
	page, err := b.Open(s.T.Context(), path)
	s.Must(err)
	s.wantStatus(page, http.StatusOK)
	return page
}

func (s *school) press(b presstest.Browser, f presstest.Form, button string) presstest.Page {
	s.T.Helper()
	page, err := b.Press(s.T.Context(), f, button)
	s.Must(err)
	return page
}

// form returns the first form of a page that has a field or a button.
func (s *school) form(page presstest.Page, name string) presstest.Form {
	s.T.Helper()
	f, ok := page.Form(name)
	if !ok {
		s.T.Fatalf("%s: no form has %q: %.600q", s.now(), name, page.Texts("main"))
	}
	return f
}

func (s *school) wantStatus(page presstest.Page, want int) {
	s.T.Helper()
	if page.Status != want {
		s.T.Fatalf("%s: status %d, want %d: %.600q", s.now(), page.Status, want, page.Texts("main"))
	}
}
