package http_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
)

// Days of the week of clocktest.Start.
const monday, tuesday, friday, sunday = "2026-11-23", "2026-11-24", "2026-11-27", "2026-11-29"

// Sessions of a day.
const (
	usualDay = `[{"start":"07:00","tolerance":10,"absent_from":"08:00","end":"14:15"}]`
	laterDay = `[{"start":"07:30","end":"14:15"}]`
	splitDay = `[{"start":"07:00","end":"12:00"},{"start":"13:00","end":"17:00","opens":-45}]`
)

// weekFrom returns the fields of a version whose Monday has the sessions. Friday ends at 11:00, and Sunday is free.
func weekFrom(since, sessions string) string {
	return fmt.Sprintf(`"since":%q,"week":[%s,%[3]s,%[3]s,%[3]s,[{"start":"07:00","end":"11:00"}],[{"start":"07:00","end":"12:30"}],[]]`,
		since, sessions, usualDay)
}

// school is a world with a gate, whose classes and schedule 1 exist since 1 November. Its clock stands still.
type school struct{ *world }

func newSchool(t *testing.T, options ...func(*httpapi.Config)) school {
	t.Helper()
	s := school{newWorld(t, options...)}
	s.clock.Freeze()
	for user := range emails {
		s.token[user] = signToken(bytes.Repeat([]byte{7}, 32), uint64(user), 0, 0, s.clock.Now().AddDate(0, 0, 29))
	}
	s.token[deviceID] = "hd1.gate"
	hash := sha256.Sum256([]byte(s.token[deviceID]))
	s.node.setUp(t, attendance.PutToken{Name: "gate", Hash: hash[:]})
	s.must(adminID, "POST /groups/1/join", `{"users":[3,4],"since":"2026-11-01"}`)
	s.must(adminID, "POST /groups/2/join", `{"users":[5],"since":"2026-11-01"}`)
	s.must(adminID, "POST /schedules", `{"name":"Reguler",`+weekFrom("2026-11-01", usualDay)+`}`)
	s.must(adminID, "POST /assignments", `{"to":"site","schedule_id":1,"since":"2026-11-01"}`)
	return s
}

// send sends a request such as "POST /notes".
func (s school) send(who int, request, body string, header ...string) reply {
	s.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	return s.do(who, method, "/api/v1"+path, body, header...)
}

// must sends a request that has to succeed.
func (s school) must(who int, request, body string, header ...string) reply {
	s.t.Helper()
	r := s.send(who, request, body, header...)
	if r.StatusCode/100 != 2 {
		s.t.Fatalf("%s %s: %s", request, body, r.body)
	}
	return r
}

// local returns a time in Jakarta; the seconds are optional.
func local(day, clock string) string { return day + "T" + (clock + ":00")[:8] + "+07:00" }

func (s school) setClock(day, clock string) {
	s.t.Helper()
	at, err := time.Parse(time.RFC3339, local(day, clock))
	if err != nil {
		s.t.Fatal(err)
	}
	s.clock.Set(at)
}

// offline returns a check-in of Ani that was stored at a time.
func offline(kind, day, clock string) string {
	return fmt.Sprintf(`{"user_id":3,"type":%q,"offline":true,"client_time":%q}`, kind, local(day, clock))
}

// dayMarks returns the marks of a query, such as "present/late 20 corrected, absent". It omits two frequent flags.
func (s school) dayMarks(query string) string {
	s.t.Helper()
	var page struct {
		Items []struct {
			Sessions []struct {
				Code  string
				Late  int `json:"late_minutes"`
				Early int `json:"left_early_minutes"`
				Flags []string
			}
		}
	}
	if err := json.Unmarshal(s.must(adminID, "GET /days?"+query, "").body, &page); err != nil {
		s.t.Fatal(err)
	}
	var days []string
	for _, day := range page.Items {
		var marks []string
		for _, m := range day.Sessions {
			marks = append(marks, strings.TrimSpace(fmt.Sprintln(m.Code, m.Late, -m.Early, strings.Join(m.Flags, " "))))
		}
		days = append(days, strings.Join(marks, "/"))
	}
	return strings.NewReplacer(" 0", "", " offline", "", " no_check_out", "").Replace(strings.Join(days, ", "))
}

// The results of the method dayMarks for "?" (not taken). An absence is not taken in a class without punctual check-ins
// and without a roll call.
const (
	unknown     = "unknown"
	bothUnknown = unknown + "/" + unknown
)

// callRolls stores a roll call without attendance codes for each session of some days, so that the absences of a class
// are A.
func (s school) callRolls(class uint64, first, last string, missing ...uint64) {
	s.t.Helper()
	since, errFirst := attendance.ParseDay(first)
	through, errLast := attendance.ParseDay(last)
	if err := errors.Join(errFirst, errLast); err != nil {
		s.t.Fatal(err)
	}

	var calls []attendance.Body
	for day := since; day <= through; day++ {
		for session := uint8(1); session <= attendance.MaxSessions; session++ {
			call := attendance.RollCall{GroupID: class, Day: day, Session: session, Missing: missing}
			calls = append(calls, attendance.PutFact{Content: call})
		}
	}
	s.node.setUpAll(s.t, calls...)
}

// letGateWork delivers Budi's punctual card of Monday, so that Ani has A without one.
func (s school) letGateWork() {
	s.t.Helper()
	const card = `{"user_id":4,"type":"in","offline":true,"client_time":%q}`
	s.must(deviceID, "POST /checkins", fmt.Sprintf(card, local(monday, "06:50")))
}

// wantAni checks Ani's attendance codes on a day, which further parameters may follow.
func (s school) wantAni(day, want string) {
	s.t.Helper()
	if got := s.dayMarks("user_id=3&date=" + day); got != want {
		s.t.Errorf("%s: %q, want %q", day, got, want)
	}
}

// step is one line of a scenario.
type step func(school)

func gate(kind, day, clock string) step {
	return func(s school) { s.must(deviceID, "POST /checkins", offline(kind, day, clock)) }
}

func enter(request, body string) step { return func(s school) { s.must(adminID, request, body) } }
func expect(day, want string) step    { return func(s school) { s.wantAni(day, want) } }

func hoursOn(day, sessions string) step {
	return enter("POST /special-days", fmt.Sprintf(`{"name":"Khusus","first":%q,"kind":"hours","sessions":%s}`, day, sessions))
}

func correct(fields string) step {
	return enter("POST /corrections", `{"user_id":3,"date":"2026-11-23","reason":"kartu",`+fields+`}`)
}

func TestAttendanceCodeScenarios(t *testing.T) {
	t.Parallel()
	in := func(clock string) step { return gate("in", monday, clock) }
	is := func(want string) step { return expect(monday, want) }
	asOf := func(clock, want string) step { return expect(monday+"&as_of="+local(monday, clock), want) }
	for name, steps := range map[string][]step{
		"07:10:59 is present":       {in("07:10:59"), is("present")},
		"07:11 is late by 11":       {in("07:11"), is("late 11")},
		"before the first window":   {in("05:25"), is("present")},
		"the evening is no arrival": {in("19:00"), is(unknown)},
		"not yet, absent, then late": {
			school.letGateWork, asOf("07:59:59", "not_yet"), asOf("08:00", "absent"),
			in("09:05"), asOf("07:00", "late 125"),
		},
		"out 11:00 on Friday and on Monday": {
			gate("in", friday, "06:50"), gate("out", friday, "11:00"), expect(friday, "present"),
			in("06:50"), gate("out", monday, "11:00"), is("present -195 left_early"),
		},
		"start moved afterwards from that Monday": {
			enter("POST /corrections", `{"user_id":3,"date":"2026-11-16","in":"07:25","reason":"kartu"}`), in("07:25"), is("late 25"),
			enter("PATCH /schedules/1", `{`+weekFrom(monday, laterDay)+`}`), is("present"), expect("2026-11-16", "late 25 corrected"),
			enter("DELETE /schedules/1/versions/"+monday, ""), is("late 25"),
		},
		"night shift, then an afternoon": {
			hoursOn(monday, `[{"start":"18:00","end":"31:00"}]`), hoursOn(tuesday, `[{"start":"14:00","end":"20:00"}]`),
			in("18:00"), gate("out", tuesday, "06:00"), is("present -60 left_early"),
			gate("out", tuesday, "07:10"), gate("in", tuesday, "13:55"), is("present"), expect(tuesday, "present"),
		},
		"two sessions": {
			hoursOn(monday, splitDay), in("06:55"), is("present/" + unknown), in("13:20"), is("present/late 20"),
		},
		"flood, with a tolerance of 45": {
			in("07:46"), hoursOn(monday, `[{"start":"07:00","tolerance":45,"end":"14:15"}]`), is("late 46"),
			func(s school) {
				s.want(s.send(deviceID, "POST /checkins", offline("in", monday, "07:45")), http.StatusConflict, "")
			},
			is("present"), in("07:25"), is("present"),
		},
		"note approved after the absence was shown": {
			school.letGateWork,
			enter("POST /notes", `{"user_id":3,"first":"2026-11-23","last":"2026-11-29","code":"sick","state":"requested"}`), is("absent"),
			enter("PATCH /notes/1", `{"state":"approved"}`), is("sick"), expect(sunday, "no_school"),
			gate("in", tuesday, "06:58"), expect(tuesday, "present came_although_excused"),
		},
		"a group's holiday comes before later hours for all": {
			enter("POST /special-days", `{"name":"Ujian","first":"2026-11-23","kind":"off","groups":[1]}`),
			hoursOn(monday, splitDay), is("no_school"),
			enter("PATCH /special-days/1", `{"groups":[2]}`), is(bothUnknown),
		},
		"person before group before site": {
			enter("POST /schedules", `{"name":"Siang",`+weekFrom(monday, laterDay)+`}`), in("07:25"),
			enter("POST /assignments", `{"user_id":3,"schedule_id":1,"since":"2026-11-01"}`),
			enter("POST /assignments", `{"group_id":1,"schedule_id":2,"since":"2026-11-02"}`), is("late 25"),
			enter("PATCH /assignments/2", `{"until":"2026-11-23"}`), is("present"),
		},
		"no letter without a group": {expect("2026-10-31", ""), expect("2026-11-02", unknown)},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.setClock(sunday, "12:00")
			for _, step := range steps {
				step(s)
			}
		})
	}
}

func TestDaysHaveTimesAndTheNextChange(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	gate("in", monday, "06:55")(s)
	gate("in", "2026-11-22", "09:00")(s)
	r := s.must(teacherID, "GET /days", "")
	wantParts(t, string(r.body), `{"items":[{"user_id":3,"date":"2026-11-23","sessions":[{"code":"present","late_minutes":0,`+
		`"left_early_minutes":0,"flags":["offline"],"arrived_at":"2026-11-22T23:55:00.000Z","left_at":null}],"next_change_at":null},`)
	if r.doc["next_change_at"] != "2026-11-23T01:00:00.000Z" {
		t.Errorf("before 08:00: %s", r.body)
	}
	s.setClock(monday, "18:16")
	if r := s.must(teacherID, "GET /days", ""); r.doc["next_change_at"] != nil || !bytes.Contains(r.body, []byte("no_check_out")) {
		t.Errorf("in the evening: %s", r.body)
	}
	wantParts(t, string(s.must(aniID, "GET /days?date=2026-11-22", "").body), "no_school", "2026-11-22T02:00:00.000Z")
}

func TestPupilWhoMovesHasDaysInBothClasses(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "PATCH /schedules/1", `{"since":"2026-11-01","week":[`+strings.Repeat(usualDay+",", 5)+`[],[]]}`)
	s.must(adminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-16"}`)
	s.setClock("2026-12-01", "07:00")
	for group, want := range map[string]int{"1": 10, "2": 11} {
		got := s.dayMarks("from=2026-11-01&to=2026-11-30&user_id=3&group_id=" + group)
		if strings.Count(got, unknown) != want {
			t.Errorf("class %s: %s", group, got)
		}
	}
	s.must(teacherID, "GET /days?group_id=1&user_id=3&date=2026-11-13", "")
	s.want(s.send(teacherID, "GET /days?group_id=2", ""), http.StatusForbidden, "forbidden")
	s.want(s.send(teacherID, "GET /days?user_id=3", ""), http.StatusForbidden, "forbidden")
	s.want(s.send(budiID, "GET /days?group_id=1", ""), http.StatusForbidden, "forbidden")
}

func TestPagesOfDaysAddUp(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for who, query := range map[int]string{adminID: "", teacherID: "&group_id=1", aniID: ""} {
		request := "GET /days?from=2026-10-30&to=2026-11-03" + query
		var got []any
		cursor, more := "", true
		for i := 0; more && i < 9; i++ {
			r := s.must(who, request+"&limit=2&cursor="+cursor, "")
			got = append(got, r.doc["items"].([]any)...)
			cursor, more = r.doc["next_cursor"].(string)
		}
		if want := s.must(who, request, "").doc["items"]; len(got) < 3 || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("user %d: %v, want %v", who, got, want)
		}
	}
	for query, status := range map[string]int{"from=2025-01-01": 400, "as_of=7": 400, "user_id=99": 404, "group_id=9": 404} {
		s.want(s.send(adminID, "GET /days?"+query, ""), status, "")
	}
}

func TestDeactivatedDaysHaveNoAttendanceCode(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, change := range [][3]string{
		{tuesday, "DELETE /users/3"}, {"2026-11-25", "DELETE /users/3/sessions"}, {"2026-11-26", "PATCH /users/3", `{"active":true}`},
		{friday, "DELETE /users/3"}, {sunday, "POST /users/3/erase"},
	} {
		s.setClock(change[0], "12:00")
		s.must(adminID, change[1], change[2])
	}
	const twice = unknown + ", " + unknown
	if got := s.dayMarks("user_id=3&from=" + monday + "&to=" + friday); got != twice+", , "+twice {
		t.Errorf("Monday to Friday: %q", got)
	}
}

func TestBufferedCheckInsAreDecidedAtTheirOwnTime(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "13:30")
	for _, c := range []struct {
		day, clock string
		status     int
		want       string
	}{
		{monday, "06:55", 201, `"timestamp":"2026-11-22T23:55:00.000Z"`},
		{monday, "12:55", 201, `"claim_trusted":true`},
		{monday, "06:59:59", 409, `"delta_ms":299000`},
		{monday, "13:31", 201, `"timestamp":"2026-11-23T06:30:00.000Z"`},
		{monday, "13:36", 202, "clock_suspect"},
		{"2026-11-16", "06:55", 202, "too_old"},
	} {
		r := s.send(deviceID, "POST /checkins", offline("in", c.day, c.clock))
		s.want(r, c.status, "")
		wantParts(t, string(r.body), c.want)
	}
	if got := ids(s.must(adminID, "GET /reviews?all=true", ""), "waits_for"); fmt.Sprint(got) != "[tap tap]" {
		t.Errorf("reviews: %v", got)
	}
}

func TestClaimNeedsAPersonOnlyIfItWouldChangeAnAttendanceCode(t *testing.T) {
	t.Parallel()
	const pending = "unknown claim_pending"
	for name, c := range map[string]struct {
		claimed, delivered       string
		then                     step
		open, accepted, rejected string
	}{
		"offline for five seconds": {"07:05", "07:05:05", nil, "present", "present", unknown},
		"late either way":          {"07:20", "07:40", nil, "late 20", "late 20", unknown},
		"delivery is no arrival":   {"06:55", "12:55", nil, pending, "present", unknown},
		"the gate says late":       {"06:55", "12:55", gate("in", monday, "07:40"), "late 40 claim_pending", "present", "late 40"},
		"the gate says later":      {"07:20", "12:55", gate("in", monday, "07:40"), "late 40", "late 20", "late 40"},
		"start moved afterwards":   {"06:55", "07:35", hoursOn(monday, laterDay), "present", "present", unknown},
		"delivered for session 2": {
			"06:55", "12:55", hoursOn(monday, splitDay), pending + "/" + unknown, "present/" + unknown, bothUnknown,
		},
	} {
		for decision, want := range map[string]string{"accept": c.accepted, "reject": c.rejected} {
			t.Run(name+", "+decision, func(t *testing.T) {
				s := newSchool(t)
				s.setClock(monday, c.delivered)
				claim := s.must(aniID, "POST /checkins", offline("in", monday, c.claimed))
				if claim.doc["reason"] != "offline_claim" || claim.doc["attendance"] != nil {
					t.Fatalf("response: %s", claim.body)
				}
				s.setClock(monday, "15:00")
				if c.then != nil {
					c.then(s)
				}
				s.wantAni(monday, c.open)
				s.wantPage(s.get(aniID, "/today"), http.StatusOK, strings.ReplaceAll(c.claimed, ":", "."), "tanpa sinyal")
				if got := ids(s.must(adminID, "GET /reviews", ""), "seq"); len(got) != strings.Count(c.open, "claim_pending") {
					t.Errorf("reviews: %v", got)
				}
				s.must(adminID, fmt.Sprint("POST /reviews/", claim.doc["seq"]), `{"decision":"`+decision+`"}`)
				s.wantAni(monday, want)
				if got := ids(s.must(adminID, "GET /reviews?all=true", ""), "seq"); len(got) != 0 {
					t.Errorf("still open: %v", got)
				}
			})
		}
	}
}

func TestClaimWithoutAnAttendanceCodeNeedsAnotherPerson(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	seq := s.must(adminID, "POST /checkins", `{"type":"in","offline":true,"client_time":"2026-11-23T06:57:00+07:00"}`).doc["seq"]
	s.wantPage(s.get(adminID, "/reviews"), http.StatusOK, "Terima jam HP", "06.57.00")
	s.want(s.send(adminID, fmt.Sprint("POST /reviews/", seq), `{"decision":"accept"}`), http.StatusForbidden, "own_case")
}

func TestClaimOfLevel5ForAnEarlierDayCountsAtItsReceipt(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "06:50")
	seq := s.checkInAtLevel5(aniID, key1, offline("in", monday, "06:55")).doc["seq"]
	s.must(adminID, fmt.Sprint("POST /reviews/", seq), `{"decision":"accept"}`)
	s.wantAni(monday, unknown)
	if got := s.dayMarks("user_id=3&from=" + monday); got != unknown+", present" {
		t.Errorf("both days: %s", got)
	}
}

func TestOwnListsOmitAClaimThatRepeatsARecord(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	gate("in", monday, "06:40")(s)
	s.must(aniID, "POST /checkins", offline("in", monday, "06:44"))
	s.must(aniID, "POST /checkins", offline("out", monday, "06:42"))
	for _, path := range []string{"/today", "/history"} {
		wantAbsent(t, s.wantPage(s.get(aniID, path), http.StatusOK, "06.40", "06.42"), "06.44")
	}
}
