package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

const wrongRollCall = `{"group_id":1,"date":"2026-11-23","all_present":true,"marks":[{"user_id":3,"code":"sick"}]}`

func TestRollCallIsUndoneThroughTheAPI(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "09:00")
	path := fmt.Sprintf("/events/%v/undo", s.must(teacherID, "POST /roll-calls", wrongRollCall).at("seq"))
	wantParts(t, string(s.must(teacherID, "GET "+path+"?consistency=strong&min_index=1&max_stale_ms=9000", "").body),
		`"kind":"roll_call","principal":"user:2"`, `"undone":false`, `{"what":"note","user_id":3,"stays":false}`)
	s.wantDayMarks(aniID, monday, "sick")

	done := s.must(teacherID, "POST "+path, `{"reason":"wrong day"}`, "Idempotency-Key", key1)
	wantParts(t, string(done.body), `"undone":true`, `{"what":"roll_call","group_id":1,"stays":false}`)
	s.wantDayMarks(aniID, monday, "unknown")
	wantParts(t, string(s.must(teacherID, "POST "+path, "").body), `"undone":true,"changes":[]`)
	s.want(s.send(adminID, "POST /events/1/undo", ""), http.StatusNotFound, "not_found")
}

func TestDeletingARollCallUndoesIt(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "09:00")
	s.must(teacherID, "POST /roll-calls", wrongRollCall)
	s.must(teacherID, "DELETE /roll-calls/1", "", "Idempotency-Key", key1)
	s.wantDayMarks(aniID, monday, "unknown")
	s.wantDayMarks(budiID, monday, "unknown")

	retry := s.must(teacherID, "DELETE /roll-calls/1", "", "Idempotency-Key", key1)
	if retry.Header.Get("Idempotency-Replayed") != "true" {
		t.Error("the retry is not marked as replayed")
	}
	s.want(s.send(teacherID, "DELETE /roll-calls/1", ""), http.StatusNotFound, "not_found")
}

func TestUndoPageAsksOnlyAboutManyPeople(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "09:00")
	call := fmt.Sprint("/undo/", s.must(teacherID, "POST /roll-calls", wrongRollCall).at("seq"))
	const sick = `{"user_id":4,"first":"2026-11-24","code":"sick"}`
	note := fmt.Sprint("/undo/", s.must(teacherID, "POST /notes", sick).at("seq"))
	wantParts(t, s.page(adminID, "/admin/audit"), `action="`+call+`"`, `action="`+note+`"`)

	s.wantDone(s.form(teacherID, note, "return=/groups/1", http.StatusSeeOther), "/groups/1", "undone")
	s.wantDayMarks(budiID, tuesday, "unknown")

	const back = "return=%2Fgroups%2F1%2Froll-call%3Fdate%3D2026-11-23"
	asked := s.form(teacherID, call, back, http.StatusOK)
	wantParts(t, string(asked.body), `name="return" value="/groups/1/roll-call?date=2026-11-23"`)
	s.wantWords(teacherID, call, "The roll counts as not taken.", "The leave of 1 person is as before.")
	s.wantDayMarks(aniID, monday, "sick")

	confirmed := s.form(teacherID, call, back+"&confirmed=true", http.StatusSeeOther)
	wantParts(t, confirmed.Header.Get("Location"), "/groups/1/roll-call?date=2026-11-23&did=undone")
	s.wantDayMarks(aniID, monday, "unknown")
	s.wantWords(teacherID, call, "This is already undone.")
	s.wantWords(adminID, "/admin/audit", "undid a roll call", "undid an entry")
}

// rotateClasses moves each class of a school from newBulkSchool to the next one, as one import. It returns a seq of
// that act.
func rotateClasses(s school, name string) (seq uint64) {
	s.t.Helper()
	for class := range uint64(bulkClasses) {
		join := attendance.Join{GroupID: 3 + (class+1)%bulkClasses, DayRange: (firstOfNovember + 2).Onwards()}
		for i := range uint64(bulkClassSize) {
			join.Users = append(join.Users, firstPupil+class*bulkClassSize+i)
		}
		command := attendance.Command{
			Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: adminID}, Node: "n1",
			Key: fmt.Sprint(name, class), Act: attendance.NameAct(attendance.ImportAct, name), Body: join,
		}
		result, err := s.node.Propose(s.t.Context(), cluster.Request{Command: command, ReceivedAt: s.clock.Now()})
		if err != nil || result.Outcome.Status == attendance.RejectedStatus {
			s.t.Fatalf("class %d: %v, %s", class, err, result.Outcome.Reason)
		}
		seq = result.Outcome.Seq
	}
	return seq
}

func TestLargeUndoRunsAsAJob(t *testing.T) {
	t.Parallel()
	s := newBulkSchool(t)
	page := fmt.Sprint("/undo/", rotateClasses(s, "first"))
	s.wantWords(adminID, page, "1,100 return to their classes.", "Undo 1,100 changes")
	job := runBulk(t, s, adminID, page, "confirmed=true")
	s.wantDone(s.get(adminID, job), page, "undone")

	path := fmt.Sprintf("/events/%d/undo", rotateClasses(s, "second"))
	started := s.send(adminID, "POST "+path, "")
	s.want(started, http.StatusAccepted, "")
	wantParts(t, string(s.must(adminID, "GET "+path, "").body), `"undone":false`)
	if err := s.config.Jobs.(*fakeJobs).work(t.Context()); err != nil {
		t.Fatal(err)
	}
	wantParts(t, string(s.get(adminID, started.Header.Get("Location")+"/result").body), `"undone":true`)
}
