package checkins

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/ui"
)

// Reviews is the page that lists what waits for a decision: check-ins, oldest first, and requests for leave.
type Reviews struct {
	ui.Inputs
	ui.List
	// Decide reports whether the user may decide the check-ins, which only an administrator may.
	Decide bool
	// At is the Seq of the review whose form was just sent, so that its row can show Note and any error. It is 0 if no
	// form was sent, or if the form belonged to an outage.
	At uint64
	// Note is the remark that the user typed into that form.
	Note    string
	Rows    []Review
	Outages []Outage
	// ToDecide lists the requests for leave that wait for the user's decision.
	ToDecide []leave.LeaveRequest
	// MoreToDecide names the people whose requests have no row in ToDecide.
	MoreToDecide ui.ByClass
}

// Outage groups the check-ins that several phones have made offline at about the same time, probably because the
// network was down. An administrator can decide them together.
type Outage struct {
	// First and Last are the earliest and the latest time that the phones report.
	First, Last time.Time
	// Delivered is when the last of these check-ins reached a server.
	Delivered time.Time
	// Others is the number of other check-ins that reached a server at the reported times. A high number suggests that
	// the network worked.
	Others int
	// Seqs contains the Seq of each review, and Names the names of the people.
	Seqs  []uint64
	Names []string
}

// Review is a check-in or a claim that waits for a decision. A claim is the earlier time that a phone reports for a
// check-in that it has made offline: for example, the check-in arrives at 07:40, and the phone claims 06:55.
type Review struct {
	Badge frontdesk.Badge // the card or PIN, if it belongs to no person; otherwise zero
	// Seq is the sequence number of the event that opened the review. It identifies the review.
	Seq uint64
	// For is what needs the decision: "tap" for the check-in itself, or "claim" for its earlier time.
	For  string
	Name string
	// Kind is "in" or "out".
	Kind string
	Node string
	// Reason is the state machine's code for why a decision is needed, or "".
	Reason string
	// Received is when a server received the check-in. It is zero if that time is lost.
	Received time.Time
	Claimed  time.Time // time that the phone claims; zero for none
	Trusted  bool      // the claimed time is plausible
	Record   time.Time // time of the record that the claim would change or precede; zero for none
	// Phone reports whether the review is about a phone's claim. Only then are Online and Others set.
	Phone bool
	// Online is when the phone was online between Claimed and Received. It is zero if no server saw the phone.
	Online time.Time
	// Others is the number of other people's check-ins that reached a server around the claimed time.
	Others   int
	Evidence ui.Evidence // how well the check-in proves that the person was at school
	// Key is the idempotency key of the row's form.
	Key string

	// CountsAt is the time that is recorded if the review is accepted unchanged. It is zero unless that time is in
	// doubt.
	CountsAt time.Time
	// TakesTime reports whether the form has a field for another time.
	TakesTime bool
	// NeedsTime reports whether that field is required, because CountsAt is only the time of a server's restart.
	NeedsTime bool
}
