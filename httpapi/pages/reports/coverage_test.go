package reports_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const countedSince = "Counted only from 17 Nov 2026."

func TestEveryReportNamesItsFirstCountedDay(t *testing.T) {
	t.Parallel()
	s := world.NewJournalSchool(t)
	pages := []string{
		"/recap", "/recap?group_id=1", "/recap?all=true", "/timesheets?user_id=3",
		world.JournalPath + "?from=2026-11-01", world.JournalPath + "?from=2026-11-01&group_id=1",
		"/at-risk?from=2026-11-01", "/weeks?from=2026-11-01",
		"/recap?group_id=1&view=totals&from=2026-11-01", "/recap?group_id=1&view=report_card&from=2026-11-01",
	}
	for _, path := range pages {
		s.WantWords(world.AdminID, path, "!"+texttest.Phrase(t, "coverage.since", "Counted only"))
	}

	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"2026-11-17"}`)
	for _, path := range pages {
		s.WantWords(world.AdminID, path, countedSince)
	}
	s.WantWords(world.AdminID, "/people/3/days/"+world.Monday, "!"+countedSince) // A pupil's page is not a report.
	s.WantWords(world.AniID, "/history", "!"+countedSince)
	s.WantWords(world.AdminID, "/people/3/summons", "17 November 2026", "!1 July 2026")
	reports := []string{"/recap?view=report_card", "/timesheets?user_id=3", "/at-risk?", "/lessons?group_id=1"}
	for _, path := range reports {
		book := s.Workbook(s.Must(world.AdminID, "GET "+path+"&format=xlsx&lang=en", "").Bytes)
		cells, err := book.SearchSheet(book.GetSheetName(0), countedSince, true)
		if err != nil || len(cells) != 1 {
			t.Errorf("%s has the sentence in %v: %v", path, cells, err)
		}
	}
}

func TestNoteBeforeTheFirstCountedDaySaysThatItDoesNotCount(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"2026-11-17"}`)
	const marked = "days before 17 Nov 2026 are not counted"
	save := func(day string) string {
		r := s.Form(world.AdminID, "/people/3/days/"+day+"/notes", world.OtherDates+"code=sick&first="+day,
			http.StatusSeeOther)
		return r.Header.Get("Location")
	}

	s.WantWords(world.AdminID, save("2026-11-17"), "The note is saved", "!"+marked)
	s.WantWords(world.AdminID, save("2026-11-16"), "appear in no report", marked,
		"!"+texttest.English(t, "did.note_saved"))
	s.WantWords(world.AniID, "/history", marked)
}

func TestParentSeesTheCountedDaysAndAWaitingReport(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"2026-11-17"}`)
	s.ReportSick(world.AniID, 0)
	s.SetClock(world.Tuesday, "06:30")

	mother.Open(world.AnisPage, http.StatusOK, "December 2026 "+countedSince)
	mother.Open("/family", http.StatusOK, "Sick · 23 Nov 2026.")
}
