package register

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file finds the leave that a person already has, and checks a note from the leave sheet against it.

// holidayDays exceeds the longest holidays. A person without a school day in that many days has no hours yet.
const holidayDays = 100

// Cover is the leave that a person already has on a day. Its Code is 0 for none.
type Cover struct {
	Day        attendance.Day
	Code       attendance.Code
	State      attendance.NoteState // Requested or Approved
	ByGuardian bool
}

// OverlapError reports that a new note is for days that already have leave. Nothing was saved.
type OverlapError struct{ Covers []Cover }

func (e OverlapError) Error() string { return fmt.Sprintf("%d days already have leave", len(e.Covers)) }

// Confirmation returns the text with which a caller accepts this overlap. It names the first and the last day and their
// number, so it does not accept the overlap of a form whose days were changed afterwards.
func (e OverlapError) Confirmation() string {
	first, last := e.Covers[0].Day, e.Covers[len(e.Covers)-1].Day
	return fmt.Sprintf("%s.%s.%d", first, last, len(e.Covers))
}

// EnterLeave stores a new note from the leave sheet, unless [CheckLeave] refuses it. It returns the stored note; see
// [JoinOverDaysOff]. A retry under the same key stores nothing more.
func EnterLeave(
	ctx context.Context, c *access.Caller, key string, n attendance.Note, confirmed string,
) (attendance.Note, error) {
	if err := n.CheckDates(); err != nil {
		return n, err
	}

	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		s.MarkChecked() // A caller who may not enter the note learns nothing here, and Replace refuses the note.
		n, err = JoinOverDaysOff(s, n)
		if err != nil {
			return err
		}
		_, isRetry, err := unchecked.Tx(s).Key(c.Principal(), key)
		if err != nil || isRetry || !facts.MayChange(s, nil, n) {
			return err
		}
		return CheckLeave(s, n, confirmed)
	})
	if err != nil {
		return n, problem.NotDone(key, err)
	}

	_, err = facts.Replace(ctx, c, key, 0, n)
	return n, err
}

// JoinOverDaysOff returns a new note without those gaps in which the person has no school day. Leave for Friday and
// Monday thus becomes a plain note from Friday to Monday. An API client that reads only the first and the last day of
// such a note gets it right. JoinOverDaysOff checks no permissions.
func JoinOverDaysOff(s *access.Scope, n attendance.Note) (attendance.Note, error) {
	if n.Gaps == "" {
		return n, nil
	}
	if err := n.CheckDates(); err != nil {
		return n, err
	}
	u, err := unchecked.Tx(s).User(n.UserID)
	if errors.Is(err, store.ErrNotFound) { // The note is refused later, in the same way as a note without gaps.
		return n, nil
	}
	if err != nil {
		return n, err
	}
	schedule, err := unchecked.Tx(s).ScheduleOf(u, n.Days())
	if err != nil {
		return n, err
	}

	var kept attendance.Gaps
	for gap := range n.Gaps.All() {
		if hasSchoolDay(&schedule, gap) {
			kept = kept.With(gap)
		}
	}
	n.Gaps = kept
	return n, nil
}

// CheckLeave refuses a request without any school day. It returns an [OverlapError] if some days of a new note already
// have leave, unless confirmed is the confirmation of that error. It checks no permissions.
func CheckLeave(s *access.Scope, n attendance.Note, confirmed string) error {
	// The note may begin in the night session of the day before its first day.
	days := attendance.DayRange{Since: n.First - 1, Until: n.Last + 1}
	p, err := ReadPerson(s, n.UserID, attendance.DayRange{Since: days.Since, Until: days.Until + holidayDays})
	if err != nil {
		return err
	}

	var overlap OverlapError
	hasSchool := false
	for day := days.Since; day < days.Until; day++ {
		var cover Cover
		for i := range p.Facts.Timetable(day) {
			part, applies := p.Facts.NoteOn(n, day, uint8(i+1))
			hasSchool = hasSchool || applies
			if applies && cover.Code == 0 {
				cover = p.coverOf(s, day, uint8(i+1), part)
			}
		}
		if cover.Code != 0 {
			overlap.Covers = append(overlap.Covers, cover)
		}
	}

	// Official travel may fall on a day off. Days for which no hours are set yet may become school days.
	needsSchool := n.State == attendance.Requested && n.Code != attendance.OnDuty
	later := attendance.DayRange{Since: days.Until, Until: days.Until + holidayDays}
	if needsSchool && !hasSchool && hasSchoolDay(&p.Facts, later) {
		return invalid.New("school_day", invalid.Missing)
	}
	if len(overlap.Covers) > 0 && confirmed != overlap.Confirmation() {
		return overlap
	}
	return nil
}

// hasSchoolDay reports whether a person has school on one of some days.
func hasSchoolDay(person *attendance.EvalInput, days attendance.DayRange) bool {
	for day := days.Since; day < days.Until; day++ {
		if len(person.Timetable(day)) > 0 {
			return true
		}
	}
	return false
}

// CoverOn returns the leave that covers all sessions of a school day. Approved leave does not count if the person has
// come all the same, or if a later correction says absent.
func (p Person) CoverOn(s *access.Scope, day attendance.Day) (cover Cover) {
	isOverruled := func(m attendance.Mark) bool { return m.Code.IsAttending() || m.Code == attendance.Absent }
	for i := range p.Facts.Timetable(day) {
		cover = p.coverOf(s, day, uint8(i+1), attendance.Note{})
		if cover.Code == 0 {
			return Cover{}
		}
	}
	if cover.State == attendance.Approved && slices.ContainsFunc(p.Result(day).Marks, isOverruled) {
		return Cover{}
	}
	return cover
}

// coverOf returns the leave in a session that overlaps wanted, the part of a new note in that session. It prefers
// approved leave to a request, and then the newest note.
func (p Person) coverOf(s *access.Scope, day attendance.Day, session uint8, wanted attendance.Note) (cover Cover) {
	var newest uint64
	for _, f := range p.Facts.Entered {
		n, _ := f.Content.(attendance.Note)
		part, applies := p.Facts.NoteOn(n, day, session)
		if !applies || !overlaps(part, wanted) || !isKnownLeave(s, f) {
			continue
		}
		isStronger := n.State == attendance.Approved
		if cover.Code == 0 || n.State == cover.State {
			isStronger = f.Seq > newest
		}
		if isStronger {
			cover, newest = Cover{Day: day, Code: n.Code, State: n.State, ByGuardian: n.ByGuardian}, f.Seq
		}
	}

	// A correction excuses the session, too, unless a later entry has replaced its code.
	corrected := p.Facts.Corrections(day, session).Code
	hasCode := func(m attendance.Mark) bool { return m.Code == corrected }
	isLeave := corrected >= attendance.Sick && corrected <= attendance.OnDuty
	if isLeave && slices.ContainsFunc(p.Result(day).Marks, hasCode) {
		return Cover{Day: day, Code: corrected, State: attendance.Approved}
	}
	return cover
}

// overlaps reports whether a stored note overlaps a new note in one session. Leave for some hours leaves room for a
// note about the whole session: a pupil who is sent home at 10:00 may be reported sick for that day.
func overlaps(stored, wanted attendance.Note) bool {
	if !stored.HasHours() {
		return true
	}
	isBefore := func(a, b attendance.Note) bool { return a.Until.Set && b.From.Set && a.Until.At <= b.From.At }
	return wanted.HasHours() && !isBefore(stored, wanted) && !isBefore(wanted, stored)
}

// isKnownLeave reports whether f is requested or approved leave of which the caller may know. Leave that yields, such
// as a class trip, does not count: a pupil may still be reported sick for it.
func isKnownLeave(s *access.Scope, f attendance.Fact) bool {
	n, _ := f.Content.(attendance.Note)
	isLive := n.State == attendance.Requested || n.State == attendance.Approved
	if !isLive || n.Code == attendance.Late || n.Yields {
		return false
	}
	if s.Principal().Kind == attendance.GuardianPrincipal {
		return n.ByGuardian || n.State == attendance.Approved
	}
	return facts.Sees(s, f)
}
