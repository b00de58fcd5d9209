package admin_test

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

// newSchoolWithNamesakes returns a school in which the pupils 3 and 4 of one class are both called Ani, and absent.
func newSchoolWithNamesakes(t *testing.T) world.School {
	t.Helper()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "08:05")
	s.CallRolls(1, world.Monday, world.Monday, world.AniID, world.BudiID)
	s.WantWords(world.TeacherID, "/groups/1/roll-call", "!Ani (")
	s.Node.SetUp(t, attendance.PutUser{UserID: world.BudiID, Name: "ANI"})
	return s
}

func TestNamesakesWithoutNumbersDifferInEveryList(t *testing.T) {
	t.Parallel()
	s := newSchoolWithNamesakes(t)
	for _, pupil := range []uint64{world.AniID, world.BudiID} {
		s.AddGuardian(pupil, world.AnisPhone)
		s.AddNotice(world.Monday, pupil, attendance.NoticeFailed, "number")
	}
	for _, path := range []string{
		"/groups/1", "/groups/1/roll-call", "/groups/1/guardians", "/desk", "/desk/messages", "/recap?group_id=1",
		"/recap?view=report_card&all=true", "/admin/people", "/admin/groups/1", "/admin/cards/1",
	} {
		s.WantWords(world.AdminID, path, "Ani (#3)", "ANI (#4)")
	}
	world.WantAbsent(t, s.Page(world.AdminID, "/api/v1/recap")+s.Page(world.AdminID, "/api/v1/notices/pupils"), "(#")
	world.WantAbsent(t, s.Contacts(world.TeacherID, "/groups/1"), "(#")
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/3"), `name="nickname"`)
}

func TestNamesakeHasTheClearestLabelThatTheViewerMaySee(t *testing.T) {
	t.Parallel()
	s := newSchoolWithNamesakes(t)
	const roll = "/groups/1/roll-call"
	setNIS := func(pupil uint64, nis string) {
		ids := []attendance.Identifier{{Kind: attendance.NIS, Value: nis}}
		s.Node.SetUp(t, attendance.PutUser{UserID: pupil, Identifiers: ids})
	}
	setNIS(world.AniID, "4711")
	s.WantWords(world.TeacherID, roll, "Ani (4711)", "ANI (#4)")
	s.Node.SetUp(t, attendance.PutUser{UserID: world.BudiID, Nickname: new("Nia")})
	s.WantWords(world.TeacherID, roll, "Ani (4711)", "ANI (Nia)")
	s.Node.SetUp(t, attendance.PutUser{UserID: world.AniID, Nickname: new("nia")})
	s.WantWords(world.TeacherID, roll, "Ani (4711)", "ANI (#4)")

	// Neither a former name nor a pupil of another class counts.
	s.Node.SetUp(t, attendance.PutUser{UserID: world.BudiID, Name: "Citra"})
	s.WantWords(world.TeacherID, roll, "!Ani (", "!Citra (")

	s.Must(world.AdminID, "POST /groups/2/join", `{"since":"2026-11-01","users":`+s.AddPupils(true, "Citra")+`}`)
	setNIS(world.CitraID, "4826")
	s.AssignDuty("front_desk")
	s.WantWords(world.TeacherID, "/groups/2", "Citra (…26)", "!4826")
}

func TestNamesakesDifferInTheJournalOfLessons(t *testing.T) {
	t.Parallel()
	s := world.NewJournalSchool(t)
	s.Node.SetUp(t, attendance.PutUser{UserID: world.BudiID, Name: "Ani"})
	for _, query := range []string{"?group_id=1", "?group_id=1&view=pupils&subject=Matematika"} {
		s.WantWords(world.TeacherID, world.JournalPath+query, "Ani (#3)", "Ani (#4)")
	}
}

func TestNamesakeIsFoundByTheNameThatListsShow(t *testing.T) {
	t.Parallel()
	s := newSchoolWithNamesakes(t)
	nis := []attendance.Identifier{{Kind: attendance.NIS, Value: "4711"}}
	s.Node.SetUp(t, attendance.PutUser{UserID: world.AniID, Identifiers: nis})
	s.Node.SetUp(t, attendance.PutUser{UserID: world.BudiID, Nickname: new("Nia")})
	const ani, budi = `name="pick.3"`, `name="pick.4"`
	for _, c := range []struct{ query, found, other string }{
		{"Ani (#3)", ani, budi}, {"Ani (4711)", ani, budi}, {"ani (#4)", budi, ani}, {"Ani (nia)", budi, ani},
	} {
		page := s.Page(world.AdminID, "/admin/people?q="+url.QueryEscape(c.query))
		world.WantParts(t, page, c.found)
		world.WantAbsent(t, page, c.other)
	}

	join := func(who string) string { return "as=member&others=leave&who=" + url.QueryEscape(who) }
	world.WantParts(t, s.Posted("/admin/groups/1/join", join("Citra (#3)"), http.StatusUnprocessableEntity),
		"Citra (#3)")
	s.Form(world.AdminID, "/admin/groups/1/join", join("Ani (#3)"), http.StatusSeeOther)
}

func TestPupilWithAClassmatesNameIsAddedOnlyAfterAConfirmation(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const path, list = "/admin/people", "/admin/people?q=ani"
	world.WantParts(t, s.Page(world.AdminID, path+"/new"), `name="namesake" value="ask"`)

	const ani = "role=student&name=ANI&class=1&namesake="
	asked := s.Posted(path, ani+"ask", http.StatusConflict)
	world.WantParts(t, asked, `href="/admin/people/3"`, `name="namesake" value="other"`, `value="ANI"`)
	world.WantAbsent(t, s.Page(world.AdminID, list), "ANI")

	s.Form(world.AdminID, path, ani+"other", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, list), "ANI")
	s.Form(world.AdminID, path, "role=student&name=Budi&class=2&namesake=ask", http.StatusSeeOther)
}
