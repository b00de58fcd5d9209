package http_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/ui/texts"
	"github.com/xuri/excelize/v2"
)

func TestChangedNumberMakesNoSecondPerson(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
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
		w.WantOutcomes(w.ImportFile("nama,nis,nisn\n"+step[0], ""), step[1])
	}
	if dedi := w.ImportFile("nama,nisn\nDedi Kurnia,99001001", "").Items[0]; dedi.Login != "00123" {
		t.Errorf("Dedi signs in as %q", dedi.Login)
	}
	w.WantWaiting("nama,nisn,kelas\nFani,0099001003,X-1", "", "[matches]")
}

func TestPeopleWithAnyStoredIdentifierAreMatched(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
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
		id := w.AddPupil(name, c.kind, c.stored)
		file := func(value string) string {
			return fmt.Sprintf("nama;peran;%s\n%s;siswa;%s", c.kind, name, value)
		}
		w.WantOutcomes(w.ImportFile(file(c.stored), ""), "unchanged")
		if got := w.StoredUser(id).Identifier(c.kind); got != c.stored {
			t.Errorf("%s %q has become %q", c.kind, c.stored, got)
		}
		if c.clean != "" {
			w.WantOutcomes(w.ImportFile(file(c.clean), ""), "updated "+c.kind.String())
		}
	}
	w.WantOutcomes(w.ImportFile("nama,nis,nisn\nLain,9,0000000000", ""), "created")

	w.AddPupil("Fitri", attendance.NISN, `="0099001155"`)
	w.WantOutcomes(w.ImportFile("nama,nisn\nFitri,99001155", ""), "updated nisn")
	w.AddPupil("Galih", attendance.NIS, "0099001070")
	w.WantOutcomes(w.ImportFile("nama,nis,nisn\nGalih,261070,0099001070", ""), "updated nis nisn")
	w.Node.SetUp(t, attendance.PutGroup{Name: "Pagi, Sore", Kind: attendance.Class})
	w.Node.SetUp(t, attendance.PutGroup{Name: "X  IPA", Kind: attendance.Class})
	r := w.ImportFile("nama;nis;kelas\nHana;1;Pagi, Sore\nIndra;2;X IPA", "")
	if r.Created != 2 || r.NewGroups != nil {
		t.Errorf("classes that exist: %+v", r)
	}
}

func TestInvalidOptionalCellIsAWarning(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	r := w.ImportFile("nama;nis;nisn;email;kartu;kelas;grup\n"+
		"Dewi;1;123;tu@sekolah.test;;X-1\nEka;2;#N/A;tu@sekolah.test;;10-1\nFitri;3.001;;guru@sekolah.test;xyz;X-1\n"+
		"Gita;4 / 0099001004;;;;X-1;OSIS, Koor\n", "")
	w.WantOutcomes(r, "created, created, created, created")
	w.WantWarnings(r,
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
	if u := w.StoredUser(r.Items[0].ID); u.NISN != "" || u.Email != "" || r.Warnings[0].LeftOut != "123" {
		t.Errorf("%+v, %+v", u, r.Warnings[0])
	}
}

func TestListOfTeachersTouchesNoPupil(t *testing.T) {
	t.Parallel()
	const complete = "deactivate_missing=true"
	w := world.NewImportWorld(t)
	r := w.ImportFile("Daftar Guru\nNo;Nama;NUPTK;NIP;Email;Tugas Tambahan\n"+
		"1;Guru, S.Pd.;9999000000001023;;guru@sekolah.test;Wali Kelas\n"+
		"2;Laras;9999000000001024;;ani@sekolah.test;Pembina OSIS, Wali Kelas X-2\n"+
		"3;Admin;;;admin@sekolah.test\n", complete)
	w.WantOutcomes(r, "updated name login groups, created, updated groups")
	w.WantWarnings(r, "3 class is not named: write it into the cell", "4 email belongs to another person")
	if laras := r.Items[1]; laras.Role != "teacher" || laras.Login != "9999000000001024" || laras.Class != "X-2" {
		t.Errorf("%+v", laras)
	}
	w.WantOutcomes(w.ImportFile("Nama Guru,NIP/NUPTK,Wali Kelas\nLaras,9999000000001024,X-1", ""), "moved class")
	w.WantOutcomes(w.ImportFile("Nama Guru,Email\nAni,ani@sekolah.test", complete), "role is_pupil")

	const unsure = "nama,nip,email\nYasmin,,yasmin@sekolah.test"
	r = w.ImportFile(unsure, complete)
	w.WantOutcomes(r, "role missing")
	w.WantWarnings(r, "2 role is needed in a list that may be of staff: add the column role, or state the role")
	if r = w.ImportFile(unsure, "role=teacher"); r.Items[0].Role != "teacher" {
		t.Errorf("with a stated role: %+v", r)
	}

	r = w.Finish(w.Send("nama,email,peran\nYasmin,yasmin@sekolah.test,guru\nZaki,zaki@sekolah.test,", complete))
	if !w.StoredUser(world.AniID).Active || r.Deactivated != 2 {
		t.Errorf("with an empty role: %+v", r)
	}
}

func TestOnlyACompleteListDeactivatesLeavers(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const file = "nama,email,status\nAni,ani@sekolah.test,Lulus\nAni,ani@sekolah.test,Aktif\n" +
		"Budi,budi@sekolah.test,Tidak Aktif\nCitra,citra@sekolah.test,Cuti\nDewi,dewi@sekolah.test,Pindah"
	r := w.ImportFile(file, "")
	w.WantOutcomes(r, "unchanged, unchanged")
	w.WantWarnings(r, "4 says that the person has left, who stays active", "5 status is not known: write Aktif")
	if len(r.SkippedRows) != 3 || r.SkippedRows[2].Text != "Dewi" || r.SkippedRows[2].Code != "has_left" {
		t.Errorf("skipped: %+v", r.SkippedRows)
	}
	w.WantOutcomes(w.ImportFile(file, "deactivate_missing=true"), "unchanged, unchanged, deactivated")
}

func TestHeadingGivesPupilsTheirClass(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const list = "\nnama,email\nAni,ani@sekolah.test"
	w.WantOutcomes(w.ImportFile("Daftar Siswa Kelas X"+list, ""), "unchanged")
	w.WantOutcomes(w.ImportFile("Daftar Siswa Kelas 10.2"+list, "ignore_headings=true"), "unchanged")
	r := w.ImportFile("Daftar Siswa Kelas 10.2"+list, "")
	if r.Items[0].Class != "X-2" || r.Tables[0].Class != "10.2" {
		t.Errorf("%+v", r)
	}
	w.WantWarnings(w.ImportFile("nama,nis\nDewi,1", ""), "1 class is named by no column, title or tab")
}

func TestImportTakesAStatedMapping(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const file = "Anak,Kode,Email,Kode\nDewi,7,x@sekolah.test,X-1\n"
	columns := func(object string) string { return "columns=" + url.QueryEscape(object) }
	r := w.ImportFile(file, columns(`{"anak":"name","Kode":"nis","Email":"ignore","Kode #4":"class"}`))
	if got := fmt.Sprint(r.Columns); got != "[{Anak name} {Kode nis} {Email ignore} {Kode #4 class}]" ||
		r.Items[0].Class != "X-1" || w.StoredUser(r.Items[0].ID).Email != "" {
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
		w.WantPage(w.Send(file, query), http.StatusBadRequest, text)
	}
}

func TestPreviewChangesTheMeaningOfColumns(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	page := w.Preview("Sekolah Contoh\nAnak,Kode,Sandi\nDewi,7,rahasia-sekali\n")
	body := w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "perlu kolom nama", "Dewi", `name="column-1"`)
	world.WantAbsent(t, body, world.ApplyButton, "rahasia-sekali")
	w.WantPage(w.PostForm(world.AdminID, page, world.ReadsSheet), http.StatusBadRequest)

	page = w.Next(page, "column-0=name&column-1=nisn&column-2=password&role=&check=on")
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "bukan nomor 10 digit", `<option value="nisn" selected>`)
	page = w.Next(page, "column-0=name&column-1=nis&role=")
	page = w.Next(page, "column-0=name&column-1=nip&role=teacher") // Apply, after another change
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "belum ada yang berubah", "Daftar guru")
	if n := w.Node.Proposals(); n != 0 {
		t.Fatalf("%d proposals before the changed mapping was shown", n)
	}
	w.Next(page, "column-0=name&column-1=nip&role=teacher")
	if u := w.StoredUser(7); u.NIP != "7" || u.Role != attendance.Teacher {
		t.Errorf("%+v", u)
	}
}

func TestDeactivatingAFifthNeedsASecondConfirmation(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t) // It has five active people.
	const ani, budi = "nama,email\nAni,ani@sekolah.test\n", "Budi,budi@sekolah.test\n"
	fifth := w.Preview(ani+budi, "deactivate_missing", "on")
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, fifth), http.StatusOK, world.ApplyButton), `name="confirm"`)

	// The school grows between the preview and its confirmation.
	w.AddPupil("Dewi", attendance.NIS, "1")
	w.WantPage(w.Get(world.AdminID, w.Next(fifth, "")), http.StatusOK, "data sekolah berubah", "menonaktifkan 2 dari 6")

	more := w.Preview(ani, "deactivate_missing", "on")
	w.WantPage(w.PostForm(world.AdminID, more, world.ReadsSheet), http.StatusBadRequest,
		"menonaktifkan 3 dari 6", `id="wrong-confirm"`)
	w.Work()
	if !w.StoredUser(world.BudiID).Active || !w.StoredUser(world.CitraID).Active {
		t.Fatal("pupils were deactivated without the confirmation")
	}
	w.Next(more, "confirm=on")
	if w.StoredUser(world.BudiID).Active {
		t.Error("the confirmed import has deactivated no pupil")
	}
}

func TestTemplateHasTextCellsAndKnownTitles(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	for _, l := range texts.All {
		lang := l.Tag
		file := w.Do(world.AdminID, "GET", "/admin/people/import/template", "", "Accept-Language", lang).Bytes
		if r := w.ImportFile(string(file), ""); r.Rows != 0 || len(r.Columns) != 11 || r.IgnoredColumns != nil {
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
	w := world.NewImportWorld(t)
	w.ImportFile("kelas,nama,nis\n7A,Dewi,101\n7A,Eka,102\n", "")

	r := w.ImportFile("kelas,nama,nis\n8A,Dewi,101\n,Eka,102\n", "")
	w.WantWarnings(r, "3 class is not named: write it into the cell")
}

func TestHomeroomTeacherInAListOfPupilsIsNoPupil(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	r := w.ImportFile("nama,nis,kelas\nDewi,101,7A\nSiti (Wali Kelas),197001011995012001,7A\n", "")
	if r.Created != 1 || r.Errors != 1 || r.Items[1].Field != "role" {
		t.Errorf("got %s", world.Outcomes(r))
	}
}

func TestImportReadsLinesThatEndWithACarriageReturn(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const file = "name,email,role\rDewi,dewi@sekolah.test,student\rEka,eka@sekolah.test,student\r"
	w.WantOutcomes(w.ImportFile(file, ""), "created, created")
}
