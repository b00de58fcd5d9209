package ui

import "time"

// NoticeCounts counts today's messages to guardians, by state.
type NoticeCounts struct {
	Held, Waiting, Sent, Expired int

	Fault string // why the gateway accepts no messages; selects the text gatewayfault.FAULT

	IsCloudAPI bool // a sent message is only known to be accepted
}

// NoticeLine is the line on the front desk page that summarizes today's messages to guardians.
type NoticeLine struct {
	NoticeCounts
	HasGateway bool
}

// Notices is the page with today's messages to guardians.
type Notices struct {
	Inputs
	NoticeCounts
	Now             time.Time
	Enabled, MaySet bool
	Class           string // path of the class of a homeroom teacher; "" for the front desk

	Untold       Untold
	MoreUntold   ByClass
	ExpiredItems int    // the rows of Untold whose messages have expired
	ExpiredIDs   string // the ids of those messages, separated by spaces

	All     *HeldNotices // of several classes, with the reasons that they share
	Classes []HeldNotices
	Rows    []NoticeRow // all others
	More    ByClass     // those without a row

	NoNumber      []PupilsOfClass
	WithoutNumber int
}

// PupilsOfClass contains the names of some pupils of one class.
type PupilsOfClass struct {
	Group  uint64
	Class  string
	Pupils []string
}

// HeldNotices is a set of messages that are held back, because the absences may be wrong. One decision by a member of
// staff sends or discards them all.
type HeldNotices struct {
	PupilsOfClass
	Count   int
	IDs     string // separated by spaces
	Reasons []NoticeHold
}

// NoticeHold is a reason why messages are held. It selects the text hold.REASON.
type NoticeHold struct {
	Reason, Name string
	Since        time.Time
	Count, Of    int
}

// NoticeRow is one message.
type NoticeRow struct {
	ID, User              uint64
	Name, Class, Guardian string
	DayPath               string    // "" if the caller may not open the day
	OtherDay              time.Time // zero for today
	Session               int
	Type, Code            string
	State                 string
	Unsure                bool // the gateway may have taken it in an attempt without a response
	At                    time.Time
}
