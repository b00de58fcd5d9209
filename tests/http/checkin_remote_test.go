package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const leaves = `{"type":"out"}`

var onlyAtSchool = home.Settings{IsOpen: true, Address: publicOrigin, AdmitsMembers: true, CheckIns: home.AtSchool}

func TestCheckInFromOutsideNeedsProof(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "09:50")
	out := school{s.outside(onlyAtSchool)}
	out.wantWords(aniID, "/check-in", "can check in only at school. On the school's Wi-Fi")
	wantNone(t, s.page(aniID, "/check-in"), "needs-proof")
	wantParts(t, out.page(teacherID, "/agenda/own"), `href="/check-in"`)

	s.must(adminID, "POST /places", `{"name":"Sekolah","latitude":-6.2,"longitude":106.8,"radius_m":100}`)
	_, scan := s.gateScreen()
	out.wantWords(aniID, "/check-in", "scan its code", "until your location is found")
	at := func(latitude string, accuracy int) string {
		return fmt.Sprintf(`{"type":"in","latitude":%s,"longitude":106.8,"accuracy_m":%d}`, latitude, accuracy)
	}
	claim := fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, local(monday, "09:40"))
	for _, body := range []string{arrive, leaves, claim, at("-6.3", 10), at("-6.2", 900)} {
		s.want(out.send(aniID, "POST /checkins", body), http.StatusForbidden, "unproven_place")
	}
	s.want(out.send(teacherID, "POST /checkins", `{"type":"in","user_id":3}`), http.StatusForbidden, "unproven_place")
	refusal := out.form(aniID, "/check-in", "type=in&key="+uuid.NewString(), http.StatusForbidden)
	wantParts(t, string(refusal.body), "Tidak ada yang dicatat")
	wantNone(t, string(s.must(adminID, "GET /attendances", "").body), `"user_id"`)

	out.must(aniID, "POST /checkins", at("-6.2", 10))
	scanned := newPhone(t)(scan())
	out.must(budiID, "POST /checkins", arrive, scanned...)
	s.must(citraID, "POST /checkins", arrive)

	// The retry of a check-in gets its decision, although the code has expired.
	s.setClock(monday, "09:58")
	s.want(out.send(budiID, "POST /checkins", arrive, scanned...), http.StatusCreated, "")
	s.want(out.send(aniID, "POST /checkins", arrive, scanned...), http.StatusForbidden, "unproven_place")
}

func TestSchoolThatWasOpenIsAskedAboutCheckIns(t *testing.T) {
	t.Parallel()
	const question = `id="remote-check-ins"`
	s := newSchool(t)
	s.setClock(monday, "09:50")
	wantNone(t, s.page(adminID, "/admin"), question)
	out := school{s.outside(forMembers)}
	wantParts(t, s.page(adminID, "/admin"), question)
	wantParts(t, s.page(adminID, fromHomePath), `value="anywhere" checked`)
	out.must(aniID, "POST /checkins", arrive)

	s.form(adminID, fromHomePath, "way=tunnel&members=on&check_ins=nowhere", http.StatusBadRequest)
	s.form(adminID, fromHomePath, "way=tunnel&members=on&check_ins=anywhere", http.StatusSeeOther)
	wantNone(t, s.page(adminID, "/admin"), question)
	out.must(budiID, "POST /checkins", arrive)

	s.form(adminID, fromHomePath, "way=closed&members=on&check_ins=anywhere", http.StatusSeeOther)
	wantParts(t, s.page(adminID, fromHomePath), `value="at_school" checked`)
	s.form(adminID, fromHomePath, "way=tunnel&members=on", http.StatusSeeOther)
	s.want(out.send(citraID, "POST /checkins", arrive), http.StatusForbidden, "unproven_place")
}

func TestRemotePupilIsMarkedUntilSheIsSeen(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.must(adminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-01"}`)
	s.assignDuty("front_desk")
	out := school{s.outside(forMembers)}
	out.must(aniID, "POST /checkins", arrive)
	s.checkInAt("09:00", budiID, "in")
	s.checkInAt("09:00", citraID, "in")
	s.setClock(monday, "09:10")
	out.must(citraID, "POST /checkins", leaves)

	const mark = "<mark>over the internet</mark>"
	for _, path := range []string{"/", rollOfClass, "/groups/1"} {
		wantParts(t, s.page(teacherID, path), mark)
	}
	wantParts(t, s.page(teacherID, "/"), `id="person-1-3"`, `href="/doubts"`)
	wantParts(t, s.page(teacherID, "/doubts"), `id="remote-3"`, `id="remote-5"`)
	s.wantWords(teacherID, "/desk/inside", "Ani Checked in at 09:00, over the internet",
		"May still be at school (1)", "Citra X-1 Checked out at 09:10, over the internet")
	wantParts(t, s.page(teacherID, "/desk?q=Ani"), `action="/people/3/check-in"`)
	page := mother.open("/family/3", http.StatusOK, "Checked in at 09:00, over the internet", "Not seen at school yet")
	wantNone(t, page, texttest.Phrase(t, "family.in", "Arrived at"))

	// An API client that names only other pupils does not mark her absent.
	s.must(teacherID, "POST /roll-calls", fmt.Sprintf(`{"group_id":1,"date":%q,"marks":[]}`, monday))
	wantNone(t, string(s.must(teacherID, "GET /days?user_id=3", "").body), "not_in_class")

	form := s.openRoll(teacherID, rollOfClass)
	form.wantAnswers("away ticked away")
	form.set(aniID, "present").sure().save()
	s.openRoll(teacherID, rollOfClass).wantAnswers("ticked ticked away")
	wantNone(t, s.page(teacherID, "/"), `id="person-1-3"`)
	wantNone(t, wordsOf(s.page(teacherID, "/desk/inside")), "09:00, over the internet")
	wantNone(t, mother.open("/family/3", http.StatusOK, "over the internet"),
		texttest.Phrase(t, "family.not_seen", "Not seen"))
}

func TestRemoteCheckInOverrulesNoTeacher(t *testing.T) {
	t.Parallel()
	// A form that was saved before the check-ins has the result that it would have had if it had been sent at once.
	for hasWaited, want := range map[bool]string{false: "sick away ticked", true: "away away ticked"} {
		s := newRollSchool(t)
		out := school{s.outside(forMembers)}
		form := s.openRoll(teacherID, rollOfClass).set(aniID, "sick").set(citraID, "sick")
		if hasWaited {
			form = form.takenAt("07:20")
		}
		s.setClock(monday, "07:22")
		for _, pupil := range []int{aniID, budiID, citraID} {
			out.must(pupil, "POST /checkins", arrive)
		}
		s.checkInAt("07:40", citraID, "in")
		form.sure().save()
		s.openRoll(teacherID, rollOfClass).wantAnswers(want)

		// Budi's row was not touched. It stores an observation that he is absent, and no correction, so he can still
		// come.
		wantNone(t, string(s.must(teacherID, "GET /days?user_id=4", "").body), "corrected")
	}
}

func TestAllPresentTicksARemotePupil(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	school{s.outside(forMembers)}.must(aniID, "POST /checkins", arrive)
	wantParts(t, s.page(teacherID, rollOfClass), `data-unknown data-remote id="seat-3"`)

	form := s.openRoll(teacherID, rollOfClass)
	form.wantAnswers("away absent absent")
	form.all().wantAnswers("ticked ticked ticked")
}

func TestRollCallOfLevel15HasFoundARemotePupil(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	out := school{s.outside(forMembers)}
	out.must(aniID, "POST /checkins", arrive)
	out.must(budiID, "POST /checkins", arrive)
	s.setClock(monday, "07:25")
	call := attendance.RollCall{GroupID: 1, Day: mustDay(t, monday), Session: 1, Missing: []uint64{budiID}}
	s.node.setUp(t, attendance.PutFact{Content: call})
	s.setClock(monday, "07:30")
	out.must(citraID, "POST /checkins", arrive)

	for range 2 {
		form := s.openRoll(teacherID, rollOfClass)
		form.wantAnswers("ticked away away")
		form.sure().save()
	}
	wantNone(t, string(s.must(teacherID, "GET /days?user_id=3", "").body), "not_in_class")
}

func TestTunnelThatWasStoredWithoutAChoiceAsksAboutCheckIns(t *testing.T) {
	t.Parallel()
	const question, choice = `id="remote-check-ins"`, `name="check_ins"`
	s := newSchool(t)
	ofRelease040, err := home.Item.Put(home.Settings{IsOpen: true, AdmitsMembers: true})
	if err != nil {
		t.Fatal(err)
	}
	s.node.setUp(t, ofRelease040)

	wantParts(t, s.page(adminID, "/admin"), question)
	wantParts(t, s.page(adminID, fromHomePath), choice+` value="anywhere" checked`)
}

func TestLessonDoesNotMarkARemotePupilPresent(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	school{s.outside(forMembers)}.must(budiID, "POST /checkins", arrive)
	s.setClock(monday, "09:10")

	page := s.page(teacherID, "/lessons/new?group_id=1")
	wantParts(t, page, `name="pick.4" value="on">`, `name="pick.3" value="on" checked>`, "<mark>over the internet")
}

func TestRemoteCheckInMarksNoRowOfAnOpenLessonPresent(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	form := s.openLesson(teacherID, "/lessons/new?group_id=1").with("subject=Matematika&title=Matematika&anyway=on")
	s.setClock(monday, "09:05")
	school{s.outside(forMembers)}.must(budiID, "POST /checkins", arrive)
	s.setClock(monday, "09:10")
	form.answer(budiID, "sick").saved()
	wantParts(t, string(s.must(teacherID, "GET /lessons", "").body), `"missing":[4]`)
	wantParts(t, string(s.must(teacherID, "GET /notes?user_id=4", "").body), `"code":"sick"`)
}

func TestTimesheetMarksEachRemoteCheckIn(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /groups", `{"name":"Guru","kind":"department","members":[2]}`)
	out := school{s.outside(forMembers)}
	s.checkInAt("06:50", teacherID, "in")
	const file = "GET /timesheets?user_id=2&format=csv&lang=en"
	before, _, _ := strings.Cut(string(s.must(adminID, file, "").body), "\r\n")

	s.setClock(monday, "14:30")
	out.must(teacherID, "POST /checkins", leaves)
	s.wantWords(adminID, "/timesheets?user_id=2", "14:30 over the internet", "1 from outside")
	s.wantWords(adminID, "/timesheets", "From outside", "over the internet without evidence")
	wantParts(t, string(s.must(adminID, file, "").body), before+",From outside\r\n", "14:30 over the internet")
	wantParts(t, string(s.must(adminID, "GET /timesheets?user_id=2", "").body), `"why":"remote"`, `"remote":1`)
	wantParts(t, s.page(adminID, "/doubts"), `id="remote-2"`)
}

func TestPagesShowWhenAPupilWasSentHome(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.assignDuty("front_desk")
	s.checkInAt("09:00", aniID, "in")
	s.setClock(monday, "10:15")
	s.form(teacherID, "/people/3/sent-home", "first="+monday+"&back=/desk", http.StatusSeeOther)
	mother.open("/family/3", http.StatusOK, "Sent home ill at 10:15")
	wantParts(t, s.page(teacherID, "/desk"), "wa.me/", "dipulangkan%20karena%20sakit", "pukul%2010.15")

	const untold, day = "The parents have not been told", "/people/3/days/" + monday
	wantNone(t, s.page(teacherID, "/desk")+s.page(teacherID, day), untold)
	now := attendance.MillisOf(s.clock.Now())
	key := attendance.NoticeKey{
		UserID: aniID, Day: mustDay(t, monday), Session: 1, Phone: anisPhone,
		Topic: attendance.SentHomeTopic, Number: 1,
	}
	s.node.setUp(t, attendance.PutFact{Content: attendance.Notice{
		NoticeKey: key, State: attendance.NoticeFailed, Fault: "other", Due: now, Expires: now + attendance.HourMillis,
	}})
	s.wantWords(teacherID, "/desk", untold)
	s.wantWords(teacherID, day, untold)

	fix := fmt.Sprintf(`{"user_id":3,"date":%q,"code":"present","reason":"stayed"}`, monday)
	s.must(teacherID, "POST /corrections", fix)
	wantNone(t, mother.open("/family/3", http.StatusOK), texttest.Phrase(t, "family.sent_home", "Sent home"))
	wantNone(t, s.page(teacherID, day), untold)
	wantNone(t, s.page(teacherID, "/desk?q=Ani"), "dipulangkan%20karena")
}

func TestJournalMarksALessonDuringItsTeachersLeave(t *testing.T) {
	t.Parallel()
	const remark = "during the teacher's leave"
	s := newLessonSchool(t)
	s.want(s.teach(`"present":[3]`), http.StatusCreated, "")
	journal := fmt.Sprint("/teaching/journal?teacher_id=", subjectTeacherID)
	wantNone(t, wordsOf(s.page(adminID, journal)), remark)

	note := fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick","state":"approved"}`, subjectTeacherID, monday)
	s.must(adminID, "POST /notes", note)
	s.wantWords(adminID, journal, remark)
}
