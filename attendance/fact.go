package attendance

import (
	"cmp"
	"errors"

	"hadir/attendance/invalid"
)

// Fact is what a person has entered about school days and the site. It is also the detail of the events about it.
type Fact struct {
	ID  uint64 // counted for each kind
	Seq uint64 // of the event of its last change
	Content
}

// Content is a Schedule, an Assignment, a SpecialDay, a Note, a Correction, a Duty, a RollCall, a Closing or a Place.
type Content interface {
	// Kind returns the type.
	Kind() FactKind
	// Subject returns the user whom it is about; 0 for groups and the site.
	Subject() uint64
	// Days returns the days on which it may apply.
	Days() Period
	// check returns an error if a command cannot have it, whatever the state is.
	check() error
	// canon writes the fields, or reads them and returns the content that has them.
	canon(c codec) Content
}

// FactKind is the type of a fact. The values are append-only.
type FactKind uint8

// The kinds.
const (
	ScheduleFact   FactKind = 1
	AssignmentFact FactKind = 2
	SpecialDayFact FactKind = 3
	NoteFact       FactKind = 4
	CorrectionFact FactKind = 5
	DutyFact       FactKind = 6
	RollCallFact   FactKind = 7
	ClosingFact    FactKind = 8
	PlaceFact      FactKind = 9
)

// String returns the name used in the API.
func (k FactKind) String() string { return nameOf(factNames, k) }

var factNames = map[FactKind]string{
	ScheduleFact: "schedule", AssignmentFact: "assignment", SpecialDayFact: "special_day", NoteFact: "note",
	CorrectionFact: "correction", DutyFact: "duty", RollCallFact: "roll_call", ClosingFact: "closing", PlaceFact: "place",
}

var emptyContents = map[FactKind]Content{
	ScheduleFact: Schedule{}, AssignmentFact: Assignment{}, SpecialDayFact: SpecialDay{}, NoteFact: Note{},
	CorrectionFact: Correction{}, DutyFact: Duty{}, RollCallFact: RollCall{}, ClosingFact: Closing{}, PlaceFact: Place{},
}

// Kind implements Content.
func (Schedule) Kind() FactKind   { return ScheduleFact }
func (Assignment) Kind() FactKind { return AssignmentFact }
func (SpecialDay) Kind() FactKind { return SpecialDayFact }
func (Note) Kind() FactKind       { return NoteFact }
func (Correction) Kind() FactKind { return CorrectionFact }
func (Duty) Kind() FactKind       { return DutyFact }
func (RollCall) Kind() FactKind   { return RollCallFact }
func (Closing) Kind() FactKind    { return ClosingFact }
func (Place) Kind() FactKind      { return PlaceFact }

// Subject implements Content.
func (Schedule) Subject() uint64     { return 0 }
func (a Assignment) Subject() uint64 { return a.UserID }
func (SpecialDay) Subject() uint64   { return 0 }
func (n Note) Subject() uint64       { return n.UserID }
func (x Correction) Subject() uint64 { return x.UserID }
func (d Duty) Subject() uint64       { return d.UserID }
func (RollCall) Subject() uint64     { return 0 }
func (Closing) Subject() uint64      { return 0 }
func (Place) Subject() uint64        { return 0 }

// Days implements Content.
func (Schedule) Days() Period     { return Always() }
func (a Assignment) Days() Period { return a.Period }
func (d Dates) Days() Period      { return Period{d.First, d.Last + 1} }
func (x Correction) Days() Period { return x.Day.Only() }
func (r RollCall) Days() Period   { return r.Day.Only() }
func (x Closing) Days() Period    { return x.Month.Month() }
func (Place) Days() Period        { return Always() }

// Dates are the days from First to Last, at most MaxDates.
type Dates struct{ First, Last Day }

// MaxDates is the number of days of a leap year.
const MaxDates = 366

// CheckDates returns an invalid.Field named first or last for invalid dates.
func (d Dates) CheckDates() error {
	return cmp.Or(CheckDay("first", d.First), checkRange("last", d.Last, d.First, min(d.First+MaxDates, Forever)-1))
}

// IsRuling reports whether a fact is a decision about its subject, which another person has to make.
func IsRuling(c Content) bool {
	switch c := c.(type) {
	case Note:
		return c.State == Approved || c.State == Refused
	case Correction:
		return true
	}
	return false
}

// SetsLetters reports whether a fact is a correction or an approved leave.
func SetsLetters(c Content) bool {
	if n, ok := c.(Note); ok {
		return n.excuses()
	}
	return IsRuling(c)
}

// Erase returns the fact without personal data.
func (f Fact) Erase() Fact {
	switch c := f.Content.(type) {
	case Note:
		c.Text = ""
		f.Content = c
	case Correction:
		c.Reason, c.Text = "", ""
		f.Content = c
	}
	return f
}

func (f Fact) canon(c codec) Detail {
	var kind FactKind
	if c.r == nil {
		kind = f.Kind()
	}
	c.version()
	c.fields(&f.ID, &f.Seq, (*uint8)(&kind))
	if c.r != nil {
		f.Content = emptyContents[kind]
	}
	if f.Content == nil {
		c.r.fail("kind of fact is not known")
		return f
	}
	f.Content = f.Content.canon(c)
	return f
}

// Encode returns the stored form of the fact.
func (f Fact) Encode() []byte { return encode(func(c codec) { f.canon(c) }) }

// DecodeFact reads what Encode wrote.
func DecodeFact(b []byte) (Fact, error) {
	return decode(b, func(f *Fact, c codec) { *f, _ = f.canon(c).(Fact) })
}

// PutFact creates (ID 0) or replaces a fact; a schedule keeps its other versions. It is refused unless Seq is that of the
// stored fact, on which the sender has based the change and checked its rights.
type PutFact Fact

// DeleteFact deletes a fact. Seq is as in PutFact.
type DeleteFact struct {
	Kind    FactKind
	ID, Seq uint64
	Since   Day // deletes only the version of a schedule that begins then; 0 for the whole fact
}

func (b PutFact) check() error {
	if b.Content == nil {
		return errors.New("fact is missing")
	}
	if s, ok := b.Content.(Schedule); ok && b.ID == 0 && len(s.Versions) == 0 {
		return invalid.New("week", invalid.Missing)
	}
	if (b.Kind() == RollCallFact || b.Kind() == ClosingFact) && b.ID != 0 {
		return errors.New("a roll call or a closing is followed by a new one, without an id")
	}
	return b.Content.check()
}

// level returns the lowest command level that has the fact.
func (b PutFact) level() uint32 {
	switch c := b.Content.(type) {
	case Place:
		return PlaceLevel
	case Closing:
		return RecapLevel
	case Duty, RollCall:
		return DeskLevel
	case Note:
		if c.Code == Late {
			return DeskLevel
		}
	}
	return SchoolDayLevel
}

func (b DeleteFact) check() error {
	if emptyContents[b.Kind] == nil || b.Kind == ClosingFact || (b.Since != 0 && b.Kind != ScheduleFact) {
		return errors.New("kind of fact is not valid")
	}
	return need("fact id", b.ID)
}

// The key does not protect Seq, because a retry finds a newer one.
func (b PutFact) canon(c codec)    { Fact{ID: b.ID, Content: b.Content}.canon(c) }
func (b DeleteFact) canon(c codec) { c.fields((*uint8)(&b.Kind), &b.ID, (*int32)(&b.Since)) }
