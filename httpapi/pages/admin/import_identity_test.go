package admin_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

// families is a school with two classmates, two namesakes and a teacher.
const families = "nama,nis,nisn,nip,peran,kelas,jk,nama ayah,hp ayah\n" +
	"Rina Lestari,101,0099001001,,siswa,XI-1,P,Joko,080011110001\n" +
	"Rini Lestari,102,0099001002,,siswa,XI-1,P,Joko,080011110001\n" +
	"Muhammad Rizki,103,,,siswa,XI-1,L,Hasan,080011110003\n" +
	"Muhammad Rizki,104,,,siswa,XI-2,L,Umar,080011110004\n" +
	"Wulan Sari,105,0099001005,,siswa,XI-2,P,Bambang,080011110005\n" +
	"Siti Rahayu,,,77,guru,,P,,\n"

func TestLineAboutAnotherPersonIsRefused(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile(families, "")
	const all, class = "nis,nama,kelas,nama ayah\n", "nis,nama,kelas\n"
	const numbers = "nis,nisn,nama,kelas,nama ayah\n"
	const refused = "nis other_name"
	for name, c := range map[string]struct {
		file, want string
		warns      bool
	}{
		"name, class and parents":  {file: all + "105,Rudi Pendatang,X-1,Pendatang", want: refused},
		"with both numbers":        {file: numbers + "105,0099001005,Rudi,X-1,Pendatang", want: "nisn other_name"},
		"only a name":              {file: "nis,nama\n105,Rudi Pendatang", want: refused},
		"classmate":                {file: class + "105,Rudi Pendatang,XI-2", want: refused},
		"same first name":          {file: class + "103,Muhammad Fajar,XI-1", want: refused},
		"sibling":                  {file: all + "105,Rudi Sari,X-1,Bambang", want: refused},
		"like name, other parents": {file: all + "105,Wulan,X-1,Pendatang", want: refused},
		"like name, other sex":     {file: "nis,nama,jk\n105,Wulan Sani,L", want: refused},
		"swapped twins": {
			file: all + "101,Rini Lestari,XI-1,Joko\n102,Rina Lestari,XI-1,Joko", want: refused + ", " + refused,
		},
		"swapped namesakes": {
			file: all + "103,Muhammad Rizki,XI-2,Umar\n104,Muhammad Rizki,XI-1,Hasan",
			want: "nis other_parents, nis other_parents",
		},
		"other teacher": {file: "nip,nama guru\n77,Dewi Anggraini", want: "nip other_name"},

		"new school year":        {file: all + "105,Wulan Sari,XII-2,Bambang", want: "moved class"},
		"spelling in a new year": {file: all + "105,Wulan Sarie,XII-2,Bambang", want: "moved name class"},
		"spelling alone":         {file: "nis,nama\n105,Wulan Sarie", want: "updated name", warns: true},
		"other last name":        {file: class + "105,Wulan Wijaya,XI-2", want: "updated name", warns: true},
		"new name, same family":  {file: all + "105,Aisyah,XI-2,Bambang", want: "updated name", warns: true},
		"new name, two numbers":  {file: numbers + "105,0099001005,Aisyah", want: "updated name", warns: true},
		"stepfather":             {file: all + "105,Wulan Sari,XI-2,Slamet", want: "updated guardians"},
		"married name":           {file: "nip,nama guru\n77,Siti Wijaya", want: "updated name", warns: true},
	} {
		r := w.Finish(w.Send(c.file, "dry_run=true"))
		if got := world.Outcomes(r); got != c.want || (len(r.Warnings) > 0) != c.warns {
			t.Errorf("%s: %s, want %s; warnings %+v", name, got, c.want, r.Warnings)
		}
	}
}

func TestGuardiansStayWithTheirChild(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile("nama,email,Nama Ibu,HP Ibu\nAni,ani@sekolah.test,Sri,080011112233", "")

	const file = "nama,email,kelas,Nama Ayah,HP Ayah\nRudi,ani@sekolah.test,X-2,Pendatang,080099998888"
	reason := w.ImportFile(file, "").Items[0].Reason
	world.WantParts(t, reason, `belongs to "Ani"`, `about "Rudi"`)
	w.WantPage(w.Get(world.AdminID, w.Preview(file)), http.StatusOK, "milik “Ani”, sedangkan baris ini tentang “Rudi”")
	wantGuardians(w, "map[Ani:[mother Sri +6280011112233]]")
}

func TestPersonWithAHashGetsASlip(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	hash := "$2y$10$" + strings.Repeat("a", 53)
	file := "name,email,role,password\nDewi,dewi@sekolah.test,teacher," + hash
	r := w.ImportFile(file, "generate_passwords=true")
	w.WantWarnings(r, "2 password is a hash from another program")
	w.Want(w.SignIn("dewi@sekolah.test", hash), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.SignIn("dewi@sekolah.test", r.Items[0].Password), http.StatusOK, "")
}
