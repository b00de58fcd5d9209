package http_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const nightHours = `[{"start":"22:00","end":"06:00"}]`

// newNightSchool returns a school at 00:30 on Tuesday. X-1 has nights, and Ani has been there since 21:55. Citra's
// class has days.
func newNightSchool(t *testing.T, before ...func(school)) school {
	t.Helper()
	s := newSchool(t)
	week := fmt.Sprintf(`[%s,%[1]s,%[1]s,[],[],[],[]]`, nightHours)
	s.must(adminID, "POST /schedules", `{"name":"Malam","since":"2026-11-23","week":`+week+`}`)
	s.must(adminID, "POST /assignments", `{"to":"group","group_id":1,"schedule_id":2,"since":"2026-11-23"}`)
	s.checkInAt("06:55", citraID, "in")
	s.checkInAt("21:55", aniID, "in")
	for _, f := range before {
		f(s)
	}
	s.setClock(tuesday, "00:30")
	return s
}

// wantNights checks the attendance codes of a user in Monday's night and in the next one.
func (s school) wantNights(user int, want string) {
	s.t.Helper()
	if got := s.dayMarks(fmt.Sprintf("user_id=%d&from=%s&to=%s", user, monday, tuesday)); got != want {
		s.t.Errorf("user %d has %s, want %s", user, got, want)
	}
}

func TestPagesShowTheRunningNightBesideTheNewDay(t *testing.T) {
	t.Parallel()
	s := newNightSchool(t, func(s school) {
		s.must(adminID, "POST /roll-calls",
			`{"group_id":1,"date":"2026-11-20","marks":[{"user_id":3,"code":"present"}],"missing":[4]}`)
	})
	const night = "Session of Monday, 23 November 2026, 22:00–06:00"
	s.wantRows(teacherID, "/groups/1",
		"person-4: Budi absent last time A S I", "person-3: Ani Present 21:55 · gate H")
	s.wantRows(adminID, "/groups/2?show=all", "person-5: Citra Due later – S I")
	wantParts(t, wordsOf(s.page(teacherID, "/groups/1")), night)
	wantParts(t, wordsOf(s.page(adminID, "/dashboard")),
		"1 of 2 pupils came", night+" : X-1", "Ani 21:55:00")
	wantParts(t, wordsOf(s.page(adminID, "/desk")), "1 on time 1 absent 1 due later", night)
	wantParts(t, wordsOf(s.page(aniID, "/today")), "H Present 21:55 22:00–06:00")
	if got := s.dayMarks(""); got != "present, absent, not_yet" {
		t.Errorf("days without a date: %s", got)
	}

	wall := s.signedIn(aniID)
	postPage(s.world, wall, "/wall", url.Values{"code": {s.newDisplay("[1]")}})
	for _, step := range []struct{ at, want string }{{"00:30", "50 %"}, {"05:50", "Pulang 06.00"}} {
		s.setClock(tuesday, step.at)
		_, page := getPage(s.world, wall, "/wall/counts")
		wantParts(t, wordsOf(page), "1 dari 2", step.want)
	}
	wantParts(t, s.page(aniID, "/"), `data-first="out"`)

	s.setClock(tuesday, "10:01")
	wantAbsent(t, s.page(teacherID, "/groups/1"), "21:55", texttest.Phrase(t, "night.session", "Session of"))
}

func TestNightOfTheLastDayTakesItsCheckOut(t *testing.T) {
	t.Parallel()
	s := newNightSchool(t, func(s school) {
		s.giveCard(aniID, aniCard)
		s.node.setUp(t, attendance.PutUser{UserID: aniID, LastDay: new(weekStart)})
		never := attendance.DayRange{Since: weekStart + 1, Until: weekStart + 1}
		s.node.setUp(t, attendance.Join{GroupID: 1, Users: []uint64{aniID}, DayRange: never})
	})
	s.pairKiosk()
	s.setClock(tuesday, "06:50") // By the school's hours, this would be an arrival.
	wantParts(t, string(s.do(kioskID, "POST", "/kiosk/cards", `{"card":"`+aniCard+`"}`).body), `"out"`)
	wantParts(t, string(s.must(adminID, "GET /days?user_id=3&date="+monday, "").body),
		`"code":"present"`, `"left_at":"2026-11-23T23:50:00.000Z"`)

	s.setClock(tuesday, "10:01")
	wantParts(t, string(s.send(deviceID, "POST /checkins", `{"user_id":3,"type":"out"}`).body), "inactive_user")
}

func TestCountersKeepThePeopleOfTheNight(t *testing.T) {
	t.Parallel()
	s := newNightSchool(t)
	want := func(who int, people string) {
		t.Helper()
		wantParts(t, string(s.must(who, "GET /stats/today", "").body), `"people":`+people)
	}
	want(adminID, `{"arrived":1,"left":0,"present":1}`)
	want(aniID, `{"arrived":1,"left":0,"present":1}`)
	want(citraID, `{"arrived":0,"left":0,"present":0}`)
	s.setClock(tuesday, "06:02")
	s.must(deviceID, "POST /checkins", `{"user_id":3,"type":"out"}`)
	s.must(deviceID, "POST /checkins", `{"user_id":5,"type":"in"}`)
	want(adminID, `{"arrived":2,"left":1,"present":1}`)
	s.setClock(tuesday, "10:01")
	want(adminID, `{"arrived":1,"left":0,"present":1}`)
}

func TestArrivalAfterMidnightIsLateForTheRunningNight(t *testing.T) {
	t.Parallel()
	s := newNightSchool(t)
	r := s.do(budiID, "POST", "/check-in", "type=in&key="+key1, "Content-Type", formMedia, "Accept-Language", "en")
	wantParts(t, wordsOf(string(r.body)), "150 min late")
	s.pairKiosk()
	s.giveCard(budiID, aniCard)
	card := s.do(kioskID, "POST", "/kiosk/cards", `{"type":"in","card":"`+aniCard+`"}`)
	wantParts(t, string(card.body), `"look":"late"`, `"late":150`)
	wantParts(t, s.page(adminID, "/desk"), `href="/people/4/days/`+monday+`/slip?return=`)
	wantParts(t, s.page(teacherID, "/people/4/days/"+monday), "/people/4/check-in")
	wantAbsent(t, s.page(teacherID, "/people/4/days/"+tuesday), "/people/4/check-in")
}

func TestButtonsActOnTheRunningNight(t *testing.T) {
	t.Parallel()
	s := newNightSchool(t, func(s school) { s.press(teacherID, "/groups/1", "excused") })
	s.press(teacherID, "/groups/1", "withdrawn") // what was entered before midnight
	s.press(teacherID, "/groups/1", "sick")
	s.wantNights(budiID, "sick, not_yet")
}

func TestRollCallActsOnTheSessionThatItShowed(t *testing.T) {
	t.Parallel()
	s := newNightSchool(t)
	wantParts(t, s.page(teacherID, "/groups/1/roll-call"),
		`name="date" value="`+monday, `name="pick.3" value="on" checked`)
	s.form(teacherID, "/groups/1/roll-call", anisAway+monday, http.StatusSeeOther)
	s.wantNights(aniID, "present not_in_class, not_yet")
	s.wantNights(budiID, "present, not_yet")

	// Citra's Monday is over, and marking her present for it leaves Tuesday alone.
	s.form(adminID, "/groups/2/roll-call", "was.5=&pick.5=on&session=1&date="+monday, http.StatusSeeOther)
	wantParts(t, s.page(adminID, "/groups/2/roll-call"), `name="pick.5" value="on">`)

	s.must(adminID, "PATCH /schedules/1", `{"since":"2026-11-24","week":[[],`+splitDay+`,[],[],[],[],[]]}`)
	s.setClock(tuesday, "12:01")
	s.form(adminID, "/groups/2/roll-call", "was.5=&pick.5=on&session=1&date="+tuesday, http.StatusSeeOther)
	s.wantNights(citraID, "present, present/not_yet")
}

func TestPupilStaysInTheClassOfTheRunningNight(t *testing.T) {
	t.Parallel()
	s := newNightSchool(t)
	day, err := attendance.ParseDay(tuesday)
	if err != nil {
		t.Fatal(err)
	}
	s.node.setUp(t, attendance.Promote{From: 1, To: 2, Except: []uint64{budiID}, On: day})
	wantParts(t, s.page(teacherID, "/groups/1"), "Ani")
	wantAbsent(t, s.page(adminID, "/groups/2"), "Ani")

	s.must(adminID, "DELETE /groups/1", "")
	wantParts(t, s.page(adminID, "/desk/inside"), "Ani")
}

func TestFrontDeskReachesTheRunningNight(t *testing.T) {
	t.Parallel()
	note := func(user int, day string) string {
		return fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick"}`, user, day)
	}
	for _, duty := range []string{monday, tuesday} {
		s := newNightSchool(t)
		s.must(adminID, "POST /users", `{"name":"Piket","role":"teacher"}`)
		s.must(adminID, "POST /duties", fmt.Sprintf(`{"user_id":7,"kind":"front_desk","first":%q}`, duty))
		s.must(adminID, "POST /notes", note(citraID, monday))
		const deskID = 7
		s.token[deskID] = signToken(bytes.Repeat([]byte{7}, 32), deskID, 0, 0, s.clock.Now().AddDate(0, 0, 1))
		const both = monday + tuesday
		for _, c := range []struct{ at, request, body, allowed string }{
			{"00:30", "GET /days?group_id=1&date=" + monday, "", both},
			{"00:30", "GET /days?group_id=1&date=2026-11-22", "", ""},
			{"00:30", "POST /notes", note(budiID, monday), both},
			{"00:30", "GET /notes/2", "", both},
			{"00:30", "GET /days?group_id=2&date=" + monday, "", ""},
			{"00:30", "GET /days?user_id=5&date=" + monday, "", ""},
			{"00:30", "GET /roll-calls?group_id=2&date=" + monday, "", ""},
			{"00:30", "GET /notes/1", "", ""},
			{"00:30", "POST /notes", note(citraID, monday), ""},
			{"00:30", "POST /notes", note(citraID, tuesday), tuesday},
			{"00:30", "POST /corrections", `{"user_id":3,"date":"2026-11-23","code":"late","reason":"x"}`, both},
			{"00:30", "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","missing":[]}`, both},
			{"00:30", "POST /checkins", `{"user_id":4,"type":"in"}`, both},
			{"00:30", "POST /checkins", `{"user_id":5,"type":"in"}`, tuesday},
			{"05:59", "GET /days?group_id=1", "", both},
			{"06:00", "GET /days?group_id=1", "", tuesday},
			{"10:00", "POST /notes", note(aniID, monday), tuesday},
			{"10:01", "POST /notes", note(aniID, monday), ""},
		} {
			s.setClock(tuesday, c.at)
			status := s.send(deskID, c.request, c.body).StatusCode
			if may := strings.Contains(c.allowed, duty); (may && status/100 != 2) || (!may && status != 403) {
				t.Errorf("duty of %s at %s: %s %s: %d", duty, c.at, c.request, c.body, status)
			}
		}
	}
}

func TestFrontDeskSetsTheHoursOfTheRunningNight(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	s.must(adminID, "PATCH /schedules/1", `{`+weekFrom(monday, nightHours)+`}`)
	s.checkInAt("22:40", citraID, "in")
	s.must(deviceID, "POST /checkins", `{"card":"1000000003","type":"in"}`)
	s.setClock(tuesday, "00:30")
	wantParts(t, s.page(teacherID, "/desk"), `name="date" value="`+monday, `value="06:00"`, "0003", `href="/desk"`)
	const flood = "name=Banjir&session=1&start=23:00&tolerance=10&absent_from=01:00&end=06:00&date="
	s.form(teacherID, "/desk/hours", flood+monday, http.StatusSeeOther)
	s.wantNights(citraID, "present, not_yet")
}

func TestHoursEndOnTheNextMorning(t *testing.T) {
	t.Parallel()
	const stored = `"start":"22:00","tolerance":10,"absent_from":"24:30","end":"30:00"`
	s := newSchool(t)
	wantStored := func(path string) {
		t.Helper()
		wantParts(t, string(s.must(adminID, "GET "+path, "").body), stored)
	}
	const night = `[{"start":"22:00","absent_from":"00:30","end":"06:00"}]`
	s.must(adminID, "POST /schedules", `{"name":"Malam",`+weekFrom(monday, night)+`}`)
	wantStored("/schedules/2")
	s.must(adminID, "POST /special-days", `{"name":"Malam","first":"2026-11-27","kind":"hours","sessions":`+night+`}`)
	wantStored("/special-days/1")

	const typed = "start=22.00&tolerance=10&absent_from=0.30&"
	s.form(adminID, "/admin/schedule", typed+"pick.0=on&end.0=06.00&since="+monday, http.StatusSeeOther)
	wantStored("/schedules/1")
	page := s.page(adminID, "/admin/schedule")
	wantParts(t, page, `value="00:30"`, `value="06:00"`)
	wantAbsent(t, page, texttest.Phrase(t, "schedule.simplifies", "more details"))
	s.form(adminID, "/desk/hours", typed+"end=06:00&name=Banjir&session=1&date="+monday, http.StatusSeeOther)
	wantStored("/special-days/2")

	s.form(adminID, "/admin/schedule", "start=07:00&tolerance=10&absent_from=08:00&pick.0=on&end.0=02:15&since="+monday,
		http.StatusBadRequest)
}

func TestListsAgreeWithTheCountsAboutWhoIsDueLater(t *testing.T) {
	t.Parallel()
	s := newNightSchool(t)
	for _, step := range []struct{ at, figure, word string }{
		{"14:30", "2 due later", "Due later"}, {"21:50", "2 not here yet", "Not here yet"},
	} {
		s.setClock(tuesday, step.at)
		s.wantWords(adminID, "/desk", step.figure)
		wantParts(t, s.listed("q=ani")["3"], step.word)
		s.wantWords(adminID, "/desk?q=ani", "Ani X-1 · "+step.word)
		for _, path := range []string{"/groups/1?show=all", "/groups?show=all"} {
			s.wantWords(adminID, path, "Ani "+step.word)
		}
	}
}
