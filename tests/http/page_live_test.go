package http_test

import (
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// Users see their own records by day, in pages.
func TestHistoryPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	_, page := getPage(w, w.signedIn(aniID), "/history")
	wantParts(t, page, "Riwayat saya", "Absen pertama akan muncul di sini.")
	for i := range 60 {
		w.want(w.checkIn(aniID, fmt.Sprintf("01930000-0000-7000-8000-%012d", 100+i), checkInBody), http.StatusCreated, "")
		w.clock.Advance(6 * time.Minute)
	}
	w.want(w.checkIn(budiID, key1, checkInBody), http.StatusCreated, "")
	b := w.signedIn(aniID)
	_, page = getPage(w, b, "/history")
	if n := strings.Count(page, `<span class="chip good">`); n != 50 {
		t.Errorf("%d rows on the first page", n)
	}
	_, older, _ := strings.Cut(page, `href="/history?cursor=`)
	older, _, _ = strings.Cut(older, `"`)
	_, page = getPage(w, b, "/history?lang=en&cursor="+older)
	n := strings.Count(page, `<span class="chip good">`)
	if n != 10 || !strings.Contains(page, "Newest") || strings.Contains(page, texttest.English(t, "list.older")) {
		t.Errorf("%d rows on the second page", n)
	}
	if r, _ := getPage(w, b, "/history?cursor=x"); r.StatusCode != http.StatusBadRequest {
		t.Errorf("an invalid cursor: %d", r.StatusCode)
	}
}

// Teachers see who is present in their own groups only.
func TestGroupPages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")
	w.want(w.checkIn(citraID, key2, checkInBody), http.StatusCreated, "")
	b := w.signedIn(teacherID)
	_, page := getPage(w, b, "/groups")
	wantParts(t, page, `href="/groups/1"`, "X-1", "Ani", "Budi", `data-live`)
	if strings.Contains(page, "X-2") {
		t.Error("a teacher sees a foreign group")
	}
	_, page = getPage(w, b, "/groups/1")
	wantParts(t, page, ">1 tepat waktu<", "1 belum datang", "Budi", "Belum datang")
	if strings.Index(page, "Budi") > strings.Index(page, "Ani") {
		t.Error("absent members are not listed first")
	}
	for _, path := range []string{"/groups/2", "/groups/2/members", "/groups/99"} {
		if r, _ := getPage(w, b, path); r.StatusCode != http.StatusForbidden {
			t.Errorf("%s: %d", path, r.StatusCode)
		}
	}
	_, part := getPage(w, b, "/groups/1/members")
	if wantParts(t, part, "1 dari 2 sudah datang", "Budi"); strings.Contains(part, "<html") {
		t.Error("a part is a whole page")
	}
	admin := w.signedIn(adminID)
	_, page = getPage(w, admin, "/groups/list")
	wantParts(t, page, "X-1", "X-2")
	if r, _ := getPage(w, w.signedIn(aniID), "/groups"); r.StatusCode != http.StatusForbidden {
		t.Errorf("the groups for a student: %d", r.StatusCode)
	}
}

func TestDashboardHasOneCellForEachPupil(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.setUp(t, attendance.PutGroup{Name: "X-3", Kind: attendance.Class, AddMembers: []uint64{aniID, budiID, citraID, goneID}})
	w.node.setUp(t, attendance.PutGroup{Name: "Staf", Kind: attendance.Department, AddMembers: []uint64{teacherID}})
	w.wantPage(w.get(adminID, "/dashboard"), http.StatusOK, ">3 belum datang<", "Belum ada yang datang.")

	w.want(w.checkIn(budiID, key1, checkInBody), http.StatusCreated, "")
	w.want(w.checkIn(budiID, key2, checkInBody), http.StatusConflict, "")
	w.want(w.checkIn(teacherID, key1, checkInBody), http.StatusCreated, "")
	// The total includes neither the teacher nor the deactivated pupil, and counts a member of two classes once.
	page := w.wantPage(w.get(adminID, "/dashboard"), http.StatusOK, "1 dari 3 siswa masuk", "Staf, 1 dari 1",
		`X-3, 1 dari 3 sudah datang"><i class="not_yet"></i><i class="present"></i><i class="not_yet"></i></span>`)
	if strings.Index(page, "X-3") > strings.Index(page, "X-1") {
		t.Error("the class with the most missing pupils is not first")
	}

	w.want(w.checkIn(citraID, key1, checkInBody), http.StatusCreated, "")
	page = w.wantPage(w.get(teacherID, "/dashboard"), http.StatusOK, "1 dari 2 siswa masuk", "<strong>Budi<")
	wantAbsent(t, page, "Citra", "X-2")
	w.wantPage(w.get(adminID, "/dashboard"), http.StatusOK, "Budi", "Citra")
	w.wantPage(w.get(aniID, "/dashboard"), http.StatusForbidden)

	w.clock.Advance(24 * time.Hour)
	delete(w.token, adminID) // expired
	w.wantPage(w.get(adminID, "/dashboard/board"), http.StatusOK, ">3 belum datang<")
}

func TestDashboardWithoutClasses(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.setUpAll(t, attendance.DeleteGroup{GroupID: 1}, attendance.DeleteGroup{GroupID: 2})
	w.wantPage(w.get(adminID, "/dashboard"), http.StatusOK, "Buat kelas")
	w.wantPage(w.get(teacherID, "/dashboard"), http.StatusOK, "Anda belum memegang kelas.")
	w.node.setUp(t, attendance.PutGroup{Name: "Staf", Kind: attendance.Department})
	w.wantPage(w.get(adminID, "/groups/3"), http.StatusOK, `href="/admin/groups/3#join"`)
	w.node.setUp(t, attendance.PutGroup{GroupID: 3, AddMembers: []uint64{teacherID}})
	w.wantPage(w.get(adminID, "/dashboard"), http.StatusOK, ">1 belum datang<")
}

func TestCountsListTheirPeople(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")
	w.want(w.checkIn(citraID, key1, checkInBody), http.StatusCreated, "")
	w.want(w.checkIn(citraID, key2, `{"type":"out"}`), http.StatusCreated, "")
	for show, want := range map[string]string{"all": "Ani Budi Citra", "arrived": "Ani Citra", "missing": "Budi", "left": "Citra"} {
		page := w.wantPage(w.get(adminID, "/groups?show="+show), http.StatusOK)
		for _, name := range []string{"Ani", "Budi", "Citra"} {
			if listed := strings.Contains(page, name); listed != strings.Contains(want, name) {
				t.Errorf("%s: %s is listed: %t", show, name, listed)
			}
		}
	}
	w.wantPage(w.get(adminID, "/groups?show=x"), http.StatusBadRequest)
}

func TestLongListOfPeopleContinuesOnTheNextPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for class := range 3 {
		var pupils []attendance.Body
		group := attendance.PutGroup{Name: fmt.Sprint("XI-", class+1), Kind: attendance.Class}
		for i := range 250 {
			name := fmt.Sprintf("Siswa %d.%d", class+1, i)
			pupils = append(pupils, attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)})
			group.AddMembers = append(group.AddMembers, uint64(goneID+1+250*class+i))
		}
		w.node.setUpAll(t, pupils...)
		w.node.setUp(t, group)
	}

	const second = "?cursor=4&amp;show=missing"
	page := w.wantPage(w.get(adminID, "/groups?show=missing"), http.StatusOK,
		"Ani", "Siswa 2.249", "sebagian kelas", `href="/groups`+second)
	wantAbsent(t, page, "XI-3")
	page = w.wantPage(w.get(adminID, "/groups"+html.UnescapeString(second)), http.StatusOK,
		"Siswa 3.0", "Siswa 3.249", `data-poll="/groups/list`+second, `href="/groups?show=missing"`)
	wantAbsent(t, page, "XI-2", texttest.Phrase(t, "pager.next", "Berikutnya"))
	wantAbsent(t, w.wantPage(w.get(teacherID, "/groups"), http.StatusOK, "Ani"),
		texttest.Phrase(t, "groups.partial", "sebagian kelas"))
}

// A phone caches this page, so it must be the same for all users.
func TestOfflinePageHasNoPersonalData(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	r, page := getPage(w, w.signedIn(aniID), "/offline")
	wantParts(t, page, `data-user="0"`, "Tanpa internet")
	if r.StatusCode != http.StatusOK || strings.Contains(page, "Ani") || strings.Contains(page, "/sign-out") {
		t.Errorf("offline page: %d\n%s", r.StatusCode, page)
	}
	m := w.get(0, "/manifest.webmanifest")
	var manifest struct {
		Start string `json:"start_url"`
		Icons []struct {
			Source string `json:"src"`
		} `json:"icons"`
	}
	if err := json.Unmarshal(m.body, &manifest); err != nil || manifest.Start != "/" || len(manifest.Icons) != 1 ||
		m.Header.Get("Content-Type") != "application/manifest+json" {
		t.Errorf("manifest: %v %s", err, m.body)
	}
	w.want(w.get(0, manifest.Icons[0].Source), http.StatusOK, "")
	policy := r.Header.Get("Content-Security-Policy")
	if !strings.Contains(policy, "worker-src 'self'") || !strings.Contains(policy, "manifest-src 'self'") {
		t.Errorf("policy %q", policy)
	}
	worker := w.get(0, "/sw.js")
	if strings.Contains(page, `<script type="module"`) == (worker.StatusCode == http.StatusNotFound) {
		t.Errorf("service worker: %d", worker.StatusCode)
	}
}

// signedIn returns a browser in which a user is signed in.
func (w *world) signedIn(user int) *http.Client {
	w.t.Helper()
	b := w.browser()
	postPage(w, b, "/sign-in", url.Values{"login": {emails[user]}, "password": {testPassword}})
	return b
}
