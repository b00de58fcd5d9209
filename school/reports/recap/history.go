package recap

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/store"
)

// This file explains the revisions of a closed month: who stored each, why, and what it has changed. It also finds the
// recent revisions, which need new signatures.

// Revision is a stored copy of a closed month, with its origin.
type Revision struct {
	attendance.Closing
	Author  string   // the user who stored it; "" if that is unknown
	Why     string   // the typed reason, if the caller may read it
	Changes []Change // the differences from the previous revision, by user id and day

	IsRenewal bool // it has the results of the previous revision; see [Renew]
}

// Change is a difference between two revisions: in a person's attendance codes on Day or, if Day is 0, in her minutes.
type Change struct {
	Name     string
	Day      attendance.Day
	From, To attendance.DayCodes // zero if the revision does not list the person on that day

	FromMinutes, ToMinutes attendance.WorkMinutes
}

// ReadHistory returns the revisions of a sheet, ascending. view must be the scope with which the sheet was read.
func (s Sheet) ReadHistory(view *access.Scope) ([]Revision, error) {
	all := make([]Revision, len(s.Revisions))
	for i, x := range s.Revisions {
		revision, err := s.readRevision(view.ToSeeRecaps(s.Days), x.Revision)
		if err != nil {
			return nil, err
		}
		reason, err := reasonOf(view, x)
		if err != nil {
			return nil, err
		}
		revision.Why = reason
		all[i] = revision
	}
	return all, nil
}

// readRevision returns a revision of the sheet, without its reason.
func (s Sheet) readRevision(view *access.Scope, number uint32) (x Revision, err error) {
	x.Closing = s.Revisions[number-1]
	seq := s.seqs[number-1]
	x.Author, err = authorOf(unchecked.Tx(view), seq)
	if err != nil || number == 1 {
		return x, err
	}

	previous := s.Revisions[number-2]
	x.IsRenewal = previous.Fingerprint() == x.Fingerprint()
	for _, user := range attendance.Union(usersOf(previous), usersOf(x.Closing)) {
		changes := changesOf(user, previous, x.Closing)
		if len(changes) == 0 {
			continue
		}
		visible, errVisible := view.DaysOf(user)
		printed, err := printedUsers(unchecked.Tx(view), seq, user)
		if err := cmp.Or(errVisible, err); err != nil {
			return x, err
		}
		for _, c := range changes {
			c.Name = printed[0].Name
			if visible.Overlaps(s.Days) && (c.Day == 0 || visible.Overlaps(c.Day.Only())) {
				x.Changes = append(x.Changes, c)
			}
		}
	}
	return x, nil
}

func usersOf(x attendance.Closing) []uint64 {
	users := make([]uint64, len(x.Lines))
	for i, l := range x.Lines {
		users[i] = l.UserID
	}
	return users
}

// changesOf returns the differences between a user's lines in two revisions, without her name.
func changesOf(user uint64, before, after attendance.Closing) (all []Change) {
	was, _ := before.Line(user)
	is, _ := after.Line(user)
	for i := range max(len(was.Days), len(is.Days)) {
		c := Change{Day: after.Month + attendance.Day(i)}
		if was.Days != nil {
			c.From = was.Days[i]
		}
		if is.Days != nil {
			c.To = is.Days[i]
		}
		if c.From != c.To && (IsSchoolDay(c.From) || IsSchoolDay(c.To)) {
			all = append(all, c)
		}
	}
	if before.HasMinutes && after.HasMinutes && was.Minutes != is.Minutes {
		all = append(all, Change{FromMinutes: was.Minutes, ToMinutes: is.Minutes})
	}
	return all
}

// authorOf returns the name that the sender of an event had then, or "" if the sender is no user or the event is gone.
func authorOf(tx *store.ReadTx, seq uint64) (string, error) {
	if seq < tx.Meta().FirstSeq {
		return "", nil
	}
	e, err := tx.Event(seq)
	if err != nil || e.Principal.Kind != attendance.UserPrincipal {
		return "", err
	}
	author, err := printedUsers(tx, seq, e.Principal.ID)
	if err != nil {
		return "", err
	}
	return author[0].Name, nil
}

// reasonOf returns the reason that was typed for a revision, or for the note, the correction or the undo behind it. It
// returns "" if the caller may not read that text, or if its event is gone or its person erased.
func reasonOf(view *access.Scope, x attendance.Closing) (string, error) {
	if x.Cause < view.Meta().FirstSeq {
		return x.OwnReason(), nil
	}
	e, err := unchecked.Tx(view).Event(x.Cause)
	if err != nil {
		return "", err
	}

	reason, days := "", x.Days()
	switch d := e.Detail.(type) {
	case attendance.UndoStep:
		reason, err = unchecked.Tx(view).UndoReason(d)
		if err != nil || d.UserID == 0 {
			return reason, err
		}
	case attendance.Fact:
		note, _ := d.Content.(attendance.Note)
		correction, _ := d.Content.(attendance.Correction)
		reason, days = cmp.Or(note.Text, correction.Reason), d.Days()
	}

	user := e.DataSubject()
	visible, err := view.ToView(days).DaysOf(user)
	if err != nil || !visible.Overlaps(days) || !view.SeesReasons(user, days) {
		return "", err
	}
	return reason, nil
}

// Describe returns the first changes in words, such as "Budi, 12 Feb 2027: A → S", and the number of the rest.
func (x Revision) Describe(limit int, l sheet.Language) (lines []string) {
	if x.IsRenewal {
		return []string{l.Text("sheet.renewed")}
	}
	codes := func(day attendance.DayCodes) string {
		return cmp.Or(DayCell(l, day).Text, l.Text("sheet.unlisted"))
	}
	for _, c := range x.Changes[:min(limit, len(x.Changes))] {
		line := l.Text("sheet.change.minutes", c.Name, minutesText(c.FromMinutes), minutesText(c.ToMinutes))
		if c.Day != 0 {
			line = fmt.Sprintf("%s, %s: %s → %s", c.Name, l.Date(c.Day.Time()), codes(c.From), codes(c.To))
		}
		lines = append(lines, line)
	}
	if more := len(x.Changes) - limit; more > 0 {
		lines = append(lines, l.Text("sheet.change.more", more))
	}
	return lines
}

// changesOnPaper keeps the note about a revision to about one line. The sheet outlines all changed cells.
const changesOnPaper = 3

// RevisionNotes returns the line below the table that says who stored the sheet's revision, and what it has changed.
// A first revision has none. The line omits the reason, which may be a diagnosis.
func (s Sheet) RevisionNotes(l sheet.Language) []string {
	x := s.revision
	if x == nil {
		return nil
	}
	changes := strings.Join(x.Describe(changesOnPaper, l), " · ")
	return []string{strings.TrimSpace(l.Text("sheet.revised", x.Revision, cmp.Or(x.Author, "–"), changes))}
}

// signingDays is the number of days for which a new revision of a signed sheet is listed as needing signatures.
const signingDays = 7

// ToSign returns the last revisions that have superseded another revision within signingDays, the newest first. It
// checks no permissions, and decodes only one older revision.
func ToSign(s *access.Scope) (all []attendance.Closing, _ error) {
	last, isRevised := make(map[closedSheet]uint64), make(map[closedSheet]bool)
	for row := range unchecked.Tx(s).FactRows(attendance.ClosingFact, 0) {
		key := closedSheet{row.Group, (row.Until - 1).Month()}
		isRevised[key], last[key] = last[key] != 0, row.ID
	}
	maps.DeleteFunc(last, func(key closedSheet, _ uint64) bool { return !isRevised[key] })

	since := s.Now() - signingDays*attendance.DayMillis
	for _, id := range slices.Backward(slices.Sorted(maps.Values(last))) {
		f, err := unchecked.Tx(s).Fact(attendance.ClosingFact, id)
		if err != nil {
			return nil, err
		}
		x, _ := f.Content.(attendance.Closing)
		if x.At < since {
			break
		}
		all = append(all, x)
	}
	return all, nil
}
