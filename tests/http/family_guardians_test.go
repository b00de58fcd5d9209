package http_test

import (
	"bytes"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestGuardiansAreCreatedChangedAndDeletedOnce(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	created := s.Must(world.TeacherID, "POST /guardians", world.AnisMother, "Idempotency-Key", world.Key1)
	world.WantParts(t, string(created.Bytes),
		`"user_id":3,"relation":"mother","name":"Wagiyem","phone":"+6280011112233"}`)
	second := s.Must(world.AdminID, "POST /guardians", `{"user_id":3,"phone":"+852 9123 4567"}`)
	world.WantParts(t, string(second.Bytes), `"relation":"parent","name":"","phone":"+85291234567"}`)
	s.Must(world.AdminID, "POST /guardians", `{"user_id":5,"name":"Sutarno","phone":"-"}`)
	again := s.Must(world.TeacherID, "POST /guardians", world.AnisMother, "Idempotency-Key", world.Key1)
	if !bytes.Equal(again.Bytes, created.Bytes) {
		t.Errorf("a retry has the response %s", again.Bytes)
	}

	for _, c := range []struct {
		request, body string
		status        int
		want          string
	}{
		{"POST /guardians", `{"user_id":3,"name":"C"}`, http.StatusConflict, "at most two guardians"},
		{"POST /guardians", `{"user_id":2,"name":"C"}`, http.StatusBadRequest, "is not a pupil"},
		{"POST /guardians", `{"user_id":99,"name":"C"}`, http.StatusUnprocessableEntity, "unknown_user"},
		{"POST /guardians", `{"user_id":4,"phone":"0"}`, http.StatusBadRequest, "is missing"},
		{"POST /guardians", `{"user_id":4,"name":"C","phone":"8.12E+11"}`, http.StatusBadRequest, "has lost digits"},
		{"PATCH /guardians/1", `{"phone":"0800 111"}`, http.StatusBadRequest, "is not a phone number"},
		{"PATCH /guardians/1", `{"phone":"080011112233/080011114455"}`, http.StatusBadRequest, "more than one number"},
		{"PATCH /guardians/1", `{"user_id":4}`, http.StatusBadRequest, "user_id"},
		{"PATCH /guardians/2", `{"user_id":3,"relation":"father","name":"Paijo","phone":"+85291234567"}`, http.StatusOK,
			`"relation":"father","name":"Paijo","phone":"+85291234567"}`},
		{"PATCH /guardians/2", `{"phone":""}`, http.StatusOK, `"name":"Paijo","phone":""}`},
		{"GET /guardians/1", "", http.StatusOK, `"phone":"+6280011112233"`},
		{"GET /guardians?group_id=2", "", http.StatusOK, `{"items":[{"id":3,`},
		{"GET /guardians?user_id=3&limit=1", "", http.StatusOK, `"next_cursor":"1"`},
		{"GET /guardians?user_id=3&cursor=1", "", http.StatusOK, `"phone":""}],"next_cursor":null`},
		{"DELETE /guardians/1", "", http.StatusNoContent, ""},
		{"GET /guardians/1", "", http.StatusNotFound, ""},
	} {
		r := s.Send(world.AdminID, c.request, c.body)
		if r.StatusCode != c.status || !bytes.Contains(r.Bytes, []byte(c.want)) {
			t.Errorf("%s %s: %d %s, want %d %s", c.request, c.body, r.StatusCode, r.Bytes, c.status, c.want)
		}
	}
}
