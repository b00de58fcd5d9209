package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestAPIGivesAReviewAnotherTime(t *testing.T) {
	t.Parallel()
	s, body := world.NewRestartedSchool(t)
	review := s.AfterRestart(world.AniID, body)
	decide := func(decision, clock string) world.Reply {
		doc := fmt.Sprintf(`{"decision":%q,"timestamp":%q}`, decision, world.Local(world.Monday, clock))
		return s.Do(world.AdminID, "POST", "/api/v1"+review, doc)
	}
	s.Want(decide("reject", "07:40"), http.StatusBadRequest, "invalid_body")
	s.Want(decide("accept", "09:01"), http.StatusBadRequest, "invalid_body")

	accepted := decide("accept", "07:40")
	s.Want(accepted, http.StatusOK, "")
	world.WantParts(t, string(accepted.Bytes), `"timestamp":"2026-11-23T00:40:00.000Z"`)
	world.WantParts(t, string(s.Get(world.AdminID, "/api/v1/logs").Bytes),
		`"time_given":true`, `"received_at":"2026-11-22T23:50:00.000Z"`)
}
