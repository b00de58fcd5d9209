package http_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	cardOfClass = "/recap?view=report_card&group_id=1"
	earlierForm = "/recap/1/earlier-totals"

	// The pupils of newSchool are counted from 1 November.
	bothPupils = "last.3=2026-10-31&last.4=2026-10-31&"
	firstForm  = bothPupils + "confirmed.3=on&confirmed.4=on&"
)

func TestTeacherCopiesEarlierTotalsToTheReportCard(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.wantWords(teacherID, cardOfClass, "Counted only from 1 Nov 2026", "Copy from the paper register")
	s.wantWords(teacherID, "/recap?view=totals&group_id=1", "!"+texttest.English(t, "earlier.copy"))
	s.wantWords(teacherID, earlierForm, "until 31 Oct 2026", "Ani", "Budi", "!"+texttest.English(t, "earlier.delete"))

	refused := s.form(teacherID, earlierForm+"?lang=en", bothPupils+"sick.3=7&absent.4=200", http.StatusBadRequest)
	wantParts(t, string(refused.body), `name="sick.3" value="7"`, `name="absent.4" value="200"`, `id="wrong-4"`)
	s.wantCount("earlier-totals", 0)

	saved := s.form(teacherID, earlierForm, bothPupils+"sick.3=7&absent.4=2", http.StatusSeeOther)
	s.wantWords(teacherID, saved.Header.Get("Location"),
		"Includes totals from the paper register until 31 Oct 2026.", "7 sick", "2 absent",
		"!"+texttest.Phrase(t, "coverage.since", "Counted only from"))
	wantParts(t, s.page(teacherID, earlierForm), `name="sick.3" value="7"`, `name="shown.sick.3" value="7"`)
	s.wantWords(adminID, "/admin/audit", "Guru copied the earlier totals of 2 pupils", "7 sick, 0 excused, 0 absent")

	s.form(teacherID, earlierForm+"/delete", "", http.StatusSeeOther)
	s.wantWords(teacherID, cardOfClass, "Counted only from 1 Nov 2026", "!"+texttest.English(t, "tallied.sick", 7))
	s.wantWords(adminID, "/admin/audit", "Guru deleted the earlier totals of 2 pupils")
}

func TestReportCardAsksForTheTotalsOfAPupilWhoTransfersIn(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	wantParts(t, s.page(teacherID, earlierForm), `type="hidden" name="confirmed.3"`, `type="hidden" name="confirmed.4"`)
	s.form(teacherID, earlierForm, firstForm, http.StatusSeeOther)
	s.wantCount("earlier-totals", 2)
	s.must(adminID, "POST /users", `{"name":"Dewi","role":"student","email":"dewi@sekolah.test"}`)
	s.must(adminID, "POST /groups/1/join", `{"users":[7],"since":"2026-11-18"}`)
	s.wantWords(teacherID, cardOfClass, "Dewi (18 Nov 2026)", "Copy from the paper register")
	s.wantWords(teacherID, earlierForm, "Dewi until 17 Nov 2026", "Dewi was always present",
		"!"+texttest.English(t, "earlier.open.confirm", "Ani"))
	wantParts(t, s.page(teacherID, earlierForm), `type="checkbox" name="confirmed.7"`)

	// The letter of the former school has not arrived, and the teacher corrects a classmate.
	s.form(teacherID, earlierForm, bothPupils+"last.7=2026-11-17&sick.3=1", http.StatusSeeOther)
	s.wantWords(teacherID, cardOfClass, "Dewi (18 Nov 2026)", "1 sick")

	s.form(teacherID, earlierForm, bothPupils+"last.7=2026-11-17&excused.7=4", http.StatusSeeOther)
	s.wantWords(teacherID, cardOfClass, "until 17 Nov 2026 for Dewi.", "4 excused", "!Dewi (18 Nov 2026)")
}

func TestFormOffersToExtendTotalsThatEndTooEarly(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(teacherID, "POST /earlier-totals", `{"user_id":3,"last":"2026-10-20","sick":2}`)
	s.wantWords(teacherID, earlierForm,
		"These numbers end on 20 Oct 2026", "Ani missed no further day until 31 Oct 2026")

	const ticked = firstForm + "sick.3=2&shown.sick.3=2"
	refused := s.form(teacherID, earlierForm, ticked+"&sick.4=x", http.StatusBadRequest)
	wantParts(t, string(refused.body), `name="confirmed.3" value="on" checked`)
	s.form(teacherID, earlierForm, ticked, http.StatusSeeOther)
	s.wantWords(teacherID, cardOfClass, "until 31 Oct 2026.", "2 sick",
		"!"+texttest.Phrase(t, "coverage.since", "Counted only from"))
}

func TestEarlierTotalsAreNewFieldsAndColumns(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-20","code":"sick"}`)
	const file = "GET " + cardOfClass
	before := s.csvOf(file)

	s.must(teacherID, "POST /earlier-totals", `{"user_id":3,"last":"2026-10-31","sick":7,"absent":2}`)
	wantParts(t, string(s.must(teacherID, "GET "+cardOfClass, "").body),
		`"late":0,"sick":1,`, `"report_card":{"sick":8,"excused":0,"absent":2,`,
		`"earlier_totals":[{"first":"2026-07-01","last":"2026-10-31","sick":7,"excused":0,"absent":2}],`+
			`"covered_from":"2026-07-01"`,
		`"earlier_totals":[],"covered_from":"2026-11-01"`)
	wantParts(t, string(s.must(aniID, "GET /earlier-totals?user_id=3&from=2026-07-01&to=2026-12-31", "").body),
		`"sick":7`)

	added := []string{
		"Paper register until,Sick with the paper register,Excused with the paper register," +
			"Absent with the paper register",
		"2026-10-31,8,0,2",
		",0,0,0",
	}
	for i, row := range s.csvOf(file) {
		if want := slices.Concat(before[i], strings.Split(added[i], ",")); !slices.Equal(row, want) {
			t.Errorf("row %d is %q, want %q", i, row, want)
		}
	}
}
