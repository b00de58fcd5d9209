package http_test

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// newSchoolWithNamesakes returns a school in which the pupils 3 and 4 of one class are both called Ani, and absent.
func newSchoolWithNamesakes(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	s.setClock(monday, "08:05")
	s.callRolls(1, monday, monday, aniID, budiID)
	s.wantWords(teacherID, "/groups/1/roll-call", "!Ani (")
	s.node.setUp(t, attendance.PutUser{UserID: budiID, Name: "ANI"})
	return s
}

func TestNamesakesWithoutNumbersDifferInEveryList(t *testing.T) {
	t.Parallel()
	s := newSchoolWithNamesakes(t)
	for _, pupil := range []uint64{aniID, budiID} {
		s.addGuardian(pupil, anisPhone)
		s.addNotice(monday, pupil, attendance.NoticeFailed, "number")
	}
	for _, path := range []string{
		"/groups/1", "/groups/1/roll-call", "/groups/1/guardians", "/desk", "/desk/messages", "/recap?group_id=1",
		"/recap?view=report_card&all=true", "/admin/people", "/admin/groups/1", "/admin/cards/1",
	} {
		s.wantWords(adminID, path, "Ani (#3)", "ANI (#4)")
	}
	wantAbsent(t, s.page(adminID, "/api/v1/recap")+s.page(adminID, "/api/v1/notices/pupils"), "(#")
	wantAbsent(t, s.contacts(teacherID, "/groups/1"), "(#")
	wantParts(t, s.page(adminID, "/admin/people/3"), `name="nickname"`)
}

func TestNamesakeHasTheClearestLabelThatTheViewerMaySee(t *testing.T) {
	t.Parallel()
	s := newSchoolWithNamesakes(t)
	const roll = "/groups/1/roll-call"
	setNIS := func(pupil uint64, nis string) {
		ids := []attendance.Identifier{{Kind: attendance.NIS, Value: nis}}
		s.node.setUp(t, attendance.PutUser{UserID: pupil, Identifiers: ids})
	}
	setNIS(aniID, "4711")
	s.wantWords(teacherID, roll, "Ani (4711)", "ANI (#4)")
	s.node.setUp(t, attendance.PutUser{UserID: budiID, Nickname: new("Nia")})
	s.wantWords(teacherID, roll, "Ani (4711)", "ANI (Nia)")
	s.node.setUp(t, attendance.PutUser{UserID: aniID, Nickname: new("nia")})
	s.wantWords(teacherID, roll, "Ani (4711)", "ANI (#4)")

	// Neither a former name nor a pupil of another class counts.
	s.node.setUp(t, attendance.PutUser{UserID: budiID, Name: "Citra"})
	s.wantWords(teacherID, roll, "!Ani (", "!Citra (")

	s.must(adminID, "POST /groups/2/join", `{"since":"2026-11-01","users":`+s.addPupils(true, "Citra")+`}`)
	setNIS(citraID, "4826")
	s.assignDuty("front_desk")
	s.wantWords(teacherID, "/groups/2", "Citra (…26)", "!4826")
}

func TestNamesakesDifferInTheJournalOfLessons(t *testing.T) {
	t.Parallel()
	s := newJournalSchool(t)
	s.node.setUp(t, attendance.PutUser{UserID: budiID, Name: "Ani"})
	for _, query := range []string{"?group_id=1", "?group_id=1&view=pupils&subject=Matematika"} {
		s.wantWords(teacherID, journalPath+query, "Ani (#3)", "Ani (#4)")
	}
}

func TestNamesakeIsFoundByTheNameThatListsShow(t *testing.T) {
	t.Parallel()
	s := newSchoolWithNamesakes(t)
	nis := []attendance.Identifier{{Kind: attendance.NIS, Value: "4711"}}
	s.node.setUp(t, attendance.PutUser{UserID: aniID, Identifiers: nis})
	s.node.setUp(t, attendance.PutUser{UserID: budiID, Nickname: new("Nia")})
	const ani, budi = `name="pick.3"`, `name="pick.4"`
	for _, c := range []struct{ query, found, other string }{
		{"Ani (#3)", ani, budi}, {"Ani (4711)", ani, budi}, {"ani (#4)", budi, ani}, {"Ani (nia)", budi, ani},
	} {
		page := s.page(adminID, "/admin/people?q="+url.QueryEscape(c.query))
		wantParts(t, page, c.found)
		wantAbsent(t, page, c.other)
	}

	join := func(who string) string { return "as=member&others=leave&who=" + url.QueryEscape(who) }
	wantParts(t, s.posted("/admin/groups/1/join", join("Citra (#3)"), http.StatusUnprocessableEntity), "Citra (#3)")
	s.form(adminID, "/admin/groups/1/join", join("Ani (#3)"), http.StatusSeeOther)
}

func TestPupilWithAClassmatesNameIsAddedOnlyAfterAConfirmation(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const path, list = "/admin/people", "/admin/people?q=ani"
	wantParts(t, s.page(adminID, path+"/new"), `name="namesake" value="ask"`)

	const ani = "role=student&name=ANI&class=1&namesake="
	asked := s.posted(path, ani+"ask", http.StatusConflict)
	wantParts(t, asked, `href="/admin/people/3"`, `name="namesake" value="other"`, `value="ANI"`)
	wantAbsent(t, s.page(adminID, list), "ANI")

	s.form(adminID, path, ani+"other", http.StatusSeeOther)
	wantParts(t, s.page(adminID, list), "ANI")
	s.form(adminID, path, "role=student&name=Budi&class=2&namesake=ask", http.StatusSeeOther)
}
