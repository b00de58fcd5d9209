package frontdesk_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestOpenItemsStayOnTheNextDays(t *testing.T) {
	t.Parallel()
	s := world.NewUntoldSchool(t, world.KeepsOpenItems)
	s.SetClock(world.Tuesday, "06:00")
	s.WantStatuses(world.TeacherID, "Ani expired", "Budi expired")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/groups/1")), "2 families have not been told")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin")), "3 families have not been told")

	// With a front desk, the administrator keeps only the class without a teacher.
	s.Must(world.AdminID, "POST /duties", fmt.Sprintf(`{"user_id":2,"kind":"front_desk","first":%q}`, world.Tuesday))
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin")), "1 family has not been told Citra")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/desk")), "Needs action 3",
		"parents not told · 23 Nov", "was not sent in time")

	s.Must(world.TeacherID, "POST /notices/answer", world.AnswerAbout(world.CitraID, "told"))
	s.Must(world.TeacherID, "POST /notices/discard", `{"ids":[1]}`)
	s.Must(world.TeacherID, "POST /notes", fmt.Sprintf(`{"user_id":4,"first":%q,"code":"sick"}`, world.Monday))
	s.WantStatuses(world.TeacherID)
}

func TestNoticesOfAnEarlierReleaseAreNoOpenItemsAfterTheirDay(t *testing.T) {
	t.Parallel()
	s := world.NewUntoldSchool(t)
	s.SetClock(world.Tuesday, "06:00")
	s.WantStatuses(world.AdminID)

	s.Node.SetUp(t, attendance.PutItem{Name: world.KeepsOpenItems.Name, Value: []byte("100000")})
	s.WantStatuses(world.AdminID)
	s.Want(s.Send(world.TeacherID, "POST /notices/answer", world.AnswerAbout(world.AniID, "told")),
		http.StatusForbidden, "forbidden")
}

func TestPrincipalSeesWhetherParentsWereToldAndDecidesNothing(t *testing.T) {
	t.Parallel()
	s := world.NewUntoldSchool(t)
	s.AssignDuty("principal")
	class := world.WordsOf(s.Page(world.TeacherID, "/groups/2"))
	world.WantParts(t, class, "Parents not told · message held")
	world.WantAbsent(t, class, texttest.Phrase(t, "untold.parents", "not been told"))
	world.WantAbsent(t, s.Page(world.TeacherID, "/desk/messages"), "Citra")
	s.Want(s.Send(world.TeacherID, "POST /notices/discard", `{"ids":[3]}`), http.StatusForbidden, "forbidden")
}

func TestMessageOfAnEarlierDayLinksToItOnlyForThoseWhoSeeThatDay(t *testing.T) {
	t.Parallel()
	s := world.NewUntoldSchool(t, world.KeepsOpenItems)
	s.Must(world.AdminID, "POST /duties", fmt.Sprintf(`{"user_id":2,"kind":"front_desk","first":%q}`, world.Tuesday))
	s.SetClock(world.Tuesday, "06:30")
	const ownPupil, otherPupil = `href="/people/4/days/` + world.Monday, `href="/people/5/days/` + world.Monday

	page := s.Page(world.TeacherID, "/desk/messages")
	world.WantParts(t, page, "Citra", ownPupil)
	world.WantAbsent(t, page, otherPupil)
	world.WantParts(t, s.Page(world.AdminID, "/desk/messages"), ownPupil, otherPupil)
}

func TestOpenItemOfAnEarlierDayHasAContactButton(t *testing.T) {
	t.Parallel()
	s := world.NewUntoldSchool(t, world.KeepsOpenItems)
	s.SetClock(world.Tuesday, "06:00")
	for _, path := range []string{"/desk", "/desk/messages"} {
		_, rest, _ := strings.Cut(s.Page(world.AdminID, path), "was not sent in time")
		row, _, _ := strings.Cut(rest, "</li>")
		world.WantParts(t, row, `href="https://wa.me/62`)
	}
}
