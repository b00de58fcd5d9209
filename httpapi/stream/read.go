package stream

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"time"

	"github.com/gorilla/websocket"
)

// This file reads what a WebSocket client sends: control frames, and small JSON messages whose field "t" is the type,
// as in {"t":"ping"}. The reader never writes a response itself. It enqueues the response for the client's writer,
// which is called the flush.

// A client may send messages of up to 8 KiB, and 20 frames of any kind in ten seconds.
const (
	maxMessage   = 8 << 10
	maxFrames    = 20
	framesWindow = 10 * time.Second
)

// sendBuffer bounds what the kernel buffers for a client that does not read. A larger buffer
// costs memory and hides a slow client for minutes.
const sendBuffer = 64 << 10

func limitBuffer(wire net.Conn) {
	if secure, ok := wire.(*tls.Conn); ok {
		wire = secure.NetConn()
	}
	if tcp, ok := wire.(*net.TCPConn); ok {
		tcp.SetWriteBuffer(sendBuffer) //nolint:errcheck // a hint
	}
}

// Upgrader returns an upgrader for connections to a hub, without compression and with small
// buffers, because clients send little. The caller checks the origin and the user.
func Upgrader() *websocket.Upgrader {
	return &websocket.Upgrader{
		HandshakeTimeout: 5 * time.Second, ReadBufferSize: 256, WriteBufferSize: 256, WriteBufferPool: noBuffers{},
	}
}

// noBuffers is a buffer pool that stops the WebSocket library from holding a write buffer for each connection. The
// library writes only the close frame after a protocol error.
type noBuffers struct{}

func (noBuffers) Get() any { return nil }
func (noBuffers) Put(any)  {}

// parseMessage returns the t of a client's message; ok is false unless it has the form {"t":"…"}.
func parseMessage(text []byte) (t string, ok bool) {
	var m struct {
		T *string `json:"t"`
	}
	if err := json.Unmarshal(text, &m); err != nil || m.T == nil {
		return "", false
	}
	return *m.T, true
}

// readLoop reads from the client until the connection has ended, and then removes the client
// from the hub.
func (c *client) readLoop(conn *websocket.Conn) {
	conn.SetPingHandler(func(payload string) error {
		if c.countFrame() {
			c.enqueue(func(t *todo) { t.pong = append([]byte{}, payload...) })
			c.wake()
		}
		return nil
	})
	conn.SetPongHandler(func(string) error {
		c.countFrame()
		c.pongAt.Store(int64(c.hub.now()))
		return nil
	})
	conn.SetCloseHandler(func(int, string) error { return nil }) // The flush sends the close frame, not the library.

	// Answer the client's close frame with a close frame. After any other error, drop the connection.
	err := c.readMessages(conn)
	if closed, is := errors.AsType[*websocket.CloseError](err); is && closed.Code != websocket.CloseAbnormalClosure {
		c.close(Normal, "")
	} else if err != nil {
		c.abort()
	}
	<-c.done
	// Unread data would make the kernel reset the connection before the client reads the close
	// frame. The flush has set a read deadline.
	io.Copy(io.Discard, c.wire) //nolint:errcheck // see above
	c.wire.Close()              //nolint:errcheck // as above
	c.hub.detach(c)
}

// readMessages reads messages until an error. It returns nil after it has closed the connection.
func (c *client) readMessages(conn *websocket.Conn) error {
	for {
		kind, r, err := conn.NextReader()
		if err != nil {
			return err
		}
		text, err := io.ReadAll(io.LimitReader(r, maxMessage+1))
		switch {
		case err != nil:
			return err
		case !c.countFrame():
			return nil
		case kind != websocket.TextMessage:
			c.close(Unsupported, "text only")
			return nil
		case len(text) > maxMessage:
			c.close(TooBig, "at most 8 KiB")
			return nil
		}
		t, ok := parseMessage(text)
		if !ok {
			c.close(Invalid, `send objects such as {"t":"ping"}`)
			return nil
		}
		c.messageAt.Store(int64(c.hub.now()))
		switch t { // Other messages are ignored, because a newer node may know them.
		case "ping": // The response is a mark: a frame with the client's position in the events.
			c.enqueue(func(t *todo) { t.position = true })
			c.wake()
		case "status":
			c.sendStatus()
		}
	}
}

// sendStatus sends the status of the node.
func (c *client) sendStatus() {
	if c.hub.cfg.Status == nil {
		return
	}
	data := c.hub.cfg.Status(!c.audience.Load().IsAlone())
	if data == nil {
		return
	}
	c.enqueue(func(t *todo) { t.messages = append(t.messages, topicFrame("status", data)) })
	c.wake()
}

// countFrame counts a received frame. After too many it closes the connection and returns false. The limit is a token
// bucket: each frame moves c.quota half a second further, and c.quota may be at most ten seconds in the future.
func (c *client) countFrame() bool {
	now := c.hub.now()
	c.quota = max(c.quota, now) + framesWindow/maxFrames
	if c.quota-now <= framesWindow {
		return true
	}
	c.close(Policy, "at most 20 messages in 10 seconds")
	return false
}
