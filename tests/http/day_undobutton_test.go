package http_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

var undoFormPattern = regexp.MustCompile(`(?s)<form[^>]* action="(/undo/\d+)".*?</form>`)

// undoIn presses the first button "Undo" in some markup, and confirms if the server asks.
func (s school) undoIn(who int, markup string) {
	s.t.Helper()
	for range 2 {
		form := undoFormPattern.FindStringSubmatch(markup)
		if form == nil {
			s.t.Fatalf("no button Undo in %s", wordsOf(markup))
		}
		fields := make(url.Values)
		for _, input := range inputs.FindAllStringSubmatch(form[0], -1) {
			fields.Set(input[1], input[2])
		}

		r := s.postForm(who, form[1], fields.Encode())
		if r.StatusCode == http.StatusSeeOther {
			return
		}
		markup = s.wantPage(r, http.StatusOK)
	}
	s.t.Fatalf("the undo asks again: %s", wordsOf(markup))
}

// undoResult sends a form, and presses "Undo" in its success message.
func (s school) undoResult(who int, path, body string) {
	s.t.Helper()
	page := s.wantPage(s.follow(who, s.form(who, path, body, http.StatusSeeOther)), http.StatusOK)
	_, message, _ := strings.Cut(page, `class="undoable"`)
	s.undoIn(who, message)
}

func TestUndoneEntriesStayInTheDaysList(t *testing.T) {
	t.Parallel()
	s := newDayOfMistakes(t)
	s.setClock(monday, "08:20")
	s.undoIn(teacherID, s.happenings(teacherID, anisMonday)[2])
	s.wantAni(monday, "late 45")
	s.undoIn(teacherID, s.happenings(teacherID, anisMonday)[1])
	s.wantAni(monday, "absent")

	s.wantHappenings(adminID, anisMonday,
		"07:19 Missed at the roll call Guru · X-1",
		"07:45 Arrival, by hand Admin Undone · 08:20 · Guru",
		"08:10 Changed T to H Guru · “The bus was late” Undone · 08:20 · Guru",
	)
}

func TestResultOfAnEntryOffersItsUndo(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ path, form string }{
		"arrival":               {anisMonday + "/arrival", "then=back&return=/desk"},
		"arrival with a reason": {anisMonday + "/arrival", "then=print&reason=Rain"},
		"check-in":              {"/people/3/check-in", "type=in&back=/desk&date=" + monday},
		"correction":            {anisMonday + "/corrections", "code=sick&reason=flu"},
		"two runs of leave":     {anisMonday + "/notes", tiles("sick", "2026-11-19", monday)},
		"leave for a group":     {"/groups/1/notes", "code=on_duty&pick.3=on&pick.4=on&first=" + monday},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.setClock(monday, "07:45")
			s.undoResult(adminID, tt.path, tt.form+"&past_since=2026-11-19")
			s.wantAni(monday, "not_yet")
			s.wantCount("notes", 0)
			s.wantCount("corrections", 0)
		})
	}
}

func TestDeskUndoesADepartureAndAReturn(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("06:55", aniID, "in")
	s.setClock(monday, "07:00")
	wantAbsent(t, s.page(adminID, "/desk?q=ani"), `action="/undo/`)

	s.setClock(monday, "10:00")
	s.undoResult(adminID, "/people/3/check-in", "type=out&back=/desk&date="+monday)
	s.wantAni(monday, "present")

	s.checkInAt("11:00", aniID, "out")
	s.setClock(monday, "11:30")
	s.form(adminID, "/people/3/check-in", "type=in&date="+monday, http.StatusNoContent)
	s.undoIn(adminID, s.page(adminID, "/desk?q=ani"))
	s.wantAni(monday, "present -195 left_early")
}

func TestRollCallIsUndoneOnItsResultAndLater(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.setClock(monday, "09:00")
	before := s.dayMarks("group_id=1&date=" + monday)
	wantAbsent(t, s.page(teacherID, rollOfClass), `action="/undo/`)
	answers := func() rollForm {
		return s.openRoll(teacherID, rollOfClass+"?date="+monday).all().set(aniID, "absent").set(budiID, "sick").sure()
	}

	s.undoResult(teacherID, rollOfClass, answers().values.Encode())
	s.wantClass(monday, before)

	answers().save()
	// A pupil's day offers no button that would undo the whole class.
	wantAbsent(t, s.page(teacherID, "/people/4/days/"+monday), `action="/undo/`)
	s.setClock(tuesday, "09:00")
	s.undoIn(teacherID, s.page(teacherID, rollOfClass+"?date="+monday))
	s.wantClass(monday, before)
	s.wantWords(teacherID, anisMonday, "Missed at the roll call Guru · X-1 Undone · 24 Nov, 09:00 · Guru")
}

func TestGroupLeaveIsUndoneFromItsList(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /note-batches", `{"user_ids":[3,5],"first":"2026-11-25","code":"on_duty"}`)
	wantAbsent(t, s.page(teacherID, "/groups/1/notes"), `action="/undo/`) // Citra is not her pupil.
	s.undoIn(adminID, s.page(adminID, "/groups/1/notes"))
	s.wantCount("notes", 0)
	wantAbsent(t, s.page(adminID, "/groups/1/notes"), `id="entered"`)
}
