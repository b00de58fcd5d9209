package frontdesk

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Told reports whether the parents of a missing pupil were notified. The zero value shows nothing.
type Told struct {
	// Status is the state of the notification, such as "sent", "held" or "failed". It selects the text told.STATUS.
	Status string
	At     time.Time // when the parents were told; zero if they were not
	IsOpen bool      // a member of staff still has to contact the parents

	IsUnsure bool // the message has failed, but may have arrived
	// IsOnlyAccepted reports whether At is only the time at which WhatsApp's Cloud API accepted the message. Its
	// delivery is then unknown.
	IsOnlyAccepted bool
	WasEnteredLate bool // the absence was entered too late for a message
}

// Untold lists the pupils whose parents have not been notified, and whom a member of staff must follow up.
type Untold struct {
	// Pupils is the number of those pupils.
	Pupils int
	// Names names the first few of them, and Unnamed counts the rest.
	Names   []string
	Unnamed int // the other pupils
	Rows    []UntoldRow
}

// UntoldRow is one pupil of Untold, with the actions that the user may take.
type UntoldRow struct {
	Subject
	Told
	Name, Class string
	// OtherDay is the day that the message is about. It is zero for today.
	OtherDay time.Time
	// DayPath is the path of the pupil's day. It is "" if the user may not open that page.
	DayPath string

	// Type is the kind of message: "absent", "late", or "retraction", which takes back an earlier message. Fault is why
	// sending it failed, or "".
	Type, Fault string
	// Unsure reports whether the message may have arrived nevertheless.
	Unsure bool
	// IsPresent reports whether the pupil is present, although the last message said otherwise.
	IsPresent bool
	// Holds lists the reasons why the message is held back.
	Holds []NoticeHold

	Contact *ui.ContactButton // nil unless the user may see the guardians

	MaySend bool
	// Numbers is the path of the page with the guardians' phone numbers. It is "" unless a number is missing or may be
	// wrong.
	Numbers string
	// MayFix reports whether the user may change the phone numbers on that page.
	MayFix bool
}
