package family_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestOnlyTeachersInChargeSeeGuardians(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AddTeacher(2, "2026-11-01")
	s.Must(world.AdminID, "POST /guardians", world.AnisMother)
	s.SetClock(world.Monday, "09:00")
	s.LetGateWork()
	want := func(who int, when string, sees, changes bool) {
		t.Helper()
		for _, path := range []string{
			"/api/v1/guardians", "/api/v1/guardians?user_id=3", "/api/v1/guardians/1", "/people/3/guardians",
			"/groups?show=absent",
		} {
			if got := s.Reveals(who, "GET "+path, "", world.MothersPhone); got != sees {
				t.Errorf("%s: %s has the number: %v", when, path, got)
			}
		}
		if got := s.Reveals(who, "PATCH /api/v1/guardians/1", `{}`, world.MothersPhone); got != changes {
			t.Errorf("%s: the teacher may change it: %v", when, got)
		}
	}
	want(world.TeacherID, "own class", true, true)
	want(world.NewTeacherID, "other class", false, false)

	club := s.Must(world.AdminID, "POST /groups", `{"name":"Pramuka","kind":"department","members":[3],"teachers":[7]}`)
	want(world.NewTeacherID, "department", false, false)
	s.Want(s.Do(world.NewTeacherID, "GET", fmt.Sprintf("/groups/%v/guardians", club.At("id")), ""),
		http.StatusForbidden, "")

	for _, duty := range []string{"front_desk", "counsellor", "principal"} {
		created := s.Must(world.AdminID, "POST /duties",
			fmt.Sprintf(`{"user_id":7,"kind":%q,"first":%q}`, duty, world.Monday))
		path := fmt.Sprint("/duties/", created.At("id"))
		want(world.NewTeacherID, duty, true, false)
		s.Must(world.AdminID, "PATCH "+path, `{"first":"2026-11-20","last":"2026-11-20"}`)
		want(world.NewTeacherID, "earlier "+duty, false, false)
	}

	s.SetClock(world.Tuesday, "09:00")
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-24"}`)
	s.CallRoll(2, world.Tuesday)
	want(world.TeacherID, "earlier class", false, false)
	want(world.NewTeacherID, "new class", true, true)
}

func TestEventsLackTheNameAndTheNumberOfAGuardian(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	admin := s.Subscribe(world.AdminID, "topics=attendance")
	teacher := s.Subscribe(world.TeacherID, "topics=attendance,facts")
	admin.Next("hello")
	teacher.Next("hello")
	before := float64(s.Node.Applied())
	s.Must(world.AdminID, "POST /guardians", world.AnisMother)
	event := fmt.Sprint(admin.Next("event"))
	s.Must(world.AdminID, "DELETE /guardians/1", "")
	s.Must(world.AdminID, "POST /guardians", world.AnisMother)
	s.Node.SetUp(t, attendance.PutFact{Content: world.AnisLink})

	logs := string(s.Must(world.AdminID, "GET /logs", "").Bytes)
	world.WantParts(t, logs, `"kind":"guardian"`, `"user_id":3,"relation":"mother"}`)
	world.WantParts(t, event, "guardian")
	for _, text := range []string{event, logs, s.Page(world.AdminID, "/admin/audit")} {
		world.WantAbsent(t, text, world.MothersName, "80011112233", "1111-2233")
	}

	// Open pages refresh after each frame about facts. A teacher's first event is the check-in.
	s.CheckInAt("07:00", world.AniID, "in")
	f := teacher.Next("facts", "event")
	for ; f["t"] == "facts"; f = teacher.Next("facts", "event") {
		if index, _ := world.Field(f, "data", "index").(float64); index > before {
			t.Errorf("the teacher has received %s", f["text"])
		}
	}
	world.WantAbsent(t, fmt.Sprint(f), "guardian")

	s.Must(world.AdminID, "DELETE /users/3", "")
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/3"), world.MothersName)
	s.Must(world.AdminID, "POST /users/3/erase", "")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /guardians", "").Bytes), `"items":[]`)
}

func TestTeacherEntersGuardiansOnTheirPage(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const page = "/people/3/guardians"
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, page)), "No parents have been added yet.", "Add a parent")
	refused := s.Do(world.TeacherID, "POST", page, "id=0&relation=mother&name=Wagiyem&phone=0800+111",
		"Content-Type", world.FormMedia, "Accept-Language", "en")
	s.Want(refused, http.StatusBadRequest, "")
	world.WantParts(t, string(refused.Bytes), `value="Wagiyem"`, `value="0800 111"`, "Enter one complete number")

	s.Form(world.TeacherID, page, "id=0&relation=mother&name=Wagiyem&phone=0800+1111+2233", http.StatusSeeOther)
	s.Form(world.TeacherID, page, "id=0&relation=father&name=&phone=(021)+5551234", http.StatusSeeOther)
	shown := s.Page(world.TeacherID, page)
	world.WantParts(t, world.WordsOf(shown), "Wagiyem Mother · 0800-1111-2233 WhatsApp Call", "Father 0215551234 Call")
	world.WantAbsent(t, shown, texttest.English(t, "guardians.add"))
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/groups/1/guardians")),
		"1 of 2 pupils", "Ani Mother: Wagiyem · 0800-1111-2233 Father · 0215551234 Budi no number")

	// The guardian of one pupil cannot become that of another.
	s.Form(world.TeacherID, "/people/4/guardians", "id=1&relation=mother&name=Wagiyem", http.StatusBadRequest)
	s.Form(world.TeacherID, page, "id=1&relation=guardian&name=Wagiyem&phone=", http.StatusSeeOther)
	s.Form(world.TeacherID, page+"/delete", "delete=2", http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin/people/3", "Wagiyem Guardian · no number",
		"!"+texttest.English(t, "person.contact"))
	s.Want(s.Do(world.AdminID, "GET", "/people/2/guardians", ""), http.StatusNotFound, "")
}

func TestContactStandsBesideEachMissingPupil(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PATCH /users/3", `{"name":"Ani & \"Ana\" #1"}`)
	s.Must(world.AdminID, "POST /guardians", world.AnisMother)
	s.Must(world.AdminID, "POST /guardians", `{"user_id":3,"name":"Paijo","phone":"+62 800 1111 2233"}`)
	s.Must(world.AdminID, "POST /guardians", `{"user_id":5,"phone":"021 5551234"}`)
	const chat = `https://wa.me/6280011112233?text=Yth. Bapak/Ibu, Ani & "Ana" #1 (X-1) `
	const notYet = chat + "belum tercatat hadir pada Senin, 23 November 2026. Apakah ananda sedang dalam perjalanan, " +
		"atau berhalangan? Mohon kabarnya. Terima kasih.\nSekolah"
	const absent = chat + "tidak tercatat hadir pada Senin, 23 November 2026, dan kami belum menerima keterangan. " +
		"Mohon kabarnya. Terima kasih.\nSekolah"
	want := func(who int, path string, targets ...string) {
		t.Helper()
		if got := s.Contacts(who, path); got != strings.Join(targets, "\n") {
			t.Errorf("%s has\n%s\nwant\n%s", path, got, strings.Join(targets, "\n"))
		}
	}

	s.SetClock(world.Monday, "06:55")
	want(world.AdminID, "/desk")
	want(world.TeacherID, "/groups/1", notYet, "/people/4/guardians")
	world.WantParts(t, s.Page(world.TeacherID, "/groups/1"), "Add a parent&#39;s number: Budi")
	s.CheckInAt("09:00", world.BudiID, "in")
	s.CallRoll(1, world.Monday)
	s.CallRoll(2, world.Monday)
	want(world.TeacherID, "/groups/1", absent)

	s.AssignDuty("front_desk")
	s.Must(world.AdminID, "PATCH /guardians/2", `{"phone":"021 5559999"}`)
	for _, path := range []string{"/desk", "/groups/list?show=absent"} {
		want(world.TeacherID, path, absent, "tel:+62215559999", "tel:+62215551234")
	}
	s.Must(world.AniID, "POST /notes", `{"first":"2026-11-23","code":"sick"}`)
	want(world.TeacherID, "/desk", "tel:+62215551234")
}

func TestLongListOfMissingPupilsLinksToTheirGuardians(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /guardians", world.AnisMother)
	var pupils []attendance.Body
	join := attendance.Join{GroupID: 2, DayRange: attendance.Day(20_780).Onwards()}
	for id := uint64(world.GoneID + 1); len(pupils) < 200; id++ {
		pupils = append(pupils, attendance.PutUser{Name: "Siswa", Role: attendance.Student, Active: new(true)})
		join.Users = append(join.Users, id)
	}
	call := attendance.RollCall{GroupID: 2, Day: join.Since, Session: 1, Missing: join.Users}
	s.Node.SetUpAll(t, append(pupils, join, attendance.PutFact{Content: call})...)
	s.CallRoll(1, world.Monday)
	s.SetClock(world.Monday, "09:00")
	page := s.Page(world.AdminID, "/groups/list?show=absent")
	world.WantParts(t, page, `href="/people/3/guardians"`)
	world.WantAbsent(t, page, "wa.me")
	world.WantParts(t, s.Contacts(world.AdminID, "/people/3/guardians"), "Ani (X-1) tidak tercatat hadir")
}
