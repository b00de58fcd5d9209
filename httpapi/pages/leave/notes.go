package leave

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/undo"
	"github.com/hadir-school/hadir/store"
)

// NoteView returns a note with the changes of its state that the caller may make.
func NoteView(tx *access.Scope, f attendance.Fact, back string) (schoolday.Note, error) {
	n, _ := f.Content.(attendance.Note)
	note := schoolday.PlainNote(tx, f)
	note.Back = back
	change, err := tx.Event(f.Seq)
	if err != nil && !errors.Is(err, store.ErrNotFound) { // the event may be pruned
		return note, err
	}
	isRecent, err := isOfPresent(tx, n.UserID, change.At)
	if err != nil {
		return note, err
	}
	if isRecent {
		note.Changed = page.Zone(tx.Params().Zone).Local(change.At)
	}
	// The guardians were to get a confirmation of their request. Warn if that message has failed.
	if n.Announced && (n.State == attendance.Requested || n.State == attendance.Approved) {
		if note.Unconfirmed, err = notices.HasFailedConfirmation(tx, n.UserID, n.Origin(f.ID)); err != nil {
			return note, err
		}
	}
	// Letter is the photo of a written excuse, such as a doctor's note.
	if note.Letter, err = readSentLetter(tx, f); err != nil {
		return note, err
	}
	progress, err := facts.ReadProgress(tx, f)
	if err != nil {
		return note, err
	}
	addProgress(tx, n, progress, &note)
	if note.Acts, err = noteActs(tx, n, progress, change); err != nil {
		return note, err
	}
	// If a teacher's leave is approved or can be as a whole, link to the page that chooses a substitute.
	if (progress.HasOffer() && note.Offer == nil) || attendance.SetsCodes(n) {
		note.StandIn, err = rollcall.StandInPathFor(tx, f, back)
	}
	return note, err
}

// noteActs returns the buttons of a note, whose last event is change. A note that has just been entered or approved
// gets Undo instead of Withdraw.
func noteActs(
	tx *access.Scope, n attendance.Note, progress facts.Progress, change attendance.Event,
) (acts []schoolday.NoteAct, _ error) {
	if n.State == attendance.Approved && n.Rank == 0 && change.Seq != 0 { // Only an edit sets Rank.
		isOffered, err := undo.OfferedAtOnce(tx, change.Seq)
		if err != nil {
			return nil, err
		}
		if isOffered {
			return []schoolday.NoteAct{schoolday.UndoNote}, nil
		}
	}
	for _, act := range facts.NoteActs(tx, n, progress, change) {
		acts = append(acts, schoolday.NoteAct{Key: act.Name, State: act.State.String()})
	}
	return acts, nil
}

// listedNote is like NoteView, for a list that may contain notes of any day. If the note begins before attendance is
// counted, it also states the first day that counts.
func listedNote(tx *access.Scope, f attendance.Fact, back string) (schoolday.Note, error) {
	note, err := NoteView(tx, f, back)
	if err != nil {
		return note, err
	}
	n, _ := f.Content.(attendance.Note)
	note.Counting, err = page.NoteCounting(tx, n)
	return note, err
}

// NoteWithLetter is like listedNote, and also offers to add the photo of a letter.
func NoteWithLetter(tx *access.Scope, f attendance.Fact, back string) (schoolday.Note, error) {
	note, err := listedNote(tx, f, back)
	if err != nil {
		return note, err
	}
	note.Letter, err = ReadLetter(tx, f)
	return note, err
}

// isOfPresent reports whether a time lies on today's date, or on the date on which the user's current night session
// began.
func isOfPresent(tx *access.Scope, user uint64, at attendance.Millis) (bool, error) {
	day, _ := tx.Params().Zone.Day(at)
	if day == tx.Today()-1 {
		return tx.IsRunning(day, user)
	}
	return day >= tx.Today(), nil
}

// NotesView returns a person's notes that have a day of a period or wait for a decision, the latest first.
func NotesView(
	tx *access.Scope, user uint64, days attendance.DayRange, back string,
) (notes []schoolday.Note, err error) {
	all, err := facts.Notes(tx, user, attendance.Always())
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, func(a, b attendance.Fact) int {
		return cmp.Or(cmp.Compare(b.Days().Since, a.Days().Since), cmp.Compare(b.ID, a.ID))
	})
	for _, f := range all {
		n, _ := f.Content.(attendance.Note)
		isDuring := !n.Days().Within(days).IsEmpty()
		if !isDuring && n.State != attendance.Requested {
			continue
		}
		note, err := NoteWithLetter(tx, f, back)
		if err != nil {
			return nil, err
		}
		if isDuring || !note.IsRecorded {
			notes = append(notes, note)
		}
	}
	return notes, nil
}

// OnClock formats the start or end time of a note for a form field.
func OnClock(b attendance.Bound) string {
	b.At = b.At.OnClock()
	return b.String()
}

// Note returns the days, hours and text of a form about leave, and further fields.
func Note(f *page.Form, more ...string) facts.Form {
	return f.Fact(append(more, "first", "last", "from", "until", "continuous", "text")...)
}

// ContinuousValue returns the value of the field continuous for a note. It is "false" only if the note's hours apply on
// each of several days. So if the user extends a note "from 10:00" by a day, it becomes one uninterrupted span.
func ContinuousValue(n attendance.Note) string {
	return strconv.FormatBool(n.Continuous || n.First == n.Last || !n.HasHours())
}
