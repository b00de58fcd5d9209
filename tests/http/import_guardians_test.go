package http_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// dapodikList has the header of Dapodik's export, a valid number and one that a spreadsheet has rounded.
const dapodikList = "Nama,NIPD,Telepon,HP,Data Ayah,,Data Ibu,,Rombel Saat Ini\n,,,,Nama,NIK,Nama,NIK,\n" +
	"Dewi,260101,,080011112233,Budi,,Siti,,X-1\nEka,260102,,8.00E+11,Joko,,,,X-1\n"

// wantGuardians compares all stored guardians, each with its pupil.
func (w importWorld) wantGuardians(want string) {
	w.t.Helper()
	var page struct{ Items []map[string]any }
	if err := json.Unmarshal(w.get(adminID, "/api/v1/guardians").body, &page); err != nil {
		w.t.Fatal(err)
	}
	byPupil := make(map[string][]string)
	for _, g := range page.Items {
		id, _ := g["user_id"].(float64)
		name := w.storedUser(uint64(id)).Name
		words := fmt.Sprint(g["relation"], " ", g["name"], " ", g["phone"])
		byPupil[name] = append(byPupil[name], strings.TrimSpace(words))
	}
	if got := fmt.Sprint(byPupil); got != want {
		w.t.Errorf("guardians:\n got %s\nwant %s", got, want)
	}
}

func TestImportTakesANumberOnlyWithItsOwner(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	r := w.importFile(dapodikList, "")
	w.wantOutcomes(r, "created, created")
	w.wantWarnings(r, "0 phone in the column HP is not imported until you say whose it is")
	if fmt.Sprint(r.PhoneColumns) != "[HP]" || r.Guardians != 3 {
		t.Errorf("%+v", r)
	}
	const names = "map[Dewi:[father Budi mother Siti] Eka:[father Joko]]"
	w.wantGuardians(names)
	w.wantWarnings(w.importFile(dapodikList, "phone_owner=pupil"))
	w.wantGuardians(names)
	w.want(w.send(dapodikList, "phone_owner=aunt"), http.StatusBadRequest, "")

	r = w.importFile(dapodikList, "phone_owner=mother")
	w.wantOutcomes(r, "updated guardians, unchanged")
	w.wantWarnings(r, "4 phone has lost digits in a spreadsheet")
	w.wantGuardians("map[Dewi:[father Budi mother Siti +6280011112233] Eka:[father Joko]]")
}

func TestImportKeepsGuardiansFromThePage(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const list = "nama,email,Nama Ayah,HP Ayah\nAni,ani@sekolah.test,Budi,"
	w.importFile(list, "")
	w.want(w.do(teacherID, "PATCH", "/api/v1/guardians/1", `{"phone":"080011112233"}`), http.StatusOK, "")
	w.wantOutcomes(w.importFile(list, ""), "unchanged")

	// A guardian who was deleted returns, with the same content or another.
	for id, cell := range []string{"", "080099998888"} {
		w.want(w.do(teacherID, "DELETE", fmt.Sprint("/api/v1/guardians/", id+1), ""), http.StatusNoContent, "")
		w.wantOutcomes(w.importFile(list+cell, ""), "updated guardians")
	}
	w.node.setUp(t, attendance.PutFact{Content: attendance.Guardian{UserID: aniID, Name: "Eko"}})
	r := w.importFile("nama,email,HP Ibu\nAni,ani@sekolah.test,080011112233\nGuru,guru@sekolah.test,080011112233", "")
	w.wantWarnings(r, "2 guardians are two already, so this number has no place")
	w.wantGuardians("map[Ani:[father Budi +6280099998888 parent Eko]]")
}

func TestPreviewAsksWhoseNumberItIs(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	page := w.preview(dapodikList)
	body := w.wantPage(w.get(adminID, page), http.StatusOK,
		"Nomor siapa di kolom HP?", "Siswa sendiri: jangan dipakai", "Lanjutkan", "belum diimpor sampai Anda memilih")
	wantAbsent(t, body, applyButton, "required checked")

	page = w.next(page, "phone_owner=father&check=on")
	page = w.next(page, "phone_owner=parent") // Apply, after another answer
	w.wantPage(w.get(adminID, page), http.StatusOK, `value="parent" form="import" required checked`, applyButton,
		"Orang tua yang ditambah atau diubah: 2.", "kehilangan angka di Excel")
	w.wantGuardians("map[]")
	w.next(page, "phone_owner=parent")
	w.wantGuardians("map[Dewi:[parent Budi / Siti +6280011112233] Eka:[father Joko]]")
}

func TestImportReplacesACorrectedNumberOnlyOnRequest(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const list = "nama,email,HP Ayah\nAni,ani@sekolah.test,080011112233"
	correct := func() {
		w.want(w.do(teacherID, "PATCH", "/api/v1/guardians/1", `{"phone":"080099998888"}`), http.StatusOK, "")
	}
	w.wantWarnings(w.importFile(list, ""))
	correct()
	w.wantWarnings(w.importFile(list, ""),
		"2 phone 0800-9999-8888 of a guardian stays, although the file has 0800-1111")
	w.wantGuardians("map[Ani:[father  +6280099998888]]")
	w.wantWarnings(w.importFile(list, "replace_phones=true"), "2 phone 0800-9999-8888 of a guardian is replaced by")
	w.wantGuardians("map[Ani:[father  +6280011112233]]")

	correct()
	page := w.preview(list)
	wantAbsent(t, w.wantPage(w.get(adminID, page), http.StatusOK, "1 nomor HP berbeda", "0800-1111-2233"), applyButton)
	page = w.next(page, "phones=replace")
	w.wantPage(w.get(adminID, page), http.StatusOK, "1 nomor HP diganti", applyButton)
	w.wantGuardians("map[Ani:[father  +6280099998888]]")
	w.next(page, "")
	w.wantGuardians("map[Ani:[father  +6280011112233]]")
}
