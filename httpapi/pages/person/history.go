package person

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file builds the list "What happened" on the page of a person's day. It has a row for each entry of
// [register.ReadHistory], and for each lesson that has stored no mark, because the pupil was known to be at school.

// happenings builds the rows of one person's day. It is valid only within the read transaction tx.
type happenings struct {
	personDay
	tx    *access.Scope
	names func(uint64) (string, error)
	desk  []attendance.User // the teachers who had the front desk duty on the day
}

// readHappenings returns the rows of a person's day in the order of time. taught contains the pupil's lessons.
func (p personDay) readHappenings(tx *access.Scope, taught []lessons.Marked) ([]Happening, error) {
	entries, errHistory := register.ReadHistory(tx, p.user, p.facts, p.day)
	desk, err := access.Holders(tx, attendance.FrontDeskDuty, p.day)
	if err := errors.Join(errHistory, err); err != nil {
		return nil, err
	}
	h := happenings{personDay: p, tx: tx, names: page.NamesOf(tx), desk: desk}

	var rows []Happening
	lastMarks := make(map[uint64]*Sighting) // by lesson
	for _, e := range entries {
		row, err := h.row(e)
		if err != nil {
			return nil, err
		}
		if o, ok := e.Fact.Content.(attendance.Observation); ok && e.End.Seq == 0 {
			lastMarks[o.LessonID] = row.Sighting
		}
		rows = append(rows, row)
	}

	// A lesson's last mark shows the result, which also depends on other evidence: a pupil who was marked absent may
	// have skipped the lesson, or may be sick.
	for _, l := range taught {
		mark := lastMarks[l.ID]
		if mark == nil {
			row, err := h.lessonRow(l)
			if err != nil {
				return nil, err
			}
			rows, mark = append(rows, row), row.Sighting
		}
		mark.Code, mark.Unsure = ui.Code(l.Marks[0].Code.String()), l.Marks[0].Unsure
	}
	slices.SortStableFunc(rows, func(a, b Happening) int { return a.At.Compare(b.At) })
	return rows, nil
}

// row returns the row of an entry.
func (h happenings) row(e register.Entry) (row Happening, err error) {
	if row.Stamp, err = h.stamp(e.Stamp); err != nil {
		return row, err
	}
	row.IsEdited, row.Ending = e.Ending == register.Edited, string(e.Ending)
	if e.End.Seq != 0 && !row.IsEdited {
		end, err := h.stamp(e.End)
		if err != nil {
			return row, err
		}
		row.End = &end
	}

	switch c := e.Fact.Content.(type) {
	case attendance.Observation:
		row.Sighting, err = h.sighting(c)
	case attendance.Note:
		row.Note, err = h.note(e)
	case attendance.Correction:
		row.Correction = h.correction(e)
	default:
		row.CheckIn, err = h.checkIn(e)
	}
	if err != nil || e.End.Seq != 0 || row.Sighting != nil {
		return row, err
	}

	row.Undo, err = frontdesk.EntryUndo(h.tx, e.Seq)
	if err != nil {
		return row, err
	}
	if row.Note != nil && row.Undo.Seq != 0 {
		row.Note.Acts = slices.DeleteFunc(row.Note.Acts, func(a schoolday.NoteAct) bool { return a.Key == "undo" })
	}
	return row, nil
}

// stamp returns the time and the name of the author.
func (h happenings) stamp(s register.Stamp) (Stamp, error) {
	day, _ := h.facts.Zone.Day(s.At)
	shown := Stamp{At: page.Zone(h.facts.Zone).Local(s.At), IsOtherDay: day != h.day}

	var err error
	switch s.By.Kind {
	case attendance.UserPrincipal:
		isAuthor := func(u attendance.User) bool { return u.ID == s.By.ID }
		shown.IsAtDesk = day == h.day && s.By.ID != h.user.ID && slices.ContainsFunc(h.desk, isAuthor)
		shown.By, err = h.names(s.By.ID)
	case attendance.GuardianPrincipal:
		shown.ByGuardian = true
	case attendance.DevicePrincipal:
		shown.By, err = people.DeviceName(h.tx, s.By.ID)
	}
	return shown, err
}

func (h happenings) checkIn(e register.Entry) (*DayCheckIn, error) {
	evidence, err := schoolday.EvidenceAt(h.tx, e.Seq)
	if err != nil {
		return nil, err
	}
	if e.By.Kind == attendance.DevicePrincipal && e.By.ID != 0 { // The row names the device.
		evidence.Labels = slices.DeleteFunc(evidence.Labels, func(l ui.Label) bool { return l == "gate" })
	}
	return &DayCheckIn{
		Kind: e.CheckIn.Kind.String(), IsByHand: evidence.By != "", IsOffline: e.CheckIn.Offline,
		IsDiscarded: e.IsDiscarded, Evidence: ui.Evidence{Labels: evidence.Labels},
	}, nil
}

func (h happenings) sighting(o attendance.Observation) (*Sighting, error) {
	seen, err := register.ReadSeen(h.tx, o)
	if err != nil {
		return nil, err
	}
	return &Sighting{
		Seen: rollcall.SeenView(h.tx, seen), Code: ui.Code(o.Saw.String()), IsOfLesson: o.LessonID != 0,
		Afterwards: o.Afterwards,
	}, nil
}

// lessonRow returns the row of a lesson that has stored no mark for the pupil. Its time is the start of the lesson.
func (h happenings) lessonRow(l lessons.Marked) (Happening, error) {
	teacher := attendance.Principal{Kind: attendance.UserPrincipal, ID: l.TeacherID}
	stamp, errStamp := h.stamp(register.Stamp{At: h.facts.Zone.At(l.Day, l.From), By: teacher})
	mark, err := h.sighting(attendance.Observation{Saw: attendance.Present, GroupID: l.GroupID, LessonID: l.ID})
	return Happening{Stamp: stamp, Sighting: mark}, errors.Join(errStamp, err)
}

// note returns a version of a note. Only the current version has buttons.
func (h happenings) note(e register.Entry) (_ *schoolday.Note, err error) {
	note := schoolday.PlainNote(h.tx, e.Fact)
	if e.End.Seq == 0 {
		note, err = leave.NoteWithLetter(h.tx, e.Fact, schoolday.DayOf(h.user.ID, h.day))
		if err != nil {
			return nil, err
		}
	}
	note.ByGuardian = note.ByGuardian && e.By.Kind != attendance.GuardianPrincipal // The row names its author.
	return &note, nil
}

func (h happenings) correction(e register.Entry) *Correction {
	c, _ := facts.Shown(h.tx, e.Fact).Content.(attendance.Correction)
	shown := &Correction{
		To: ui.Code(c.Code.String()), In: uiOverride(c, c.In), Out: uiOverride(c, c.Out),
		Clears: c.Clears.Names(), Reason: c.Reason,
	}
	if e.After != e.Before && isResult(e.After) {
		shown.To = ui.Code(e.After.String())
		if isResult(e.Before) {
			shown.From = ui.Code(e.Before.String())
		}
	}
	if len(h.marks) > 1 {
		shown.Session = c.Session
	}
	for _, d := range c.Discards {
		shown.Discards = append(shown.Discards, h.discardBox(d))
	}
	return shown
}

// isResult reports whether a code is a result of the session, such as H or A, and not its lack.
func isResult(c attendance.Code) bool {
	return attendance.Present <= c && c <= attendance.Absent || c == attendance.Unknown
}

// uiOverride returns a corrected arrival or departure for display. NoTime in o discards check-ins. A partial
// correction, which changes only the parts that it sets, lists those check-ins in c.Discards, so the result omits them.
func uiOverride(c attendance.Correction, o attendance.Override) Override {
	if !o.Set || o.At == attendance.NoTime {
		return Override{Discards: o.Set && !c.IsPartial()}
	}
	return Override{At: new(page.WallTime(o.At))}
}
