package leave_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestLeaveOverSeveralDaysMeansWhatItsFormSays(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const day, days = "/people/%d/days/2026-11-16", "code=excused&first=2026-11-16&last=2026-11-18"
	s.Must(world.DeviceID, "POST /checkins", world.Offline("in", "2026-11-18", "09:05"))
	s.Form(world.TeacherID, fmt.Sprintf(day, world.AniID)+"/notes", world.OtherDates+days+"&from=11:00&until=09:00",
		http.StatusSeeOther)
	s.WantCodes(world.AniID, "unknown excused present unknown")
	s.WantWords(world.TeacherID, fmt.Sprintf(day, world.AniID), "16 Nov 2026, 11:00 – ", "18 Nov 2026, 09:00")

	budi := fmt.Sprintf(day, world.BudiID)
	s.Form(world.TeacherID, budi+"/notes", world.OtherDates+days+"&from=11:00&until=09:00&continuous=false",
		http.StatusBadRequest)
	s.Form(world.TeacherID, budi+"/notes", world.OtherDates+days+"&from=11:00&continuous=false", http.StatusSeeOther)
	s.Form(world.TeacherID, budi+"/notes/end", "form=end-2&id=2&seq=999&last=2026-11-19", http.StatusSeeOther)
	s.WantCodes(world.BudiID, "unknown unknown unknown unknown")
	s.WantWords(world.TeacherID, budi, "19 Nov 2026 · each day from 11:00")

	citra := fmt.Sprintf(day, world.CitraID)
	s.Form(world.AdminID, citra+"/notes", world.OtherDates+"code=sick&first=2026-11-16&from=11:00&continuous=true",
		http.StatusSeeOther)
	s.Form(world.AdminID, citra+"/notes/end", "form=end-3&id=3&seq=999&last=2026-11-17", http.StatusSeeOther)
	s.WantCodes(world.CitraID, "unknown sick unknown")
}

func TestTeachersAndGuardiansRequestHours(t *testing.T) {
	t.Parallel()
	const span = "code=excused&first=2026-11-24&last=2026-11-25&from=11:00&until=09:00"
	world.WantParts(t, world.NewStaff(t).RequestLeave(world.SariID, span),
		"Tuesday, 24 November 2026, 11:00 – Wednesday, 25 November 2026, 09:00")

	s, mother := world.NewFamily(t)
	mother.Post(world.AnisReport, span+"&form=leave&when=span&key="+world.Key1, http.StatusOK)
	mother.Open(world.AnisPage, http.StatusOK, "24 Nov 2026, 11:00 – ", "25 Nov 2026, 09:00")
	s.WantWords(world.TeacherID, "/groups/1", "24 Nov 2026, 11:00 – ", "25 Nov 2026, 09:00 · from a parent")
}

func TestBatchLeavesOtherNotesTheirDaysUnlessItIsAsked(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const trip = "code=on_duty&first=2026-11-16&last=2026-11-18"
	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-16","last":"2026-11-17","code":"sick"}`)
	s.Confirm(world.TeacherID, "/groups/1/notes", trip+"&pick.3=on&pick.4=on")
	s.Must(world.AdminID, "POST /note-batches",
		`{"group_ids":[1,2],"first":"2026-11-16","last":"2026-11-19","code":"excused"}`)
	s.WantCodes(world.AniID, "sick sick on_duty excused")
	s.WantCodes(world.BudiID, "on_duty on_duty on_duty excused")
	s.WantWords(world.TeacherID, "/note-batches/2", "Ani X-1 · also has: Sick")

	s.Confirm(world.TeacherID, "/note-batches/2", trip+"&seq=999&yields=false")
	s.WantCodes(world.AniID, "on_duty on_duty on_duty excused")
}

func TestComingBackFromTravelKeepsEveryTotal(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	for _, user := range []int{world.SariID, world.TonoID, world.PrincipalID} {
		travel := fmt.Sprintf(`{"user_id":%d,"first":%q,"reason":"official_travel"}`, user, world.Monday)
		s.Must(world.AdminID, "POST /notes", travel)
	}
	s.Must(world.AdminID, "POST /note-batches", `{"group_ids":[1],"first":"2026-11-23","code":"on_duty"}`)
	s.CheckInAt("06:59", world.TonoID, "in")
	s.CheckInAt("08:00", world.TonoID, "out")
	s.CheckInAt("10:30", world.AniID, "in")
	s.CheckInAt("13:00", world.SariID, "in")
	s.SetClock(world.Monday, "23:00")

	s.WantDayMarks(world.AniID, world.Monday, "present came_although_excused")
	for _, user := range []int{world.SariID, world.TonoID} {
		totals, away := s.Timesheets(user, "")[0].Totals, s.Timesheets(world.PrincipalID, "user_id=9")[0].Totals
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
		then           func(s world.School)
	}{
		"for a later day": {world.AniID, world.TeacherID, func(world.School) {}},
		"across a change of class": {world.AniID, world.AdminID, func(s world.School) {
			s.Must(world.AdminID, "POST /groups/promote", `{"from":1,"to":2,"on":"2026-11-25"}`)
		}},
		"too old for the teacher": {
			world.AniID, world.AdminID, func(s world.School) { s.SetClock("2026-12-02", "09:00") },
		},
		"without a class": {world.AniID, world.AdminID, func(s world.School) {
			s.Node.SetUp(s.T, attendance.PutGroup{GroupID: 1, RemoveMembers: []uint64{world.AniID}})
		}},
		"without a teacher": {world.CitraID, world.AdminID, func(world.School) {}},
		"with a deactivated teacher": {world.AniID, world.AdminID, func(s world.School) {
			s.Node.SetUp(s.T, attendance.DeactivateUser{UserID: world.TeacherID})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := world.NewSchool(t)
			s.Must(c.pupil, "POST /notes", `{"first":"2026-11-24","last":"2026-11-25","code":"excused","text":"acara"}`)
			c.then(s)

			if c.decider == world.TeacherID {
				s.WantWords(world.AdminID, "/reviews", "!acara")
				s.WantWords(world.TeacherID, "/groups/1", waits)
				s.WantWords(world.TeacherID, "/", "acara Approve")
			} else {
				s.WantWords(world.AdminID, "/admin", "To review Waiting for a decision. 1")
				s.WantWords(world.AdminID, "/reviews", "acara Approve Refuse")
			}
			s.Press(c.decider, "/dashboard", "approved")
			s.WantWords(c.decider, "/dashboard", "!acara Approve")
		})
	}
}

func TestClubGivesNoAbsenceToAPupilWithoutAClass(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Node.SetUp(t, attendance.PutUser{Name: "Dewi", Role: attendance.Student, Active: new(true)})
	const dewiID = world.GoneID + 1
	s.AddDepartment("Pramuka", fmt.Sprint(world.TeacherID, ",", world.AniID, ",", world.CitraID, ",", dewiID))
	s.Must(world.AdminID, "POST /groups/promote", `{"from":2,"graduate":true,"on":"2026-11-18"}`)
	s.Must(world.AdminID, "PATCH /users/5", `{"active":true}`) // The graduate stays in the club.
	s.SetClock(world.Monday, "09:00")

	s.WantCodes(world.CitraID, "unknown unknown")
	codes := map[int]string{
		world.TeacherID: world.Unknown, world.AniID: world.Unknown, world.CitraID: "no_school", dewiID: "no_school",
	}
	for user, want := range codes {
		s.WantDayMarks(user, world.Monday, want)
	}
	s.WantWords(world.AdminID, "/admin", "Pupils without a class: 2", "Dewi", "Citra") // No last day ends her account.

	marks := `[{"user_id":5,"code":"absent"},{"user_id":7,"code":"present"}]`
	call := `{"group_id":3,"date":"2026-11-23","marks":` + marks + `}`
	s.Want(s.Send(world.AdminID, "POST /roll-calls", call), http.StatusBadRequest, "invalid_body")
	meeting := `{"group_id":3,"date":"2026-11-23","from":"09:00","until":"10:00","subject":"Pramuka",` +
		`"missing":[5],"present":[7]}`
	s.Must(world.AdminID, "POST /lessons", meeting)
	s.WantDayMarks(world.CitraID, world.Monday, "no_school")
	s.WantDayMarks(dewiID, world.Monday, "no_school")

	s.Must(world.DeviceID, "POST /checkins", `{"type":"in","user_id":5}`)
	s.WantDayMarks(world.CitraID, world.Monday, "late 120")

	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[5,7],"since":"2026-11-30"}`)
	s.WantWords(world.AdminID, "/admin", "!"+texttest.Phrase(t, "classless.title", "without a class"))
}

func TestSpanOverANightRespectsItsStartAndClosedMonths(t *testing.T) {
	t.Parallel()
	s := world.NewNightSchool(t)
	span := `{"user_id":4,"code":"excused","text":"a","continuous":true,"first":%q,"from":%q,"last":%q,"until":"02:00"}`
	s.Must(world.AdminID, "POST /notes", fmt.Sprintf(span, world.Monday, "23:00", world.Tuesday))
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"code":"excused","first":"2026-11-23","from":"02:00"}`)
	longer := `{"last":"2026-11-25","continuous":true}`
	s.Want(s.Send(world.AdminID, "PATCH /notes/2", longer), http.StatusBadRequest, "invalid_body")
	s.SetClock("2026-11-25", "07:00")
	s.WantNights(world.BudiID, "absent on_leave, "+world.Unknown)

	s.SetClock("2026-12-01", "12:00")
	s.Must(world.AdminID, "POST /notes", fmt.Sprintf(span, "2026-11-30", "23:00", "2026-12-01"))
	s.Must(world.AdminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	s.Want(s.Send(world.TeacherID, "PATCH /notes/3", `{"until":"04:00"}`), http.StatusForbidden, "month_closed")
	s.Want(s.Send(world.TeacherID, "PATCH /notes/3", `{"last":"2026-12-02"}`), http.StatusForbidden, "month_closed")
	early := fmt.Sprintf(span, "2026-12-01", "03:00", "2026-12-02")
	s.Want(s.Send(world.TeacherID, "POST /notes", early), http.StatusForbidden, "month_closed")
	s.Must(world.TeacherID, "POST /notes", fmt.Sprintf(span, "2026-12-01", "07:00", "2026-12-02"))
}

func TestPupilsOfASchoolWithOnlyDepartmentsKeepTheirAttendanceCodes(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	setKind := func(kind attendance.GroupKind) {
		s.Node.SetUpAll(t, attendance.PutGroup{GroupID: 1, Kind: kind}, attendance.PutGroup{GroupID: 2, Kind: kind})
	}
	setKind(attendance.Department)
	s.SetClock(world.Tuesday, "09:00")
	s.WantDayMarks(world.AniID, world.Tuesday, world.Unknown)

	setKind(attendance.Class)
	s.SetClock("2026-11-25", "09:00")
	s.WantDayMarks(world.AniID, world.Tuesday, world.Unknown)
}
