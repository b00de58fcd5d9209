package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const aniToday = "/people/3/days/" + monday

// wantWords checks that the text of a page has some parts. A part that begins with "!" must be missing.
// If such a part is from ui/texts, it is looked up with package texttest.
func (s school) wantWords(who int, path string, parts ...string) {
	s.t.Helper()
	words := wordsOf(s.page(who, path))
	for _, part := range parts {
		if text, missing := strings.CutPrefix(part, "!"); strings.Contains(words, text) == missing {
			s.t.Errorf("%s: want %q in %s", path, part, words)
		}
	}
}

func TestPupilRequestsHoursOfLeaveAndIsNotLate(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(aniID, "/history", otherDates+"code=excused&from=10:00&until=07:00&first="+monday, http.StatusBadRequest)
	s.form(aniID, "/history", otherDates+"code=excused&from=07:00&until=10:00&first="+monday, http.StatusSeeOther)
	s.wantWords(teacherID, "/groups/1", "Ani requests leave 06:58 · 07:00–10:00")
	s.press(teacherID, "/groups/1", "approved")

	s.setClock(monday, "09:00")
	s.wantWords(teacherID, "/groups/1", "1 not here yet", "· Excused 07:00–10:00",
		"!"+texttest.English(t, "class.deadline", "08:00"))
	s.wantWords(adminID, "/desk", "1 with partial or refused leave",
		"!"+texttest.English(t, "flag.came_although_excused"))
	wantParts(t, string(s.must(aniID, "GET /days", "").body), `"next_change_at":"2026-11-23T04:00:00.000Z"`)

	s.pairKiosk()
	s.giveCard(aniID, "0012345678")
	if got := s.readCard("10:05", "in", "0012345678"); strings.Contains(got, "late") {
		t.Errorf("the kiosk shows %s", got)
	}
	s.wantWords(teacherID, aniToday, "Present 10:05", "part-day leave",
		"!"+texttest.English(t, "flag.came_although_excused"))
	s.form(teacherID, aniToday+"/notes/end", "form=end-1&id=1&seq=999&until=06:00", http.StatusBadRequest)
	s.form(teacherID, aniToday+"/notes/end", "form=end-1&id=1&seq=999&until=09:30", http.StatusSeeOther)
	s.wantWords(teacherID, aniToday, "Late by 35 min", "07:00–09:30")
	s.wantAgreement()
}

func TestDeskSendsAPupilHomeOnce(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	s.checkInAt("06:55", citraID, "in")
	s.setClock(monday, "09:30")
	path, body := s.buttonOf(s.page(teacherID, "/desk?q=Citra"), monday)
	body += "&key=" + key1
	s.form(teacherID, path, body, http.StatusSeeOther)
	s.setClock(monday, "09:35")
	s.form(teacherID, path, body, http.StatusSeeOther)

	if notes := s.must(adminID, "GET /notes", ""); len(ids(notes, "id")) != 1 {
		t.Errorf("notes after a retry: %s", notes.body)
	}
	s.wantWords(teacherID, "/desk", "Sick · arrived 06:55 · gate · Sent home 09:30")
	s.wantWords(teacherID, "/desk/inside", "!Citra")
	s.wantWords(teacherID, "/people/5/days/"+monday, "Sick · arrived 06:55", "sent home",
		"!"+texttest.English(t, "flag.came_although_excused"))
	s.wantAgreement()

	s.press(teacherID, "/desk", "withdrawn")
	s.wantWords(teacherID, "/desk/inside", "Citra")
}

func TestPermitHasASlipAndKeepsTheListsRight(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("06:55", aniID, "in")
	s.setClock(monday, "09:00")
	wrong := s.form(teacherID, aniToday+"/departures", "form=permit&until=08:00&text=Dokter", http.StatusBadRequest)
	wantParts(t, string(wrong.body), `id="departure" open`, `id="wrong-permit-from"`, `value="Dokter"`)
	saved := s.form(teacherID, aniToday+"/departures", "form=permit&until=10:00&text=Dokter", http.StatusSeeOther)
	slip := saved.Header.Get("Location")
	s.wantWords(teacherID, slip, "Exit pass Name Ani Class X-1", "Leaves at 09:00 Back by 10:00 Reason Dokter")

	const ticked = `name="pick.3" value="on" checked`
	s.wantWords(adminID, "/desk/inside", "!Ani")
	wantAbsent(t, s.page(teacherID, "/groups/1/roll-call"), ticked)
	s.form(teacherID, "/groups/1/roll-call", "was.3=away&why.3=away&session=1&date="+monday, http.StatusSeeOther)
	s.wantWords(teacherID, "/groups/1", "Out now Ani Due back at 10:00 · left 09:00 H Back",
		"!"+texttest.Phrase(t, "flag.not_in_class", "not in class"))

	s.setClock(monday, "10:20")
	s.wantWords(adminID, "/desk/inside", "May still be at school (1)", "Ani")
	s.press(adminID, "/desk", "in")
	s.wantWords(adminID, "/desk/inside", "1 person is at school", "Ani",
		"!"+texttest.Phrase(t, "inside.unsure", "May still be"))
	s.wantWords(adminID, "/desk", "!"+texttest.English(t, "leave.returned"))
	wantParts(t, s.page(teacherID, "/groups/1/roll-call"), ticked)

	s.must(teacherID, "PATCH /notes/1", `{"state":"withdrawn"}`)
	s.wantWords(teacherID, slip, "is not valid", "!Dokter")
}

func TestChoosingOtherPeopleKeepsTheFieldsOfATrip(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "08:30")
	choose := func(what string) string {
		const trip = "code=excused&text=Lomba&first=2026-12-04&pick.3=on&pick.2=on&choose="
		return s.wantPage(s.postForm(adminID, "/groups/1/notes/choose", trip+what), http.StatusOK,
			`value="Lomba"`, `value="2026-12-04"`, `value="excused" selected`)
	}

	wantAbsent(t, choose("none"), "checked")
	wantParts(t, choose("classes"), `action="/note-batches"`,
		`"pick.3.1" value="on" checked`, `"pick.2.1" value="on" checked`, `"pick.4.1" value="on">`)
	s.want(s.get(adminID, "/note-batches/1"), http.StatusNotFound, "")
}

func TestTripOffersTheTeacherOnlyToThoseWhoMayExcuseHer(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "08:30")
	wantAbsent(t, s.page(teacherID, "/groups/1/notes"), `"pick.2"`)
	wantParts(t, s.page(adminID, "/groups/1/notes"), `"pick.2" value="on">`)

	s.form(adminID, "/groups/1/notes", "code=on_duty&pick.2=on&pick.3=on&first="+monday, http.StatusSeeOther)
	s.wantWords(adminID, "/note-batches/1", "2 people", "Guru")
}

func TestTripOfAGroupAboveTheLimitBeginsWithoutTicks(t *testing.T) {
	t.Parallel()
	s := newBulkSchool(t)
	const everybody = 3 + bulkClasses
	s.node.setUpAll(t, attendance.PutGroup{Name: "Pramuka", Kind: attendance.Department})
	for class := range uint64(bulkClasses) {
		join := attendance.Join{GroupID: everybody, DayRange: firstOfNovember.Onwards()}
		for i := range uint64(bulkClassSize) {
			join.Users = append(join.Users, firstPupil+class*bulkClassSize+i)
		}
		s.node.setUpAll(t, join)
	}

	box := fmt.Sprintf(`"pick.%d" value="on"`, firstPupil)
	wantParts(t, s.page(adminID, "/groups/3/notes"), box+" checked")
	page := s.page(adminID, fmt.Sprintf("/groups/%d/notes", everybody))
	wantParts(t, page, box+">")
	wantAbsent(t, page, box+" checked")
}

func TestTripIsOneRowThatChangesAsAWhole(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "08:30")
	wantParts(t, s.page(teacherID, "/groups/1/notes"), `"pick.3" value="on" checked`, `"pick.4" value="on" checked`)
	const trip = "code=on_duty&text=Museum&first=" + monday
	none := s.form(teacherID, "/groups/1/notes", trip, http.StatusBadRequest)
	wantParts(t, string(none.body), "1.000", `value="Museum"`)
	for range 2 {
		s.form(adminID, "/note-batches", trip+"&pick.g1=on&pick.5.2=on&key="+key1, http.StatusSeeOther)
	}
	s.wantRows(adminID, "/desk", "batch-1: D On school duty · 3 people 23 Nov 2026 · Museum")
	s.wantWords(teacherID, "/groups/1", "On school duty · 2 people", "2 on group leave")
	s.wantWords(teacherID, "/note-batches/1", "Ani", "!Citra", "!"+texttest.Phrase(t, "batch.change", "for everyone"))

	s.press(teacherID, "/note-batches/1", "withdrawn") // takes Ani out
	s.form(adminID, "/note-batches/1", "seq=1&code=excused&first="+monday, http.StatusConflict)
	s.form(adminID, "/note-batches/1", "seq=999&code=excused&first="+monday, http.StatusSeeOther)
	s.wantDayMarks(aniID, monday, unknown)
	s.wantDayMarks(citraID, monday, "excused")

	s.press(adminID, "/note-batches/1", "withdrawn")
	s.wantDayMarks(budiID, monday, unknown)
	s.press(adminID, "/note-batches/1", "approved")
	s.wantDayMarks(budiID, monday, "excused")
	s.wantDayMarks(aniID, monday, unknown)
	s.wantAgreement()
}

func TestPupilsDayExtendsAnOldNote(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-02","last":"2026-11-23","code":"sick"}`)
	wantParts(t, s.page(teacherID, aniToday), `id="end-1-last" name="last" type="date" value="2026-11-23"`)
	s.form(teacherID, aniToday+"/notes/end", "form=end-1&id=1&seq=999&last="+tuesday, http.StatusSeeOther)
	s.wantDayMarks(aniID, tuesday, "sick")
}

func TestLeaveWithAForbiddenDateKeepsItsForm(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "08:30")
	r := s.postForm(teacherID, "/groups/1/notes?lang=en", "code=sick&text=Demam&first=2025-11-23&pick.3=on")
	s.wantPage(r, http.StatusForbidden, `value="Demam"`, `value="2025-11-23"`, "or ask the admin")
}
