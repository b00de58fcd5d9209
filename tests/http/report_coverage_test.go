package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const countedSince = "Counted only from 17 Nov 2026."

func TestEveryReportNamesItsFirstCountedDay(t *testing.T) {
	t.Parallel()
	s := newJournalSchool(t)
	pages := []string{
		"/recap", "/recap?group_id=1", "/recap?all=true", "/timesheets?user_id=3",
		journalPath + "?from=2026-11-01", journalPath + "?from=2026-11-01&group_id=1",
		"/at-risk?from=2026-11-01", "/weeks?from=2026-11-01",
		"/recap?group_id=1&view=totals&from=2026-11-01", "/recap?group_id=1&view=report_card&from=2026-11-01",
	}
	for _, path := range pages {
		s.wantWords(adminID, path, "!"+texttest.Phrase(t, "coverage.since", "Counted only"))
	}

	s.must(adminID, "PATCH /settings", `{"counts_from":"2026-11-17"}`)
	for _, path := range pages {
		s.wantWords(adminID, path, countedSince)
	}
	s.wantWords(adminID, "/people/3/days/"+monday, "!"+countedSince) // A pupil's page is not a report.
	s.wantWords(aniID, "/history", "!"+countedSince)
	s.wantWords(adminID, "/people/3/summons", "17 November 2026", "!1 July 2026")
	reports := []string{"/recap?view=report_card", "/timesheets?user_id=3", "/at-risk?", "/lessons?group_id=1"}
	for _, path := range reports {
		book := s.workbook(s.must(adminID, "GET "+path+"&format=xlsx&lang=en", "").body)
		cells, err := book.SearchSheet(book.GetSheetName(0), countedSince, true)
		if err != nil || len(cells) != 1 {
			t.Errorf("%s has the sentence in %v: %v", path, cells, err)
		}
	}
}

func TestNoteBeforeTheFirstCountedDaySaysThatItDoesNotCount(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "PATCH /settings", `{"counts_from":"2026-11-17"}`)
	const marked = "days before 17 Nov 2026 are not counted"
	save := func(day string) string {
		r := s.form(adminID, "/people/3/days/"+day+"/notes", otherDates+"code=sick&first="+day, http.StatusSeeOther)
		return r.Header.Get("Location")
	}

	s.wantWords(adminID, save("2026-11-17"), "The note is saved", "!"+marked)
	s.wantWords(adminID, save("2026-11-16"), "appear in no report", marked,
		"!"+texttest.English(t, "did.note_saved"))
	s.wantWords(aniID, "/history", marked)
}

func TestParentSeesTheCountedDaysAndAWaitingReport(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.must(adminID, "PATCH /settings", `{"counts_from":"2026-11-17"}`)
	s.reportSick(aniID, 0)
	s.setClock(tuesday, "06:30")

	mother.open(anisPage, http.StatusOK, "December 2026 "+countedSince)
	mother.open("/family", http.StatusOK, "Sick · 23 Nov 2026.")
}
