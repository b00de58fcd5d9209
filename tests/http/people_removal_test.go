package http_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

const removalPath = "/admin/people/removal"

// addZahra adds a pupil of X-1 with a number, a card, a guardian, a request for leave, own hours and a check-in.
func (s school) addZahra() int {
	s.t.Helper()
	id := s.enrol("Zahra")
	s.must(adminID, fmt.Sprintf("PUT /users/%d/identifiers/nis", id), `{"value":"2601"}`)
	s.giveCard(id, "0563537489")
	for collection, fields := range map[string]string{
		"guardians":   `"relation":"mother","name":"Sri","phone":"0800-0000-1234"`,
		"notes":       `"code":"sick","first":"` + tuesday + `","state":"requested"`,
		"assignments": `"to":"person","schedule_id":1,"since":"2026-11-01"`,
	} {
		s.must(adminID, "POST /"+collection, fmt.Sprintf(`{"user_id":%d,%s}`, id, fields))
	}
	s.checkInAt("07:30", id, "in")
	return id
}

// wantZahraListed checks that all lists have the pupil of addZahra, or that none has.
func (s school) wantZahraListed(id int, want bool) {
	s.t.Helper()
	byID := fmt.Sprintf(`"user_id":%d`, id)
	for path, text := range map[string]string{
		"/admin/people": "Zahra", "/admin/people?q=2601": "Zahra", "/admin/groups/1": "Zahra", "/groups/1": "Zahra",
		"/records": "Zahra", "/recap?group_id=1&month=2026-11": "Zahra", "/admin/cards/1": "Zahra",
		"/api/v1/users": "Zahra", "/api/v1/users?identifier=nis:2601": "Zahra", "/api/v1/recap?month=2026-11": "Zahra",
		"/api/v1/attendances?format=csv": "Zahra", "/api/v1/attendances": byID, "/api/v1/guardians": byID,
		"/api/v1/notes": byID, "/api/v1/assignments": byID, "/api/v1/days?group_id=1&date=" + monday: byID,
		"/api/v1/stats/today": `"arrived":1`,
	} {
		if got := strings.Contains(s.page(adminID, path), text); got != want {
			s.t.Errorf("%s has %s: %t, want %t", path, text, got, want)
		}
	}
}

func TestRemovedPupilIsInNoListUntilThatIsUndone(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	id := s.addZahra()
	s.wantZahraListed(id, true)

	var removal struct{ Seq uint64 }
	s.decode(adminID, fmt.Sprintf("POST /users/%d/remove", id), &removal)
	s.wantZahraListed(id, false)
	if u := s.must(adminID, fmt.Sprint("GET /users/", id), ""); u.at("removed") != true || u.at("active") != false {
		t.Errorf("the removed user: %s", u.body)
	}
	wantParts(t, s.page(adminID, fmt.Sprint("/api/v1/attendances?user_id=", id)), `"type":"in"`)
	if r := s.send(deviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"out"}`, id)); r.StatusCode < 400 {
		t.Errorf("she can check out: %s", r.body)
	}
	s.wantWords(adminID, "/admin/audit?who=Zahra", "Admin removed Zahra", "who was entered by mistake")

	s.node.setUp(t, attendance.Undo{Seq: removal.Seq})
	s.wantZahraListed(id, true)
}

func TestRemovalIsUndoneOnThePersonsPage(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	id := s.addZahra()
	page := fmt.Sprint("/admin/people/", id)
	s.posted(removalPath, fmt.Sprintf("confirmed=on&pick.%d=on", id), http.StatusOK)

	button := regexp.MustCompile(`(?s)action="(/undo/\d+)".{0,200}Undo this removal`)
	found := button.FindStringSubmatch(s.page(adminID, page+"?lang=en"))
	if found == nil {
		t.Fatal("the page offers no undo")
	}
	s.form(adminID, found[1], "", http.StatusSeeOther)
	s.wantZahraListed(id, true)
	s.wantWords(adminID, page, "!Undo this removal")
}

func TestRemovedPupilBlocksNoNewPersonAndCanBeErased(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	id := s.addZahra()
	s.must(adminID, fmt.Sprintf("POST /users/%d/remove", id), "")

	s.form(adminID, "/admin/people", "name=Zahra&role=student&class=1&nis=2601&card=0563537489&namesake=ask",
		http.StatusSeeOther)
	page := fmt.Sprint("/admin/people/", id)
	s.wantWords(adminID, page, "Entered by mistake", "Erase personal data", "!Sign out everywhere", "!Record sick")
	s.form(adminID, page+"/erase", "confirmed=on", http.StatusSeeOther)
	s.wantWords(adminID, page, "!Undo this removal")
	wantParts(t, s.page(adminID, "/api/v1/users?identifier=nis:2601"), `"name":"Zahra"`)
}

func TestEraseFormLinksToRemovedEntriesWithTheSameNameOrNumber(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	byNumber, byName := s.addZahra(), s.enrol("ANI")
	other, present := s.enrol("Dewi"), s.enrol("Ani")
	for _, id := range []int{byNumber, byName, other} {
		s.must(adminID, fmt.Sprintf("POST /users/%d/remove", id), "")
	}
	s.must(adminID, "PUT /users/3/identifiers/nis", `{"value":"2601"}`)
	s.must(adminID, "DELETE /users/3", "")

	link := func(id int) string { return fmt.Sprintf(`href="/admin/people/%d"`, id) }
	page := s.page(adminID, "/admin/people/3")
	wantParts(t, page, link(byNumber), link(byName))
	wantAbsent(t, page, link(other), link(present))

	s.form(adminID, fmt.Sprintf("/admin/people/%d/erase", byName), "confirmed=on", http.StatusSeeOther)
	wantAbsent(t, s.page(adminID, "/admin/people/3"), link(byName))
}

func TestRemovalLeavesAClosedMonthAsItWasSigned(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	id := s.addZahra()
	s.must(adminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	s.setClock(monday, "10:00")
	s.must(adminID, "POST /groups/2/join", fmt.Sprintf(`{"users":[%d],"since":%q}`, id, monday))
	s.closeNovember()
	read := func() (all string) {
		for _, sheet := range s.sheets(adminID, "month=2026-11") {
			all += fmt.Sprintln(sheet, s.csvOf("GET /recap?month=2026-11"))
		}
		return all
	}
	signed := read()

	s.node.setUp(t, attendance.RemoveUser{UserID: uint64(id)})
	s.node.setUp(t, attendance.RemoveUser{UserID: teacherID})
	if got := read(); got != signed || !strings.Contains(got, "Zahra") {
		t.Errorf("the closed month is\n%s\nand was\n%s", got, signed)
	}
	s.wantWords(adminID, "/recap?group_id=2&month=2026-12", "Citra", "!Zahra")
	s.wantWords(adminID, "/recap?group_id=2&from=2026-11-15&to=2026-12-02", "Citra", "!Zahra")
}

func TestTickedPeopleAreRemovedAfterTheQuestionAboutCheckIns(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	id := s.addZahra()
	picks := fmt.Sprintf("pick.1=on&pick.4=on&pick.%d=on", id)
	wantParts(t, wordsOf(s.posted(selectionPath, "do=remove&"+picks, http.StatusOK)), "Remove 2 people",
		"Already recorded: 1 check-in", "Your own account")
	wantParts(t, s.posted(removalPath, picks, http.StatusBadRequest), "wrong-confirmed", `name="pick.4"`)
	s.wantPupilsOn(1, monday, aniID, budiID, uint64(id))

	var result string
	for range 2 { // The browser sends the form again.
		result = s.posted(removalPath, "key="+key1+"&confirmed=on&"+picks, http.StatusOK)
		wantParts(t, wordsOf(result), "Removed 2 people.", "Undo this removal")
	}
	s.wantPupilsOn(1, monday, aniID)

	var undo attendance.Undo
	_, action, _ := strings.Cut(result, `action="/undo/`)
	if _, err := fmt.Sscanf(action, "%d", &undo.Seq); err != nil {
		t.Fatalf("the result has no event to undo: %v", err)
	}
	s.node.setUp(t, undo)
	s.wantPupilsOn(1, monday, aniID, budiID, uint64(id))
}

func TestRefusedNumberNamesItsHolder(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.addZahra()
	for path, form := range map[string]string{
		"/admin/cards/1?user_id=3": "card=0563537489&format=typed",
		"/admin/people/3":          "nis=2601",
		"/admin/people":            "name=Dewi&role=student&nis=2601",
	} {
		wantParts(t, wordsOf(s.posted(path, form, http.StatusConflict)), "belongs to Zahra")
	}
}
