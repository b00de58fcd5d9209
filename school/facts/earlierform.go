package facts

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// EarlierForm selects the form with which a teacher copies the earlier totals of a class. These are each pupil's
// numbers of sick, excused and absent days from before the school began to use hadir. For example, a school that starts
// in October copies July to September from its paper register.
type EarlierForm struct {
	GroupID  uint64
	Semester attendance.DayRange
}

// EarlierEntry is a submitted row of an [EarlierForm].
type EarlierEntry struct {
	UserID       uint64
	Last         attendance.Day // the last day that the form asked about
	Typed, Shown TypedDays      // the fields as they were submitted, and as the form first showed them
	IsConfirmed  bool           // the teacher states that the shown numbers are complete until Last
}

// TypedDays contains the texts of the fields for sick, excused and absent days.
type TypedDays [3]string

// parse returns the numbers, and reports whether all fields are valid. An empty field or a dash means 0.
func (t TypedDays) parse() (m attendance.Missed, ok bool) {
	for i, to := range []*int32{&m.Sick, &m.Excused, &m.Absent} {
		if strings.Trim(t[i], "-–") == "" {
			continue
		}
		n, err := strconv.ParseUint(t[i], 10, 16)
		if err != nil {
			return m, false
		}
		*to = int32(n)
	}
	return m, true
}

// EarlierField returns the name under which [EarlierForm.Save] reports the invalid totals of a pupil.
func EarlierField(pupil uint64) string { return fmt.Sprint("totals.", pupil) }

// Rows returns, by name, the pupils who have or lack earlier totals that the caller may enter.
func (f EarlierForm) Rows(s *access.Scope) (rows []EarlierRow, _ error) {
	if err := s.NeedEarlierTotalsOf(f.GroupID); err != nil {
		return nil, err
	}
	members, err := classlist.Members(unchecked.Tx(s), f.GroupID, f.Semester)
	if err != nil {
		return nil, err
	}

	for _, id := range members {
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return nil, err
		}
		may, err := s.ChangesEarlierTotals(id)
		if err != nil {
			return nil, err
		}
		if !may || u.Role != attendance.Student || u.Erased {
			continue
		}
		row, err := readEarlierRow(s, u, f.Semester)
		if err != nil {
			return nil, err
		}
		if !row.Totals.Days().IsEmpty() {
			rows = append(rows, row)
		}
	}
	names.Sort(rows, func(row EarlierRow) string { return row.Name })
	return rows, nil
}

func (f EarlierForm) read(ctx context.Context, c *access.Caller) (rows []EarlierRow, err error) {
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) error {
		rows, err = f.Rows(s)
		return err
	})
	return rows, err
}

// Save stores the entries, one command for each pupil whose totals change. It stores nothing if any entry is invalid.
// After any other error, repeating the call stores the remaining entries.
//
// A row that was left as it was shown is stored only if it is confirmed. So editing one pupil does not mark the other
// pupils' totals as complete, and an outdated browser tab does not undo what a colleague has entered since.
func (f EarlierForm) Save(ctx context.Context, c *access.Caller, key string, entries []EarlierEntry) error {
	rows, err := f.read(ctx, c)
	if err != nil {
		return problem.NotDone(key, err)
	}

	var changed []EarlierRow
	var wrong []invalid.Field
	for _, e := range entries {
		i := slices.IndexFunc(rows, func(row EarlierRow) bool { return row.ID == e.UserID })
		// The entry must match a current row, and its last day must be one that the row covers.
		if i < 0 || e.Last < f.Semester.Since || e.Last > rows[i].Totals.Last {
			return refusal(attendance.FactChanged) // The class or its first counted day has changed.
		}
		row, isValid := rows[i].with(e)
		// Skip a row that would store nothing new, or that the teacher has neither changed nor confirmed.
		if isValid && (row.Totals == row.stored.Content || !e.appliesTo(rows[i])) {
			continue
		}
		if !isValid || row.Totals.Sum() > row.SchoolDays() {
			wrong = append(wrong, invalid.New(EarlierField(row.ID), invalid.Range, 0, row.SchoolDays()))
		}
		changed = append(changed, row)
	}
	if len(wrong) > 0 {
		return problem.InvalidBody(wrong...)
	}

	return eachEarlierRow(key, changed, func(key string, row EarlierRow) error {
		_, err := Replace(ctx, c, key, row.stored.ID, row.Totals)
		return err
	})
}

// appliesTo reports whether the teacher has changed the entry, or has confirmed the numbers that the row still has.
func (e EarlierEntry) appliesTo(row EarlierRow) bool {
	shown, _ := e.Shown.parse()
	return e.Typed != e.Shown || (e.IsConfirmed && shown == row.Totals.Missed)
}

// with returns the row with the totals of an entry, and reports whether the entry contains only numbers.
func (row EarlierRow) with(e EarlierEntry) (_ EarlierRow, ok bool) {
	row.Totals.Last = max(e.Last, row.StoredLast())
	row.Totals.Missed, ok = e.Typed.parse()
	return row, ok
}

// Delete deletes the earlier totals of all rows. After an error, repeating the call deletes the rest.
func (f EarlierForm) Delete(ctx context.Context, c *access.Caller, key string) error {
	rows, err := f.read(ctx, c)
	if err != nil {
		return problem.NotDone(key, err)
	}

	rows = slices.DeleteFunc(rows, func(row EarlierRow) bool { return !row.IsStored() })
	return eachEarlierRow(key, rows, func(key string, row EarlierRow) error {
		return Delete(ctx, c, key, Ref{attendance.EarlierTotalsFact, row.stored.ID}, 0)
	})
}

// eachEarlierRow makes one change for each row, under a key of its own.
func eachEarlierRow(key string, rows []EarlierRow, change func(key string, row EarlierRow) error) error {
	for i, row := range rows {
		err := change(fmt.Sprint(key, ".", row.ID), row)
		if err != nil && i > 0 {
			return problem.New(problem.CodePartlyDone, "Some pupils are done. Send it again for the rest.").Because(err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
