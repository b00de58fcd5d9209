package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestManyReviewsAreDecidedByOneRequestThatMayBeRepeated(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "08:30")
	ani, budi, own := s.Claim(world.AniID, "06:55", ""), s.Claim(world.BudiID, "06:50", ""), s.Claim(world.AdminID,
		"06:57", "")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /outages", "").Bytes),
		fmt.Sprintf(`"first_claimed_at":"2026-11-23T23:50:00.000Z","last_claimed_at":"2026-11-23T23:55:00.000Z",`+
			`"last_received_at":"2026-11-24T01:30:00.000Z","others":0,"seqs":[%v,%v]`, budi, ani))
	s.Want(s.Send(world.AdminID, "POST /reviews", fmt.Sprintf(`{"decision":"accept","seqs":[%v,9999]}`, ani)), http.StatusNotFound, "")
	s.Want(s.Send(world.AdminID, "POST /reviews", `{"decision":"accept","seqs":[]}`), http.StatusBadRequest, "")
	s.WantOpen(ani, budi, own)

	body := fmt.Sprintf(`{"decision":"accept","note":"no power","seqs":[%v,%v,%v]}`, ani, budi, own)
	s.Node.Set(func(n *world.FakeNode) {
		n.OnPropose = func(req cluster.Request) error {
			if req.Command.Body.Op() == attendance.OpResolve {
				return cluster.ErrNoLeader
			}
			return nil
		}
	})
	s.Want(s.Send(world.AdminID, "POST /reviews", body, "Idempotency-Key", world.Key1), http.StatusServiceUnavailable, "unknown_outcome")
	s.Node.Set(func(n *world.FakeNode) { n.OnPropose = nil })
	s.Must(world.AdminID, fmt.Sprint("POST /reviews/", budi), `{"decision":"reject"}`)
	world.WantParts(t, string(s.Must(world.AdminID, "POST /reviews", body, "Idempotency-Key", world.Key1).Bytes),
		fmt.Sprintf(`"missed":[%v,%v]`, own, budi))
	s.WantOpen(own)
	if got := s.DayMarks("group_id=1&date=" + world.Tuesday); got != "present, absent" {
		t.Errorf("letters: %s", got)
	}
}
