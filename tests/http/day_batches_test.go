package http_test

import (
	"bytes"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestBatchIsCreatedChangedAndDeletedOnce(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const create = `{"group_ids":[1],"user_ids":[3],"first":"2026-11-23","last":"2026-11-24","session":1,` +
		`"code":"excused","reason":"","from":"07:00","until":"10:00","state":"approved","text":"lomba",` +
		`"continuous":false,"yields":true}`
	const change = `{"first":"2026-11-23","last":"2026-11-23","session":0,"code":"on_duty",` +
		`"reason":"official_travel","from":"","until":"","state":"approved","text":"museum",` +
		`"continuous":false,"yields":true}`
	created := s.Must(world.TeacherID, "POST /note-batches", create, "Idempotency-Key", world.Key1)
	world.WantParts(t, string(created.Bytes), `{"id":1,"notes":[{"id":1,`, `"user_id":4`,
		`"until":"10:00","batch_id":1}]}`)
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /days?user_id=4", "").Bytes), `"on_leave"`,
		`"leave_minutes":180`)
	changed := s.Must(world.TeacherID, "PATCH /note-batches/1", change, "Idempotency-Key", world.Key2)
	s.WantDayMarks(world.BudiID, world.Monday, "on_duty")

	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"withdrawn"}`)
	rest := string(s.Get(world.TeacherID, created.Header.Get("Location")).Bytes)
	world.WantParts(t, rest, `"user_id":4`)
	world.WantAbsent(t, rest, `"user_id":3`)
	s.Must(world.TeacherID, "DELETE /note-batches/1", "", "Idempotency-Key", world.Key3)
	s.WantDayMarks(world.BudiID, world.Monday, "not_yet")

	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-23"}`)
	before := s.Node.Proposals()
	if !bytes.Equal(s.Must(world.TeacherID, "POST /note-batches", create, "Idempotency-Key", world.Key1).Bytes,
		created.Bytes) ||
		!bytes.Equal(s.Must(world.TeacherID, "PATCH /note-batches/1", change, "Idempotency-Key", world.Key2).Bytes,
			changed.Bytes) {
		t.Error("a retry has another response")
	}
	s.Must(world.TeacherID, "DELETE /note-batches/1", "", "Idempotency-Key", world.Key3)
	reused := s.Send(world.TeacherID, "POST /note-batches", change, "Idempotency-Key", world.Key1)
	s.Want(reused, http.StatusUnprocessableEntity, "key_reused")
	s.Want(s.Send(world.TeacherID, "DELETE /note-batches/1", ""), http.StatusNotFound, "not_found")
	if s.Node.Proposals() != before {
		t.Error("a retry was proposed")
	}
}

func TestBatchListsClassesByGrade(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PATCH /groups/1", `{"name":"IX-A"}`)
	s.Must(world.AdminID, "PATCH /groups/2", `{"name":"VII-B"}`)
	s.Must(world.AdminID, "POST /note-batches", `{"group_ids":[1,2],"first":"2026-11-24","code":"on_duty"}`)
	world.WantOrder(t, "batch", string(s.Get(world.AdminID, "/note-batches/1").Bytes), "Citra", "Ani")
}

func TestBatchNeedsThePermissionsForEachPerson(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /note-batches", `{"group_ids":[1,2],"first":"2026-11-24","code":"on_duty"}`)
	const today = `"first":"2026-11-23","code":"on_duty"}`
	refused := func(who int, request, body, problem string) {
		t.Helper()
		if r := s.Send(who, request, body); r.Code() != problem {
			t.Errorf("%s %s: %s, want %s", request, body, r.Bytes, problem)
		}
	}
	refused(world.TeacherID, "POST /note-batches", `{"user_ids":[3,5],`+today, "forbidden")
	refused(world.TeacherID, "POST /note-batches", `{"group_ids":[1,2],`+today, "forbidden")
	refused(world.TeacherID, "POST /note-batches", `{"user_ids":[2,3],`+today, "own_case")
	refused(world.TeacherID, "POST /note-batches", `{"group_ids":[1],"first":"2026-11-15","code":"sick"}`, "forbidden")
	refused(world.TeacherID, "PATCH /note-batches/1", `{"state":"withdrawn"}`, "forbidden")
	refused(world.TeacherID, "DELETE /note-batches/1", "", "forbidden")
	refused(world.AdminID, "POST /note-batches", `{"user_ids":[3,99],`+today, "unknown_user")
	refused(world.AdminID, "POST /note-batches", `{"group_ids":[1,99],`+today, "unknown_group")
	refused(world.AdminID, "POST /note-batches", `{`+today, "invalid_body")
	world.WantAbsent(t, string(s.Must(world.TeacherID, "GET /note-batches/1", "").Bytes), `"user_id":5`)
	world.WantAbsent(t, string(s.Must(world.AdminID, "GET /notes", "").Bytes), world.Monday, "withdrawn")

	s.AssignDuty("front_desk")
	s.Must(world.TeacherID, "POST /note-batches", `{"group_ids":[1,2],`+today)
	refused(world.TeacherID, "PATCH /note-batches/4", `{"last":"2026-11-24"}`, "forbidden")
}

func TestTeacherMovesTheEndOfAnOldNoteOnlyWithinTheDaysOfTheirOwn(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-02","last":"2026-11-24","code":"sick"}`)
	change := func(body, problem string) {
		t.Helper()
		r := s.Send(world.TeacherID, "PATCH /notes/1", body)
		if (problem == "") != (r.StatusCode == http.StatusOK) || (problem != "" && r.Code() != problem) {
			t.Errorf("%s: %d %s, want %q", body, r.StatusCode, r.Bytes, problem)
		}
	}
	change(`{"last":"2026-11-27","text":"surat dokter"}`, "")
	change(`{"last":"2026-11-28","code":"excused"}`, "forbidden")
	change(`{"last":"2026-11-14"}`, "forbidden")
	change(`{"last":"2026-11-15"}`, "")
	change(`{"last":"2026-12-02"}`, "")

	s.SetClock("2026-12-01", "09:00")
	s.Must(world.AdminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	change(`{"last":"2026-11-27"}`, "month_closed")
	change(`{"last":"2026-12-03","text":"another reason"}`, "month_closed")
	change(`{"last":"2026-12-04"}`, "")
	change(`{"last":"2026-11-30"}`, "")

	s.Must(world.AdminID, "POST /note-batches",
		`{"group_ids":[1],"first":"2026-11-20","code":"on_duty","text":"lomba"}`)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /recap?group_id=1&month=2026-11", "").Bytes), `"revision":2`)
	s.Want(s.Send(world.TeacherID, "PATCH /note-batches/2", `{"state":"withdrawn"}`), http.StatusForbidden, "")
}

// matrixBatches returns a batch for each user, whose id follows those of the notes in matrixFacts.
func matrixBatches(dates attendance.Dates) (all []attendance.Body) {
	for user := uint64(world.AdminID); user <= world.CitraID; user++ {
		note := attendance.Note{Dates: dates, Code: attendance.OnDuty, State: attendance.Withdrawn}
		all = append(all, attendance.PutBatch{Note: note, Users: []uint64{user}})
	}
	return all
}
