package frontdesk

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// NoticeCounts counts today's messages to guardians, by state. The school sends such a message when a pupil is absent
// or late. A gateway, which is an external service, delivers it.
type NoticeCounts struct {
	// Held counts the messages that wait for a member of staff, because the absence may be wrong. Waiting counts the
	// messages that are yet to be sent, and Expired those for which it is too late.
	Held, Waiting, Sent, Expired int

	Fault string // why the gateway accepts no messages; selects the text gatewayfault.FAULT

	// IsCloudAPI reports whether the messages go through WhatsApp's Cloud API. A sent message is then only known to be
	// accepted, and not to be delivered.
	IsCloudAPI bool
}

// NoticeLine is the line on the front desk page that summarizes today's messages to guardians.
type NoticeLine struct {
	NoticeCounts
	HasGateway bool
}

// Notices is the page with today's messages to guardians.
type Notices struct {
	ui.Inputs
	NoticeCounts
	Now time.Time
	// Enabled reports whether messages are switched on, and MaySet whether the user may change their settings.
	Enabled, MaySet bool
	Class           string // path of the class of a homeroom teacher; "" for the front desk

	Untold       Untold
	MoreUntold   ui.ByClass
	ExpiredItems int    // the rows of Untold whose messages have expired
	ExpiredIDs   string // the ids of those messages, separated by spaces

	// All combines the held messages of several classes, with the reasons that they share. It may be nil.
	All *HeldNotices
	// Classes contains the held messages of each class.
	Classes []HeldNotices
	// Rows lists the remaining messages.
	Rows []NoticeRow
	// More names the pupils whose messages have no row.
	More ui.ByClass

	// NoNumber lists, by class, the pupils without a guardian's phone number. WithoutNumber counts them.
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
	Count int
	// IDs contains the ids of the messages, separated by spaces.
	IDs     string
	Reasons []NoticeHold
}

// NoticeHold is a reason why messages are held. It selects the text hold.REASON.
type NoticeHold struct {
	// Reason is a code such as "gate_silent". Name names the device, server or pupil that the reason is about.
	Reason, Name string
	// Since is the time that the reason mentions, such as when a device went offline.
	Since time.Time
	// Count and Of are the numbers of a reason such as "20 of the 32 expected pupils are missing".
	Count, Of int
}

// NoticeRow is one message.
type NoticeRow struct {
	ID, User              uint64
	Name, Class, Guardian string
	// DayPath and OtherDay are as in [UntoldRow].
	DayPath  string
	OtherDay time.Time // zero for today
	Session  int
	// Type is "absent", "late" or "retraction". A retraction takes back an earlier message, and Code is then the
	// pupil's attendance code.
	Type, Code string
	State      string
	// Unsure reports whether the gateway may have accepted the message in an attempt that got no response.
	Unsure bool
	At     time.Time
}
