package http_test

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestAttendanceCodeScenarios(t *testing.T) {
	t.Parallel()
	in := func(clock string) world.Step { return world.Gate("in", world.Monday, clock) }
	is := func(want string) world.Step { return world.Expect(world.Monday, want) }
	asOf := func(clock, want string) world.Step {
		return world.Expect(world.Monday+"&as_of="+world.Local(world.Monday, clock), want)
	}
	for name, steps := range map[string][]world.Step{
		"07:10:59 is present":       {in("07:10:59"), is("present")},
		"07:11 is late by 11":       {in("07:11"), is("late 11")},
		"before the first window":   {in("05:25"), is("present")},
		"the evening is no arrival": {in("19:00"), is(world.Unknown)},
		"not yet, absent, then late": {
			world.School.LetGateWork, asOf("07:59:59", "not_yet"), asOf("08:00", "absent"),
			in("09:05"), asOf("07:00", "late 125"),
		},
		"out 11:00 on Friday and on Monday": {
			world.Gate("in", world.Friday, "06:50"), world.Gate("out", world.Friday, "11:00"),
			world.Expect(world.Friday, "present"),
			in("06:50"), world.Gate("out", world.Monday, "11:00"), is("present -195 left_early"),
		},
		"start moved afterwards from that Monday": {
			world.Enter("POST /corrections", `{"user_id":3,"date":"2026-11-16","in":"07:25","reason":"kartu"}`), in("07:25"), is("late 25"),
			world.Enter("PATCH /schedules/1", `{`+world.WeekFrom(world.Monday, world.LaterDay)+`}`), is("present"), world.Expect("2026-11-16", "late 25 corrected"),
			world.Enter("DELETE /schedules/1/versions/"+world.Monday, ""), is("late 25"),
		},
		"night shift, then an afternoon": {
			world.HoursOn(world.Monday, `[{"start":"18:00","end":"31:00"}]`),
			world.HoursOn(world.Tuesday, `[{"start":"14:00","end":"20:00"}]`),
			in("18:00"), world.Gate("out", world.Tuesday, "06:00"), is("present -60 left_early"),
			world.Gate("out", world.Tuesday, "07:10"), world.Gate("in", world.Tuesday, "13:55"), is("present"),
			world.Expect(world.Tuesday, "present"),
		},
		"two sessions": {
			world.HoursOn(world.Monday, world.SplitDay), in("06:55"), is("present/" + world.Unknown), in("13:20"),
			is("present/late 20"),
		},
		"flood, with a tolerance of 45": {
			in("07:46"), world.HoursOn(world.Monday, `[{"start":"07:00","tolerance":45,"end":"14:15"}]`), is("late 46"),
			func(s world.School) {
				s.Want(s.Send(world.DeviceID, "POST /checkins", world.Offline("in", world.Monday, "07:45")),
					http.StatusConflict, "")
			},
			is("present"), in("07:25"), is("present"),
		},
		"note approved after the absence was shown": {
			world.School.LetGateWork,
			world.Enter("POST /notes", `{"user_id":3,"first":"2026-11-23","last":"2026-11-29","code":"sick","state":"requested"}`), is("absent"),
			world.Enter("PATCH /notes/1", `{"state":"approved"}`), is("sick"), world.Expect(world.Sunday, "no_school"),
			world.Gate("in", world.Tuesday, "06:58"), world.Expect(world.Tuesday, "present came_although_excused"),
		},
		"a group's holiday comes before later hours for all": {
			world.Enter("POST /special-days", `{"name":"Ujian","first":"2026-11-23","kind":"off","groups":[1]}`),
			world.HoursOn(world.Monday, world.SplitDay), is("no_school"),
			world.Enter("PATCH /special-days/1", `{"groups":[2]}`), is(world.BothUnknown),
		},
		"person before group before site": {
			world.Enter("POST /schedules", `{"name":"Siang",`+world.WeekFrom(world.Monday, world.LaterDay)+`}`),
			in("07:25"),
			world.Enter("POST /assignments", `{"user_id":3,"schedule_id":1,"since":"2026-11-01"}`),
			world.Enter("POST /assignments", `{"group_id":1,"schedule_id":2,"since":"2026-11-02"}`), is("late 25"),
			world.Enter("PATCH /assignments/2", `{"until":"2026-11-23"}`), is("present"),
		},
		"no letter without a group": {world.Expect("2026-10-31", ""), world.Expect("2026-11-02", world.Unknown)},
	} {
		t.Run(name, func(t *testing.T) {
			s := world.NewSchool(t)
			s.SetClock(world.Sunday, "12:00")
			for _, step := range steps {
				step(s)
			}
		})
	}
}

func TestDaysHaveTimesAndTheNextChange(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.Gate("in", world.Monday, "06:55")(s)
	world.Gate("in", "2026-11-22", "09:00")(s)
	r := s.Must(world.TeacherID, "GET /days", "")
	world.WantParts(t, string(r.Bytes),
		`{"items":[{"user_id":3,"date":"2026-11-23","sessions":[{"code":"present","late_minutes":0,`+
			`"left_early_minutes":0,"flags":["offline"],"arrived_at":"2026-11-22T23:55:00.000Z","left_at":null}],"next_change_at":null},`)
	if r.Doc["next_change_at"] != "2026-11-23T01:00:00.000Z" {
		t.Errorf("before 08:00: %s", r.Bytes)
	}
	s.SetClock(world.Monday, "18:16")
	if r := s.Must(world.TeacherID, "GET /days", ""); r.Doc["next_change_at"] != nil ||
		!bytes.Contains(r.Bytes, []byte("no_check_out")) {
		t.Errorf("in the evening: %s", r.Bytes)
	}
	world.WantParts(t, string(s.Must(world.AniID, "GET /days?date=2026-11-22", "").Bytes), "no_school",
		"2026-11-22T02:00:00.000Z")
}

func TestPupilWhoMovesHasDaysInBothClasses(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PATCH /schedules/1",
		`{"since":"2026-11-01","week":[`+strings.Repeat(world.UsualDay+",", 5)+`[],[]]}`)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-16"}`)
	s.SetClock("2026-12-01", "07:00")
	for group, want := range map[string]int{"1": 10, "2": 11} {
		got := s.DayMarks("from=2026-11-01&to=2026-11-30&user_id=3&group_id=" + group)
		if strings.Count(got, world.Unknown) != want {
			t.Errorf("class %s: %s", group, got)
		}
	}
	s.Must(world.TeacherID, "GET /days?group_id=1&user_id=3&date=2026-11-13", "")
	s.Want(s.Send(world.TeacherID, "GET /days?group_id=2", ""), http.StatusForbidden, "forbidden")
	s.Want(s.Send(world.TeacherID, "GET /days?user_id=3", ""), http.StatusForbidden, "forbidden")
	s.Want(s.Send(world.BudiID, "GET /days?group_id=1", ""), http.StatusForbidden, "forbidden")
}

func TestPagesOfDaysAddUp(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for who, query := range map[int]string{world.AdminID: "", world.TeacherID: "&group_id=1", world.AniID: ""} {
		request := "GET /days?from=2026-10-30&to=2026-11-03" + query
		var got []any
		cursor, more := "", true
		for i := 0; more && i < 9; i++ {
			r := s.Must(who, request+"&limit=2&cursor="+cursor, "")
			got = append(got, r.Doc["items"].([]any)...)
			cursor, more = r.Doc["next_cursor"].(string)
		}
		if want := s.Must(who, request, "").Doc["items"]; len(got) < 3 || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("user %d: %v, want %v", who, got, want)
		}
	}
	for query, status := range map[string]int{"from=2025-01-01": 400, "as_of=7": 400, "user_id=99": 404, "group_id=9": 404} {
		s.Want(s.Send(world.AdminID, "GET /days?"+query, ""), status, "")
	}
}

func TestDeactivatedDaysHaveNoAttendanceCode(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, change := range [][3]string{
		{world.Tuesday, "DELETE /users/3"}, {"2026-11-25", "DELETE /users/3/sessions"}, {"2026-11-26", "PATCH /users/3", `{"active":true}`},
		{world.Friday, "DELETE /users/3"}, {world.Sunday, "POST /users/3/erase"},
	} {
		s.SetClock(change[0], "12:00")
		s.Must(world.AdminID, change[1], change[2])
	}
	const twice = world.Unknown + ", " + world.Unknown
	if got := s.DayMarks("user_id=3&from=" + world.Monday + "&to=" + world.Friday); got != twice+", , "+twice {
		t.Errorf("Monday to Friday: %q", got)
	}
}

func TestBufferedCheckInsAreDecidedAtTheirOwnTime(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "13:30")
	for _, c := range []struct {
		day, clock string
		status     int
		want       string
	}{
		{world.Monday, "06:55", 201, `"timestamp":"2026-11-22T23:55:00.000Z"`},
		{world.Monday, "12:55", 201, `"claim_trusted":true`},
		{world.Monday, "06:59:59", 409, `"delta_ms":299000`},
		{world.Monday, "13:31", 201, `"timestamp":"2026-11-23T06:30:00.000Z"`},
		{world.Monday, "13:36", 202, "clock_suspect"},
		{"2026-11-16", "06:55", 202, "too_old"},
	} {
		r := s.Send(world.DeviceID, "POST /checkins", world.Offline("in", c.day, c.clock))
		s.Want(r, c.status, "")
		world.WantParts(t, string(r.Bytes), c.want)
	}
	if got := world.IDs(s.Must(world.AdminID, "GET /reviews?all=true", ""),
		"waits_for"); fmt.Sprint(got) != "[tap tap]" {
		t.Errorf("reviews: %v", got)
	}
}

func TestClaimNeedsAPersonOnlyIfItWouldChangeAnAttendanceCode(t *testing.T) {
	t.Parallel()
	const pending = "unknown claim_pending"
	for name, c := range map[string]struct {
		claimed, delivered       string
		then                     world.Step
		open, accepted, rejected string
	}{
		"offline for five seconds": {"07:05", "07:05:05", nil, "present", "present", world.Unknown},
		"late either way":          {"07:20", "07:40", nil, "late 20", "late 20", world.Unknown},
		"delivery is no arrival":   {"06:55", "12:55", nil, pending, "present", world.Unknown},
		"the gate says late":       {"06:55", "12:55", world.Gate("in", world.Monday, "07:40"), "late 40 claim_pending", "present", "late 40"},
		"the gate says later": {
			"07:20", "12:55", world.Gate("in", world.Monday, "07:40"), "late 40", "late 20", "late 40",
		},
		"start moved afterwards": {
			"06:55", "07:35", world.HoursOn(world.Monday, world.LaterDay), "present", "present", world.Unknown,
		},
		"delivered for session 2": {
			"06:55", "12:55", world.HoursOn(world.Monday, world.SplitDay), pending + "/" + world.Unknown,
			"present/" + world.Unknown, world.BothUnknown,
		},
	} {
		for decision, want := range map[string]string{"accept": c.accepted, "reject": c.rejected} {
			t.Run(name+", "+decision, func(t *testing.T) {
				s := world.NewSchool(t)
				s.SetClock(world.Monday, c.delivered)
				claim := s.Must(world.AniID, "POST /checkins", world.Offline("in", world.Monday, c.claimed))
				if claim.Doc["reason"] != "offline_claim" || claim.Doc["attendance"] != nil {
					t.Fatalf("response: %s", claim.Bytes)
				}
				s.SetClock(world.Monday, "15:00")
				if c.then != nil {
					c.then(s)
				}
				s.WantAni(world.Monday, c.open)
				s.WantPage(s.Get(world.AniID, "/today"), http.StatusOK, strings.ReplaceAll(c.claimed, ":", "."), "tanpa sinyal")
				if got := world.IDs(s.Must(world.AdminID, "GET /reviews", ""), "seq"); len(got) != strings.Count(c.open, "claim_pending") {
					t.Errorf("reviews: %v", got)
				}
				s.Must(world.AdminID, fmt.Sprint("POST /reviews/", claim.Doc["seq"]), `{"decision":"`+decision+`"}`)
				s.WantAni(world.Monday, want)
				if got := world.IDs(s.Must(world.AdminID, "GET /reviews?all=true", ""), "seq"); len(got) != 0 {
					t.Errorf("still open: %v", got)
				}
			})
		}
	}
}

func TestClaimWithoutAnAttendanceCodeNeedsAnotherPerson(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	seq := s.Must(world.AdminID, "POST /checkins", `{"type":"in","offline":true,"client_time":"2026-11-23T06:57:00+07:00"}`).Doc["seq"]
	s.WantPage(s.Get(world.AdminID, "/reviews"), http.StatusOK, "Terima jam HP", "06.57.00")
	s.Want(s.Send(world.AdminID, fmt.Sprint("POST /reviews/", seq), `{"decision":"accept"}`), http.StatusForbidden, "own_case")
}

func TestClaimOfLevel5ForAnEarlierDayCountsAtItsReceipt(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "06:50")
	seq := s.CheckInAtLevel5(world.AniID, world.Key1, world.Offline("in", world.Monday, "06:55")).Doc["seq"]
	s.Must(world.AdminID, fmt.Sprint("POST /reviews/", seq), `{"decision":"accept"}`)
	s.WantAni(world.Monday, world.Unknown)
	if got := s.DayMarks("user_id=3&from=" + world.Monday); got != world.Unknown+", present" {
		t.Errorf("both days: %s", got)
	}
}

func TestOwnListsOmitAClaimThatRepeatsARecord(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.Gate("in", world.Monday, "06:40")(s)
	s.Must(world.AniID, "POST /checkins", world.Offline("in", world.Monday, "06:44"))
	s.Must(world.AniID, "POST /checkins", world.Offline("out", world.Monday, "06:42"))
	for _, path := range []string{"/today", "/history"} {
		world.WantAbsent(t, s.WantPage(s.Get(world.AniID, path), http.StatusOK, "06.40", "06.42"), "06.44")
	}
}
