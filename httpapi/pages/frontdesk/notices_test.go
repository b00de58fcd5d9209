package frontdesk_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestFrontDeskSendsAndDiscardsNotices(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "08:05")
	s.AddNotice(world.Monday, world.AniID, attendance.NoticeWaiting, "")
	s.AddNotice(world.Monday, world.BudiID, attendance.NoticeFailed, "number")
	s.AddNotice(world.Monday, world.CitraID, attendance.NoticeWaiting, "")
	s.WantNotices(world.TeacherID, "", "1 Ani held", "2 Budi failed")
	s.Want(s.Send(world.TeacherID, "POST /notices/send", `{"ids":[1,3]}`), http.StatusForbidden, "forbidden")

	s.AssignDuty("front_desk")
	s.WantNotices(world.TeacherID, "", "1 Ani held", "2 Budi failed", "3 Citra held")
	s.WantNotices(world.TeacherID, "?state=held&type=absent&group_id=2", "3 Citra held")
	s.WantNotices(world.TeacherID, "?limit=1&cursor=1&date="+world.Monday, "2 Budi failed")
	s.Want(s.Send(world.TeacherID, "GET /notices?state=lost", ""), http.StatusBadRequest, "invalid_query")
	s.WantRows(world.TeacherID, "/desk/messages",
		"class-0: All classes · 2 messages The servers cannot confirm yet that every check-in is in. "+
			"Send all Discard all",
		"class-1: X-1 · 1 message Ani Send Discard", "class-2: X-2 · 1 message Citra Send Discard",
		"notice-2: Budi X-1 · Absence Not sent")

	s.Want(s.Send(world.TeacherID, "POST /notices/send", `{"ids":[1,9]}`), http.StatusNotFound, "not_found")
	s.Want(s.Send(world.TeacherID, "POST /notices/send", `{"ids":[]}`), http.StatusBadRequest, "invalid_body")
	for _, want := range []string{"2", "0"} {
		r := s.Must(world.TeacherID, "POST /notices/send", `{"ids":[1,2]}`, "Idempotency-Key", world.Key1)
		if fmt.Sprint(r.Doc["changed"]) != want {
			t.Errorf("%s, want %s", r.Bytes, want)
		}
	}
	s.WantNotices(world.TeacherID, "", "1 Ani waiting", "2 Budi held", "3 Citra held")
	s.Form(world.TeacherID, "/desk/messages/discard", "ids=3", http.StatusSeeOther)
	s.Must(world.TeacherID, "POST /notices/discard", `{"ids":[2,3]}`)
	s.WantNotices(world.TeacherID, "", "1 Ani waiting", "2 Budi discarded", "3 Citra discarded")
	if got := strings.Join(s.Audit(), "\n"); strings.Count(got, "notices.released") != 1 ||
		strings.Count(got, "notices.discarded") != 2 {
		t.Errorf("the audit trail has %s", got)
	}

	s.SetClock(world.Tuesday, "07:00")
	s.Must(world.AdminID, "POST /duties", fmt.Sprintf(`{"user_id":2,"kind":"front_desk","first":%q}`, world.Tuesday))
	s.WantNotices(world.TeacherID, "?date="+world.Monday)
	s.Want(s.Send(world.TeacherID, "POST /notices/discard", `{"ids":[1]}`), http.StatusForbidden, "forbidden")
	s.WantNotices(world.AdminID, "?user_id=3&date="+world.Monday, "1 Ani expired")
}

func TestFrontDeskSeesAGatewayThatFails(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "08:05")
	s.AddNotice(world.Monday, world.AniID, attendance.NoticeSending, "quota")
	const want = "1 message is waiting for the gateway. The gateway's quota or plan has run out."
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/desk/board")), want)
	s.AddNotice(world.Monday, world.BudiID, attendance.NoticeSent, "")
	world.WantAbsent(t, s.Page(world.AdminID, "/desk/board"), texttest.Phrase(t, "gatewayfault.quota", "quota"))
}

// hasSign reports whether this node tells the leader of a sign of a device.
func hasSign(w *world.World, sign string, device uint64) bool {
	w.T.Helper()
	answer, _ := w.Node.Answerers.Load("notices.gates")
	raw, err := answer.(cluster.Answerer)(w.T.Context(), nil)
	var all map[string]json.RawMessage
	var times activity.Heard
	if err := errors.Join(err, json.Unmarshal(raw, &all), json.Unmarshal(all[sign], &times)); err != nil {
		w.T.Fatal(err)
	}
	return times[device] != 0
}

func TestOldLinesOfAMachineAreABacklogEvenIfKnown(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.SetClock(world.Monday, "07:00")
	w.TouchAt(world.Monday, "07:00", "13")
	w.UploadLines()
	if hasSign(w.School.World, "Backlog", 2) || !hasSign(w.School.World, "Fresh", 2) {
		t.Error("a line of this moment counts as old")
	}

	w.SetClock(world.Monday, "07:01")
	again := machinetest.Machine{URL: w.Machine.URL, Serial: world.Serial, Wall: w.Wall}
	again.Touch("13")
	if err := again.Upload(t.Context()); err != nil || !hasSign(w.School.World, "Backlog", 2) {
		t.Errorf("a repeated line is not a backlog: %v", err)
	}
}

func TestRetractionWhoseAttendanceCodeIsAbsentAgainAsksForACall(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "08:30")
	s.LetGateWork()
	s.AddGuardian(world.AniID, world.AnisPhone)
	s.AddNotice(world.Monday, world.AniID, attendance.NoticeSent, "")
	day, _ := attendance.ParseDay(world.Monday)
	key := attendance.NoticeKey{
		UserID: world.AniID, Day: day, Session: 1, About: attendance.Absent, Phone: world.AnisPhone,
	}
	s.Node.SetUp(t, attendance.PutFact{Content: attendance.Notice{
		NoticeKey: key.Retraction(), GroupID: 1, Code: attendance.Present, State: attendance.NoticeSent,
	}})
	const call = "The absence message was retracted, but the status is absent again. " +
		"No message follows, so call the parents."
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/desk/messages")), call)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/desk")), call)
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/groups/1")), "1 family has not been told",
		"Parents not told · wrongly retracted")
	s.Must(world.AdminID, "POST /corrections",
		fmt.Sprintf(`{"user_id":3,"date":%q,"code":"sick","reason":"seen"}`, world.Monday))
	world.WantAbsent(t, s.Page(world.AdminID, "/desk/messages"), call)
}

func TestPresenceAfterARetractionAsksForACall(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AddGuardian(world.AniID, world.AnisPhone)
	s.AddNotice(world.Monday, world.AniID, attendance.NoticeSent, "")
	day, _ := attendance.ParseDay(world.Monday)
	key := attendance.NoticeKey{
		UserID: world.AniID, Day: day, Session: 1, About: attendance.Absent, Phone: world.AnisPhone,
	}
	s.Node.SetUp(t, attendance.PutFact{Content: attendance.Notice{
		NoticeKey: key.Retraction(), GroupID: 1, Code: attendance.NotYet, State: attendance.NoticeSent,
	}})
	s.CheckInAt("08:30", world.AniID, "in")

	const call = "The pupil is present, but the last message said otherwise."
	s.WantWords(world.AdminID, "/desk", "Needs action", "Ani")
	s.WantWords(world.AdminID, "/desk/messages", call)
	s.Press(world.AdminID, "/desk/messages", "told")
	s.WantWords(world.AdminID, "/desk/messages", "!"+call)
}
