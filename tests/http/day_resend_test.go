package http_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/store"
)

// keptForm is a confirmed form on a phone. A second school from the same constructor stands for the restored backup.
type keptForm struct {
	who    int
	action string
	values url.Values
}

// keep sends a form as a phone does, and returns it with its receipt.
func (s school) keep(who int, action string, values url.Values) keptForm {
	s.t.Helper()
	f := keptForm{who, action, maps.Clone(values)}
	_, err := s.node.Read(s.t.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		f.values.Set("origin_epoch", resend.Epoch(tx.Meta().History()))
		return nil
	})
	if err != nil {
		s.t.Fatal(err)
	}
	now := fmt.Sprint(s.clock.Now().UnixMilli())
	maps.Copy(f.values, url.Values{
		"origin_user": {fmt.Sprint(who)}, "origin_time": {now}, "taken_at": {now}, "anyway": {"on"},
	})

	s.resend(f)
	f.values.Set("origin_epoch", "lost")
	return f
}

// resend sends forms that must be stored, renews their receipts, and returns the address of the last confirmation.
func (s school) resend(forms ...keptForm) (location string) {
	s.t.Helper()
	for _, f := range forms {
		r := s.do(f.who, "POST", f.action, f.values.Encode(), "Content-Type", formMedia)
		receipt := r.Header.Get("X-Hadir-Receipt")
		if receipt == "" {
			s.t.Fatalf("%s: status %d without a receipt: %s", f.action, r.StatusCode, wordsOf(string(r.body)))
		}
		f.values.Set("receipt", receipt)
		location = r.Header.Get("Location")
	}
	return location
}

// wantLost checks that forms are refused with the reason, and change nothing.
func (s school) wantLost(forms ...keptForm) {
	s.t.Helper()
	s.wantNoProposal(func() {
		for _, f := range forms {
			r := s.do(f.who, "POST", f.action, f.values.Encode(), "Content-Type", formMedia, "Accept-Language", "en")
			s.wantPage(r, http.StatusConflict, "restored from a backup")
		}
	})
}

func (s school) wantNoProposal(send func()) {
	s.t.Helper()
	before := s.node.proposals()
	send()
	if n := s.node.proposals() - before; n != 0 {
		s.t.Errorf("the forms have caused %d proposals, want none", n)
	}
}

func (f rollForm) kept() keptForm   { return f.keep(f.who, rollOfClass, f.values) }
func (f lessonForm) kept() keptForm { return f.keep(f.who, f.action, f.values) }

func (f lessonForm) keptDeletion() keptForm {
	return f.keep(f.who, f.action+"/delete", f.with("delete=on").values)
}

func (s school) keptArrival(pupil int) keptForm {
	values := url.Values{"key": {key2}, "date": {monday}, "user_id": {fmt.Sprint(pupil)}}
	return s.keep(teacherID, "/groups/1/arrivals", values)
}

// enrol adds a pupil to the class, and returns the id.
func (s school) enrol(name string) int {
	s.t.Helper()
	created := s.must(adminID, "POST /users", fmt.Sprintf(`{"name":%q,"role":"student"}`, name))
	id, err := strconv.Atoi(fmt.Sprint(created.at("id")))
	if err != nil {
		s.t.Fatalf("no id in %s", created.body)
	}
	s.must(adminID, "POST /groups/1/join", fmt.Sprintf(`{"users":[%v],"since":"2026-11-01"}`, id))
	return id
}

func TestResentRollCallsGiveTheSameCodesAfterEachRestore(t *testing.T) {
	t.Parallel()
	lost := newSchoolByRoll(t)
	first := lost.openRoll(teacherID, rollOfClass).all().set(budiID, "absent").set(citraID, "absent").kept()
	lost.setClock(monday, "07:40")
	arrival := lost.keptArrival(budiID)
	lost.setClock(monday, "08:00")
	second := lost.openRoll(teacherID, rollOfClass).set(citraID, "sick").kept()
	lost.setClock(monday, "11:00")

	for range 2 {
		s := newSchoolByRoll(t)
		s.setClock(monday, "11:00")
		wantAbsent(t, s.resend(first, arrival, second), "kept=")
		s.wantClass(monday, lost.dayMarks("group_id=1&date="+monday))
		s.wantNoProposal(func() { s.resend(first, arrival, second) })
	}
}

func TestResentFormThatTheBackupContainsIsIgnoredAfterItsKeyExpired(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	form := s.openRoll(teacherID, rollOfClass).all().kept()
	s.setClock("2026-12-03", "08:00")
	s.enrol("Dodi") // A command expires the keys.
	s.wantNoProposal(func() { s.resend(form) })
}

func TestResentFormsKeepALaterCorrection(t *testing.T) {
	t.Parallel()
	lost, s := newSchoolByRoll(t), newSchoolByRoll(t)
	roll := lost.openRoll(teacherID, rollOfClass).all().set(budiID, "absent").kept()
	lost.setClock(monday, "07:40")
	arrival := lost.keptArrival(budiID)

	s.setClock(monday, "09:00")
	s.must(adminID, "POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"excused","reason":"trip"}`)
	wantParts(t, s.resend(roll), "kept=")
	s.resend(arrival)
	wantParts(t, s.dayMarks("user_id=4&date="+monday), "excused corrected")
}

func TestResentRollCallKeepsRowsWhoseEvidenceIsLost(t *testing.T) {
	t.Parallel()
	lost, s := newSchoolByRoll(t), newSchoolByRoll(t)
	lost.checkInAt("06:55", aniID, "in")
	lost.setClock(monday, "07:20")
	lost.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"excused"}`)
	lost.reportSick(citraID, 0)
	form := lost.openRoll(teacherID, rollOfClass).kept()
	lost.wantClass(monday, "present, excused, sick")

	s.checkInAt("09:00", aniID, "in") // She checks in again after the restore, which must not make her late.
	s.resend(form)
	s.wantClass(monday, "present, excused, sick")
}

func TestResentRowNeverReachesAnotherPupilWithItsID(t *testing.T) {
	t.Parallel()
	lost, s := newSchoolByRoll(t), newSchoolByRoll(t)
	id := lost.enrol("Dodi")
	roll := lost.openRoll(teacherID, rollOfClass).all().set(id, "sick").kept()
	arrival := lost.keptArrival(id)

	s.setClock(monday, "09:00")
	if other := s.enrol("Eka"); other != id {
		t.Fatalf("Eka has the id %d, want %d", other, id)
	}
	wantParts(t, s.resend(roll), fmt.Sprint("lost_rows=", id))
	s.wantLost(arrival)
	s.wantAni(monday, "present")
	wantAbsent(t, s.dayMarks(fmt.Sprint("user_id=", id)), "sick")
}

func TestResentLessonIsChangedAndDeletedUnderItsNewID(t *testing.T) {
	t.Parallel()
	lost, s := newLessonSchool(t), newLessonSchool(t)
	created := lost.openLesson(subjectTeacherID, newMaths).with("topic=Pecahan").kept()
	changed := lost.openLesson(subjectTeacherID, "/lessons/1").with("topic=Desimal").kept()
	deleted := lost.openLesson(subjectTeacherID, "/lessons/1").keptDeletion()

	s.setClock(monday, "11:00")
	other := s.teach(`"first":1,"last":1,"from":"07:00","until":"07:45","topic":"Sudut","present":[3]`)
	s.want(other, http.StatusCreated, "")
	s.wantLost(changed, deleted)

	s.resend(created, changed)
	s.openLesson(subjectTeacherID, "/lessons/2").wantFields("topic=Desimal")
	s.resend(deleted)
	s.wantNoProposal(func() { s.resend(created, changed, deleted) })
	s.want(s.get(adminID, "/lessons/2"), http.StatusNotFound, "")
	s.openLesson(subjectTeacherID, "/lessons/1").wantFields("topic=Sudut")
}

func TestResentChangeKeepsALaterChangeOfTheLesson(t *testing.T) {
	t.Parallel()
	lost, s := newLessonSchool(t), newLessonSchool(t)
	created := lost.openLesson(subjectTeacherID, newMaths).kept()
	changed := lost.openLesson(subjectTeacherID, "/lessons/1").with("topic=Desimal").kept()

	s.resend(created)
	s.must(adminID, "PATCH /lessons/1", `{"topic":"Sudut"}`)
	s.wantLost(changed)
}

func TestResentLessonNeverReachesAnotherTeacherWithItsID(t *testing.T) {
	t.Parallel()
	lost, s := newLessonSchool(t), newLessonSchool(t)
	lost.node.setUp(t, attendance.PutUser{Name: "Bu Dewi", Role: attendance.Teacher, Active: new(true)})
	form := lost.openLesson(subjectTeacherID, newMaths).with(fmt.Sprint("for_id=", otherTeacherID+1)).kept()

	s.setClock(monday, "11:00")
	s.node.setUp(t, attendance.PutUser{Name: "Pak Eko", Role: attendance.Teacher, Active: new(true)})
	s.wantLost(form)
}

func TestFormIsSavedOnlyInItsOwnSchool(t *testing.T) {
	t.Parallel()
	form := newSchoolByRoll(t).openRoll(teacherID, rollOfClass).all().kept()
	s := newSchoolByRoll(t)
	form.values.Set("origin_school", "another")
	s.wantNoProposal(func() {
		r := s.form(teacherID, form.action, form.values.Encode(), http.StatusSeeOther)
		wantAbsent(t, r.Header.Get("Location"), "did=")
	})

	form.values.Set("origin_school", fmt.Sprint(s.get(teacherID, "/offline/classes").doc["school"]))
	s.resend(form)
	s.wantAni(monday, "present")
}

func TestFormIsNotSavedInTheSignInOfAnotherUser(t *testing.T) {
	t.Parallel()
	form := newSchoolByRoll(t).openRoll(teacherID, rollOfClass).all().kept()
	s := newSchoolByRoll(t)
	s.wantNoProposal(func() {
		r := s.form(adminID, form.action, form.values.Encode(), http.StatusSeeOther)
		wantAbsent(t, r.Header.Get("Location"), "did=")
	})
}
