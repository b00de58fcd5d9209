package risk

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// This file contains the scan that all reports of this package share. It reads the members of the selected classes in
// batches, one read transaction for each batch, and passes each person's attendance codes to the report.
//

// codesPerRead limits the number of people times the number of days in one read transaction. It allows a semester of
// about 200 pupils. A class is never split, because a missing check-in counts as an absence only if enough classmates
// checked in.
const codesPerRead = 36_000

// parallelReads is the number of batches that a report computes at once. A small server has that many cores.
const parallelReads = 2

// Reader reads the reports for one request.
type Reader struct {
	Caller *access.Caller
	How    cluster.Read // consistency of the first read
	Past   *past.Index  // the node's cache of past attendance codes
	Rule   Rule

	// MaxNewCodes bounds the attendance codes that one report adds to the cache; 0 means no limit. A report that needs
	// more fails with [UnfinishedError].
	MaxNewCodes int
}

// UnfinishedError reports that a report has reached [Reader.MaxNewCodes]. Its results stay in the cache, so the same
// report gets further the next time.
type UnfinishedError struct{ Done, Of int } // the numbers of computed batches and of all batches

// Error implements error.
func (e UnfinishedError) Error() string {
	return fmt.Sprintf("report is unfinished: %d of %d batches are computed", e.Done, e.Of)
}

// Survey contains the data that a [List], a [Table] and [Weeks] have in common.
type Survey struct {
	Selection
	Today  attendance.Day
	Params attendance.Params
	// Evaluated contains the days that are evaluated: the selected days up to today.
	Evaluated attendance.DayRange
	// Coverage is the part of Evaluated in which the members' attendance counts.
	Coverage attendance.Coverage
	// Classes lists all classes that the caller may select, sorted by grade and name.
	Classes []attendance.Group
	// Fresh describes the state that the first transaction read. Fresh.Stale is set if any transaction was stale.
	Fresh      cluster.Freshness
	Incomplete incomplete.Reasons // why check-ins may be missing; 0 for no reason
	// NotTaken contains the sessions that the statistics omit, as far as the caller may see them.
	NotTaken recap.NotTaken

	now      attendance.Millis
	newCodes int // number of attendance codes that the report has added to the cache
	selected []attendance.Group
	batches  [][]uint64 // user ids, ascending in each batch; each member of a selected class occurs once
}

// Monday returns the first day of the week with an index. Week 0 contains the first selected day.
func (v *Survey) Monday(week int) attendance.Day {
	return v.Days.Since - attendance.Day(v.Days.Since.Weekday()) + attendance.Day(7*week)
}

func (v *Survey) weekOf(day attendance.Day) int { return int(day-v.Monday(0)) / 7 }

func (v *Survey) newWeeks() []Week {
	if v.Evaluated.IsEmpty() {
		return nil
	}
	return make([]Week, v.weekOf(v.Evaluated.Until-1)+1)
}

// begin parses the selection from q, and divides the members of the selected classes into batches. It calls q.Done, so
// the caller must read its own parameters first.
func (v *Survey) begin(s *access.Scope, q *input.Query) (err error) {
	view := viewOf(s)
	v.now, v.Params = s.Now(), s.Params()
	v.Today, _ = v.Params.Zone.Day(v.now)
	v.Selection = readSelection(q, v.Today)
	v.Evaluated = v.Days.Within(attendance.DayRange{Until: v.Today + 1})
	if v.Classes, err = visibleClasses(view, v.Selection); err != nil {
		return err
	}
	if err := q.Done(); err != nil {
		return err
	}
	if v.selected, err = v.among(view, v.Classes); err != nil || v.Evaluated.IsEmpty() {
		return err
	}

	seen := make(map[uint64]bool)
	for _, g := range v.selected {
		ids, err := unchecked.Tx(s).MembersDuring(g.ID, v.Evaluated)
		if err != nil {
			return err
		}
		ids = slices.DeleteFunc(ids, func(id uint64) bool { return seen[id] })
		for _, id := range ids {
			seen[id] = true
		}
		v.addToBatch(ids)
	}
	return nil
}

// addToBatch adds the members of a class to the last batch, or to a new one if they do not fit.
func (v *Survey) addToBatch(ids []uint64) {
	last := len(v.batches) - 1
	if last < 0 || (len(v.batches[last])+len(ids))*v.Evaluated.Len() > codesPerRead {
		v.batches = append(v.batches, ids)
		return
	}
	v.batches[last] = attendance.Union(v.batches[last], ids)
}

// member is a person with the attendance codes of the evaluated days.
type member struct {
	past.Person
	recorded past.Days         // like Person.Days, but withEarlier leaves it as it is
	visible  attendance.DaySet // the days that the caller may see
	coverage attendance.Coverage

	// These fields are valid only until the next member is visited, and only in its transaction.
	tx       *store.ReadTx
	calendar *attendance.EvalInput // the school's calendar and schedules, with the person's memberships

	// Only withEarlier sets these fields.
	earlier      []attendance.EarlierTotals
	omitsEarlier bool // the period contains days of totals from a paper register that are not in earlier
}

// codes returns the member's attendance codes on some of the evaluated days.
func (m *member) codes(days attendance.DayRange) []attendance.DayCodes {
	return m.Within(days).Codes
}

// tally returns the member's totals on some of the evaluated days. It names only those days with an unknown code that
// the caller may see.
func (m *member) tally(days attendance.DayRange) recap.Tally {
	t := recap.TallyOf(days.Since, m.recorded.Within(days).Codes, m.earlier)
	t.NotTaken = slices.DeleteFunc(t.NotTaken, func(s recap.Session) bool { return !m.visible.Overlaps(s.Day.Only()) })
	return t
}

// addNotTaken adds the unknown attendance codes of some days, as far as the caller may see them.
func (m *member) addNotTaken(to *recap.NotTaken, days attendance.DayRange) {
	for _, p := range m.visible.Within(days) {
		to.Add(p.Since, m.codes(p)...)
	}
}

// addWeeks adds the attendance codes of some evaluated days to their weeks.
func (v *Survey) addWeeks(to []Week, m *member, days attendance.DayRange) {
	for week := v.weekOf(days.Since); v.Monday(week) < days.Until; week++ {
		to[week].add(m.codes(days.Within(attendance.DayRange{Since: v.Monday(week), Until: v.Monday(week + 1)})))
	}
}

// run reads the selection, calls prepare on the same state, and then visit for each member.
func (v *Survey) run(
	ctx context.Context, r Reader, q *input.Query, prepare func(*access.Scope) error, visit func(*member) error,
) (err error) {
	c := r.Caller
	missing := c.Incomplete()
	if v.Fresh, err = c.Read(ctx, r.How, func(s *access.Scope) error {
		// prepare also runs after an invalid query, so that the result contains the valid part of the selection.
		errBegin := v.begin(s, q)
		return cmp.Or(prepare(s), errBegin)
	}); err != nil {
		return err
	}

	v.Incomplete = missing.On(v.Evaluated)
	for done := 0; done < len(v.batches); done += parallelReads {
		if r.MaxNewCodes > 0 && v.newCodes >= r.MaxNewCodes {
			return UnfinishedError{Done: done, Of: len(v.batches)}
		}
		if err := v.readBatches(ctx, r, v.batches[done:min(done+parallelReads, len(v.batches))], visit); err != nil {
			return err
		}
		v.Incomplete |= c.Incomplete().On(v.Evaluated)
	}
	return nil
}

// readBatches computes the attendance codes of some batches at the same time, each in its own transaction. It visits
// one member at a time.
func (v *Survey) readBatches(ctx context.Context, r Reader, batches [][]uint64, visit func(*member) error) error {
	var visiting sync.Mutex
	var reads sync.WaitGroup
	errs, fresh := make([]error, len(batches)), make([]cluster.Freshness, len(batches))
	for i, ids := range batches {
		reads.Go(func() {
			defer func() { // The HTTP server recovers only from a panic in the goroutine of its request.
				if cause := recover(); cause != nil {
					errs[i] = fmt.Errorf("panic while computing a report: %v\n%s", cause, debug.Stack())
				}
			}()
			fresh[i], errs[i] = r.Caller.Read(ctx, cluster.Read{MinIndex: v.Fresh.Index}, func(s *access.Scope) error {
				people, err := r.Past.Read(unchecked.Tx(s), ids, v.Evaluated, v.now)
				if err != nil {
					return err
				}
				visiting.Lock()
				defer visiting.Unlock()
				return v.visitAll(viewOf(s), people, visit)
			})
		})
	}
	reads.Wait()

	for _, f := range fresh {
		v.Fresh.Stale = v.Fresh.Stale || f.Stale
	}
	return cmp.Or(cmp.Or(errs...), ctx.Err())
}

// visitAll calls visit for each of some people.
func (v *Survey) visitAll(view *access.Scope, all []past.Person, visit func(*member) error) error {
	site, err := view.SiteFacts(v.Evaluated.Widen(1))
	if err != nil {
		return err
	}

	for _, person := range all {
		visible, err := view.DaysOf(person.ID)
		if err != nil {
			return err
		}
		v.newCodes += person.Added
		site.Groups, site.Classless = person.Groups, person.Classless
		m := member{Person: person, recorded: person.Days, visible: visible, tx: unchecked.Tx(view), calendar: &site}
		m.coverage = site.Coverage(v.Evaluated, 0)
		v.Coverage = v.Coverage.With(m.coverage)
		if err := visit(&m); err != nil {
			return err
		}
	}
	return nil
}
