package export

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// Bounds of one step of attendance_days.
const (
	maxDayEvents = 5_000 // events that are examined
	maxDayUsers  = 10    // users whose days are recomputed individually
	maxDayRows   = 8_000 // users times days of the sweep
)

// rules counts the releases that have changed the attendance codes of past days. It is stored in the top byte of
// hadir_days.dropped, because a new column would stop the export of 0.2.0. Each release recomputes all days if that
// column differs from its own value, so the rows follow the leader's rules during an upgrade and after a rollback.
const rules = 4

// basisOf returns what all rows depend on, apart from events.
func basisOf(tx *store.ReadTx) uint64 { return rules<<56 | tx.Retention().Dropped }

// daysCursor is the row of hadir_days: the days up to through reflect all events up to seq.
type daysCursor struct {
	history
	seq     uint64
	basis   uint64 // see basisOf
	through attendance.Day

	oldest attendance.Day // bounds the rows of the table; not stored
}

// dayKey is the primary key of attendance_days.
type dayKey struct {
	day     attendance.Day
	user    uint64
	session int
}

// letter is an attendance code with its details: the non-key columns of attendance_days.
type letter struct {
	code     string
	late     attendance.Minute
	notTaken bool
}

// dayRange has the rows that a part of attendance_days should have.
type dayRange struct {
	user uint64 // 0 for all
	days attendance.DayRange
	rows map[dayKey]letter
}

// daysStep is the content of one transaction.
type daysStep struct {
	next   daysCursor
	asOf   uint64 // newest event that the rows reflect
	ranges []dayRange
	// unfinished has rows after the clock was set back, or if a session ends later now.
	unfinished attendance.DayRange
}

// exportDays does one step of attendance_days. An idle step writes nothing.
func (r *runner) exportDays(ctx context.Context, term uint64) (err error) {
	if r.days == nil {
		if r.days, err = readDaysCursor(ctx, r.db); err != nil {
			return err
		}
	}
	var step daysStep
	if _, err := r.cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		if historyOf(tx.Meta()) != r.pos.history {
			return errMoved
		}
		step, err = planDays(tx, *r.days)
		return err
	}); err != nil {
		return err
	}
	if len(step.ranges) > 0 || step.next.through != r.days.through || step.next.seq/maxDayEvents != r.days.seq/maxDayEvents {
		err = inTransaction(ctx, r.db, func(tx *sql.Tx) error {
			if err := advance(ctx, tx, *r.pos, *r.pos, term, &chunk{}); err != nil {
				return err
			}
			return r.writeDays(ctx, tx, step)
		})
	}
	r.days = &step.next // after an error, attach discards it
	return err
}

// readDaysCursor returns the cursor. For a new table, the cursor has no history.
func readDaysCursor(ctx context.Context, q querier) (*daysCursor, error) {
	var c daysCursor
	const oldest = `SELECT COALESCE(MIN(date), '9999-12-31') FROM attendance_days`
	if err := q.QueryRowContext(ctx, oldest).Scan((*dayColumn)(&c.oldest)); err != nil {
		return nil, err
	}
	const query = `SELECT cluster, epoch, seq, dropped, through FROM hadir_days WHERE id = 1`
	err := q.QueryRowContext(ctx, query).Scan(&c.cluster, &c.epoch, &c.seq, &c.basis, (*dayColumn)(&c.through))
	if errors.Is(err, sql.ErrNoRows) {
		return &c, nil
	}
	return &c, err
}

// dayColumn scans a DATE.
type dayColumn attendance.Day

// Scan implements sql.Scanner.
func (d *dayColumn) Scan(value any) error {
	day, err := attendance.ParseDay(canonical(date, value))
	if err != nil {
		return err
	}
	*d = dayColumn(day)
	return nil
}

// planDays returns the step after a cursor: it examines new events, and then continues the sweep over finished days.
func planDays(tx *store.ReadTx, c daysCursor) (step daysStep, err error) {
	m := tx.Meta()
	cal, err := readCalendar(tx)
	if err != nil {
		return step, err
	}
	if c.history != historyOf(m) || c.basis != basisOf(tx) || c.seq+1 < m.FirstSeq || c.seq > m.Seq {
		c = daysCursor{history: historyOf(m), seq: m.Seq, basis: basisOf(tx), oldest: c.oldest}
	}
	if step.ranges, err = c.examine(tx, cal); err != nil {
		return step, err
	}
	last := cal.lastFinished(m.Clock)
	c.oldest = min(c.oldest, cal.first)
	c.through = min(max(c.through, c.oldest-1), last)
	for i := range step.ranges {
		step.ranges[i].days.Until = c.through + 1
	}
	if c.through < last {
		until := min(c.through+attendance.Day(max(1, maxDayRows/m.NextUser)), last) + 1
		step.ranges = append(step.ranges, dayRange{days: attendance.DayRange{Since: c.through + 1, Until: until}})
		c.through = until - 1
	}
	step.next, step.asOf, step.unfinished = c, m.Seq, (last + 1).Onwards()
	finished := attendance.DayRange{Since: cal.first, Until: last + 1}
	for i, part := range step.ranges {
		if step.ranges[i].rows, err = judgeDays(tx, part.user, part.days.Within(finished)); err != nil {
			return step, err
		}
	}
	return step, nil
}

// examine moves the cursor over new events. It lowers through to before the days that they may have changed for anyone,
// and returns the ranges of the users whose own facts have changed. Those have no end yet.
func (c *daysCursor) examine(tx *store.ReadTx, cal calendar) (ranges []dayRange, err error) {
	events, err := readEvents(tx, c.seq, maxDayEvents)
	if err != nil {
		return nil, err
	}
	for _, e := range events {
		own, all := cal.firstChange(e)
		if own <= c.through && own < all {
			if len(ranges) == maxDayUsers {
				return ranges, nil
			}
			ranges = append(ranges, dayRange{user: e.Effect(cal.zone).Users[0], days: max(own, cal.first).Onwards()})
		}
		c.seq, c.through = e.Seq, min(c.through, max(0, all-1))
	}
	return ranges, nil
}

// calendar bounds the days that have attendance codes.
type calendar struct {
	zone   attendance.Zone
	first  attendance.Day    // Forever if there is no session
	latest attendance.Minute // end of any session
}

func readCalendar(tx *store.ReadTx) (calendar, error) {
	cal := calendar{zone: tx.Params().Zone, first: attendance.Forever}
	add := func(since attendance.Day, sessions []attendance.Hours) {
		for _, h := range sessions {
			cal.first = min(cal.first, since)
			cal.latest = max(cal.latest, h.End)
		}
	}
	site, err := tx.FactsAbout(0, attendance.Always())
	if err != nil {
		return calendar{}, err
	}
	for _, f := range site {
		switch c := f.Content.(type) {
		case attendance.SpecialDay:
			week := c.Week()
			add(c.First, slices.Concat(week[:]...))
		case attendance.Schedule:
			for _, v := range c.Versions {
				add(v.Since, slices.Concat(v.Week[:]...))
			}
		}
	}
	// A school year is deleted a week after it is due. The bound keeps a schedule since 1970 from taking hours.
	today, _ := cal.zone.Day(tx.Meta().Clock)
	cal.first = max(cal.first, tx.Params().FirstKeptDay(today)-attendance.MaxDates)
	return cal, nil
}

// lastFinished returns the last day for which no arrival after a time counts.
func (cal calendar) lastFinished(at attendance.Millis) attendance.Day {
	day, minute := cal.zone.Day(at)
	if attendance.DayMinutes+attendance.Minute(minute) <= cal.latest {
		day--
	}
	return max(0, day-1)
}

// firstChange returns the first day whose rows an event may change for the one user whom it is about, and that for
// everyone. Each is Forever for none.
//
// A sweep over all days may take minutes, so the export narrows the effect of frequent events by what it knows.
func (cal calendar) firstChange(e attendance.Event) (own, all attendance.Day) {
	const none = attendance.Forever
	effect := e.Effect(cal.zone)
	if !effect.Letters {
		return none, none
	}

	switch d := e.Detail.(type) {
	case attendance.Tap: // An arrival of this morning leaves yesterday as it is.
		cal.latest = attendance.LastDeparture(cal.latest) // A check-out may prove a stay until then.
		return none, cal.lastFinished(d.Span().From) + 1
	case attendance.UserChange: // A new role holds for the past, and a deactivation changes the lists from its day on.
		return effect.Days.Since, cal.lastFinished(e.At)
	case attendance.GroupChange: // Lists change from their day on.
		if e.Type != attendance.GroupDeleted {
			return none, cal.lastFinished(e.At)
		}
	case attendance.Fact: // No turnout reads these kinds.
		if d.Kind() == attendance.ObservationFact {
			return d.Days().Since, none
		}
		if d.IsAboutLetters() {
			return effect.Days.Since, none
		}
	}
	return none, effect.Days.Since
}

// judgeDays computes the rows of attendance_days for a user, or for all users if user is 0.
func judgeDays(tx *store.ReadTx, user uint64, days attendance.DayRange) (map[dayKey]letter, error) {
	rows, m := make(map[dayKey]letter), tx.Meta()
	if days.IsEmpty() {
		return rows, nil
	}
	register, err := tx.Register(days)
	if err != nil {
		return nil, err
	}
	register.LettersOnly = true
	turnouts := tx.Turnouts(days, m.Clock)
	first, last := user, user
	if user == 0 {
		first, last = 1, m.NextUser-1
	}
	for id := first; id <= last; id++ {
		u, facts, err := register.Read(id)
		if err != nil {
			return nil, err
		}
		for day := days.Since; day < days.Until; day++ {
			verdict, err := turnouts.Judge(u, facts, day)
			if err != nil {
				return nil, err
			}
			for i, mark := range verdict.Marks {
				if mark.Code != attendance.NoSchool {
					notTaken := mark.Flags&attendance.NotTaken != 0
					rows[dayKey{day, id, i + 1}] = letter{mark.Code.String(), mark.Late, notTaken}
				}
			}
		}
	}
	return rows, nil
}

// writeDays writes the rows and the cursor of a step.
func (w *writer) writeDays(ctx context.Context, tx *sql.Tx, step daysStep) error {
	for _, part := range append(step.ranges, dayRange{days: step.unfinished}) {
		if err := w.writeRange(ctx, tx, part, step.asOf); err != nil {
			return err
		}
	}
	c := step.next
	row := []any{int64(1), c.cluster, int64(c.epoch), int64(c.seq), int64(c.basis), sqlDate(c.through)}
	return w.upsertRows(ctx, tx, daysCursorTable, [][]any{row})
}

// writeRange writes only the rows that differ, so as_of_seq shows when an attendance code last changed. It consumes
// part.rows.
func (w *writer) writeRange(ctx context.Context, tx *sql.Tx, part dayRange, asOf uint64) error {
	where, args := ` WHERE date BETWEEN ? AND ?`, []any{sqlDate(part.days.Since), sqlDate(part.days.Until - 1)}
	if part.user != 0 {
		where, args = where+` AND user_id = ?`, append(args, int64(part.user))
	}
	if len(part.rows) == 0 && part.user == 0 {
		_, err := tx.ExecContext(ctx, `DELETE FROM attendance_days`+where, args...)
		return err
	}
	type stored struct {
		dayKey
		letter
	}
	const query = `SELECT date, user_id, session, code, late_minutes, not_taken FROM attendance_days`
	columns := func(s *stored) []any {
		return []any{(*dayColumn)(&s.day), &s.user, &s.session, &s.code, &s.late, &s.notTaken}
	}
	changed := part.rows
	var gone []dayKey
	for s, err := range queryRows(ctx, tx, columns, query+where, args...) {
		switch want, ok := changed[s.dayKey]; {
		case err != nil:
			return err
		case !ok:
			gone = append(gone, s.dayKey)
		case want == s.letter:
			delete(changed, s.dayKey)
		}
	}
	for _, k := range gone {
		const del = `DELETE FROM attendance_days WHERE date = ? AND user_id = ? AND session = ?`
		if _, err := tx.ExecContext(ctx, del, sqlDate(k.day), int64(k.user), int64(k.session)); err != nil {
			return err
		}
	}
	var rows [][]any
	for k, l := range changed {
		rows = append(rows, []any{
			int64(k.user), sqlDate(k.day), int64(k.session), l.code, int64(l.late), int64(asOf), sqlBool(l.notTaken),
		})
	}
	return w.upsertRows(ctx, tx, daysTable, rows)
}
