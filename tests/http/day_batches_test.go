package http_test

import (
	"bytes"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestBatchIsCreatedChangedAndDeletedOnce(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const create = `{"group_ids":[1],"user_ids":[3],"first":"2026-11-23","last":"2026-11-24","session":1,` +
		`"code":"excused","reason":"","from":"07:00","until":"10:00","state":"approved","text":"lomba",` +
		`"continuous":false,"yields":true}`
	const change = `{"first":"2026-11-23","last":"2026-11-23","session":0,"code":"on_duty",` +
		`"reason":"official_travel","from":"","until":"","state":"approved","text":"museum",` +
		`"continuous":false,"yields":true}`
	created := s.must(teacherID, "POST /note-batches", create, "Idempotency-Key", key1)
	wantParts(t, string(created.body), `{"id":1,"notes":[{"id":1,`, `"user_id":4`, `"until":"10:00","batch_id":1}]}`)
	wantParts(t, string(s.must(teacherID, "GET /days?user_id=4", "").body), `"on_leave"`, `"leave_minutes":180`)
	changed := s.must(teacherID, "PATCH /note-batches/1", change, "Idempotency-Key", key2)
	s.wantDayMarks(budiID, monday, "on_duty")

	s.must(teacherID, "PATCH /notes/1", `{"state":"withdrawn"}`)
	rest := string(s.get(teacherID, created.Header.Get("Location")).body)
	wantParts(t, rest, `"user_id":4`)
	wantAbsent(t, rest, `"user_id":3`)
	s.must(teacherID, "DELETE /note-batches/1", "", "Idempotency-Key", key3)
	s.wantDayMarks(budiID, monday, "not_yet")

	s.must(adminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-23"}`)
	before := s.node.proposals()
	if !bytes.Equal(s.must(teacherID, "POST /note-batches", create, "Idempotency-Key", key1).body, created.body) ||
		!bytes.Equal(s.must(teacherID, "PATCH /note-batches/1", change, "Idempotency-Key", key2).body, changed.body) {
		t.Error("a retry has another response")
	}
	s.must(teacherID, "DELETE /note-batches/1", "", "Idempotency-Key", key3)
	reused := s.send(teacherID, "POST /note-batches", change, "Idempotency-Key", key1)
	s.want(reused, http.StatusUnprocessableEntity, "key_reused")
	s.want(s.send(teacherID, "DELETE /note-batches/1", ""), http.StatusNotFound, "not_found")
	if s.node.proposals() != before {
		t.Error("a retry was proposed")
	}
}

func TestBatchListsClassesByGrade(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "PATCH /groups/1", `{"name":"IX-A"}`)
	s.must(adminID, "PATCH /groups/2", `{"name":"VII-B"}`)
	s.must(adminID, "POST /note-batches", `{"group_ids":[1,2],"first":"2026-11-24","code":"on_duty"}`)
	wantOrder(t, "batch", string(s.get(adminID, "/note-batches/1").body), "Citra", "Ani")
}

func TestBatchNeedsThePermissionsForEachPerson(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /note-batches", `{"group_ids":[1,2],"first":"2026-11-24","code":"on_duty"}`)
	const today = `"first":"2026-11-23","code":"on_duty"}`
	refused := func(who int, request, body, problem string) {
		t.Helper()
		if r := s.send(who, request, body); r.code() != problem {
			t.Errorf("%s %s: %s, want %s", request, body, r.body, problem)
		}
	}
	refused(teacherID, "POST /note-batches", `{"user_ids":[3,5],`+today, "forbidden")
	refused(teacherID, "POST /note-batches", `{"group_ids":[1,2],`+today, "forbidden")
	refused(teacherID, "POST /note-batches", `{"user_ids":[2,3],`+today, "own_case")
	refused(teacherID, "POST /note-batches", `{"group_ids":[1],"first":"2026-11-15","code":"sick"}`, "forbidden")
	refused(teacherID, "PATCH /note-batches/1", `{"state":"withdrawn"}`, "forbidden")
	refused(teacherID, "DELETE /note-batches/1", "", "forbidden")
	refused(adminID, "POST /note-batches", `{"user_ids":[3,99],`+today, "unknown_user")
	refused(adminID, "POST /note-batches", `{"group_ids":[1,99],`+today, "unknown_group")
	refused(adminID, "POST /note-batches", `{`+today, "invalid_body")
	wantAbsent(t, string(s.must(teacherID, "GET /note-batches/1", "").body), `"user_id":5`)
	wantAbsent(t, string(s.must(adminID, "GET /notes", "").body), monday, "withdrawn")

	s.assignDuty("front_desk")
	s.must(teacherID, "POST /note-batches", `{"group_ids":[1,2],`+today)
	refused(teacherID, "PATCH /note-batches/4", `{"last":"2026-11-24"}`, "forbidden")
}

func TestTeacherMovesTheEndOfAnOldNoteOnlyWithinTheDaysOfTheirOwn(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-02","last":"2026-11-24","code":"sick"}`)
	change := func(body, problem string) {
		t.Helper()
		r := s.send(teacherID, "PATCH /notes/1", body)
		if (problem == "") != (r.StatusCode == http.StatusOK) || (problem != "" && r.code() != problem) {
			t.Errorf("%s: %d %s, want %q", body, r.StatusCode, r.body, problem)
		}
	}
	change(`{"last":"2026-11-27","text":"surat dokter"}`, "")
	change(`{"last":"2026-11-28","code":"excused"}`, "forbidden")
	change(`{"last":"2026-11-14"}`, "forbidden")
	change(`{"last":"2026-11-15"}`, "")
	change(`{"last":"2026-12-02"}`, "")

	s.setClock("2026-12-01", "09:00")
	s.must(adminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	change(`{"last":"2026-11-27"}`, "month_closed")
	change(`{"last":"2026-12-04"}`, "")
	change(`{"last":"2026-11-30"}`, "")

	s.must(adminID, "POST /note-batches", `{"group_ids":[1],"first":"2026-11-20","code":"on_duty","text":"lomba"}`)
	wantParts(t, string(s.must(adminID, "GET /recap?group_id=1&month=2026-11", "").body), `"revision":2`)
	s.want(s.send(teacherID, "PATCH /note-batches/2", `{"state":"withdrawn"}`), http.StatusForbidden, "")
}

// matrixBatches returns a batch for each user, whose id follows those of the notes in matrixFacts.
func matrixBatches(dates attendance.Dates) (all []attendance.Body) {
	for user := uint64(adminID); user <= citraID; user++ {
		note := attendance.Note{Dates: dates, Code: attendance.OnDuty, State: attendance.Withdrawn}
		all = append(all, attendance.PutBatch{Note: note, Users: []uint64{user}})
	}
	return all
}
