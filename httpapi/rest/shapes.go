package rest

import (
	"encoding/json"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/register"
)

// This file contains the JSON forms of users, attendance records and events, which several handlers share.

type userJSON struct {
	ID          uint64           `json:"id"`
	Name        string           `json:"name"`
	Email       string           `json:"email"`
	Role        string           `json:"role"`
	Active      bool             `json:"active"`
	LastDay     string           `json:"last_day,omitempty"`
	NonTeaching bool             `json:"non_teaching,omitempty"`
	Erased      bool             `json:"erased,omitempty"`
	Removed     bool             `json:"removed,omitempty"`
	CreatedAt   web.Time         `json:"created_at"`
	UpdatedAt   web.Time         `json:"updated_at"`
	Nickname    string           `json:"nickname,omitempty"`
	Sex         string           `json:"sex,omitempty"`
	Identifiers []identifierJSON `json:"identifiers"`
}

type identifierJSON struct {
	Kind  string `json:"kind"`
	Value string `json:"value"`
}

func jsonUser(u attendance.User) userJSON {
	out := userJSON{
		ID: u.ID, Name: u.Name, Email: u.Email, Role: u.Role.String(), Active: u.Active, Erased: u.Erased,
		CreatedAt: web.Time(u.CreatedAt), UpdatedAt: web.Time(u.UpdatedAt), Sex: u.Sex.String(),
		NonTeaching: u.NonTeaching, Nickname: u.Nickname, Removed: u.Removed, Identifiers: []identifierJSON{},
	}
	if u.LastDay != 0 {
		out.LastDay = u.LastDay.String()
	}
	for _, id := range u.OtherIdentifiers() {
		out.Identifiers = append(out.Identifiers, identifierJSON{id.Kind.String(), id.Value})
	}
	return out
}

type locationJSON struct {
	Latitude  *float64 `json:"latitude"`
	Longitude *float64 `json:"longitude"`
	Accuracy  *float64 `json:"accuracy_m"`
	Error     string   `json:"location_error,omitempty"`
}

func jsonLocation(l attendance.Location) locationJSON {
	if !l.Known {
		return locationJSON{Error: l.Error.String()}
	}
	return locationJSON{
		Latitude:  new(input.Decimal(int64(l.LatE7), checkin.DegreePlaces)),
		Longitude: new(input.Decimal(int64(l.LonE7), checkin.DegreePlaces)),
		Accuracy:  new(input.Decimal(int64(l.AccuracyCM), checkin.AccuracyPlaces)),
	}
}

// evidenceJSON contains the data that supports a person's presence at a check-in. GateCode means that the phone has
// scanned the code at the school's gate. By is the sender: "self", "device" or the id of another user. FromOutside
// means that the request came from outside the school's network.
type evidenceJSON struct {
	Place    string `json:"place"`
	GateCode bool   `json:"gate_code"`
	Device   string `json:"device"`
	By       any    `json:"by"`

	FromOutside bool `json:"from_outside,omitempty"`
}

// attendanceJSON is a record: an accepted check-in or check-out. If it was made offline, ClaimedAt is the time that the
// client has claimed, and ClaimTrusted reports whether the receiving node trusted that time.
type attendanceJSON struct {
	ID          uint64   `json:"id"`
	UserID      uint64   `json:"user_id"`
	Type        string   `json:"type"`
	Timestamp   web.Time `json:"timestamp"`
	FirstSeenAt web.Time `json:"first_seen_at"`
	locationJSON
	Evidence     evidenceJSON `json:"evidence,omitzero"`
	Offline      bool         `json:"offline,omitempty"`
	ClaimedAt    *web.Time    `json:"claimed_at,omitempty"`
	ClaimTrusted *bool        `json:"claim_trusted,omitempty"`
	NodeID       string       `json:"node_id"`
	Seq          uint64       `json:"seq"`
	CreatedAt    web.Time     `json:"created_at"`
	UpdatedAt    web.Time     `json:"updated_at"`
}

func jsonAttendance(r attendance.Record) attendanceJSON {
	out := attendanceJSON{
		ID: r.ID, UserID: r.UserID, Type: r.Kind.String(), Timestamp: web.Time(r.At), FirstSeenAt: web.Time(r.FirstSeenAt),
		locationJSON: jsonLocation(r.Location), Offline: r.Offline, NodeID: r.Node, Seq: r.ID,
		CreatedAt: web.Time(r.CreatedAt), UpdatedAt: web.Time(r.UpdatedAt),
	}
	if e := r.Evidence; e != (attendance.Evidence{}) {
		out.Evidence = evidenceJSON{e.Place.String(), e.GateCode, e.Phone.String(), register.Sender(r), e.FromOutside}
	}
	if r.Offline {
		out.ClaimedAt, out.ClaimTrusted = new(web.Time(r.ClaimedAt)), &r.ClaimTrusted
	}
	return out
}

// recordOf returns the record of an outcome, or nil.
func recordOf(o attendance.Outcome) *attendanceJSON {
	if o.Record == nil {
		return nil
	}
	return new(jsonAttendance(*o.Record))
}

// deltaOf returns the milliseconds between a duplicate check-in and the record that it duplicates. It returns nil for
// any other outcome.
func deltaOf(o attendance.Outcome) *int64 {
	if o.Status != attendance.DuplicateStatus {
		return nil
	}
	return new(int64(o.Delta))
}

func jsonEvents(events []attendance.Event) []json.RawMessage {
	out := []json.RawMessage{}
	for _, e := range events {
		out = append(out, eventjson.Append(nil, e))
	}
	return out
}
