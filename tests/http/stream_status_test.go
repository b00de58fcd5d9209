package http_test

import (
	"fmt"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/cluster"
)

func TestStreamReportsTheStatusOfItsNodeToTheStaff(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ask := func(user int) frame {
		s := w.subscribe(user, "")
		s.next("hello")
		for _, message := range []string{`{"t":"status"}`, `{"t":"ping"}`} {
			if err := s.conn.WriteMessage(websocket.TextMessage, []byte(message)); err != nil {
				t.Fatal(err)
			}
		}
		if user != aniID {
			return s.next("status")
		}
		s.next("mark")
		w.checkInSeq(aniID, 1) // An answer would have come before this event.
		return s.next("status", "event")
	}

	const healthy = `{"t":"status","data":{"has_leader":true,"stale":false,"queued":0}}`
	wantParts(t, fmt.Sprint(ask(teacherID)["text"]), healthy)
	if got := ask(aniID); got["t"] != "event" {
		t.Errorf("a pupil got %s", got["text"])
	}
	w.node.set(func(n *fakeNode) { n.status = func(c *cluster.Status) { c.Leader, c.Fresh.Stale = "", true } })
	wantParts(t, fmt.Sprint(ask(adminID)["text"]), `"has_leader":false,"stale":true`)
}
