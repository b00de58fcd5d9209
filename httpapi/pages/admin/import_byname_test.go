package admin_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestLineWithoutAKnownNumberIsMatchedByAUniqueName(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile(families+"Eko,106,,,siswa,XI-1,L,,\nEko,107,,,siswa,XI-1,L,,\n", "")
	w.Node.SetUp(t, attendance.PutUser{Name: "Penjaga", Role: attendance.Teacher, Active: new(true)})

	const pupils, staff = "nama,kelas,nisn,nis,jk,nama ayah\n", "nama guru,nip,email\n"
	const rizki, unclear = pupils + "Muhammad Rizki,XI-1,0099002001", "name many_namesakes"
	const asked = "name likely_match"
	for name, c := range map[string]struct {
		file, want string
		isByName   bool
	}{
		"no number":         {pupils + "Wulan Sari,XI-2", "unchanged", true},
		"capitals":          {pupils + "WULAN SARI,XI-2", "updated name", true},
		"first NISN":        {rizki, "updated nisn", true},
		"other class":       {pupils + "Wulan Sari,XI-1", asked, false},
		"other NIS":         {rizki + ",999", asked, false},
		"other sex":         {rizki + ",,P", "created", false},
		"other father":      {rizki + ",,L,Slamet", asked, false},
		"two pupils":        {pupils + "Eko,XI-1,0099002001", unclear, false},
		"two lines":         {rizki + "\nMuhammad Rizki,XI-1,0099002002", unclear + ", " + unclear, false},
		"own line follows":  {rizki + "\nMuhammad Rizki,XI-1,,103", asked + ", unchanged", false},
		"the other of two":  {pupils + "Eko,XI-1\nEko,XI-1,,106", "unchanged, unchanged", true},
		"staff without NIP": {staff + "Siti Rahayu,,", "unchanged", true},
		"first NIP":         {staff + "Penjaga,78", "updated nip groups", true},
		"account in use":    {staff + "Siti Rahayu,,lain@sekolah.test", asked, false},
	} {
		r := w.Finish(w.Send(c.file, "dry_run=true"))
		isByName := slices.ContainsFunc(r.Warnings, func(n roster.Diagnostic) bool { return n.Code == invalid.ByName })
		if got := world.Outcomes(r); got != c.want || isByName != c.isByName {
			t.Errorf("%s: %s, want %s; warnings %+v", name, got, c.want, r.Warnings)
		}
	}

	w.WantPage(w.Get(world.AdminID, w.Preview(rizki)), http.StatusOK, "dicocokkan dengan “Muhammad Rizki”")
	if u := w.StoredUser(w.ImportFile(rizki, "").Items[0].ID); u.NIS != "103" || u.NISN != "0099002001" {
		t.Errorf("the NISN went to %+v", u)
	}
}

func TestPreviewExplainsTheEffectOfItsWarnings(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.AddPupil("Eko", attendance.MachinePIN, "3")
	file := "nama,nis,kelas,hp ibu,pin mesin,kata sandi\nTanpa Nomor,,\n"
	for i := range 20 {
		file += fmt.Sprintf("Siswa %d,%d,XI-1,080011110001,%d,pendek\n", i, 100+i, i+1)
	}
	w.WantPage(w.Get(world.AdminID, w.Preview(file)), http.StatusOK, "tertulis di 20 baris",
		"dapat membuka halaman mereka",
		"PIN harus berbeda di semua mesin", "diimpor tanpa kata sandi ini", "Isi kelasnya di daftar lembar")
}
