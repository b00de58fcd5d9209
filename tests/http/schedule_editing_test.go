package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster"
)

const firstEntry = "/admin/calendar/entries/1"

// editForm returns the form of the first calendar entry, with some fields changed.
func (s school) editForm(changes string) string {
	s.t.Helper()
	return hoursFormOn(s.t, s.page(adminID, firstEntry), changes)
}

func (s school) wantEntries(want string) {
	s.t.Helper()
	if got := fmt.Sprint(ids(s.must(adminID, "GET /special-days", ""), "name")); got != want {
		s.t.Errorf("the calendar has %s, want %s", got, want)
	}
}

func TestEditOfACalendarEntryKeepsWhatTheUserHasNotChanged(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	club := s.addDepartment("PKL", "3")
	s.must(adminID, "POST /special-days", fmt.Sprintf(`{"name":"Ujian","first":"2026-12-01","last":"2026-12-05",`+
		`"kind":"hours","groups":[2,%v],"replaces_class":true,"ends":[null,null,null,null,"10:30",null,null],`+
		`"sessions":[{"start":"07:30","end":"11:00","opens":-30},{"start":"15:00","end":"17:00"}]}`, club))
	s.must(adminID, fmt.Sprint("DELETE /groups/", club), "")
	stored := func() string {
		doc := s.must(adminID, "GET /special-days/1", "").doc
		return fmt.Sprint(doc["first"], doc["last"], doc["groups"], doc["replaces_class"], doc["keep_days_off"],
			doc["ends"], doc["sessions"])
	}
	before := stored()

	wantParts(t, s.page(adminID, "/admin/time"), `href="`+firstEntry+`"`)
	s.submit(adminID, firstEntry, s.editForm("name=PAS"), http.StatusSeeOther)
	if s.wantEntries("[PAS]"); stored() != before {
		t.Errorf("got %s, want %s", stored(), before)
	}
	wantParts(t, string(s.submit(adminID, firstEntry, s.editForm("end=16.00"), http.StatusBadRequest).body),
		`id="wrong-end"`)

	off := s.editForm(fmt.Sprintf("kind=off&last=&pick.2=&pick.%v=", club))
	message := s.messageAfter(adminID, s.submit(adminID, firstEntry, off, http.StatusSeeOther))
	wantParts(t, message, "PAS · No school · Tuesday, 1 December 2026")
	s.wantAni("2026-12-01", "no_school")
	s.wantAni("2026-12-02", "not_yet")
}

func TestInterruptedEditLeavesExactlyOneCalendarEntry(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /special-days", `{"name":"Libur","first":"2026-12-01","kind":"off"}`)
	form, stale := s.editForm("name=Nyepi&first=2026-12-02"), s.editForm("name=Waisak")

	s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	wantParts(t, string(s.submit(adminID, firstEntry, form, http.StatusServiceUnavailable).body), `value="Nyepi"`)
	s.node.set(func(n *fakeNode) { n.proposeErr = nil })
	s.wantEntries("[Libur]")
	for range 2 { // The response to the first one is lost.
		s.submit(adminID, firstEntry, form, http.StatusSeeOther)
	}
	s.wantEntries("[Nyepi]")

	conflict := string(s.submit(adminID, firstEntry, stale, http.StatusConflict).body)
	wantParts(t, wordsOf(conflict), "Someone else has just changed it", "Saved now: Nyepi")
	s.submit(adminID, firstEntry, hoursFormOn(t, conflict, ""), http.StatusSeeOther)
	s.wantEntries("[Waisak]")

	form = s.editForm("")
	deleted := s.submit(adminID, "/admin/calendar/delete", "delete=1", http.StatusSeeOther)
	wantParts(t, s.messageAfter(adminID, deleted), "Waisak · Tuesday, 1 December 2026")
	s.submit(adminID, firstEntry, form, http.StatusNotFound)
	s.wantEntries("[]")
}

func TestEditAsksAboutPastDaysAndNamesTheEntriesThatOverrideIt(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /special-days", fmt.Sprintf(`{"name":"Libur","first":%q,"kind":"off"}`, lastFriday))
	wantParts(t, s.confirm(adminID, firstEntry, s.editForm("first="+tuesday)), "20 November")
	s.wantAni(lastFriday, unknown)
	s.wantAni(tuesday, "no_school")

	s.must(adminID, "POST /special-days",
		fmt.Sprintf(`{"name":"Upacara","first":%q,"kind":"hours","sessions":%s}`, tuesday, laterDay))
	s.wantWords(adminID, firstEntry, "“Upacara” applies instead.")
}

func TestEditOfAnEntryLeavesALaterEntryWithinIt(t *testing.T) {
	t.Parallel()
	const entry = `{"name":%q,"first":%q,"last":%q,"kind":"hours","sessions":[{"start":%q,"end":"11:00"}]}`
	s := newSchool(t)
	s.must(adminID, "POST /special-days", fmt.Sprintf(entry, "Ramadan", lastFriday, lastFriday, "07:00"))
	s.must(adminID, "POST /special-days", fmt.Sprintf(entry, "Ujian", lastFriday, lastFriday, "08:00"))
	gate("in", lastFriday, "07:30")(s)
	s.wantAni(lastFriday, "present")

	// No past day changes, so the form asks no question.
	s.submit(adminID, firstEntry, s.editForm("name=Puasa"), http.StatusSeeOther)
	s.wantAni(lastFriday, "present")
	s.wantWords(adminID, "/admin/time", "Puasa", "with exceptions", "“Ujian” applies instead.")

	s.must(adminID, "PATCH /special-days/1", `{"first":"2026-11-19"}`)
	s.wantAni(lastFriday, "present")
}

func TestSameHolidayIsAddedOnce(t *testing.T) {
	t.Parallel()
	const holiday = "name=Nyepi&kind=off&first=" + tuesday
	s := newSchool(t)
	for range 2 { // The second request is a retry.
		s.form(adminID, "/admin/calendar", holiday+"&key="+key1, http.StatusSeeOther)
	}
	wantParts(t, string(s.form(adminID, "/admin/calendar", holiday, http.StatusBadRequest).body), `id="wrong-day_off"`)
	s.wantEntries("[Nyepi]")

	s.must(adminID, "POST /special-days",
		fmt.Sprintf(`{"name":"Upacara","first":%q,"kind":"hours","sessions":%s}`, tuesday, laterDay))
	s.form(adminID, "/admin/calendar", holiday, http.StatusSeeOther)
	s.wantAni(tuesday, "no_school")
}

func TestPageNamesTheDayOnWhichLaterHoursEndTheSavedOnes(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(adminID, "/admin/schedule", strings.Replace(weekForm, monday, friday, 1), http.StatusSeeOther)
	saved := s.form(adminID, "/admin/schedule", strings.Replace(weekForm, monday, tuesday, 1), http.StatusSeeOther)
	wantParts(t, s.messageAfter(adminID, saved), "hanya berlaku sampai", "24 Nov 2026 – 26 Nov 2026")
	s.wantWords(adminID, "/admin/schedule", "From 24 Nov 2026 until 26 Nov 2026")
}
