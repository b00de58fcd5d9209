package admin_test

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/tests/http/world"
)

const namesAndClasses = "NO,NAMA,KELAS,LEVEL\n1,Dewi Sartika,7A,siswa\n2,M. Rizky,7A,siswa\n3,Dewi Sartika,7B,siswa\n" +
	"4,\"Laras, S.Pd.\",,guru\n"

// warningsAboutNames returns the codes of the warnings about the column name.
func warningsAboutNames(r roster.Report) string {
	var codes []string
	for _, d := range r.Warnings {
		if d.Field == "name" {
			codes = append(codes, string(d.Code))
		}
	}
	return strings.Join(codes, " ")
}

func TestLaterListCompletesPeopleWithoutNumbers(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.WantPage(w.Get(world.AdminID, w.Preview(namesAndClasses)), http.StatusOK,
		">3 siswa baru, dan 1 guru baru</h2>", "memuat 4 orang baru tanpa nomor")

	first := w.ImportFile(namesAndClasses, "generate_passwords=true")
	w.WantOutcomes(first, "created, created, created, created")
	w.WantWarnings(first, "0 file has new people without a number (4): they cannot sign in yet")

	second := w.ImportFile("nama,nis,nip,kelas,peran\nDewi Sartika,101,,7A,\nM. Rizky,102,,7A,\n"+
		"Dewi Sartika,103,,7B,\nLaras,,78,,guru\n", "")
	w.WantOutcomes(second, "updated nis, updated nis, updated nis, updated name nip")
	if !slices.EqualFunc(first.Items, second.Items, func(a, b roster.Row) bool { return a.ID == b.ID }) {
		t.Errorf("the numbers went to other people:\n%+v\n%+v", first.Items, second.Items)
	}
	w.WantOutcomes(w.ImportFile(namesAndClasses, ""), "unchanged, unchanged, unchanged, updated name")
}

func TestLaterListCompletesPeopleWhoGotAUserNameFromASlip(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{
		"nama,nip,peran\nLaras,78,guru\n":                        "updated nip",
		"nama,nuptk,peran\nLaras,9900000000000004,guru\n":        "unchanged",
		"nama,nip,nuptk,peran\nLaras,78,9900000000000004,guru\n": "updated nip",
		"nama,nis,kelas\nDewi,101,7A\n":                          "updated nis",
	} {
		w := world.NewImportWorld(t)
		for _, row := range w.ImportFile("nama,kelas,peran\nLaras,,guru\nDewi,7A,siswa\n", "").Items {
			w.WantPage(w.PostForm(world.AdminID, fmt.Sprint("/people/", row.ID, "/password"), ""), http.StatusOK,
				strings.ToLower(row.Name))
			w.WantPage(w.Get(world.AdminID, fmt.Sprint("/admin/people/", row.ID)), http.StatusOK,
				"<strong>"+strings.ToLower(row.Name))
		}
		w.WantOutcomes(w.ImportFile(file, ""), want)
		w.WantOutcomes(w.ImportFile(file, ""), "unchanged")
	}
}

func TestLineIsMatchedRefusedOrAskedAboutAmongPeopleWithoutNumbers(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile(namesAndClasses, "")
	leaver := w.ImportFile("nama,kelas\nJoko,7A", "").Items[0].ID
	w.Node.SetUp(t, attendance.DeactivateUser{UserID: leaver})
	w.ImportFile("nama,nis,kelas\nHana,2627.009,7A", "")
	w.AddPupil("Indra", attendance.Card, "0000000016") // as an import leaves him that stops before the classes

	const twins, asked = "name many_namesakes, name many_namesakes", "name likely_match"
	for name, c := range map[string]struct{ file, want, warnings string }{
		"class in Roman":   {"nama,nis,kelas\nM. Rizky,102,VII A", "updated nis", "by_name"},
		"no class column":  {"nama,nis\nM. Rizky,102", "class no_class_column", ""},
		"two classes fit":  {"nama,nis\nDewi Sartika,101", "class no_class_column", ""},
		"never in a class": {"nama,kelas\nIndra,7B", "updated class", "by_name"},
		"NIS without dot":  {"nama,nis,kelas\nHana,2627009,7A", "unchanged", ""},
		"other NIS":        {"nama,nis,kelas\nHana,2627010,7A", asked, ""},
		"listed namesake":  {"nama,nis,kelas\nHana,2627010,7A\nHana,2627.009,7A", "created, unchanged", ""},
		"other class":      {"nama,kelas\nM. Rizky,7B", asked, ""},
		"fuller name":      {"nama,nis,kelas\nMuhammad Rizki Pratama,102,7A", asked, ""},
		"deactivated":      {"nama,kelas\nJoko,7A", asked, ""},
		"twins":            {"nama,kelas\nEko,7A\nEko,7A", twins, ""},
		"boy and girl":     {"nama,kelas,jk\nEka,7A,L\nEka,7A,P", "created, created", ""},
		"twin teachers":    {"nama guru\nEko\nEko", twins, ""},
		"no class":         {"nama,kelas\nEko,", "no_identifier", ""},
		"administrator":    {"nama,peran\nEko,admin", "no_identifier", ""},
		"remark":           {"Kelas 7A\nNo,Nama\n1,Eko\n\n,Lain menyusul", "created, only_name", ""},
		"spoiled number":   {"nama,nis,kelas\nEko,#N/A,7A", "nis cell_error", ""},
	} {
		r := w.Finish(w.Send(c.file, "dry_run=true"))
		if got, warnings := world.Outcomes(r), warningsAboutNames(r); got != c.want || warnings != c.warnings {
			t.Errorf("%s: %q with warnings %q, want %q with %q", name, got, warnings, c.want, c.warnings)
		}
	}

	w.WantWarnings(w.ImportFile("nama,kelas,status\nM. Rizky,7A,Pindah", ""), "2 says that the person has left")
}

func TestOldListCreatesAPersonWhoseNameWasGivenAway(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const file = "nama,kelas\nEko,7A"
	first := w.ImportFile(file, "").Items[0].ID
	w.Node.SetUp(t, attendance.PutUser{UserID: first, Name: "Fajar"})
	if again := w.ImportFile(file, "").Items[0]; again.ID == first || w.StoredUser(again.ID).Name != "Eko" {
		t.Errorf("%+v", again)
	}
}

func TestStoredPlaceholderIsNoNumber(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	for name, stored := range map[string]string{"Dewi": "-", "Eka": "0", "Fani": "belumada"} {
		id := w.ImportFile("nama,kelas\n"+name+",7A", "").Items[0].ID
		w.Node.SetUp(t, attendance.PutUser{
			UserID: id, Identifiers: []attendance.Identifier{{Kind: attendance.NIS, Value: stored}},
		})

		r := w.Finish(w.Send("nama,nis,kelas\n"+name+","+stored+",7B", "dry_run=true"))
		if world.Outcomes(r) != "name likely_match" {
			t.Errorf("%q matches a pupil of another class: %+v", stored, r)
		}
		w.WantOutcomes(w.ImportFile("nama,nis,kelas\n"+name+",1"+name+",7A", ""), "updated nis")
	}
}

func TestFormReadsNumbersAsAnImportDoes(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	add := func(name, nis string) world.Reply {
		form := url.Values{"role": {"student"}, "name": {name}, "nis": {nis}}
		return w.PostForm(world.AdminID, "/admin/people", form.Encode())
	}
	w.WantPage(w.Get(world.AdminID, "/admin/people/new"), http.StatusOK, "NIS (boleh kosong)")

	hana := w.AddPupil("Hana", attendance.NIS, "2627009")
	w.WantPage(add("Hana", "2627.009"), http.StatusConflict, "ini milik Hana", `value="2627.009"`)

	for i, nis := range []string{"-", "-", "0", "belum ada"} {
		w.Want(add("Dewi", nis), http.StatusSeeOther, "")
		if u := w.StoredUser(hana + 1 + uint64(i)); u.Name != "Dewi" || u.NIS != "" {
			t.Errorf("%q is stored as %+v", nis, u)
		}
	}

	r := w.Do(world.AdminID, "POST", "/api/v1/users",
		`{"name":"Eko","role":"student","identifiers":[{"kind":"nis","value":"0"}]}`)
	w.Want(r, http.StatusCreated, "")
	if u := w.StoredUser(hana + 5); u.NIS != "0" {
		t.Errorf("the API has stored %+v", u)
	}
}

func TestStoredPlaceholderIsNeverPrinted(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	id := w.AddPupil("Dewi Sartika", attendance.NIS, "belumada")
	w.ImportFile("nama,kelas\nDewi Sartika,X-1\n", "")
	const key = "key=01930000-0000-7000-8000-000000000001"
	cards := w.PostForm(world.AdminID, world.PrintPage, key).Header.Get("Location")

	for _, page := range []world.Reply{
		w.Get(world.AdminID, "/admin/people"), w.Get(world.AdminID, cards),
		w.PostForm(world.AdminID, fmt.Sprintf("/people/%d/password", id), key),
	} {
		world.WantAbsent(t, w.WantPage(page, http.StatusOK, "Dewi Sartika"), "belumada")
	}
	if login := w.StoredUser(id).Login; login != "dewi.sartika" {
		t.Errorf("the slip has the user name %q", login)
	}
}
