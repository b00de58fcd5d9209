package http_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	citrasSlip    = "/people/5/days/" + monday + "/slip"
	citrasArrival = "/people/5/days/" + monday + "/arrival"
)

// wantOutline checks the ids of some rows and folds of a page, in their order.
func (s school) wantOutline(path, pattern, want string) {
	s.t.Helper()
	var got []string
	for _, id := range regexp.MustCompile(`id="(`+pattern+`)"`).FindAllStringSubmatch(s.page(adminID, path), -1) {
		got = append(got, id[1])
	}
	if strings.Join(got, " ") != want {
		s.t.Errorf("%s has %v, want %s", path, got, want)
	}
}

// addDimases adds pupils named "Dimas 1" and so on to X-1, and returns their ids.
func (s school) addDimases(n int) (users []int) {
	s.t.Helper()
	var members []string
	for i := range n {
		body := fmt.Sprintf(`{"name":"Dimas %d","role":"student"}`, i+1)
		member := fmt.Sprint(s.must(adminID, "POST /users", body).doc["id"])
		id, err := strconv.Atoi(member)
		if err != nil {
			s.t.Fatal(err)
		}
		users, members = append(users, id), append(members, member)
	}
	s.must(adminID, "POST /groups/1/join", `{"users":[`+strings.Join(members, ",")+`],"since":"2026-11-01"}`)
	return users
}

func TestFrontDeskShowsTheNewestLateAndFoldsTheRest(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	dimas := s.addDimases(1)[0]
	for i, pupil := range []int{budiID, aniID, dimas, citraID} {
		s.checkInAt(fmt.Sprint("07:2", i), pupil, "in")
	}
	s.form(adminID, "/people/4/days/"+monday+"/slip", "reason=Rain", http.StatusSeeOther) // It moves no row.
	s.wantOutline("/desk", `late-(?:\d+|folded)`, fmt.Sprintf("late-5 late-%d late-3 late-folded late-4", dimas))
	s.wantWords(adminID, "/desk", "Late 4 newest first", "1 more Budi", "! 0 ", "!"+texttest.English(t, "desk.actions"),
		"!"+texttest.Phrase(t, "tallied.absent", "absent"))
}

// anisAway is a roll call without its date. Ani has checked in but is not in the room, and Budi is present.
const anisAway = "was.3=present&why.3=away&was.4=&pick.4=on&session=1&date="

func TestFrontDeskHasOneActionForAPupil(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("07:00", aniID, "in")
	s.setClock(monday, "07:20")
	s.form(teacherID, "/groups/1/roll-call", anisAway+monday, http.StatusSeeOther)
	s.wantWords(adminID, "/desk", "Needs action 1 Ani X-1 · not in class 07:20 · came 07:00")
	wantAbsent(t, s.page(adminID, "/desk?q=ani"), `class="letter present"`, `class="word present"`)

	for _, pupil := range append(s.addDimases(3), aniID) {
		request := fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick","state":"requested"}`, pupil, monday)
		s.must(adminID, "POST /notes", request)
	}
	s.wantWords(adminID, "/desk", "Needs action 4", "Ani X-1 · not in class 07:20 · reported sick", "1 more")
	s.wantOutline("/desk", `action-3`, "action-3")
}

func TestFrontDeskCountsAllAndItsReportListsAll(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	missing := strings.ReplaceAll(fmt.Sprint(s.addDimases(32)), " ", ",")
	s.checkInAt("07:00", aniID, "in")
	s.must(teacherID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","session":1,"missing":`+missing+`}`)
	s.must(adminID, "POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"sick","reason":"x"}`)
	s.checkInAt("07:01", citraID, "in")
	s.checkInAt("10:00", citraID, "out")
	s.wantWords(adminID, "/desk", "32 absent Dimas", "1 sick, on leave or on school duty Budi",
		"1 left early or with a pass Citra")
	if rows := strings.Count(s.page(adminID, "/desk"), `<li id="absent-`); rows != 30 {
		t.Errorf("the desk has %d absent pupils, want the first 30", rows)
	}
	wantParts(t, s.page(adminID, "/desk"), `href="/desk/report#absent"`)

	report := s.page(adminID, "/desk/report?print=true")
	if rows := strings.Count(report, `<li id="absent-`); rows != 32 {
		t.Errorf("the report has %d absent pupils, want 32", rows)
	}
	wantParts(t, report, "data-autoprint", `id="absent" open`, `id="leave" open`, `id="early" open`)
	wantAbsent(t, s.page(adminID, "/desk/report"), "data-autoprint", "/desk/report#")
}

func TestSearchListsTheMissingFirstWithTheirButtons(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	dimas := s.addDimases(4)
	s.checkInAt("06:50", dimas[0], "in")
	s.checkInAt("07:19", dimas[1], "in")
	s.must(adminID, "POST /notes", fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick"}`, dimas[2], monday))
	results, _, _ := strings.Cut(s.page(adminID, "/desk/board?q=dim"), `id="lists"`)
	wantParts(t, wordsOf(results), "Dimas 4 X-1 · Not here yet – Mark arrived "+
		"Dimas 1 X-1 · Present 06:50 · gate H Sent home ill "+
		"Dimas 2 X-1 · Late by 19 min, 07:19 · gate T Sent home ill Slip Dimas 3 X-1 · Sick S")
	wantAbsent(t, results, texttest.English(t, "note.undo"))
}

func TestPupilsAtSchoolHideNoMissingOneFromTheSearch(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	dimas := s.addDimases(22)
	for _, pupil := range dimas[:21] {
		s.checkInAt("06:50", pupil, "in")
	}
	s.wantWords(adminID, "/desk?q=dim", "Search results Dimas 22", "More results")
}

func TestArrivalSavesItsReasonWithThePrint(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	s.must(adminID, "PUT /users/5/identifiers/nis", `{"value":"260005"}`)
	s.setClock(monday, "07:20")
	for _, q := range []string{"cit", "260005"} {
		s.wantRows(teacherID, "/desk?q="+q, "found-5: Citra X-2 · Not here yet – Mark arrived")
	}
	s.wantWords(teacherID, citrasSlip, "Arriving at 07:20", "Traffic", "Other…", "Save and print the slip Save")
	path, body := s.buttonOf(s.page(teacherID, citrasSlip+"/sheet?return=/desk"), "print")
	if got := s.dayMarks("user_id=5"); got != "not_yet" {
		t.Fatalf("opening the form has made the mark %s", got)
	}

	var slip string
	for range 2 {
		slip = s.form(teacherID, path, body+"&reason=Traffic&text=", http.StatusSeeOther).Header.Get("Location")
	}
	s.wantWords(teacherID, slip, "Name Citra Class X-2 Date Monday, 23 November 2026",
		"Arrived 07:20, 20 min late Reason Traffic")
	wantParts(t, s.page(teacherID, slip), "data-autoprint", `value="Traffic" checked`, `href="/desk"`)
	for _, list := range []string{"GET /notes", "GET /attendances?user_id=5"} {
		if got := ids(s.must(adminID, list, ""), "user_id"); len(got) != 1 {
			t.Errorf("%s has %v after a double tap", list, got)
		}
	}
	s.wantPage(s.form(teacherID, "/people/5/check-in", "type=in&date="+monday, http.StatusConflict),
		http.StatusConflict, "sudah ada absen yang sama")
}

func TestSlipTakesATypedReason(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	s.checkInAt("07:20", citraID, "in")
	s.form(teacherID, citrasSlip, "text=hujan", http.StatusSeeOther)
	wantParts(t, s.page(teacherID, citrasSlip), `value="" checked`, `value="hujan"`)

	saved := s.form(teacherID, citrasSlip, "reason=&text=ban bocor&then=back&return=/desk", http.StatusSeeOther)
	wantParts(t, saved.Header.Get("Location"), "/desk?did=late_saved")
	s.wantRows(teacherID, "/desk", "late-5: Citra X-2 · Late by 20 min, 07:20 · gate · ban bocor T Slip")
	wantAbsent(t, s.page(teacherID, citrasSlip), "data-autoprint", "data-print")
	s.form(teacherID, citrasSlip, "then=print&text="+strings.Repeat("x", 301), http.StatusBadRequest)
	if got := s.dayMarks("user_id=5"); got != "late 20" {
		t.Errorf("the reason has changed the mark to %s", got)
	}
}

func TestArrivalAsksNoReasonInTimeAndFitsOnlyItsDay(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "06:50")
	s.wantWords(adminID, citrasSlip+"/sheet", "Arriving at 06:50", "Record arrival", "Not coming? S I",
		"!"+texttest.English(t, "latereason.traffic"))

	s.setClock(tuesday, "07:20")
	s.form(adminID, citrasArrival, "then=back", http.StatusConflict)
	if got := ids(s.must(adminID, "GET /attendances?user_id=5", ""), "user_id"); len(got) != 0 {
		t.Errorf("yesterday's form has recorded %v", got)
	}
}

func TestArrivalAfterACardKeepsItsReason(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("07:20", citraID, "in")
	s.form(adminID, citrasArrival, "reason=Rain&then=back", http.StatusSeeOther)
	s.wantWords(adminID, citrasSlip, "07:20, 20 min late Reason Rain")
}

func TestSlipCountsTheMonthOnlyForThoseWhoSeeIt(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	s.checkInAt("07:20", citraID, "in")
	s.wantWords(adminID, citrasSlip+"/sheet", "20 min late · first time this month")
	s.wantWords(teacherID, citrasSlip+"/sheet", "20 min late", "!"+texttest.Phrase(t, "slip.nth", "this month"))

	s.setClock(tuesday, "07:30")
	s.must(deviceID, "POST /checkins", `{"user_id":5,"type":"in"}`)
	s.wantWords(adminID, "/people/5/days/"+tuesday+"/slip/sheet", "30 min late · late day 2 this month")
	s.wantWords(adminID, citrasSlip+"/sheet", "first time this month")
}

func TestFrontDeskListsAllWhomItCountsAsNotHereYet(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "06:50")
	s.wantOutline("/desk", `not_yet-\d+`, "")
	s.wantOutline("/desk/report", `not_yet-\d+`, "not_yet-3 not_yet-4 not_yet-5")

	s.setClock(monday, "07:20")
	s.must(adminID, "POST /notes", fmt.Sprintf(`{"user_id":3,"first":%q,"code":"sick","state":"requested"}`, monday))
	for _, path := range []string{"/desk", "/desk/report"} {
		s.wantWords(adminID, path, "3 not here yet")
		s.wantOutline(path, `not_yet-\d+`, "not_yet-3 not_yet-4 not_yet-5")
		wantAbsent(t, s.page(adminID, path), "/desk/report#not_yet")
	}
}

func TestArrivalOfAPupilWhoStaysAbsentStoresNoReason(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "07:20")
	s.must(adminID, "POST /corrections", `{"user_id":5,"date":"2026-11-23","code":"absent","reason":"x"}`)
	s.wantWords(adminID, citrasSlip+"/sheet", "corrected to absent", "Record arrival",
		"!"+texttest.English(t, "latereason.traffic"))

	// Both forms were opened before the correction.
	for _, form := range []struct{ path, want string }{
		{citrasArrival, "The check-in is recorded. The reason is not saved"}, {citrasSlip, "The reason is not saved"},
	} {
		sent := s.form(adminID, form.path, "reason=Rain&then=print&return=/desk", http.StatusSeeOther)
		s.wantWords(adminID, sent.Header.Get("Location"), form.want)
	}
	notes, records := s.must(adminID, "GET /notes", ""), s.must(adminID, "GET /attendances?user_id=5", "")
	if len(ids(notes, "id")) != 0 || len(ids(records, "id")) != 1 || s.dayMarks("user_id=5") != "absent corrected" {
		t.Errorf("notes %s, records %s, letter %s", notes.body, records.body, s.dayMarks("user_id=5"))
	}
}

func TestTripHasOneRowAlthoughSomeHaveCheckedIn(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("07:00", aniID, "in")
	s.must(teacherID, "POST /note-batches",
		`{"user_ids":[3,4],"first":"2026-11-23","code":"on_duty","yields":true,"text":"Museum"}`)
	s.wantOutline("/desk", `leave|batch-\d+`, "leave batch-1")
	s.wantWords(adminID, "/desk", "1 sick, on leave or on school duty", "On school duty · 2 people")
}

func TestDeskSendsALatePupilHomeFromHerRow(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("07:40", aniID, "in")
	wantParts(t, s.page(adminID, "/desk?q=ani"), `action="/people/3/sent-home"`, "/slip")
}
