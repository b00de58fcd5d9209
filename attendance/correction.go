package attendance

import (
	"cmp"

	"hadir/attendance/invalid"
)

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
	if parsed, ok := ParseOverride(o.String()); !ok || parsed != o {
		return invalid.New(field, invalid.OutOfRange)
	}
	return nil
}

// Correction overrides the times or the letter of one session. The latest one holds as a whole.
type Correction struct {
	UserID       uint64
	Day          Day
	Session      uint8 // counted from 1
	In, Out      Override
	Code         Code // Present … Absent; 0 leaves the letter to the times
	Reason, Text string
}

var correctionDescriptor = descriptor{name: "correction", empty: Correction{}, level: SchoolDayLevel, personal: true}

// Kind implements Content.
func (Correction) Kind() FactKind { return CorrectionFact }

// Subject implements Content.
func (x Correction) Subject() uint64 { return x.UserID }

// Days implements Content.
func (x Correction) Days() Period { return x.Day.Only() }

// NamedGroups implements Content.
func (Correction) NamedGroups() []uint64 { return nil }

func (Correction) isRuling() bool    { return true }
func (Correction) setsLetters() bool { return true }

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
		return invalid.New("in", invalid.After, "out")
	}
	return cmp.Or(
		CheckDay("date", x.Day), checkRange("session", x.Session, 1, MaxSessions), x.In.check("in"), x.Out.check("out"),
		checkRange("code", x.Code, 0, Absent), CheckText("reason", x.Reason, MaxText), CheckText("text", x.Text, MaxText),
	)
}

func (x Correction) canon(c codec) Content {
	c.fields(&x.UserID, (*int32)(&x.Day), &x.Session, (*uint8)(&x.Code))
	c.fields(&x.In.Set, (*int32)(&x.In.At), &x.Out.Set, (*int32)(&x.Out.At))
	c.personalFields(&x.Reason, &x.Text)
	return x
}
