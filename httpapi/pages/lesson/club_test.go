package lesson_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/tests/http/world"
)

// The private values of a member. Budi has the reason, the guardian and the number, and Ani the position.
const (
	diagnosis = "epilepsi"
	phone     = "81234567890"
	number    = "7710455"
	latitude  = "-6.2777"
)

// addSecrets enters the private values. The note has the id 1.
func (c club) addSecrets() {
	c.T.Helper()
	c.Must(world.TeacherID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick","text":"`+diagnosis+`"}`)
	c.Must(world.AdminID, "POST /guardians", `{"user_id":4,"phone":"0`+phone+`"}`)
	c.Must(world.AdminID, "PUT /users/4/identifiers/nis", `{"value":"`+number+`"}`)
	c.Must(world.AniID, "POST /checkins", `{"type":"out","latitude":`+latitude+`,"longitude":106.8,"accuracy_m":9}`)
}

var placeholder = regexp.MustCompile(`\{\w+\}`)

// readings returns URLs of each GET route, about the club, its members and their first facts.
func (c club) readings() (all []string) {
	queries := []string{"", "?user_id=4", "?view=totals", "?q=Budi"}
	for _, name := range []string{"group", "group_id"} {
		for _, more := range []string{"", "&format=csv", "&view=pupils", "&view=report_card"} {
			queries = append(queries, fmt.Sprintf("?%s=%d%s", name, c.id, more))
		}
	}
	for _, route := range c.Routes() {
		if route.Method != http.MethodGet || route.Public() || route.Reach["teacher"] == "none" {
			continue
		}
		path := strings.ReplaceAll(route.Path, "{date}", world.Monday)
		if !strings.Contains(path, "{") {
			for _, query := range queries {
				all = append(all, path+query)
			}
			continue
		}
		for _, id := range []uint64{1, c.id, world.AniID, world.BudiID} {
			all = append(all, placeholder.ReplaceAllString(path, fmt.Sprint(id)))
		}
	}
	return all
}

// secretsShownTo returns, for each private value that a user can read, a URL that shows it.
func (c club) secretsShownTo(who int) map[string]string {
	shown := make(map[string]string)
	for _, path := range c.readings() {
		body := string(c.Get(who, path).Bytes)
		for _, secret := range []string{diagnosis, phone, number, latitude} {
			if strings.Contains(body, secret) {
				shown[secret] = path
			}
		}
	}
	return shown
}

func TestCoachReadsNoPrivateValueOfAMember(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.addSecrets()
	c.meet()
	if shown := c.secretsShownTo(world.TeacherID); len(shown) != 4 {
		t.Fatalf("the homeroom teacher reads only %v", shown)
	}

	if shown := c.secretsShownTo(coachID); len(shown) > 0 {
		t.Errorf("the coach reads %v", shown)
	}
	c.join(world.OtherTeacherID, false)
	if shown := c.secretsShownTo(coachID); len(shown) > 0 {
		t.Errorf("the coach of a club with staff reads %v", shown)
	}
	world.WantParts(t, string(c.Must(coachID, fmt.Sprint("GET /users?group=", c.id), "").Bytes), "Ani", "Budi")
}

func TestCoachChangesNoSchoolDay(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.addSecrets()
	for _, x := range []struct{ request, body string }{
		{"PATCH /notes/1", `{"state":"withdrawn"}`},
		{"DELETE /notes/1", ""},
		{"POST /notes", `{"user_id":3,"first":"2026-11-23","code":"excused"}`},
		{"POST /notes", `{"user_id":3,"first":"2026-11-23","code":"excused","state":"requested"}`},
		{"POST /corrections", `{"user_id":3,"date":"2026-11-23","code":"absent","reason":"x"}`},
		{"POST /checkins", `{"type":"in","user_id":4}`},
		{"POST /lessons", fmt.Sprintf(
			`{"group_id":%d,"date":"2026-11-23","from":"09:00","until":"10:00","subject":"Pramuka","sick":[3]}`, c.id)},
	} {
		c.Want(c.Send(coachID, x.request, x.body), http.StatusForbidden, "forbidden")
	}
	c.WantDayMarks(world.BudiID, world.Monday, "sick")
}

func TestCoachGetsEventsOnlyWhileHisGroupSetsTheHours(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	coach := c.Subscribe(coachID, "topics=attendance")
	c.addSecrets()
	c.CheckInAt("09:10", coachID, "in")
	if event := coach.Next("event"); world.Field(event, "data", "user_id") != float64(coachID) {
		t.Errorf("the coach's first event is not his own check-in: %v", event)
	}

	c.AssignHours(fmt.Sprintf(`"group_id":%d,"replaces_class":true`, c.id), "08:55", "16:00")
	c.CheckInAt("09:20", world.BudiID, "in")
	if event := coach.Next("event"); world.Field(event, "data", "user_id") != float64(world.BudiID) {
		t.Errorf("the head of a work placement gets %v", event)
	}
}

func TestClubOpensOnItsMeetingsAndShowsNoSchoolDay(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.join(coachID, false)
	c.addSecrets()
	c.meet(world.AniID)
	for _, who := range []int{coachID, world.AdminID} {
		c.WantWords(who, c.path(""), "2 members", "Meetings", "09:00–10:00 0 of 2", "!have come", "!Sick")
		if to := c.Get(who, c.path("/share")).Header.Get("Location"); to != c.path("") {
			t.Errorf("the shared text leads user %d to %q", who, to)
		}
	}
	world.WantAbsent(t, c.Page(coachID, c.path("")), "/people/")
	c.Want(c.Get(world.OtherTeacherID, c.path("")), http.StatusForbidden, "")

	// With staff, the group has a school day, which is only theirs.
	c.join(world.OtherTeacherID, false)
	c.WantWords(world.AdminID, c.path(""), "Guru 8", "!Ani", "!Budi")
	c.WantWords(world.AdminID, c.path("/share?names=true"), "!Ani", "!Budi")
}

func TestClubListsEveryMemberByClass(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.join(world.CitraID, false)
	c.Must(world.AdminID, "PATCH /groups/2", `{"name":"IX-2"}`)
	c.Must(world.AdminID, "POST /groups/1/join", `{"users":[4],"since":"2026-11-20","until":"2026-11-20"}`)
	wantOrder := func(path string) {
		t.Helper()
		words := world.WordsOf(c.Page(coachID, path))
		if !regexp.MustCompile(`Budi .*Citra IX-2 .*Ani X-1`).MatchString(words) {
			t.Errorf("%s does not list the members by class: %s", path, words)
		}
	}

	wantOrder(c.path(""))
	wantOrder(c.newMeeting())
	c.meet()
	c.WantDayMarks(world.BudiID, world.Monday, "no_school")
	sheet := fmt.Sprintf("%s?group_id=%d&view=pupils", paths.TeachingJournal, c.id)
	wantOrder(sheet)
	c.WantWords(coachID, sheet, "Attendance of members", "!Homeroom teacher")
}

func (c club) setCare(cares bool) {
	c.T.Helper()
	r := c.Must(world.AdminID, "PATCH "+c.path(""), fmt.Sprintf(`{"head_cares":%t}`, cares))
	if r.At("head_cares") != cares || c.Must(coachID, "GET "+c.path(""), "").At("head_cares") != cares {
		c.T.Errorf("head_cares is not %t", cares)
	}
}

func TestHeadWhoCaresReadsNotesAndParents(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.addSecrets()
	c.setCare(true)
	if shown := c.secretsShownTo(coachID); len(shown) != 2 || shown[diagnosis] == "" || shown[phone] == "" {
		t.Errorf("the head reads %v, want the reason and the guardian", shown)
	}
	c.Want(c.Send(coachID, "PATCH /notes/1", `{"state":"withdrawn"}`), http.StatusForbidden, "forbidden")

	c.setCare(false)
	if shown := c.secretsShownTo(coachID); len(shown) > 0 {
		t.Errorf("without the tick, the head reads %v", shown)
	}
}

func TestHeadWhoCaresOnlyRequestsLeave(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.setCare(true)
	day := "/people/4/days/" + world.Monday
	world.WantParts(t, c.Page(coachID, c.path("")), day)
	c.WantWords(coachID, day, "Report sick", "!Record sick", "!Record arrival")
	c.Form(coachID, day+"/notes", "form=leave&code=sick&text=demam&on."+world.Monday+"="+world.Monday,
		http.StatusSeeOther)
	c.Must(coachID, "POST /notes", `{"user_id":4,"first":"2026-11-25","code":"excused","state":"requested"}`)
	c.Must(world.BudiID, "POST /notes", `{"first":"2026-11-26","code":"excused"}`)
	c.wantSchoolDay()

	for _, x := range []struct{ request, body string }{
		{"POST /notes", `{"user_id":3,"first":"2026-11-24","code":"sick"}`},
		{"POST /notes", `{"user_id":3,"first":"2026-11-24","code":"on_duty","state":"requested"}`},
		{"POST /notes", `{"user_id":5,"first":"2026-11-24","code":"sick","state":"requested"}`},
		{"PATCH /notes/1", `{"state":"approved"}`},
		{"PATCH /notes/1", `{"last":"2026-11-24"}`},
		{"PATCH /notes/3", `{"state":"withdrawn"}`},
		{"DELETE /notes/3", ""},
	} {
		c.Want(c.Send(coachID, x.request, x.body), http.StatusForbidden, "forbidden")
	}
	c.Must(coachID, "PATCH /notes/2", `{"state":"withdrawn"}`)

	c.WantWords(world.TeacherID, "/", "demam")
	c.Must(world.TeacherID, "PATCH /notes/1", `{"state":"approved"}`)
	c.Want(c.Send(coachID, "DELETE /notes/1", ""), http.StatusForbidden, "forbidden")
	c.WantDayMarks(world.BudiID, world.Monday, "sick")
}

func TestOnlyADepartmentHasAHeadWhoCares(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.Want(c.Send(world.AdminID, "PATCH /groups/1", `{"head_cares":true}`), http.StatusBadRequest, "invalid_body")
	c.Want(c.Send(coachID, "PATCH "+c.path(""), `{"head_cares":true}`), http.StatusForbidden, "forbidden")
	wantCare := func(path string, want bool) {
		t.Helper()
		if got := c.Must(world.AdminID, "GET "+path, "").At("head_cares"); got != want {
			t.Errorf("%s has head_cares %v, want %t", path, got, want)
		}
	}

	created := c.Must(world.AdminID, "POST /groups", `{"name":"Asrama","kind":"department","head_cares":true}`)
	dormitory := fmt.Sprint("/groups/", created.At("id"))
	wantCare(c.path(""), false)
	c.Form(world.AdminID, "/admin"+c.path(""), "name=Pramuka&kind=department&head_cares=true", http.StatusSeeOther)
	wantCare(c.path(""), true)
	c.Form(world.AdminID, "/admin"+c.path(""), "name=Pramuka&kind=department", http.StatusSeeOther)
	wantCare(c.path(""), false)
	wantCare(dormitory, true)

	c.Must(world.AdminID, "PATCH "+dormitory, `{"kind":"class"}`)
	c.Must(world.AdminID, "PATCH "+dormitory, `{"kind":"department"}`)
	wantCare(dormitory, false)
}
