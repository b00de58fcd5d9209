package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/gorilla/websocket"
)

// Frame is a message of the event stream, a WebSocket on which a node sends the cluster's events in order. T is the
// kind of frame:
//
// A "hello" comes first. The events after its Seq follow. Epoch identifies the event history, which a restore replaces.
// Resume is "ok", or "reset" if the node cannot continue from the position that the client has requested.
//
// An "event" contains one event, with its sequence number, type, user and data. A "mark" reports that all events up to
// Seq that the client may see have been sent.
type Frame struct {
	T      string          `json:"t"`
	Node   string          `json:"node"`
	Epoch  string          `json:"epoch"`
	Seq    uint64          `json:"seq"`
	Resume string          `json:"resume"`
	Reason string          `json:"reason"`
	Type   string          `json:"type"`
	UserID uint64          `json:"user_id"`
	Data   json.RawMessage `json:"data"`
	Text   string          `json:"-"` // the frame as received
}

// Refused is the error of a stream request that got an HTTP response instead of a stream.
type Refused struct{ Response *Response }

// Error implements error.
func (r *Refused) Error() string { return "stream request refused: " + r.Response.String() }

// Dial connects to the stream. The error is a *Refused when the node refuses the request.
func (c Client) Dial(ctx context.Context, dialer websocket.Dialer, query url.Values, header http.Header) (*websocket.Conn, error) {
	if header == nil {
		header = make(http.Header)
	}
	if c.Token != "" {
		header.Set("Authorization", "Bearer "+c.Token)
	}
	if t, ok := c.HTTP.Transport.(*http.Transport); ok && t.TLSClientConfig != nil {
		dialer.TLSClientConfig = t.TLSClientConfig.Clone()
	}
	conn, resp, err := dialer.DialContext(ctx, "ws"+strings.TrimPrefix(c.Base, "http")+"/api/v1/stream?"+query.Encode(), header)
	switch {
	case err == nil:
		return conn, nil
	case resp == nil:
		return nil, c.unreachable(err)
	}
	r, err := c.read(resp)
	if err != nil {
		return nil, err
	}
	return nil, &Refused{r}
}

// Socket is a connection to the stream.
type Socket struct{ conn *websocket.Conn }

// Stream connects to the stream like Dial. header alternates between header names and their values.
func (c Client) Stream(ctx context.Context, query url.Values, header ...string) (*Socket, error) {
	h := make(http.Header)
	for i := 0; i < len(header); i += 2 {
		h.Set(header[i], header[i+1])
	}
	conn, err := c.Dial(ctx, websocket.Dialer{HandshakeTimeout: 5 * time.Second}, query, h)
	if err != nil {
		return nil, err
	}
	return &Socket{conn}, nil
}

// Next waits for the next frame, but not beyond until.
func (s *Socket) Next(until time.Time) (f Frame, err error) {
	if err := s.conn.SetReadDeadline(until); err != nil {
		return f, err
	}
	_, text, err := s.conn.ReadMessage()
	if err != nil {
		return f, err
	}
	f.Text = string(text)
	return f, json.Unmarshal(text, &f)
}

// Await returns the next frame for which ok returns true. It waits at most for within.
func (s *Socket) Await(within time.Duration, ok func(Frame) bool) (Frame, error) {
	until := time.Now().Add(within)
	for {
		f, err := s.Next(until)
		if err != nil || ok(f) {
			return f, err
		}
	}
}

// Code reads until the connection ends and returns its close code, or 0 if it broke.
func (s *Socket) Code(within time.Duration) int {
	_, err := s.Await(within, func(Frame) bool { return false })
	return CloseCode(err)
}

// Close closes the connection.
func (s *Socket) Close() { s.conn.Close() } //nolint:errcheck // it may be closed

// CloseCode returns the close code in an error of Next, or 0 if the connection broke.
func CloseCode(err error) int {
	if c, ok := errors.AsType[*websocket.CloseError](err); ok {
		return c.Code
	}
	return 0
}

// Events returns the events after a sequence number from the node's log, as stream frames.
func (c Client) Events(ctx context.Context, after uint64) ([]Frame, error) {
	items, err := c.List(ctx, "/api/v1/logs", url.Values{"after": {strconv.FormatUint(after, 10)}, "limit": {"200"}})
	if err != nil {
		return nil, err
	}
	var all []Frame
	for _, item := range items {
		// Insert the field "t" after the opening brace, so that Text has the same bytes as a frame of the stream.
		f := Frame{T: "event", Text: `{"t":"event",` + string(item[1:])}
		if err := json.Unmarshal(item, &f); err != nil {
			return nil, err
		}
		all = append(all, f)
	}
	return all, nil
}
