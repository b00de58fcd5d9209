package http_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	signedSheet  = "/recap?" + november
	allNovember  = `{"month":"2026-11"}`
	sickOnThe2nd = `{"user_id":9,"date":"2026-11-02","code":"sick","reason":"surat dokter"}`
)

var (
	sheetSections = regexp.MustCompile(`(?s)<section class="recap .*?</section>`)
	timeOfPrint   = regexp.MustCompile(`Printed on [^<]*`)
	logoAddress   = regexp.MustCompile(`/assets/logo\.\w+`)
)

// signedPaper returns the markup of the sheets that a page prints, without the time of printing.
func (s school) signedPaper(who int, path string) string {
	s.t.Helper()
	sheets := sheetSections.FindAllString(s.page(who, path), -1)
	if len(sheets) == 0 {
		s.t.Fatalf("%s prints no sheet", path)
	}
	return timeOfPrint.ReplaceAllString(strings.Join(sheets, "\n"), "")
}

// signedWorkbook returns the texts of all cells of a download.
func (s school) signedWorkbook(who int, path string) string {
	s.t.Helper()
	book, err := excelize.OpenReader(bytes.NewReader(s.get(who, path).body))
	if err != nil {
		s.t.Fatal(err)
	}
	var text strings.Builder
	for _, name := range book.GetSheetList() {
		rows, err := book.GetRows(name)
		if err != nil {
			s.t.Fatal(err)
		}
		fmt.Fprintln(&text, name, rows)
	}
	return text.String()
}

func (s school) typeLetterhead(fields string) {
	s.t.Helper()
	s.form(adminID, "/admin/letterhead", fields, http.StatusSeeOther)
}

func (s school) setSquareLogo(side int) {
	s.t.Helper()
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewNRGBA(image.Rect(0, 0, side, side))); err != nil {
		s.t.Fatal(err)
	}
	s.want(s.uploadLogo(file.String()), http.StatusSeeOther, "")
}

// returnOn moves the clock to a later morning, on which the staff sign in again.
func (s school) returnOn(day string) {
	s.setClock(day, "08:00")
	s.token[adminID], s.token[teacherID] = "", ""
}

func TestSignedSheetsKeepTheirNamesSignersAndLetterhead(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.setSquareLogo(40)
	s.typeLetterhead("above=Yayasan+Lama&address=Jl.+Mawar&place=Bogor&principal=Dra.+Lama&principal_nip=1970")
	s.must(adminID, "POST /closings", allNovember)
	read := func() []string {
		return []string{
			s.signedPaper(adminID, signedSheet), s.signedPaper(adminID, signedSheet+"&revision=1"),
			s.signedPaper(adminID, monthEnd+"/sheets"), s.signedWorkbook(adminID, monthEnd+"/excel"),
			string(s.must(adminID, "GET /recap?format=csv&"+november, "").body),
		}
	}
	signed := read()
	wantParts(t, signed[0], "Yayasan Lama", "Bogor, 1 December 2026", "Dra. Lama", "Siswa 01", "X/3")

	s.returnOn("2026-12-03")
	s.setSquareLogo(50)
	s.typeLetterhead("above=Yayasan+Baru&place=Depok&principal=Drs.+Baru&principal_nip=1980")
	nis := attendance.Identifier{Kind: attendance.NIS, Value: "777"}
	s.node.setUp(t, attendance.PutUser{UserID: firstPupil, Name: "Zaki", Identifiers: []attendance.Identifier{nis}})
	s.must(adminID, "PATCH /users/2", `{"name":"Wali Baru"}`)
	s.must(adminID, "PATCH /groups/3", `{"name":"XI/3"}`)
	if diff := cmp.Diff(signed, read()); diff != "" {
		t.Errorf("signed sheets have changed: %s", diff)
	}
	logo, err := png.DecodeConfig(bytes.NewReader(s.get(adminID, logoAddress.FindString(signed[0])).body))
	if err != nil || logo.Width != 40 {
		t.Errorf("the signed sheet has a logo of %d pixels: %v", logo.Width, err)
	}
	december := s.signedPaper(adminID, "/recap?group_id=3&month=2026-12")
	wantParts(t, december, "Yayasan Baru", "Drs. Baru", "Zaki", "XI/3")
}

func TestRenamedClassKeepsItsPlaceAmongSignedSheets(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.must(adminID, "POST /closings", allNovember)
	read := func() []string {
		return []string{s.signedPaper(adminID, monthEnd+"/sheets"), s.signedWorkbook(adminID, monthEnd+"/excel")}
	}
	signed := read()

	s.must(adminID, "PATCH /groups/1", `{"name":"XI-1"}`)
	if diff := cmp.Diff(signed, read()); diff != "" {
		t.Errorf("signed sheets have changed: %s", diff)
	}
}

func TestRenewalGivesASheetTodaysNames(t *testing.T) {
	t.Parallel()
	for _, page := range []string{signedSheet, monthEnd} {
		s := newNovember(t)
		s.must(adminID, "POST /closings", allNovember)
		code, heading := s.sheet(november).Fingerprint, texttest.English(t, "renewal.heading")
		s.wantWords(adminID, page, "!"+heading)
		s.must(adminID, "PATCH /users/7", `{"name":"Siswa Satu"}`)
		s.must(adminID, "PATCH /groups/3", `{"name":"XI/3"}`)
		s.wantWords(adminID, page, heading, "Siswa 01, 0000, 0051234500", "→ Siswa Satu", "X/3 → XI/3")
		s.wantWords(teacherID, signedSheet, "!"+heading)
		s.form(teacherID, page, "form=renewal", http.StatusForbidden)

		for range 2 {
			s.form(adminID, page, "form=renewal", http.StatusSeeOther)
		}
		wantParts(t, wordsOf(s.signedPaper(teacherID, signedSheet)), "Siswa Satu", "· X/3 ·",
			"Revision 2 · verification code "+code, "Names or letterhead updated")
		wantParts(t, s.signedPaper(teacherID, signedSheet+"&revision=1"), "Siswa 01", "superseded by revision 2")

		s.form(adminID, page, "form=renewal&group_names=on", http.StatusSeeOther)
		s.wantWords(adminID, signedSheet, "· XI/3 ·", "Revision 3 · verification code "+code, "!"+heading)
	}
}

func TestRevisionOfAnEarlierReleaseKeepsTheNameOfItsGroup(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.closeAt(attendance.MinLevel)
	code := s.sheet(november).Fingerprint
	s.must(adminID, "PATCH /users/7", `{"name":"Siswa Satu"}`)
	s.must(adminID, "PATCH /groups/3", `{"name":"XI/3"}`)
	wantParts(t, s.signedPaper(adminID, signedSheet), "· X/3 ·", "Siswa Satu", code)

	s.must(adminID, "POST /corrections", sickOnThe2nd)
	wantParts(t, s.signedPaper(adminID, signedSheet), "· X/3 ·", "Revision 2")
}

func TestErasureRemovesANameFromSignedSheets(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.must(adminID, "PATCH /users/2", `{"name":"Ratnasari"}`)
	s.typeLetterhead("principal=Dra.+Ratnasari,+M.Pd.&principal_nip=1970")
	s.must(adminID, "POST /closings", allNovember)
	s.must(adminID, "POST /corrections", sickOnThe2nd)
	s.typeLetterhead("principal=Drs.+Baru")
	s.wantWords(adminID, signedSheet, "Dra. Ratnasari", "Siswa 03", "surat dokter")

	for _, user := range []int{2, 9} {
		s.must(adminID, fmt.Sprint("PATCH /users/", user), `{"name":"Renamed"}`)
		s.must(adminID, fmt.Sprint("DELETE /users/", user), "")
		s.must(adminID, fmt.Sprintf("POST /users/%d/erase", user), "")
	}
	for _, path := range []string{signedSheet, signedSheet + "&revision=1", monthEnd + "/sheets"} {
		s.wantWords(adminID, path, "#2", "#9", "!Ratnasari", "!1970", "!Siswa 03", "!surat dokter")
	}
}

func TestErasureRemovesAPrincipalWhoHadNoAccountAtTheClosing(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.typeLetterhead("principal=Dra.+Ratnasari,+M.Pd.&principal_nip=1970")
	s.must(adminID, "POST /closings", allNovember)
	s.typeLetterhead("principal=Drs.+Baru")
	addAndErase := func(name string) {
		var u struct{ ID uint64 }
		created := s.must(adminID, "POST /users", fmt.Sprintf(`{"name":%q,"role":"teacher"}`, name))
		if err := json.Unmarshal(created.body, &u); err != nil {
			t.Fatal(err)
		}
		s.must(adminID, fmt.Sprint("DELETE /users/", u.ID), "")
		s.must(adminID, fmt.Sprintf("POST /users/%d/erase", u.ID), "")
	}

	addAndErase("Ratna")
	s.wantWords(adminID, signedSheet, "Dra. Ratnasari", "1970")
	addAndErase("Ratnasari")
	s.wantWords(adminID, signedSheet, "Revision 1", "!Ratnasari", "!1970")
}

func TestRevisionSaysWhoCorrectedWhat(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.must(adminID, "POST /closings", allNovember)
	s.must(adminID, "POST /corrections", sickOnThe2nd)

	const change = "Siswa 03, 2 Nov 2026: A → S"
	s.wantWords(teacherID, signedSheet, "· Admin · “surat dokter” "+change, "Superseded")
	paper := wordsOf(s.signedPaper(teacherID, signedSheet))
	wantParts(t, paper, "Revision 2 was saved by Admin. "+change)
	wantAbsent(t, paper, "surat dokter", texttest.Phrase(t, "sheet.superseded", "superseded"))

	const workbook = "/api/v1/recap?format=xlsx&lang=en&" + november
	status := "Revision 1 · verification code " + s.sheet(november).Revisions[0].Fingerprint
	wantParts(t, s.signedPaper(teacherID, signedSheet+"&revision=1"), status+" · superseded by revision 2")
	wantParts(t, s.signedWorkbook(teacherID, workbook+"&revision=1"), status+" · superseded by revision 2")
	wantParts(t, s.signedWorkbook(teacherID, workbook), "Revision 2 · verification code", change)
}

func TestNewRevisionAsksForSignaturesForAWeek(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	wantReminders := func(reminder string) {
		t.Helper()
		s.wantWords(adminID, "/admin", reminder)
		s.wantWords(adminID, "/dashboard", reminder)
		s.wantWords(adminID, monthEnd, reminder)
		s.wantWords(teacherID, "/", reminder)
	}
	none := "!" + texttest.Phrase(t, "monthend.sign", "needs new signatures")
	s.must(adminID, "POST /closings", allNovember)
	wantReminders(none)

	s.must(adminID, "POST /corrections", sickOnThe2nd)
	s.returnOn("2026-12-07")
	wantReminders("November 2026 needs new signatures Print the new revision: X/3")
	s.returnOn("2026-12-08")
	wantReminders(none)
}

func TestSignedTimesheetsKeepTheirNames(t *testing.T) {
	t.Parallel()
	s := newStaffWeek(t)
	s.typeLetterhead("place=Bogor&address=Jl.+Mawar")
	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	read := func() []string {
		return []string{
			s.signedPaper(adminID, "/timesheets?"+staffNovember), s.signedPaper(sariID, "/timesheets?"+sarisMonth),
			s.signedWorkbook(adminID, "/api/v1/timesheets?format=xlsx&"+staffNovember),
		}
	}
	signed := read()

	s.returnOn("2026-12-03")
	s.typeLetterhead("place=Depok&principal=Drs.+Baru")
	for _, user := range []int{sariID, principalID, teacherID} {
		s.must(adminID, fmt.Sprint("PATCH /users/", user), `{"name":"Zaenab"}`)
	}
	s.must(adminID, "PATCH /groups/3", `{"name":"Pendidik"}`)
	if diff := cmp.Diff(signed, read()); diff != "" {
		t.Errorf("signed timesheets have changed: %s", diff)
	}

	s.must(adminID, "POST /corrections", leavesEarlier)
	s.wantWords(adminID, "/timesheets?"+staffNovember,
		"Revision 2 was saved by Admin. Zaenab, hours / minutes late / minutes early: 8:10 / 20 / 15 → 7:10 / 20 / 75")
	wantParts(t, string(s.must(adminID, "GET /timesheets?format=csv&lang=en&"+staffNovember, "").body),
		"Revision 2 · fingerprint ")
}

func TestSummaryOfAllStaffKeepsItsSignersOnceTheMonthIsClosed(t *testing.T) {
	t.Parallel()
	s := newStaffWeek(t)
	s.typeLetterhead("place=Bogor&address=Jl.+Mawar&principal=Dra.+Lama")
	s.must(adminID, "POST /closings", allNovember)
	read := func() []string {
		return []string{
			s.signedPaper(adminID, "/timesheets?month=2026-11"),
			s.signedWorkbook(adminID, "/api/v1/timesheets?format=xlsx&month=2026-11"),
		}
	}
	signed := read()
	wantParts(t, signed[0], "Dra. Lama", "Jl. Mawar")

	s.returnOn("2026-12-03")
	s.typeLetterhead("place=Depok&principal=Drs.+Baru")
	if diff := cmp.Diff(signed, read()); diff != "" {
		t.Errorf("the signed summary has changed: %s", diff)
	}
	wantParts(t, s.signedPaper(adminID, "/timesheets?month=2026-12"), "Drs. Baru")
}

func TestMonthEndListsMissingCheckOuts(t *testing.T) {
	t.Parallel()
	s := newStaffWeek(t)
	s.wantWords(adminID, monthEnd, "Sari No check-out: 24 November 2026.")
	wantParts(t, s.page(adminID, monthEnd), `href="/people/7/days/2026-11-24?return=`)

	s.must(adminID, "POST /corrections", `{"user_id":7,"date":"`+tuesday+`","out":"14:00","reason":"lupa"}`)
	s.wantWords(adminID, monthEnd, "!"+texttest.Phrase(t, "monthend.no_check_out", "No check-out:"))
}

func TestClosingOneDepartmentAsksAboutMissingCheckOuts(t *testing.T) {
	t.Parallel()
	s := newStaffWeek(t)
	s.callRolls(3, "2026-11-02", "2026-11-30")
	const path = "/recap?" + staffNovember
	s.wantWords(adminID, path+"&letters=true", "Sari No check-out: 24 November 2026.", "Close the month anyway",
		"!"+texttest.English(t, "close.not_taken"))

	wantParts(t, string(s.form(adminID, path, "", http.StatusConflict).body), `href="/people/7/days/2026-11-24?return=`)
	s.wantWords(adminID, "/timesheets?"+staffNovember, "!Revision 1")
	s.form(adminID, path, "anyway=on", http.StatusSeeOther)
	s.form(adminID, path, "", http.StatusSeeOther)
	s.wantWords(adminID, "/timesheets?"+staffNovember, "Revision 1")
}

func TestMonthEndListsDisputes(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	first, second := s.blankRoll(teacherID, "07:22", "absent"), s.blankRoll(adminID, "07:40", "present")
	s.setClock(monday, "08:30")
	first.save()
	second.save()
	s.wantWords(adminID, monthEnd, "Teachers disagree about a pupil: 23 November 2026")

	s.must(adminID, "POST /corrections", `{"user_id":4,"date":"`+monday+`","code":"present","reason":"hadir"}`)
	s.wantWords(adminID, monthEnd, "!"+texttest.Phrase(t, "monthend.disputed", "Teachers disagree"))
}

func TestMonthEndListsCheckInsThatDoNotCountYet(t *testing.T) {
	t.Parallel()
	w := newWall(t).add().connect()
	w.setClock(monday, "07:00")
	w.touch("2026-10-30", "06:55", "13")
	w.touch("2026-11-02", "06:55", "13")
	w.wantChange(w.upload, counts{waiting: 2})

	w.pairKiosk()
	w.setClock(tuesday, "07:00") // The front desk never sees the unknown card, because it arrives a day later.
	card := fmt.Sprintf(`{"type":"in","card":%q,"client_time":%q}`, aniCard, local(monday, "06:55"))
	w.do(kioskID, "POST", "/kiosk/cards", card)
	wantParts(t, wordsOf(w.page(adminID, monthEnd)),
		"1 check-in from a machine waits for approval", "1 check-in needs review")
}

func TestPagesSayThatTheMonthIsClosed(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	locked, recordSick := texttest.English(t, "recap.locked"), texttest.English(t, "day.enter_sick")
	const day, slip = "/people/9/days/2026-11-30", "/people/10/days/2026-11-02/slip"
	s.wantWords(teacherID, day, "!"+locked, recordSick)
	s.must(adminID, "POST /note-batches", `{"user_ids":[20,21],"first":"2026-11-27","code":"on_duty","text":"lomba"}`)

	s.must(adminID, "POST /closings", allNovember)
	for _, path := range []string{day, slip, signedSheet, "/note-batches/4"} {
		s.wantWords(teacherID, path, locked, "!"+recordSick)
		s.wantWords(adminID, path, "!"+locked)
	}
	s.wantWords(adminID, day, recordSick)
	s.wantWords(teacherID, "/people/9/days/2026-12-01", "!"+locked, recordSick)

	staff := newStaffWeek(t)
	staff.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	for _, path := range []string{"/timesheets?" + staffNovember, "/people/7/days/" + tuesday} {
		staff.wantWords(principalID, path, locked)
	}
}
