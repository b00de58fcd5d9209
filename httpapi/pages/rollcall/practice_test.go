package rollcall_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestTeacherSeesHerClassAndPractisesBeforeItsFirstDay(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const practice = "/groups/3/practice"
	s.Must(world.AdminID, "POST /groups", `{"name":"XI-1","kind":"class"}`)
	s.Must(world.AdminID, "POST /groups/3/join", `{"users":[3,4],"since":"2026-11-30"}`)
	s.Want(s.Get(world.TeacherID, practice), http.StatusForbidden, "")
	s.Must(world.AdminID, "POST /groups/3/join", `{"users":[2],"as_teachers":true,"since":"2027-07-12"}`)
	s.Want(s.Get(world.TeacherID, practice), http.StatusForbidden, "")
	world.WantAbsent(t, s.Page(world.TeacherID, "/"), practice)

	for _, since := range []string{"2026-11-30", world.Monday} {
		s.Must(world.AdminID, "POST /groups/3/join", `{"users":[2],"as_teachers":true,"since":"`+since+`"}`)
		first := s.Page(world.TeacherID, "/")
		world.WantParts(t, first, practice, "the first day is")
		world.WantAbsent(t, first, texttest.Phrase(t, "group.empty", "No members"))
		world.WantParts(t, s.Page(world.TeacherID, practice), "Ani", "Budi")
	}
	world.WantParts(t, s.Page(world.TeacherID, "/groups/3"), practice, "Ani", "Budi")
	world.WantParts(t, s.Page(world.AdminID, "/groups/3/members"), "Ani", "Budi")
	world.WantParts(t, s.Page(world.TeacherID, "/groups/3/class-list"), "Ani", "Budi")
	world.WantParts(t, s.Page(world.TeacherID, "/groups/3/roll-call"),
		"first day of the class: Monday, 30 November 2026")

	done := s.Form(world.TeacherID, practice, "pick.3=on&why.3=absent&why.4=sick", http.StatusOK)
	world.WantParts(t, world.WordsOf(string(done.Bytes)), "Budi Sakit")
	s.WantDayMarks(4, world.Monday, "not_yet")
	world.WantAbsent(t, s.Page(world.TeacherID, "/groups/1/practice"), "Ani")
}

func TestRollCallBeforeCountingNamesTheFirstDay(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"2026-11-30"}`)
	s.WantWords(world.TeacherID, world.RollOfClass,
		"first day that counts: Monday, 30 November 2026. Take the roll from")

	params := attendance.DefaultParams()
	params.CountsFrom = attendance.Undecided
	s.Node.SetUp(t, attendance.SetParams{Params: params})
	s.WantWords(world.TeacherID, world.RollOfClass, "An administrator must first choose the first day.")
}
