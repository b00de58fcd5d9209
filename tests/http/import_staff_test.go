package http_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/store"
)

const teacherList = "Nama Guru,NUPTK\nSri,9999000000002001\nWahid,9999000000002002\n"

func TestImportedTeachersJoinANewDepartmentOnce(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	r := w.importFile(teacherList, "")
	if fmt.Sprint(r.NewGroups) != "[Guru]" || len(w.members(3, store.Member)) != 2 {
		t.Fatalf("new groups %v with the members %v", r.NewGroups, w.members(3, store.Member))
	}

	// A teacher who was taken out stays out.
	w.clock.Advance(48 * time.Hour)
	w.token[adminID] = w.longToken(adminID)
	body := fmt.Sprintf(`{"remove_members":[%d]}`, r.Items[0].ID)
	w.want(w.do(adminID, "PATCH", "/api/v1/groups/3", body), http.StatusOK, "")
	w.wantOutcomes(w.importFile(teacherList, ""), "unchanged, unchanged")
}

func TestDeletedDepartmentOfTheStaffDoesNotReturnWithAnImport(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.importFile(teacherList, "")
	w.clock.Advance(48 * time.Hour)
	w.token[adminID] = w.longToken(adminID)
	w.want(w.do(adminID, "DELETE", "/api/v1/groups/3", ""), http.StatusNoContent, "")

	longer := teacherList + "Umi,9999000000002003\n"
	r := w.importFile(longer, "")
	w.wantOutcomes(r, "unchanged, unchanged, created")
	if len(r.NewGroups) > 0 {
		t.Errorf("new groups %v", r.NewGroups)
	}

	// Only the teacher who never had a department joins another one.
	w.importFile("nama,email,peran,grup\nNur,nur@sekolah.test,guru,PTK\n", "")
	w.wantOutcomes(w.importFile(longer, ""), "unchanged, unchanged, updated groups")
}

func TestImportedTeachersJoinTheDepartmentOfTheStaffAndNoClub(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.importFile("nama,email,peran,grup\nAni,ani@sekolah.test,siswa,Pramuka\n"+
		"Umi,umi@sekolah.test,guru,Pramuka\nBayu,bayu@sekolah.test,guru,Pramuka\nNur,nur@sekolah.test,guru,PTK\n", "")

	r := w.importFile(teacherList, "")
	club, staff := w.members(3, store.Member), w.members(4, store.Member)
	if len(r.NewGroups) > 0 || len(club) != 3 || len(staff) != 3 {
		t.Errorf("new groups %v, club %v, staff %v", r.NewGroups, club, staff)
	}
}

func TestImportedTeachersPreferTheDepartmentWithTheirName(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.importFile("nama,email,peran,grup\nUmi,umi@sekolah.test,guru,Satpam\n"+
		"Bayu,bayu@sekolah.test,guru,Satpam\nNur,nur@sekolah.test,guru,Guru\n", "")

	w.importFile(teacherList, "")
	if guards, staff := w.members(3, store.Member), w.members(4, store.Member); len(guards) != 2 || len(staff) != 3 {
		t.Errorf("guards %v, staff %v", guards, staff)
	}
}
