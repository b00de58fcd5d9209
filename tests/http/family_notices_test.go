package http_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// addNotice stores a notice about an absence, as the leader does. Node 2 leads and does not answer, so one that waits
// is held.
func (s school) addNotice(date string, pupil uint64, state attendance.NoticeState, fault string) {
	s.t.Helper()
	day, err := attendance.ParseDay(date)
	if err != nil {
		s.t.Fatal(err)
	}
	key := attendance.NoticeKey{UserID: pupil, Day: day, Session: 1, About: attendance.Absent, Phone: "6281234567890"}
	s.node.setUp(s.t, attendance.PutFact{Content: attendance.Notice{
		NoticeKey: key, GroupID: uint64(groupOf[int(pupil)]), Code: key.About, State: state, Fault: fault,
		Due: attendance.MillisOf(s.clock.Now()), Expires: attendance.MillisOf(day.Time()) + 7*3_600_000,
	}})
}

func (s school) wantNotices(who int, query string, want ...string) {
	s.t.Helper()
	r := s.must(who, "GET /notices"+query, "")
	var got []string
	for _, item := range r.doc["items"].([]any) {
		n := object(item)
		got = append(got, fmt.Sprint(n["id"], " ", n["name"], " ", n["state"]))
	}
	if !slices.Equal(got, want) || strings.Contains(string(r.body), "7890") {
		s.t.Errorf("%s has %s, want %q", query, r.body, want)
	}
}

func TestFrontDeskSendsAndDiscardsNotices(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "08:05")
	s.addNotice(monday, aniID, attendance.NoticeWaiting, "")
	s.addNotice(monday, budiID, attendance.NoticeFailed, "number")
	s.addNotice(monday, citraID, attendance.NoticeWaiting, "")
	s.wantNotices(teacherID, "", "1 Ani held", "2 Budi failed")
	s.want(s.send(teacherID, "POST /notices/send", `{"ids":[1,3]}`), http.StatusForbidden, "forbidden")

	s.assignDuty("front_desk")
	s.wantNotices(teacherID, "", "1 Ani held", "2 Budi failed", "3 Citra held")
	s.wantNotices(teacherID, "?state=held&type=absent&group_id=2", "3 Citra held")
	s.wantNotices(teacherID, "?limit=1&cursor=1&date="+monday, "2 Budi failed")
	s.want(s.send(teacherID, "GET /notices?state=lost", ""), http.StatusBadRequest, "invalid_query")
	s.wantRows(teacherID, "/desk/messages",
		"class-0: All classes · 2 messages The servers cannot confirm yet that every check-in is in. "+
			"Send all Discard all",
		"class-1: X-1 · 1 message Ani Send Discard", "class-2: X-2 · 1 message Citra Send Discard",
		"notice-2: Budi X-1 · Absence Not sent")

	s.want(s.send(teacherID, "POST /notices/send", `{"ids":[1,9]}`), http.StatusNotFound, "not_found")
	s.want(s.send(teacherID, "POST /notices/send", `{"ids":[]}`), http.StatusBadRequest, "invalid_body")
	for _, want := range []string{"2", "0"} {
		r := s.must(teacherID, "POST /notices/send", `{"ids":[1,2]}`, "Idempotency-Key", key1)
		if fmt.Sprint(r.doc["changed"]) != want {
			t.Errorf("%s, want %s", r.body, want)
		}
	}
	s.wantNotices(teacherID, "", "1 Ani waiting", "2 Budi held", "3 Citra held")
	s.form(teacherID, "/desk/messages/discard", "ids=3", http.StatusSeeOther)
	s.must(teacherID, "POST /notices/discard", `{"ids":[2,3]}`)
	s.wantNotices(teacherID, "", "1 Ani waiting", "2 Budi discarded", "3 Citra discarded")
	if got := strings.Join(s.audit(), "\n"); strings.Count(got, "notices.released") != 1 ||
		strings.Count(got, "notices.discarded") != 2 {
		t.Errorf("the audit trail has %s", got)
	}

	s.setClock(tuesday, "07:00")
	s.must(adminID, "POST /duties", fmt.Sprintf(`{"user_id":2,"kind":"front_desk","first":%q}`, tuesday))
	s.wantNotices(teacherID, "?date="+monday)
	s.want(s.send(teacherID, "POST /notices/discard", `{"ids":[1]}`), http.StatusForbidden, "forbidden")
	s.wantNotices(adminID, "?user_id=3&date="+monday, "1 Ani expired")
}

func TestFrontDeskSeesAGatewayThatFails(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "08:05")
	s.addNotice(monday, aniID, attendance.NoticeSending, "quota")
	const want = "1 message is waiting for the gateway. The gateway's quota or plan has run out."
	wantParts(t, wordsOf(s.page(adminID, "/desk/board")), want)
	s.addNotice(monday, budiID, attendance.NoticeSent, "")
	wantAbsent(t, s.page(adminID, "/desk/board"), texttest.Phrase(t, "gatewayfault.quota", "quota"))
}

// hasSign reports whether this node tells the leader of a sign of a device.
func (w *world) hasSign(sign string, device uint64) bool {
	w.t.Helper()
	answer, _ := w.node.answerers.Load("notices.gates")
	raw, err := answer.(cluster.Answerer)(w.t.Context(), nil)
	var all map[string]json.RawMessage
	var times activity.Heard
	if err := errors.Join(err, json.Unmarshal(raw, &all), json.Unmarshal(all[sign], &times)); err != nil {
		w.t.Fatal(err)
	}
	return times[device] != 0
}

func TestOldLinesOfAMachineAreABacklogEvenIfKnown(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.setClock(monday, "07:00")
	w.touch(monday, "07:00", "13")
	w.upload()
	if w.hasSign("Backlog", 2) || !w.hasSign("Fresh", 2) {
		t.Error("a line of this moment counts as old")
	}

	w.setClock(monday, "07:01")
	again := machinetest.Machine{URL: w.Machine.URL, Serial: serial, Wall: w.Wall}
	again.Touch("13")
	if err := again.Upload(t.Context()); err != nil || !w.hasSign("Backlog", 2) {
		t.Errorf("a repeated line is not a backlog: %v", err)
	}
}

func TestRetractionWhoseAttendanceCodeIsAbsentAgainAsksForACall(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "08:30")
	s.letGateWork()
	s.addGuardian(aniID, anisPhone)
	s.addNotice(monday, aniID, attendance.NoticeSent, "")
	day, _ := attendance.ParseDay(monday)
	key := attendance.NoticeKey{UserID: aniID, Day: day, Session: 1, About: attendance.Absent, Phone: anisPhone}
	s.node.setUp(t, attendance.PutFact{Content: attendance.Notice{
		NoticeKey: key.Retraction(), GroupID: 1, Code: attendance.Present, State: attendance.NoticeSent,
	}})
	const call = "The absence message was retracted, but the status is absent again. " +
		"No message follows, so call the parents."
	wantParts(t, wordsOf(s.page(adminID, "/desk/messages")), call)
	wantParts(t, wordsOf(s.page(adminID, "/desk")), call)
	wantParts(t, wordsOf(s.page(teacherID, "/groups/1")), "1 family has not been told",
		"Parents not told · wrongly retracted")
	s.must(adminID, "POST /corrections", fmt.Sprintf(`{"user_id":3,"date":%q,"code":"sick","reason":"seen"}`, monday))
	wantAbsent(t, s.page(adminID, "/desk/messages"), call)
}
