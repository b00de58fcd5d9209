package ui

import "time"

// Reviews lists the check-ins that wait for an administrator's decision, oldest first.
type Reviews struct {
	Inputs
	List
	Decide       bool   // the user may decide
	At           uint64 // review whose form was sent; 0 for none, or that of an outage
	Note         string // note in that form
	Rows         []Review
	Outages      []Outage
	ToDecide     []LeaveRequest
	MoreToDecide ByClass
}

// Outage groups the offline check-ins that several phones claim for about the same time.
type Outage struct {
	First, Last time.Time // claimed times
	Delivered   time.Time // of the last one to arrive
	Others      int       // check-ins that reached a server then
	Seqs        []uint64
	Names       []string
}

// Review is a check-in or a claim that waits for a decision. A claim is the earlier time that a phone reports for a
// check-in that it has made offline: for example, the check-in arrives at 07:40, and the phone claims 06:55.
type Review struct {
	Badge    Badge // the card or PIN, if it belongs to no person; otherwise zero
	Seq      uint64
	For      string // tap or claim
	Name     string
	Kind     string
	Node     string
	Reason   string    // code of the state machine; "" for none
	Received time.Time // zero if it is lost
	Claimed  time.Time // time that the phone claims; zero for none
	Trusted  bool      // the claimed time is plausible
	Record   time.Time // time of the record that the claim would change or precede; zero for none
	Phone    bool      // it is the claim of a phone, and has Online and Others
	Online   time.Time // when the phone reached a server since the claimed time; zero for none
	Others   int       // check-ins that reached a server at the claimed time
	Evidence Evidence
	Key      string

	CountsAt  time.Time // the time that counts if it is accepted unchanged; zero unless that is in doubt
	TakesTime bool      // the form may give it another time
	NeedsTime bool      // CountsAt is only the time of a restart, so the form must give one
}
