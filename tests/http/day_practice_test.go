package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestTeacherSeesHerClassAndPractisesBeforeItsFirstDay(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const practice = "/groups/3/practice"
	s.must(adminID, "POST /groups", `{"name":"XI-1","kind":"class"}`)
	s.must(adminID, "POST /groups/3/join", `{"users":[3,4],"since":"2026-11-30"}`)
	s.want(s.get(teacherID, practice), http.StatusForbidden, "")
	s.must(adminID, "POST /groups/3/join", `{"users":[2],"as_teachers":true,"since":"2027-07-12"}`)
	s.want(s.get(teacherID, practice), http.StatusForbidden, "")
	wantAbsent(t, s.page(teacherID, "/"), practice)

	for _, since := range []string{"2026-11-30", monday} {
		s.must(adminID, "POST /groups/3/join", `{"users":[2],"as_teachers":true,"since":"`+since+`"}`)
		first := s.page(teacherID, "/")
		wantParts(t, first, practice, "the first day is")
		wantAbsent(t, first, texttest.Phrase(t, "group.empty", "No members"))
		wantParts(t, s.page(teacherID, practice), "Ani", "Budi")
	}
	wantParts(t, s.page(teacherID, "/groups/3"), practice, "Ani", "Budi")
	wantParts(t, s.page(adminID, "/groups/3/members"), "Ani", "Budi")
	wantParts(t, s.page(teacherID, "/groups/3/class-list"), "Ani", "Budi")
	wantParts(t, s.page(teacherID, "/groups/3/roll-call"), "first day of the class: Monday, 30 November 2026")

	done := s.form(teacherID, practice, "pick.3=on&why.3=absent&why.4=sick", http.StatusOK)
	wantParts(t, wordsOf(string(done.body)), "Budi Sakit")
	s.wantDayMarks(4, monday, "not_yet")
	wantAbsent(t, s.page(teacherID, "/groups/1/practice"), "Ani")
}

func TestRollCallBeforeCountingNamesTheFirstDay(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.must(adminID, "PATCH /settings", `{"counts_from":"2026-11-30"}`)
	s.wantWords(teacherID, rollOfClass, "first day that counts: Monday, 30 November 2026. Take the roll from")

	params := attendance.DefaultParams()
	params.CountsFrom = attendance.Undecided
	s.node.setUp(t, attendance.SetParams{Params: params})
	s.wantWords(teacherID, rollOfClass, "An administrator must first choose the first day.")
}
