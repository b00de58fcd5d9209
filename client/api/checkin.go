package api

import (
	"context"
	"net/url"
	"time"

	"github.com/google/uuid"
)

// NewKey returns a new idempotency key.
func NewKey() string { return uuid.NewString() }

// CheckIn is an arrival or a departure to send to the cluster. UserID defaults to the caller.
type CheckIn struct {
	Type      string   `json:"type"` // in or out
	Latitude  *float64 `json:"latitude,omitempty"`
	Longitude *float64 `json:"longitude,omitempty"`
	UserID    uint64   `json:"user_id,omitempty"`

	AccuracyM     *float64 `json:"accuracy_m,omitempty"`
	LocationError string   `json:"location_error,omitempty"` // denied, unavailable or timeout
}

// Attendance is the record of an accepted check-in. Node is the node that received the check-in, and Seq is the
// sequence number of its event.
type Attendance struct {
	ID          uint64    `json:"id"`
	UserID      uint64    `json:"user_id"`
	Type        string    `json:"type"`
	Timestamp   time.Time `json:"timestamp"`
	FirstSeenAt time.Time `json:"first_seen_at"`
	Node        string    `json:"node_id"`
	Seq         uint64    `json:"seq"`
}

// RecordsSince returns the records from a time on, newest first.
func (c Client) RecordsSince(ctx context.Context, since time.Time) ([]Attendance, error) {
	isOlder := func(a Attendance) bool { return a.Timestamp.Before(since) }
	return list(ctx, c, "/api/v1/attendances", url.Values{"limit": {"200"}}, isOlder)
}

// Decision is the response to a check-in. Status is accepted, duplicate, review (a person must decide), rejected, or
// queued if the node has stored the check-in but the cluster has not decided it yet.
//
// For a duplicate, Attendance is the existing record, and DeltaMS is the time between the two check-ins. Sync describes
// how the decision was replicated: which node handled the request, and which Raft entry contains the check-in.
type Decision struct {
	Status     string      `json:"status"`
	Key        string      `json:"key"`
	Seq        uint64      `json:"seq"` // sequence number of the decision's event
	Attendance *Attendance `json:"attendance"`
	DeltaMS    *int64      `json:"delta_ms"`
	Code       string      `json:"code"`
	Reason     string      `json:"reason"`
	Sync       struct {
		HandledBy string `json:"handled_by"`
		Leader    string `json:"leader"`
		Term      uint64 `json:"term"`
		Index     uint64 `json:"index"`
		Seq       uint64 `json:"seq"`
		Forwarded bool   `json:"forwarded"`
	} `json:"sync"`
}
