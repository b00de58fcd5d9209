package leave_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestPupilRequestsHoursOfLeaveAndIsNotLate(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AniID, "/history", world.OtherDates+"code=excused&from=10:00&until=07:00&first="+world.Monday,
		http.StatusBadRequest)
	s.Form(world.AniID, "/history", world.OtherDates+"code=excused&from=07:00&until=10:00&first="+world.Monday,
		http.StatusSeeOther)
	s.WantWords(world.TeacherID, "/groups/1", "Ani requests leave 06:58 · 07:00–10:00")
	s.Press(world.TeacherID, "/groups/1", "approved")

	s.SetClock(world.Monday, "09:00")
	s.WantWords(world.TeacherID, "/groups/1", "1 not here yet", "· Excused 07:00–10:00",
		"!"+texttest.English(t, "class.deadline", "08:00"))
	s.WantWords(world.AdminID, "/desk", "1 with partial or refused leave",
		"!"+texttest.English(t, "flag.came_although_excused"))
	world.WantParts(t, string(s.Must(world.AniID, "GET /days", "").Bytes),
		`"next_change_at":"2026-11-23T04:00:00.000Z"`)

	s.PairKiosk()
	s.GiveCard(world.AniID, "0012345678")
	if got := s.ReadCard("10:05", "in", "0012345678"); strings.Contains(got, "late") {
		t.Errorf("the kiosk shows %s", got)
	}
	s.WantWords(world.TeacherID, world.AniToday, "Present 10:05", "part-day leave",
		"!"+texttest.English(t, "flag.came_although_excused"))
	s.Form(world.TeacherID, world.AniToday+"/notes/end", "form=end-1&id=1&seq=999&until=06:00", http.StatusBadRequest)
	s.Form(world.TeacherID, world.AniToday+"/notes/end", "form=end-1&id=1&seq=999&until=09:30", http.StatusSeeOther)
	s.WantWords(world.TeacherID, world.AniToday, "Late by 35 min", "07:00–09:30")
	s.WantAgreement()
}

func TestDeskSendsAPupilHomeOnce(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.CheckInAt("06:55", world.CitraID, "in")
	s.SetClock(world.Monday, "09:30")
	path, body := s.ButtonOf(s.Page(world.TeacherID, "/desk?q=Citra"), world.Monday)
	body += "&key=" + world.Key1
	s.Form(world.TeacherID, path, body, http.StatusSeeOther)
	s.SetClock(world.Monday, "09:35")
	s.Form(world.TeacherID, path, body, http.StatusSeeOther)

	if notes := s.Must(world.AdminID, "GET /notes", ""); len(world.IDs(notes, "id")) != 1 {
		t.Errorf("notes after a retry: %s", notes.Bytes)
	}
	s.WantWords(world.TeacherID, "/desk", "Sick · arrived 06:55 · gate · Sent home 09:30")
	s.WantWords(world.TeacherID, "/desk/inside", "!Citra")
	s.WantWords(world.TeacherID, "/people/5/days/"+world.Monday, "Sick · arrived 06:55", "sent home",
		"!"+texttest.English(t, "flag.came_although_excused"))
	s.WantAgreement()

	s.Press(world.TeacherID, "/desk", "undone")
	s.WantWords(world.TeacherID, "/desk/inside", "Citra")
}

func TestPermitHasASlipAndKeepsTheListsRight(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("06:55", world.AniID, "in")
	s.SetClock(world.Monday, "09:00")
	wrong := s.Form(world.TeacherID, world.AniToday+"/departures", "form=permit&until=08:00&text=Dokter",
		http.StatusBadRequest)
	world.WantParts(t, string(wrong.Bytes), `id="departure" open`, `id="wrong-permit-from"`, `value="Dokter"`)
	saved := s.Form(world.TeacherID, world.AniToday+"/departures", "form=permit&until=10:00&text=Dokter",
		http.StatusSeeOther)
	slip := saved.Header.Get("Location")
	s.WantWords(world.TeacherID, slip, "Exit pass Name Ani Class X-1", "Leaves at 09:00 Back by 10:00 Reason Dokter")

	const ticked = `name="pick.3" value="on" checked`
	s.WantWords(world.AdminID, "/desk/inside", "!Ani")
	world.WantAbsent(t, s.Page(world.TeacherID, "/groups/1/roll-call"), ticked)
	s.Form(world.TeacherID, "/groups/1/roll-call", "was.3=away&why.3=away&session=1&date="+world.Monday,
		http.StatusSeeOther)
	s.WantWords(world.TeacherID, "/groups/1", "Out now Ani Due back at 10:00 · left 09:00 H Back",
		"!"+texttest.Phrase(t, "flag.not_in_class", "not in class"))

	s.SetClock(world.Monday, "10:20")
	s.WantWords(world.AdminID, "/desk/inside", "May still be at school (1)", "Ani")
	s.Press(world.AdminID, "/desk", "in")
	s.WantWords(world.AdminID, "/desk/inside", "1 person is at school", "Ani",
		"!"+texttest.Phrase(t, "inside.unsure", "May still be"))
	s.WantWords(world.AdminID, "/desk", "!"+texttest.English(t, "leave.returned"))
	world.WantParts(t, s.Page(world.TeacherID, "/groups/1/roll-call"), ticked)

	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"withdrawn"}`)
	s.WantWords(world.TeacherID, slip, "is not valid", "!Dokter")
}

func TestChoosingOtherPeopleKeepsTheFieldsOfATrip(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "08:30")
	choose := func(what string) string {
		const trip = "code=excused&text=Lomba&first=2026-12-04&pick.3=on&pick.2=on&choose="
		return s.WantPage(s.PostForm(world.AdminID, "/groups/1/notes/choose", trip+what), http.StatusOK,
			`value="Lomba"`, `value="2026-12-04"`, `value="excused" selected`)
	}

	world.WantAbsent(t, choose("none"), "checked")
	world.WantParts(t, choose("classes"), `action="/note-batches"`,
		`"pick.3.1" value="on" checked`, `"pick.2.1" value="on" checked`, `"pick.4.1" value="on">`)
	s.Want(s.Get(world.AdminID, "/note-batches/1"), http.StatusNotFound, "")
}

func TestTripOffersTheTeacherOnlyToThoseWhoMayExcuseHer(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "08:30")
	world.WantAbsent(t, s.Page(world.TeacherID, "/groups/1/notes"), `"pick.2"`)
	world.WantParts(t, s.Page(world.AdminID, "/groups/1/notes"), `"pick.2" value="on">`)

	s.Form(world.AdminID, "/groups/1/notes", "code=on_duty&pick.2=on&pick.3=on&first="+world.Monday,
		http.StatusSeeOther)
	s.WantWords(world.AdminID, "/note-batches/1", "2 people", "Guru")
}

func TestTripOfAGroupAboveTheLimitBeginsWithoutTicks(t *testing.T) {
	t.Parallel()
	s := world.NewBulkSchool(t)
	const everybody = 3 + world.BulkClasses
	s.Node.SetUpAll(t, attendance.PutGroup{Name: "Pramuka", Kind: attendance.Department})
	for class := range uint64(world.BulkClasses) {
		join := attendance.Join{GroupID: everybody, DayRange: world.FirstOfNovember.Onwards()}
		for i := range uint64(world.BulkClassSize) {
			join.Users = append(join.Users, world.FirstPupil+class*world.BulkClassSize+i)
		}
		s.Node.SetUpAll(t, join)
	}

	box := fmt.Sprintf(`"pick.%d" value="on"`, world.FirstPupil)
	world.WantParts(t, s.Page(world.AdminID, "/groups/3/notes"), box+" checked")
	page := s.Page(world.AdminID, fmt.Sprintf("/groups/%d/notes", everybody))
	world.WantParts(t, page, box+">")
	world.WantAbsent(t, page, box+" checked")
}

func TestTripIsOneRowThatChangesAsAWhole(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "08:30")
	world.WantParts(t, s.Page(world.TeacherID, "/groups/1/notes"), `"pick.3" value="on" checked`,
		`"pick.4" value="on" checked`)
	const trip = "code=on_duty&text=Museum&first=" + world.Monday
	none := s.Form(world.TeacherID, "/groups/1/notes", trip, http.StatusBadRequest)
	world.WantParts(t, string(none.Bytes), "1.000", `value="Museum"`)
	for range 2 {
		s.Form(world.AdminID, "/note-batches", trip+"&pick.g1=on&pick.5.2=on&key="+world.Key1, http.StatusSeeOther)
	}
	s.WantRows(world.AdminID, "/desk", "batch-1: D On school duty · 3 people 23 Nov 2026 · Museum")
	s.WantWords(world.TeacherID, "/groups/1", "On school duty · 2 people", "2 on group leave")
	s.WantWords(world.TeacherID, "/note-batches/1", "Ani", "!Citra",
		"!"+texttest.Phrase(t, "batch.change", "for everyone"))

	s.Press(world.TeacherID, "/note-batches/1", "withdrawn") // takes Ani out
	s.Form(world.AdminID, "/note-batches/1", "seq=1&code=excused&first="+world.Monday, http.StatusConflict)
	s.Form(world.AdminID, "/note-batches/1", "seq=999&code=excused&first="+world.Monday, http.StatusSeeOther)
	s.WantDayMarks(world.AniID, world.Monday, world.Unknown)
	s.WantDayMarks(world.CitraID, world.Monday, "excused")

	s.Press(world.AdminID, "/note-batches/1", "withdrawn")
	s.WantDayMarks(world.BudiID, world.Monday, world.Unknown)
	s.Press(world.AdminID, "/note-batches/1", "approved")
	s.WantDayMarks(world.BudiID, world.Monday, "excused")
	s.WantDayMarks(world.AniID, world.Monday, world.Unknown)
	s.WantAgreement()
}

func TestPupilsDayExtendsAnOldNote(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-02","last":"2026-11-23","code":"sick"}`)
	world.WantParts(t, s.Page(world.TeacherID, world.AniToday),
		`id="end-1-last" name="last" type="date" value="2026-11-23"`)
	s.Form(world.TeacherID, world.AniToday+"/notes/end", "form=end-1&id=1&seq=999&last="+world.Tuesday,
		http.StatusSeeOther)
	s.WantDayMarks(world.AniID, world.Tuesday, "sick")
}

func TestLeaveWithAForbiddenDateKeepsItsForm(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "08:30")
	r := s.PostForm(world.TeacherID, "/groups/1/notes?lang=en", "code=sick&text=Demam&first=2025-11-23&pick.3=on")
	s.WantPage(r, http.StatusForbidden, `value="Demam"`, `value="2025-11-23"`, "or ask the admin")
}
