package pages

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/ui"
)

// Audit is the activity log: who has changed what, newest first. It is built from the events, which record all
// decisions.
type Audit struct {
	ui.Inputs
	ui.List
	// Who and Kind filter the log by person and by kind of activity.
	Who, Kind string
	// Period limits the log to that many days up to today. It is 0 for all days.
	Period uint64
	// Type filters by event type. The form has no field for it; only the URL sets it.
	Type  string
	Nodes checkins.NodeChoices
	// Kinds and Periods are the choices for Kind and Period.
	Kinds     []string
	Periods   []uint64
	Days      LogDays[Act]
	StoppedAt time.Time // how far back the search got; zero if it is complete or has filled the page
	Seq       uint64    // last event on this node
	Chain     string    // hash over all events up to Seq
}

// LogDays contains the rows of a log, grouped by day.
type LogDays[T any] []LogDay[T]

// LogDay contains the log rows of one day.
type LogDay[T any] struct {
	Date                 time.Time
	IsToday, IsYesterday bool
	Rows                 []T
}

// Add appends a row to the day of at, and starts a new day if necessary. at and now are local times.
func (all *LogDays[T]) Add(row T, at, now time.Time) {
	isOn := func(t time.Time) bool { return t.Year() == at.Year() && t.YearDay() == at.YearDay() }
	if n := len(*all); n == 0 || !isOn((*all)[n-1].Date) {
		*all = append(*all, LogDay[T]{Date: at, IsToday: isOn(now), IsYesterday: isOn(now.AddDate(0, 0, -1))})
	}
	day := &(*all)[len(*all)-1]
	day.Rows = append(day.Rows, row)
}

// Act is a row of the activity log. It describes one action, which may have caused several events.
type Act struct {
	// Deed describes the action's main event.
	Deed
	At    time.Time
	Actor ui.Avatar
	// Tile is an icon that replaces Actor if the actor is not a person.
	Tile ui.Tile
	// Before and After are the attendance codes, such as absent and sick, before and after the action. Each may be "".
	Before, After ui.Code
	Warning       string
	// FromHome reports whether the action came from outside the school.
	FromHome bool
	// IsOpen reports whether the row is unfolded, because the URL asks for one of its events.
	IsOpen bool

	Undo     ui.Undo
	IsUndone bool

	Node string
	Via  string // name of the API token that acted for the actor; "" for none
	// User and Group are the ids of the person and the group that the action concerns, or 0.
	User, Group uint64
	Day         string // URL of that user's day; "" for none
	// Parts describes the events of an action that has several.
	Parts []Deed
	// MoreParts is the number of events that Parts omits.
	MoreParts int
	// NextPart is the sequence number of the first omitted event.
	NextPart uint64
	// Raw is the JSON of the event with the number Seq.
	Raw string
}

// Deed describes one event of the log in a sentence that says who did what.
type Deed struct {
	// Seq is the event's sequence number.
	Seq      uint64
	Sentence []Piece
	Details  []string
}

// Piece is a part of a sentence.
type Piece struct {
	Text   string
	IsName bool
}

// Journal lists the requests that one node has refused, and the repeated requests that it has answered with their
// earlier result.
type Journal struct {
	Node     string
	IsSilent bool // the node does not respond, so its journal is unknown
	Days     LogDays[JournalRow]
	// Newest and Older are as in [ui.List].
	Newest, Older string
	Others        []ui.Link // journals of the other nodes
}

// JournalRow is one request, or a summary of Count requests.
type JournalRow struct {
	First, Last time.Time
	Count       uint64
	// Why is an error code, "sign_in_failed", or "replayed" for a repeated request.
	Why string
	// Status is the HTTP status of the response.
	Status uint64
	From   string // network address
	Who    string // caller, such as user:7; "" if not signed in
	Name   string // name of the caller; "" if the caller is not a person
	Tried  string // login of a failed sign-in
	Action string // method and path
	// Key is the request's idempotency key, and Request is its id.
	Key     string
	Request string
}
