package http_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestRollCallGivesAttendanceCodesThroughTheAPI(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	const roll = `{"group_id":1,"date":"2026-11-20","session":1,"all_present":true,"reason":"paper","missing":[5],` +
		`"marks":[{"user_id":4,"code":"sick"}]}`
	for range 2 {
		r := s.Must(world.TeacherID, "POST /roll-calls", roll, "Idempotency-Key", world.Key1)
		world.WantParts(t, string(r.Bytes), `"missing":[4,5]`)
	}
	other := strings.Replace(roll, "sick", "late", 1)
	s.Want(s.Send(world.TeacherID, "POST /roll-calls", other, "Idempotency-Key", world.Key1), 422, "key_reused")

	for _, marks := range []string{
		`{"user_id":2,"code":"sick"}`, `{"user_id":4,"code":"away"}`, `{"user_id":5,"code":"late"}`, `{"code":"late"}`,
		`{"user_id":4,"code":"sick"},{"user_id":4,"code":"late"}`,
	} {
		body := strings.Replace(roll, `{"user_id":4,"code":"sick"}`, `{"user_id":3,"code":"absent"},`+marks, 1)
		s.Want(s.Send(world.TeacherID, "POST /roll-calls", body), http.StatusBadRequest, "invalid_body")
	}
	s.WantClass(world.LastFriday, "present, sick, absent")
}
