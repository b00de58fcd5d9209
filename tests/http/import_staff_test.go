package http_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

const teacherList = "Nama Guru,NUPTK\nSri,9999000000002001\nWahid,9999000000002002\n"

func TestImportedTeachersJoinANewDepartmentOnce(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	r := w.ImportFile(teacherList, "")
	if fmt.Sprint(r.NewGroups) != "[Guru]" || len(w.Members(3, store.Member)) != 2 {
		t.Fatalf("new groups %v with the members %v", r.NewGroups, w.Members(3, store.Member))
	}

	// A teacher who was taken out stays out.
	w.Clock.Advance(48 * time.Hour)
	w.Token[world.AdminID] = w.LongToken(world.AdminID)
	body := fmt.Sprintf(`{"remove_members":[%d]}`, r.Items[0].ID)
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/groups/3", body), http.StatusOK, "")
	w.WantOutcomes(w.ImportFile(teacherList, ""), "unchanged, unchanged")
}

func TestDeletedDepartmentOfTheStaffDoesNotReturnWithAnImport(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile(teacherList, "")
	w.Clock.Advance(48 * time.Hour)
	w.Token[world.AdminID] = w.LongToken(world.AdminID)
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/groups/3", ""), http.StatusNoContent, "")

	longer := teacherList + "Umi,9999000000002003\n"
	r := w.ImportFile(longer, "")
	w.WantOutcomes(r, "unchanged, unchanged, created")
	if len(r.NewGroups) > 0 {
		t.Errorf("new groups %v", r.NewGroups)
	}

	// Only the teacher who never had a department joins another one.
	w.ImportFile("nama,email,peran,grup\nNur,nur@sekolah.test,guru,PTK\n", "")
	w.WantOutcomes(w.ImportFile(longer, ""), "unchanged, unchanged, updated groups")
}

func TestImportedTeachersJoinTheDepartmentOfTheStaffAndNoClub(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile("nama,email,peran,grup\nAni,ani@sekolah.test,siswa,Pramuka\n"+
		"Umi,umi@sekolah.test,guru,Pramuka\nBayu,bayu@sekolah.test,guru,Pramuka\nNur,nur@sekolah.test,guru,PTK\n", "")

	r := w.ImportFile(teacherList, "")
	club, staff := w.Members(3, store.Member), w.Members(4, store.Member)
	if len(r.NewGroups) > 0 || len(club) != 3 || len(staff) != 3 {
		t.Errorf("new groups %v, club %v, staff %v", r.NewGroups, club, staff)
	}
}

func TestImportedTeachersPreferTheDepartmentWithTheirName(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile("nama,email,peran,grup\nUmi,umi@sekolah.test,guru,Satpam\n"+
		"Bayu,bayu@sekolah.test,guru,Satpam\nNur,nur@sekolah.test,guru,Guru\n", "")

	w.ImportFile(teacherList, "")
	if guards, staff := w.Members(3, store.Member), w.Members(4, store.Member); len(guards) != 2 || len(staff) != 3 {
		t.Errorf("guards %v, staff %v", guards, staff)
	}
}
