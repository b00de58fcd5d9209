package attendance

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Staff can correct what was recorded, for example with "arrived at 06:55" for a pupil who forgot the card. The
// check-ins stay unchanged: the [Correction] is stored beside them as a [Fact], and is applied on each read.
//
// Its attendance code is the result, such as present or late.

// Override is the correction of an arrival or a departure. The zero value keeps the recorded time.
type Override struct {
	Set bool
	At  Minute // or NoTime
}

// NoTime is the time of an Override that discards the recorded one.
const NoTime Minute = -1

// String returns "keep", "none" or the time.
func (o Override) String() string {
	switch {
	case !o.Set:
		return "keep"
	case o.At == NoTime:
		return "none"
	}
	return o.At.String()
}

// ParseOverride is the inverse of String.
func ParseOverride(s string) (Override, bool) {
	switch s {
	case "keep":
		return Override{}, true
	case "none":
		return Override{true, NoTime}, true
	}
	at, ok := ParseMinute(s)
	return Override{true, at}, ok
}

func (o Override) check(field string) error {
	// An override is valid if it survives formatting and parsing.
	if parsed, ok := ParseOverride(o.String()); !ok || parsed != o {
		return invalid.New(field, invalid.OutOfRange)
	}
	return nil
}

// Discard identifies a check-in that a correction excludes from attendance.
type Discard struct {
	Kind Kind
	At   Millis // the time at which the check-in counts ([Record.FirstSeenAt])
}

// MaxDiscards bounds the check-ins that one correction discards.
const MaxDiscards = 50

// Parts is a bit set that selects what earlier corrections have set: the arrival, the departure, the attendance code,
// or the discarded check-ins.
type Parts uint8

// Parts of a correction. The values are append-only.
const (
	InPart Parts = 1 << iota
	OutPart
	CodePart
	DiscardsPart

	allParts = DiscardsPart<<1 - 1
)

var partNames = []string{"in", "out", "code", "discards"}

// Names returns the names used in the API.
func (p Parts) Names() (names []string) {
	for i, name := range partNames {
		if p&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// ParsePart is the inverse of Names for one part.
func ParsePart(name string) (Parts, bool) {
	if i := slices.Index(partNames, name); i >= 0 {
		return 1 << i, true
	}
	return 0, false
}

// Correction manually overrides a person's times or attendance code in one session. There are two forms.
//
// A partial correction changes only the parts that it sets; see [EvalInput.Corrections]. For example, correcting the
// departure to 11:00 keeps an earlier correction of the arrival.
//
// A whole correction is the form that 0.2.0 stored. It replaces all earlier whole corrections, and NoTime in it
// discards all check-ins of that kind.
type Correction struct {
	UserID       uint64
	Day          Day
	Session      uint8 // counted from 1
	In, Out      Override
	Code         Code // Present … Absent; with 0, the code is computed from the times
	Reason, Text string

	// The following fields are zero in a whole correction. All corrections of 0.2.0 are whole.
	After    uint64    // number of the newest event when the correction was entered; orders partial corrections
	Clears   Parts     // the parts of earlier corrections to revert
	Discards []Discard // check-ins to exclude, including those that a NoTime in In or Out stands for
}

// IsPartial reports whether the correction changes only the parts that it sets.
func (x Correction) IsPartial() bool { return x.After != 0 }

var correctionDescriptor = descriptor{name: "correction", empty: Correction{}, personal: true}

// Kind implements Content.
func (Correction) Kind() FactKind { return CorrectionFact }

// Subject implements Content.
func (x Correction) Subject() uint64 { return x.UserID }

// Days implements Content.
func (x Correction) Days() DayRange { return x.Day.Only() }

// NamedGroups implements Content.
func (Correction) NamedGroups() []uint64 { return nil }

// A correction is a decision that users may not make about themselves, and it sets attendance codes.
func (Correction) isRuling() bool  { return true }
func (Correction) setsCodes() bool { return true }

func (x Correction) erase() Content {
	x.Reason, x.Text = "", ""
	return x
}

func (x Correction) check() error {
	switch {
	case x.UserID == 0:
		return invalid.New("user_id", invalid.Missing)
	case x.Reason == "":
		return invalid.New("reason", invalid.Missing)
	case x.Out.Set && x.Out.At != NoTime && x.In.At > x.Out.At:
		// The corrected arrival is later than the corrected departure.
		return invalid.New("in", invalid.After, "out")
	case len(x.Discards) > MaxDiscards:
		return invalid.New("discards", invalid.TooMany, MaxDiscards)
	case slices.ContainsFunc(x.Discards, func(d Discard) bool { return (d.Kind != In && d.Kind != Out) || d.At <= 0 }):
		return invalid.New("discards", invalid.BadItem)
	case x.Clears > allParts:
		return invalid.New("clear", invalid.BadItem)
	case x.hasAppended() && !x.IsPartial():
		return errors.New("only a partial correction takes parts back or names check-ins")
	}
	return cmp.Or(
		CheckDay("date", x.Day), checkRange("session", x.Session, 1, MaxSessions), x.In.check("in"), x.Out.check("out"),
		checkRange("code", x.Code, 0, Absent), CheckText("reason", x.Reason, MaxText), CheckText("text", x.Text, MaxText),
	)
}

// canon writes or reads the fields of the stored form. Fields that were added later are appended in further layouts,
// each with a pair of methods: has… reports whether the layout is needed, and canon… encodes it.
func (x Correction) canon(c codec) Content {
	c.fields(&x.UserID, (*int32)(&x.Day), &x.Session, (*uint8)(&x.Code))
	c.fields(&x.In.Set, (*int32)(&x.In.At), &x.Out.Set, (*int32)(&x.Out.At))
	c.personalFields(&x.Reason, &x.Text)
	return x
}

func (x Correction) hasAppended() bool { return x.After != 0 || x.Clears != 0 || len(x.Discards) > 0 }

func (x Correction) canonAppended(c codec) Content {
	c.fields(&x.After, (*uint8)(&x.Clears))
	items(c, &x.Discards, MaxDiscards, func(d *Discard, c codec) { c.fields((*uint8)(&d.Kind), &d.At) })
	return x
}

// chosen returns the correction as the client sent it, for the hash that recognizes a retry ([Command.BodyHash]). It
// drops what the receiving node added: After, and the discards into which the node expanded a NoTime.
func (x Correction) chosen() Content {
	none := Override{true, NoTime}
	x.After = 0
	x.Discards = slices.DeleteFunc(slices.Clone(x.Discards), func(d Discard) bool {
		return (d.Kind == In && x.In == none) || (d.Kind == Out && x.Out == none)
	})
	return x
}
