package frontdesk_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	citrasSlip    = "/people/5/days/" + world.Monday + "/slip"
	citrasArrival = "/people/5/days/" + world.Monday + "/arrival"
)

// wantOutline checks the ids of some rows and folds of a page, in their order.
func wantOutline(s world.School, path, pattern, want string) {
	s.T.Helper()
	var got []string
	for _, id := range regexp.MustCompile(`id="(`+pattern+`)"`).FindAllStringSubmatch(s.Page(world.AdminID, path), -1) {
		got = append(got, id[1])
	}
	if strings.Join(got, " ") != want {
		s.T.Errorf("%s has %v, want %s", path, got, want)
	}
}

// addDimases adds pupils named "Dimas 1" and so on to X-1, and returns their ids.
func addDimases(s world.School, n int) (users []int) {
	s.T.Helper()
	var members []string
	for i := range n {
		body := fmt.Sprintf(`{"name":"Dimas %d","role":"student"}`, i+1)
		member := fmt.Sprint(s.Must(world.AdminID, "POST /users", body).Doc["id"])
		id, err := strconv.Atoi(member)
		if err != nil {
			s.T.Fatal(err)
		}
		users, members = append(users, id), append(members, member)
	}
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[`+strings.Join(members, ",")+`],"since":"2026-11-01"}`)
	return users
}

func TestFrontDeskShowsTheNewestLateAndFoldsTheRest(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	dimas := addDimases(s, 1)[0]
	for i, pupil := range []int{world.BudiID, world.AniID, dimas, world.CitraID} {
		s.CheckInAt(fmt.Sprint("07:2", i), pupil, "in")
	}
	// It moves no row.
	s.Form(world.AdminID, "/people/4/days/"+world.Monday+"/slip", "reason=Rain", http.StatusSeeOther)
	wantOutline(s, "/desk", `late-(?:\d+|folded)`, fmt.Sprintf("late-5 late-%d late-3 late-folded late-4", dimas))
	s.WantWords(world.AdminID, "/desk", "Late 4 newest first", "1 more Budi", "! 0 ",
		"!"+texttest.English(t, "desk.actions"),
		"!"+texttest.Phrase(t, "tallied.absent", "absent"))
}

func TestFrontDeskHasOneActionForAPupil(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("07:00", world.AniID, "in")
	s.SetClock(world.Monday, "07:20")
	s.Form(world.TeacherID, "/groups/1/roll-call", world.AnisAway+world.Monday, http.StatusSeeOther)
	s.WantWords(world.AdminID, "/desk", "Needs action 1 Ani X-1 · not in class 07:20 · came 07:00")
	world.WantAbsent(t, s.Page(world.AdminID, "/desk?q=ani"), `class="letter present"`, `class="word present"`)

	for _, pupil := range append(addDimases(s, 3), world.AniID) {
		request := fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick","state":"requested"}`, pupil, world.Monday)
		s.Must(world.AdminID, "POST /notes", request)
	}
	s.WantWords(world.AdminID, "/desk", "Needs action 4", "Ani X-1 · not in class 07:20 · reported sick", "1 more")
	wantOutline(s, "/desk", `action-3`, "action-3")
}

func TestFrontDeskCountsAllAndItsReportListsAll(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	missing := strings.ReplaceAll(fmt.Sprint(addDimases(s, 32)), " ", ",")
	s.CheckInAt("07:00", world.AniID, "in")
	s.Must(world.TeacherID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","session":1,"missing":`+missing+`}`)
	s.Must(world.AdminID, "POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"sick","reason":"x"}`)
	s.CheckInAt("07:01", world.CitraID, "in")
	s.CheckInAt("10:00", world.CitraID, "out")
	s.WantWords(world.AdminID, "/desk", "32 absent Dimas", "1 sick, on leave or on school duty Budi",
		"1 left early or with a pass Citra")
	if rows := strings.Count(s.Page(world.AdminID, "/desk"), `<li id="absent-`); rows != 30 {
		t.Errorf("the desk has %d absent pupils, want the first 30", rows)
	}
	world.WantParts(t, s.Page(world.AdminID, "/desk"), `href="/desk/report#absent"`)

	report := s.Page(world.AdminID, "/desk/report?print=true")
	if rows := strings.Count(report, `<li id="absent-`); rows != 32 {
		t.Errorf("the report has %d absent pupils, want 32", rows)
	}
	world.WantParts(t, report, "data-autoprint", `id="absent" open`, `id="leave" open`, `id="early" open`)
	world.WantAbsent(t, s.Page(world.AdminID, "/desk/report"), "data-autoprint", "/desk/report#")
}

func TestSearchListsTheMissingFirstWithTheirButtons(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	dimas := addDimases(s, 4)
	s.CheckInAt("06:50", dimas[0], "in")
	s.CheckInAt("07:19", dimas[1], "in")
	s.Must(world.AdminID, "POST /notes", fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick"}`, dimas[2], world.Monday))
	results, _, _ := strings.Cut(s.Page(world.AdminID, "/desk/board?q=dim"), `id="lists"`)
	world.WantParts(t, world.WordsOf(results), "Dimas 4 X-1 · Not here yet – Mark arrived "+
		"Dimas 1 X-1 · Present 06:50 · gate H Sent home ill "+
		"Dimas 2 X-1 · Late by 19 min, 07:19 · gate T Sent home ill Slip Dimas 3 X-1 · Sick S")
	world.WantAbsent(t, results, texttest.English(t, "note.undo"))
}

func TestPupilsAtSchoolHideNoMissingOneFromTheSearch(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	dimas := addDimases(s, 22)
	for _, pupil := range dimas[:21] {
		s.CheckInAt("06:50", pupil, "in")
	}
	s.WantWords(world.AdminID, "/desk?q=dim", "Search results Dimas 22", "More results")
}

func TestArrivalSavesItsReasonWithThePrint(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.Must(world.AdminID, "PUT /users/5/identifiers/nis", `{"value":"260005"}`)
	s.SetClock(world.Monday, "07:20")
	for _, q := range []string{"cit", "260005"} {
		s.WantRows(world.TeacherID, "/desk?q="+q, "found-5: Citra X-2 · Not here yet – Mark arrived")
	}
	s.WantWords(world.TeacherID, citrasSlip, "Arriving at 07:20", "Traffic", "Other…", "Save and print the slip Save")
	path, body := s.ButtonOf(s.Page(world.TeacherID, citrasSlip+"/sheet?return=/desk"), "print")
	if got := s.DayMarks("user_id=5"); got != "not_yet" {
		t.Fatalf("opening the form has made the mark %s", got)
	}

	var slip string
	for range 2 {
		slip = s.Form(world.TeacherID, path, body+"&reason=Traffic&text=", http.StatusSeeOther).Header.Get("Location")
	}
	s.WantWords(world.TeacherID, slip, "Name Citra Class X-2 Date Monday, 23 November 2026",
		"Arrived 07:20, 20 min late Reason Traffic")
	world.WantParts(t, s.Page(world.TeacherID, slip), "data-autoprint", `value="Traffic" checked`, `href="/desk"`)
	for _, list := range []string{"GET /notes", "GET /attendances?user_id=5"} {
		if got := world.IDs(s.Must(world.AdminID, list, ""), "user_id"); len(got) != 1 {
			t.Errorf("%s has %v after a double tap", list, got)
		}
	}
	s.WantPage(s.Form(world.TeacherID, "/people/5/check-in", "type=in&date="+world.Monday, http.StatusConflict),
		http.StatusConflict, "sudah ada absen yang sama")
}

func TestSlipTakesATypedReason(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.CheckInAt("07:20", world.CitraID, "in")
	s.Form(world.TeacherID, citrasSlip, "text=hujan", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.TeacherID, citrasSlip), `value="" checked`, `value="hujan"`)

	saved := s.Form(world.TeacherID, citrasSlip, "reason=&text=ban bocor&then=back&return=/desk", http.StatusSeeOther)
	world.WantParts(t, saved.Header.Get("Location"), "/desk?did=late_saved")
	s.WantRows(world.TeacherID, "/desk", "late-5: Citra X-2 · Late by 20 min, 07:20 · gate · ban bocor T Slip")
	world.WantAbsent(t, s.Page(world.TeacherID, citrasSlip), "data-autoprint", "data-print")
	s.Form(world.TeacherID, citrasSlip, "then=print&text="+strings.Repeat("x", 301), http.StatusBadRequest)
	if got := s.DayMarks("user_id=5"); got != "late 20" {
		t.Errorf("the reason has changed the mark to %s", got)
	}
}

func TestArrivalAsksNoReasonInTimeAndFitsOnlyItsDay(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "06:50")
	s.WantWords(world.AdminID, citrasSlip+"/sheet", "Arriving at 06:50", "Record arrival", "Not coming? S I",
		"!"+texttest.English(t, "latereason.traffic"))

	s.SetClock(world.Tuesday, "07:20")
	s.Form(world.AdminID, citrasArrival, "then=back", http.StatusConflict)
	if got := world.IDs(s.Must(world.AdminID, "GET /attendances?user_id=5", ""), "user_id"); len(got) != 0 {
		t.Errorf("yesterday's form has recorded %v", got)
	}
}

func TestArrivalAfterACardKeepsItsReason(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("07:20", world.CitraID, "in")
	s.Form(world.AdminID, citrasArrival, "reason=Rain&then=back", http.StatusSeeOther)
	s.WantWords(world.AdminID, citrasSlip, "07:20, 20 min late Reason Rain")
}

func TestSlipCountsTheMonthOnlyForThoseWhoSeeIt(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.CheckInAt("07:20", world.CitraID, "in")
	s.WantWords(world.AdminID, citrasSlip+"/sheet", "20 min late · first time this month")
	s.WantWords(world.TeacherID, citrasSlip+"/sheet", "20 min late", "!"+texttest.Phrase(t, "slip.nth", "this month"))

	s.SetClock(world.Tuesday, "07:30")
	s.Must(world.DeviceID, "POST /checkins", `{"user_id":5,"type":"in"}`)
	s.WantWords(world.AdminID, "/people/5/days/"+world.Tuesday+"/slip/sheet", "30 min late · late day 2 this month")
	s.WantWords(world.AdminID, citrasSlip+"/sheet", "first time this month")
}

func TestFrontDeskListsAllWhomItCountsAsNotHereYet(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "06:50")
	wantOutline(s, "/desk", `not_yet-\d+`, "")
	wantOutline(s, "/desk/report", `not_yet-\d+`, "not_yet-3 not_yet-4 not_yet-5")

	s.SetClock(world.Monday, "07:20")
	s.Must(world.AdminID, "POST /notes",
		fmt.Sprintf(`{"user_id":3,"first":%q,"code":"sick","state":"requested"}`, world.Monday))
	for _, path := range []string{"/desk", "/desk/report"} {
		s.WantWords(world.AdminID, path, "3 not here yet")
		wantOutline(s, path, `not_yet-\d+`, "not_yet-3 not_yet-4 not_yet-5")
		world.WantAbsent(t, s.Page(world.AdminID, path), "/desk/report#not_yet")
	}
}

func TestArrivalOfAPupilWhoStaysAbsentStoresNoReason(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "07:20")
	s.Must(world.AdminID, "POST /corrections", `{"user_id":5,"date":"2026-11-23","code":"absent","reason":"x"}`)
	s.WantWords(world.AdminID, citrasSlip+"/sheet", "corrected to absent", "Record arrival",
		"!"+texttest.English(t, "latereason.traffic"))

	// Both forms were opened before the correction.
	for _, form := range []struct{ path, want string }{
		{citrasArrival, "The check-in is recorded. The reason is not saved"}, {citrasSlip, "The reason is not saved"},
	} {
		sent := s.Form(world.AdminID, form.path, "reason=Rain&then=print&return=/desk", http.StatusSeeOther)
		s.WantWords(world.AdminID, sent.Header.Get("Location"), form.want)
	}
	notes, records := s.Must(world.AdminID, "GET /notes", ""), s.Must(world.AdminID, "GET /attendances?user_id=5", "")
	if len(world.IDs(notes, "id")) != 0 || len(world.IDs(records, "id")) != 1 ||
		s.DayMarks("user_id=5") != "absent corrected" {
		t.Errorf("notes %s, records %s, letter %s", notes.Bytes, records.Bytes, s.DayMarks("user_id=5"))
	}
}

func TestTripHasOneRowAlthoughSomeHaveCheckedIn(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("07:00", world.AniID, "in")
	s.Must(world.TeacherID, "POST /note-batches",
		`{"user_ids":[3,4],"first":"2026-11-23","code":"on_duty","yields":true,"text":"Museum"}`)
	wantOutline(s, "/desk", `leave|batch-\d+`, "leave batch-1")
	s.WantWords(world.AdminID, "/desk", "1 sick, on leave or on school duty", "On school duty · 2 people")
}

func TestDeskSendsALatePupilHomeFromHerRow(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("07:40", world.AniID, "in")
	world.WantParts(t, s.Page(world.AdminID, "/desk?q=ani"), `action="/people/3/sent-home"`, "/slip")
}
