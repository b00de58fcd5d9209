package http_test

import (
	"fmt"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/cluster"
)

func TestStreamReportsTheStatusOfItsNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ask := func(user int) frame {
		s := w.subscribe(user, "")
		s.next("hello")
		if err := s.conn.WriteMessage(websocket.TextMessage, []byte(`{"t":"status"}`)); err != nil {
			t.Fatal(err)
		}
		return s.next("status")
	}

	const healthy = `{"t":"status","data":{"has_leader":true,"stale":false,"queued":0}}`
	wantParts(t, fmt.Sprint(ask(teacherID)["text"]), healthy)
	wantParts(t, fmt.Sprint(ask(aniID)["text"]), `"data":{"has_leader":true,"stale":false}`)

	w.node.set(func(n *fakeNode) { n.status = func(c *cluster.Status) { c.Leader, c.Fresh.Stale = "", true } })
	wantParts(t, fmt.Sprint(ask(adminID)["text"]), `"has_leader":false,"stale":true`)
	wantParts(t, fmt.Sprint(ask(aniID)["text"]), `"data":{"has_leader":false,"stale":true}`)
}
