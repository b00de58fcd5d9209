package admin_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

// dapodikList has the header of Dapodik's export, a valid number and one that a spreadsheet has rounded.
const dapodikList = "Nama,NIPD,Telepon,HP,Data Ayah,,Data Ibu,,Rombel Saat Ini\n,,,,Nama,NIK,Nama,NIK,\n" +
	"Dewi,260101,,080011112233,Budi,,Siti,,X-1\nEka,260102,,8.00E+11,Joko,,,,X-1\n"

// wantGuardians compares all stored guardians, each with its pupil.
func wantGuardians(w world.ImportWorld, want string) {
	w.T.Helper()
	var page struct{ Items []map[string]any }
	if err := json.Unmarshal(w.Get(world.AdminID, "/api/v1/guardians").Bytes, &page); err != nil {
		w.T.Fatal(err)
	}
	byPupil := make(map[string][]string)
	for _, g := range page.Items {
		id, _ := g["user_id"].(float64)
		name := w.StoredUser(uint64(id)).Name
		words := fmt.Sprint(g["relation"], " ", g["name"], " ", g["phone"])
		byPupil[name] = append(byPupil[name], strings.TrimSpace(words))
	}
	if got := fmt.Sprint(byPupil); got != want {
		w.T.Errorf("guardians:\n got %s\nwant %s", got, want)
	}
}

func TestImportTakesANumberOnlyWithItsOwner(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	r := w.ImportFile(dapodikList, "")
	w.WantOutcomes(r, "created, created")
	w.WantWarnings(r, "0 phone in the column HP is not imported until you say whose it is")
	if fmt.Sprint(r.PhoneColumns) != "[HP]" || r.Guardians != 3 {
		t.Errorf("%+v", r)
	}
	const names = "map[Dewi:[father Budi mother Siti] Eka:[father Joko]]"
	wantGuardians(w, names)
	w.WantWarnings(w.ImportFile(dapodikList, "phone_owner=pupil"))
	wantGuardians(w, names)
	w.Want(w.Send(dapodikList, "phone_owner=aunt"), http.StatusBadRequest, "")

	r = w.ImportFile(dapodikList, "phone_owner=mother")
	w.WantOutcomes(r, "updated guardians, unchanged")
	w.WantWarnings(r, "4 phone has lost digits in a spreadsheet")
	wantGuardians(w, "map[Dewi:[father Budi mother Siti +6280011112233] Eka:[father Joko]]")
}

func TestImportKeepsGuardiansFromThePage(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const list = "nama,email,Nama Ayah,HP Ayah\nAni,ani@sekolah.test,Budi,"
	w.ImportFile(list, "")
	w.Want(w.Do(world.TeacherID, "PATCH", "/api/v1/guardians/1", `{"phone":"080011112233"}`), http.StatusOK, "")
	w.WantOutcomes(w.ImportFile(list, ""), "unchanged")

	// A guardian who was deleted returns, with the same content or another.
	for id, cell := range []string{"", "080099998888"} {
		w.Want(w.Do(world.TeacherID, "DELETE", fmt.Sprint("/api/v1/guardians/", id+1), ""), http.StatusNoContent, "")
		w.WantOutcomes(w.ImportFile(list+cell, ""), "updated guardians")
	}
	w.Node.SetUp(t, attendance.PutFact{Content: attendance.Guardian{UserID: world.AniID, Name: "Eko"}})
	r := w.ImportFile("nama,email,HP Ibu\nAni,ani@sekolah.test,080011112233\nGuru,guru@sekolah.test,080011112233", "")
	w.WantWarnings(r, "2 guardians are two already, so this number has no place")
	wantGuardians(w, "map[Ani:[father Budi +6280099998888 parent Eko]]")
}

func TestPreviewAsksWhoseNumberItIs(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	page := w.Preview(dapodikList)
	body := w.WantPage(w.Get(world.AdminID, page), http.StatusOK,
		"Nomor siapa di kolom HP?", "Siswa sendiri: jangan dipakai", "Lanjutkan", "belum diimpor sampai Anda memilih")
	world.WantAbsent(t, body, world.ApplyButton, "required checked")

	page = w.Next(page, "phone_owner=father&check=on")
	page = w.Next(page, "phone_owner=parent") // Apply, after another answer
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, `value="parent" form="import" required checked`,
		world.ApplyButton,
		"Orang tua yang ditambah atau diubah: 2.", "kehilangan angka di Excel")
	wantGuardians(w, "map[]")
	w.Next(page, "phone_owner=parent")
	wantGuardians(w, "map[Dewi:[parent Budi / Siti +6280011112233] Eka:[father Joko]]")
}

func TestImportReplacesACorrectedNumberOnlyOnRequest(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const list = "nama,email,HP Ayah\nAni,ani@sekolah.test,080011112233"
	correct := func() {
		w.Want(w.Do(world.TeacherID, "PATCH", "/api/v1/guardians/1", `{"phone":"080099998888"}`), http.StatusOK, "")
	}
	w.WantWarnings(w.ImportFile(list, ""))
	correct()
	w.WantWarnings(w.ImportFile(list, ""),
		"2 phone 0800-9999-8888 of a guardian stays, although the file has 0800-1111")
	wantGuardians(w, "map[Ani:[father  +6280099998888]]")
	w.WantWarnings(w.ImportFile(list, "replace_phones=true"), "2 phone 0800-9999-8888 of a guardian is replaced by")
	wantGuardians(w, "map[Ani:[father  +6280011112233]]")

	correct()
	page := w.Preview(list)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "1 nomor HP berbeda", "0800-1111-2233"),
		world.ApplyButton)
	page = w.Next(page, "phones=replace")
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "1 nomor HP diganti", world.ApplyButton)
	wantGuardians(w, "map[Ani:[father  +6280099998888]]")
	w.Next(page, "")
	wantGuardians(w, "map[Ani:[father  +6280011112233]]")
}
