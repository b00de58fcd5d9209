package http_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// newUntoldSchool returns a school on Monday at 08:05. Ani's message is held, the gateway has refused Budi's number,
// and Citra's message is held in the class without a teacher.
func newUntoldSchool(t *testing.T, before ...attendance.Body) school {
	t.Helper()
	s := newSchool(t)
	s.setClock(monday, "08:05")
	s.callRolls(1, monday, monday, aniID, budiID)
	s.callRolls(2, monday, monday, citraID)
	for _, body := range before {
		s.node.setUp(t, body)
	}

	for _, pupil := range []uint64{aniID, budiID, citraID} {
		s.addGuardian(pupil, anisPhone)
	}
	s.addNotice(monday, aniID, attendance.NoticeWaiting, "")
	s.addNotice(monday, budiID, attendance.NoticeFailed, "number")
	s.addNotice(monday, citraID, attendance.NoticeWaiting, "")
	return s
}

// keepsOpenItems is what the sender of this release stores before its first notice.
var keepsOpenItems = attendance.PutItem{Name: "open_notices", Value: []byte("1")}

func (s school) wantStatuses(who int, want ...string) {
	s.t.Helper()
	var got []string
	for _, item := range s.must(who, "GET /notices/pupils", "").doc["items"].([]any) {
		got = append(got, fmt.Sprint(object(item)["name"], " ", object(item)["status"]))
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("the statuses are %q, want %q", got, want)
	}
}

func answerAbout(pupil int, act string) string {
	return fmt.Sprintf(`{"user_id":%d,"date":%q,"act":%q}`, pupil, monday, act)
}

func TestHomeroomTeacherDecidesForEachPupilOfHerClass(t *testing.T) {
	t.Parallel()
	s := newUntoldSchool(t)
	s.wantStatuses(teacherID, "Ani held", "Budi failed")
	wantParts(t, wordsOf(s.page(teacherID, "/groups/1")),
		"2 families have not been told Ani, Budi", "Parents not told · message held",
		"Parents not told · message failed")
	wantParts(t, wordsOf(s.page(teacherID, "/")), "2 families have not been told")

	page := s.page(teacherID, "/desk/messages")
	wantParts(t, page, `href="/people/4/guardians">Correct the number`)
	wantAbsent(t, page, "Citra")
	s.want(s.send(teacherID, "POST /notices/answer", answerAbout(citraID, "send")), http.StatusForbidden, "forbidden")
	s.want(s.send(teacherID, "POST /notices/answer", answerAbout(aniID, "x")), http.StatusBadRequest, "invalid_body")

	path, body := s.buttonOf(page, "send")
	s.form(teacherID, path, body, http.StatusSeeOther)
	s.wantStatuses(teacherID, "Ani waiting", "Budi failed")

	told := fmt.Sprintf(`{"user_id":%d,"date":%q,"session":1,"act":"told"}`, budiID, monday)
	s.must(teacherID, "POST /notices/answer", told)
	s.wantNotices(adminID, "", "1 Ani waiting", "2 Budi told", "3 Citra held")
	class := wordsOf(s.page(teacherID, "/groups/1"))
	wantParts(t, class, "Told at 08:05 · in person")
	wantAbsent(t, class, texttest.Phrase(t, "untold.parents", "not been told"))
	wantParts(t, strings.Join(s.audit(), "\n"), "notices.released", "notices.told")
}

func TestOpenItemsStayOnTheNextDays(t *testing.T) {
	t.Parallel()
	s := newUntoldSchool(t, keepsOpenItems)
	s.setClock(tuesday, "06:00")
	s.wantStatuses(teacherID, "Ani expired", "Budi expired")
	wantParts(t, wordsOf(s.page(teacherID, "/groups/1")), "2 families have not been told")
	wantParts(t, wordsOf(s.page(adminID, "/admin")), "3 families have not been told")

	// With a front desk, the administrator keeps only the class without a teacher.
	s.must(adminID, "POST /duties", fmt.Sprintf(`{"user_id":2,"kind":"front_desk","first":%q}`, tuesday))
	wantParts(t, wordsOf(s.page(adminID, "/admin")), "1 family has not been told Citra")
	wantParts(t, wordsOf(s.page(teacherID, "/desk")), "Needs action 3",
		"parents not told · 23 Nov", "was not sent in time")

	s.must(teacherID, "POST /notices/answer", answerAbout(citraID, "told"))
	s.must(teacherID, "POST /notices/discard", `{"ids":[1]}`)
	s.must(teacherID, "POST /notes", fmt.Sprintf(`{"user_id":4,"first":%q,"code":"sick"}`, monday))
	s.wantStatuses(teacherID)
}

func TestNoticesOfAnEarlierReleaseAreNoOpenItemsAfterTheirDay(t *testing.T) {
	t.Parallel()
	s := newUntoldSchool(t)
	s.setClock(tuesday, "06:00")
	s.wantStatuses(adminID)

	s.node.setUp(t, attendance.PutItem{Name: keepsOpenItems.Name, Value: []byte("100000")})
	s.wantStatuses(adminID)
	s.want(s.send(teacherID, "POST /notices/answer", answerAbout(aniID, "told")), http.StatusForbidden, "forbidden")
}

func TestPrincipalSeesWhetherParentsWereToldAndDecidesNothing(t *testing.T) {
	t.Parallel()
	s := newUntoldSchool(t)
	s.assignDuty("principal")
	class := wordsOf(s.page(teacherID, "/groups/2"))
	wantParts(t, class, "Parents not told · message held")
	wantAbsent(t, class, texttest.Phrase(t, "untold.parents", "not been told"))
	wantAbsent(t, s.page(teacherID, "/desk/messages"), "Citra")
	s.want(s.send(teacherID, "POST /notices/discard", `{"ids":[3]}`), http.StatusForbidden, "forbidden")
}

func TestMessageOfAnEarlierDayLinksToItOnlyForThoseWhoSeeThatDay(t *testing.T) {
	t.Parallel()
	s := newUntoldSchool(t, keepsOpenItems)
	s.must(adminID, "POST /duties", fmt.Sprintf(`{"user_id":2,"kind":"front_desk","first":%q}`, tuesday))
	s.setClock(tuesday, "06:30")
	const ownPupil, otherPupil = `href="/people/4/days/` + monday, `href="/people/5/days/` + monday

	page := s.page(teacherID, "/desk/messages")
	wantParts(t, page, "Citra", ownPupil)
	wantAbsent(t, page, otherPupil)
	wantParts(t, s.page(adminID, "/desk/messages"), ownPupil, otherPupil)
}

func TestOpenItemOfAnEarlierDayHasAContactButton(t *testing.T) {
	t.Parallel()
	s := newUntoldSchool(t, keepsOpenItems)
	s.setClock(tuesday, "06:00")
	for _, path := range []string{"/desk", "/desk/messages"} {
		_, rest, _ := strings.Cut(s.page(adminID, path), "was not sent in time")
		row, _, _ := strings.Cut(rest, "</li>")
		wantParts(t, row, `href="https://wa.me/62`)
	}
}
