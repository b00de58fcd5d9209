package recap

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file finds the closed months whose signed reports are out of date. For example, October is closed on 2 November,
// and on 5 November an administrator adds a holiday on 20 October. October's sheets then differ from their last
// revisions, and should be closed again.
//
// A sheet is one group's attendance report. Closing a month stores each sheet as a revision, an immutable copy.

// Changes lists the closed months that differ from their last revisions, as far as they have been checked.
type Changes struct {
	Months    []ChangedMonth // ascending
	Unchecked int            // the number of sheets that a later call will check
}

// ChangedMonth is a closed month with the names of the groups whose sheets have changed, sorted by grade and name.
type ChangedMonth struct {
	Days   attendance.DayRange
	Groups []string
}

// ChangeIndex caches [Sheet.HasChanged] for every closed sheet. After an event that affects a sheet, the last result
// applies until the sheet is checked again. Computing all sheets of a large school takes seconds for each year, so one
// call computes only some of them, the latest month first.
//
// The zero value is ready to use, and Read may be called concurrently.
type ChangeIndex struct {
	mu       sync.Mutex
	follower store.EventFollower
	firstSeq uint64 // the sequence number of the oldest retained event
	checked  map[closedSheet]checkedSheet
	end      attendance.Day // the day after the latest month in checked
}

// closedSheet identifies the sheet of a group in a month.
type closedSheet struct {
	group uint64
	month attendance.DayRange
}

type checkedSheet struct {
	name       string
	hasChanged bool
	isCurrent  bool // no event has affected the sheet since the check
}

// maxChangeLag is the number of new events above which the index discards its results instead of reading the events. A
// large school has that many events in a month.
const maxChangeLag = 100_000

var errSeesNotAll = problem.Forbidden(problem.RuleWholeReport,
	"Only those who see all recaps may list the changed months.")

// Read returns the changed months. It stops checking sheets once it has computed maxRows rows, and counts the remaining
// sheets in [Changes.Unchecked].
func (x *ChangeIndex) Read(ctx context.Context, s *access.Scope, maxRows int) (Changes, error) {
	if !s.ToSeeRecaps(attendance.Always()).Everyone() {
		return Changes{}, errSeesNotAll
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.follow(unchecked.Tx(s)); err != nil {
		return Changes{}, err
	}
	if s.Meta().Seq < x.follower.Seq() { // s is older than the index, so it must not add results.
		maxRows = 0
	}

	var changes Changes
	groups := make(map[attendance.DayRange][]string)
	for _, key := range closedSheets(unchecked.Tx(s)) {
		if !x.checked[key].isCurrent && maxRows > 0 {
			rows, err := x.check(ctx, s, key)
			if err != nil {
				return Changes{}, err
			}
			maxRows -= rows
		}

		result := x.checked[key]
		if !result.isCurrent {
			changes.Unchecked++
		}
		if result.hasChanged {
			groups[key.month] = append(groups[key.month], result.name)
		}
	}

	for month, names := range groups {
		grade.Sort(names, func(name string) string { return name })
		changes.Months = append(changes.Months, ChangedMonth{Days: month, Groups: names})
	}
	slices.SortFunc(changes.Months, func(a, b ChangedMonth) int { return cmp.Compare(a.Days.Since, b.Days.Since) })
	return changes, nil
}

// check computes a sheet, stores the result, and returns the number of its rows.
func (x *ChangeIndex) check(ctx context.Context, s *access.Scope, key closedSheet) (rows int, _ error) {
	sheets, err := ReadEach(s, Selection{GroupID: key.group, Days: key.month, View: Days}, ctx.Err)
	if err != nil {
		return 0, err
	}
	x.checked[key] = checkedSheet{name: sheets[0].Name, hasChanged: sheets[0].HasChanged(), isCurrent: true}
	x.end = max(x.end, key.month.Until)
	return len(sheets[0].Rows), nil
}

// closedSheets returns the sheets that have a revision, the latest month first.
func closedSheets(tx *store.ReadTx) (all []closedSheet) {
	for row := range tx.FactRows(attendance.ClosingFact, 0) {
		all = append(all, closedSheet{row.Group, (row.Until - 1).Month()})
	}
	slices.SortFunc(all, func(a, b closedSheet) int {
		return cmp.Or(cmp.Compare(b.month.Since, a.month.Since), cmp.Compare(a.group, b.group))
	})
	return slices.Compact(all)
}

// follow applies the events since the previous call to the index.
func (x *ChangeIndex) follow(tx *store.ReadTx) error {
	if first := tx.Meta().FirstSeq; first != x.firstSeq { // Deleting expired data changes sheets without an event.
		x.firstSeq = first
		x.follower.Reset()
	}
	return x.follower.Follow(tx, store.Indexer{Rebuild: x.forgetAll, Apply: x.expire, MaxLag: maxChangeLag})
}

func (x *ChangeIndex) forgetAll(tx *store.ReadTx) (seq uint64, _ error) {
	x.checked, x.end = make(map[closedSheet]checkedSheet), 0
	return tx.Meta().Seq, nil
}

// expire marks the results that an event may have changed, so that Read checks them again. An event about one person
// affects only that person's groups. In an open month, it could also turn other people's codes from unknown to absent,
// but in a closed month the revision fixes that choice.
func (x *ChangeIndex) expire(tx *store.ReadTx, e attendance.Event) error {
	fact, _ := e.Detail.(attendance.Fact)
	if c, ok := fact.Content.(attendance.Closing); ok { // The cached result refers to the previous revision.
		delete(x.checked, closedSheet{c.GroupID, c.Month.Month()})
	}

	effect := e.Effect(tx.Params().Zone)
	// Ignore an event that changes no attendance code, or only days after all checked months.
	if !effect.Codes || effect.Days.Since >= x.end {
		return nil
	}
	users, err := tx.UsersOf(effect)
	if err != nil {
		return err
	}

	// Collect the groups that the event names, and those of the people whom it affects.
	groups := make(map[uint64]bool)
	for _, group := range effect.Groups {
		groups[group] = true
	}
	for _, user := range users {
		own, err := tx.DaysIn(user, effect.Days)
		if err != nil {
			return err
		}
		for group := range own {
			groups[group] = true
		}
	}

	for key, result := range x.checked {
		if (effect.Everyone || groups[key.group]) && !key.month.Within(effect.Days).IsEmpty() {
			result.isCurrent = false
			x.checked[key] = result
		}
	}
	return nil
}
