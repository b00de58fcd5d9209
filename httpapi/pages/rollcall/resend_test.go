package rollcall_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// keptForm is a confirmed form on a phone. A second school from the same constructor stands for the restored backup.
type keptForm struct {
	who    int
	action string
	values url.Values
}

// keep sends a form as a phone does, and returns it with its receipt.
func keep(s world.School, who int, action string, values url.Values) keptForm {
	s.T.Helper()
	f := keptForm{who, action, maps.Clone(values)}
	_, err := s.Node.Read(s.T.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		f.values.Set("origin_epoch", resend.Epoch(tx.Meta().History()))
		return nil
	})
	if err != nil {
		s.T.Fatal(err)
	}
	now := fmt.Sprint(s.Clock.Now().UnixMilli())
	maps.Copy(f.values, url.Values{
		"origin_user": {fmt.Sprint(who)}, "origin_time": {now}, "taken_at": {now}, "anyway": {"on"},
	})

	sendAgain(s, f)
	f.values.Set("origin_epoch", "lost")
	return f
}

// sendAgain sends forms that must be stored, renews their receipts, and returns the address of the last confirmation.
func sendAgain(s world.School, forms ...keptForm) (location string) {
	s.T.Helper()
	for _, f := range forms {
		r := s.Do(f.who, "POST", f.action, f.values.Encode(), "Content-Type", world.FormMedia)
		receipt := r.Header.Get("X-Hadir-Receipt")
		if receipt == "" {
			s.T.Fatalf("%s: status %d without a receipt: %s", f.action, r.StatusCode, world.WordsOf(string(r.Bytes)))
		}
		f.values.Set("receipt", receipt)
		location = r.Header.Get("Location")
	}
	return location
}

// wantLost checks that forms are refused with the reason, and change nothing.
func wantLost(s world.School, forms ...keptForm) {
	s.T.Helper()
	s.WantNoProposal(func() {
		for _, f := range forms {
			r := s.Do(f.who, "POST", f.action, f.values.Encode(), "Content-Type", world.FormMedia,
				"Accept-Language", "en")
			s.WantPage(r, http.StatusConflict, "restored from a backup")
		}
	})
}

func keptRoll(f world.RollForm) keptForm { return keep(f.School, f.Who, world.RollOfClass, f.Values) }
func keptLesson(f world.LessonForm) keptForm {
	return keep(f.RollForm.School, f.Who, f.Action, f.Values)
}

func keptDeletion(f world.LessonForm) keptForm {
	return keep(f.RollForm.School, f.Who, f.Action+"/delete", f.With("delete=on").Values)
}

func keptArrival(s world.School, pupil int) keptForm {
	values := url.Values{"key": {world.Key2}, "date": {world.Monday}, "user_id": {fmt.Sprint(pupil)}}
	return keep(s, world.TeacherID, "/groups/1/arrivals", values)
}

func TestResentRollCallsGiveTheSameCodesAfterEachRestore(t *testing.T) {
	t.Parallel()
	lost := world.NewSchoolByRoll(t)
	first := keptRoll(lost.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "absent").
		Set(world.CitraID, "absent"))
	lost.SetClock(world.Monday, "07:40")
	arrival := keptArrival(lost, world.BudiID)
	lost.SetClock(world.Monday, "08:00")
	second := keptRoll(lost.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.CitraID, "sick"))
	lost.SetClock(world.Monday, "11:00")

	for range 2 {
		s := world.NewSchoolByRoll(t)
		s.SetClock(world.Monday, "11:00")
		world.WantAbsent(t, sendAgain(s, first, arrival, second), "kept=")
		s.WantClass(world.Monday, lost.DayMarks("group_id=1&date="+world.Monday))
		s.WantNoProposal(func() { sendAgain(s, first, arrival, second) })
	}
}

func TestResentFormThatTheBackupContainsIsIgnoredAfterItsKeyExpired(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	form := keptRoll(s.OpenRoll(world.TeacherID, world.RollOfClass).All())
	s.SetClock("2026-12-03", "08:00")
	s.Enrol("Dodi") // A command expires the keys.
	s.WantNoProposal(func() { sendAgain(s, form) })
}

func TestResentFormsKeepALaterCorrection(t *testing.T) {
	t.Parallel()
	lost, s := world.NewSchoolByRoll(t), world.NewSchoolByRoll(t)
	roll := keptRoll(lost.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "absent"))
	lost.SetClock(world.Monday, "07:40")
	arrival := keptArrival(lost, world.BudiID)

	s.SetClock(world.Monday, "09:00")
	s.Must(world.AdminID, "POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"excused","reason":"trip"}`)
	world.WantParts(t, sendAgain(s, roll), "kept=")
	sendAgain(s, arrival)
	world.WantParts(t, s.DayMarks("user_id=4&date="+world.Monday), "excused corrected")
}

func TestResentRollCallKeepsRowsWhoseEvidenceIsLost(t *testing.T) {
	t.Parallel()
	lost, s := world.NewSchoolByRoll(t), world.NewSchoolByRoll(t)
	lost.CheckInAt("06:55", world.AniID, "in")
	lost.SetClock(world.Monday, "07:20")
	lost.Must(world.AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"excused"}`)
	lost.ReportSick(world.CitraID, 0)
	form := keptRoll(lost.OpenRoll(world.TeacherID, world.RollOfClass))
	lost.WantClass(world.Monday, "present, excused, sick")

	s.CheckInAt("09:00", world.AniID, "in") // She checks in again after the restore, which must not make her late.
	sendAgain(s, form)
	s.WantClass(world.Monday, "present, excused, sick")
}

func TestResentRowNeverReachesAnotherPupilWithItsID(t *testing.T) {
	t.Parallel()
	lost, s := world.NewSchoolByRoll(t), world.NewSchoolByRoll(t)
	id := lost.Enrol("Dodi")
	roll := keptRoll(lost.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(id, "sick"))
	arrival := keptArrival(lost, id)

	s.SetClock(world.Monday, "09:00")
	if other := s.Enrol("Eka"); other != id {
		t.Fatalf("Eka has the id %d, want %d", other, id)
	}
	world.WantParts(t, sendAgain(s, roll), fmt.Sprint("lost_rows=", id))
	wantLost(s, arrival)
	s.WantAni(world.Monday, "present")
	world.WantAbsent(t, s.DayMarks(fmt.Sprint("user_id=", id)), "sick")
}

func TestResentLessonIsChangedAndDeletedUnderItsNewID(t *testing.T) {
	t.Parallel()
	lost, s := world.NewLessonSchool(t), world.NewLessonSchool(t)
	created := keptLesson(lost.OpenLesson(world.SubjectTeacherID, world.NewMaths).With("topic=Pecahan"))
	changed := keptLesson(lost.OpenLesson(world.SubjectTeacherID, "/lessons/1").With("topic=Desimal"))
	deleted := keptDeletion(lost.OpenLesson(world.SubjectTeacherID, "/lessons/1"))

	s.SetClock(world.Monday, "11:00")
	other := s.Teach(`"first":1,"last":1,"from":"07:00","until":"07:45","topic":"Sudut","present":[3]`)
	s.Want(other, http.StatusCreated, "")
	wantLost(s, changed, deleted)

	sendAgain(s, created, changed)
	s.OpenLesson(world.SubjectTeacherID, "/lessons/2").WantFields("topic=Desimal")
	sendAgain(s, deleted)
	s.WantNoProposal(func() { sendAgain(s, created, changed, deleted) })
	s.Want(s.Get(world.AdminID, "/lessons/2"), http.StatusNotFound, "")
	s.OpenLesson(world.SubjectTeacherID, "/lessons/1").WantFields("topic=Sudut")
}

func TestResentChangeKeepsALaterChangeOfTheLesson(t *testing.T) {
	t.Parallel()
	lost, s := world.NewLessonSchool(t), world.NewLessonSchool(t)
	created := keptLesson(lost.OpenLesson(world.SubjectTeacherID, world.NewMaths))
	changed := keptLesson(lost.OpenLesson(world.SubjectTeacherID, "/lessons/1").With("topic=Desimal"))

	sendAgain(s, created)
	s.Must(world.AdminID, "PATCH /lessons/1", `{"topic":"Sudut"}`)
	wantLost(s, changed)
}

func TestResentLessonNeverReachesAnotherTeacherWithItsID(t *testing.T) {
	t.Parallel()
	lost, s := world.NewLessonSchool(t), world.NewLessonSchool(t)
	lost.Node.SetUp(t, attendance.PutUser{Name: "Bu Dewi", Role: attendance.Teacher, Active: new(true)})
	form := keptLesson(lost.OpenLesson(world.SubjectTeacherID, world.NewMaths).
		With(fmt.Sprint("for_id=", world.OtherTeacherID+1)))

	s.SetClock(world.Monday, "11:00")
	s.Node.SetUp(t, attendance.PutUser{Name: "Pak Eko", Role: attendance.Teacher, Active: new(true)})
	wantLost(s, form)
}

func TestFormIsSavedOnlyInItsOwnSchool(t *testing.T) {
	t.Parallel()
	form := keptRoll(world.NewSchoolByRoll(t).OpenRoll(world.TeacherID, world.RollOfClass).All())
	s := world.NewSchoolByRoll(t)
	form.values.Set("origin_school", "another")
	s.WantNoProposal(func() {
		r := s.Form(world.TeacherID, form.action, form.values.Encode(), http.StatusSeeOther)
		world.WantAbsent(t, r.Header.Get("Location"), "did=")
	})

	form.values.Set("origin_school", fmt.Sprint(s.Get(world.TeacherID, "/offline/classes").Doc["school"]))
	sendAgain(s, form)
	s.WantAni(world.Monday, "present")
}

func TestFormIsNotSavedInTheSignInOfAnotherUser(t *testing.T) {
	t.Parallel()
	form := keptRoll(world.NewSchoolByRoll(t).OpenRoll(world.TeacherID, world.RollOfClass).All())
	s := world.NewSchoolByRoll(t)
	s.WantNoProposal(func() {
		r := s.Form(world.AdminID, form.action, form.values.Encode(), http.StatusSeeOther)
		world.WantAbsent(t, r.Header.Get("Location"), "did=")
	})
}
