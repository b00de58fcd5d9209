package http_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// leavesEarlier changes Sari's minutes, and none of her attendance codes.
const leavesEarlier = `{"user_id":7,"date":"` + monday + `","out":"13:00","reason":"salah tombol"}`

func TestClosedTimesheetKeepsItsMinutes(t *testing.T) {
	t.Parallel()
	const signed = `{"worked_minutes":490,"late_minutes":20,"left_early_minutes":15}`
	s := newStaffWeek(t)
	body := func(who int, request string) string { return string(s.must(who, request, "").body) }
	s.closeAt(attendance.Level)
	first := s.timesheets(sariID, sarisMonth)[0]
	wantParts(t, body(sariID, "GET /timesheets?"+sarisMonth), `"revision":1`, `"signed_minutes":`+signed)
	wantAbsent(t, body(sariID, "GET /timesheets?"+sarisMonth), "minutes_computed")

	s.must(adminID, "POST /corrections", leavesEarlier)
	if got := s.timesheets(sariID, sarisMonth)[0]; got.Revision != 2 || got.Fingerprint == first.Fingerprint {
		t.Errorf("after a correction: revision %d, %s", got.Revision, got.Fingerprint)
	}
	wantParts(t, body(teacherID, "GET /recap?revision=1&"+staffNovember), `"minutes":`+signed)
	wantParts(t, wordsOf(s.page(teacherID, "/recap?revision=1&"+staffNovember)), "Sari 8:10 / 20 / 15")

	// This one bypasses the API, as a late check-out would.
	s.node.setUp(t, attendance.PutFact{Content: attendance.Correction{
		UserID: sariID, Day: weekStart + 1, Session: 1, Out: attendance.Override{Set: true, At: 15 * 60},
		Reason: "x",
	}})
	page := wordsOf(s.page(sariID, "/timesheets?"+sarisMonth))
	wantParts(t, page, "Draft: changed since revision 2", "Sari: revision 2 has 7:10 hours worked")
	if got := s.timesheets(tonoID, "month=2026-11")[0]; got.Revision != 2 {
		t.Errorf("a colleague has revision %d", got.Revision)
	}
}

func TestTimesheetOfTwoDepartmentsHasNoSignedMinutes(t *testing.T) {
	t.Parallel()
	s := newStaffWeek(t)
	var office struct{ ID uint64 }
	created := s.must(adminID, "POST /groups", `{"name":"TU","kind":"department"}`)
	if err := json.Unmarshal(created.body, &office); err != nil {
		t.Fatal(err)
	}
	s.node.setUp(t, attendance.Join{GroupID: office.ID, Users: []uint64{sariID}, DayRange: (weekStart + 1).Onwards()})
	s.must(adminID, "POST /closings", `{"month":"2026-11"}`)

	body := string(s.must(sariID, "GET /timesheets?"+sarisMonth, "").body)
	wantParts(t, body, `"revision":1`)
	wantAbsent(t, body, "signed_minutes")
}

func TestPartialSheetHasNoMinutes(t *testing.T) {
	t.Parallel()
	s := newStaffWeek(t)
	s.node.setUp(t, attendance.Join{GroupID: 3, Users: []uint64{watiID}, AsTeachers: true, DayRange: weekStart.Only()})
	s.closeAt(attendance.Level)

	partial := string(s.must(watiID, "GET /recap?"+staffNovember, "").body)
	wantParts(t, partial, `"partial":true`)
	wantAbsent(t, partial, "worked_minutes")
	wantParts(t, string(s.must(principalID, "GET /recap?"+staffNovember, "").body), "worked_minutes")
}

func TestOlderTimesheetSaysThatItsMinutesAreComputed(t *testing.T) {
	t.Parallel()
	const note = "Hours and minutes are computed"
	s := newStaffWeek(t)
	wantAbsent(t, s.page(sariID, "/timesheets?"+sarisMonth), note)
	s.closeAt(release040)
	s.must(adminID, "POST /corrections", leavesEarlier)

	wantParts(t, s.page(sariID, "/timesheets?"+sarisMonth), "Revision 1", note)
	wantParts(t, s.page(teacherID, "/timesheets?"+staffNovember), "Revision 1", note)
	wantParts(t, string(s.must(sariID, "GET /timesheets?format=csv&lang=en&"+sarisMonth, "").body), note)
	wantParts(t, string(s.must(sariID, "GET /timesheets?"+sarisMonth, "").body), `"minutes_computed":true`)

	s.must(adminID, "POST /corrections", `{"user_id":9,"date":"`+monday+`","code":"sick","reason":"surat"}`)
	wantParts(t, s.page(sariID, "/timesheets?"+sarisMonth), "Revision 2", note) // No person has signed her minutes.

	s.node.setUp(t, attendance.PutFact{Content: attendance.Correction{
		UserID: tonoID, Day: weekStart + 1, Session: 1, Code: attendance.OnDuty, Reason: "x",
	}})
	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3,"reason":"diperiksa"}`)
	page := s.page(sariID, "/timesheets?"+sarisMonth)
	wantParts(t, page, "Revision 3")
	wantAbsent(t, page, note)
}

func TestHomeNamesNewRulesAndOldDraftsUntilConfirmed(t *testing.T) {
	t.Parallel()
	const notice = `id="new-rules"`
	draftOf := func(level uint32) school {
		s := newWeekWithout(t, withoutPowerOnTuesday)
		s.closeAt(level)
		s.node.setUp(t, correctedTo(attendance.Sick, 0, 0))
		return s
	}

	s := draftOf(release040)
	wantAbsent(t, s.page(adminID, "/admin"), notice)
	s.setLevel(release040)
	s.node.setUp(t, attendance.SetLevel{Level: attendance.Level})
	s.wantWords(adminID, "/admin", "Open months follow new rules", "drafts again", "November 2026 has changed", "X/3")
	s.wantWords(adminID, "/recap?group_id=3&month=2026-11&revision=1", "Rules from before edition 16")

	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3,"reason":"diperiksa"}`)
	s.wantWords(adminID, "/admin", "Open months follow new rules",
		"!"+texttest.Phrase(t, "adminhome.drafts", "drafts again"))
	s.form(adminID, "/admin/new-rules", "", http.StatusSeeOther)
	wantAbsent(t, s.page(adminID, "/admin"), notice)

	wantAbsent(t, draftOf(attendance.Level).page(adminID, "/admin"), notice)

	s = newWeekWithout(t, withoutPowerOnTuesday)
	s.closeAt(release030)
	wantAbsent(t, s.page(adminID, "/admin"), notice)
}

func TestLargeGroupIsClosed(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.node.addStudents(t, 110)
	s.must(adminID, "POST /groups", `{"name":"X-3","kind":"class"}`)
	s.must(adminID, "POST /groups/3/join", `{"since":"2026-11-01","users":`+idList(10, 110)+`}`)
	s.setClock("2026-12-01", "07:00")

	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	if got := s.sheet("month=2026-11&group_id=3").Revision; got != 1 {
		t.Errorf("got revision %d, want 1", got)
	}
}
