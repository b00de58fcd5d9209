package laws

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/tests/http/world"
)

// wholeStream starts before the first event of the fake node's history.
const wholeStream = apiPrefix + "/stream?epoch=0102030000000000-1&after=0"

// readStreams replays all events to each user, which checks law 2.
func (s *site) readStreams() {
	c := s.api.Config
	c.Node, c.Watcher, c.Metrics = s.node, world.NewWatch(s.node), nil
	api, err := httpapi.New(c)
	s.must(err)
	defer api.Close(context.Background())
	server := httptest.NewServer(api)
	defer server.Close()

	for _, who := range actors {
		if who.user != 0 && s.isAccepted(s.signIn(who.user)) {
			s.readStream(who, "ws"+strings.TrimPrefix(server.URL, "http"))
		}
	}
}

func (s *site) readStream(who actor, server string) {
	header := http.Header{"Authorization": {"Bearer " + s.signIn(who.user)}}
	conn, response, err := websocket.DefaultDialer.DialContext(s.t.Context(), server+wholeStream, header)
	s.must(err)
	s.must(response.Body.Close())
	defer func() { s.must(conn.Close()) }()
	s.must(conn.SetReadDeadline(time.Now().Add(time.Minute)))

	// The node answers each ping with a mark, which says how far it has sent the events.
	for last := s.lastSeq(); ; {
		_, text, err := conn.ReadMessage()
		s.must(err)
		s.checkShown(who, "the stream", text)

		frame := objectOf(string(text))
		switch {
		case frame.text("t") == "hello" && frame.number("seq") != 0:
			s.must(fmt.Errorf("the stream does not replay the events: %s", text))
		case frame.text("t") == "mark" && frame.number("seq") >= last:
			return
		case frame.text("t") == "hello" || frame.text("t") == "mark":
			s.must(conn.WriteMessage(websocket.TextMessage, []byte(`{"t":"ping"}`)))
		}
	}
}
