package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestRollCallIsUndoneThroughTheAPI(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "09:00")
	path := fmt.Sprintf("/events/%v/undo", s.Must(world.TeacherID, "POST /roll-calls", world.WrongRollCall).At("seq"))
	world.WantParts(t,
		string(s.Must(world.TeacherID, "GET "+path+"?consistency=strong&min_index=1&max_stale_ms=9000", "").Bytes),
		`"kind":"roll_call","principal":"user:2"`, `"undone":false`,
		`{"what":"note","user_id":3,"stays":false,"deletes":true}`)
	s.WantDayMarks(world.AniID, world.Monday, "sick")

	done := s.Must(world.TeacherID, "POST "+path, `{"reason":"wrong day"}`, "Idempotency-Key", world.Key1)
	world.WantParts(t, string(done.Bytes), `"undone":true`,
		`{"what":"roll_call","group_id":1,"stays":false,"deletes":true}`)
	s.WantDayMarks(world.AniID, world.Monday, "unknown")
	world.WantParts(t, string(s.Must(world.TeacherID, "POST "+path, "").Bytes), `"undone":true,"changes":[]`)
	s.Want(s.Send(world.AdminID, "POST /events/1/undo", ""), http.StatusNotFound, "not_found")
}

func TestAPIUndoesAllSavesUnlessItAsksForOne(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	const first = `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":3,"code":"present"}]}`
	s.Must(world.TeacherID, "POST /roll-calls", first)
	excuse := func() string {
		const body = `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":3,"code":"excused"}]}`
		return fmt.Sprint("/events/", s.Must(world.AdminID, "POST /roll-calls", body).At("seq"), "/undo")
	}

	one := excuse()
	s.Want(s.Send(world.AdminID, "POST "+one+"?one_save=true", ""), http.StatusBadRequest, "invalid_query")
	wantKind := func(request, body, want string) {
		t.Helper()
		if kind := s.Must(world.AdminID, request, body).At("kind"); kind != want {
			t.Errorf("%s %s has the kind %v, want %s", request, body, kind, want)
		}
	}
	wantKind("GET "+one+"?one_save=true", "", "roll_call_save")
	for range 2 {
		wantKind("POST "+one, `{"one_save":true}`, "roll_call_save")
		s.WantAni(world.Monday, "present")
	}

	excuse()
	wantKind("POST "+one, "", "roll_call") // The undone save still stands for its roll call.
	s.WantAni(world.Monday, "not_yet")
}

func TestUndoNamesTheTeacherWhoStaysPresent(t *testing.T) {
	t.Parallel()
	s := world.NewHomeroom(t)
	seq := s.Must(world.SariID, "POST /roll-calls", world.WrongRollCall).At("seq")
	done := s.Must(world.SariID, fmt.Sprintf("POST /events/%v/undo", seq), "")
	world.WantParts(t, string(done.Bytes), fmt.Sprintf(`{"what":"mark","user_id":%d,"stays":true}`, world.SariID))
	s.WantDayMarks(world.SariID, world.Monday, "present")
}

// rotateClasses moves each class of a school from world.NewBulkSchool to the next one, as one import. It returns a seq
// of that act.
func rotateClasses(s world.School, name string) (seq uint64) {
	s.T.Helper()
	for class := range uint64(world.BulkClasses) {
		join := attendance.Join{
			GroupID: 3 + (class+1)%world.BulkClasses, DayRange: (world.FirstOfNovember + 2).Onwards(),
		}
		for i := range uint64(world.BulkClassSize) {
			join.Users = append(join.Users, world.FirstPupil+class*world.BulkClassSize+i)
		}
		command := attendance.Command{
			Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: world.AdminID}, Node: "n1",
			Key: fmt.Sprint(name, class), Act: attendance.NameAct(attendance.ImportAct, name), Body: join,
		}
		result, err := s.Node.Propose(s.T.Context(), cluster.Request{Command: command, ReceivedAt: s.Clock.Now()})
		if err != nil || result.Outcome.Status == attendance.RejectedStatus {
			s.T.Fatalf("class %d: %v, %s", class, err, result.Outcome.Reason)
		}
		seq = result.Outcome.Seq
	}
	return seq
}

func TestLargeUndoRunsAsAJob(t *testing.T) {
	t.Parallel()
	s := world.NewBulkSchool(t)
	page := fmt.Sprint("/undo/", rotateClasses(s, "first"))
	s.WantWords(world.AdminID, page, "1,100 return to their classes.", "Undo 1,100 changes")
	job := world.RunBulk(t, s, world.AdminID, page, "confirmed=true")
	s.WantDone(s.Get(world.AdminID, job), page, "undone")

	path := fmt.Sprintf("/events/%d/undo", rotateClasses(s, "second"))
	started := s.Send(world.AdminID, "POST "+path, "")
	s.Want(started, http.StatusAccepted, "")
	world.WantParts(t, string(s.Must(world.AdminID, "GET "+path, "").Bytes), `"undone":false`)
	if err := s.Config.Jobs.(*world.FakeJobs).Work(t.Context()); err != nil {
		t.Fatal(err)
	}
	world.WantParts(t, string(s.Get(world.AdminID, started.Header.Get("Location")+"/result").Bytes), `"undone":true`)
}
