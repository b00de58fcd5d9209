package checkins_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

var onlyAtSchool = home.Settings{
	IsOpen: true, Address: world.PublicOrigin, AdmitsMembers: true, CheckIns: home.AtSchool,
}

func TestCheckInFromOutsideNeedsProof(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "09:50")
	out := world.School{World: s.Outside(onlyAtSchool)}
	out.WantWords(world.AniID, "/check-in", "can check in only at school. On the school's Wi-Fi")
	world.WantNone(t, s.Page(world.AniID, "/check-in"), "needs-proof")
	world.WantParts(t, out.Page(world.TeacherID, "/agenda/own"), `href="/check-in"`)

	s.Must(world.AdminID, "POST /places", `{"name":"Sekolah","latitude":-6.2,"longitude":106.8,"radius_m":100}`)
	_, scan := s.GateScreen()
	out.WantWords(world.AniID, "/check-in", "scan its code", "until your location is found")
	at := func(latitude string, accuracy int) string {
		return fmt.Sprintf(`{"type":"in","latitude":%s,"longitude":106.8,"accuracy_m":%d}`, latitude, accuracy)
	}
	claim := fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, world.Local(world.Monday, "09:40"))
	for _, body := range []string{world.Arrive, world.Leaves, claim, at("-6.3", 10), at("-6.2", 900)} {
		s.Want(out.Send(world.AniID, "POST /checkins", body), http.StatusForbidden, "unproven_place")
	}
	s.Want(out.Send(world.TeacherID, "POST /checkins", `{"type":"in","user_id":3}`), http.StatusForbidden,
		"unproven_place")
	refusal := out.Form(world.AniID, "/check-in", "type=in&key="+uuid.NewString(), http.StatusForbidden)
	world.WantParts(t, string(refusal.Bytes), "Tidak ada yang dicatat")
	world.WantNone(t, string(s.Must(world.AdminID, "GET /attendances", "").Bytes), `"user_id"`)

	out.Must(world.AniID, "POST /checkins", at("-6.2", 10))
	scanned := world.NewPhone(t)(scan())
	out.Must(world.BudiID, "POST /checkins", world.Arrive, scanned...)
	s.Must(world.CitraID, "POST /checkins", world.Arrive)

	// The retry of a check-in gets its decision, although the code has expired.
	s.SetClock(world.Monday, "09:58")
	s.Want(out.Send(world.BudiID, "POST /checkins", world.Arrive, scanned...), http.StatusCreated, "")
	s.Want(out.Send(world.AniID, "POST /checkins", world.Arrive, scanned...), http.StatusForbidden, "unproven_place")
}

func TestSchoolThatWasOpenIsAskedAboutCheckIns(t *testing.T) {
	t.Parallel()
	const question = `id="remote-check-ins"`
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "09:50")
	world.WantNone(t, s.Page(world.AdminID, "/admin"), question)
	out := world.School{World: s.Outside(world.ForMembers)}
	world.WantParts(t, s.Page(world.AdminID, "/admin"), question)
	world.WantParts(t, s.Page(world.AdminID, world.FromHomePath), `value="anywhere" checked`)
	out.Must(world.AniID, "POST /checkins", world.Arrive)

	s.Form(world.AdminID, world.FromHomePath, "way=tunnel&members=on&check_ins=nowhere", http.StatusBadRequest)
	s.Form(world.AdminID, world.FromHomePath, "way=tunnel&members=on&check_ins=anywhere", http.StatusSeeOther)
	world.WantNone(t, s.Page(world.AdminID, "/admin"), question)
	out.Must(world.BudiID, "POST /checkins", world.Arrive)

	s.Form(world.AdminID, world.FromHomePath, "way=closed&members=on&check_ins=anywhere", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, world.FromHomePath), `value="at_school" checked`)
	s.Form(world.AdminID, world.FromHomePath, "way=tunnel&members=on", http.StatusSeeOther)
	s.Want(out.Send(world.CitraID, "POST /checkins", world.Arrive), http.StatusForbidden, "unproven_place")
}

func TestRemotePupilIsMarkedUntilSheIsSeen(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-01"}`)
	s.AssignDuty("front_desk")
	out := world.School{World: s.Outside(world.ForMembers)}
	out.Must(world.AniID, "POST /checkins", world.Arrive)
	s.CheckInAt("09:00", world.BudiID, "in")
	s.CheckInAt("09:00", world.CitraID, "in")
	s.SetClock(world.Monday, "09:10")
	out.Must(world.CitraID, "POST /checkins", world.Leaves)

	const mark = "<mark>over the internet</mark>"
	for _, path := range []string{"/", world.RollOfClass, "/groups/1"} {
		world.WantParts(t, s.Page(world.TeacherID, path), mark)
	}
	world.WantParts(t, s.Page(world.TeacherID, "/"), `id="person-1-3"`, `href="/doubts"`)
	world.WantParts(t, s.Page(world.TeacherID, "/doubts"), `id="remote-3"`, `id="remote-5"`)
	s.WantWords(world.TeacherID, "/desk/inside", "Ani Checked in at 09:00, over the internet",
		"May still be at school (1)", "Citra X-1 Checked out at 09:10, over the internet")
	world.WantParts(t, s.Page(world.TeacherID, "/desk?q=Ani"), `action="/people/3/check-in"`)
	page := mother.Open("/family/3", http.StatusOK, "Checked in at 09:00, over the internet", "Not seen at school yet")
	world.WantNone(t, page, texttest.Phrase(t, "family.in", "Arrived at"))

	// An API client that names only other pupils does not mark her absent.
	s.Must(world.TeacherID, "POST /roll-calls", fmt.Sprintf(`{"group_id":1,"date":%q,"marks":[]}`, world.Monday))
	world.WantNone(t, string(s.Must(world.TeacherID, "GET /days?user_id=3", "").Bytes), "not_in_class")

	form := s.OpenRoll(world.TeacherID, world.RollOfClass)
	form.WantAnswers("away ticked away")
	form.Set(world.AniID, "present").Sure().Save()
	s.OpenRoll(world.TeacherID, world.RollOfClass).WantAnswers("ticked ticked away")
	world.WantNone(t, s.Page(world.TeacherID, "/"), `id="person-1-3"`)
	world.WantNone(t, world.WordsOf(s.Page(world.TeacherID, "/desk/inside")), "09:00, over the internet")
	world.WantNone(t, mother.Open("/family/3", http.StatusOK, "over the internet"),
		texttest.Phrase(t, "family.not_seen", "Not seen"))
}

func TestRemoteCheckInOverrulesNoTeacher(t *testing.T) {
	t.Parallel()
	// A form that was saved before the check-ins has the result that it would have had if it had been sent at once.
	for hasWaited, want := range map[bool]string{false: "sick away ticked", true: "away away ticked"} {
		s := world.NewRollSchool(t)
		out := world.School{World: s.Outside(world.ForMembers)}
		form := s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.AniID, "sick").Set(world.CitraID, "sick")
		if hasWaited {
			form = form.TakenAt("07:20")
		}
		s.SetClock(world.Monday, "07:22")
		for _, pupil := range []int{world.AniID, world.BudiID, world.CitraID} {
			out.Must(pupil, "POST /checkins", world.Arrive)
		}
		s.CheckInAt("07:40", world.CitraID, "in")
		form.Sure().Save()
		s.OpenRoll(world.TeacherID, world.RollOfClass).WantAnswers(want)

		// Budi's row was not touched. It stores an observation that he is absent, and no correction, so he can still
		// come.
		world.WantNone(t, string(s.Must(world.TeacherID, "GET /days?user_id=4", "").Bytes), "corrected")
	}
}

func TestAllPresentTicksARemotePupil(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	world.School{World: s.Outside(world.ForMembers)}.Must(world.AniID, "POST /checkins", world.Arrive)
	world.WantParts(t, s.Page(world.TeacherID, world.RollOfClass), `data-unknown data-remote id="seat-3"`)

	form := s.OpenRoll(world.TeacherID, world.RollOfClass)
	form.WantAnswers("away absent absent")
	form.All().WantAnswers("ticked ticked ticked")
}

func TestRollCallOfLevel15HasFoundARemotePupil(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	out := world.School{World: s.Outside(world.ForMembers)}
	out.Must(world.AniID, "POST /checkins", world.Arrive)
	out.Must(world.BudiID, "POST /checkins", world.Arrive)
	s.SetClock(world.Monday, "07:25")
	call := attendance.RollCall{
		GroupID: 1, Day: world.MustDay(t, world.Monday), Session: 1, Missing: []uint64{world.BudiID},
	}
	s.Node.SetUp(t, attendance.PutFact{Content: call})
	s.SetClock(world.Monday, "07:30")
	out.Must(world.CitraID, "POST /checkins", world.Arrive)

	for range 2 {
		form := s.OpenRoll(world.TeacherID, world.RollOfClass)
		form.WantAnswers("ticked away away")
		form.Sure().Save()
	}
	world.WantNone(t, string(s.Must(world.TeacherID, "GET /days?user_id=3", "").Bytes), "not_in_class")
}

func TestTunnelThatWasStoredWithoutAChoiceAsksAboutCheckIns(t *testing.T) {
	t.Parallel()
	const question, choice = `id="remote-check-ins"`, `name="check_ins"`
	s := world.NewSchool(t)
	ofRelease040, err := home.Item.Put(home.Settings{IsOpen: true, AdmitsMembers: true})
	if err != nil {
		t.Fatal(err)
	}
	s.Node.SetUp(t, ofRelease040)

	world.WantParts(t, s.Page(world.AdminID, "/admin"), question)
	world.WantParts(t, s.Page(world.AdminID, world.FromHomePath), choice+` value="anywhere" checked`)
}

func TestLessonDoesNotMarkARemotePupilPresent(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	world.School{World: s.Outside(world.ForMembers)}.Must(world.BudiID, "POST /checkins", world.Arrive)
	s.SetClock(world.Monday, "09:10")

	page := s.Page(world.TeacherID, "/lessons/new?group_id=1")
	world.WantParts(t, page, `name="pick.4" value="on">`, `name="pick.3" value="on" checked>`,
		"<mark>over the internet")
}

func TestRemoteCheckInMarksNoRowOfAnOpenLessonPresent(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	form := s.OpenLesson(world.TeacherID, "/lessons/new?group_id=1").
		With("subject=Matematika&title=Matematika&anyway=on")
	s.SetClock(world.Monday, "09:05")
	world.School{World: s.Outside(world.ForMembers)}.Must(world.BudiID, "POST /checkins", world.Arrive)
	s.SetClock(world.Monday, "09:10")
	form.Answer(world.BudiID, "sick").Saved()
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /lessons", "").Bytes), `"missing":[4]`)
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /notes?user_id=4", "").Bytes), `"code":"sick"`)
}

func TestTimesheetMarksEachRemoteCheckIn(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /groups", `{"name":"Guru","kind":"department","members":[2]}`)
	out := world.School{World: s.Outside(world.ForMembers)}
	s.CheckInAt("06:50", world.TeacherID, "in")
	const file = "GET /timesheets?user_id=2&format=csv&lang=en"
	before, _, _ := strings.Cut(string(s.Must(world.AdminID, file, "").Bytes), "\r\n")

	s.SetClock(world.Monday, "14:30")
	out.Must(world.TeacherID, "POST /checkins", world.Leaves)
	s.WantWords(world.AdminID, "/timesheets?user_id=2", "14:30 over the internet", "1 from outside")
	s.WantWords(world.AdminID, "/timesheets", "From outside", "over the internet without evidence")
	world.WantParts(t, string(s.Must(world.AdminID, file, "").Bytes), before+",From outside\r\n",
		"14:30 over the internet")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /timesheets?user_id=2", "").Bytes), `"why":"remote"`,
		`"remote":1`)
	world.WantParts(t, s.Page(world.AdminID, "/doubts"), `id="remote-2"`)
}

func TestPagesShowWhenAPupilWasSentHome(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.AssignDuty("front_desk")
	s.CheckInAt("09:00", world.AniID, "in")
	s.SetClock(world.Monday, "10:15")
	s.Form(world.TeacherID, "/people/3/sent-home", "first="+world.Monday+"&back=/desk", http.StatusSeeOther)
	mother.Open("/family/3", http.StatusOK, "Sent home ill at 10:15")
	world.WantParts(t, s.Page(world.TeacherID, "/desk"), "wa.me/", "dipulangkan%20karena%20sakit", "pukul%2010.15")

	const untold, day = "The parents have not been told", "/people/3/days/" + world.Monday
	world.WantNone(t, s.Page(world.TeacherID, "/desk")+s.Page(world.TeacherID, day), untold)
	now := attendance.MillisOf(s.Clock.Now())
	key := attendance.NoticeKey{
		UserID: world.AniID, Day: world.MustDay(t, world.Monday), Session: 1, Phone: world.AnisPhone,
		Topic: attendance.SentHomeTopic, Number: 1,
	}
	s.Node.SetUp(t, attendance.PutFact{Content: attendance.Notice{
		NoticeKey: key, State: attendance.NoticeFailed, Fault: "other", Due: now, Expires: now + attendance.HourMillis,
	}})
	s.WantWords(world.TeacherID, "/desk", untold)
	s.WantWords(world.TeacherID, day, untold)

	fix := fmt.Sprintf(`{"user_id":3,"date":%q,"code":"present","reason":"stayed"}`, world.Monday)
	s.Must(world.TeacherID, "POST /corrections", fix)
	world.WantNone(t, mother.Open("/family/3", http.StatusOK), texttest.Phrase(t, "family.sent_home", "Sent home"))
	world.WantNone(t, s.Page(world.TeacherID, day), untold)
	world.WantNone(t, s.Page(world.TeacherID, "/desk?q=Ani"), "dipulangkan%20karena")
}

func TestJournalMarksALessonDuringItsTeachersLeave(t *testing.T) {
	t.Parallel()
	const remark = "during the teacher's leave"
	s := world.NewLessonSchool(t)
	s.Want(s.Teach(`"present":[3]`), http.StatusCreated, "")
	journal := fmt.Sprint("/teaching/journal?teacher_id=", world.SubjectTeacherID)
	world.WantNone(t, world.WordsOf(s.Page(world.AdminID, journal)), remark)

	note := fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick","state":"approved"}`, world.SubjectTeacherID,
		world.Monday)
	s.Must(world.AdminID, "POST /notes", note)
	s.WantWords(world.AdminID, journal, remark)
}
