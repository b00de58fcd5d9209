package http_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

var closedMonthBoxes = regexp.MustCompile(`<input type="checkbox" name="(closed\.[\d-]+)"`)

// confirm sends a form that changes past days, and accepts the question with all its months. It returns the question.
func (s school) confirm(who int, path, body string) (asked string) {
	s.t.Helper()
	before := s.node.proposals()
	r := s.do(who, "POST", path, body, "Content-Type", formMedia, "Accept-Language", "en")
	s.want(r, http.StatusOK, "")
	if s.node.proposals() != before {
		s.t.Errorf("%s was saved without a confirmation", body)
	}

	_, page, _ := strings.Cut(string(r.body), "<main")
	fields := make(url.Values)
	for _, input := range inputs.FindAllStringSubmatch(page, -1) {
		fields.Set(input[1], html.UnescapeString(input[2]))
	}
	for _, box := range closedMonthBoxes.FindAllStringSubmatch(page, -1) {
		s.form(who, path, fields.Encode(), http.StatusOK)
		fields.Set(box[1], "on")
	}
	s.form(who, path, fields.Encode(), http.StatusSeeOther)
	return wordsOf(page)
}

func TestDayOffInAClosedMonthIsAskedAboutAndStaysOnHome(t *testing.T) {
	t.Parallel()
	const changed = "November 2026 has changed since it was closed"
	s := newSchool(t)
	s.checkInAt("06:58", aniID, "in")
	s.closeNovember()
	s.wantWords(adminID, "/admin", "!"+changed)

	wantParts(t, s.confirm(adminID, "/admin/calendar", "name=Libur&kind=off&first=2026-11-21&last=2026-12-04"),
		"You entered: Saturday, 21 November 2026 – Friday, 4 December 2026",
		"10 school days: Saturday, 21 November 2026 – Wednesday, 2 December 2026.", "recorded on 1 day.",
		"closed month November 2026 (X-1, X-2)")

	s.travelTo("2027-03-01")
	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2027-03-01"}`)
	s.wantWords(adminID, "/admin", changed, "closes it again: X-1, X-2")
	s.wantWords(teacherID, "/dashboard", changed)
	s.wantWords(teacherID, "/dashboard/changed", changed)
	wantParts(t, string(s.do(teacherID, "GET", "/dashboard/changed", "").body), "data-final")

	s.must(adminID, "POST /closings", `{"month":"2026-11","reason":"libur"}`)
	s.wantWords(adminID, "/admin", "!"+changed)
	wantParts(t, s.confirm(adminID, "/admin/calendar/delete", "delete=1"), "closed month November 2026")
	s.wantWords(adminID, "/admin", changed)
}

func TestLaterFirstDayThatCountsNeedsTheNameOfAClosedMonth(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.closeNovember()
	form := "counts_from=2026-12-01&past_since=2026-11-01"
	wantParts(t, wordsOf(s.posted("/admin/first-day", form, http.StatusOK)), "closed month November 2026")
	s.form(adminID, "/admin/first-day", "counts_from=2026-12-03", http.StatusOK)
	if s.sheet("group_id=1&month=2026-11").Revision != 1 {
		t.Fatal("November has changed without a confirmation")
	}

	s.form(adminID, "/admin/first-day", form+"&closed.2026-11=on", http.StatusSeeOther)
	s.wantDayMarks(aniID, monday, "no_school")
}

func TestCheckInsOfAMachineNeedTheNameOfAClosedMonth(t *testing.T) {
	t.Parallel()
	const asked = "closed month November 2026 (X-1)"
	w := newWall(t).add().connect()
	w.closeNovember()

	w.touch(monday, "06:50", "13")
	page := w.do(adminID, "POST", bundlePath+"/files", onlyFile(w.Attlog()), "Content-Type", uploadMedia)
	w.work()
	page = w.form(adminID, page.Header.Get("Location"), "since=2026-11-02", http.StatusSeeOther)
	preview := page.Header.Get("Location")
	w.work()
	wantParts(t, w.posted(preview, "apply=on", http.StatusOK), `href="`+preview+`"`)
	wantParts(t, w.confirm(adminID, preview, "apply=on"), asked)
	w.work()
	w.wantAni(monday, "present")

	w.touch(tuesday, "06:50", "13")
	w.touch("2026-12-01", "06:50", "13")
	w.upload()
	w.form(adminID, bundlePath, "decision=accept&since=2026-12-01", http.StatusSeeOther)
	w.work()
	wantParts(t, w.confirm(adminID, bundlePath, "decision=accept&since=2026-11-02"), asked, "2 November 2026")
	w.work()
	w.wantAni(tuesday, "present")
}
