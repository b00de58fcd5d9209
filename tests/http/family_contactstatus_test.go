package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestHomeroomTeacherDecidesForEachPupilOfHerClass(t *testing.T) {
	t.Parallel()
	s := world.NewUntoldSchool(t)
	s.WantStatuses(world.TeacherID, "Ani held", "Budi failed")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/groups/1")),
		"2 families have not been told Ani, Budi", "Parents not told · message held",
		"Parents not told · message failed")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/")), "2 families have not been told")

	page := s.Page(world.TeacherID, "/desk/messages")
	world.WantParts(t, page, `href="/people/4/guardians">Correct the number`)
	world.WantAbsent(t, page, "Citra")
	s.Want(s.Send(world.TeacherID, "POST /notices/answer", world.AnswerAbout(world.CitraID, "send")),
		http.StatusForbidden, "forbidden")
	s.Want(s.Send(world.TeacherID, "POST /notices/answer", world.AnswerAbout(world.AniID, "x")), http.StatusBadRequest,
		"invalid_body")

	path, body := s.ButtonOf(page, "send")
	s.Form(world.TeacherID, path, body, http.StatusSeeOther)
	s.WantStatuses(world.TeacherID, "Ani waiting", "Budi failed")

	told := fmt.Sprintf(`{"user_id":%d,"date":%q,"session":1,"act":"told"}`, world.BudiID, world.Monday)
	s.Must(world.TeacherID, "POST /notices/answer", told)
	s.WantNotices(world.AdminID, "", "1 Ani waiting", "2 Budi told", "3 Citra held")
	class := world.WordsOf(s.Page(world.TeacherID, "/groups/1"))
	world.WantParts(t, class, "Told at 08:05 · in person")
	world.WantAbsent(t, class, texttest.Phrase(t, "untold.parents", "not been told"))
	world.WantParts(t, strings.Join(s.Audit(), "\n"), "notices.released", "notices.told")
}
