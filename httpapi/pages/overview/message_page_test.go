package overview_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/tests/http/world"
)

const (
	classMessage  = "/groups/1/share"
	schoolMessage = "/dashboard/share"
	withNames     = "?names=true"
)

var (
	chatLink    = regexp.MustCompile(`href="https://wa\.me/\?text=([^"]*)"`)
	messageText = regexp.MustCompile(`(?s)id="share-text"[^>]*>(.*?)</p>`)
	messageTime = regexp.MustCompile(`\n(As of [^\n]*)$`)
)

// wantMessage checks the lines of a message, except the one with its time. The link must contain the text of the page.
func wantMessage(s world.School, who int, path string, lines ...string) {
	s.T.Helper()
	page := s.Page(who, path)
	link, shown := chatLink.FindStringSubmatch(page), messageText.FindStringSubmatch(page)
	if link == nil || shown == nil {
		s.T.Fatalf("%s has no message: %s", path, page)
	}
	sent, err := url.PathUnescape(link[1])
	if err != nil {
		s.T.Fatal(err)
	}

	if text := html.UnescapeString(world.Tags.ReplaceAllString(shown[1], "")); text != sent {
		s.T.Errorf("%s shows %q, and sends %q", path, text, sent)
	}
	if got, want := messageTime.ReplaceAllString(sent, ""), strings.Join(lines, "\n"); got != want {
		s.T.Errorf("%s sends\n%q\nwant\n%q", path, got, want)
	}
}

func TestMessageOfAClassFollowsTheMorning(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	const title = "Attendance X-1 · Monday, 23 November"
	s.CheckInAt("06:50", world.AniID, "in")
	wantMessage(s, world.TeacherID, classMessage+withNames, title, "1 of 2 pupils present", "Not here yet 1")

	s.SetClock(world.Monday, "10:00")
	wantMessage(s, world.TeacherID, classMessage, title, "1 of 2 pupils present", "No word yet 1")
	wantMessage(s, world.TeacherID, classMessage+withNames, title, "1 of 2 pupils present", "No word yet 1",
		"No word yet: Budi")

	s.SetIncomplete(incomplete.NodeAway)
	wantMessage(s, world.TeacherID, classMessage+withNames, title, "1 of 2 pupils present", "Not known 1",
		"Check-ins may be missing.")
	s.SetIncomplete(0)

	s.Must(world.BudiID, "POST /notes", `{"code":"sick","text":"Tifus","first":"`+world.Monday+`"}`)
	wantMessage(s, world.TeacherID, classMessage, title, "1 of 2 pupils present", "Leave not decided 1")
	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"approved"}`)
	wantMessage(s, world.TeacherID, classMessage+"/sheet"+withNames, title, "1 of 2 pupils present", "Sick 1",
		"Sick: Budi")

	s.CheckInAt("07:40", world.CitraID, "in")
	wantMessage(s, world.AdminID, "/groups/2/share"+withNames, "Attendance X-2 · Monday, 23 November",
		"1 of 1 pupils present (1 late)", "Late: Citra")
}

func TestMessageOfTheSchoolHasALineForEachVisibleClass(t *testing.T) {
	t.Parallel()
	s := world.NewRollMorning(t)
	const title = "Attendance · Monday, 23 November"
	wantMessage(s, world.PrincipalID, schoolMessage+withNames, title, "Not taken", "", "X-1: Not taken",
		"X-2: Not taken", "")
	wantMessage(s, world.TeacherID, classMessage+withNames, "Attendance X-1 · Monday, 23 November", "Not taken")

	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "sick").Save()
	wantMessage(s, world.PrincipalID, schoolMessage, title, "1 of 2 pupils present", "Sick 1",
		"Classes without a roll: 1 (not counted)", "", "X-1: Present 1/2, Sick 1", "X-2: Not taken", "")

	s.TakeSecondClass(world.PrincipalID)
	s.WantWords(world.PrincipalID, "/dashboard", "2 of 3 pupils are present.")
	wantMessage(s, world.PrincipalID, schoolMessage+withNames, title, "2 of 3 pupils present", "Sick 1", "",
		"X-1: Present 1/2, Sick 1", "- Sick: Budi", "X-2: Present 1/1", "")
	wantMessage(s, world.TeacherID, schoolMessage, "Attendance X-1 · Monday, 23 November", "1 of 2 pupils present",
		"Sick 1",
		"", "X-1: Present 1/2, Sick 1", "")
}

func TestMessageLeavesOutClassesThatStartLaterOrHaveNoSchool(t *testing.T) {
	t.Parallel()
	s := world.NewRollMorning(t)
	s.AssignHours(`"group_id":2`, "13:00", "17:30")
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
	const title = "Attendance · Monday, 23 November"
	wantMessage(s, world.PrincipalID, schoolMessage, title, "2 of 2 pupils present", "Due later 1", "",
		"X-1: Present 2/2", "X-2: Starts at 13:00", "")

	s.Must(world.AdminID, "POST /special-days",
		fmt.Sprintf(`{"name":"Wisata","first":%q,"kind":"off","groups":[2]}`, world.Monday))
	wantMessage(s, world.PrincipalID, schoolMessage, title, "2 of 2 pupils present", "",
		"X-1: Present 2/2", "X-2: No school", "")
	wantMessage(s, world.PrincipalID, "/groups/2/share", "No school X-2 · Monday, 23 November", "Wisata",
		"School resumes on Tuesday, 24 November, at 13:00")
}

func TestMessageOfADayOffNamesItAndTheNextSchoolDay(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.CheckInAt("09:05", world.BudiID, "in")
	s.Must(world.AdminID, "POST /special-days",
		fmt.Sprintf(`{"name":"Banjir & hujan","first":%q,"kind":"off"}`, world.Monday))
	const resumes = "School resumes on Tuesday, 24 November, at 07:00"
	wantMessage(s, world.TeacherID, classMessage+withNames, "No school X-1 · Monday, 23 November", "Banjir & hujan",
		resumes)
	for _, who := range []int{world.AdminID, world.TonoID} {
		wantMessage(s, who, schoolMessage, "No school · Monday, 23 November", "Banjir & hujan", resumes)
	}
	world.WantParts(t, s.Page(world.TeacherID, "/"), `href="`+classMessage+`?`)
	world.WantParts(t, s.Page(world.TonoID, "/"), `href="`+schoolMessage+`?`)
}

func TestMessageHasNoFiguresBeforeAttendanceCounts(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	params := attendance.DefaultParams()
	params.CountsFrom = attendance.Undecided
	s.Node.SetUp(t, attendance.SetParams{Params: params})
	wantMessage(s, world.TeacherID, classMessage, "Attendance X-1 · Monday, 23 November", "Not counted yet")
	world.WantAbsent(t, s.Page(world.TeacherID, "/groups/1"), classMessage)
}

func TestOpenPagesContainNoTextThatCouldBecomeOutdated(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	buttons := map[string]string{"/groups/1": classMessage, "/desk": schoolMessage, "/dashboard": schoolMessage}
	for path, message := range buttons {
		page := s.Page(world.AdminID, path)
		world.WantParts(t, page, `href="`+message+`?return=`, `data-sheet="`+message+`/sheet"`, `<dialog class="sheet"`)
		world.WantAbsent(t, page, "wa.me/?text=Attendance")
	}

	r := s.Do(world.TeacherID, "GET", classMessage, "")
	s.Want(r, http.StatusOK, "")
	if got := r.Header.Get("Refresh"); got != "60" {
		t.Errorf("the page reloads after %q seconds, want 60", got)
	}
}
