package http_test

import (
	"fmt"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestStreamReportsTheStatusOfItsNode(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	ask := func(user int) world.Frame {
		s := w.Subscribe(user, "")
		s.Next("hello")
		if err := s.Conn.WriteMessage(websocket.TextMessage, []byte(`{"t":"status"}`)); err != nil {
			t.Fatal(err)
		}
		return s.Next("status")
	}

	const healthy = `{"t":"status","data":{"has_leader":true,"stale":false,"queued":0}}`
	world.WantParts(t, fmt.Sprint(ask(world.TeacherID)["text"]), healthy)
	world.WantParts(t, fmt.Sprint(ask(world.AniID)["text"]), `"data":{"has_leader":true,"stale":false}`)

	w.Node.Set(func(n *world.FakeNode) {
		n.EditStatus = func(c *cluster.Status) { c.Leader, c.Fresh.Stale = "", true }
	})
	world.WantParts(t, fmt.Sprint(ask(world.AdminID)["text"]), `"has_leader":false,"stale":true`)
	world.WantParts(t, fmt.Sprint(ask(world.AniID)["text"]), `"data":{"has_leader":false,"stale":true}`)
}
