package reports_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	cardOfClass = "/recap?view=report_card&group_id=1"
	earlierForm = "/recap/1/earlier-totals"

	// The pupils of world.NewSchool are counted from 1 November.
	bothPupils = "last.3=2026-10-31&last.4=2026-10-31&"
	firstForm  = bothPupils + "confirmed.3=on&confirmed.4=on&"
)

func TestTeacherCopiesEarlierTotalsToTheReportCard(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.WantWords(world.TeacherID, cardOfClass, "Counted only from 1 Nov 2026", "Copy from the paper register")
	s.WantWords(world.TeacherID, "/recap?view=totals&group_id=1", "!"+texttest.English(t, "earlier.copy"))
	s.WantWords(world.TeacherID, earlierForm, "until 31 Oct 2026", "Ani", "Budi",
		"!"+texttest.English(t, "earlier.delete"))

	refused := s.Form(world.TeacherID, earlierForm+"?lang=en", bothPupils+"sick.3=7&absent.4=200",
		http.StatusBadRequest)
	world.WantParts(t, string(refused.Bytes), `name="sick.3" value="7"`, `name="absent.4" value="200"`, `id="wrong-4"`)
	s.WantCount("earlier-totals", 0)

	saved := s.Form(world.TeacherID, earlierForm, bothPupils+"sick.3=7&absent.4=2", http.StatusSeeOther)
	s.WantWords(world.TeacherID, saved.Header.Get("Location"),
		"Includes totals from the paper register until 31 Oct 2026.", "7 sick", "2 absent",
		"!"+texttest.Phrase(t, "coverage.since", "Counted only from"))
	world.WantParts(t, s.Page(world.TeacherID, earlierForm), `name="sick.3" value="7"`, `name="shown.sick.3" value="7"`)
	s.WantWords(world.AdminID, "/admin/audit", "Guru copied the earlier totals of 2 pupils",
		"7 sick, 0 excused, 0 absent")

	s.Form(world.TeacherID, earlierForm+"/delete", "", http.StatusSeeOther)
	s.WantWords(world.TeacherID, cardOfClass, "Counted only from 1 Nov 2026",
		"!"+texttest.English(t, "tallied.sick", 7))
	s.WantWords(world.AdminID, "/admin/audit", "Guru deleted the earlier totals of 2 pupils")
}

func TestReportCardAsksForTheTotalsOfAPupilWhoTransfersIn(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.WantParts(t, s.Page(world.TeacherID, earlierForm), `type="hidden" name="confirmed.3"`,
		`type="hidden" name="confirmed.4"`)
	s.Form(world.TeacherID, earlierForm, firstForm, http.StatusSeeOther)
	s.WantCount("earlier-totals", 2)
	s.Must(world.AdminID, "POST /users", `{"name":"Dewi","role":"student","email":"dewi@sekolah.test"}`)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[7],"since":"2026-11-18"}`)
	s.WantWords(world.TeacherID, cardOfClass, "Dewi (18 Nov 2026)", "Copy from the paper register")
	s.WantWords(world.TeacherID, earlierForm, "Dewi until 17 Nov 2026", "Dewi was always present",
		"!"+texttest.English(t, "earlier.open.confirm", "Ani"))
	world.WantParts(t, s.Page(world.TeacherID, earlierForm), `type="checkbox" name="confirmed.7"`)

	// The letter of the former school has not arrived, and the teacher corrects a classmate.
	s.Form(world.TeacherID, earlierForm, bothPupils+"last.7=2026-11-17&sick.3=1", http.StatusSeeOther)
	s.WantWords(world.TeacherID, cardOfClass, "Dewi (18 Nov 2026)", "1 sick")

	s.Form(world.TeacherID, earlierForm, bothPupils+"last.7=2026-11-17&excused.7=4", http.StatusSeeOther)
	s.WantWords(world.TeacherID, cardOfClass, "until 17 Nov 2026 for Dewi.", "4 excused", "!Dewi (18 Nov 2026)")
}

func TestFormOffersToExtendTotalsThatEndTooEarly(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.TeacherID, "POST /earlier-totals", `{"user_id":3,"last":"2026-10-20","sick":2}`)
	s.WantWords(world.TeacherID, earlierForm,
		"These numbers end on 20 Oct 2026", "Ani missed no further day until 31 Oct 2026")

	const ticked = firstForm + "sick.3=2&shown.sick.3=2"
	refused := s.Form(world.TeacherID, earlierForm, ticked+"&sick.4=x", http.StatusBadRequest)
	world.WantParts(t, string(refused.Bytes), `name="confirmed.3" value="on" checked`)
	s.Form(world.TeacherID, earlierForm, ticked, http.StatusSeeOther)
	s.WantWords(world.TeacherID, cardOfClass, "until 31 Oct 2026.", "2 sick",
		"!"+texttest.Phrase(t, "coverage.since", "Counted only from"))
}

func TestEarlierTotalsAreNewFieldsAndColumns(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-20","code":"sick"}`)
	const file = "GET " + cardOfClass
	before := s.CSVOf(file)

	s.Must(world.TeacherID, "POST /earlier-totals", `{"user_id":3,"last":"2026-10-31","sick":7,"absent":2}`)
	world.WantParts(t, string(s.Must(world.TeacherID, "GET "+cardOfClass, "").Bytes),
		`"late":0,"sick":1,`, `"report_card":{"sick":8,"excused":0,"absent":2,`,
		`"earlier_totals":[{"first":"2026-07-01","last":"2026-10-31","sick":7,"excused":0,"absent":2}],`+
			`"covered_from":"2026-07-01"`,
		`"earlier_totals":[],"covered_from":"2026-11-01"`)
	world.WantParts(t,
		string(s.Must(world.AniID, "GET /earlier-totals?user_id=3&from=2026-07-01&to=2026-12-31", "").Bytes),
		`"sick":7`)

	added := []string{
		"Paper register until,Sick with the paper register,Excused with the paper register," +
			"Absent with the paper register",
		"2026-10-31,8,0,2",
		",0,0,0",
	}
	for i, row := range s.CSVOf(file) {
		if want := slices.Concat(before[i], strings.Split(added[i], ",")); !slices.Equal(row, want) {
			t.Errorf("row %d is %q, want %q", i, row, want)
		}
	}
}
