package checkins

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Home is the check-in page.
type Home struct {
	// Classes names the user's classes.
	Classes []string
	// Taps contains the buttons for checking in and out. The one that the user probably needs comes first.
	Taps    []Tap
	Today   Today
	HasArea bool // the school has drawn its area, so the page asks for the location

	NeedsProof  bool // a check-in needs the code shown at the gate, or a location in the school's area
	HasGateCode bool // a screen at the gate shows codes for the user; used only with NeedsProof
	IsPublic    bool // the server is on the internet, so the school's Wi-Fi is no proof; used only with NeedsProof

	// HasAuthority reports whether the school has its own certificate authority (CA). After that CA was replaced, a
	// phone cannot connect and shows the offline page, so that page needs to know.
	HasAuthority bool

	// Node and Nodes serve a demo of the cluster. Node is set if the page's URL names a node, to which the page then
	// sends its requests. Nodes lists the nodes that such a page, or a phone of the demo's audience, can choose from.
	Node  string
	Nodes []string

	// Decisions lists the user's own requests for leave that were decided recently.
	Decisions []leave.LeaveRequest
}

// AdjustFrame implements [ui.FramedPage].
func (h Home) AdjustFrame(f *ui.Frame) { f.Here = h.Prefix() + f.Here }

// Prefix returns the beginning of the paths that the page requests.
func (h Home) Prefix() string {
	if h.Node == "" {
		return ""
	}
	return "/n/" + h.Node
}

// NeedsNoTap reports whether the first button would only repeat the user's arrival. The page then shows it small.
func (h Home) NeedsNoTap() bool {
	m := h.Today.Mark
	return h.Today.Next == "in" && m != nil && m.Code.IsAttending() && m.Out.IsZero()
}

// Tap is a button that checks in or out.
type Tap struct {
	Kind string // "in" or "out"
	Key  string // idempotency key
}

// Today shows the user's own attendance, such as present or late, and accepted check-ins (records) for today.
type Today struct {
	ui.Live
	Next string // "in" or "out": what the user probably does next
	Rows []Row  // newest first

	Calendar schoolday.CalendarToday

	NoCheckOut bool // the user is a pupil, and pupils do not check out

	// Mark is the user's attendance in the present session (part of the school day). It is nil for a user without a
	// group or a schedule.
	Mark *ui.Member
	// Hours contains the times of that session. It is empty on a day off.
	Hours []schoolday.Hours
	// LateFrom is the time from which an arrival is late. It is zero once the user has arrived, and after the session.
	LateFrom time.Time
	// Uncounted is the time of the latest check-in if it came after the session, and has left the user without an
	// arrival. Otherwise it is zero.
	Uncounted time.Time
}

// HasMoreThanMark reports whether Rows contains information that Mark, the session's summary, does not show.
func (t Today) HasMoreThanMark() bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool {
		isInMark := t.Mark != nil && (r.At.Equal(t.Mark.In) || r.At.Equal(t.Mark.Out))
		// A row adds information if the summary lacks its time, or if it has an earlier time, was offline, or has
		// evidence.
		return !isInMark || !r.Seen.IsZero() || r.Offline || !r.Evidence.IsEmpty()
	})
}

// Row is one attendance record, a duplicate that counts, or an offline check-in that awaits a decision (a claim).
type Row struct {
	Name string
	Kind string    // "in" or "out"
	At   time.Time // in the school's time zone, like all times here
	Seen time.Time // time when the person was first seen; zero if it is not earlier than At
	// Node names the node that has received the check-in.
	Node    string
	ID      uint64
	User    uint64
	Offline bool // the phone had no connection

	Evidence ui.Evidence
}

// Result is the page that shows the outcome of a check-in from a browser without JavaScript: its receipt.
type Result struct {
	// Look selects the receipt's icon and text: accepted, returned, late, uncounted, duplicate, review, rejected,
	// recorded, unrecorded or unknown.
	Look string
	Kind string // "in" or "out"
	// Reason is the state machine's code for why it decided so, or "".
	Reason string
	At     time.Time
	// Key is the check-in's idempotency key.
	Key string
	Seq uint64 // number of the decision; 0 for none
	// Mark is the user's attendance in the session. It is zero unless this check-in is the arrival.
	Mark ui.Member

	// Node names the node that has received the check-in. It is "" until the check-in is decided.
	Node string
	// FirstNode is set for a duplicate. It names the node that has received the earlier check-in.
	FirstNode string
	// LatencyMS is the time from the request to the decision, in milliseconds.
	LatencyMS int64
}

// Again reports whether the user should send the same check-in again.
func (r Result) Again() bool { return r.Look == "unrecorded" || r.Look == "unknown" }
