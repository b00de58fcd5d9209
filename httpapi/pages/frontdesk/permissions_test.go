package frontdesk_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// TestPermissionsOfEachDesk has the table of who may do what. Citra is in another class than the teacher's.
func TestPermissionsOfEachDesk(t *testing.T) {
	t.Parallel()
	const friday = "2026-11-20"
	note := func(user int, first, last string) string {
		return fmt.Sprintf(`{"user_id":%d,"first":%q,"last":%q,"code":"sick"}`, user, first, last)
	}
	fix := func(day string) string { return fmt.Sprintf(`{"user_id":5,"date":%q,"reason":"x"}`, day) }
	hours := func(first, last string) string {
		return fmt.Sprintf(`{"name":"Banjir","first":%q,"last":%q,"kind":"hours","sessions":%s,"keep_days_off":true}`, first, last, world.LaterDay)
	}
	const api, readers = "/api/v1", "principal counsellor"
	const both = "front_desk " + readers
	const all = "homeroom " + both
	for _, duty := range strings.Fields(all) {
		s := world.NewSchool(t)
		if duty != "homeroom" {
			s.AssignDuty(duty)
		}
		s.Must(world.AdminID, "POST /notes", note(world.CitraID, friday, friday))
		s.Must(world.AdminID, "POST /notes", note(world.CitraID, friday, world.Tuesday))
		for _, c := range []struct{ method, path, body, allowed string }{
			{"GET", api + "/days?user_id=3&date=" + friday, "", all},
			{"GET", api + "/days?user_id=5", "", both},
			{"GET", api + "/days?group_id=2", "", both},
			{"GET", api + "/days?user_id=5&from=" + friday, "", readers},
			{"GET", api + "/notes?user_id=5&date=" + world.Monday, "", both},
			{"GET", api + "/notes?user_id=5", "", readers},
			{"GET", api + "/notes/1", "", readers},
			{"GET", api + "/notes/2", "", both},
			{"GET", api + "/attendances?user_id=5", "", ""},
			{"GET", api + "/users/5", "", ""},
			{"GET", "/groups/2", "", both},
			{"GET", "/groups/2/roll-call", "", "front_desk"},
			{"GET", "/people/5/days/" + world.Monday, "", both},
			{"GET", "/people/5/days/" + friday, "", readers},
			{"GET", "/desk", "", "front_desk"},
			{"GET", "/desk/inside", "", "front_desk"},
			{"GET", "/desk/hours", "", "front_desk principal"},
			{"POST", api + "/notes", note(world.AniID, friday, world.Tuesday), all},
			{"POST", api + "/notes", note(world.CitraID, world.Monday, world.Monday), "front_desk"},
			{"POST", api + "/notes", note(world.CitraID, world.Monday, world.Tuesday), ""},
			{"PATCH", api + "/notes/2", `{"first":"2026-11-23","last":"2026-11-23"}`, ""},
			{"DELETE", api + "/notes/2", "", ""},
			{"POST", api + "/notes", `{"first":"2026-11-23","code":"sick","state":"approved"}`, ""},
			{"POST", api + "/corrections", fix(world.Monday), "front_desk"},
			{"POST", api + "/corrections", fix(friday), ""},
			{"POST", api + "/checkins", `{"user_id":5,"type":"in"}`, "front_desk"},
			{"POST", api + "/checkins", `{"user_id":5,"type":"in","offline":true,"client_time":"2026-11-20T06:55:00+07:00"}`, ""},
			{"POST", api + "/roll-calls", `{"group_id":2,"date":"2026-11-23","missing":[]}`, "front_desk"},
			{"POST", api + "/special-days", hours(world.Monday, world.Monday), "front_desk principal"},
			{"POST", api + "/special-days", hours(world.Monday, world.Tuesday), ""},
			{"POST", api + "/special-days", `{"name":"A","first":"2026-11-23","kind":"off"}`, ""},
			{"POST", api + "/special-days", strings.Replace(hours(world.Monday, world.Monday), "true", "false", 1), ""},
			{"POST", api + "/duties", `{"user_id":2,"kind":"front_desk","first":"2026-11-24"}`, ""},
		} {
			r := s.Do(world.TeacherID, c.method, c.path, c.body)
			if may := strings.Contains(c.allowed, duty); (may && r.StatusCode/100 != 2) || (!may && r.StatusCode != http.StatusForbidden) {
				t.Errorf("%s: %s %s %s: %d", duty, c.method, c.path, c.body, r.StatusCode)
			}
		}
	}
}

func TestDutyEndsAtMidnightAlsoWithoutAQuorum(t *testing.T) {
	t.Parallel()
	for duty, part := range map[string]string{"front_desk": "/desk/board", "principal": "/dashboard/board?duty=true"} {
		s := world.NewSchool(t)
		s.AssignDuty(duty)
		s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
		s.SetClock(world.Monday, "23:59:58")
		world.WantParts(t, s.Page(world.TeacherID, part), `data-due="2000"`, "X-2")
		s.SetClock(world.Tuesday, "00:00")
		s.WantPage(s.Get(world.TeacherID, part), http.StatusForbidden, "Tugas berakhir tengah malam")
		s.Want(s.Send(world.TeacherID, "GET /days?group_id=2", ""), http.StatusForbidden, "forbidden")
	}
}

func TestWeeklyDutyAppliesOnItsWeekday(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/duties", "user_id=2&kind=front_desk&weekday=2&last=2026-12-01&first="+world.Monday, http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin/duties", "Guru Front desk · Every Tuesday · 23 Nov 2026 – 1 Dec 2026")
	for day, want := range map[string]bool{
		world.Monday: false, world.Tuesday: true, "2026-12-01": true, "2026-12-08": false,
	} {
		s.SetClock(day, "07:00")
		if got := strings.Contains(s.Page(world.TeacherID, "/me"), `href="/desk"`); got != want {
			t.Errorf("%s: link to the front desk: %t", day, got)
		}
	}
	s.Want(s.Send(world.AdminID, "POST /duties", `{"user_id":3,"kind":"principal","first":"2026-11-23"}`), http.StatusUnprocessableEntity, "not_a_teacher")
}

func TestDutyOfAFormerTeacherHasNoEffect(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("principal")
	s.Must(world.AdminID, "PATCH /groups/1", `{"teachers":[]}`)
	s.Must(world.AdminID, "PATCH /users/2", `{"role":"student"}`)
	s.Token[world.TeacherID] = ""
	s.Want(s.Send(world.TeacherID, "GET /days?user_id=5", ""), http.StatusForbidden, "forbidden")
}

func TestMyClassListsRequestsFirstAndUndoesEachTap(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CallRolls(1, "2026-11-02", "2026-11-21")
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-01"}`)
	s.Must(world.AdminID, "POST /corrections", `{"user_id":3,"date":"2026-11-21","code":"present","reason":"x"}`)
	s.Must(world.AdminID, "POST /corrections", `{"user_id":4,"date":"2026-11-19","code":"present","reason":"x"}`)
	s.SetClock(world.Monday, "07:05")
	s.Form(world.CitraID, "/history", world.OtherDates+"code=sick&text=demam&first="+world.Monday, http.StatusSeeOther)
	const class = "/groups/1"
	before := []string{
		"person-5: Citra reported sick 07:05 · demam – Approve",
		"person-4: Budi previously absent 2 days in a row – S I", // Sunday is no school day
		"person-3: Ani Not here yet – S I",
	}
	s.WantRows(world.TeacherID, class, before...)
	world.WantParts(t, s.Page(world.TeacherID, class), fmt.Sprintf(`data-due="%d"`, 55*60_000))

	s.Press(world.TeacherID, class, "approved")
	s.Press(world.TeacherID, class, "excused")
	s.WantRows(world.TeacherID, class, before[2], "person-5: Citra Sick S Undo", "person-4: Budi Excused I Undo")
	s.WantRows(world.TeacherID, class+"?show=sick", "person-5: Citra Sick S Undo")
	s.Press(world.TeacherID, class, "undone")
	s.Press(world.TeacherID, class, "undone")
	s.WantRows(world.TeacherID, class, before...)
	s.WantCount("notes?state=withdrawn", 0)
}

func TestUndoInARowRestoresARefusal(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AniID, "POST /notes", `{"first":"2026-11-23","code":"sick"}`)
	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"refused"}`)
	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"approved"}`)
	s.Press(world.TeacherID, "/groups/1", "undone")
	s.WantCount("notes?state=refused", 1)
}

func TestUndoInARowIsRefusedToThePupilAndAfterAnEdit(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
	path, body := s.ButtonOf(s.Page(world.TeacherID, "/groups/1"), "undone")
	s.Form(world.AniID, path, body, http.StatusNotFound)

	s.Must(world.AdminID, "PATCH /notes/1", `{"last":"2026-11-24"}`)
	s.Form(world.TeacherID, path, body, http.StatusConflict)
	s.WantCount("notes?state=approved", 1)
}

func TestRequestThatWasWithdrawnMeanwhileIsNotApproved(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AniID, "/history", world.OtherDates+"code=sick&first="+world.Monday, http.StatusSeeOther)
	path, body := s.ButtonOf(s.Page(world.TeacherID, "/groups/1"), "approved")
	s.Press(world.AniID, "/history", "withdrawn")
	s.WantPage(s.Form(world.TeacherID, path, body, http.StatusConflict), http.StatusConflict, "Orang lain baru saja mengubahnya")
	s.WantAni(world.Monday, "not_yet")
}

func TestButtonTakesEffectOnceAndReturnsOnlyToThisSite(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	body := "code=sick&first=" + world.Monday + "&key=" + world.Key1
	for _, back := range []string{"//evil.test", "https://evil.test", `/\evil`} {
		s.Form(world.TeacherID, "/people/3/notes", body+"&back="+url.QueryEscape(back), http.StatusBadRequest)
	}
	for range 2 {
		s.Form(world.TeacherID, "/people/3/notes", body, http.StatusNoContent)
	}
	if got := world.IDs(s.Must(world.AdminID, "GET /notes", ""), "id"); len(got) != 1 {
		t.Errorf("notes: %v", got)
	}
}

func TestRollCallFlagsOnlyThoseWhoWereAtSchool(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-01"}`)
	s.CheckInAt("07:00", world.AniID, "in")
	s.SetClock(world.Monday, "07:20")
	world.WantParts(t, s.Page(world.TeacherID, "/groups/1/roll-call"), `name="pick.3" value="on" checked>`, `name="pick.4" value="on">`)
	for range 2 { // Budi has forgotten his card
		s.Form(world.TeacherID, "/groups/1/roll-call",
			"was.5=&why.5=away&"+world.AnisAway+world.Monday+"&key="+world.Key1, http.StatusSeeOther)
	}
	s.CheckInAt("07:30", world.CitraID, "in")
	if got := s.DayMarks("group_id=1"); got != "present not_in_class, present, late 30" {
		t.Errorf("letters: %s", got)
	}
	s.WantRows(world.AdminID, "/desk", "late-5: Citra X-1 · Late by 30 min, 07:30 · gate T Slip",
		"action-3: Ani X-1 · not in class 07:20 · came 07:00 · gate")
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /days?user_id=3", "").Bytes),
		`"not_in_class_at":"2026-11-23T00:20:00.000Z"`)

	again := s.Must(world.TeacherID, "POST /roll-calls",
		`{"group_id":1,"date":"2026-11-23","session":1,"all_present":true}`)
	s.WantAni(world.Monday, "present")
	for _, path := range []string{again.Header.Get("Location"), "/api/v1/roll-calls?group_id=1&date=" + world.Monday} {
		world.WantParts(t, string(s.Get(world.TeacherID, path).Bytes), `{"id":1,`,
			`"at":"2026-11-23T00:30:00.000Z","missing":[]`)
	}
	for _, body := range []string{
		`"date":"2026-11-24","missing":[]`, `"date":"2026-11-23","missing":[2]`, `"date":"2026-11-23"`,
	} {
		s.Want(s.Send(world.AdminID, "POST /roll-calls", `{"group_id":1,`+body+`}`), http.StatusBadRequest,
			"invalid_body")
	}
}

func TestFrontDeskDecidesOnlyTodayOfARequest(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[4],"since":"2026-11-01"}`)
	s.SetClock(world.Monday, "07:00")
	s.Must(world.BudiID, "POST /notes", `{"first":"2026-11-23","code":"excused"}`)
	s.Must(world.CitraID, "POST /notes", `{"first":"2026-11-23","last":"2026-11-24","code":"sick"}`)
	s.Press(world.TeacherID, "/desk", "approved")
	s.WantRows(world.TeacherID, "/desk",
		"action-5: Citra X-2 · reported sick 23 Nov 2026 – 24 Nov 2026 – Approve 23 Nov 2026",
		"leave-4: Budi X-2 · Excused I Undo")

	path, body := s.ButtonOf(s.Page(world.TeacherID, "/desk"), "approved")
	s.Form(world.TeacherID, path, body, http.StatusSeeOther)
	s.WantDayMarks(world.CitraID, world.Monday, "sick")
	s.WantWords(world.AdminID, "/reviews", "Citra · X-2 · Sick leave Tuesday, 24 November 2026 Approve")
}

func TestFrontDeskListsTeachersWhoAreNotThere(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.WantAbsent(t, s.Page(world.AdminID, "/desk"), `id="teachers"`)
	s.Must(world.AdminID, "POST /groups", `{"name":"Guru","kind":"department","members":[2]}`)
	s.WantRows(world.AdminID, "/desk", "teachers-2: Guru Guru · Not here yet – S I")
	s.CheckInAt("07:00", world.TeacherID, "in")
	s.WantRows(world.AdminID, "/desk")
}

func TestFrontDeskChangesOnlyThePresentSession(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.Must(world.AdminID, "PATCH /schedules/1", `{`+world.WeekFrom(world.Monday, world.SplitDay)+`}`)
	s.CheckInAt("07:45", world.AniID, "in")
	s.SetClock(world.Monday, "08:10")
	const flood = "name=Banjir&session=1&start=07:00&tolerance=45&absent_from=09:00&end=12:00&date="
	s.Form(world.TeacherID, "/desk/hours", flood+world.Tuesday, http.StatusForbidden)
	s.Form(world.TeacherID, "/desk/hours", flood+world.Monday, http.StatusSeeOther)
	s.WantAni(world.Monday, "present/not_yet")
	s.Press(world.TeacherID, "/desk", "1")
	s.WantAni(world.Monday, "late 45/not_yet")
}

func TestEvacuationListHasEveryoneInside(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	want := func(list string) {
		t.Helper()
		if _, got, _ := strings.Cut(world.WordsOf(s.Page(world.AdminID, "/desk/inside/list")), "at school."); strings.TrimSpace(got) != list {
			t.Errorf("%q, want %q", got, list)
		}
	}
	s.Must(world.AdminID, "PATCH /schedules/1", `{`+world.WeekFrom(world.Monday, world.SplitDay)+`}`)
	for _, user := range []int{world.AniID, world.BudiID, world.TeacherID} {
		s.CheckInAt("07:00", user, "in")
	}
	s.CheckInAt("09:00", world.BudiID, "out")
	s.CallRoll(2, world.Monday)
	want("X-1 (1) Ani Without a class (1) Guru")
	s.CheckInAt("10:00", world.BudiID, "in")
	s.SetClock(world.Monday, "12:30") // between the sessions
	want("X-1 (2) Ani Budi Without a class (1) Guru")

	s.Queue.Set(func(q *world.FakeQueue) { q.Queues = true })
	s.CheckInAt("12:31", world.AniID, "out")
	queued := s.Form(world.AdminID, citrasArrival, "reason=Rain&then=print&return=/desk", http.StatusSeeOther)
	s.WantWords(world.AdminID, queued.Header.Get("Location"), "The check-in was received. The reason is not saved")
	want("X-1 (1) Budi X-2 (1) Citra Without a class (1) Guru")
	s.WantRows(world.AdminID, "/desk?q=citra",
		"found-5: Citra X-2 · Not here yet · check-in received at 12:31, to be recorded –")
	s.Queue.Set(func(q *world.FakeQueue) { clear(q.Entries) })
	s.SetClock(world.Tuesday, "05:00")
	want("")
}

func TestEvacuationListHasTheNightShift(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.HoursOn(world.Monday, `[{"start":"18:00","end":"31:00"}]`)(s)
	s.CheckInAt("17:55", world.AniID, "in")
	for clock, want := range map[string]string{
		"02:00": "1 person is at school. X-1 (1) Ani", "07:01": "Ani", "11:01": "Nobody is recorded",
	} {
		s.SetClock(world.Tuesday, clock)
		world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/desk/inside")), want)
	}
}

func TestEvacuationListFollowsTheLatestSighting(t *testing.T) {
	t.Parallel()
	at := func(clock string) world.Step { return func(s world.School) { s.SetClock(world.Monday, clock) } }
	tap := func(clock, kind string) world.Step {
		return func(s world.School) { s.CheckInAt(clock, world.AniID, kind) }
	}
	in, byHand := tap("07:00", "in"), world.Correct(`"code":"present"`)
	for name, c := range map[string]struct {
		steps  []world.Step
		inside bool
	}{
		"present by hand, at noon":       {[]world.Step{at("07:20"), byHand, at("12:30")}, true},
		"present by hand after a break":  {[]world.Step{in, tap("12:05", "out"), at("13:10"), world.Correct(`"session":2,"code":"present"`)}, true},
		"present by hand after leaving":  {[]world.Step{tap("11:00", "out"), at("11:30"), byHand}, false},
		"the morning corrected at night": {[]world.Step{tap("13:00", "in"), tap("17:00", "out"), at("18:00"), byHand}, false},
		"sick, but not checked out":      {[]world.Step{in, at("09:00"), world.Correct(`"code":"sick"`)}, true},
		"checked in by a friend":         {[]world.Step{in, at("07:20"), world.Correct(`"in":"none"`)}, true},
		"checked in by a friend, absent": {
			[]world.Step{in, at("07:20"), world.Correct(`"in":"none","code":"absent"`)}, false,
		},
		"discarded in the morning": {[]world.Step{in, at("07:20"), world.Correct(`"in":"none"`), at("13:05")}, true},
		"corrected to absent, then came": {
			[]world.Step{at("07:20"), world.Correct(`"code":"absent"`), tap("09:00", "in")}, true,
		},
		"before an announced departure": {[]world.Step{in, at("09:00"), world.Correct(`"out":"11:00"`)}, true},
		"after an announced departure": {
			[]world.Step{in, at("09:00"), world.Correct(`"out":"11:00"`), at("11:00")}, false,
		},
		"an arrival that a teacher enters": {[]world.Step{at("09:00"), world.Correct(`"in":"07:05"`)}, true},
	} {
		s := world.NewSchool(t)
		world.HoursOn(world.Monday, world.SplitDay)(s)
		for _, step := range c.steps {
			step(s)
		}
		if got := strings.Contains(s.Page(world.AdminID, "/desk/inside"), "Ani"); got != c.inside {
			t.Errorf("%s: inside is %t", name, got)
		}
	}
}

func TestDayOfAPupilTakesNotesAndCorrections(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const today, earlier = "/people/3/days/" + world.Monday, "/people/3/days/2026-11-19"
	s.CheckInAt("07:25", world.AniID, "in")
	s.WantPage(s.Form(world.TeacherID, today+"/corrections", "in=06:55&reason=", http.StatusBadRequest), http.StatusBadRequest, `value="06:55"`, "Tulis alasannya")
	s.Form(world.TeacherID, today+"/corrections", "in=06:55&reason=antre", http.StatusSeeOther)
	s.WantAni(world.Monday, "present corrected")
	s.UndoIn(world.TeacherID, s.Page(world.TeacherID, today))
	s.WantAni(world.Monday, "late 25")

	world.WantParts(t, s.Page(world.TeacherID, earlier), earlier+"/corrections")
	world.WantAbsent(t, s.Page(world.TeacherID, "/people/3/days/2026-11-14"), "/corrections")
	s.Form(world.TeacherID, earlier+"/notes",
		world.OtherDates+"code=on_duty&first=2026-11-19&last=2026-11-20&text=lomba",
		http.StatusSeeOther)
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, today)),
		"On school duty · approved 19 Nov 2026 – 20 Nov 2026 · lomba Add a photo of the letter Undo")
	s.Want(s.Get(world.TeacherID, "/people/3/days/0001-01-01"), http.StatusNotFound, "")
}

func TestFrontDeskSeesNothingOfOtherDays(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.Must(world.AdminID, "POST /notes", `{"user_id":5,"first":"2026-11-17","code":"sick","text":"tifus"}`)
	s.Must(world.CitraID, "POST /notes", `{"first":"2026-11-24","code":"sick","text":"tifus"}`)
	for _, path := range []string{"/desk?q=citra", "/groups/2", "/people/5/days/" + world.Monday, "/api/v1/notes"} {
		world.WantAbsent(t, s.Page(world.TeacherID, path), "tifus", texttest.Phrase(t, "class.absent", "days in a row"),
			`class="month`)
	}
}

func TestPupilSeesTheOwnMonth(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.HoursOn("2026-11-03", world.SplitDay)(s)
	s.CallRolls(1, "2026-11-03", "2026-11-03")
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-03","session":1,"code":"sick"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-04","last":"2026-11-21","code":"excused"}`)
	s.Must(world.AdminID, "POST /corrections", `{"user_id":3,"date":"2026-11-02","in":"07:15","reason":"x"}`)
	s.Must(world.AdminID, "POST /corrections", `{"user_id":3,"date":"2026-11-27","code":"late","reason":"yet to come"}`)
	s.CheckInAt("07:11", world.AniID, "in")
	s.Form(world.AniID, "/history", world.OtherDates+"code=excused&first=2026-12-02&text=nikahan", http.StatusSeeOther)
	world.WantParts(t, world.WordsOf(s.Page(world.AniID, "/history")),
		"November 2026 Mon Tue Wed Thu Fri Sat Sun 1 2 T +15 by 15 min 3 S A 4 I", "23 T +11 by 11 min 24 25",
		"2 late ½ sick 16 excused ½ absent 26 minutes late this month.",
		"Excused · awaiting a decision 2 Dec 2026 · nikahan Add a photo of the letter Withdraw")

	october, semester, _ := strings.Cut(world.WordsOf(s.Page(world.AniID, "/history?date=2026-10-31")), "This semester")
	world.WantParts(t, october, "October 2026")
	world.WantAbsent(t, october, texttest.Phrase(t, "tallied.present", "present"),
		texttest.Phrase(t, "tallied.absent", "absent"))
	world.WantParts(t, semester, "½ absent")
}

func TestSchoolCanTurnOffRequestsOfPupils(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AniID, "/history", world.OtherDates+"code=sick&first="+world.Monday, http.StatusSeeOther)
	seen := regexp.MustCompile(`name="seen" value="(\w+)"`).
		FindStringSubmatch(s.Page(world.AdminID, "/admin/params"))[1]
	s.Form(world.AdminID, "/admin/params", world.ParamsForm+"&no_requests=on&step=apply&seen="+seen,
		http.StatusSeeOther)
	world.WantAbsent(t, s.Page(world.AniID, "/history"), texttest.English(t, "leavesheet.ask"))
	s.Want(s.Send(world.AniID, "POST /notes", `{"first":"2026-11-24","code":"sick"}`), http.StatusForbidden,
		"forbidden")
	s.Press(world.AniID, "/history", "withdrawn")
	s.Must(world.TeacherID, "POST /notes", `{"first":"2026-11-24","code":"sick"}`)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /logs?event_type=params.set", "").Bytes), `"no_requests":true`)
}

// The stream must wake the desks without revealing a fact, because a duty does not widen it.
func TestStreamReportsOnlyTheIndexOfAForeignFact(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	desk := s.Subscribe(world.TeacherID, "topics=attendance,facts")
	desk.Next("hello")
	s.Node.SetUp(t, attendance.PutFact{Content: attendance.RollCall{GroupID: 2, Day: 20_780, Session: 1, Missing: []uint64{world.CitraID}}})
	s.Must(world.AdminID, "POST /notes", `{"user_id":5,"first":"2026-11-23","code":"sick"}`)
	for index := 0.; index < float64(s.Node.Applied()); {
		f := desk.Next("facts", "event")
		if f["t"] != "facts" {
			t.Fatalf("the front desk has received %s", f["text"])
		}
		index, _ = world.Field(f, "data", "index").(float64)
	}

	// A page of another class need not refresh.
	for _, change := range []struct{ route, body, groups string }{
		{"POST /notes", `{"user_id":5,"first":"2026-11-24","code":"sick"}`, `,"groups":[2]`},
		{"POST /notes", `{"user_id":1,"first":"2026-11-24","code":"sick","state":"requested"}`, `,"groups":[]`},
		{"POST /special-days", `{"name":"A","first":"2026-11-25","kind":"off"}`, ""},
	} {
		before := s.Node.Applied()
		s.Must(world.AdminID, change.route, change.body)
		want := fmt.Sprintf(`{"index":%d,"after":%d%s}`, s.Node.Applied(), before, change.groups)
		world.WantParts(t, fmt.Sprint(desk.Next("facts")["text"]), want)
	}
}
