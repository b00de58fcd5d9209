package pages_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

// saveRoll saves a form, and returns the address of the button "Undo" in its success message.
func saveRoll(f world.RollForm) string {
	f.T.Helper()
	saved := f.Form(f.Who, world.RollOfClass, f.Sure().Values.Encode(), http.StatusSeeOther)
	_, button, ok := strings.Cut(f.WantPage(f.Follow(f.Who, saved), http.StatusOK), `action="/undo/`)
	if !ok {
		f.T.Fatal("the success message has no button Undo")
	}
	seq, _, _ := strings.Cut(button, `"`)
	return "/undo/" + seq
}

func confirmUndo(s world.School, who int, path string) {
	s.T.Helper()
	s.Form(who, path, "confirmed_save=true", http.StatusSeeOther)
}

// newTakenRoll returns a school whose teacher has marked Ani and Citra present, and Budi sick.
func newTakenRoll(t *testing.T) (s world.School, undo string) {
	s = world.NewSchoolByRoll(t)
	undo = saveRoll(s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "sick"))
	s.SetClock(world.Monday, "07:25")
	return s, undo
}

func TestUndoOfASecondSaveKeepsTheFirst(t *testing.T) {
	t.Parallel()
	s, _ := newTakenRoll(t)
	s.SetClock(world.Tuesday, "09:00")
	before, call := s.DayMarks("group_id=1&date="+world.Monday), s.Page(world.AdminID, "/api/v1/roll-calls/1")

	form := s.OpenRoll(world.AdminID, world.RollOfClass+"?date="+world.Monday)
	undo := saveRoll(form.Set(world.AniID, "excused").Set(world.BudiID, "present").Set(world.CitraID, "never"))
	s.WantWords(world.AdminID, undo, "Undo one save of the roll call", "The other saves of this roll call stay.",
		"The sick or leave note of 1 person is deleted", "The leave of 1 person returns to its earlier state.",
		"Undo 3 changes")

	confirmUndo(s, world.AdminID, undo)
	s.WantClass(world.Monday, before)
	if got := s.Page(world.AdminID, "/api/v1/roll-calls/1"); got != call {
		t.Errorf("the roll call is %s, want %s", got, call)
	}
	s.WantWords(world.AdminID, undo, "This is already undone.")
	s.WantWords(world.AdminID, "/admin/audit", "undid a save of a roll call")
}

func TestUndoOfAnEarlierSaveNamesWhatALaterOneChanged(t *testing.T) {
	t.Parallel()
	s, first := newTakenRoll(t)
	second := saveRoll(s.OpenRoll(world.AdminID, world.RollOfClass).Set(world.CitraID, "excused"))

	s.WantWords(world.TeacherID, first, "Citra", "what was changed since stays", "Undo 2 changes")
	confirmUndo(s, world.TeacherID, first)
	s.WantDayMarks(world.AniID, world.Monday, "not_yet")
	s.WantDayMarks(world.BudiID, world.Monday, "not_yet")
	s.WantDayMarks(world.CitraID, world.Monday, "excused")

	s.WantWords(world.TeacherID, second, "The roll counts as not taken.")
	confirmUndo(s, world.TeacherID, second)
	s.WantDayMarks(world.CitraID, world.Monday, "not_yet")
	s.WantCount("notes", 0)
}

// The last save is for Budi, but also confirms the absence of Ani, who is overdue by then.
func TestUndoOfAnAbsenceTakesItsConfirmationAlong(t *testing.T) {
	t.Parallel()
	s, _ := newTakenRoll(t)
	wrong := saveRoll(s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.AniID, "never"))
	s.SetClock(world.Monday, "09:30")
	saveRoll(s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.BudiID, "excused"))
	s.WantAni(world.Monday, "absent")

	confirmUndo(s, world.TeacherID, wrong)
	s.WantAni(world.Monday, "present")
	s.WantDayMarks(world.BudiID, world.Monday, "excused")
	if marks := s.Page(world.AdminID, "/api/v1/roll-calls/1"); strings.Contains(marks, `"missing":[3`) {
		t.Errorf("the roll call still misses Ani: %s", marks)
	}
}

func TestUndoKeepsWhatAColleagueSavedOnABlankForm(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]string{"present": "present", "sick": "sick", "absent": "not_yet"} {
		t.Run(answer, func(t *testing.T) {
			s := world.NewSchoolByRoll(t)
			open := func(who int) world.RollForm {
				return s.OpenRoll(who, world.RollOfClass).All().Set(world.BudiID, answer)
			}
			teachers, admins := open(world.TeacherID), open(world.AdminID)
			first := saveRoll(teachers)
			s.SetClock(world.Monday, "07:25")
			second := saveRoll(admins)

			s.WantWords(world.TeacherID, first, "Nothing is left to undo.", "Ani", "what was changed since stays")
			kept := s.Form(world.TeacherID, first, "confirmed_save=true", http.StatusSeeOther)
			if to := kept.Header.Get("Location"); strings.Contains(to, "did=") || !strings.HasPrefix(to, first) {
				t.Errorf("an undo without an effect leads to %s, want its own page without a success message", to)
			}
			s.WantAni(world.Monday, "present")
			s.WantDayMarks(world.BudiID, world.Monday, want)

			confirmUndo(s, world.AdminID, second)
			confirmUndo(s, world.TeacherID, first)
			s.WantAni(world.Monday, "not_yet")
		})
	}
}

func TestUndoOfASaveReopensTheReportsThatItApproved(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	s.ReportSick(world.BudiID, 1)
	undo := saveRoll(s.OpenRoll(world.TeacherID, world.RollOfClass).All())
	s.WantDayMarks(world.BudiID, world.Monday, "sick")

	confirmUndo(s, world.TeacherID, undo)
	if state := s.Must(world.TeacherID, "GET /notes/1", "").At("state"); state != "requested" {
		t.Errorf("the report is %v", state)
	}
}

func TestUndoOfAWholeRollCallNamesAllItsAuthors(t *testing.T) {
	t.Parallel()
	s, _ := newTakenRoll(t)
	last := saveRoll(s.OpenRoll(world.AdminID, world.RollOfClass).Set(world.CitraID, "excused"))

	asked := world.WordsOf(string(s.Form(world.TeacherID, last+"?lang=en", "all_saves=true", http.StatusOK).Bytes))
	world.WantParts(t, asked, "· Guru, Admin", "The roll counts as not taken.", "notes of 2 people are deleted")
	s.UndoIn(world.TeacherID, s.Page(world.TeacherID, world.RollOfClass))
	s.WantCount("notes", 0)
	s.WantAni(world.Monday, "not_yet")
}

func TestConfirmationOfOneSaveIsNotThatOfAll(t *testing.T) {
	t.Parallel()
	s, undo := newTakenRoll(t)
	world.WantAbsent(t, s.Page(world.TeacherID, undo), `name="confirmed"`)
}

func TestUndoTakesBackOneSideOfADispute(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	teachers := s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "absent")
	wrong := saveRoll(s.OpenRoll(world.AdminID, world.RollOfClass).All())
	s.SetClock(world.Monday, "07:25")
	teachers.Sure().Save()

	confirmUndo(s, world.AdminID, wrong)
	s.WantAni(world.Monday, "present")
	s.WantDayMarks(world.BudiID, world.Monday, "not_yet")
}
