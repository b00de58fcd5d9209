package overview_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestPagesShowTheRunningNightBesideTheNewDay(t *testing.T) {
	t.Parallel()
	s := world.NewNightSchool(t, func(s world.School) {
		s.Must(world.AdminID, "POST /roll-calls",
			`{"group_id":1,"date":"2026-11-20","marks":[{"user_id":3,"code":"present"}],"missing":[4]}`)
	})
	const night = "Session of Monday, 23 November 2026, 22:00–06:00"
	s.WantRows(world.TeacherID, "/groups/1",
		"person-4: Budi absent last time A S I", "person-3: Ani Present 21:55 · gate H")
	s.WantRows(world.AdminID, "/groups/2?show=all", "person-5: Citra Due later – S I")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/groups/1")), night)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/dashboard")),
		"1 of 2 pupils came", night+" : X-1", "Ani 21:55:00")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/desk")), "1 on time 1 absent 1 due later", night)
	world.WantParts(t, world.WordsOf(s.Page(world.AniID, "/today")), "H Present 21:55 22:00–06:00")
	if got := s.DayMarks(""); got != "present, absent, not_yet" {
		t.Errorf("days without a date: %s", got)
	}

	wall := s.SignedIn(world.AniID)
	world.PostPage(s.World, wall, "/wall", url.Values{"code": {s.NewDisplay("[1]")}})
	for _, step := range []struct{ at, want string }{{"00:30", "50 %"}, {"05:50", "Pulang 06.00"}} {
		s.SetClock(world.Tuesday, step.at)
		_, page := world.GetPage(s.World, wall, "/wall/counts")
		world.WantParts(t, world.WordsOf(page), "1 dari 2", step.want)
	}
	world.WantParts(t, s.Page(world.AniID, "/"), `data-first="out"`)

	s.SetClock(world.Tuesday, "10:01")
	world.WantAbsent(t, s.Page(world.TeacherID, "/groups/1"), "21:55",
		texttest.Phrase(t, "night.session", "Session of"))
}

func TestNightOfTheLastDayTakesItsCheckOut(t *testing.T) {
	t.Parallel()
	s := world.NewNightSchool(t, func(s world.School) {
		s.GiveCard(world.AniID, world.AniCard)
		s.Node.SetUp(t, attendance.PutUser{UserID: world.AniID, LastDay: new(world.WeekStart)})
		never := attendance.DayRange{Since: world.WeekStart + 1, Until: world.WeekStart + 1}
		s.Node.SetUp(t, attendance.Join{GroupID: 1, Users: []uint64{world.AniID}, DayRange: never})
	})
	s.PairKiosk()
	s.SetClock(world.Tuesday, "06:50") // By the school's hours, this would be an arrival.
	world.WantParts(t, string(s.Do(world.KioskID, "POST", "/kiosk/cards", `{"card":"`+world.AniCard+`"}`).Bytes),
		`"out"`)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /days?user_id=3&date="+world.Monday, "").Bytes),
		`"code":"present"`, `"left_at":"2026-11-23T23:50:00.000Z"`)

	s.SetClock(world.Tuesday, "10:01")
	world.WantParts(t, string(s.Send(world.DeviceID, "POST /checkins", `{"user_id":3,"type":"out"}`).Bytes),
		"inactive_user")
}

func TestCountersKeepThePeopleOfTheNight(t *testing.T) {
	t.Parallel()
	s := world.NewNightSchool(t)
	want := func(who int, people string) {
		t.Helper()
		world.WantParts(t, string(s.Must(who, "GET /stats/today", "").Bytes), `"people":`+people)
	}
	want(world.AdminID, `{"arrived":1,"left":0,"present":1}`)
	want(world.AniID, `{"arrived":1,"left":0,"present":1}`)
	want(world.CitraID, `{"arrived":0,"left":0,"present":0}`)
	s.SetClock(world.Tuesday, "06:02")
	s.Must(world.DeviceID, "POST /checkins", `{"user_id":3,"type":"out"}`)
	s.Must(world.DeviceID, "POST /checkins", `{"user_id":5,"type":"in"}`)
	want(world.AdminID, `{"arrived":2,"left":1,"present":1}`)
	s.SetClock(world.Tuesday, "10:01")
	want(world.AdminID, `{"arrived":1,"left":0,"present":1}`)
}

func TestArrivalAfterMidnightIsLateForTheRunningNight(t *testing.T) {
	t.Parallel()
	s := world.NewNightSchool(t)
	r := s.Do(world.BudiID, "POST", "/check-in", "type=in&key="+world.Key1, "Content-Type", world.FormMedia,
		"Accept-Language", "en")
	world.WantParts(t, world.WordsOf(string(r.Bytes)), "150 min late")
	s.PairKiosk()
	s.GiveCard(world.BudiID, world.AniCard)
	card := s.Do(world.KioskID, "POST", "/kiosk/cards", `{"type":"in","card":"`+world.AniCard+`"}`)
	world.WantParts(t, string(card.Bytes), `"look":"late"`, `"late":150`)
	world.WantParts(t, s.Page(world.AdminID, "/desk"), `href="/people/4/days/`+world.Monday+`/slip?return=`)
	world.WantParts(t, s.Page(world.TeacherID, "/people/4/days/"+world.Monday), "/people/4/check-in")
	world.WantAbsent(t, s.Page(world.TeacherID, "/people/4/days/"+world.Tuesday), "/people/4/check-in")
}

func TestButtonsActOnTheRunningNight(t *testing.T) {
	t.Parallel()
	s := world.NewNightSchool(t, func(s world.School) { s.Press(world.TeacherID, "/groups/1", "excused") })
	s.Press(world.TeacherID, "/groups/1", "undone") // what was entered before midnight
	s.Press(world.TeacherID, "/groups/1", "sick")
	s.WantNights(world.BudiID, "sick, not_yet")
}

func TestRollCallActsOnTheSessionThatItShowed(t *testing.T) {
	t.Parallel()
	s := world.NewNightSchool(t)
	world.WantParts(t, s.Page(world.TeacherID, "/groups/1/roll-call"),
		`name="date" value="`+world.Monday, `name="pick.3" value="on" checked`)
	s.Form(world.TeacherID, "/groups/1/roll-call", world.AnisAway+world.Monday, http.StatusSeeOther)
	s.WantNights(world.AniID, "present not_in_class, not_yet")
	s.WantNights(world.BudiID, "present, not_yet")

	// Citra's Monday is over, and marking her present for it leaves Tuesday alone.
	s.Form(world.AdminID, "/groups/2/roll-call", "was.5=&pick.5=on&session=1&date="+world.Monday, http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, "/groups/2/roll-call"), `name="pick.5" value="on">`)

	s.Must(world.AdminID, "PATCH /schedules/1", `{"since":"2026-11-24","week":[[],`+world.SplitDay+`,[],[],[],[],[]]}`)
	s.SetClock(world.Tuesday, "12:01")
	s.Form(world.AdminID, "/groups/2/roll-call", "was.5=&pick.5=on&session=1&date="+world.Tuesday, http.StatusSeeOther)
	s.WantNights(world.CitraID, "present, present/not_yet")
}

func TestPupilStaysInTheClassOfTheRunningNight(t *testing.T) {
	t.Parallel()
	s := world.NewNightSchool(t)
	day, err := attendance.ParseDay(world.Tuesday)
	if err != nil {
		t.Fatal(err)
	}
	s.Node.SetUp(t, attendance.Promote{From: 1, To: 2, Except: []uint64{world.BudiID}, On: day})
	world.WantParts(t, s.Page(world.TeacherID, "/groups/1"), "Ani")
	world.WantAbsent(t, s.Page(world.AdminID, "/groups/2"), "Ani")

	s.Must(world.AdminID, "DELETE /groups/1", "")
	world.WantParts(t, s.Page(world.AdminID, "/desk/inside"), "Ani")
}

func TestFrontDeskReachesTheRunningNight(t *testing.T) {
	t.Parallel()
	note := func(user int, day string) string {
		return fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick"}`, user, day)
	}
	for _, duty := range []string{world.Monday, world.Tuesday} {
		s := world.NewNightSchool(t)
		s.Must(world.AdminID, "POST /users", `{"name":"Piket","role":"teacher"}`)
		s.Must(world.AdminID, "POST /duties", fmt.Sprintf(`{"user_id":7,"kind":"front_desk","first":%q}`, duty))
		s.Must(world.AdminID, "POST /notes", note(world.CitraID, world.Monday))
		const deskID = 7
		s.Token[deskID] = world.SignToken(bytes.Repeat([]byte{7}, 32), deskID, 0, 0, s.Clock.Now().AddDate(0, 0, 1))
		const both = world.Monday + world.Tuesday
		for _, c := range []struct{ at, request, body, allowed string }{
			{"00:30", "GET /days?group_id=1&date=" + world.Monday, "", both},
			{"00:30", "GET /days?group_id=1&date=2026-11-22", "", ""},
			{"00:30", "POST /notes", note(world.BudiID, world.Monday), both},
			{"00:30", "GET /notes/2", "", both},
			{"00:30", "GET /days?group_id=2&date=" + world.Monday, "", ""},
			{"00:30", "GET /days?user_id=5&date=" + world.Monday, "", ""},
			{"00:30", "GET /roll-calls?group_id=2&date=" + world.Monday, "", ""},
			{"00:30", "GET /notes/1", "", ""},
			{"00:30", "POST /notes", note(world.CitraID, world.Monday), ""},
			{"00:30", "POST /notes", note(world.CitraID, world.Tuesday), world.Tuesday},
			{"00:30", "POST /corrections", `{"user_id":3,"date":"2026-11-23","code":"late","reason":"x"}`, both},
			{"00:30", "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","missing":[]}`, both},
			{"00:30", "POST /checkins", `{"user_id":4,"type":"in"}`, both},
			{"00:30", "POST /checkins", `{"user_id":5,"type":"in"}`, world.Tuesday},
			{"05:59", "GET /days?group_id=1", "", both},
			{"06:00", "GET /days?group_id=1", "", world.Tuesday},
			{"10:00", "POST /notes", note(world.AniID, world.Monday), world.Tuesday},
			{"10:01", "POST /notes", note(world.AniID, world.Monday), ""},
		} {
			s.SetClock(world.Tuesday, c.at)
			status := s.Send(deskID, c.request, c.body).StatusCode
			if may := strings.Contains(c.allowed, duty); (may && status/100 != 2) || (!may && status != 403) {
				t.Errorf("duty of %s at %s: %s %s: %d", duty, c.at, c.request, c.body, status)
			}
		}
	}
}

func TestFrontDeskSetsTheHoursOfTheRunningNight(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.Must(world.AdminID, "PATCH /schedules/1", `{`+world.WeekFrom(world.Monday, world.NightHours)+`}`)
	s.CheckInAt("22:40", world.CitraID, "in")
	s.Must(world.DeviceID, "POST /checkins", `{"card":"1000000003","type":"in"}`)
	s.SetClock(world.Tuesday, "00:30")
	world.WantParts(t, s.Page(world.TeacherID, "/desk"), `name="date" value="`+world.Monday, `value="06:00"`, "0003",
		`href="/desk"`)
	const flood = "name=Banjir&session=1&start=23:00&tolerance=10&absent_from=01:00&end=06:00&date="
	s.Form(world.TeacherID, "/desk/hours", flood+world.Monday, http.StatusSeeOther)
	s.WantNights(world.CitraID, "present, not_yet")
}

func TestHoursEndOnTheNextMorning(t *testing.T) {
	t.Parallel()
	const stored = `"start":"22:00","tolerance":10,"absent_from":"24:30","end":"30:00"`
	s := world.NewSchool(t)
	wantStored := func(path string) {
		t.Helper()
		world.WantParts(t, string(s.Must(world.AdminID, "GET "+path, "").Bytes), stored)
	}
	const night = `[{"start":"22:00","absent_from":"00:30","end":"06:00"}]`
	s.Must(world.AdminID, "POST /schedules", `{"name":"Malam",`+world.WeekFrom(world.Monday, night)+`}`)
	wantStored("/schedules/2")
	s.Must(world.AdminID, "POST /special-days",
		`{"name":"Malam","first":"2026-11-27","kind":"hours","sessions":`+night+`}`)
	wantStored("/special-days/1")

	const typed = "start=22.00&tolerance=10&absent_from=0.30&"
	s.Form(world.AdminID, "/admin/schedule", typed+"pick.0=on&end.0=06.00&since="+world.Monday, http.StatusSeeOther)
	wantStored("/schedules/1")
	page := s.Page(world.AdminID, "/admin/schedule")
	world.WantParts(t, page, `value="00:30"`, `value="06:00"`)
	world.WantAbsent(t, page, texttest.Phrase(t, "schedule.simplifies", "more details"))
	s.Form(world.AdminID, "/desk/hours", typed+"end=06:00&name=Banjir&session=1&date="+world.Monday,
		http.StatusSeeOther)
	wantStored("/special-days/2")

	s.Form(world.AdminID, "/admin/schedule",
		"start=07:00&tolerance=10&absent_from=08:00&pick.0=on&end.0=02:15&since="+world.Monday,
		http.StatusBadRequest)
}

func TestListsAgreeWithTheCountsAboutWhoIsDueLater(t *testing.T) {
	t.Parallel()
	s := world.NewNightSchool(t)
	for _, step := range []struct{ at, figure, word string }{
		{"14:30", "2 due later", "Due later"}, {"21:50", "2 not here yet", "Not here yet"},
	} {
		s.SetClock(world.Tuesday, step.at)
		s.WantWords(world.AdminID, "/desk", step.figure)
		world.WantParts(t, s.Listed("q=ani")["3"], step.word)
		s.WantWords(world.AdminID, "/desk?q=ani", "Ani X-1 · "+step.word)
		for _, path := range []string{"/groups/1?show=all", "/groups?show=all"} {
			s.WantWords(world.AdminID, path, "Ani "+step.word)
		}
	}
}
