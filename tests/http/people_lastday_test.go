package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// planLastDay saves a last day on a person's page.
func (s school) planLastDay(user int, day string, status int) {
	s.t.Helper()
	s.form(adminID, fmt.Sprintf("/admin/people/%d/active", user), "active=false&last_day="+day, status)
}

// addClerk adds a second administrator as the first new user, signs her in, and returns her id.
func (s school) addClerk() int {
	s.t.Helper()
	const id = goneID + 1
	s.must(adminID, "POST /users", `{"name":"Ratna","role":"admin","email":"ratna@sekolah.test"}`)
	s.token[id] = s.longToken(id)
	return id
}

func TestLeaverLosesAccessWithoutACommand(t *testing.T) {
	t.Parallel()
	const scriptID = 99
	s := newSchool(t)
	clerk := s.addClerk()
	s.token[scriptID] = fmt.Sprint(s.must(clerk, "POST /tokens", `{"name":"Skrip","scope":"api"}`).at("token"))
	s.planLastDay(clerk, tuesday, http.StatusSeeOther)
	s.planLastDay(teacherID, tuesday, http.StatusSeeOther)

	s.setClock(tuesday, "23:59")
	s.token[adminID], s.token[clerk] = s.longToken(adminID), s.longToken(uint64(clerk))
	for _, who := range []int{clerk, scriptID, teacherID} {
		s.must(who, "GET /groups/1", "")
	}
	s.want(s.signIn(emails[teacherID], testPassword), http.StatusOK, "")

	s.setClock("2026-11-25", "00:00")
	for _, who := range []int{clerk, scriptID, teacherID} {
		s.want(s.send(who, "GET /groups/1", ""), http.StatusUnauthorized, "")
		s.want(s.send(who, "POST /checkins", `{"user_id":3,"type":"in"}`), http.StatusUnauthorized, "")
	}
	s.want(s.signIn(emails[teacherID], testPassword), http.StatusUnauthorized, "")
	if u := s.must(adminID, "GET /users/2", ""); u.at("active") != false || u.at("last_day") != tuesday {
		t.Errorf("the leaver is %s", u.body)
	}
}

func TestLeaversDutyAndClassAppearOnHome(t *testing.T) {
	t.Parallel()
	s := newSchool(t, withoutDemo)
	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"front_desk","first":"2026-11-23","last":"9999-12-31"}`)
	s.planLastDay(teacherID, tuesday, http.StatusSeeOther)
	s.planLastDay(aniID, tuesday, http.StatusSeeOther)
	s.wantWords(adminID, "/admin/people/2", "Last day at school: 24 Nov 2026")
	s.wantWords(adminID, "/admin", "Guru, until 24 Nov 2026")
	for kind, clock := range []string{"06:58", "13:00"} { // The school is in use.
		for _, pupil := range []int{aniID, budiID, citraID} {
			s.checkInAt(clock, pupil, []string{"in", "out"}[kind])
		}
	}

	s.travelTo("2026-11-25")
	s.node.setUp(t, attendance.BeginDay{})
	s.wantWords(adminID, "/admin", texttest.English(t, "adminhome.teacherless")+" X-1", "!Pupils without a class")
	s.wantWords(adminID, "/admin/data", "!Guru")
}

func TestLastDayCanBeChangedAndCancelled(t *testing.T) {
	t.Parallel()
	const path = "/admin/people/3/active"
	s := newSchool(t)
	s.planLastDay(aniID, tuesday, http.StatusSeeOther)
	s.planLastDay(aniID, "2026-12-04", http.StatusSeeOther)
	s.wantPupilsOn(1, "2026-12-04", aniID, budiID)
	s.wantPupilsOn(1, "2026-12-05", budiID)

	s.planLastDay(aniID, "2026-11-27", http.StatusSeeOther)
	s.wantPupilsOn(1, "2026-11-28", budiID)
	s.wantWords(adminID, "/admin/people/3", "Last day at school: 27 Nov 2026")

	s.form(adminID, path, "active=stays", http.StatusSeeOther)
	s.travelTo("2026-12-07")
	s.wantPupilsOn(1, "2026-12-07", aniID, budiID)
	s.wantWords(adminID, "/admin/people/3", "!"+texttest.English(t, "person.stays"), "!inactive")
}

func TestLastDayOutlastsALockButNotAnEarlierDeparture(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for day, want := range map[string]any{"": "2027-06-30", monday: nil} {
		s.planLastDay(teacherID, "2027-06-30", http.StatusSeeOther)
		s.planLastDay(teacherID, day, http.StatusSeeOther)
		if u := s.must(adminID, "PATCH /users/2", `{"active":true}`); u.doc["last_day"] != want {
			t.Errorf("after a deactivation with the day %q, the teacher is %s", day, u.body)
		}
	}
}

func TestLastDayThatLeavesNoAdministratorIsRefused(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.planLastDay(adminID, "2027-06-30", http.StatusConflict)

	clerk := s.addClerk()
	s.planLastDay(clerk, "2027-12-31", http.StatusSeeOther)
	s.planLastDay(adminID, "2027-06-30", http.StatusConflict)
	s.form(clerk, "/admin/people/leavers", "pick.1=on&last_day=2027-06-30", http.StatusConflict)
	s.want(s.send(clerk, "DELETE /users/1", ""), http.StatusConflict, "last_admin")
	s.want(s.send(clerk, "PATCH /users/1", `{"role":"teacher"}`), http.StatusConflict, "last_admin")
}

func TestHomeEndsEarlierLeaversWithOneButton(t *testing.T) {
	t.Parallel()
	const card, stays = `id="leavers"`, goneID + 1
	s := newSchool(t)
	s.addPupil("Dewi", 1, "2026-11-01")
	s.addPupil("Eka", 1, "2026-11-01")
	leave := func(user any, since string) {
		s.must(adminID, "POST /groups/1/join", fmt.Sprintf(`{"users":[%v],"since":%q,"until":%q}`, user, since, since))
	}
	leave(aniID, tuesday)
	leave(stays, tuesday)
	leave(budiID, "2026-12-01")
	s.travelTo("2026-11-25")
	s.node.setUp(t, attendance.BeginDay{})
	wantAbsent(t, s.page(adminID, "/admin"), card)

	s.setLevel(attendance.MinLevel)
	s.node.setUp(t, attendance.SetLevel{Level: attendance.Level})
	s.wantWords(adminID, "/admin", "3 leavers can still sign in", "Ani · last day 23 Nov 2026",
		"!Pupils without a class")

	s.form(adminID, "/admin/leavers", fmt.Sprintf("pick.%v=on", stays), http.StatusSeeOther)
	wantAbsent(t, s.page(adminID, "/admin"), card)
	if ani, budi := s.storedUser(aniID), s.storedUser(budiID); ani.Active || budi.LastDay != mustDay(t, "2026-11-30") {
		t.Errorf("the leavers are %+v and %+v", ani, budi)
	}
	s.wantWords(adminID, "/admin", "Pupils without a class", "Dewi")
}

func TestHomeKeepsThoseWhoseSchoolYearOrHomeroomHasEnded(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.addPupil("Dewi", 1, "2026-11-01") // She is the only one without an end date.
	ended := attendance.DayRange{Since: weekStart + 1, Until: weekStart + 1}
	s.node.setUp(t, attendance.Join{GroupID: 1, Users: []uint64{aniID, budiID}, DayRange: ended})
	s.node.setUp(t, attendance.Join{GroupID: 1, Users: []uint64{teacherID}, AsTeachers: true, DayRange: ended})
	s.setLevel(attendance.MinLevel)
	s.node.setUp(t, attendance.SetLevel{Level: attendance.Level})
	s.wantWords(adminID, "/admin", "1 leaver can still sign in")

	s.travelTo("2026-11-25")
	s.node.setUp(t, attendance.BeginDay{})
	s.wantWords(adminID, "/admin", "1 leaver can still sign in", "Pupils without a class", "Ani", "Budi")
	wantParts(t, s.page(adminID, "/admin"), `name="pick.2" value="on" checked`)
}

func TestHomeEndsATeacherWhoLeftHerClassInMidYear(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	ended := attendance.DayRange{Since: weekStart + 1, Until: weekStart + 1}
	s.node.setUp(t, attendance.Join{GroupID: 1, Users: []uint64{teacherID}, AsTeachers: true, DayRange: ended})
	s.setLevel(attendance.MinLevel)
	s.node.setUp(t, attendance.SetLevel{Level: attendance.Level})
	s.wantWords(adminID, "/admin", "1 leaver can still sign in")
	wantAbsent(t, s.page(adminID, "/admin"), `name="pick.2" value="on" checked`)
}

func TestImportKeepsALastDay(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	id, last := w.importFile("nama,nis,kelas\nJoko,77,7A", "").Items[0].ID, mustDay(t, w.day(9))
	w.node.setUp(t, attendance.PutUser{UserID: id, LastDay: &last})
	w.wantOutcomes(w.importFile("nama,nis,kelas\nJoko,77,7A", ""), "unchanged")
	w.wantOutcomes(w.importFile("nama,nis,kelas,grup\nJoko,77,7B,X-2", ""), "moved class")
	w.wantMembers(9, "[3 4]", "[5 7]", "[]", "[7]")
	w.wantMembers(10, "[3 4]", "[5]", "[]", "[]")

	afterwards := w.importFile("nama,nis,kelas\nJoko,77,8A", "on="+w.day(10))
	w.wantOutcomes(afterwards, "unchanged")
	w.wantWarnings(afterwards, "2 class stays as it is, because the person's last day is "+w.day(9))
	if got := w.storedUser(id).LastDay; got != last {
		t.Errorf("the last day is %v, want %v", got, last)
	}
}
