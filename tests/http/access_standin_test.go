package http_test

import (
	"bytes"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
)

// The staff of a small school, beside the teacher of X-1. Lina teaches X-2.
const (
	theHeadmistress = goneID + 1 + iota
	theSubstitute
	theOtherTeacher
)

// The days of the tests about stand-ins: from Tuesday to Friday.
const (
	jan12, jan13 = "2027-01-12", "2027-01-13"
	jan14, jan15 = "2027-01-14", "2027-01-15"
)

// newSmallSchool returns a school with a principal on Wednesday 13 January at 07:20. Its staff is group 3.
func newSmallSchool(t *testing.T, hasWiderRights bool) school {
	t.Helper()
	s := newSchool(t)
	for _, name := range []string{"Sri", "Bayu", "Lina"} {
		s.node.setUp(t, attendance.PutUser{Name: name, Role: attendance.Teacher, Active: new(true)})
	}
	s.node.setUp(t, settings.WiderPermissions.Put(hasWiderRights))
	s.must(adminID, "POST /duties", `{"user_id":7,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	s.must(adminID, "POST /groups", `{"name":"Guru","kind":"department","members":[2,7,8,9]}`)
	s.must(adminID, "POST /groups/2/join", `{"users":[9],"as_teachers":true,"since":"2026-11-01"}`)

	s.setClock(jan13, "07:20")
	for _, id := range []int{adminID, teacherID, aniID, theHeadmistress, theSubstitute, theOtherTeacher} {
		s.token[id] = signToken(bytes.Repeat([]byte{7}, 32), uint64(id), 0, 0, s.clock.Now().AddDate(0, 0, 29))
	}
	return s
}

// nameBayu makes Bayu the stand-in of X-1.
func (s school) nameBayu(who int, fields string) reply {
	s.t.Helper()
	return s.send(who, "POST /duties", `{"user_id":8,"kind":"stand_in","group_id":1,`+fields+`}`)
}

// isDone reports whether a request has succeeded. A failure must be for lack of permissions, or for a closed month.
func (s school) isDone(r reply) bool {
	s.t.Helper()
	if r.StatusCode >= 400 && r.StatusCode != http.StatusForbidden && r.StatusCode != http.StatusConflict {
		s.t.Errorf("status %d: %s", r.StatusCode, wordsOf(string(r.body)))
	}
	return r.StatusCode < 400
}

// wantRepairs checks which days of Ani a user can change: an x for each day that can be. Each way has the same result.
func (s school) wantRepairs(who int, want string, days ...string) {
	s.t.Helper()
	api := func(request, body string) func(string) bool {
		return func(day string) bool { return s.isDone(s.send(who, request, fmt.Sprintf(body, day))) }
	}
	for name, may := range map[string]func(day string) bool{
		"roll":       api("POST /roll-calls", `{"group_id":1,"date":%q,"all_present":true}`),
		"correction": api("POST /corrections", `{"user_id":3,"date":%q,"code":"present","reason":"x"}`),
		"note":       api("POST /notes", `{"user_id":3,"first":%q,"code":"sick"}`),
		"page of the roll": func(day string) bool {
			r := s.get(who, rollOfClass+"?date="+day)
			return s.isDone(r) && strings.Contains(string(r.body), `<form class="roll`)
		},
		"page of the day": func(day string) bool {
			r := s.get(who, "/people/3/days/"+day)
			return s.isDone(r) && strings.Contains(string(r.body), day+`/corrections"`)
		},
		"button": func(day string) bool {
			return s.isDone(s.do(who, "POST", "/people/3/notes", "code=sick&first="+day, "Content-Type", formMedia))
		},
	} {
		got := ""
		for _, day := range days {
			got += map[bool]string{true: "x", false: "."}[may(day)]
		}
		if got != want {
			s.t.Errorf("user %d, %s of %v: got %s, want %s", who, name, days, got, want)
		}
	}
}

func TestWhoRepairsWhichDays(t *testing.T) {
	t.Parallel()
	days := []string{jan13, jan12, "2027-01-06", "2027-01-05", "2026-12-01", "2026-11-30"}
	for isWider, rights := range map[bool]map[int]string{
		false: {adminID: "xxxxxx", teacherID: "xxx...", theHeadmistress: "......", theSubstitute: "xx...."},
		true:  {adminID: "xxxxxx", teacherID: "xxxxx.", theHeadmistress: "xxxxxx", theSubstitute: "xx...."},
	} {
		s := newSmallSchool(t, isWider)
		s.want(s.nameBayu(adminID, `"first":"2027-01-12","last":"2027-01-14"`), http.StatusCreated, "")
		rights[theOtherTeacher] = "......"
		for who, want := range rights {
			s.wantRepairs(who, want, days...)
		}

		s.must(adminID, "POST /closings", `{"month":"2026-12"}`)
		s.wantRepairs(teacherID, ".", "2026-12-01")
		s.wantRepairs(theHeadmistress, ".", "2026-12-01")
	}
}

func TestHeadOfAClubRepairsSevenDaysAndNoSignedAttendanceCode(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.must(adminID, "POST /groups", `{"name":"Pramuka","kind":"department"}`)
	s.must(adminID, "POST /groups/4/join", `{"users":[3,4],"since":"2026-11-01"}`)
	s.must(adminID, "POST /groups/4/join", `{"users":[9],"as_teachers":true,"since":"2026-11-01"}`)
	for day, want := range map[string]bool{jan12: true, "2026-12-01": false} {
		body := fmt.Sprintf(`{"user_id":3,"date":%q,"code":"present","reason":"x"}`, day)
		if got := s.isDone(s.send(theOtherTeacher, "POST /corrections", body)); got != want {
			t.Errorf("the head of the club corrects %s: %v, want %v", day, got, want)
		}
	}

	// The group now sets its members' hours. Its roll call has marked Ani present, and her class has signed that.
	s.assignHours(`"group_id":4,"replaces_class":true`, "07:00", "14:15")
	s.must(adminID, "POST /roll-calls", `{"group_id":4,"date":"2026-12-02","marks":[{"user_id":3,"code":"present"}]}`)
	s.must(adminID, "POST /closings", `{"month":"2026-12","group_id":1}`)
	signed := string(s.must(adminID, "GET /recap?month=2026-12&group_id=1", "").body)
	miss := `{"group_id":4,"date":"2026-12-0%d","marks":[{"user_id":3,"code":"absent"}]}`
	s.want(s.send(theHeadmistress, "POST /roll-calls", fmt.Sprintf(miss, 2)), http.StatusForbidden, "month_closed")
	s.send(theHeadmistress, "POST /roll-calls", fmt.Sprintf(miss, 3))

	letters := regexp.MustCompile(`"(codes|days|letters|fingerprint|revision)":("[^"]*"|\d+|\[[^\]]*\])`)
	now := string(s.must(adminID, "GET /recap?month=2026-12&group_id=1", "").body)
	was, is := letters.FindAllString(signed, -1), letters.FindAllString(now, -1)
	if !slices.Equal(was, is) || was == nil {
		t.Errorf("the signed sheet had %s, and has %s", was, is)
	}
}

func TestStandInIsNamedUpToTheDayOfAnother(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.must(adminID, "POST /notes", `{"user_id":2,"first":"2027-01-13","last":"2027-01-15","code":"sick"}`)
	s.want(s.nameBayu(adminID, `"first":"2027-01-15"`), http.StatusCreated, "")
	page := s.page(theHeadmistress, "/groups/1/stand-in")
	wantParts(t, page, `name="first" value="`+jan13, `name="last" value="`+jan14)
}

func TestWiderPermissionsOfThePrincipal(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		request, body string
		isAdded       bool // by the switch
	}{
		{"POST /closings", `{"month":"2026-12"}`, true},
		{"POST /corrections", `{"user_id":2,"date":"2026-12-01","code":"present","reason":"x"}`, true},
		{"PATCH /notes/1", `{"state":"approved"}`, true},
		{"POST /duties", `{"user_id":8,"kind":"stand_in","group_id":1,"first":"2027-01-13"}`, true},
		{"GET /duties", "", true},

		{"POST /duties", `{"user_id":8,"kind":"front_desk","first":"2027-01-13"}`, false},
		{"PATCH /duties/1", `{"last":"2028-06-30"}`, false},
		{"PATCH /duties/1", `{"kind":"stand_in","group_id":1}`, false},
		{"DELETE /duties/1", "", false},
		{"POST /corrections", `{"user_id":7,"date":"2027-01-12","code":"present","reason":"x"}`, false},
		{"POST /notes", `{"first":"2027-01-12","code":"sick","state":"approved"}`, false},
		{"POST /notes", `{"first":"2026-12-01","code":"sick"}`, false},
		{"POST /special-days", `{"name":"Libur","first":"2027-01-13","kind":"off"}`, false},
		{"POST /guardians", `{"user_id":3,"phone":"081234567890"}`, false},
	} {
		for _, isWider := range []bool{false, true} {
			s := newSmallSchool(t, isWider)
			s.must(aniID, "POST /notes", `{"first":"2027-01-13","code":"sick"}`)
			if s.isDone(s.send(theOtherTeacher, c.request, c.body)) && c.isAdded {
				t.Errorf("a teacher may %s %s", c.request, c.body)
			}
			if got := s.isDone(s.send(theHeadmistress, c.request, c.body)); got != (isWider && c.isAdded) {
				t.Errorf("wider rights %t: %s %s is done: %t", isWider, c.request, c.body, got)
			}
		}
	}
}

func TestOnlyAnAdministratorClosesAMonthAgain(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.form(theHeadmistress, "/recap?month=2026-12&group_id=1", "anyway=on", http.StatusSeeOther)
	s.must(adminID, "POST /special-days", `{"name":"Libur","first":"2026-12-01","kind":"off"}`)

	const again = `{"month":"2026-12","group_id":1,"reason":"Libur"}`
	s.want(s.send(theHeadmistress, "POST /closings", again), http.StatusForbidden, "month_closed")
	all := s.must(theHeadmistress, "POST /closings", `{"month":"2026-12","reason":"Libur"}`)
	if got := string(all.body); strings.Count(got, `"revision":1`) != 2 || strings.Contains(got, `"group_id":1`) {
		t.Errorf("want only the first revisions of the two other groups: %s", got)
	}
	wantParts(t, string(s.must(adminID, "POST /closings", again).body), `"revision":2`)
}

func TestStandInHasNothingElse(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.addGuardian(aniID, anisPhone)
	s.must(aniID, "POST /notes", `{"first":"2027-01-13","code":"sick"}`)
	s.must(aniID, "POST /notes", `{"first":"2027-01-15","code":"sick"}`)
	s.want(s.nameBayu(theHeadmistress, `"first":"2027-01-13","last":"2027-01-14"`), http.StatusCreated, "")

	if page := s.page(theSubstitute, "/groups/1"); strings.Contains(page, string(anisPhone)[4:]) ||
		strings.Contains(page, "/guardians") {
		t.Errorf("the class leads to a guardian: %s", page)
	}
	if page := s.page(theSubstitute, "/dashboard"); strings.Contains(page, "X-2") {
		t.Errorf("the overview has another class: %s", wordsOf(page))
	}
	wantParts(t, string(s.must(theSubstitute, "GET /days?group_id=1&date="+jan13, "").body), `"user_id":3`)
	s.wantRequests(theSubstitute, "/", "request-1: Ani reported sick 07:20 Approve")
	s.must(theSubstitute, "POST /checkins", `{"user_id":4,"type":"in"}`)
	for _, path := range []string{
		"/groups/2", "/groups/2/roll-call", "/desk", "/people/3/days/" + jan12, "/people/3/guardians",
		"/groups/1/links", "/groups/1/stand-in", "/recap?group_id=1&month=2027-01",
		"/recap?group_id=1&view=totals&from=" + jan13 + "&to=" + jan13,
		"/api/v1/days?user_id=3&date=" + jan12, "/api/v1/days?user_id=5&date=" + jan13, "/api/v1/notes/2",
		"/api/v1/days?group_id=1&from=" + jan12 + "&to=" + jan13, "/api/v1/guardians?user_id=3", "/api/v1/users/3",
		"/api/v1/duties",
	} {
		if r := s.get(theSubstitute, path); r.StatusCode != http.StatusForbidden {
			t.Errorf("%s: status %d", path, r.StatusCode)
		}
	}

	s.setClock(jan15, "07:20")
	s.wantRepairs(theSubstitute, "...", jan13, jan14, jan15)
	s.want(s.get(theSubstitute, "/groups/1"), http.StatusForbidden, "")
}

func TestPhoneOfAStandInSendsItsRollCallLater(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, false)
	s.want(s.nameBayu(adminID, `"first":"2027-01-13"`), http.StatusCreated, "")
	roll := s.openRoll(theSubstitute, rollOfClass).set(aniID, "present").set(budiID, "sick")
	roll.values.Set("taken_at", fmt.Sprint(s.clock.Now().UnixMilli()))
	sendFor := func(day string) reply {
		other := roll.sure()
		other.values.Set("date", day)
		other.values.Del("key")
		return s.do(theSubstitute, "POST", rollOfClass, other.values.Encode(), "Content-Type", formMedia)
	}

	s.setClock(jan15, "07:20")
	s.must(theOtherTeacher, "POST /checkins", `{"type":"in"}`) // The cluster has a decision of the new day.
	s.want(sendFor(jan14), http.StatusForbidden, "")
	if page := s.page(theSubstitute, roll.save()); strings.Contains(page, "Budi") {
		t.Errorf("the next page names a pupil: %s", wordsOf(page))
	}
	s.wantDayMarks(aniID, jan13, "present")
	s.wantDayMarks(budiID, jan13, "sick")

	s.setClock("2027-01-21", "07:20")
	s.want(sendFor(jan13), http.StatusForbidden, "")
}

func TestStandInEndsWithTheLeave(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ request, body, want string }{
		{"PATCH /notes/1", `{"text":"Demam"}`, "xx"},
		{"PATCH /notes/1", `{"first":"2027-01-13"}`, ".x"},
		{"PATCH /notes/1", `{"last":"2027-01-12"}`, ".."},
		{"PATCH /notes/1", `{"state":"refused"}`, ".."},
		{"PATCH /notes/1", `{"state":"withdrawn"}`, ".."},
		{"DELETE /notes/1", "", ".."},
		{"DELETE /duties/2", "", ".."},
	} {
		s := newSmallSchool(t, true)
		const days = `"first":"2027-01-12","last":"2027-01-14"`
		s.must(adminID, "POST /notes", `{"user_id":2,"code":"sick",`+days+`}`)
		s.want(s.nameBayu(theHeadmistress, days+`,"note_id":1`), http.StatusCreated, "")
		s.must(theHeadmistress, c.request, c.body)
		s.wantRepairs(theSubstitute, c.want, jan12, jan13)
		isListed := strings.Contains(wordsOf(s.page(adminID, "/admin/duties")), "Stand-in · X-1 · Every day · 12")
		if isListed != (c.want == "xx") {
			t.Errorf("after %s %s, the duty is listed as before: %t", c.request, c.body, isListed)
		}
	}
}

func TestStandInNeedsATeacherAClassAndAnEnd(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.must(aniID, "POST /notes", `{"first":"2027-01-13","code":"sick"}`)
	for fields, field := range map[string]string{
		`"user_id":8`:                                  "group_id",
		`"user_id":8,"group_id":3`:                     "group_id",
		`"user_id":1,"group_id":1`:                     "user_id",
		`"user_id":8,"group_id":1,"note_id":1`:         "note_id",
		`"user_id":8,"group_id":1,"note_id":9`:         "note_id",
		`"user_id":8,"group_id":1,"last":"9999-12-31"`: "last",
	} {
		r := s.send(adminID, "POST /duties", `{"kind":"stand_in","first":"2027-01-13",`+fields+`}`)
		if r.StatusCode != http.StatusBadRequest || !strings.Contains(string(r.body), `"`+field+`"`) {
			t.Errorf("%s: %s", fields, r.body)
		}
	}

	s.form(adminID, "/admin/duties", "user_id=8&kind=stand_in&group_id=&first="+jan13, http.StatusBadRequest)
	s.form(adminID, "/admin/duties", "user_id=8&kind=stand_in&group_id=1&last=&first="+jan13, http.StatusSeeOther)
	wantParts(t, string(s.must(adminID, "GET /duties/2", "").body), `"last":"2027-01-13"`, `"named_by":1`)
}

var standInLink = regexp.MustCompile(`href="(/groups/\d+/stand-in[^"]*)"`)

// chooseStandIn sends the form of a page with some more fields, and returns the next address.
func (s school) chooseStandIn(path, fields string) string {
	s.t.Helper()
	values := make(url.Values)
	for _, m := range inputs.FindAllStringSubmatch(s.page(theHeadmistress, path), -1) {
		values.Set(m[1], m[2])
	}
	return s.form(theHeadmistress, path, values.Encode()+"&"+fields, http.StatusSeeOther).Header.Get("Location")
}

func TestPrincipalNamesStandInsWithTheApproval(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.must(adminID, "POST /groups", `{"name":"X-3","kind":"class","teachers":[2]}`)
	s.must(theOtherTeacher, "POST /checkins", `{"type":"in"}`)
	s.must(teacherID, "POST /notes", `{"first":"2027-01-13","last":"2027-01-14","code":"sick"}`)
	path := html.UnescapeString(standInLink.FindStringSubmatch(s.page(theHeadmistress, "/people/2/days/"+jan13))[1])
	s.wantWords(theHeadmistress, path, "Who takes the roll for X-1?",
		"Lina Present 07:20 · teacher of X-2 Bayu Not seen yet · no class", "Approve and assign")

	second := s.chooseStandIn(path, "user_id=8")
	s.wantDayMarks(teacherID, jan13, "sick")
	s.wantRepairs(theSubstitute, ".x", jan12, jan13)
	s.wantWords(theHeadmistress, second, "Who takes the roll for X-3?", "no class · covering X-1", "Assign")
	last := s.chooseStandIn(second, "user_id=9")
	if !strings.HasPrefix(last, "/people/2/days/"+jan13+"?did=stand_in&") {
		t.Errorf("the last class leads to %s", last)
	}

	s.must(theHeadmistress, "PATCH /notes/1", `{"last":"2027-01-15"}`)
	s.wantWords(theHeadmistress, path, "Bayu Stand-in · 13", "only for: 15 Jan 2027.")

	s.must(theHeadmistress, "PATCH /notes/1", `{"state":"requested"}`)
	s.chooseStandIn(path, "alone=true")
	s.wantDayMarks(teacherID, jan13, "sick")
	s.wantRepairs(theSubstitute, ".", jan13)
}

func TestStandInsCoverOnlyTheDaysOfTheLeave(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.form(teacherID, "/history", tiles("excused", jan13, jan15), http.StatusSeeOther)
	path := html.UnescapeString(standInLink.FindStringSubmatch(s.page(theHeadmistress, "/people/2/days/"+jan13))[1])
	wantParts(t, s.page(theHeadmistress, path), `name="first" value="`+jan13, `name="last" value="`+jan13)

	second := s.chooseStandIn(path, "user_id=8")
	wantParts(t, s.page(theHeadmistress, second), `name="first" value="`+jan15, `name="last" value="`+jan15)
	last := s.chooseStandIn(second, "user_id=8")
	if !strings.HasPrefix(last, "/people/2/days/"+jan13+"?did=stand_in&") {
		t.Errorf("the last day leads to %s", last)
	}
}

func TestPrincipalNamesAndRemovesAStandInForAMissingTeacher(t *testing.T) {
	t.Parallel()
	const path = "/groups/1/stand-in?date=" + jan13
	s := newSmallSchool(t, false)
	s.want(s.get(theHeadmistress, path), http.StatusForbidden, "")

	s.node.setUp(t, settings.WiderPermissions.Put(true))
	s.form(theHeadmistress, path, "first="+jan13, http.StatusBadRequest)
	s.chooseStandIn(path, "user_id=8")
	s.wantRepairs(theSubstitute, ".x", jan12, jan13)
	s.form(theHeadmistress, "/groups/1/stand-in/delete", "delete=1", http.StatusForbidden)
	s.form(theHeadmistress, "/groups/1/stand-in/delete", "delete=2", http.StatusSeeOther)
	s.wantRepairs(theSubstitute, ".", jan13)
}

func TestClassPageOffersAStandInWithAGate(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	wantNone(t, s.page(teacherID, "/groups/1"), "/stand-in")
	wantNone(t, s.page(theHeadmistress, "/groups/3"), "/stand-in")

	link := standInLink.FindStringSubmatch(s.page(theHeadmistress, "/groups/1"))
	if link == nil {
		t.Fatal("the class page offers no stand-in")
	}
	wantParts(t, s.chooseStandIn(html.UnescapeString(link[1]), "user_id=8"), "/groups/1?did=stand_in")
	s.wantRepairs(theSubstitute, ".x", jan12, jan13)
}
