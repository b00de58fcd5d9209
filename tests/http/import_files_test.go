package http_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/ui/texts"
)

// wantWarnings compares the warnings of a report, each with its line and its English text.
func (w importWorld) wantWarnings(r roster.Report, want ...string) {
	w.t.Helper()
	var got []string
	for _, n := range r.Warnings {
		got = append(got, strings.Join(strings.Fields(fmt.Sprint(n.Line, " ", n.Field, " ", n.Reason)), " "))
	}
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		w.t.Errorf("warnings:\n got %q\nwant %q", got, want)
	}
}

// addPupil stores a pupil with one identifier of any shape, and returns the id.
func (w importWorld) addPupil(name string, kind attendance.IdentifierKind, value string) uint64 {
	w.t.Helper()
	w.node.setUp(w.t, attendance.PutUser{
		Name: name, Role: attendance.Student, Active: new(true),
		Identifiers: []attendance.Identifier{{Kind: kind, Value: value}},
	})
	items, _ := w.get(adminID, "/api/v1/users?limit=200").doc["items"].([]any)
	return uint64(len(items))
}

func TestChangedNumberMakesNoSecondPerson(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	for _, step := range [][2]string{
		{"Dedi,00123\nEka,2627.010\nFani,261108\nGita,77", "created, created, created, created"},
		{"Dedi,123\nEka,2627.01\nFani,261.108", "unchanged, unchanged, unchanged"},
		{"Gita,0077", "updated nis"},
		{"Dedy,123", "nis similar"},
		{"Hana,0500\nHana,500", "created, nis twice"},
		{"Dedi,1.2E+05,0099001001", "nis rounded"},
		{"Dedi,123,99001001", "updated nisn"},
		{"Joko,00123,12", "nis other_name"},
		{"Dedi Kurnia,123,99001001", "updated name"},
		{"Indra,123,0099001002", "created"},
		{"Dedi Kurnia,123", "unchanged"},
	} {
		w.wantOutcomes(w.importFile("nama,nis,nisn\n"+step[0], ""), step[1])
	}
	if dedi := w.importFile("nama,nisn\nDedi Kurnia,99001001", "").Items[0]; dedi.Login != "00123" {
		t.Errorf("Dedi signs in as %q", dedi.Login)
	}
	w.wantWaiting("nama,nisn,kelas\nFani,0099001003,X-1", "", "[matches]")
}

func TestPeopleWithAnyStoredIdentifierAreMatched(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	for i, c := range []struct {
		kind          attendance.IdentifierKind
		stored, clean string
	}{
		{attendance.NIS, "261,108", "261108"},
		{attendance.NIS, "261110.00", "261110"},
		{attendance.NIS, "pindahan", ""},
		{attendance.NISN, "20", ""},
		{attendance.NISN, "0000000000", ""},
		{attendance.NIP, "NIP.197301012010012125", "197301012010012125"},
	} {
		name := fmt.Sprint("Siswa  ", i)
		id := w.addPupil(name, c.kind, c.stored)
		file := func(value string) string {
			return fmt.Sprintf("nama;peran;%s\n%s;siswa;%s", c.kind, name, value)
		}
		w.wantOutcomes(w.importFile(file(c.stored), ""), "unchanged")
		if got := w.storedUser(id).Identifier(c.kind); got != c.stored {
			t.Errorf("%s %q has become %q", c.kind, c.stored, got)
		}
		if c.clean != "" {
			w.wantOutcomes(w.importFile(file(c.clean), ""), "updated "+c.kind.String())
		}
	}
	w.wantOutcomes(w.importFile("nama,nis,nisn\nLain,9,0000000000", ""), "created")

	w.addPupil("Fitri", attendance.NISN, `="0099001155"`)
	w.wantOutcomes(w.importFile("nama,nisn\nFitri,99001155", ""), "updated nisn")
	w.addPupil("Galih", attendance.NIS, "0099001070")
	w.wantOutcomes(w.importFile("nama,nis,nisn\nGalih,261070,0099001070", ""), "updated nis nisn")
	w.node.setUp(t, attendance.PutGroup{Name: "Pagi, Sore", Kind: attendance.Class})
	w.node.setUp(t, attendance.PutGroup{Name: "X  IPA", Kind: attendance.Class})
	r := w.importFile("nama;nis;kelas\nHana;1;Pagi, Sore\nIndra;2;X IPA", "")
	if r.Created != 2 || r.NewGroups != nil {
		t.Errorf("classes that exist: %+v", r)
	}
}

func TestInvalidOptionalCellIsAWarning(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	r := w.importFile("nama;nis;nisn;email;kartu;kelas;grup\n"+
		"Dewi;1;123;tu@sekolah.test;;X-1\nEka;2;#N/A;tu@sekolah.test;;10-1\nFitri;3.001;;guru@sekolah.test;xyz;X-1\n"+
		"Gita;4 / 0099001004;;;;X-1;OSIS, Koor\n", "")
	w.wantOutcomes(r, "created, created, created, created")
	w.wantWarnings(r,
		"2 nisn is not a number of 10 digits: correct it, or leave the cell empty",
		"2 email is the same for several people: give each their own, or leave it empty",
		"3 nisn shows #N/A instead of a value: correct the formula",
		"3 email is the same for several people",
		"4 card is not the number of a card",
		"4 nis keeps its dots, as in 3.001: if they separate thousands, format the column as text",
		"4 email belongs to another person",
		"5 nis has two numbers, read as NIS 4 and NISN 0099001004",
		`5 groups is "OSIS, Koor", which may be several: put | between them`,
	)
	if u := w.storedUser(r.Items[0].ID); u.NISN != "" || u.Email != "" || r.Warnings[0].LeftOut != "123" {
		t.Errorf("%+v, %+v", u, r.Warnings[0])
	}
}

func TestListOfTeachersTouchesNoPupil(t *testing.T) {
	t.Parallel()
	const complete = "deactivate_missing=true"
	w := newImportWorld(t)
	r := w.importFile("Daftar Guru\nNo;Nama;NUPTK;NIP;Email;Tugas Tambahan\n"+
		"1;Guru, S.Pd.;9999000000001023;;guru@sekolah.test;Wali Kelas\n"+
		"2;Laras;9999000000001024;;ani@sekolah.test;Pembina OSIS, Wali Kelas X-2\n"+
		"3;Admin;;;admin@sekolah.test\n", complete)
	w.wantOutcomes(r, "updated name login groups, created, updated groups")
	w.wantWarnings(r, "3 class is not named: write it into the cell", "4 email belongs to another person")
	if laras := r.Items[1]; laras.Role != "teacher" || laras.Login != "9999000000001024" || laras.Class != "X-2" {
		t.Errorf("%+v", laras)
	}
	w.wantOutcomes(w.importFile("Nama Guru,NIP/NUPTK,Wali Kelas\nLaras,9999000000001024,X-1", ""), "moved class")
	w.wantOutcomes(w.importFile("Nama Guru,Email\nAni,ani@sekolah.test", complete), "role is_pupil")

	const unsure = "nama,nip,email\nYasmin,,yasmin@sekolah.test"
	r = w.importFile(unsure, complete)
	w.wantOutcomes(r, "role missing")
	w.wantWarnings(r, "2 role is needed in a list that may be of staff: add the column role, or state the role")
	if r = w.importFile(unsure, "role=teacher"); r.Items[0].Role != "teacher" {
		t.Errorf("with a stated role: %+v", r)
	}

	r = w.finish(w.send("nama,email,peran\nYasmin,yasmin@sekolah.test,guru\nZaki,zaki@sekolah.test,", complete))
	if !w.storedUser(aniID).Active || r.Deactivated != 2 {
		t.Errorf("with an empty role: %+v", r)
	}
}

func TestOnlyACompleteListDeactivatesLeavers(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const file = "nama,email,status\nAni,ani@sekolah.test,Lulus\nAni,ani@sekolah.test,Aktif\n" +
		"Budi,budi@sekolah.test,Tidak Aktif\nCitra,citra@sekolah.test,Cuti\nDewi,dewi@sekolah.test,Pindah"
	r := w.importFile(file, "")
	w.wantOutcomes(r, "unchanged, unchanged")
	w.wantWarnings(r, "4 says that the person has left, who stays active", "5 status is not known: write Aktif")
	if len(r.SkippedRows) != 3 || r.SkippedRows[2].Text != "Dewi" || r.SkippedRows[2].Code != "has_left" {
		t.Errorf("skipped: %+v", r.SkippedRows)
	}
	w.wantOutcomes(w.importFile(file, "deactivate_missing=true"), "unchanged, unchanged, deactivated")
}

func TestHeadingGivesPupilsTheirClass(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const list = "\nnama,email\nAni,ani@sekolah.test"
	w.wantOutcomes(w.importFile("Daftar Siswa Kelas X"+list, ""), "unchanged")
	w.wantOutcomes(w.importFile("Daftar Siswa Kelas 10.2"+list, "ignore_headings=true"), "unchanged")
	r := w.importFile("Daftar Siswa Kelas 10.2"+list, "")
	if r.Items[0].Class != "X-2" || r.Tables[0].Class != "10.2" {
		t.Errorf("%+v", r)
	}
	w.wantWarnings(w.importFile("nama,nis\nDewi,1", ""), "1 class is named by no column, title or tab")
}

func TestImportTakesAStatedMapping(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const file = "Anak,Kode,Email,Kode\nDewi,7,x@sekolah.test,X-1\n"
	columns := func(object string) string { return "columns=" + url.QueryEscape(object) }
	r := w.importFile(file, columns(`{"anak":"name","Kode":"nis","Email":"ignore","Kode #4":"class"}`))
	if got := fmt.Sprint(r.Columns); got != "[{Anak name} {Kode nis} {Email ignore} {Kode #4 class}]" ||
		r.Items[0].Class != "X-1" || w.storedUser(r.Items[0].ID).Email != "" {
		t.Errorf("%+v", r)
	}
	for query, text := range map[string]string{
		"":                                       "needs the column name: title one so, or state which one it is",
		columns(`{"Email":"ignore"}`):            "needs the column name",
		columns(`{"Anak":"name","Kod":"nis"}`):   `has no column \"Kod\"`,
		columns(`{"Anak":"name","Kode":"name"}`): "has two columns for name",
		columns(`{"Anak":"nama"}`):               "is not one of: name, nis",
		columns(`Anak=name`):                     "is not a JSON object",
		"role=admin":                             "is not one of: student, teacher",
	} {
		w.wantPage(w.send(file, query), http.StatusBadRequest, text)
	}
}

// next sends the form of a preview, runs the job that it starts, and returns the address of its page.
func (w importWorld) next(page, form string) string {
	w.t.Helper()
	response := w.postForm(adminID, page, readsSheet+form)
	w.want(response, http.StatusSeeOther, "")
	w.work()
	return response.Header.Get("Location")
}

func (w importWorld) preview(file string, fields ...string) string {
	w.t.Helper()
	page := w.upload(upload(file, fields...)).Header.Get("Location")
	w.work()
	return page
}

func TestPreviewChangesTheMeaningOfColumns(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	page := w.preview("Sekolah Contoh\nAnak,Kode,Sandi\nDewi,7,rahasia-sekali\n")
	body := w.wantPage(w.get(adminID, page), http.StatusOK, "perlu kolom nama", "Dewi", `name="column-1"`)
	wantAbsent(t, body, applyButton, "rahasia-sekali")
	w.wantPage(w.postForm(adminID, page, readsSheet), http.StatusBadRequest)

	page = w.next(page, "column-0=name&column-1=nisn&column-2=password&role=&check=on")
	w.wantPage(w.get(adminID, page), http.StatusOK, "bukan nomor 10 digit", `<option value="nisn" selected>`)
	page = w.next(page, "column-0=name&column-1=nis&role=")
	page = w.next(page, "column-0=name&column-1=nip&role=teacher") // Apply, after another change
	w.wantPage(w.get(adminID, page), http.StatusOK, "belum ada yang berubah", "Daftar guru")
	if n := w.node.proposals(); n != 0 {
		t.Fatalf("%d proposals before the changed mapping was shown", n)
	}
	w.next(page, "column-0=name&column-1=nip&role=teacher")
	if u := w.storedUser(7); u.NIP != "7" || u.Role != attendance.Teacher {
		t.Errorf("%+v", u)
	}
}

func TestDeactivatingAFifthNeedsASecondConfirmation(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t) // It has five active people.
	const ani, budi = "nama,email\nAni,ani@sekolah.test\n", "Budi,budi@sekolah.test\n"
	fifth := w.preview(ani+budi, "deactivate_missing", "on")
	wantAbsent(t, w.wantPage(w.get(adminID, fifth), http.StatusOK, applyButton), `name="confirm"`)

	// The school grows between the preview and its confirmation.
	w.addPupil("Dewi", attendance.NIS, "1")
	w.wantPage(w.get(adminID, w.next(fifth, "")), http.StatusOK, "data sekolah berubah", "menonaktifkan 2 dari 6")

	more := w.preview(ani, "deactivate_missing", "on")
	w.wantPage(w.postForm(adminID, more, readsSheet), http.StatusBadRequest,
		"menonaktifkan 3 dari 6", `id="wrong-confirm"`)
	w.work()
	if !w.storedUser(budiID).Active || !w.storedUser(citraID).Active {
		t.Fatal("pupils were deactivated without the confirmation")
	}
	w.next(more, "confirm=on")
	if w.storedUser(budiID).Active {
		t.Error("the confirmed import has deactivated no pupil")
	}
}

func TestTemplateHasTextCellsAndKnownTitles(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	for _, l := range texts.All {
		lang := l.Tag
		file := w.do(adminID, "GET", "/admin/people/import/template", "", "Accept-Language", lang).body
		if r := w.importFile(string(file), ""); r.Rows != 0 || len(r.Columns) != 11 || r.IgnoredColumns != nil {
			t.Errorf("%s: %+v", lang, r)
		}
		book, err := excelize.OpenReader(bytes.NewReader(file))
		if err != nil {
			t.Fatal(err)
		}
		id, err := book.GetColStyle("Sheet1", "K")
		if err != nil {
			t.Fatal(err)
		}
		if style, err := book.GetStyle(id); err != nil || style.NumFmt != 49 {
			t.Errorf("%s: the last column has the style %+v, %v", lang, style, err)
		}
	}
}

func TestImportWarnsOfAClassOnlyInTheFirstLine(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.importFile("kelas,nama,nis\n7A,Dewi,101\n7A,Eka,102\n", "")

	r := w.importFile("kelas,nama,nis\n8A,Dewi,101\n,Eka,102\n", "")
	w.wantWarnings(r, "3 class is not named: write it into the cell")
}

func TestHomeroomTeacherInAListOfPupilsIsNoPupil(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	r := w.importFile("nama,nis,kelas\nDewi,101,7A\nSiti (Wali Kelas),197001011995012001,7A\n", "")
	if r.Created != 1 || r.Errors != 1 || r.Items[1].Field != "role" {
		t.Errorf("got %s", outcomes(r))
	}
}

func TestImportReadsLinesThatEndWithACarriageReturn(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const file = "name,email,role\rDewi,dewi@sekolah.test,student\rEka,eka@sekolah.test,student\r"
	w.wantOutcomes(w.importFile(file, ""), "created, created")
}
