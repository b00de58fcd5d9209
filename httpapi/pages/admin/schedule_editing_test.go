package admin_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

const firstEntry = "/admin/calendar/entries/1"

// editForm returns the form of the first calendar entry, with some fields changed.
func editForm(s world.School, changes string) string {
	s.T.Helper()
	return hoursFormOn(s.T, s.Page(world.AdminID, firstEntry), changes)
}

func TestEditOfACalendarEntryKeepsWhatTheUserHasNotChanged(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	club := s.AddDepartment("PKL", "3")
	s.Must(world.AdminID, "POST /special-days", fmt.Sprintf(`{"name":"Ujian","first":"2026-12-01","last":"2026-12-05",`+
		`"kind":"hours","groups":[2,%v],"replaces_class":true,"ends":[null,null,null,null,"10:30",null,null],`+
		`"sessions":[{"start":"07:30","end":"11:00","opens":-30},{"start":"15:00","end":"17:00"}]}`, club))
	s.Must(world.AdminID, fmt.Sprint("DELETE /groups/", club), "")
	stored := func() string {
		doc := s.Must(world.AdminID, "GET /special-days/1", "").Doc
		return fmt.Sprint(doc["first"], doc["last"], doc["groups"], doc["replaces_class"], doc["keep_days_off"],
			doc["ends"], doc["sessions"])
	}
	before := stored()

	world.WantParts(t, s.Page(world.AdminID, "/admin/time"), `href="`+firstEntry+`"`)
	s.Submit(world.AdminID, firstEntry, editForm(s, "name=PAS"), http.StatusSeeOther)
	if s.WantEntries("[PAS]"); stored() != before {
		t.Errorf("got %s, want %s", stored(), before)
	}
	world.WantParts(t,
		string(s.Submit(world.AdminID, firstEntry, editForm(s, "end=16.00"), http.StatusBadRequest).Bytes),
		`id="wrong-end"`)

	off := editForm(s, fmt.Sprintf("kind=off&last=&pick.2=&pick.%v=", club))
	message := s.MessageAfter(world.AdminID, s.Submit(world.AdminID, firstEntry, off, http.StatusSeeOther))
	world.WantParts(t, message, "PAS · No school · Tuesday, 1 December 2026")
	s.WantAni("2026-12-01", "no_school")
	s.WantAni("2026-12-02", "not_yet")
}

func TestInterruptedEditLeavesExactlyOneCalendarEntry(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /special-days", `{"name":"Libur","first":"2026-12-01","kind":"off"}`)
	form, stale := editForm(s, "name=Nyepi&first=2026-12-02"), editForm(s, "name=Waisak")

	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	world.WantParts(t, string(s.Submit(world.AdminID, firstEntry, form, http.StatusServiceUnavailable).Bytes),
		`value="Nyepi"`)
	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	s.WantEntries("[Libur]")
	for range 2 { // The response to the first one is lost.
		s.Submit(world.AdminID, firstEntry, form, http.StatusSeeOther)
	}
	s.WantEntries("[Nyepi]")

	conflict := string(s.Submit(world.AdminID, firstEntry, stale, http.StatusConflict).Bytes)
	world.WantParts(t, world.WordsOf(conflict), "Someone else has just changed it", "Saved now: Nyepi")
	s.Submit(world.AdminID, firstEntry, hoursFormOn(t, conflict, ""), http.StatusSeeOther)
	s.WantEntries("[Waisak]")

	form = editForm(s, "")
	deleted := s.Submit(world.AdminID, "/admin/calendar/delete", "delete=1", http.StatusSeeOther)
	world.WantParts(t, s.MessageAfter(world.AdminID, deleted), "Waisak · Tuesday, 1 December 2026")
	s.Submit(world.AdminID, firstEntry, form, http.StatusNotFound)
	s.WantEntries("[]")
}

func TestEditAsksAboutPastDaysAndNamesTheEntriesThatOverrideIt(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /special-days",
		fmt.Sprintf(`{"name":"Libur","first":%q,"kind":"off"}`, world.LastFriday))
	world.WantParts(t, s.Confirm(world.AdminID, firstEntry, editForm(s, "first="+world.Tuesday)), "20 November")
	s.WantAni(world.LastFriday, world.Unknown)
	s.WantAni(world.Tuesday, "no_school")

	s.Must(world.AdminID, "POST /special-days",
		fmt.Sprintf(`{"name":"Upacara","first":%q,"kind":"hours","sessions":%s}`, world.Tuesday, world.LaterDay))
	s.WantWords(world.AdminID, firstEntry, "“Upacara” applies instead.")
}

func TestEditOfAnEntryLeavesALaterEntryWithinIt(t *testing.T) {
	t.Parallel()
	const entry = `{"name":%q,"first":%q,"last":%q,"kind":"hours","sessions":[{"start":%q,"end":"11:00"}]}`
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /special-days",
		fmt.Sprintf(entry, "Ramadan", world.LastFriday, world.LastFriday, "07:00"))
	s.Must(world.AdminID, "POST /special-days",
		fmt.Sprintf(entry, "Ujian", world.LastFriday, world.LastFriday, "08:00"))
	world.Gate("in", world.LastFriday, "07:30")(s)
	s.WantAni(world.LastFriday, "present")

	// No past day changes, so the form asks no question.
	s.Submit(world.AdminID, firstEntry, editForm(s, "name=Puasa"), http.StatusSeeOther)
	s.WantAni(world.LastFriday, "present")
	s.WantWords(world.AdminID, "/admin/time", "Puasa", "with exceptions", "“Ujian” applies instead.")

	s.Must(world.AdminID, "PATCH /special-days/1", `{"first":"2026-11-19"}`)
	s.WantAni(world.LastFriday, "present")
}

func TestSameHolidayIsAddedOnce(t *testing.T) {
	t.Parallel()
	const holiday = "name=Nyepi&kind=off&first=" + world.Tuesday
	s := world.NewSchool(t)
	for range 2 { // The second request is a retry.
		s.Form(world.AdminID, "/admin/calendar", holiday+"&key="+world.Key1, http.StatusSeeOther)
	}
	world.WantParts(t, string(s.Form(world.AdminID, "/admin/calendar", holiday, http.StatusBadRequest).Bytes),
		`id="wrong-day_off"`)
	s.WantEntries("[Nyepi]")

	s.Must(world.AdminID, "POST /special-days",
		fmt.Sprintf(`{"name":"Upacara","first":%q,"kind":"hours","sessions":%s}`, world.Tuesday, world.LaterDay))
	s.Form(world.AdminID, "/admin/calendar", holiday, http.StatusSeeOther)
	s.WantAni(world.Tuesday, "no_school")
}

func TestPageNamesTheDayOnWhichLaterHoursEndTheSavedOnes(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/schedule", strings.Replace(world.WeekForm, world.Monday, world.Friday, 1),
		http.StatusSeeOther)
	saved := s.Form(world.AdminID, "/admin/schedule", strings.Replace(world.WeekForm, world.Monday, world.Tuesday, 1),
		http.StatusSeeOther)
	world.WantParts(t, s.MessageAfter(world.AdminID, saved), "hanya berlaku sampai", "24 Nov 2026 – 26 Nov 2026")
	s.WantWords(world.AdminID, "/admin/schedule", "From 24 Nov 2026 until 26 Nov 2026")
}
