package admin_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// planLastDay saves a last day on a person's page.
func planLastDay(s world.School, user int, day string, status int) {
	s.T.Helper()
	s.Form(world.AdminID, fmt.Sprintf("/admin/people/%d/active", user), "active=false&last_day="+day, status)
}

// addClerk adds a second administrator as the first new user, signs her in, and returns her id.
func addClerk(s world.School) int {
	s.T.Helper()
	const id = world.GoneID + 1
	s.Must(world.AdminID, "POST /users", `{"name":"Ratna","role":"admin","email":"ratna@sekolah.test"}`)
	s.Token[id] = s.LongToken(id)
	return id
}

func TestLeaverLosesAccessWithoutACommand(t *testing.T) {
	t.Parallel()
	const scriptID = 99
	s := world.NewSchool(t)
	clerk := addClerk(s)
	s.Token[scriptID] = fmt.Sprint(s.Must(clerk, "POST /tokens", `{"name":"Skrip","scope":"api"}`).At("token"))
	planLastDay(s, clerk, world.Tuesday, http.StatusSeeOther)
	planLastDay(s, world.TeacherID, world.Tuesday, http.StatusSeeOther)

	s.SetClock(world.Tuesday, "23:59")
	s.Token[world.AdminID], s.Token[clerk] = s.LongToken(world.AdminID), s.LongToken(uint64(clerk))
	for _, who := range []int{clerk, scriptID, world.TeacherID} {
		s.Must(who, "GET /groups/1", "")
	}
	s.Want(s.SignIn(world.Emails[world.TeacherID], world.TestPassword), http.StatusOK, "")

	s.SetClock("2026-11-25", "00:00")
	for _, who := range []int{clerk, scriptID, world.TeacherID} {
		s.Want(s.Send(who, "GET /groups/1", ""), http.StatusUnauthorized, "")
		s.Want(s.Send(who, "POST /checkins", `{"user_id":3,"type":"in"}`), http.StatusUnauthorized, "")
	}
	s.Want(s.SignIn(world.Emails[world.TeacherID], world.TestPassword), http.StatusUnauthorized, "")
	if u := s.Must(world.AdminID, "GET /users/2", ""); u.At("active") != false || u.At("last_day") != world.Tuesday {
		t.Errorf("the leaver is %s", u.Bytes)
	}
}

func TestLeaversDutyAndClassAppearOnHome(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, world.WithoutDemo)
	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"front_desk","first":"2026-11-23","last":"9999-12-31"}`)
	planLastDay(s, world.TeacherID, world.Tuesday, http.StatusSeeOther)
	planLastDay(s, world.AniID, world.Tuesday, http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin/people/2", "Last day at school: 24 Nov 2026")
	s.WantWords(world.AdminID, "/admin", "Guru, until 24 Nov 2026")
	for kind, clock := range []string{"06:58", "13:00"} { // The school is in use.
		for _, pupil := range []int{world.AniID, world.BudiID, world.CitraID} {
			s.CheckInAt(clock, pupil, []string{"in", "out"}[kind])
		}
	}

	s.TravelTo("2026-11-25")
	s.Node.SetUp(t, attendance.BeginDay{})
	s.WantWords(world.AdminID, "/admin", texttest.English(t, "adminhome.teacherless")+" X-1", "!Pupils without a class")
	s.WantWords(world.AdminID, "/admin/data", "!Guru")
}

func TestLastDayCanBeChangedAndCancelled(t *testing.T) {
	t.Parallel()
	const path = "/admin/people/3/active"
	s := world.NewSchool(t)
	planLastDay(s, world.AniID, world.Tuesday, http.StatusSeeOther)
	planLastDay(s, world.AniID, "2026-12-04", http.StatusSeeOther)
	s.WantPupilsOn(1, "2026-12-04", world.AniID, world.BudiID)
	s.WantPupilsOn(1, "2026-12-05", world.BudiID)

	planLastDay(s, world.AniID, "2026-11-27", http.StatusSeeOther)
	s.WantPupilsOn(1, "2026-11-28", world.BudiID)
	s.WantWords(world.AdminID, "/admin/people/3", "Last day at school: 27 Nov 2026")

	s.Form(world.AdminID, path, "active=stays", http.StatusSeeOther)
	s.TravelTo("2026-12-07")
	s.WantPupilsOn(1, "2026-12-07", world.AniID, world.BudiID)
	s.WantWords(world.AdminID, "/admin/people/3", "!"+texttest.English(t, "person.stays"), "!inactive")
}

func TestCancelledLastDayAsksWhoHasTheClass(t *testing.T) {
	t.Parallel()
	const path, successor = "/admin/people/2/active", world.GoneID + 1
	for _, answer := range []int{world.TeacherID, successor} {
		s := world.NewSchool(t)
		s.Must(world.AdminID, "POST /users", `{"name":"Wulan","role":"teacher"}`)
		planLastDay(s, world.TeacherID, "2026-11-27", http.StatusSeeOther)
		s.Must(world.AdminID, "POST /groups/1/join",
			fmt.Sprintf(`{"users":[%d],"as_teachers":true,"since":"2026-11-28"}`, successor))

		question := s.Posted(path, "active=stays", http.StatusOK)
		world.WantParts(t, world.WordsOf(question), "Guru stays. Who has X-1 from 28 Nov 2026?", "Wulan")
		s.WantWords(world.AdminID, "/admin/people/2", "Last day at school: 27 Nov 2026")

		s.Form(world.AdminID, path, fmt.Sprint("active=answered&teacher.1=", answer), http.StatusSeeOther)
		s.WantWords(world.AdminID, "/admin/people/2", "!Last day at school:")
		got := s.Must(world.AdminID, "GET /groups/1?date=2026-11-30", "").At("teachers")
		if fmt.Sprint(got) != fmt.Sprint([]int{answer}) {
			t.Errorf("after the answer %d, the teachers are %v", answer, got)
		}
	}
}

func TestLastDayNamesTheMoveThatItCancelsAndGivesItBack(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/people/3/class", "class=2&on=2026-12-01", http.StatusSeeOther)
	planned := accountOf(s, world.AniID)

	const path, move = "/admin/people/3/active", "Ani moves to X-2 on 1 Dec 2026"
	for _, leave := range []func() string{
		func() string { return confirmationOf(s, path, "active=false&last_day=2026-11-27") },
		func() string {
			return s.Posted("/admin/people/leavers", "pick.3=on&last_day=2026-11-27", http.StatusOK)
		},
	} {
		world.WantParts(t, leave(), "No longer planned: "+move)
		world.WantParts(t, confirmationOf(s, path, "active=stays"), "Planned: "+move)
		if got := accountOf(s, world.AniID); got != planned {
			t.Errorf("the account is %s, want %s", got, planned)
		}
	}
}

func TestPupilWhoJoinsTheStaffIsToldWhichClassesEnd(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/people/3/class", "class=2&on=2026-12-01", http.StatusSeeOther)
	world.WantParts(t, confirmationOf(s, "/admin/people/3", "name=Ani&was.name=Ani&role=teacher&was.role=student"),
		"bukan lagi siswa", "X-1, X-2", "No longer planned: Ani moves to X-2")
}

// confirmationOf sends an administrator's form, and returns the page to which it leads. Only the details of its
// success message are in English.
func confirmationOf(s world.School, path, form string) string {
	s.T.Helper()
	r := s.Do(world.AdminID, "POST", path, form, "Content-Type", world.FormMedia, "Accept-Language", "en")
	s.Want(r, http.StatusSeeOther, "")
	return string(s.Follow(world.AdminID, r).Bytes)
}

func TestLastDayOutlastsALockButNotAnEarlierDeparture(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for day, want := range map[string]any{"": "2027-06-30", world.Monday: nil} {
		planLastDay(s, world.TeacherID, "2027-06-30", http.StatusSeeOther)
		planLastDay(s, world.TeacherID, day, http.StatusSeeOther)
		if u := s.Must(world.AdminID, "PATCH /users/2", `{"active":true}`); u.Doc["last_day"] != want {
			t.Errorf("after a deactivation with the day %q, the teacher is %s", day, u.Bytes)
		}
	}
}

func TestLastDayThatLeavesNoAdministratorIsRefused(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	planLastDay(s, world.AdminID, "2027-06-30", http.StatusConflict)

	clerk := addClerk(s)
	planLastDay(s, clerk, "2027-12-31", http.StatusSeeOther)
	planLastDay(s, world.AdminID, "2027-06-30", http.StatusConflict)
	s.Form(clerk, "/admin/people/leavers", "pick.1=on&last_day=2027-06-30", http.StatusConflict)
	s.Want(s.Send(clerk, "DELETE /users/1", ""), http.StatusConflict, "last_admin")
	s.Want(s.Send(clerk, "PATCH /users/1", `{"role":"teacher"}`), http.StatusConflict, "last_admin")
}

func TestHomeEndsEarlierLeaversWithOneButton(t *testing.T) {
	t.Parallel()
	const card, stays = `id="leavers"`, world.GoneID + 1
	s := world.NewSchool(t)
	s.AddPupil("Dewi", 1, "2026-11-01")
	s.AddPupil("Eka", 1, "2026-11-01")
	leave := func(user any, since string) {
		s.Must(world.AdminID, "POST /groups/1/join",
			fmt.Sprintf(`{"users":[%v],"since":%q,"until":%q}`, user, since, since))
	}
	leave(world.AniID, world.Tuesday)
	leave(stays, world.Tuesday)
	leave(world.BudiID, "2026-12-01")
	s.TravelTo("2026-11-25")
	s.Node.SetUp(t, attendance.BeginDay{})
	world.WantAbsent(t, s.Page(world.AdminID, "/admin"), card)

	s.SetLevel(attendance.LastDayLevel - 1)
	s.Node.SetUp(t, attendance.SetLevel{Level: attendance.Level})
	s.WantWords(world.AdminID, "/admin", "3 leavers can still sign in", "Ani · last day 23 Nov 2026",
		"!Pupils without a class")

	s.Form(world.AdminID, "/admin/leavers", fmt.Sprintf("pick.%v=on", stays), http.StatusSeeOther)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin"), card)
	if ani, budi := s.StoredUser(world.AniID), s.StoredUser(world.BudiID); ani.Active ||
		budi.LastDay != world.MustDay(t, "2026-11-30") {
		t.Errorf("the leavers are %+v and %+v", ani, budi)
	}
	s.WantWords(world.AdminID, "/admin", "Pupils without a class", "Dewi")
}

func TestHomeKeepsThoseWhoseSchoolYearOrHomeroomHasEnded(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AddPupil("Dewi", 1, "2026-11-01") // She is the only one without an end date.
	ended := attendance.DayRange{Since: world.WeekStart + 1, Until: world.WeekStart + 1}
	s.Node.SetUp(t, attendance.Join{GroupID: 1, Users: []uint64{world.AniID, world.BudiID}, DayRange: ended})
	s.Node.SetUp(t, attendance.Join{GroupID: 1, Users: []uint64{world.TeacherID}, AsTeachers: true, DayRange: ended})
	s.SetLevel(attendance.LastDayLevel - 1)
	s.Node.SetUp(t, attendance.SetLevel{Level: attendance.Level})
	s.WantWords(world.AdminID, "/admin", "1 leaver can still sign in")

	s.TravelTo("2026-11-25")
	s.Node.SetUp(t, attendance.BeginDay{})
	s.WantWords(world.AdminID, "/admin", "1 leaver can still sign in", "Pupils without a class", "Ani", "Budi")
	world.WantParts(t, s.Page(world.AdminID, "/admin"), `name="pick.2" value="on" checked`)
}

func TestHomeEndsATeacherWhoLeftHerClassInMidYear(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	ended := attendance.DayRange{Since: world.WeekStart + 1, Until: world.WeekStart + 1}
	s.Node.SetUp(t, attendance.Join{GroupID: 1, Users: []uint64{world.TeacherID}, AsTeachers: true, DayRange: ended})
	s.SetLevel(attendance.LastDayLevel - 1)
	s.Node.SetUp(t, attendance.SetLevel{Level: attendance.Level})
	s.WantWords(world.AdminID, "/admin", "1 leaver can still sign in")
	world.WantAbsent(t, s.Page(world.AdminID, "/admin"), `name="pick.2" value="on" checked`)
}

func TestImportKeepsALastDay(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	id, last := w.ImportFile("nama,nis,kelas\nJoko,77,7A", "").Items[0].ID, world.MustDay(t, w.Day(9))
	w.Node.SetUp(t, attendance.PutUser{UserID: id, LastDay: &last})
	w.WantOutcomes(w.ImportFile("nama,nis,kelas\nJoko,77,7A", ""), "unchanged")
	w.WantOutcomes(w.ImportFile("nama,nis,kelas,grup\nJoko,77,7B,X-2", ""), "moved class")
	w.WantMembers(9, "[3 4]", "[5 7]", "[]", "[7]")
	w.WantMembers(10, "[3 4]", "[5]", "[]", "[]")

	afterwards := w.ImportFile("nama,nis,kelas\nJoko,77,8A", "on="+w.Day(10))
	w.WantOutcomes(afterwards, "unchanged")
	w.WantWarnings(afterwards, "2 class stays as it is, because the person's last day is "+w.Day(9))
	if got := w.StoredUser(id).LastDay; got != last {
		t.Errorf("the last day is %v, want %v", got, last)
	}
}
