package reports_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
	"github.com/xuri/excelize/v2"
)

// signedWorkbook returns the texts of all cells of a download.
func signedWorkbook(s world.School, who int, path string) string {
	s.T.Helper()
	book, err := excelize.OpenReader(bytes.NewReader(s.Get(who, path).Bytes))
	if err != nil {
		s.T.Fatal(err)
	}
	var text strings.Builder
	for _, name := range book.GetSheetList() {
		rows, err := book.GetRows(name)
		if err != nil {
			s.T.Fatal(err)
		}
		fmt.Fprintln(&text, name, rows)
	}
	return text.String()
}

func typeLetterhead(s world.School, fields string) {
	s.T.Helper()
	s.Form(world.AdminID, "/admin/letterhead", fields, http.StatusSeeOther)
}

func setSquareLogo(s world.School, side int) {
	s.T.Helper()
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewNRGBA(image.Rect(0, 0, side, side))); err != nil {
		s.T.Fatal(err)
	}
	s.Want(s.UploadLogo(file.String()), http.StatusSeeOther, "")
}

// returnOn moves the clock to a later morning, on which the staff sign in again.
func returnOn(s world.School, day string) {
	s.SetClock(day, "08:00")
	s.Token[world.AdminID], s.Token[world.TeacherID] = "", ""
}

func TestSignedSheetsKeepTheirNamesSignersAndLetterhead(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	setSquareLogo(s, 40)
	typeLetterhead(s, "above=Yayasan+Lama&address=Jl.+Mawar&place=Bogor&principal=Dra.+Lama&principal_nip=1970")
	s.Must(world.AdminID, "POST /closings", world.AllNovember)
	read := func() []string {
		return []string{
			s.SignedPaper(world.AdminID, world.SignedSheet),
			s.SignedPaper(world.AdminID, world.SignedSheet+"&revision=1"),
			s.SignedPaper(world.AdminID, world.MonthEnd+"/sheets"),
			signedWorkbook(s, world.AdminID, world.MonthEnd+"/excel"),
			string(s.Must(world.AdminID, "GET /recap?format=csv&"+world.November, "").Bytes),
		}
	}
	signed := read()
	world.WantParts(t, signed[0], "Yayasan Lama", "Bogor, 1 December 2026", "Dra. Lama", "Siswa 01", "X/3")

	returnOn(s, "2026-12-03")
	setSquareLogo(s, 50)
	typeLetterhead(s, "above=Yayasan+Baru&place=Depok&principal=Drs.+Baru&principal_nip=1980")
	nis := attendance.Identifier{Kind: attendance.NIS, Value: "777"}
	s.Node.SetUp(t, attendance.PutUser{
		UserID: world.FirstPupil, Name: "Zaki", Identifiers: []attendance.Identifier{nis},
	})
	s.Must(world.AdminID, "PATCH /users/2", `{"name":"Wali Baru"}`)
	s.Must(world.AdminID, "PATCH /groups/3", `{"name":"XI/3"}`)
	if diff := cmp.Diff(signed, read()); diff != "" {
		t.Errorf("signed sheets have changed: %s", diff)
	}
	logo, err := png.DecodeConfig(bytes.NewReader(s.Get(world.AdminID, world.LogoAddress.FindString(signed[0])).Bytes))
	if err != nil || logo.Width != 40 {
		t.Errorf("the signed sheet has a logo of %d pixels: %v", logo.Width, err)
	}
	december := s.SignedPaper(world.AdminID, "/recap?group_id=3&month=2026-12")
	world.WantParts(t, december, "Yayasan Baru", "Drs. Baru", "Zaki", "XI/3")
}

func TestRenamedClassKeepsItsPlaceAmongSignedSheets(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	s.Must(world.AdminID, "POST /closings", world.AllNovember)
	read := func() []string {
		return []string{
			s.SignedPaper(world.AdminID, world.MonthEnd+"/sheets"),
			signedWorkbook(s, world.AdminID, world.MonthEnd+"/excel"),
		}
	}
	signed := read()

	s.Must(world.AdminID, "PATCH /groups/1", `{"name":"XI-1"}`)
	if diff := cmp.Diff(signed, read()); diff != "" {
		t.Errorf("signed sheets have changed: %s", diff)
	}
}

func TestRenewalGivesASheetTodaysNames(t *testing.T) {
	t.Parallel()
	for _, page := range []string{world.SignedSheet, world.MonthEnd} {
		s := world.NewNovember(t)
		s.Must(world.AdminID, "POST /closings", world.AllNovember)
		code, heading := s.Sheet(world.November).Fingerprint, texttest.English(t, "renewal.heading")
		s.WantWords(world.AdminID, page, "!"+heading)
		s.Must(world.AdminID, "PATCH /users/7", `{"name":"Siswa Satu"}`)
		s.Must(world.AdminID, "PATCH /groups/3", `{"name":"XI/3"}`)
		s.WantWords(world.AdminID, page, heading, "Siswa 01, 0000, 0051234500", "→ Siswa Satu", "X/3 → XI/3")
		s.WantWords(world.TeacherID, world.SignedSheet, "!"+heading)
		s.Form(world.TeacherID, page, "form=renewal", http.StatusForbidden)

		for range 2 {
			s.Form(world.AdminID, page, "form=renewal", http.StatusSeeOther)
		}
		world.WantParts(t, world.WordsOf(s.SignedPaper(world.TeacherID, world.SignedSheet)), "Siswa Satu", "· X/3 ·",
			"Revision 2 · verification code "+code, "Names or letterhead updated")
		world.WantParts(t, s.SignedPaper(world.TeacherID, world.SignedSheet+"&revision=1"), "Siswa 01",
			"superseded by revision 2")

		s.Form(world.AdminID, page, "form=renewal&group_names=on", http.StatusSeeOther)
		s.WantWords(world.AdminID, world.SignedSheet, "· XI/3 ·", "Revision 3 · verification code "+code, "!"+heading)
	}
}

func TestRevisionOfAnEarlierReleaseKeepsTheNameOfItsGroup(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	s.CloseAt(attendance.ImprintLevel - 1)
	code := s.Sheet(world.November).Fingerprint
	s.Must(world.AdminID, "PATCH /users/7", `{"name":"Siswa Satu"}`)
	s.Must(world.AdminID, "PATCH /groups/3", `{"name":"XI/3"}`)
	world.WantParts(t, s.SignedPaper(world.AdminID, world.SignedSheet), "· X/3 ·", "Siswa Satu", code)

	s.Must(world.AdminID, "POST /corrections", world.SickOnThe2nd)
	world.WantParts(t, s.SignedPaper(world.AdminID, world.SignedSheet), "· X/3 ·", "Revision 2")
}

func TestErasureRemovesANameFromSignedSheets(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	s.Must(world.AdminID, "PATCH /users/2", `{"name":"Ratnasari"}`)
	typeLetterhead(s, "principal=Dra.+Ratnasari,+M.Pd.&principal_nip=1970")
	s.Must(world.AdminID, "POST /closings", world.AllNovember)
	s.Must(world.AdminID, "POST /corrections", world.SickOnThe2nd)
	typeLetterhead(s, "principal=Drs.+Baru")
	s.WantWords(world.AdminID, world.SignedSheet, "Dra. Ratnasari", "Siswa 03", "surat dokter")

	for _, user := range []int{2, 9} {
		s.Must(world.AdminID, fmt.Sprint("PATCH /users/", user), `{"name":"Renamed"}`)
		s.Must(world.AdminID, fmt.Sprint("DELETE /users/", user), "")
		s.Must(world.AdminID, fmt.Sprintf("POST /users/%d/erase", user), "")
	}
	for _, path := range []string{world.SignedSheet, world.SignedSheet + "&revision=1", world.MonthEnd + "/sheets"} {
		s.WantWords(world.AdminID, path, "#2", "#9", "!Ratnasari", "!1970", "!Siswa 03", "!surat dokter")
	}
}

func TestErasureRemovesAPrincipalWhoHadNoAccountAtTheClosing(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	typeLetterhead(s, "principal=Dra.+Ratnasari,+M.Pd.&principal_nip=1970")
	s.Must(world.AdminID, "POST /closings", world.AllNovember)
	typeLetterhead(s, "principal=Drs.+Baru")
	addAndErase := func(name string) {
		var u struct{ ID uint64 }
		created := s.Must(world.AdminID, "POST /users", fmt.Sprintf(`{"name":%q,"role":"teacher"}`, name))
		if err := json.Unmarshal(created.Bytes, &u); err != nil {
			t.Fatal(err)
		}
		s.Must(world.AdminID, fmt.Sprint("DELETE /users/", u.ID), "")
		s.Must(world.AdminID, fmt.Sprintf("POST /users/%d/erase", u.ID), "")
	}

	addAndErase("Ratna")
	s.WantWords(world.AdminID, world.SignedSheet, "Dra. Ratnasari", "1970")
	addAndErase("Ratnasari")
	s.WantWords(world.AdminID, world.SignedSheet, "Revision 1", "!Ratnasari", "!1970")
}

func TestRevisionSaysWhoCorrectedWhat(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	s.Must(world.AdminID, "POST /closings", world.AllNovember)
	s.Must(world.AdminID, "POST /corrections", world.SickOnThe2nd)

	const change = "Siswa 03, 2 Nov 2026: A → S"
	s.WantWords(world.TeacherID, world.SignedSheet, "· Admin · “surat dokter” "+change, "Superseded")
	paper := world.WordsOf(s.SignedPaper(world.TeacherID, world.SignedSheet))
	world.WantParts(t, paper, "Revision 2 was saved by Admin. "+change)
	world.WantAbsent(t, paper, "surat dokter", texttest.Phrase(t, "sheet.superseded", "superseded"))

	const workbook = "/api/v1/recap?format=xlsx&lang=en&" + world.November
	status := "Revision 1 · verification code " + s.Sheet(world.November).Revisions[0].Fingerprint
	world.WantParts(t, s.SignedPaper(world.TeacherID, world.SignedSheet+"&revision=1"),
		status+" · superseded by revision 2")
	world.WantParts(t, signedWorkbook(s, world.TeacherID, workbook+"&revision=1"), status+" · superseded by revision 2")
	world.WantParts(t, signedWorkbook(s, world.TeacherID, workbook), "Revision 2 · verification code", change)
}

func TestNewRevisionAsksForSignaturesForAWeek(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	wantReminders := func(reminder string) {
		t.Helper()
		s.WantWords(world.AdminID, "/admin", reminder)
		s.WantWords(world.AdminID, "/dashboard", reminder)
		s.WantWords(world.AdminID, world.MonthEnd, reminder)
		s.WantWords(world.TeacherID, "/", reminder)
	}
	none := "!" + texttest.Phrase(t, "monthend.sign", "needs new signatures")
	s.Must(world.AdminID, "POST /closings", world.AllNovember)
	wantReminders(none)

	s.Must(world.AdminID, "POST /corrections", world.SickOnThe2nd)
	returnOn(s, "2026-12-07")
	wantReminders("November 2026 needs new signatures Print the new revision: X/3")
	returnOn(s, "2026-12-08")
	wantReminders(none)
}

func TestSignedTimesheetsKeepTheirNames(t *testing.T) {
	t.Parallel()
	s := world.NewStaffWeek(t)
	typeLetterhead(s, "place=Bogor&address=Jl.+Mawar")
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	read := func() []string {
		return []string{
			s.SignedPaper(world.AdminID, "/timesheets?"+world.StaffNovember),
			s.SignedPaper(world.SariID, "/timesheets?"+world.SarisMonth),
			signedWorkbook(s, world.AdminID, "/api/v1/timesheets?format=xlsx&"+world.StaffNovember),
		}
	}
	signed := read()

	returnOn(s, "2026-12-03")
	typeLetterhead(s, "place=Depok&principal=Drs.+Baru")
	for _, user := range []int{world.SariID, world.PrincipalID, world.TeacherID} {
		s.Must(world.AdminID, fmt.Sprint("PATCH /users/", user), `{"name":"Zaenab"}`)
	}
	s.Must(world.AdminID, "PATCH /groups/3", `{"name":"Pendidik"}`)
	if diff := cmp.Diff(signed, read()); diff != "" {
		t.Errorf("signed timesheets have changed: %s", diff)
	}

	s.Must(world.AdminID, "POST /corrections", world.LeavesEarlier)
	s.WantWords(world.AdminID, "/timesheets?"+world.StaffNovember,
		"Revision 2 was saved by Admin. Zaenab, hours / minutes late / minutes early: 8:10 / 20 / 15 → 7:10 / 20 / 75")
	world.WantParts(t,
		string(s.Must(world.AdminID, "GET /timesheets?format=csv&lang=en&"+world.StaffNovember, "").Bytes),
		"Revision 2 · fingerprint ")
}

func TestSummaryOfAllStaffKeepsItsSignersOnceTheMonthIsClosed(t *testing.T) {
	t.Parallel()
	s := world.NewStaffWeek(t)
	typeLetterhead(s, "place=Bogor&address=Jl.+Mawar&principal=Dra.+Lama")
	s.Must(world.AdminID, "POST /closings", world.AllNovember)
	read := func() []string {
		return []string{
			s.SignedPaper(world.AdminID, "/timesheets?month=2026-11"),
			signedWorkbook(s, world.AdminID, "/api/v1/timesheets?format=xlsx&month=2026-11"),
		}
	}
	signed := read()
	world.WantParts(t, signed[0], "Dra. Lama", "Jl. Mawar")

	returnOn(s, "2026-12-03")
	typeLetterhead(s, "place=Depok&principal=Drs.+Baru")
	if diff := cmp.Diff(signed, read()); diff != "" {
		t.Errorf("the signed summary has changed: %s", diff)
	}
	world.WantParts(t, s.SignedPaper(world.AdminID, "/timesheets?month=2026-12"), "Drs. Baru")
}

func TestMonthEndListsMissingCheckOuts(t *testing.T) {
	t.Parallel()
	s := world.NewStaffWeek(t)
	s.WantWords(world.AdminID, world.MonthEnd, "Sari No check-out: 24 November 2026.")
	world.WantParts(t, s.Page(world.AdminID, world.MonthEnd), `href="/people/7/days/2026-11-24?return=`)

	s.Must(world.AdminID, "POST /corrections", `{"user_id":7,"date":"`+world.Tuesday+`","out":"14:00","reason":"lupa"}`)
	s.WantWords(world.AdminID, world.MonthEnd, "!"+texttest.Phrase(t, "monthend.no_check_out", "No check-out:"))
}

func TestClosingOneDepartmentAsksAboutMissingCheckOuts(t *testing.T) {
	t.Parallel()
	s := world.NewStaffWeek(t)
	s.CallRolls(3, "2026-11-02", "2026-11-30")
	const path = "/recap?" + world.StaffNovember
	s.WantWords(world.AdminID, path+"&letters=true", "Sari No check-out: 24 November 2026.", "Close the month anyway",
		"!"+texttest.English(t, "close.not_taken"))

	world.WantParts(t, string(s.Form(world.AdminID, path, "", http.StatusConflict).Bytes),
		`href="/people/7/days/2026-11-24?return=`)
	s.WantWords(world.AdminID, "/timesheets?"+world.StaffNovember, "!Revision 1")
	s.Form(world.AdminID, path, "anyway=on", http.StatusSeeOther)
	s.Form(world.AdminID, path, "", http.StatusSeeOther)
	s.WantWords(world.AdminID, "/timesheets?"+world.StaffNovember, "Revision 1")
}

func TestMonthEndListsDisputes(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	first, second := s.BlankRoll(world.TeacherID, "07:22", "absent"), s.BlankRoll(world.AdminID, "07:40", "present")
	s.SetClock(world.Monday, "08:30")
	first.Save()
	second.Save()
	s.WantWords(world.AdminID, world.MonthEnd, "Teachers disagree about a pupil: 23 November 2026")

	s.Must(world.AdminID, "POST /corrections",
		`{"user_id":4,"date":"`+world.Monday+`","code":"present","reason":"hadir"}`)
	s.WantWords(world.AdminID, world.MonthEnd, "!"+texttest.Phrase(t, "monthend.disputed", "Teachers disagree"))
}

func TestMonthEndListsCheckInsThatDoNotCountYet(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add().Connect()
	w.SetClock(world.Monday, "07:00")
	w.TouchAt("2026-10-30", "06:55", "13")
	w.TouchAt("2026-11-02", "06:55", "13")
	w.WantChange(w.UploadLines, world.Counts{Waiting: 2})

	w.PairKiosk()
	w.SetClock(world.Tuesday, "07:00") // The front desk never sees the unknown card, because it arrives a day later.
	card := fmt.Sprintf(`{"type":"in","card":%q,"client_time":%q}`, world.AniCard, world.Local(world.Monday, "06:55"))
	w.Do(world.KioskID, "POST", "/kiosk/cards", card)
	world.WantParts(t, world.WordsOf(w.Page(world.AdminID, world.MonthEnd)),
		"1 check-in from a machine waits for approval", "1 check-in needs review")
}

func TestPagesSayThatTheMonthIsClosed(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	locked, recordSick := texttest.English(t, "recap.locked"), texttest.English(t, "day.enter_sick")
	const day, slip = "/people/9/days/2026-11-30", "/people/10/days/2026-11-02/slip"
	s.WantWords(world.TeacherID, day, "!"+locked, recordSick)
	s.Must(world.AdminID, "POST /note-batches",
		`{"user_ids":[20,21],"first":"2026-11-27","code":"on_duty","text":"lomba"}`)

	s.Must(world.AdminID, "POST /closings", world.AllNovember)
	for _, path := range []string{day, slip, world.SignedSheet, "/note-batches/4"} {
		s.WantWords(world.TeacherID, path, locked, "!"+recordSick)
		s.WantWords(world.AdminID, path, "!"+locked)
	}
	s.WantWords(world.AdminID, day, recordSick)
	s.WantWords(world.TeacherID, "/people/9/days/2026-12-01", "!"+locked, recordSick)

	staff := world.NewStaffWeek(t)
	staff.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	for _, path := range []string{"/timesheets?" + world.StaffNovember, "/people/7/days/" + world.Tuesday} {
		staff.WantWords(world.PrincipalID, path, locked)
	}
}
