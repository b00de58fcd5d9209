package http_test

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
func (s school) wantMessage(who int, path string, lines ...string) {
	s.t.Helper()
	page := s.page(who, path)
	link, shown := chatLink.FindStringSubmatch(page), messageText.FindStringSubmatch(page)
	if link == nil || shown == nil {
		s.t.Fatalf("%s has no message: %s", path, page)
	}
	sent, err := url.PathUnescape(link[1])
	if err != nil {
		s.t.Fatal(err)
	}

	if text := html.UnescapeString(tags.ReplaceAllString(shown[1], "")); text != sent {
		s.t.Errorf("%s shows %q, and sends %q", path, text, sent)
	}
	if got, want := messageTime.ReplaceAllString(sent, ""), strings.Join(lines, "\n"); got != want {
		s.t.Errorf("%s sends\n%q\nwant\n%q", path, got, want)
	}
}

func TestMessageOfAClassFollowsTheMorning(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	const title = "Attendance X-1 · Monday, 23 November"
	s.checkInAt("06:50", aniID, "in")
	s.wantMessage(teacherID, classMessage+withNames, title, "1 of 2 pupils present", "Not here yet 1")

	s.setClock(monday, "10:00")
	s.wantMessage(teacherID, classMessage, title, "1 of 2 pupils present", "No word yet 1")
	s.wantMessage(teacherID, classMessage+withNames, title, "1 of 2 pupils present", "No word yet 1",
		"No word yet: Budi")

	s.setIncomplete(incomplete.NodeAway)
	s.wantMessage(teacherID, classMessage+withNames, title, "1 of 2 pupils present", "Not known 1",
		"Check-ins may be missing.")
	s.setIncomplete(0)

	s.must(budiID, "POST /notes", `{"code":"sick","text":"Tifus","first":"`+monday+`"}`)
	s.wantMessage(teacherID, classMessage, title, "1 of 2 pupils present", "Leave not decided 1")
	s.must(teacherID, "PATCH /notes/1", `{"state":"approved"}`)
	s.wantMessage(teacherID, classMessage+"/sheet"+withNames, title, "1 of 2 pupils present", "Sick 1", "Sick: Budi")

	s.checkInAt("07:40", citraID, "in")
	s.wantMessage(adminID, "/groups/2/share"+withNames, "Attendance X-2 · Monday, 23 November",
		"1 of 1 pupils present (1 late)", "Late: Citra")
}

func TestMessageOfTheSchoolHasALineForEachVisibleClass(t *testing.T) {
	t.Parallel()
	s := newRollMorning(t)
	const title = "Attendance · Monday, 23 November"
	s.wantMessage(principalID, schoolMessage+withNames, title, "Not taken", "", "X-1: Not taken", "X-2: Not taken", "")
	s.wantMessage(teacherID, classMessage+withNames, "Attendance X-1 · Monday, 23 November", "Not taken")

	s.openRoll(teacherID, rollOfClass).all().set(budiID, "sick").save()
	s.wantMessage(principalID, schoolMessage, title, "1 of 2 pupils present", "Sick 1",
		"Classes without a roll: 1 (not counted)", "", "X-1: Present 1/2, Sick 1", "X-2: Not taken", "")

	s.takeSecondClass(principalID)
	s.wantWords(principalID, "/dashboard", "2 of 3 pupils are present.")
	s.wantMessage(principalID, schoolMessage+withNames, title, "2 of 3 pupils present", "Sick 1", "",
		"X-1: Present 1/2, Sick 1", "- Sick: Budi", "X-2: Present 1/1", "")
	s.wantMessage(teacherID, schoolMessage, "Attendance X-1 · Monday, 23 November", "1 of 2 pupils present", "Sick 1",
		"", "X-1: Present 1/2, Sick 1", "")
}

func TestMessageLeavesOutClassesThatStartLaterOrHaveNoSchool(t *testing.T) {
	t.Parallel()
	s := newRollMorning(t)
	s.assignHours(`"group_id":2`, "13:00", "17:30")
	s.openRoll(teacherID, rollOfClass).all().save()
	const title = "Attendance · Monday, 23 November"
	s.wantMessage(principalID, schoolMessage, title, "2 of 2 pupils present", "Due later 1", "",
		"X-1: Present 2/2", "X-2: Starts at 13:00", "")

	s.must(adminID, "POST /special-days", fmt.Sprintf(`{"name":"Wisata","first":%q,"kind":"off","groups":[2]}`, monday))
	s.wantMessage(principalID, schoolMessage, title, "2 of 2 pupils present", "",
		"X-1: Present 2/2", "X-2: No school", "")
	s.wantMessage(principalID, "/groups/2/share", "No school X-2 · Monday, 23 November", "Wisata",
		"School resumes on Tuesday, 24 November, at 13:00")
}

func TestMessageOfADayOffNamesItAndTheNextSchoolDay(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.checkInAt("09:05", budiID, "in")
	s.must(adminID, "POST /special-days", fmt.Sprintf(`{"name":"Banjir & hujan","first":%q,"kind":"off"}`, monday))
	const resumes = "School resumes on Tuesday, 24 November, at 07:00"
	s.wantMessage(teacherID, classMessage+withNames, "No school X-1 · Monday, 23 November", "Banjir & hujan", resumes)
	for _, who := range []int{adminID, tonoID} {
		s.wantMessage(who, schoolMessage, "No school · Monday, 23 November", "Banjir & hujan", resumes)
	}
	wantParts(t, s.page(teacherID, "/"), `href="`+classMessage+`?`)
	wantParts(t, s.page(tonoID, "/"), `href="`+schoolMessage+`?`)
}

func TestMessageHasNoFiguresBeforeAttendanceCounts(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	params := attendance.DefaultParams()
	params.CountsFrom = attendance.Undecided
	s.node.setUp(t, attendance.SetParams{Params: params})
	s.wantMessage(teacherID, classMessage, "Attendance X-1 · Monday, 23 November", "Not counted yet")
	wantAbsent(t, s.page(teacherID, "/groups/1"), classMessage)
}

func TestOpenPagesContainNoTextThatCouldBecomeOutdated(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	buttons := map[string]string{"/groups/1": classMessage, "/desk": schoolMessage, "/dashboard": schoolMessage}
	for path, message := range buttons {
		page := s.page(adminID, path)
		wantParts(t, page, `href="`+message+`?return=`, `data-sheet="`+message+`/sheet"`, `<dialog class="sheet"`)
		wantAbsent(t, page, "wa.me/?text=Attendance")
	}

	r := s.do(teacherID, "GET", classMessage, "")
	s.want(r, http.StatusOK, "")
	if got := r.Header.Get("Refresh"); got != "60" {
		t.Errorf("the page reloads after %q seconds, want 60", got)
	}
}
