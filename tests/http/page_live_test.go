package http_test

import (
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// Users see their own records by day, in pages.
func TestHistoryPage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	_, page := world.GetPage(w, w.SignedIn(world.AniID), "/history")
	world.WantParts(t, page, "Riwayat saya", "Absen pertama akan muncul di sini.")
	for i := range 60 {
		w.Want(w.CheckIn(world.AniID, fmt.Sprintf("01930000-0000-7000-8000-%012d", 100+i), world.CheckInBody), http.StatusCreated, "")
		w.Clock.Advance(6 * time.Minute)
	}
	w.Want(w.CheckIn(world.BudiID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	b := w.SignedIn(world.AniID)
	_, page = world.GetPage(w, b, "/history")
	if n := strings.Count(page, `<span class="chip good">`); n != 50 {
		t.Errorf("%d rows on the first page", n)
	}
	_, older, _ := strings.Cut(page, `href="/history?cursor=`)
	older, _, _ = strings.Cut(older, `"`)
	_, page = world.GetPage(w, b, "/history?lang=en&cursor="+older)
	n := strings.Count(page, `<span class="chip good">`)
	if n != 10 || !strings.Contains(page, "Newest") || strings.Contains(page, texttest.English(t, "list.older")) {
		t.Errorf("%d rows on the second page", n)
	}
	if r, _ := world.GetPage(w, b, "/history?cursor=x"); r.StatusCode != http.StatusBadRequest {
		t.Errorf("an invalid cursor: %d", r.StatusCode)
	}
}

// Teachers see who is present in their own groups only.
func TestGroupPages(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.CitraID, world.Key2, world.CheckInBody), http.StatusCreated, "")
	b := w.SignedIn(world.TeacherID)
	_, page := world.GetPage(w, b, "/groups")
	world.WantParts(t, page, `href="/groups/1"`, "X-1", "Ani", "Budi", `data-live`)
	if strings.Contains(page, "X-2") {
		t.Error("a teacher sees a foreign group")
	}
	_, page = world.GetPage(w, b, "/groups/1")
	world.WantParts(t, page, ">1 tepat waktu<", "1 belum datang", "Budi", "Belum datang")
	if strings.Index(page, "Budi") > strings.Index(page, "Ani") {
		t.Error("absent members are not listed first")
	}
	for _, path := range []string{"/groups/2", "/groups/2/members", "/groups/99"} {
		if r, _ := world.GetPage(w, b, path); r.StatusCode != http.StatusForbidden {
			t.Errorf("%s: %d", path, r.StatusCode)
		}
	}
	_, part := world.GetPage(w, b, "/groups/1/members")
	if world.WantParts(t, part, "1 dari 2 sudah datang", "Budi"); strings.Contains(part, "<html") {
		t.Error("a part is a whole page")
	}
	admin := w.SignedIn(world.AdminID)
	_, page = world.GetPage(w, admin, "/groups/list")
	world.WantParts(t, page, "X-1", "X-2")
	if r, _ := world.GetPage(w, w.SignedIn(world.AniID), "/groups"); r.StatusCode != http.StatusForbidden {
		t.Errorf("the groups for a student: %d", r.StatusCode)
	}
}

func TestDashboardHasOneCellForEachPupil(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.SetUp(t, attendance.PutGroup{Name: "X-3", Kind: attendance.Class, AddMembers: []uint64{world.AniID, world.BudiID, world.CitraID, world.GoneID}})
	w.Node.SetUp(t, attendance.PutGroup{
		Name: "Staf", Kind: attendance.Department, AddMembers: []uint64{world.TeacherID},
	})
	w.WantPage(w.Get(world.AdminID, "/dashboard"), http.StatusOK, ">3 belum datang<", "Belum ada yang datang.")

	w.Want(w.CheckIn(world.BudiID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.BudiID, world.Key2, world.CheckInBody), http.StatusConflict, "")
	w.Want(w.CheckIn(world.TeacherID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	// The total includes neither the teacher nor the deactivated pupil, and counts a member of two classes once.
	page := w.WantPage(w.Get(world.AdminID, "/dashboard"), http.StatusOK, "1 dari 3 siswa masuk", "Staf, 1 dari 1",
		`X-3, 1 dari 3 sudah datang"><i class="not_yet"></i><i class="present"></i><i class="not_yet"></i></span>`)
	if strings.Index(page, "X-3") > strings.Index(page, "X-1") {
		t.Error("the class with the most missing pupils is not first")
	}

	w.Want(w.CheckIn(world.CitraID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	page = w.WantPage(w.Get(world.TeacherID, "/dashboard"), http.StatusOK, "1 dari 2 siswa masuk", "<strong>Budi<")
	world.WantAbsent(t, page, "Citra", "X-2")
	w.WantPage(w.Get(world.AdminID, "/dashboard"), http.StatusOK, "Budi", "Citra")
	w.WantPage(w.Get(world.AniID, "/dashboard"), http.StatusForbidden)

	w.Clock.Advance(24 * time.Hour)
	delete(w.Token, world.AdminID) // expired
	w.WantPage(w.Get(world.AdminID, "/dashboard/board"), http.StatusOK, ">3 belum datang<")
}

func TestDashboardWithoutClasses(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.SetUpAll(t, attendance.DeleteGroup{GroupID: 1}, attendance.DeleteGroup{GroupID: 2})
	w.WantPage(w.Get(world.AdminID, "/dashboard"), http.StatusOK, "Buat kelas")
	w.WantPage(w.Get(world.TeacherID, "/dashboard"), http.StatusOK, "Anda belum memegang kelas.")
	w.Node.SetUp(t, attendance.PutGroup{Name: "Staf", Kind: attendance.Department})
	w.WantPage(w.Get(world.AdminID, "/groups/3"), http.StatusOK, `href="/admin/groups/3#join"`)
	w.Node.SetUp(t, attendance.PutGroup{GroupID: 3, AddMembers: []uint64{world.TeacherID}})
	w.WantPage(w.Get(world.AdminID, "/dashboard"), http.StatusOK, ">1 belum datang<")
}

func TestCountsListTheirPeople(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.CitraID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.CitraID, world.Key2, `{"type":"out"}`), http.StatusCreated, "")
	for show, want := range map[string]string{"all": "Ani Budi Citra", "arrived": "Ani Citra", "missing": "Budi", "left": "Citra"} {
		page := w.WantPage(w.Get(world.AdminID, "/groups?show="+show), http.StatusOK)
		for _, name := range []string{"Ani", "Budi", "Citra"} {
			if listed := strings.Contains(page, name); listed != strings.Contains(want, name) {
				t.Errorf("%s: %s is listed: %t", show, name, listed)
			}
		}
	}
	w.WantPage(w.Get(world.AdminID, "/groups?show=x"), http.StatusBadRequest)
}

func TestLongListOfPeopleContinuesOnTheNextPage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for class := range 3 {
		var pupils []attendance.Body
		group := attendance.PutGroup{Name: fmt.Sprint("XI-", class+1), Kind: attendance.Class}
		for i := range 250 {
			name := fmt.Sprintf("Siswa %d.%d", class+1, i)
			pupils = append(pupils, attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)})
			group.AddMembers = append(group.AddMembers, uint64(world.GoneID+1+250*class+i))
		}
		w.Node.SetUpAll(t, pupils...)
		w.Node.SetUp(t, group)
	}

	const second = "?cursor=4&amp;show=missing"
	page := w.WantPage(w.Get(world.AdminID, "/groups?show=missing"), http.StatusOK,
		"Ani", "Siswa 2.249", "sebagian kelas", `href="/groups`+second)
	world.WantAbsent(t, page, "XI-3")
	page = w.WantPage(w.Get(world.AdminID, "/groups"+html.UnescapeString(second)), http.StatusOK,
		"Siswa 3.0", "Siswa 3.249", `data-poll="/groups/list`+second, `href="/groups?show=missing"`)
	world.WantAbsent(t, page, "XI-2", texttest.Phrase(t, "pager.next", "Berikutnya"))
	world.WantAbsent(t, w.WantPage(w.Get(world.TeacherID, "/groups"), http.StatusOK, "Ani"),
		texttest.Phrase(t, "groups.partial", "sebagian kelas"))
}

// A phone caches this page, so it must be the same for all users.
func TestOfflinePageHasNoPersonalData(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	r, page := world.GetPage(w, w.SignedIn(world.AniID), "/offline")
	world.WantParts(t, page, `data-user="0"`, "Tanpa internet")
	if r.StatusCode != http.StatusOK || strings.Contains(page, "Ani") || strings.Contains(page, "/sign-out") {
		t.Errorf("offline page: %d\n%s", r.StatusCode, page)
	}
	m := w.Get(0, "/manifest.webmanifest")
	var manifest struct {
		Start string `json:"start_url"`
		Icons []struct {
			Source string `json:"src"`
		} `json:"icons"`
	}
	if err := json.Unmarshal(m.Bytes, &manifest); err != nil || manifest.Start != "/" || len(manifest.Icons) != 1 ||
		m.Header.Get("Content-Type") != "application/manifest+json" {
		t.Errorf("manifest: %v %s", err, m.Bytes)
	}
	w.Want(w.Get(0, manifest.Icons[0].Source), http.StatusOK, "")
	policy := r.Header.Get("Content-Security-Policy")
	if !strings.Contains(policy, "worker-src 'self'") || !strings.Contains(policy, "manifest-src 'self'") {
		t.Errorf("policy %q", policy)
	}
	worker := w.Get(0, "/sw.js")
	if strings.Contains(page, `<script type="module"`) == (worker.StatusCode == http.StatusNotFound) {
		t.Errorf("service worker: %d", worker.StatusCode)
	}
}
