package ui

import "time"

// NoticeCounts are today's messages to guardians in figures.
type NoticeCounts struct {
	Held, Failed, Waiting, Sent, Expired int

	Fault string // why the gateway takes none; selects the text gatewayfault.FAULT
}

// NoticeLine is the line of the front desk about those messages.
type NoticeLine struct {
	NoticeCounts
	HasGateway bool
}

// Notices is the page of today's messages.
type Notices struct {
	Inputs
	NoticeCounts
	Now             time.Time
	Enabled, MaySet bool

	All      *HeldNotices // of several classes, with the reasons that they share
	Classes  []HeldNotices
	Failures []NoticeRow
	Rows     []NoticeRow // all others

	AbsentAgain []NoticeRow // sent retractions of a letter that has returned

	Untold        []NoticeRow // absent pupils without a number
	NoNumber      []PupilsOfClass
	WithoutNumber int
}

// PupilsOfClass has the names of some pupils.
type PupilsOfClass struct {
	Group  uint64
	Class  string
	Pupils []string
}

// HeldNotices are messages that one decision sends or discards.
type HeldNotices struct {
	PupilsOfClass
	Count   int
	IDs     string // separated by spaces
	Reasons []NoticeHold
	// Roll leads to the roll, if all messages wait for one. Sending them would then change nothing.
	Roll string
}

// NoticeHold is a reason for the hold. It selects the text hold.REASON.
type NoticeHold struct {
	Reason, Name string
	Since        time.Time
	Count, Of    int
	NotTaken     bool
}

// NoticeRow is one message.
type NoticeRow struct {
	ID, User              uint64
	Name, Class, Guardian string
	Date                  string
	OtherDay              time.Time // zero for today
	Session               int
	Type, Code            string
	State, Fault          string
	Unsure                bool // the gateway may have taken it in an attempt without a response
	At                    time.Time
}
