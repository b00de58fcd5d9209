package admin_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

const removalPath = "/admin/people/removal"

// addZahra adds a pupil of X-1 with a number, a card, a guardian, a request for leave, own hours and a check-in.
func addZahra(s world.School) int {
	s.T.Helper()
	id := s.Enrol("Zahra")
	s.Must(world.AdminID, fmt.Sprintf("PUT /users/%d/identifiers/nis", id), `{"value":"2601"}`)
	s.GiveCard(id, "0563537489")
	for collection, fields := range map[string]string{
		"guardians":   `"relation":"mother","name":"Sri","phone":"0800-0000-1234"`,
		"notes":       `"code":"sick","first":"` + world.Tuesday + `","state":"requested"`,
		"assignments": `"to":"person","schedule_id":1,"since":"2026-11-01"`,
	} {
		s.Must(world.AdminID, "POST /"+collection, fmt.Sprintf(`{"user_id":%d,%s}`, id, fields))
	}
	s.CheckInAt("07:30", id, "in")
	return id
}

// wantZahraListed checks that all lists have the pupil of addZahra, or that none has.
func wantZahraListed(s world.School, id int, want bool) {
	s.T.Helper()
	byID := fmt.Sprintf(`"user_id":%d`, id)
	for path, text := range map[string]string{
		"/admin/people": "Zahra", "/admin/people?q=2601": "Zahra", "/admin/groups/1": "Zahra", "/groups/1": "Zahra",
		"/records": "Zahra", "/recap?group_id=1&month=2026-11": "Zahra", "/admin/cards/1": "Zahra",
		"/api/v1/users": "Zahra", "/api/v1/users?identifier=nis:2601": "Zahra", "/api/v1/recap?month=2026-11": "Zahra",
		"/api/v1/attendances?format=csv": "Zahra", "/api/v1/attendances": byID, "/api/v1/guardians": byID,
		"/api/v1/notes": byID, "/api/v1/assignments": byID, "/api/v1/days?group_id=1&date=" + world.Monday: byID,
		"/api/v1/stats/today": `"arrived":1`,
	} {
		if got := strings.Contains(s.Page(world.AdminID, path), text); got != want {
			s.T.Errorf("%s has %s: %t, want %t", path, text, got, want)
		}
	}
}

func TestRemovedPupilIsInNoListUntilThatIsUndone(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	id := addZahra(s)
	wantZahraListed(s, id, true)

	var removal struct{ Seq uint64 }
	s.Decode(world.AdminID, fmt.Sprintf("POST /users/%d/remove", id), &removal)
	wantZahraListed(s, id, false)
	if u := s.Must(world.AdminID, fmt.Sprint("GET /users/", id), ""); u.At("removed") != true ||
		u.At("active") != false {
		t.Errorf("the removed user: %s", u.Bytes)
	}
	world.WantParts(t, s.Page(world.AdminID, fmt.Sprint("/api/v1/attendances?user_id=", id)), `"type":"in"`)
	if r := s.Send(world.DeviceID, "POST /checkins",
		fmt.Sprintf(`{"user_id":%d,"type":"out"}`, id)); r.StatusCode < 400 {
		t.Errorf("she can check out: %s", r.Bytes)
	}
	s.WantWords(world.AdminID, "/admin/audit?who=Zahra", "Admin removed Zahra", "who was entered by mistake")

	s.Node.SetUp(t, attendance.Undo{Seq: removal.Seq})
	wantZahraListed(s, id, true)
}

func TestRemovalIsUndoneOnThePersonsPage(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	id := addZahra(s)
	page := fmt.Sprint("/admin/people/", id)
	s.Posted(removalPath, fmt.Sprintf("confirmed=on&pick.%d=on", id), http.StatusOK)

	button := regexp.MustCompile(`(?s)action="(/undo/\d+)".{0,200}Undo this removal`)
	found := button.FindStringSubmatch(s.Page(world.AdminID, page+"?lang=en"))
	if found == nil {
		t.Fatal("the page offers no undo")
	}
	s.Form(world.AdminID, found[1], "", http.StatusSeeOther)
	wantZahraListed(s, id, true)
	s.WantWords(world.AdminID, page, "!Undo this removal")
}

func TestRemovedPupilBlocksNoNewPersonAndCanBeErased(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	id := addZahra(s)
	s.Must(world.AdminID, fmt.Sprintf("POST /users/%d/remove", id), "")

	s.Form(world.AdminID, "/admin/people", "name=Zahra&role=student&class=1&nis=2601&card=0563537489&namesake=ask",
		http.StatusSeeOther)
	page := fmt.Sprint("/admin/people/", id)
	s.WantWords(world.AdminID, page, "Entered by mistake", "Erase personal data", "!Sign out everywhere",
		"!Record sick")
	s.Form(world.AdminID, page+"/erase", "confirmed=on", http.StatusSeeOther)
	s.WantWords(world.AdminID, page, "!Undo this removal")
	world.WantParts(t, s.Page(world.AdminID, "/api/v1/users?identifier=nis:2601"), `"name":"Zahra"`)
}

func TestEraseFormLinksToRemovedEntriesWithTheSameNameOrNumber(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	byNumber, byName := addZahra(s), s.Enrol("ANI")
	other, present := s.Enrol("Dewi"), s.Enrol("Ani")
	for _, id := range []int{byNumber, byName, other} {
		s.Must(world.AdminID, fmt.Sprintf("POST /users/%d/remove", id), "")
	}
	s.Must(world.AdminID, "PUT /users/3/identifiers/nis", `{"value":"2601"}`)
	s.Must(world.AdminID, "DELETE /users/3", "")

	link := func(id int) string { return fmt.Sprintf(`href="/admin/people/%d"`, id) }
	page := s.Page(world.AdminID, "/admin/people/3")
	world.WantParts(t, page, link(byNumber), link(byName))
	world.WantAbsent(t, page, link(other), link(present))

	s.Form(world.AdminID, fmt.Sprintf("/admin/people/%d/erase", byName), "confirmed=on", http.StatusSeeOther)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/people/3"), link(byName))
}

func TestRemovalLeavesAClosedMonthAsItWasSigned(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	id := addZahra(s)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	s.SetClock(world.Monday, "10:00")
	s.Must(world.AdminID, "POST /groups/2/join", fmt.Sprintf(`{"users":[%d],"since":%q}`, id, world.Monday))
	s.CloseNovember()
	read := func() (all string) {
		for _, sheet := range s.Sheets(world.AdminID, "month=2026-11") {
			all += fmt.Sprintln(sheet, s.CSVOf("GET /recap?month=2026-11"))
		}
		return all
	}
	signed := read()

	s.Node.SetUp(t, attendance.RemoveUser{UserID: uint64(id)})
	s.Node.SetUp(t, attendance.RemoveUser{UserID: world.TeacherID})
	if got := read(); got != signed || !strings.Contains(got, "Zahra") {
		t.Errorf("the closed month is\n%s\nand was\n%s", got, signed)
	}
	s.WantWords(world.AdminID, "/recap?group_id=2&month=2026-12", "Citra", "!Zahra")
	s.WantWords(world.AdminID, "/recap?group_id=2&from=2026-11-15&to=2026-12-02", "Citra", "!Zahra")
}

func TestTickedPeopleAreRemovedAfterTheQuestionAboutCheckIns(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	id := addZahra(s)
	picks := fmt.Sprintf("pick.1=on&pick.4=on&pick.%d=on", id)
	world.WantParts(t, world.WordsOf(s.Posted(world.SelectionPath, "do=remove&"+picks, http.StatusOK)),
		"Remove 2 people",
		"Already recorded: 1 check-in", "Your own account")
	world.WantParts(t, s.Posted(removalPath, picks, http.StatusBadRequest), "wrong-confirmed", `name="pick.4"`)
	s.WantPupilsOn(1, world.Monday, world.AniID, world.BudiID, uint64(id))

	var result string
	for range 2 { // The browser sends the form again.
		result = s.Posted(removalPath, "key="+world.Key1+"&confirmed=on&"+picks, http.StatusOK)
		world.WantParts(t, world.WordsOf(result), "Removed 2 people.", "Undo this removal")
	}
	s.WantPupilsOn(1, world.Monday, world.AniID)

	var undo attendance.Undo
	_, action, _ := strings.Cut(result, `action="/undo/`)
	if _, err := fmt.Sscanf(action, "%d", &undo.Seq); err != nil {
		t.Fatalf("the result has no event to undo: %v", err)
	}
	s.Node.SetUp(t, undo)
	s.WantPupilsOn(1, world.Monday, world.AniID, world.BudiID, uint64(id))
}

func TestRefusedNumberNamesItsHolder(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	addZahra(s)
	for path, form := range map[string]string{
		"/admin/cards/1?user_id=3": "card=0563537489&format=typed",
		"/admin/people/3":          "nis=2601",
		"/admin/people":            "name=Dewi&role=student&nis=2601",
	} {
		world.WantParts(t, world.WordsOf(s.Posted(path, form, http.StatusConflict)), "belongs to Zahra")
	}
}
