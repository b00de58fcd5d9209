package http_test

import (
	"bytes"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// The mother of Ani, as it is typed, and the parts of it that must stay private.
const (
	anisMother   = `{"user_id":3,"relation":"mother","name":" Wagiyem ","phone":"0800-1111-2233"}`
	mothersName  = "Wagiyem"
	mothersPhone = "2233"
)

func TestGuardiansAreCreatedChangedAndDeletedOnce(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	created := s.must(teacherID, "POST /guardians", anisMother, "Idempotency-Key", key1)
	wantParts(t, string(created.body), `"user_id":3,"relation":"mother","name":"Wagiyem","phone":"+6280011112233"}`)
	second := s.must(adminID, "POST /guardians", `{"user_id":3,"phone":"+852 9123 4567"}`)
	wantParts(t, string(second.body), `"relation":"parent","name":"","phone":"+85291234567"}`)
	s.must(adminID, "POST /guardians", `{"user_id":5,"name":"Sutarno","phone":"-"}`)
	again := s.must(teacherID, "POST /guardians", anisMother, "Idempotency-Key", key1)
	if !bytes.Equal(again.body, created.body) {
		t.Errorf("a retry has the response %s", again.body)
	}

	for _, c := range []struct {
		request, body string
		status        int
		want          string
	}{
		{"POST /guardians", `{"user_id":3,"name":"C"}`, http.StatusConflict, "at most two guardians"},
		{"POST /guardians", `{"user_id":2,"name":"C"}`, http.StatusBadRequest, "is not a pupil"},
		{"POST /guardians", `{"user_id":99,"name":"C"}`, http.StatusUnprocessableEntity, "unknown_user"},
		{"POST /guardians", `{"user_id":4,"phone":"0"}`, http.StatusBadRequest, "is missing"},
		{"POST /guardians", `{"user_id":4,"name":"C","phone":"8.12E+11"}`, http.StatusBadRequest, "has lost digits"},
		{"PATCH /guardians/1", `{"phone":"0800 111"}`, http.StatusBadRequest, "is not a phone number"},
		{"PATCH /guardians/1", `{"phone":"080011112233/080011114455"}`, http.StatusBadRequest, "more than one number"},
		{"PATCH /guardians/1", `{"user_id":4}`, http.StatusBadRequest, "user_id"},
		{"PATCH /guardians/2", `{"user_id":3,"relation":"father","name":"Paijo","phone":"+85291234567"}`, http.StatusOK,
			`"relation":"father","name":"Paijo","phone":"+85291234567"}`},
		{"PATCH /guardians/2", `{"phone":""}`, http.StatusOK, `"name":"Paijo","phone":""}`},
		{"GET /guardians/1", "", http.StatusOK, `"phone":"+6280011112233"`},
		{"GET /guardians?group_id=2", "", http.StatusOK, `{"items":[{"id":3,`},
		{"GET /guardians?user_id=3&limit=1", "", http.StatusOK, `"next_cursor":"1"`},
		{"GET /guardians?user_id=3&cursor=1", "", http.StatusOK, `"phone":""}],"next_cursor":null`},
		{"DELETE /guardians/1", "", http.StatusNoContent, ""},
		{"GET /guardians/1", "", http.StatusNotFound, ""},
	} {
		r := s.send(adminID, c.request, c.body)
		if r.StatusCode != c.status || !bytes.Contains(r.body, []byte(c.want)) {
			t.Errorf("%s %s: %d %s, want %d %s", c.request, c.body, r.StatusCode, r.body, c.status, c.want)
		}
	}
}

func TestOnlyTeachersInChargeSeeGuardians(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.addTeacher(2, "2026-11-01")
	s.must(adminID, "POST /guardians", anisMother)
	s.setClock(monday, "09:00")
	s.letGateWork()
	want := func(who int, when string, sees, changes bool) {
		t.Helper()
		for _, path := range []string{
			"/api/v1/guardians", "/api/v1/guardians?user_id=3", "/api/v1/guardians/1", "/people/3/guardians",
			"/groups?show=absent",
		} {
			if got := s.reveals(who, "GET "+path, "", mothersPhone); got != sees {
				t.Errorf("%s: %s has the number: %v", when, path, got)
			}
		}
		if got := s.reveals(who, "PATCH /api/v1/guardians/1", `{}`, mothersPhone); got != changes {
			t.Errorf("%s: the teacher may change it: %v", when, got)
		}
	}
	want(teacherID, "own class", true, true)
	want(newTeacherID, "other class", false, false)

	club := s.must(adminID, "POST /groups", `{"name":"Pramuka","kind":"department","members":[3],"teachers":[7]}`)
	want(newTeacherID, "department", false, false)
	s.want(s.do(newTeacherID, "GET", fmt.Sprintf("/groups/%v/guardians", club.at("id")), ""), http.StatusForbidden, "")

	for _, duty := range []string{"front_desk", "counsellor", "principal"} {
		created := s.must(adminID, "POST /duties", fmt.Sprintf(`{"user_id":7,"kind":%q,"first":%q}`, duty, monday))
		path := fmt.Sprint("/duties/", created.at("id"))
		want(newTeacherID, duty, true, false)
		s.must(adminID, "PATCH "+path, `{"first":"2026-11-20","last":"2026-11-20"}`)
		want(newTeacherID, "earlier "+duty, false, false)
	}

	s.setClock(tuesday, "09:00")
	s.must(adminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-24"}`)
	s.callRoll(2, tuesday)
	want(teacherID, "earlier class", false, false)
	want(newTeacherID, "new class", true, true)
}

func TestEventsLackTheNameAndTheNumberOfAGuardian(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	admin, teacher := s.subscribe(adminID, "topics=attendance"), s.subscribe(teacherID, "topics=attendance,facts")
	admin.next("hello")
	teacher.next("hello")
	before := float64(s.node.Applied())
	s.must(adminID, "POST /guardians", anisMother)
	event := fmt.Sprint(admin.next("event"))
	s.must(adminID, "DELETE /guardians/1", "")
	s.must(adminID, "POST /guardians", anisMother)
	s.node.setUp(t, attendance.PutFact{Content: anisLink})

	logs := string(s.must(adminID, "GET /logs", "").body)
	wantParts(t, logs, `"kind":"guardian"`, `"user_id":3,"relation":"mother"}`)
	wantParts(t, event, "guardian")
	for _, text := range []string{event, logs, s.page(adminID, "/admin/audit")} {
		wantAbsent(t, text, mothersName, "80011112233", "1111-2233")
	}

	// Open pages refresh after each frame about facts. A teacher's first event is the check-in.
	s.checkInAt("07:00", aniID, "in")
	f := teacher.next("facts", "event")
	for ; f["t"] == "facts"; f = teacher.next("facts", "event") {
		if index, _ := field(f, "data", "index").(float64); index > before {
			t.Errorf("the teacher has received %s", f["text"])
		}
	}
	wantAbsent(t, fmt.Sprint(f), "guardian")

	s.must(adminID, "DELETE /users/3", "")
	wantParts(t, s.page(adminID, "/admin/people/3"), mothersName)
	s.must(adminID, "POST /users/3/erase", "")
	wantParts(t, string(s.must(adminID, "GET /guardians", "").body), `"items":[]`)
}

func TestTeacherEntersGuardiansOnTheirPage(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const page = "/people/3/guardians"
	wantParts(t, wordsOf(s.page(teacherID, page)), "No parents have been added yet.", "Add a parent")
	refused := s.do(teacherID, "POST", page, "id=0&relation=mother&name=Wagiyem&phone=0800+111",
		"Content-Type", formMedia, "Accept-Language", "en")
	s.want(refused, http.StatusBadRequest, "")
	wantParts(t, string(refused.body), `value="Wagiyem"`, `value="0800 111"`, "Enter one complete number")

	s.form(teacherID, page, "id=0&relation=mother&name=Wagiyem&phone=0800+1111+2233", http.StatusSeeOther)
	s.form(teacherID, page, "id=0&relation=father&name=&phone=(021)+5551234", http.StatusSeeOther)
	shown := s.page(teacherID, page)
	wantParts(t, wordsOf(shown), "Wagiyem Mother · 0800-1111-2233 WhatsApp Call", "Father 0215551234 Call")
	wantAbsent(t, shown, texttest.English(t, "guardians.add"))
	wantParts(t, wordsOf(s.page(teacherID, "/groups/1/guardians")),
		"1 of 2 pupils", "Ani Mother: Wagiyem · 0800-1111-2233 Father · 0215551234 Budi no number")

	// The guardian of one pupil cannot become that of another.
	s.form(teacherID, "/people/4/guardians", "id=1&relation=mother&name=Wagiyem", http.StatusBadRequest)
	s.form(teacherID, page, "id=1&relation=guardian&name=Wagiyem&phone=", http.StatusSeeOther)
	s.form(teacherID, page+"/delete", "delete=2", http.StatusSeeOther)
	s.wantWords(adminID, "/admin/people/3", "Wagiyem Guardian · no number", "!"+texttest.English(t, "person.contact"))
	s.want(s.do(adminID, "GET", "/people/2/guardians", ""), http.StatusNotFound, "")
}

var contactLink = regexp.MustCompile(
	`href="(https://wa\.me/[^"]*)" target="_blank" rel="noreferrer"|href="(tel:[^"]*|/people/\d+/guardians)"`)

// contacts returns the targets of the buttons that contact guardians, one a line.
func (s school) contacts(who int, path string) string {
	s.t.Helper()
	var targets []string
	for _, m := range contactLink.FindAllStringSubmatch(s.page(who, path), -1) {
		target, err := url.PathUnescape(html.UnescapeString(m[1] + m[2]))
		if err != nil {
			s.t.Fatal(err)
		}
		targets = append(targets, target)
	}
	return strings.Join(targets, "\n")
}

func TestContactStandsBesideEachMissingPupil(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "PATCH /users/3", `{"name":"Ani & \"Ana\" #1"}`)
	s.must(adminID, "POST /guardians", anisMother)
	s.must(adminID, "POST /guardians", `{"user_id":3,"name":"Paijo","phone":"+62 800 1111 2233"}`)
	s.must(adminID, "POST /guardians", `{"user_id":5,"phone":"021 5551234"}`)
	const chat = `https://wa.me/6280011112233?text=Yth. Bapak/Ibu, Ani & "Ana" #1 (X-1) `
	const notYet = chat + "belum tercatat hadir pada Senin, 23 November 2026. Apakah ananda sedang dalam perjalanan, " +
		"atau berhalangan? Mohon kabarnya. Terima kasih.\nSekolah"
	const absent = chat + "tidak tercatat hadir pada Senin, 23 November 2026, dan kami belum menerima keterangan. " +
		"Mohon kabarnya. Terima kasih.\nSekolah"
	want := func(who int, path string, targets ...string) {
		t.Helper()
		if got := s.contacts(who, path); got != strings.Join(targets, "\n") {
			t.Errorf("%s has\n%s\nwant\n%s", path, got, strings.Join(targets, "\n"))
		}
	}

	s.setClock(monday, "06:55")
	want(adminID, "/desk")
	want(teacherID, "/groups/1", notYet, "/people/4/guardians")
	wantParts(t, s.page(teacherID, "/groups/1"), "Add a parent&#39;s number: Budi")
	s.checkInAt("09:00", budiID, "in")
	s.callRoll(1, monday)
	s.callRoll(2, monday)
	want(teacherID, "/groups/1", absent)

	s.assignDuty("front_desk")
	s.must(adminID, "PATCH /guardians/2", `{"phone":"021 5559999"}`)
	for _, path := range []string{"/desk", "/groups/list?show=absent"} {
		want(teacherID, path, absent, "tel:+62215559999", "tel:+62215551234")
	}
	s.must(aniID, "POST /notes", `{"first":"2026-11-23","code":"sick"}`)
	want(teacherID, "/desk", "tel:+62215551234")
}

func TestLongListOfMissingPupilsLinksToTheirGuardians(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /guardians", anisMother)
	var pupils []attendance.Body
	join := attendance.Join{GroupID: 2, DayRange: attendance.Day(20_780).Onwards()}
	for id := uint64(goneID + 1); len(pupils) < 200; id++ {
		pupils = append(pupils, attendance.PutUser{Name: "Siswa", Role: attendance.Student, Active: new(true)})
		join.Users = append(join.Users, id)
	}
	call := attendance.RollCall{GroupID: 2, Day: join.Since, Session: 1, Missing: join.Users}
	s.node.setUpAll(t, append(pupils, join, attendance.PutFact{Content: call})...)
	s.callRoll(1, monday)
	s.setClock(monday, "09:00")
	page := s.page(adminID, "/groups/list?show=absent")
	wantParts(t, page, `href="/people/3/guardians"`)
	wantAbsent(t, page, "wa.me")
	wantParts(t, s.contacts(adminID, "/people/3/guardians"), "Ani (X-1) tidak tercatat hadir")
}
