package facts

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// A correction sets a person's arrival, departure or attendance code by hand, for one session (period of school hours).
// For example, a teacher enters 06:55 for a pupil who forgot to check in. This file reads and checks corrections.
//
// A new correction is partial: it changes only the values that it sets. Release 0.2.0 stored whole corrections, which
// replace the earlier ones. A whole correction stays whole when it is edited.

var corrections = Kind{
	Of:         attendance.CorrectionFact,
	Collection: "corrections",
	Permissions: Permissions{
		List:   access.SignedIn.About(access.People),
		Get:    access.SignedIn.About(access.Person),
		Create: access.Staff.About(access.Person),
		Change: access.Staff.About(access.Person),
		Delete: access.Staff.About(access.Person),
	},
	filters:  []string{"date", "from", "to", "user_id"},
	read:     readCorrection,
	check:    checkCorrection,
	complete: completeCorrection,
}

// allCodes lists the codes that a correction may set. With 0, the code is computed from the times.
var allCodes = append([]attendance.Code{0, attendance.Present, attendance.Absent}, noteCodes...)

var errLaterDay = problem.Forbidden(problem.RuleFutureDay, "Only an administrator corrects a day that has not begun.")

func readCorrection(r reader, old attendance.Content) attendance.Content {
	c := as[attendance.Correction](old)
	r.subject(&c.UserID)
	r.Require("user_id", c.UserID != 0)
	r.requireIfNew("date", r.day("date", &c.Day))
	c.Session = cmp.Or(c.Session, 1)
	r.session(&c.Session)
	r.override("in", &c.In)
	r.override("out", &c.Out)
	choice(r, "code", &c.Code, allCodes)
	r.parts("clear", &c.Clears)
	r.text("reason", &c.Reason)
	r.text("text", &c.Text)
	return c
}

// override reads a corrected time: "keep" leaves the time unchanged, and "none" removes it.
func (r reader) override(field string, to *attendance.Override) {
	parse(r, to, attendance.ParseOverride, invalid.New(field, invalid.Choice, "keep, none, a time such as 07:00"))
}

// parts reads which values of earlier corrections to undo.
func (r reader) parts(field string, to *attendance.Parts) {
	names, present := r.Texts(field, maxParts)
	if present {
		*to = 0
	}
	for _, name := range names {
		part, ok := attendance.ParsePart(name)
		if !ok {
			r.Wrong(field, invalid.Choice, "in, out, code, discards")
		}
		*to |= part
	}
}

// maxParts is the number of values that can be undone: in, out, code and discards.
const maxParts = 4

// completeCorrection fills in the fields that depend on the state. A new correction is partial: it changes only the
// values that it sets, and leaves the rest of earlier corrections in effect. If the correction sets the arrival or the
// departure to "none", the check-in that currently provides that time is added to Discards.
func completeCorrection(s *access.Scope, old attendance.Fact, changed attendance.Content) (attendance.Content, error) {
	before := as[attendance.Correction](old.Content)
	c, isPut := changed.(attendance.Correction)
	if !isPut { // a deletion
		return changed, nil
	}
	if err := checkArrival(s, before, c); err != nil {
		return nil, err
	}
	switch {
	case old.Content != nil && !before.IsPartial() && c.Clears != 0: // A whole correction cannot undo single values.
		return nil, problem.InvalidField("clear", invalid.Unknown)
	case old.Content == nil:
		c.After = s.Meta().Seq // This makes the correction partial, and orders it after the existing ones.
	case !before.IsPartial(): // A whole correction needs no Discards.
		return c, nil
	case c.Code == attendance.Absent && before.Code != attendance.Absent:
		c.After = s.Meta().Seq // Only a later note replaces this absence.
	}

	// Forget the discarded check-ins of a direction if the correction has moved to another session, or if that time has
	// changed to or from "none".
	none := attendance.Override{Set: true, At: attendance.NoTime}
	moved := old.Content != nil && (c.Day != before.Day || c.Session != before.Session)
	isStale := map[attendance.Kind]bool{
		attendance.In:  moved || (c.In == none) != (before.In == none),
		attendance.Out: moved || (c.Out == none) != (before.Out == none),
	}
	c.Discards = slices.DeleteFunc(slices.Clone(c.Discards), func(d attendance.Discard) bool { return isStale[d.Kind] })
	if c.In != none && c.Out != none {
		return c, nil
	}
	// Discard the check-ins that would otherwise provide the removed times.
	m, err := markWith(s, old.ID, c)
	if err != nil {
		return nil, err
	}
	if c.In == none && isStale[attendance.In] && m.ArrivedAt != 0 {
		c.Discards = append(c.Discards, attendance.Discard{Kind: attendance.In, At: m.ArrivedAt})
	}
	if c.Out == none && isStale[attendance.Out] && m.LeftAt != 0 {
		c.Discards = append(c.Discards, attendance.Discard{Kind: attendance.Out, At: m.LeftAt})
	}
	return c, nil
}

// checkArrival refuses a new arrival time that is still to come. At 07:10, it accepts 07:10 and refuses 07:11. A
// departure may be entered ahead: the person is then at school until that time.
func checkArrival(s *access.Scope, before, c attendance.Correction) error {
	isNew := c.In != before.In || c.Day != before.Day
	if isNew && c.In.Set && c.In.At != attendance.NoTime && s.Params().Zone.At(c.Day, c.In.At) > s.Now() {
		return problem.InvalidField("in", invalid.NotYet)
	}
	return nil
}

// markWith computes the attendance of the session of c as if c had replaced the correction with the given id. It
// returns zero if the user or the session does not exist.
func markWith(s *access.Scope, id uint64, c attendance.Correction) (attendance.Mark, error) {
	register, err := unchecked.Tx(s).Register(c.Days())
	if err != nil {
		return attendance.Mark{}, err
	}
	_, f, err := register.Read(c.UserID)
	switch {
	case errors.Is(err, store.ErrNotFound): // the state machine reports it
		return attendance.Mark{}, nil
	case err != nil:
		return attendance.Mark{}, err
	}
	f.Entered = slices.DeleteFunc(f.Entered, func(x attendance.Fact) bool { return x.Kind() == c.Kind() && x.ID == id })
	f.Entered = append(f.Entered, attendance.Fact{Content: c})
	if marks := attendance.Evaluate(f, c.Day, s.Now()).Marks; 0 < c.Session && int(c.Session) <= len(marks) {
		return marks[c.Session-1], nil
	}
	return attendance.Mark{}, nil
}

// checkCorrection returns an error unless the caller may correct that person on that day. The day must be recent
// enough, and must have begun.
func checkCorrection(s *access.Scope, c attendance.Content) error {
	day := as[attendance.Correction](c).Day
	if earliest := s.EarliestDayOf(c.Subject()); day < earliest {
		return problem.Forbidden(problem.RuleRecentDays,
			fmt.Sprintf("Teachers correct today and the %d days before. Ask an administrator.", s.Today()-earliest))
	}
	if day > s.Today() {
		// A session of tomorrow may have opened.
		running, err := s.IsRunning(day, c.Subject())
		if err != nil {
			return err
		}
		if !running {
			return errLaterDay
		}
	}
	return s.NeedAll(c.Subject(), c.Days())
}

// Correction returns a new correction from the form. person contains the person's schedule, check-ins and corrections
// for that day. discards lists the check-ins to discard; only a form can choose them, the API cannot.
//
// The form contains clock times, which are converted to times within the session: after a night session from 22:00 to
// 06:00, a departure at 06:10 becomes 30:10. Unlike the API, a form refuses a departure before the arrival.
func (f Form) Correction(
	s *access.Scope, person attendance.EvalInput, discards []attendance.Discard,
) (attendance.Correction, error) {
	content, err := f.content(corrections, nil, s.Viewer.ID)
	if err != nil {
		return attendance.Correction{}, err
	}
	c := as[attendance.Correction](content)
	c.Session, c.Discards = cmp.Or(c.Session, 1), discards

	var hours attendance.Hours
	if sessions := person.Sessions(c.Day); int(c.Session) <= len(sessions) {
		hours = sessions[c.Session-1]
	}
	if c.In.Set && c.In.At != attendance.NoTime {
		c.In.At = hours.ArrivalAt(c.In.At)
	}
	if c.Out.Set && c.Out.At != attendance.NoTime {
		c.Out.At = hours.DepartureAt(c.Out.At)
	}
	if err := checkOrder(person, c); err != nil {
		return attendance.Correction{}, err
	}
	return c, nil
}

// checkOrder refuses a time that would put the corrected departure before the arrival, where it has no effect.
func checkOrder(f attendance.EvalInput, c attendance.Correction) error {
	if c.Session == 0 || (!c.In.Set && !c.Out.Set) {
		return nil
	}
	// Compute the session's attendance with c as the newest correction.
	c.After = math.MaxUint64
	f.Entered = append(slices.Clip(f.Entered), attendance.Fact{Content: c})
	marks := attendance.Evaluate(f, c.Day, 0).Marks
	if int(c.Session) > len(marks) {
		return nil
	}
	out, arrived := f.Corrections(c.Day, c.Session).Out(), marks[c.Session-1].ArrivedAt
	// The order is right if there is no corrected departure, or if the arrival lies in or before its minute.
	if !out.Set || out.At == attendance.NoTime || arrived < f.Zone.At(c.Day, out.At+1) {
		return nil
	}
	if c.In.Set {
		return invalid.New("in", invalid.After, "out")
	}
	return invalid.New("out", invalid.OutOfRange)
}
