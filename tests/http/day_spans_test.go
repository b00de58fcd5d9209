package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// wantCodes checks the attendance codes of a user from Monday, 16 November on.
func (s school) wantCodes(user int, want string) {
	s.t.Helper()
	var got []string
	for i := range strings.Fields(want) {
		got = append(got, s.codes(user, fmt.Sprint("2026-11-", 16+i))...)
	}
	if strings.Join(got, " ") != want {
		s.t.Errorf("user %d has %v, want %s", user, got, want)
	}
}

func TestLeaveOverSeveralDaysMeansWhatItsFormSays(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const day, days = "/people/%d/days/2026-11-16", "code=excused&first=2026-11-16&last=2026-11-18"
	s.must(deviceID, "POST /checkins", offline("in", "2026-11-18", "09:05"))
	s.form(teacherID, fmt.Sprintf(day, aniID)+"/notes", otherDates+days+"&from=11:00&until=09:00", http.StatusSeeOther)
	s.wantCodes(aniID, "unknown excused present unknown")
	s.wantWords(teacherID, fmt.Sprintf(day, aniID), "16 Nov 2026, 11:00 – ", "18 Nov 2026, 09:00")

	budi := fmt.Sprintf(day, budiID)
	s.form(teacherID, budi+"/notes", otherDates+days+"&from=11:00&until=09:00&continuous=false", http.StatusBadRequest)
	s.form(teacherID, budi+"/notes", otherDates+days+"&from=11:00&continuous=false", http.StatusSeeOther)
	s.form(teacherID, budi+"/notes/end", "form=end-2&id=2&seq=999&last=2026-11-19", http.StatusSeeOther)
	s.wantCodes(budiID, "unknown unknown unknown unknown")
	s.wantWords(teacherID, budi, "19 Nov 2026 · each day from 11:00")

	citra := fmt.Sprintf(day, citraID)
	s.form(adminID, citra+"/notes", otherDates+"code=sick&first=2026-11-16&from=11:00&continuous=true",
		http.StatusSeeOther)
	s.form(adminID, citra+"/notes/end", "form=end-3&id=3&seq=999&last=2026-11-17", http.StatusSeeOther)
	s.wantCodes(citraID, "unknown sick unknown")
}

func TestHoursOfTheAPIApplyOnEachDayUnlessTheyAreContinuous(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const note = `{"user_id":3,"first":"2026-11-16","last":"2026-11-18","code":"excused","from":"11:00"`
	wantAbsent(t, string(s.must(teacherID, "POST /notes", note+"}").body), "continuous")
	s.wantCodes(aniID, "unknown unknown unknown")
	changed := s.must(teacherID, "PATCH /notes/1", `{"continuous":true,"yields":false}`)
	wantParts(t, string(changed.body), `"continuous":true`)
	s.wantCodes(aniID, "unknown excused excused")

	s = newSchool(t)
	s.must(teacherID, "POST /notes", note+`,"continuous":false,"yields":false}`)
	s.form(teacherID, aniToday+"/notes", otherDates+"code=sick&from=11:00&continuous=true&first="+monday,
		http.StatusSeeOther)
	wantAbsent(t, string(s.must(teacherID, "GET /notes", "").body), "continuous", "yields")
}

func TestTeachersAndGuardiansRequestHours(t *testing.T) {
	t.Parallel()
	const span = "code=excused&first=2026-11-24&last=2026-11-25&from=11:00&until=09:00"
	wantParts(t, newStaff(t).request(sariID, span),
		"Tuesday, 24 November 2026, 11:00 – Wednesday, 25 November 2026, 09:00")

	s, mother := newFamily(t)
	mother.post(anisReport, span+"&form=leave&when=span&key="+key1, http.StatusOK)
	mother.open(anisPage, http.StatusOK, "24 Nov 2026, 11:00 – ", "25 Nov 2026, 09:00")
	s.wantWords(teacherID, "/groups/1", "24 Nov 2026, 11:00 – ", "25 Nov 2026, 09:00 · from a parent")
}

func TestBatchLeavesOtherNotesTheirDaysUnlessItIsAsked(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const trip = "code=on_duty&first=2026-11-16&last=2026-11-18"
	s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-16","last":"2026-11-17","code":"sick"}`)
	s.confirm(teacherID, "/groups/1/notes", trip+"&pick.3=on&pick.4=on")
	s.must(adminID, "POST /note-batches",
		`{"group_ids":[1,2],"first":"2026-11-16","last":"2026-11-19","code":"excused"}`)
	s.wantCodes(aniID, "sick sick on_duty excused")
	s.wantCodes(budiID, "on_duty on_duty on_duty excused")
	s.wantWords(teacherID, "/note-batches/2", "Ani X-1 · also has: Sick")

	s.confirm(teacherID, "/note-batches/2", trip+"&seq=999&yields=false")
	s.wantCodes(aniID, "on_duty on_duty on_duty excused")
}

func TestComingBackFromTravelKeepsEveryTotal(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	for _, user := range []int{sariID, tonoID, principalID} {
		travel := fmt.Sprintf(`{"user_id":%d,"first":%q,"reason":"official_travel"}`, user, monday)
		s.must(adminID, "POST /notes", travel)
	}
	s.must(adminID, "POST /note-batches", `{"group_ids":[1],"first":"2026-11-23","code":"on_duty"}`)
	s.checkInAt("06:59", tonoID, "in")
	s.checkInAt("08:00", tonoID, "out")
	s.checkInAt("10:30", aniID, "in")
	s.checkInAt("13:00", sariID, "in")
	s.setClock(monday, "23:00")

	s.wantDayMarks(aniID, monday, "present came_although_excused")
	for _, user := range []int{sariID, tonoID} {
		totals, away := s.timesheets(user, "")[0].Totals, s.timesheets(principalID, "user_id=9")[0].Totals
		delete(totals, "worked_minutes")
		delete(away, "worked_minutes")
		if fmt.Sprint(totals) != fmt.Sprint(away) || totals["official_travel"] != 1 {
			t.Errorf("user %d has %v, and one who stayed away %v", user, totals, away)
		}
	}
}

func TestEachRequestIsShownToOneWhoMayDecideIt(t *testing.T) {
	t.Parallel()
	const waits = "1 leave request needs your decision."
	for name, c := range map[string]struct {
		pupil, decider int
		then           func(s school)
	}{
		"for a later day": {aniID, teacherID, func(school) {}},
		"across a change of class": {aniID, adminID, func(s school) {
			s.must(adminID, "POST /groups/promote", `{"from":1,"to":2,"on":"2026-11-25"}`)
		}},
		"too old for the teacher": {aniID, adminID, func(s school) { s.setClock("2026-12-02", "09:00") }},
		"without a class": {aniID, adminID, func(s school) {
			s.node.setUp(s.t, attendance.PutGroup{GroupID: 1, RemoveMembers: []uint64{aniID}})
		}},
		"without a teacher": {citraID, adminID, func(school) {}},
		"with a deactivated teacher": {aniID, adminID, func(s school) {
			s.node.setUp(s.t, attendance.DeactivateUser{UserID: teacherID})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSchool(t)
			s.must(c.pupil, "POST /notes", `{"first":"2026-11-24","last":"2026-11-25","code":"excused","text":"acara"}`)
			c.then(s)

			if c.decider == teacherID {
				s.wantWords(adminID, "/reviews", "!acara")
				s.wantWords(teacherID, "/groups/1", waits)
				s.wantWords(teacherID, "/", "acara Approve")
			} else {
				s.wantWords(adminID, "/admin", "To review Waiting for a decision. 1")
				s.wantWords(adminID, "/reviews", "acara Approve Refuse")
			}
			s.press(c.decider, "/dashboard", "approved")
			s.wantWords(c.decider, "/dashboard", "!acara Approve")
		})
	}
}

func TestClubGivesNoAbsenceToAPupilWithoutAClass(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.node.setUp(t, attendance.PutUser{Name: "Dewi", Role: attendance.Student, Active: new(true)})
	const dewiID = goneID + 1
	s.addDepartment("Pramuka", fmt.Sprint(teacherID, ",", aniID, ",", citraID, ",", dewiID))
	s.must(adminID, "POST /groups/promote", `{"from":2,"graduate":true,"on":"2026-11-18"}`)
	s.must(adminID, "PATCH /users/5", `{"active":true}`) // The graduate stays in the club.
	s.setClock(monday, "09:00")

	s.wantCodes(citraID, "unknown unknown")
	codes := map[int]string{teacherID: unknown, aniID: unknown, citraID: "no_school", dewiID: "no_school"}
	for user, want := range codes {
		s.wantDayMarks(user, monday, want)
	}
	s.wantWords(adminID, "/admin", "Pupils without a class: 2", "Dewi", "Citra") // No last day ends her account.

	marks := `[{"user_id":5,"code":"absent"},{"user_id":7,"code":"present"}]`
	s.must(adminID, "POST /roll-calls", `{"group_id":3,"date":"2026-11-23","marks":`+marks+`}`)
	s.wantDayMarks(citraID, monday, "no_school")
	s.wantDayMarks(dewiID, monday, "present")

	s.must(deviceID, "POST /checkins", `{"type":"in","user_id":5}`)
	s.wantDayMarks(citraID, monday, "late 120 not_in_class")

	s.must(adminID, "POST /groups/1/join", `{"users":[5,7],"since":"2026-11-30"}`)
	s.wantWords(adminID, "/admin", "!"+texttest.Phrase(t, "classless.title", "without a class"))
}

func TestSpanOverANightRespectsItsStartAndClosedMonths(t *testing.T) {
	t.Parallel()
	s := newNightSchool(t)
	span := `{"user_id":4,"code":"excused","text":"a","continuous":true,"first":%q,"from":%q,"last":%q,"until":"02:00"}`
	s.must(adminID, "POST /notes", fmt.Sprintf(span, monday, "23:00", tuesday))
	s.must(adminID, "POST /notes", `{"user_id":3,"code":"excused","first":"2026-11-23","from":"02:00"}`)
	longer := `{"last":"2026-11-25","continuous":true}`
	s.want(s.send(adminID, "PATCH /notes/2", longer), http.StatusBadRequest, "invalid_body")
	s.setClock("2026-11-25", "07:00")
	s.wantNights(budiID, "absent on_leave, "+unknown)

	s.setClock("2026-12-01", "12:00")
	s.must(adminID, "POST /notes", fmt.Sprintf(span, "2026-11-30", "23:00", "2026-12-01"))
	s.must(adminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	s.want(s.send(teacherID, "PATCH /notes/3", `{"until":"04:00"}`), http.StatusForbidden, "month_closed")
	s.want(s.send(teacherID, "PATCH /notes/3", `{"last":"2026-12-02"}`), http.StatusForbidden, "month_closed")
	early := fmt.Sprintf(span, "2026-12-01", "03:00", "2026-12-02")
	s.want(s.send(teacherID, "POST /notes", early), http.StatusForbidden, "month_closed")
	s.must(teacherID, "POST /notes", fmt.Sprintf(span, "2026-12-01", "07:00", "2026-12-02"))
}

func TestPupilsOfASchoolWithOnlyDepartmentsKeepTheirAttendanceCodes(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	setKind := func(kind attendance.GroupKind) {
		s.node.setUpAll(t, attendance.PutGroup{GroupID: 1, Kind: kind}, attendance.PutGroup{GroupID: 2, Kind: kind})
	}
	setKind(attendance.Department)
	s.setClock(tuesday, "09:00")
	s.wantDayMarks(aniID, tuesday, unknown)

	setKind(attendance.Class)
	s.setClock("2026-11-25", "09:00")
	s.wantDayMarks(aniID, tuesday, unknown)
}
