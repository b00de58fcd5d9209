package pages_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

// undoResult sends a form, and presses "Undo" in its success message.
func undoResult(s world.School, who int, path, body string) {
	s.T.Helper()
	page := s.WantPage(s.Follow(who, s.Form(who, path, body, http.StatusSeeOther)), http.StatusOK)
	_, message, _ := strings.Cut(page, `class="undoable"`)
	s.UndoIn(who, message)
}

func TestUndoneEntriesStayInTheDaysList(t *testing.T) {
	t.Parallel()
	s := world.NewDayOfMistakes(t)
	s.SetClock(world.Monday, "08:20")
	s.UndoIn(world.TeacherID, s.Happenings(world.TeacherID, world.AnisMonday)[2])
	s.WantAni(world.Monday, "late 45")
	s.UndoIn(world.TeacherID, s.Happenings(world.TeacherID, world.AnisMonday)[1])
	s.WantAni(world.Monday, "absent")

	s.WantHappenings(world.AdminID, world.AnisMonday,
		"07:19 Missed at the roll call Guru · X-1",
		"07:45 Arrival, by hand Admin Undone · 08:20 · Guru",
		"08:10 Changed T to H Guru · “The bus was late” Undone · 08:20 · Guru",
	)
}

func TestResultOfAnEntryOffersItsUndo(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ path, form string }{
		"arrival":               {world.AnisMonday + "/arrival", "then=back&return=/desk"},
		"arrival with a reason": {world.AnisMonday + "/arrival", "then=print&reason=Rain"},
		"check-in":              {"/people/3/check-in", "type=in&back=/desk&date=" + world.Monday},
		"correction":            {world.AnisMonday + "/corrections", "code=sick&reason=flu"},
		"two runs of leave":     {world.AnisMonday + "/notes", world.Tiles("sick", "2026-11-19", world.Monday)},
		"leave for a group":     {"/groups/1/notes", "code=on_duty&pick.3=on&pick.4=on&first=" + world.Monday},
	} {
		t.Run(name, func(t *testing.T) {
			s := world.NewSchool(t)
			s.SetClock(world.Monday, "07:45")
			undoResult(s, world.AdminID, tt.path, tt.form+"&past_since=2026-11-19")
			s.WantAni(world.Monday, "not_yet")
			s.WantCount("notes", 0)
			s.WantCount("corrections", 0)
		})
	}
}

func TestDeskUndoesADepartureAndAReturn(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("06:55", world.AniID, "in")
	s.SetClock(world.Monday, "07:00")
	world.WantAbsent(t, s.Page(world.AdminID, "/desk?q=ani"), `action="/undo/`)

	s.SetClock(world.Monday, "10:00")
	undoResult(s, world.AdminID, "/people/3/check-in", "type=out&back=/desk&date="+world.Monday)
	s.WantAni(world.Monday, "present")

	s.CheckInAt("11:00", world.AniID, "out")
	s.SetClock(world.Monday, "11:30")
	s.Form(world.AdminID, "/people/3/check-in", "type=in&date="+world.Monday, http.StatusNoContent)
	s.UndoIn(world.AdminID, s.Page(world.AdminID, "/desk?q=ani"))
	s.WantAni(world.Monday, "present -195 left_early")
}

func TestRollCallIsUndoneOnItsResultAndLater(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.SetClock(world.Monday, "09:00")
	before := s.DayMarks("group_id=1&date=" + world.Monday)
	world.WantAbsent(t, s.Page(world.TeacherID, world.RollOfClass), `action="/undo/`)
	answers := func() world.RollForm {
		return s.OpenRoll(world.TeacherID, world.RollOfClass+"?date="+world.Monday).All().Set(world.AniID, "absent").
			Set(world.BudiID, "sick").Sure()
	}

	undoResult(s, world.TeacherID, world.RollOfClass, answers().Values.Encode())
	s.WantClass(world.Monday, before)

	answers().Save()
	// A pupil's day offers no button that would undo the whole class.
	world.WantAbsent(t, s.Page(world.TeacherID, "/people/4/days/"+world.Monday), `action="/undo/`)
	s.SetClock(world.Tuesday, "09:00")
	s.UndoIn(world.TeacherID, s.Page(world.TeacherID, world.RollOfClass+"?date="+world.Monday))
	s.WantClass(world.Monday, before)
	s.WantWords(world.TeacherID, world.AnisMonday, "Missed at the roll call Guru · X-1 Undone · 24 Nov, 09:00 · Guru")
}

func TestUndoneNoteOffersNoPhoto(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	saved := s.Form(world.TeacherID, world.AnisMonday+"/notes", world.Tiles("sick", world.Monday), http.StatusSeeOther)
	page := s.WantPage(s.Follow(world.TeacherID, saved), http.StatusOK, "/notes/1/photo")
	_, button, _ := strings.Cut(page, `action="/undo/`)
	seq, _, _ := strings.Cut(button, `"`)

	undone := s.Do(world.TeacherID, "POST", "/undo/"+seq, "",
		"Content-Type", world.FormMedia, "Referer", saved.Header.Get("Location"))
	world.WantParts(t, undone.Header.Get("Location"), world.AnisMonday+"?did=undone")
	world.WantAbsent(t, s.WantPage(s.Follow(world.TeacherID, undone), http.StatusOK), "/notes/1/photo")
}

func TestExtendedNoteAsksBeforeItReplacesAPresentMark(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"code":"sick","first":"2026-11-19","last":"2026-11-20"}`)
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
	const path = "/people/3/days/" + world.LastFriday + "/notes/end"
	const form = "form=end-1&id=1&seq=999&past_since=2026-11-19&last=" + world.Monday

	asked := string(s.Form(world.TeacherID, path+"?lang=en", form+"&confirmed=other", http.StatusOK).Bytes)
	const confirmation = world.Monday + "." + world.Monday + ".1"
	world.WantParts(t, asked, `name="confirmed" value="`+confirmation+`"`)
	world.WantParts(t, world.WordsOf(asked), "23 Nov 2026: already marked present, and will become sick. Not saved yet.")
	s.WantAni(world.Monday, "present")

	saved := s.Form(world.TeacherID, path, form+"&confirmed="+confirmation, http.StatusSeeOther)
	s.WantAni(world.Monday, "sick")
	_, message, _ := strings.Cut(s.WantPage(s.Follow(world.TeacherID, saved), http.StatusOK), `class="undoable"`)
	s.UndoIn(world.TeacherID, message)
	s.WantAni(world.Monday, "present")
	s.WantAni(world.LastFriday, "sick")
}

func TestGroupLeaveIsUndoneFromItsList(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /note-batches", `{"user_ids":[3,5],"first":"2026-11-25","code":"on_duty"}`)
	world.WantAbsent(t, s.Page(world.TeacherID, "/groups/1/notes"), `action="/undo/`) // Citra is not her pupil.
	s.UndoIn(world.AdminID, s.Page(world.AdminID, "/groups/1/notes"))
	s.WantCount("notes", 0)
	world.WantAbsent(t, s.Page(world.AdminID, "/groups/1/notes"), `id="entered"`)
}
