package http_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// assignDuty assigns the teacher a duty on Monday.
func (s school) assignDuty(kind string) {
	s.t.Helper()
	s.must(adminID, "POST /duties", fmt.Sprintf(`{"user_id":2,"kind":%q,"first":%q}`, kind, monday))
}

// checkInAt checks a user in or out at the gate, at a time of Monday.
func (s school) checkInAt(clock string, user int, kind string) {
	s.t.Helper()
	s.setClock(monday, clock)
	s.must(deviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":%q}`, user, kind))
}

// form sends a form, and checks the status of the response.
func (s school) form(who int, path, body string, status int) reply {
	s.t.Helper()
	r := s.do(who, "POST", path, body, "Content-Type", formMedia)
	s.want(r, status, "")
	return r
}

var (
	tags       = regexp.MustCompile(`(?s)<svg.*?</svg>|<span class="avatar.*?</span>|<[^>]*>`)
	rowPattern = regexp.MustCompile(`(?s)<li id="([a-z]+-\d+)"(?: class="row(?: long)?")?>(.*?)</li>`)
	inputs     = regexp.MustCompile(`<input type="hidden" name="([\w.-]+)" value="([^"]*)">`)
)

// wordsOf returns the text of some HTML, with single spaces.
func wordsOf(markup string) string {
	return strings.Join(strings.Fields(html.UnescapeString(tags.ReplaceAllString(markup, " "))), " ")
}

// page returns a page in English.
func (s school) page(who int, path string) string {
	s.t.Helper()
	r := s.do(who, "GET", path, "", "Accept-Language", "en")
	s.want(r, http.StatusOK, "")
	return string(r.body)
}

// wantRows checks the rows of a page, each written as its id and its text. It skips the front desk's lists of
// missing pupils.
func (s school) wantRows(who int, path string, want ...string) {
	s.t.Helper()
	var got []string
	for _, row := range rowPattern.FindAllStringSubmatch(s.page(who, path), -1) {
		if !strings.HasPrefix(row[1], "absent-") {
			got = append(got, row[1]+": "+wordsOf(row[2]))
		}
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		s.t.Errorf("%s has\n%s\nwant\n%s", path, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// buttonOf returns the path and the fields that a browser sends for the first button with a value.
func (s school) buttonOf(page, value string) (path, body string) {
	s.t.Helper()
	button := regexp.MustCompile(`<button[^>]* name="(\w+)" value="` + value + `"`).FindStringSubmatchIndex(page)
	if button == nil {
		s.t.Fatalf("no button %s in %s", value, page)
	}
	form := page[strings.LastIndex(page[:button[0]], "<form"):button[0]]
	fields := url.Values{page[button[2]:button[3]]: {value}}
	for _, input := range inputs.FindAllStringSubmatch(form, -1) {
		fields.Set(input[1], input[2])
	}
	return regexp.MustCompile(`action="([^"]*)"`).FindStringSubmatch(form)[1], fields.Encode()
}

// press presses the first button with a value on a page.
func (s school) press(who int, page, value string) {
	s.t.Helper()
	path, body := s.buttonOf(s.page(who, page), value)
	s.form(who, path, body, http.StatusSeeOther)
}

// TestPermissionsOfEachDesk has the table of who may do what. Citra is in another class than the teacher's.
func TestPermissionsOfEachDesk(t *testing.T) {
	t.Parallel()
	const friday = "2026-11-20"
	note := func(user int, first, last string) string {
		return fmt.Sprintf(`{"user_id":%d,"first":%q,"last":%q,"code":"sick"}`, user, first, last)
	}
	fix := func(day string) string { return fmt.Sprintf(`{"user_id":5,"date":%q,"reason":"x"}`, day) }
	hours := func(first, last string) string {
		return fmt.Sprintf(`{"name":"Banjir","first":%q,"last":%q,"kind":"hours","sessions":%s,"keep_days_off":true}`, first, last, laterDay)
	}
	const api, readers = "/api/v1", "principal counsellor"
	const both = "front_desk " + readers
	const all = "homeroom " + both
	for _, duty := range strings.Fields(all) {
		s := newSchool(t)
		if duty != "homeroom" {
			s.assignDuty(duty)
		}
		s.must(adminID, "POST /notes", note(citraID, friday, friday))
		s.must(adminID, "POST /notes", note(citraID, friday, tuesday))
		for _, c := range []struct{ method, path, body, allowed string }{
			{"GET", api + "/days?user_id=3&date=" + friday, "", all},
			{"GET", api + "/days?user_id=5", "", both},
			{"GET", api + "/days?group_id=2", "", both},
			{"GET", api + "/days?user_id=5&from=" + friday, "", readers},
			{"GET", api + "/notes?user_id=5&date=" + monday, "", both},
			{"GET", api + "/notes?user_id=5", "", readers},
			{"GET", api + "/notes/1", "", readers},
			{"GET", api + "/notes/2", "", both},
			{"GET", api + "/attendances?user_id=5", "", ""},
			{"GET", api + "/users/5", "", ""},
			{"GET", "/groups/2", "", both},
			{"GET", "/groups/2/roll-call", "", "front_desk"},
			{"GET", "/people/5/days/" + monday, "", both},
			{"GET", "/people/5/days/" + friday, "", readers},
			{"GET", "/desk", "", "front_desk"},
			{"GET", "/desk/inside", "", "front_desk"},
			{"GET", "/desk/hours", "", "front_desk principal"},
			{"POST", api + "/notes", note(aniID, friday, tuesday), all},
			{"POST", api + "/notes", note(citraID, monday, monday), "front_desk"},
			{"POST", api + "/notes", note(citraID, monday, tuesday), ""},
			{"PATCH", api + "/notes/2", `{"first":"2026-11-23","last":"2026-11-23"}`, ""},
			{"DELETE", api + "/notes/2", "", ""},
			{"POST", api + "/notes", `{"first":"2026-11-23","code":"sick","state":"approved"}`, ""},
			{"POST", api + "/corrections", fix(monday), "front_desk"},
			{"POST", api + "/corrections", fix(friday), ""},
			{"POST", api + "/checkins", `{"user_id":5,"type":"in"}`, "front_desk"},
			{"POST", api + "/checkins", `{"user_id":5,"type":"in","offline":true,"client_time":"2026-11-20T06:55:00+07:00"}`, ""},
			{"POST", api + "/roll-calls", `{"group_id":2,"date":"2026-11-23","missing":[]}`, "front_desk"},
			{"POST", api + "/special-days", hours(monday, monday), "front_desk principal"},
			{"POST", api + "/special-days", hours(monday, tuesday), ""},
			{"POST", api + "/special-days", `{"name":"A","first":"2026-11-23","kind":"off"}`, ""},
			{"POST", api + "/special-days", strings.Replace(hours(monday, monday), "true", "false", 1), ""},
			{"POST", api + "/duties", `{"user_id":2,"kind":"front_desk","first":"2026-11-24"}`, ""},
		} {
			r := s.do(teacherID, c.method, c.path, c.body)
			if may := strings.Contains(c.allowed, duty); (may && r.StatusCode/100 != 2) || (!may && r.StatusCode != http.StatusForbidden) {
				t.Errorf("%s: %s %s %s: %d", duty, c.method, c.path, c.body, r.StatusCode)
			}
		}
	}
}

func TestDutyEndsAtMidnightAlsoWithoutAQuorum(t *testing.T) {
	t.Parallel()
	for duty, part := range map[string]string{"front_desk": "/desk/board", "principal": "/dashboard/board?duty=true"} {
		s := newSchool(t)
		s.assignDuty(duty)
		s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
		s.setClock(monday, "23:59:58")
		wantParts(t, s.page(teacherID, part), `data-due="2000"`, "X-2")
		s.setClock(tuesday, "00:00")
		s.wantPage(s.get(teacherID, part), http.StatusForbidden, "Tugas berakhir tengah malam")
		s.want(s.send(teacherID, "GET /days?group_id=2", ""), http.StatusForbidden, "forbidden")
	}
}

func TestWeeklyDutyAppliesOnItsWeekday(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(adminID, "/admin/duties", "user_id=2&kind=front_desk&weekday=2&last=2026-12-01&first="+monday, http.StatusSeeOther)
	s.wantWords(adminID, "/admin/duties", "Guru Front desk · Every Tuesday · 23 Nov 2026 – 1 Dec 2026")
	for day, want := range map[string]bool{monday: false, tuesday: true, "2026-12-01": true, "2026-12-08": false} {
		s.setClock(day, "07:00")
		if got := strings.Contains(s.page(teacherID, "/me"), `href="/desk"`); got != want {
			t.Errorf("%s: link to the front desk: %t", day, got)
		}
	}
	s.want(s.send(adminID, "POST /duties", `{"user_id":3,"kind":"principal","first":"2026-11-23"}`), http.StatusUnprocessableEntity, "not_a_teacher")
}

func TestDutyOfAFormerTeacherHasNoEffect(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("principal")
	s.must(adminID, "PATCH /groups/1", `{"teachers":[]}`)
	s.must(adminID, "PATCH /users/2", `{"role":"student"}`)
	s.token[teacherID] = ""
	s.want(s.send(teacherID, "GET /days?user_id=5", ""), http.StatusForbidden, "forbidden")
}

func TestMyClassListsRequestsFirstAndUndoesEachTap(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.callRolls(1, "2026-11-02", "2026-11-21")
	s.must(adminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-01"}`)
	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"2026-11-21","code":"present","reason":"x"}`)
	s.must(adminID, "POST /corrections", `{"user_id":4,"date":"2026-11-19","code":"present","reason":"x"}`)
	s.setClock(monday, "07:05")
	s.form(citraID, "/history", otherDates+"code=sick&text=demam&first="+monday, http.StatusSeeOther)
	const class = "/groups/1"
	before := []string{
		"person-5: Citra reported sick 07:05 · demam – Approve",
		"person-4: Budi previously absent 2 days in a row – S I", // Sunday is no school day
		"person-3: Ani Not here yet – S I",
	}
	s.wantRows(teacherID, class, before...)
	wantParts(t, s.page(teacherID, class), fmt.Sprintf(`data-due="%d"`, 55*60_000))

	s.press(teacherID, class, "approved")
	s.press(teacherID, class, "excused")
	s.wantRows(teacherID, class, before[2], "person-5: Citra Sick S Undo", "person-4: Budi Excused I Undo")
	s.wantRows(teacherID, class+"?show=sick", "person-5: Citra Sick S Undo")
	s.press(teacherID, class, "requested")
	s.press(teacherID, class, "withdrawn")
	s.wantRows(teacherID, class, before...)
}

func TestRequestThatWasWithdrawnMeanwhileIsNotApproved(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(aniID, "/history", otherDates+"code=sick&first="+monday, http.StatusSeeOther)
	path, body := s.buttonOf(s.page(teacherID, "/groups/1"), "approved")
	s.press(aniID, "/history", "withdrawn")
	s.wantPage(s.form(teacherID, path, body, http.StatusConflict), http.StatusConflict, "Orang lain baru saja mengubahnya")
	s.wantAni(monday, "not_yet")
}

func TestButtonTakesEffectOnceAndReturnsOnlyToThisSite(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	body := "code=sick&first=" + monday + "&key=" + key1
	for _, back := range []string{"//evil.test", "https://evil.test", `/\evil`} {
		s.form(teacherID, "/people/3/notes", body+"&back="+url.QueryEscape(back), http.StatusBadRequest)
	}
	for range 2 {
		s.form(teacherID, "/people/3/notes", body, http.StatusNoContent)
	}
	if got := ids(s.must(adminID, "GET /notes", ""), "id"); len(got) != 1 {
		t.Errorf("notes: %v", got)
	}
}

func TestRollCallFlagsOnlyThoseWhoWereAtSchool(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-01"}`)
	s.checkInAt("07:00", aniID, "in")
	s.setClock(monday, "07:20")
	wantParts(t, s.page(teacherID, "/groups/1/roll-call"), `name="pick.3" value="on" checked>`, `name="pick.4" value="on">`)
	for range 2 { // Budi has forgotten his card
		s.form(teacherID, "/groups/1/roll-call", "was.5=&why.5=away&"+anisAway+monday+"&key="+key1, http.StatusSeeOther)
	}
	s.checkInAt("07:30", citraID, "in")
	if got := s.dayMarks("group_id=1"); got != "present not_in_class, present, late 30" {
		t.Errorf("letters: %s", got)
	}
	s.wantRows(adminID, "/desk", "late-5: Citra X-1 · Late by 30 min, 07:30 · gate T Slip",
		"action-3: Ani X-1 · not in class 07:20 · came 07:00 · gate")
	wantParts(t, string(s.must(teacherID, "GET /days?user_id=3", "").body), `"not_in_class_at":"2026-11-23T00:20:00.000Z"`)

	again := s.must(teacherID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","session":1,"all_present":true}`)
	s.wantAni(monday, "present")
	for _, path := range []string{again.Header.Get("Location"), "/api/v1/roll-calls?group_id=1&date=" + monday} {
		wantParts(t, string(s.get(teacherID, path).body), `{"id":1,`, `"at":"2026-11-23T00:30:00.000Z","missing":[]`)
	}
	for _, body := range []string{
		`"date":"2026-11-24","missing":[]`, `"date":"2026-11-23","missing":[2]`, `"date":"2026-11-23"`,
	} {
		s.want(s.send(adminID, "POST /roll-calls", `{"group_id":1,`+body+`}`), http.StatusBadRequest, "invalid_body")
	}
}

func TestFrontDeskDecidesOnlyTodayOfARequest(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	s.must(adminID, "POST /groups/2/join", `{"users":[4],"since":"2026-11-01"}`)
	s.setClock(monday, "07:00")
	s.must(budiID, "POST /notes", `{"first":"2026-11-23","code":"excused"}`)
	s.must(citraID, "POST /notes", `{"first":"2026-11-23","last":"2026-11-24","code":"sick"}`)
	s.press(teacherID, "/desk", "approved")
	s.wantRows(teacherID, "/desk",
		"action-5: Citra X-2 · reported sick 23 Nov 2026 – 24 Nov 2026 – Approve 23 Nov 2026",
		"leave-4: Budi X-2 · Excused I Undo")

	path, body := s.buttonOf(s.page(teacherID, "/desk"), "approved")
	s.form(teacherID, path, body, http.StatusSeeOther)
	s.wantDayMarks(citraID, monday, "sick")
	s.wantWords(adminID, "/reviews", "Citra · X-2 · Sick leave Tuesday, 24 November 2026 Approve")
}

func TestFrontDeskListsTeachersWhoAreNotThere(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	wantAbsent(t, s.page(adminID, "/desk"), `id="teachers"`)
	s.must(adminID, "POST /groups", `{"name":"Guru","kind":"department","members":[2]}`)
	s.wantRows(adminID, "/desk", "teachers-2: Guru Guru · Not here yet – S I")
	s.checkInAt("07:00", teacherID, "in")
	s.wantRows(adminID, "/desk")
}

func TestFrontDeskChangesOnlyThePresentSession(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	s.must(adminID, "PATCH /schedules/1", `{`+weekFrom(monday, splitDay)+`}`)
	s.checkInAt("07:45", aniID, "in")
	s.setClock(monday, "08:10")
	const flood = "name=Banjir&session=1&start=07:00&tolerance=45&absent_from=09:00&end=12:00&date="
	s.form(teacherID, "/desk/hours", flood+tuesday, http.StatusForbidden)
	s.form(teacherID, "/desk/hours", flood+monday, http.StatusSeeOther)
	s.wantAni(monday, "present/not_yet")
	s.press(teacherID, "/desk", "1")
	s.wantAni(monday, "late 45/not_yet")
}

func TestEvacuationListHasEveryoneInside(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	want := func(list string) {
		t.Helper()
		if _, got, _ := strings.Cut(wordsOf(s.page(adminID, "/desk/inside/list")), "at school."); strings.TrimSpace(got) != list {
			t.Errorf("%q, want %q", got, list)
		}
	}
	s.must(adminID, "PATCH /schedules/1", `{`+weekFrom(monday, splitDay)+`}`)
	for _, user := range []int{aniID, budiID, teacherID} {
		s.checkInAt("07:00", user, "in")
	}
	s.checkInAt("09:00", budiID, "out")
	s.callRoll(2, monday)
	want("X-1 (1) Ani Without a class (1) Guru")
	s.checkInAt("10:00", budiID, "in")
	s.setClock(monday, "12:30") // between the sessions
	want("X-1 (2) Ani Budi Without a class (1) Guru")

	s.queue.set(func(q *fakeQueue) { q.queues = true })
	s.checkInAt("12:31", aniID, "out")
	queued := s.form(adminID, citrasArrival, "reason=Rain&then=print&return=/desk", http.StatusSeeOther)
	s.wantWords(adminID, queued.Header.Get("Location"), "The check-in was received. The reason is not saved")
	want("X-1 (1) Budi X-2 (1) Citra Without a class (1) Guru")
	s.wantRows(adminID, "/desk?q=citra",
		"found-5: Citra X-2 · Not here yet · check-in received at 12:31, to be recorded –")
	s.queue.set(func(q *fakeQueue) { clear(q.entries) })
	s.setClock(tuesday, "05:00")
	want("")
}

func TestEvacuationListHasTheNightShift(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	hoursOn(monday, `[{"start":"18:00","end":"31:00"}]`)(s)
	s.checkInAt("17:55", aniID, "in")
	for clock, want := range map[string]string{
		"02:00": "1 person is at school. X-1 (1) Ani", "07:01": "Ani", "11:01": "Nobody is recorded",
	} {
		s.setClock(tuesday, clock)
		wantParts(t, wordsOf(s.page(adminID, "/desk/inside")), want)
	}
}

func TestEvacuationListFollowsTheLatestSighting(t *testing.T) {
	t.Parallel()
	at := func(clock string) step { return func(s school) { s.setClock(monday, clock) } }
	tap := func(clock, kind string) step { return func(s school) { s.checkInAt(clock, aniID, kind) } }
	in, byHand := tap("07:00", "in"), correct(`"code":"present"`)
	for name, c := range map[string]struct {
		steps  []step
		inside bool
	}{
		"present by hand, at noon":         {[]step{at("07:20"), byHand, at("12:30")}, true},
		"present by hand after a break":    {[]step{in, tap("12:05", "out"), at("13:10"), correct(`"session":2,"code":"present"`)}, true},
		"present by hand after leaving":    {[]step{tap("11:00", "out"), at("11:30"), byHand}, false},
		"the morning corrected at night":   {[]step{tap("13:00", "in"), tap("17:00", "out"), at("18:00"), byHand}, false},
		"sick, but not checked out":        {[]step{in, at("09:00"), correct(`"code":"sick"`)}, true},
		"checked in by a friend":           {[]step{in, at("07:20"), correct(`"in":"none"`)}, false},
		"corrected to absent, then came":   {[]step{at("07:20"), correct(`"code":"absent"`), tap("09:00", "in")}, true},
		"before an announced departure":    {[]step{in, at("09:00"), correct(`"out":"11:00"`)}, true},
		"after an announced departure":     {[]step{in, at("09:00"), correct(`"out":"11:00"`), at("11:00")}, false},
		"an arrival that a teacher enters": {[]step{at("09:00"), correct(`"in":"07:05"`)}, true},
	} {
		s := newSchool(t)
		hoursOn(monday, splitDay)(s)
		for _, step := range c.steps {
			step(s)
		}
		if got := strings.Contains(s.page(adminID, "/desk/inside"), "Ani"); got != c.inside {
			t.Errorf("%s: inside is %t", name, got)
		}
	}
}

func TestDayOfAPupilTakesNotesAndCorrections(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const today, earlier = "/people/3/days/" + monday, "/people/3/days/2026-11-19"
	s.checkInAt("07:25", aniID, "in")
	s.wantPage(s.form(teacherID, today+"/corrections", "in=06:55&reason=", http.StatusBadRequest), http.StatusBadRequest, `value="06:55"`, "Tulis alasannya")
	s.form(teacherID, today+"/corrections", "in=06:55&reason=antre", http.StatusSeeOther)
	s.wantAni(monday, "present corrected")
	s.undoIn(teacherID, s.page(teacherID, today))
	s.wantAni(monday, "late 25")

	wantParts(t, s.page(teacherID, earlier), earlier+"/corrections")
	wantAbsent(t, s.page(teacherID, "/people/3/days/2026-11-14"), "/corrections")
	s.form(teacherID, earlier+"/notes", otherDates+"code=on_duty&first=2026-11-19&last=2026-11-20&text=lomba",
		http.StatusSeeOther)
	wantParts(t, wordsOf(s.page(teacherID, today)),
		"On school duty · approved 19 Nov 2026 – 20 Nov 2026 · lomba Add a photo of the letter Undo")
	s.want(s.get(teacherID, "/people/3/days/0001-01-01"), http.StatusNotFound, "")
}

func TestFrontDeskSeesNothingOfOtherDays(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	s.must(adminID, "POST /notes", `{"user_id":5,"first":"2026-11-17","code":"sick","text":"tifus"}`)
	s.must(citraID, "POST /notes", `{"first":"2026-11-24","code":"sick","text":"tifus"}`)
	for _, path := range []string{"/desk?q=citra", "/groups/2", "/people/5/days/" + monday, "/api/v1/notes"} {
		wantAbsent(t, s.page(teacherID, path), "tifus", texttest.Phrase(t, "class.absent", "days in a row"),
			`class="month`)
	}
}

func TestPupilSeesTheOwnMonth(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	hoursOn("2026-11-03", splitDay)(s)
	s.callRolls(1, "2026-11-03", "2026-11-03")
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-03","session":1,"code":"sick"}`)
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-04","last":"2026-11-21","code":"excused"}`)
	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"2026-11-02","in":"07:15","reason":"x"}`)
	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"2026-11-27","code":"late","reason":"yet to come"}`)
	s.checkInAt("07:11", aniID, "in")
	s.form(aniID, "/history", otherDates+"code=excused&first=2026-12-02&text=nikahan", http.StatusSeeOther)
	wantParts(t, wordsOf(s.page(aniID, "/history")),
		"November 2026 Mon Tue Wed Thu Fri Sat Sun 1 2 T +15 by 15 min 3 S A 4 I", "23 T +11 by 11 min 24 25",
		"2 late ½ sick 16 excused ½ absent 26 minutes late this month.",
		"Excused · awaiting a decision 2 Dec 2026 · nikahan Add a photo of the letter Withdraw")

	october, semester, _ := strings.Cut(wordsOf(s.page(aniID, "/history?date=2026-10-31")), "This semester")
	wantParts(t, october, "October 2026")
	wantAbsent(t, october, texttest.Phrase(t, "tallied.present", "present"),
		texttest.Phrase(t, "tallied.absent", "absent"))
	wantParts(t, semester, "½ absent")
}

func TestSchoolCanTurnOffRequestsOfPupils(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(aniID, "/history", otherDates+"code=sick&first="+monday, http.StatusSeeOther)
	seen := regexp.MustCompile(`name="seen" value="(\w+)"`).FindStringSubmatch(s.page(adminID, "/admin/params"))[1]
	s.form(adminID, "/admin/params", paramsForm+"&no_requests=on&step=apply&seen="+seen, http.StatusSeeOther)
	wantAbsent(t, s.page(aniID, "/history"), texttest.English(t, "leavesheet.ask"))
	s.want(s.send(aniID, "POST /notes", `{"first":"2026-11-24","code":"sick"}`), http.StatusForbidden, "forbidden")
	s.press(aniID, "/history", "withdrawn")
	s.must(teacherID, "POST /notes", `{"first":"2026-11-24","code":"sick"}`)
	wantParts(t, string(s.must(adminID, "GET /logs?event_type=params.set", "").body), `"no_requests":true`)
}

// The stream must wake the desks without revealing a fact, because a duty does not widen it.
func TestStreamReportsOnlyTheIndexOfAForeignFact(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	desk := s.subscribe(teacherID, "topics=attendance,facts")
	desk.next("hello")
	s.node.setUp(t, attendance.PutFact{Content: attendance.RollCall{GroupID: 2, Day: 20_780, Session: 1, Missing: []uint64{citraID}}})
	s.must(adminID, "POST /notes", `{"user_id":5,"first":"2026-11-23","code":"sick"}`)
	for index := 0.; index < float64(s.node.Applied()); {
		f := desk.next("facts", "event")
		if f["t"] != "facts" {
			t.Fatalf("the front desk has received %s", f["text"])
		}
		index, _ = field(f, "data", "index").(float64)
	}

	// A page of another class need not refresh.
	for _, change := range []struct{ route, body, groups string }{
		{"POST /notes", `{"user_id":5,"first":"2026-11-24","code":"sick"}`, `,"groups":[2]`},
		{"POST /notes", `{"user_id":1,"first":"2026-11-24","code":"sick","state":"requested"}`, `,"groups":[]`},
		{"POST /special-days", `{"name":"A","first":"2026-11-25","kind":"off"}`, ""},
	} {
		before := s.node.Applied()
		s.must(adminID, change.route, change.body)
		want := fmt.Sprintf(`{"index":%d,"after":%d%s}`, s.node.Applied(), before, change.groups)
		wantParts(t, fmt.Sprint(desk.next("facts")["text"]), want)
	}
}
