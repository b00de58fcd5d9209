package rollcall_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestWhoRepairsWhichDays(t *testing.T) {
	t.Parallel()
	days := []string{world.Jan13, world.Jan12, "2027-01-06", "2027-01-05", "2026-12-01", "2026-11-30"}
	for isWider, rights := range map[bool]map[int]string{
		false: {
			world.AdminID: "xxxxxx", world.TeacherID: "xxx...", world.TheHeadmistress: "......",
			world.TheSubstitute: "xx....",
		},
		true: {
			world.AdminID: "xxxxxx", world.TeacherID: "xxxxx.", world.TheHeadmistress: "xxxxxx",
			world.TheSubstitute: "xx....",
		},
	} {
		s := world.NewSmallSchool(t, isWider)
		s.Want(s.NameBayu(world.AdminID, `"first":"2027-01-12","last":"2027-01-14"`), http.StatusCreated, "")
		rights[world.TheOtherTeacher] = "......"
		for who, want := range rights {
			s.WantRepairs(who, want, days...)
		}

		s.Must(world.AdminID, "POST /closings", `{"month":"2026-12"}`)
		s.WantRepairs(world.TeacherID, ".", "2026-12-01")
		s.WantRepairs(world.TheHeadmistress, ".", "2026-12-01")
	}
}

func TestHeadOfAWorkPlacementRepairsSevenDaysAndNoSignedAttendanceCode(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Must(world.AdminID, "POST /groups", `{"name":"PKL","kind":"department"}`)
	s.AssignHours(`"group_id":4,"replaces_class":true`, "07:00", "14:15")
	s.Must(world.AdminID, "POST /groups/4/join", `{"users":[3,4],"since":"2026-11-01"}`)
	s.Must(world.AdminID, "POST /groups/4/join", `{"users":[9],"as_teachers":true,"since":"2026-11-01"}`)
	for day, want := range map[string]bool{world.Jan12: true, "2026-12-01": false} {
		body := fmt.Sprintf(`{"user_id":3,"date":%q,"code":"present","reason":"x"}`, day)
		if got := s.IsDone(s.Send(world.TheOtherTeacher, "POST /corrections", body)); got != want {
			t.Errorf("the head corrects %s: %v, want %v", day, got, want)
		}
	}

	// The group's roll call has marked Ani present, and her class has signed that.
	s.Must(world.AdminID, "POST /roll-calls",
		`{"group_id":4,"date":"2026-12-02","marks":[{"user_id":3,"code":"present"}]}`)
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-12","group_id":1}`)
	signed := string(s.Must(world.AdminID, "GET /recap?month=2026-12&group_id=1", "").Bytes)
	miss := `{"group_id":4,"date":"2026-12-0%d","marks":[{"user_id":3,"code":"absent"}]}`
	s.Want(s.Send(world.TheHeadmistress, "POST /roll-calls", fmt.Sprintf(miss, 2)), http.StatusForbidden,
		"month_closed")
	s.Send(world.TheHeadmistress, "POST /roll-calls", fmt.Sprintf(miss, 3))

	letters := regexp.MustCompile(`"(codes|days|letters|fingerprint|revision)":("[^"]*"|\d+|\[[^\]]*\])`)
	now := string(s.Must(world.AdminID, "GET /recap?month=2026-12&group_id=1", "").Bytes)
	was, is := letters.FindAllString(signed, -1), letters.FindAllString(now, -1)
	if !slices.Equal(was, is) || was == nil {
		t.Errorf("the signed sheet had %s, and has %s", was, is)
	}
}

func TestStandInIsNamedUpToTheDayOfAnother(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Must(world.AdminID, "POST /notes", `{"user_id":2,"first":"2027-01-13","last":"2027-01-15","code":"sick"}`)
	s.Want(s.NameBayu(world.AdminID, `"first":"2027-01-15"`), http.StatusCreated, "")
	page := s.Page(world.TheHeadmistress, "/groups/1/stand-in")
	world.WantParts(t, page, `name="first" value="`+world.Jan13, `name="last" value="`+world.Jan14)
}

func TestOnlyAnAdministratorClosesAMonthAgain(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Form(world.TheHeadmistress, "/recap?month=2026-12&group_id=1", "anyway=on", http.StatusSeeOther)
	s.Must(world.AdminID, "POST /special-days", `{"name":"Libur","first":"2026-12-01","kind":"off"}`)

	const again = `{"month":"2026-12","group_id":1,"reason":"Libur"}`
	s.Want(s.Send(world.TheHeadmistress, "POST /closings", again), http.StatusForbidden, "month_closed")
	all := s.Must(world.TheHeadmistress, "POST /closings", `{"month":"2026-12","reason":"Libur"}`)
	if got := string(all.Bytes); strings.Count(got, `"revision":1`) != 2 || strings.Contains(got, `"group_id":1`) {
		t.Errorf("want only the first revisions of the two other groups: %s", got)
	}
	world.WantParts(t, string(s.Must(world.AdminID, "POST /closings", again).Bytes), `"revision":2`)
}

func TestStandInOpensADayWhoseNoteOutlastsHerDuty(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2027-01-14","last":"2027-01-15","code":"sick"}`)
	s.Want(s.NameBayu(world.TheHeadmistress, `"first":"2027-01-13","last":"2027-01-14"`), http.StatusCreated, "")
	world.WantParts(t, s.Page(world.TheSubstitute, "/people/3/days/"+world.Jan14), "Sick")
}

func TestStandInHasNothingElse(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.AddGuardian(world.AniID, world.AnisPhone)
	s.Must(world.AniID, "POST /notes", `{"first":"2027-01-13","code":"sick"}`)
	s.Must(world.AniID, "POST /notes", `{"first":"2027-01-15","code":"sick"}`)
	s.Want(s.NameBayu(world.TheHeadmistress, `"first":"2027-01-13","last":"2027-01-14"`), http.StatusCreated, "")

	if page := s.Page(world.TheSubstitute, "/groups/1"); strings.Contains(page, string(world.AnisPhone)[4:]) ||
		strings.Contains(page, "/guardians") {
		t.Errorf("the class leads to a guardian: %s", page)
	}
	if page := s.Page(world.TheSubstitute, "/dashboard"); strings.Contains(page, "X-2") {
		t.Errorf("the overview has another class: %s", world.WordsOf(page))
	}
	world.WantParts(t, string(s.Must(world.TheSubstitute, "GET /days?group_id=1&date="+world.Jan13, "").Bytes),
		`"user_id":3`)
	s.WantRequests(world.TheSubstitute, "/", "request-1: Ani reported sick 07:20 Approve")
	s.Must(world.TheSubstitute, "POST /checkins", `{"user_id":4,"type":"in"}`)
	for _, path := range []string{
		"/groups/2", "/groups/2/roll-call", "/desk", "/people/3/days/" + world.Jan12, "/people/3/guardians",
		"/groups/1/links", "/groups/1/stand-in", "/recap?group_id=1&month=2027-01",
		"/recap?group_id=1&view=totals&from=" + world.Jan13 + "&to=" + world.Jan13,
		"/api/v1/days?user_id=3&date=" + world.Jan12, "/api/v1/days?user_id=5&date=" + world.Jan13, "/api/v1/notes/2",
		"/api/v1/days?group_id=1&from=" + world.Jan12 + "&to=" + world.Jan13, "/api/v1/guardians?user_id=3",
		"/api/v1/users/3",
		"/api/v1/duties",
	} {
		if r := s.Get(world.TheSubstitute, path); r.StatusCode != http.StatusForbidden {
			t.Errorf("%s: status %d", path, r.StatusCode)
		}
	}

	s.SetClock(world.Jan15, "07:20")
	s.WantRepairs(world.TheSubstitute, "...", world.Jan13, world.Jan14, world.Jan15)
	s.Want(s.Get(world.TheSubstitute, "/groups/1"), http.StatusForbidden, "")
}

func TestPhoneOfAStandInSendsItsRollCallLater(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, false)
	s.Want(s.NameBayu(world.AdminID, `"first":"2027-01-13"`), http.StatusCreated, "")
	roll := s.OpenRoll(world.TheSubstitute, world.RollOfClass).Set(world.AniID, "present").Set(world.BudiID, "sick")
	roll.Values.Set("taken_at", fmt.Sprint(s.Clock.Now().UnixMilli()))
	sendFor := func(day string) world.Reply {
		other := roll.Sure()
		other.Values.Set("date", day)
		other.Values.Del("key")
		return s.Do(world.TheSubstitute, "POST", world.RollOfClass, other.Values.Encode(), "Content-Type",
			world.FormMedia)
	}

	s.SetClock(world.Jan15, "07:20")
	s.Must(world.TheOtherTeacher, "POST /checkins", `{"type":"in"}`) // The cluster has a decision of the new day.
	s.Want(sendFor(world.Jan14), http.StatusForbidden, "")
	if page := s.Page(world.TheSubstitute, roll.Save()); strings.Contains(page, "Budi") {
		t.Errorf("the next page names a pupil: %s", world.WordsOf(page))
	}
	s.WantDayMarks(world.AniID, world.Jan13, "present")
	s.WantDayMarks(world.BudiID, world.Jan13, "sick")

	s.SetClock("2027-01-21", "07:20")
	s.Want(sendFor(world.Jan13), http.StatusForbidden, "")
}

func TestStandInNeedsATeacherAClassAndAnEnd(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Must(world.AniID, "POST /notes", `{"first":"2027-01-13","code":"sick"}`)
	for fields, field := range map[string]string{
		`"user_id":8`:                                  "group_id",
		`"user_id":8,"group_id":3`:                     "group_id",
		`"user_id":1,"group_id":1`:                     "user_id",
		`"user_id":8,"group_id":1,"note_id":1`:         "note_id",
		`"user_id":8,"group_id":1,"note_id":9`:         "note_id",
		`"user_id":8,"group_id":1,"last":"9999-12-31"`: "last",
	} {
		r := s.Send(world.AdminID, "POST /duties", `{"kind":"stand_in","first":"2027-01-13",`+fields+`}`)
		if r.StatusCode != http.StatusBadRequest || !strings.Contains(string(r.Bytes), `"`+field+`"`) {
			t.Errorf("%s: %s", fields, r.Bytes)
		}
	}

	s.Form(world.AdminID, "/admin/duties", "user_id=8&kind=stand_in&group_id=&first="+world.Jan13,
		http.StatusBadRequest)
	s.Form(world.AdminID, "/admin/duties", "user_id=8&kind=stand_in&group_id=1&last=&first="+world.Jan13,
		http.StatusSeeOther)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /duties/2", "").Bytes), `"last":"2027-01-13"`, `"named_by":1`)
}

var standInLink = regexp.MustCompile(`href="(/groups/\d+/stand-in[^"]*)"`)

// chooseStandIn sends the form of a page with some more fields, and returns the next address.
func chooseStandIn(s world.School, path, fields string) string {
	s.T.Helper()
	values := make(url.Values)
	for _, m := range world.Inputs.FindAllStringSubmatch(s.Page(world.TheHeadmistress, path), -1) {
		values.Set(m[1], m[2])
	}
	return s.Form(world.TheHeadmistress, path, values.Encode()+"&"+fields, http.StatusSeeOther).Header.Get("Location")
}

func TestPrincipalNamesStandInsWithTheApproval(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Must(world.AdminID, "POST /groups", `{"name":"X-3","kind":"class","teachers":[2]}`)
	s.Must(world.TheOtherTeacher, "POST /checkins", `{"type":"in"}`)
	s.Must(world.TeacherID, "POST /notes", `{"first":"2027-01-13","last":"2027-01-14","code":"sick"}`)
	path := html.UnescapeString(standInLink.FindStringSubmatch(s.Page(world.TheHeadmistress,
		"/people/2/days/"+world.Jan13))[1])
	s.WantWords(world.TheHeadmistress, path, "Who takes the roll for X-1?",
		"Lina Present 07:20 · teacher of X-2 Bayu Not seen yet · no class", "Approve and assign")

	second := chooseStandIn(s, path, "user_id=8")
	s.WantDayMarks(world.TeacherID, world.Jan13, "sick")
	s.WantRepairs(world.TheSubstitute, ".x", world.Jan12, world.Jan13)
	s.WantWords(world.TheHeadmistress, second, "Who takes the roll for X-3?", "no class · covering X-1", "Assign")
	last := chooseStandIn(s, second, "user_id=9")
	if !strings.HasPrefix(last, "/people/2/days/"+world.Jan13+"?did=stand_in&") {
		t.Errorf("the last class leads to %s", last)
	}

	s.Must(world.TheHeadmistress, "PATCH /notes/1", `{"last":"2027-01-15"}`)
	s.WantWords(world.TheHeadmistress, path, "Bayu Stand-in · 13", "only for: 15 Jan 2027.")

	s.Must(world.TheHeadmistress, "PATCH /notes/1", `{"state":"requested"}`)
	chooseStandIn(s, path, "alone=true")
	s.WantDayMarks(world.TeacherID, world.Jan13, "sick")
	s.WantRepairs(world.TheSubstitute, ".", world.Jan13)
}

func TestStandInsCoverOnlyTheDaysOfTheLeave(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Form(world.TeacherID, "/history", world.Tiles("excused", world.Jan13, world.Jan15), http.StatusSeeOther)
	path := html.UnescapeString(standInLink.FindStringSubmatch(s.Page(world.TheHeadmistress,
		"/people/2/days/"+world.Jan13))[1])
	world.WantParts(t, s.Page(world.TheHeadmistress, path), `name="first" value="`+world.Jan13,
		`name="last" value="`+world.Jan13)

	second := chooseStandIn(s, path, "user_id=8")
	world.WantParts(t, s.Page(world.TheHeadmistress, second), `name="first" value="`+world.Jan15,
		`name="last" value="`+world.Jan15)
	last := chooseStandIn(s, second, "user_id=8")
	if !strings.HasPrefix(last, "/people/2/days/"+world.Jan13+"?did=stand_in&") {
		t.Errorf("the last day leads to %s", last)
	}
}

func TestPrincipalNamesAndRemovesAStandInForAMissingTeacher(t *testing.T) {
	t.Parallel()
	const path = "/groups/1/stand-in?date=" + world.Jan13
	s := world.NewSmallSchool(t, false)
	s.Want(s.Get(world.TheHeadmistress, path), http.StatusForbidden, "")

	s.Node.SetUp(t, settings.WiderPermissions.Put(true))
	s.Form(world.TheHeadmistress, path, "first="+world.Jan13, http.StatusBadRequest)
	chooseStandIn(s, path, "user_id=8")
	s.WantRepairs(world.TheSubstitute, ".x", world.Jan12, world.Jan13)
	s.Form(world.TheHeadmistress, "/groups/1/stand-in/delete", "delete=1", http.StatusForbidden)
	s.Form(world.TheHeadmistress, "/groups/1/stand-in/delete", "delete=2", http.StatusSeeOther)
	s.WantRepairs(world.TheSubstitute, ".", world.Jan13)
}

func TestClassPageOffersAStandInWithAGate(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	world.WantNone(t, s.Page(world.TeacherID, "/groups/1"), "/stand-in")
	world.WantNone(t, s.Page(world.TheHeadmistress, "/groups/3"), "/stand-in")

	link := standInLink.FindStringSubmatch(s.Page(world.TheHeadmistress, "/groups/1"))
	if link == nil {
		t.Fatal("the class page offers no stand-in")
	}
	world.WantParts(t, chooseStandIn(s, html.UnescapeString(link[1]), "user_id=8"), "/groups/1?did=stand_in")
	s.WantRepairs(world.TheSubstitute, ".x", world.Jan12, world.Jan13)
}
