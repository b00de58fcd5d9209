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

// This file maintains the table attendance_days, which contains the attendance code (present, late, sick and so on) of
// each user, day and session.
//
// A day is exported once it is finished, but its codes can still change: a sick note on Friday may excuse an absence on
// Monday. Each step therefore examines new events for changes to the past, and then continues the sweep, which computes
// the finished days in order. A change for one user recomputes only that user's rows. A change that may affect others
// moves the sweep back.

// Bounds of one step of attendance_days.
const (
	maxDayEvents = 5_000 // events that are examined
	maxDayUsers  = 10    // users whose days are recomputed individually
	maxDayRows   = 8_000 // users times days of the sweep
)

// rulesVersion increases with each release that changes the attendance codes of past days. It is stored in the top byte
// of hadir_days.dropped. Each release recomputes all days if that column differs from its own value, so the rows follow
// the leader's rules during an upgrade and after a rollback.
const rulesVersion = 5

// basisOf combines rulesVersion with the last seq that the retention policy has deleted. If either changes, all days
// are recomputed.
func basisOf(tx *store.ReadTx) uint64 { return rulesVersion<<56 | tx.Retention().Dropped }

// daysCursor is the row of hadir_days: the days up to through reflect all events up to seq.
type daysCursor struct {
	history
	seq     uint64
	basis   uint64 // see basisOf
	through attendance.Day

	oldest attendance.Day // the table contains no earlier day; not stored
}

// dayKey is the primary key of attendance_days.
type dayKey struct {
	day     attendance.Day
	user    uint64
	session int
}

// dayCode is an attendance code with its details: the non-key columns of attendance_days.
type dayCode struct {
	code string
	late attendance.Minute // minutes late
}

// dayRange contains the correct rows for a part of attendance_days.
type dayRange struct {
	user uint64 // 0 for all users
	days attendance.DayRange
	rows map[dayKey]dayCode
}

// daysStep is the content of one transaction.
type daysStep struct {
	next   daysCursor
	asOf   uint64 // newest event that the rows reflect
	ranges []dayRange
	// unfinished contains the days that are not finished, whose rows are deleted. Such rows exist after the clock was
	// set back, or after the end of a session was moved to a later time.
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
	// Write if there are rows to compare, or if the sweep has moved. Otherwise, save the cursor only once in
	// maxDayEvents events, which bounds the events to examine again after a restart.
	if len(step.ranges) > 0 || step.next.through != r.days.through || step.next.seq/maxDayEvents != r.days.seq/maxDayEvents {
		err = inTransaction(ctx, r.db, func(tx *sql.Tx) error {
			// This does not move the watermark. It fails if a newer leader has taken over, or a reset is pending.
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
	// Start again from the first day after a restore, a change of the rules, or a deletion by the retention policy. Do
	// the same if the cursor's next event was pruned, or if the cursor is ahead of this node.
	if c.history != historyOf(m) || c.basis != basisOf(tx) || c.seq+1 < m.FirstSeq || c.seq > m.Seq {
		c = daysCursor{history: historyOf(m), seq: m.Seq, basis: basisOf(tx), oldest: c.oldest}
	}
	if step.ranges, err = c.examine(tx, cal); err != nil {
		return step, err
	}

	// Keep the sweep between the day before the oldest row and the last finished day. Single users are recomputed only
	// as far as the sweep has come.
	last := cal.lastFinished(m.Clock)
	c.oldest = min(c.oldest, cal.first)
	c.through = min(max(c.through, c.oldest-1), last)
	for i := range step.ranges {
		step.ranges[i].days.Until = c.through + 1
	}

	// Sweep as many days as fit into maxDayRows: for example, 8 days for 1,000 users.
	if c.through < last {
		until := min(c.through+attendance.Day(max(1, maxDayRows/m.NextUser)), last) + 1
		step.ranges = append(step.ranges, dayRange{days: attendance.DayRange{Since: c.through + 1, Until: until}})
		c.through = until - 1
	}

	// Compute the rows of all ranges.
	step.next, step.asOf, step.unfinished = c, m.Seq, (last + 1).Onwards()
	finished := attendance.DayRange{Since: cal.first, Until: last + 1}
	for i, part := range step.ranges {
		if step.ranges[i].rows, err = computeDays(tx, part.user, part.days.Within(finished)); err != nil {
			return step, err
		}
	}
	return step, nil
}

// examine moves the cursor over new events. If an event may have changed a day for any user, examine lowers c.through
// to the day before, so that the sweep repeats it. If an event changes earlier days of a single user, examine returns a
// range for that user. The caller sets the end of each range.
func (c *daysCursor) examine(tx *store.ReadTx, cal calendar) (ranges []dayRange, err error) {
	events, err := readEvents(tx, c.seq, maxDayEvents)
	if err != nil {
		return nil, err
	}
	for _, e := range events {
		forUser, forAll := cal.firstChange(e)
		// The event changes exported days of its user, which the repeated sweep would not cover.
		if forUser <= c.through && forUser < forAll {
			if len(ranges) == maxDayUsers {
				return ranges, nil
			}
			ranges = append(ranges, dayRange{
				user: e.Effect(cal.zone).Users[0], days: max(forUser, cal.first).Onwards(),
			})
		}
		c.seq, c.through = e.Seq, min(c.through, max(0, forAll-1))
	}
	return ranges, nil
}

// calendar bounds the days that have attendance codes.
type calendar struct {
	zone   attendance.Zone
	first  attendance.Day    // first day with a session; Forever if there is none
	latest attendance.Minute // latest end of any session
}

// readCalendar derives the calendar from the weekly schedules, and from the special days, which override a schedule on
// certain dates.
func readCalendar(tx *store.ReadTx) (calendar, error) {
	cal := calendar{zone: tx.Params().Zone, first: attendance.Forever}
	add := func(since attendance.Day, sessions []attendance.Hours) {
		for _, h := range sessions {
			cal.first = min(cal.first, since)
			cal.latest = max(cal.latest, h.End)
		}
	}
	// Facts are what the school enters. Those that are about no user, such as schedules, have the subject 0.
	general, err := tx.FactsAbout(0, attendance.Always())
	if err != nil {
		return calendar{}, err
	}
	for _, f := range general {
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
	// Days count from a year before the oldest kept data at the earliest. Without this bound, a schedule that begins in
	// 1970 would make the sweep take hours.
	kept := tx.Params().FirstKeptDay(tx.DayAt(tx.Meta().Clock))
	if tx.KeepsAllYears() {
		oldest, err := tx.OldestDay()
		if err != nil {
			return calendar{}, err
		}
		kept = min(kept, oldest)
	}
	cal.first = max(cal.first, kept-attendance.MaxDates)
	return cal, nil
}

// lastFinished returns the last day that is finished at the given time, so that a later arrival cannot count for it.
// That is yesterday, unless one of yesterday's sessions may still run past midnight.
func (cal calendar) lastFinished(at attendance.Millis) attendance.Day {
	day, minute := cal.zone.Day(at)
	// Minutes count from the midnight before the session, so a session that ends at 01:00 has the end 25:00.
	if attendance.DayMinutes+attendance.Minute(minute) <= cal.latest {
		day--
	}
	return max(0, day-1)
}

// firstChange returns the first day whose rows an event may change. forUser applies to the user whom the event is
// about, and forAll applies to every user. Forever means that no day changes.
//
// A sweep over all days may take minutes, so frequent kinds of events get a later day than Event.Effect reports.
func (cal calendar) firstChange(e attendance.Event) (forUser, forAll attendance.Day) {
	const none = attendance.Forever
	effect := e.Effect(cal.zone)
	if !effect.Codes { // The event changes no attendance code.
		return none, none
	}

	switch d := e.Detail.(type) {
	case attendance.Tap: // A check-in changes only the days that were unfinished at its time.
		cal.latest = attendance.LastDeparture(cal.latest) // A check-out counts for a session until then.
		return none, cal.lastFinished(d.Span().From) + 1
	case attendance.UserChange:
		if d.User.Removed { // Her past days no longer count for her classmates' turnout.
			return none, effect.Days.Since
		}
		// A new role also applies to the user's past. A deactivation changes the class lists from its day on.
		return effect.Days.Since, cal.lastFinished(e.At)
	case attendance.GroupChange: // A class list changes from the day of the event on.
		if e.Type != attendance.GroupDeleted {
			return none, cal.lastFinished(e.At)
		}
	case attendance.Fact:
		// A teacher's mark for a pupil (an observation), a leave note and a manual correction never change a
		// classmate's code; see attendance.Turnout.
		if d.Kind() == attendance.ObservationFact {
			return d.Days().Since, none
		}
		if d.IsAboutCodes() { // It is a note or a correction.
			return effect.Days.Since, none
		}
	}
	return none, effect.Days.Since
}

// computeDays computes the rows of attendance_days for a user, or for all users if user is 0.
func computeDays(tx *store.ReadTx, user uint64, days attendance.DayRange) (map[dayKey]dayCode, error) {
	rows, m := make(map[dayKey]dayCode), tx.Meta()
	if days.IsEmpty() {
		return rows, nil
	}
	// The register reads each user's schedules, notes and check-ins. CodesOnly skips what the codes do not need.
	register, err := tx.Register(days)
	if err != nil {
		return nil, err
	}
	register.CodesOnly = true
	// turnouts.Evaluate computes a day, with one mark for each session. It also considers how many classmates came.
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
			result, err := turnouts.Evaluate(u, facts, day)
			if err != nil {
				return nil, err
			}
			for i, mark := range result.Marks {
				if mark.Code != attendance.NoSchool {
					rows[dayKey{day, id, i + 1}] = dayCode{mark.Code.String(), mark.Late}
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
	// No user has a row on these days, so there is nothing to compare.
	if len(part.rows) == 0 && part.user == 0 {
		_, err := tx.ExecContext(ctx, `DELETE FROM attendance_days`+where, args...)
		return err
	}
	type stored struct {
		dayKey
		dayCode
	}
	const query = `SELECT date, user_id, session, code, late_minutes FROM attendance_days`
	columns := func(s *stored) []any {
		return []any{(*dayColumn)(&s.day), &s.user, &s.session, &s.code, &s.late}
	}

	// Compare with the stored rows. What remains in changed is new or different, and gone lists the obsolete rows.
	changed := part.rows
	var gone []dayKey
	for s, err := range queryRows(ctx, tx, columns, query+where, args...) {
		switch want, ok := changed[s.dayKey]; {
		case err != nil:
			return err
		case !ok:
			gone = append(gone, s.dayKey)
		case want == s.dayCode:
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
			int64(k.user), sqlDate(k.day), int64(k.session), l.code, int64(l.late), int64(asOf),
		})
	}
	return w.upsertRows(ctx, tx, daysTable, rows)
}
