package attendance

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// At the end of a month, a school prints and signs each class's attendance report. Attendance is otherwise computed
// anew on each read, so a [Closing] stores what was signed, as a [Fact].
//
// An attendance code is the result for one person in one session, such as present, late or absent. A day has up to two
// sessions, such as a morning and an afternoon, and [DayCodes] holds their codes.

// MonthLayout is the form of a month in the API.
const MonthLayout = "2006-01"

// Month returns the days of the month that contains d.
func (d Day) Month() DayRange {
	first := d - Day(d.Time().Day()-1)
	return DayRange{first, DateOf(first.Time().AddDate(0, 1, 0))}
}

// ParseMonth returns the days of a month in MonthLayout.
func ParseMonth(s string) (DayRange, bool) {
	t, err := time.Parse(MonthLayout, s)
	if err != nil {
		return DayRange{}, false
	}
	first := DateOf(t)
	return first.Month(), first > 0
}

const (
	// MaxLines is the maximum number of people in a closing. It allows a full group to replace all of its members
	// within the month.
	MaxLines = 2 * MaxGroupMembers
	// maxSmallLines is the number of people that fit in maxFactCommand.
	maxSmallLines = 100

	// maxLineBytes bounds an encoded line: a user id, 31 days with their count, and three totals of minutes.
	maxLineBytes = 5 + 32 + 3*3
	// maxClosingCommand is the size limit that fits the largest closing. A closing is a single command, so it is stored
	// whole or not at all.
	maxClosingCommand = MaxCommandBytes + MaxLines*maxLineBytes
)

// Closing is an immutable revision of a group's finalized monthly report. The school closes a month in order to print
// and sign that report, and closing the month again adds a revision. A stored closing contains no names of people, so
// erasing a user leaves it unchanged; see [Imprint].
//
// The last revision determines whether an absence in its month is Absent or Unknown, so that a later rule change cannot
// alter a signed report.
type Closing struct {
	GroupID  uint64
	Month    Day    // its first day
	Revision uint32 // counted from 1
	At       Millis // time of the decision; 0 in a command
	Name     string // the group's name
	Reason   string // the explanation that was entered with the revision
	Lines    []Line // ascending by user

	Edition    uint32 // see [Edition]; 0 in a closing of 0.4.0 or earlier
	HasMinutes bool   // the lines include minutes worked; requires an Edition

	// FirstCounted is the first day that the report covers, if it leaves out the start of its month, as when the school
	// began to record attendance on the 15th. Otherwise it is 0. It is always 0 in a revision of 0.6.0 or earlier,
	// which thus prints as it did when it was signed.
	FirstCounted Day

	// Imprint is nil in a revision of 0.8.0 or earlier, and in a revision that was stored during the upgrade from that
	// release. Such a revision prints the present letterhead, signers and names of people.
	Imprint *Imprint
	// Cause is the seq of the event that stored the note, correction or undo behind the revision, or 0. That event
	// contains the typed reason, which is personal data. A Cause requires an Imprint.
	Cause uint64
}

var closingDescriptor = descriptor{
	name: "closing", empty: Closing{}, immutable: true, permanent: true,
}

// Kind implements Content.
func (Closing) Kind() FactKind { return ClosingFact }

// Subject implements Content.
func (Closing) Subject() uint64 { return 0 }

// Days implements Content.
func (x Closing) Days() DayRange { return x.Month.Month() }

// NamedGroups implements Content.
func (x Closing) NamedGroups() []uint64 { return []uint64{x.GroupID} }

// Group implements GroupContent.
func (x Closing) Group() uint64 { return x.GroupID }

// OwnReason returns the reason that was typed for closing the month again. A revision with a Cause has none: its Reason
// may be a copy that 0.9.0 has made, and that an erasure cannot reach.
func (x Closing) OwnReason() string {
	if x.Cause != 0 {
		return ""
	}
	return x.Reason
}

// Line returns the line of a user.
func (x Closing) Line(user uint64) (l Line, ok bool) {
	i, ok := slices.BinarySearchFunc(x.Lines, user, func(l Line, id uint64) int { return cmp.Compare(l.UserID, id) })
	if !ok {
		return Line{}, false
	}
	return x.Lines[i], true
}

// Coverage returns the part of the month that the revision states as covered.
func (x Closing) Coverage() Coverage { return Coverage{x.Days(), max(x.Month, x.FirstCounted)} }

func (x Closing) isLarge() bool { return len(x.Lines) > maxSmallLines }

// Line contains one person's attendance codes for consecutive days.
type Line struct {
	UserID  uint64
	Days    []DayCodes
	Minutes WorkMinutes // totals of all days; zero unless Closing.HasMinutes
}

// Vouches reports whether stored, a line of the closing, has the same user and results as other. Minutes are compared
// only if the closing includes them.
func (x Closing) Vouches(stored, other Line) bool {
	isSame := stored.UserID == other.UserID && slices.Equal(stored.Days, other.Days)
	return isSame && (!x.HasMinutes || stored.Minutes == other.Minutes)
}

// Fingerprint returns a hash of the group, the month and the lines that is short enough to compare on paper.
func (x Closing) Fingerprint() string {
	sum := sha256.Sum256(encode(func(c codec) {
		x.canonSheet(c)
		x.canonMinutes(c)
	}))
	return fmt.Sprintf("%X-%X-%X-%X", sum[0:2], sum[2:4], sum[4:6], sum[6:8])
}

func (x Closing) check() error {
	days := x.Days()
	switch {
	case x.GroupID == 0:
		return invalid.New("group_id", invalid.Missing)
	case len(x.Lines) > MaxLines:
		return invalid.New("group_id", invalid.TooMany, MaxLines)
	case x.Month != days.Since || x.Revision == 0 || x.At != 0:
		return errors.New("a closing needs the first day of its month, a revision and no time")
	case x.hasLayout3() && x.Edition < firstEdition:
		return fmt.Errorf("edition %d of a closing is below %d", x.Edition, firstEdition)
	case x.hasLayout4() && (x.FirstCounted <= days.Since || x.FirstCounted > days.Until):
		return fmt.Errorf("first counted day %v of a closing is not within its month", x.FirstCounted)
	case x.Cause != 0 && x.Imprint == nil:
		return errors.New("the cause of a closing needs an imprint")
	}
	if x.Imprint != nil {
		if err := x.Imprint.check(); err != nil {
			return err
		}
	}
	// The lines must be ascending by user, and have valid codes for each day of the month.
	var last uint64
	for _, l := range x.Lines {
		if l.UserID <= last || len(l.Days) != days.Len() || slices.ContainsFunc(l.Days, DayCodes.isInvalid) {
			return fmt.Errorf("line of user %d is out of order or not valid", l.UserID)
		}
		if m := l.Minutes; min(m.Worked, m.Late, m.Early) < 0 || (!x.HasMinutes && m != WorkMinutes{}) {
			return fmt.Errorf("minutes of user %d are not valid", l.UserID)
		}
		last = l.UserID
	}
	return cmp.Or(CheckDay("month", x.Month), CheckName(x.Name), CheckText("reason", x.Reason, MaxName))
}

// isInvalid reports whether a code is out of range, or the second session has a code and the first has none.
func (l DayCodes) isInvalid() bool { return max(l[0], l[1]) > Unknown || (l[0] == 0 && l[1] != 0) }

// canon writes or reads the fields of the stored form. Fields that were added later are appended in further layouts,
// each with a pair of methods: has… reports whether the layout is needed, and canon… encodes it.
func (x Closing) canon(c codec) Content {
	c.fields(&x.Revision, &x.At, &x.Name, &x.Reason)
	x.canonSheet(c)
	return x
}

// canonSheet writes or reads the group, the month and the attendance codes.
func (x *Closing) canonSheet(c codec) {
	c.fields(&x.GroupID, (*int32)(&x.Month))
	items(c, &x.Lines, MaxLines, (*Line).canon)
}

func (x Closing) hasLayout3() bool { return x.Edition != 0 || x.HasMinutes }

func (x Closing) canonLayout3(c codec) Content {
	c.fields(&x.Edition, &x.HasMinutes)
	x.canonMinutes(c)
	return x
}

func (x Closing) hasLayout4() bool { return x.FirstCounted != 0 }

func (x Closing) canonLayout4(c codec) Content {
	c.fields((*int32)(&x.FirstCounted))
	return x
}

func (x Closing) hasLayout5() bool { return x.Imprint != nil }

func (x Closing) canonLayout5(c codec) Content {
	if c.r != nil {
		x.Imprint = new(Imprint)
	}
	x.Imprint.canon(c)
	c.fields(&x.Cause)
	return x
}

// chosen returns the closing without the fields that its hashes omit.
func (x Closing) chosen() Content {
	x.Imprint, x.Cause = nil, 0
	return x
}

// canonMinutes writes or reads the minutes of each line. It does nothing for a closing without minutes.
func (x *Closing) canonMinutes(c codec) {
	if !x.HasMinutes {
		return
	}
	for i := range x.Lines {
		m := &x.Lines[i].Minutes
		c.fields((*int32)(&m.Worked), (*int32)(&m.Late), (*int32)(&m.Early))
	}
}

// canon packs each day into one byte, with the code of the second session in the upper four bits.
func (l *Line) canon(c codec) {
	packed := make([]byte, 0, len(l.Days))
	for _, day := range l.Days {
		packed = append(packed, byte(day[0]|day[1]<<4))
	}
	c.fields(&l.UserID, &packed)
	if c.r == nil {
		return
	}
	l.Days = slices.Grow(l.Days, len(packed))
	for _, b := range packed {
		l.Days = append(l.Days, DayCodes{Code(b & 0xf), Code(b >> 4)})
	}
}
