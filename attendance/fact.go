package attendance

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Fact is a stored entity other than a user, group or check-in, such as a schedule, a leave note or a roll call. It is
// also the detail of the events that change it.
//
// All kinds of fact share two commands, [PutFact] and [DeleteFact], and the encoding in this file. An attendance code
// is a result such as present or late, which some names call a letter.
type Fact struct {
	ID  uint64 // unique within its kind
	Seq uint64 // sequence number of the event that last changed the fact
	Content
}

// Order returns the fact's position in [EvalInput.Entered], where later facts take precedence. That is its Seq, but an
// edited special day keeps its earlier position. Renaming or extending Ramadan therefore leaves an exam day within it
// as it is.
func (f Fact) Order() uint64 {
	if day, ok := f.Content.(SpecialDay); ok && day.Rank != 0 {
		return day.Rank
	}
	return f.Seq
}

// CompareOrder compares two facts by their [Fact.Order].
func CompareOrder(a, b Fact) int { return cmp.Compare(a.Order(), b.Order()) }

// Content is the part of a fact that depends on its kind. Each kind has a file with its type and its [descriptor].
type Content interface {
	// Kind returns the kind of the fact.
	Kind() FactKind
	// Subject returns the user that the fact is about, or 0 for a fact about groups or the whole school.
	Subject() uint64
	// Days returns the days on which the fact may apply.
	Days() DayRange
	// NamedGroups returns the groups that must exist when the fact is stored.
	NamedGroups() []uint64
	// check returns an error if the content is invalid in a command, whatever the state is.
	check() error
	// canon writes the fields, or reads them. It returns the content with the values that were read.
	canon(c codec) Content
}

// GroupContent is content about one group instead of a user.
type GroupContent interface {
	Content
	// Group returns the group that the fact is about.
	Group() uint64
}

// ruling is content that can be a decision about its subject, such as approved leave. See [IsRuling] and [SetsCodes].
type ruling interface {
	isRuling() bool
	setsCodes() bool
}

// erasable is content with personal data, which its canon method passes to codec.personalFields.
type erasable interface {
	// erase returns the content without its personal data.
	erase() Content
}

// appended is content with fields in layout 2 of a fact.
//
// A stored fact begins with a layout version. Layout 1 contains the fields of Content.canon, and each later layout
// appends more fields, so that old facts keep their bytes. A fact is written in the lowest layout that holds all of its
// non-zero fields. A kind implements only the interfaces of the layouts that add fields to it.
type appended interface {
	// hasAppended reports whether any field of layout 2 is set.
	hasAppended() bool
	// canonAppended is like canon, for the fields of layout 2.
	canonAppended(c codec) Content
}

// layout3 is content with fields that follow those of layout 2.
type layout3 interface {
	// hasLayout3 reports whether any field of layout 3 is set.
	hasLayout3() bool
	// canonLayout3 is like canon, for the fields of layout 3.
	canonLayout3(c codec) Content
}

// layout4 is content with fields that follow those of layout 3.
type layout4 interface {
	// hasLayout4 reports whether any field of layout 4 is set.
	hasLayout4() bool
	// canonLayout4 is like canon, for the fields of layout 4.
	canonLayout4(c codec) Content
}

// layout5 is content with fields that follow those of layout 4.
type layout5 interface {
	// hasLayout5 reports whether any field of layout 5 is set.
	hasLayout5() bool
	// canonLayout5 is like canon, for the fields of layout 5.
	canonLayout5(c codec) Content
}

// completed is content in which the receiving node fills in fields, such as a default or a random secret.
type completed interface {
	// chosen returns only what the client chose, so that a retry has the same [Command.BodyHash].
	chosen() Content
}

func hasAppended(c Content) bool {
	a, ok := c.(appended)
	return ok && a.hasAppended()
}

func hasLayout3(c Content) bool {
	l, ok := c.(layout3)
	return ok && l.hasLayout3()
}

func hasLayout4(c Content) bool {
	l, ok := c.(layout4)
	return ok && l.hasLayout4()
}

func hasLayout5(c Content) bool {
	l, ok := c.(layout5)
	return ok && l.hasLayout5()
}

// FactKind is the type of a fact. The values are append-only.
type FactKind uint8

// Kinds of fact.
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
	GuardianFact   FactKind = 10
	NoticeFact     FactKind = 11
	LinkFact       FactKind = 12
	LessonFact     FactKind = 13

	ObservationFact   FactKind = 14
	EarlierTotalsFact FactKind = 15
	OutageFact        FactKind = 16
)

// descriptors has a row for each kind.
var descriptors = [...]descriptor{
	ScheduleFact:   scheduleDescriptor,
	AssignmentFact: assignmentDescriptor,
	SpecialDayFact: specialDayDescriptor,
	NoteFact:       noteDescriptor,
	CorrectionFact: correctionDescriptor,
	DutyFact:       dutyDescriptor,
	RollCallFact:   rollCallDescriptor,
	ClosingFact:    closingDescriptor,
	PlaceFact:      placeDescriptor,
	GuardianFact:   guardianDescriptor,
	NoticeFact:     noticeDescriptor,
	LinkFact:       linkDescriptor,
	LessonFact:     lessonDescriptor,

	ObservationFact:   observationDescriptor,
	EarlierTotalsFact: earlierTotalsDescriptor,
	OutageFact:        outageDescriptor,
}

// descriptor contains the properties that all facts of a kind share. It is zero for an unknown kind.
type descriptor struct {
	name  string  // in the API
	empty Content // the zero value of its type

	changesNoCodes bool // no attendance code depends directly on a fact of this kind
	personal       bool // a fact belongs to the user that it is about; see [FactKind.IsPersonal]
	immutable      bool // a command cannot name a fact's id to change it
	permanent      bool // a command cannot delete a fact of this kind
}

func (k FactKind) describe() descriptor {
	if int(k) >= len(descriptors) {
		return descriptor{}
	}
	return descriptors[k]
}

// FactKinds returns all kinds, ascending.
func FactKinds() (all []FactKind) {
	for k := 1; k < len(descriptors); k++ {
		all = append(all, FactKind(k))
	}
	return all
}

// String returns the name used in the API.
func (k FactKind) String() string {
	if name := k.describe().name; name != "" {
		return name
	}
	return nameOf(nil, k)
}

// Empty returns the zero value of the kind's type, or nil for an unknown kind.
func (k FactKind) Empty() Content { return k.describe().empty }

// ChangesCodes reports whether facts of this kind directly affect attendance codes. It is false for roll calls and
// lessons: each of their marks, such as "absent", is stored as an [Observation], and acts through that.
func (k FactKind) ChangesCodes() bool { return !k.describe().changesNoCodes }

// IsPersonal reports whether a fact of this kind belongs to its subject. If so, an update keeps the subject, the
// subject may see the fact's events, and the fact affects only the subject's attendance codes.
func (k FactKind) IsPersonal() bool { return k.describe().personal }

// Dates is an inclusive range of days. CheckDates accepts at most MaxDates days.
type Dates struct{ First, Last Day }

// MaxDates is the number of days of a leap year.
const MaxDates = 366

// Days returns the dates as a half-open range.
func (d Dates) Days() DayRange { return DayRange{d.First, d.Last + 1} }

// CheckDates returns an invalid.Field named first or last for invalid dates.
func (d Dates) CheckDates() error {
	return cmp.Or(CheckDay("first", d.First), checkRange("last", d.Last, d.First, min(d.First+MaxDates, Forever)-1))
}

// IsRuling reports whether c is a decision that its subject may not make themselves, such as the approval of leave.
func IsRuling(c Content) bool {
	r, ok := c.(ruling)
	return ok && r.isRuling()
}

// SetsCodes reports whether c is a ruling (see [IsRuling]) that sets attendance codes: a correction or approved
// leave.
func SetsCodes(c Content) bool {
	r, ok := c.(ruling)
	return ok && r.setsCodes()
}

// Erase returns the fact without personal data.
func (f Fact) Erase() Fact {
	if c, ok := f.Content.(erasable); ok {
		f.Content = c.erase()
	}
	return f
}

// canon writes or reads the header, and then the content's fields of each layout up to the fact's version.
func (f Fact) canon(c codec) Detail {
	var kind FactKind
	if c.r == nil {
		kind = f.Kind()
	}
	version := c.layout(hasAppended(f.Content), hasLayout3(f.Content), hasLayout4(f.Content), hasLayout5(f.Content))
	c.fields(&f.ID, &f.Seq, (*uint8)(&kind))
	if c.r != nil {
		f.Content = kind.Empty()
	}
	if f.Content == nil {
		c.r.fail("kind of fact is not known")
		return f
	}
	f.Content = f.Content.canon(c)
	if a, ok := f.Content.(appended); ok && version >= 2 {
		f.Content = a.canonAppended(c)
	}
	if l, ok := f.Content.(layout3); ok && version >= 3 {
		f.Content = l.canonLayout3(c)
	}
	if l, ok := f.Content.(layout4); ok && version >= 4 {
		f.Content = l.canonLayout4(c)
	}
	if l, ok := f.Content.(layout5); ok && version >= 5 {
		f.Content = l.canonLayout5(c)
	}

	// The last layout must have a non-zero field. Otherwise the fact has a shorter encoding.
	switch version {
	case 2:
		c.requireExtension(hasAppended(f.Content))
	case 3:
		c.requireExtension(hasLayout3(f.Content))
	case 4:
		c.requireExtension(hasLayout4(f.Content))
	case 5:
		c.requireExtension(hasLayout5(f.Content))
	}
	return f
}

// Encode returns the stored form of the fact.
func (f Fact) Encode() []byte { return encode(func(c codec) { f.canon(c) }) }

// DecodeFact reads what Encode wrote.
func DecodeFact(b []byte) (Fact, error) {
	return decode(b, func(f *Fact, c codec) { *f, _ = f.canon(c).(Fact) })
}

// SeqOfFact returns the Seq of an encoded fact, without decoding its content.
func SeqOfFact(b []byte) uint64 {
	r := Reader{b: b}
	r.Uint() // version
	r.Uint() // id
	return r.Uint()
}

// PutFact is the command that creates (ID 0) or replaces a fact. A schedule keeps its other versions. An update is
// refused unless Seq matches the stored fact, because the sender prepared and authorized the change against that
// version.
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
	if b.Kind().Empty() == nil { // no node could decode the command
		return fmt.Errorf("%T has no row in descriptors", b.Content)
	}
	// A new schedule needs hours. An update may change only the name.
	if s, ok := b.Content.(Schedule); ok && b.ID == 0 && len(s.Versions) == 0 {
		return invalid.New("week", invalid.Missing)
	}
	if call, ok := b.Content.(RollCall); ok && (call.hasAppended() || call.hasLayout3()) {
		// The later fields of a roll call need the command PutRoll.
		return errors.New("only the roll call command can enter a roll call afterwards or by name")
	}
	if b.Kind() == ObservationFact {
		return errors.New("only a roll call or a lesson enters an observation")
	}
	if b.Kind().describe().immutable && b.ID != 0 {
		return errors.New("a roll call, a closing or a link is followed by a new one, without an id")
	}
	return b.Content.check()
}

func (b DeleteFact) check() error {
	if d := b.Kind.describe(); d.empty == nil || d.permanent || (b.Since != 0 && b.Kind != ScheduleFact) {
		return errors.New("kind of fact is not valid")
	}
	return need("fact id", b.ID)
}

// canon writes the input of [Command.BodyHash]. It omits Seq, because a retry may read a newer Seq from the state.
func (b PutFact) canon(c codec) {
	if a, ok := b.Content.(completed); ok {
		b.Content = a.chosen()
	}
	Fact{ID: b.ID, Content: b.Content}.canon(c)
}

func (b DeleteFact) canon(c codec) { c.fields((*uint8)(&b.Kind), &b.ID, (*int32)(&b.Since)) }
