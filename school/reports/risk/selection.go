package risk

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// This file parses which classes and days a report about pupils at risk covers, and in which order it lists the pupils.
// A pupil is at risk after reaching one of the school's limits, such as 3 days absent in a semester.

// Selection selects classes and days.
type Selection struct {
	GroupID uint64 // 0 for all classes that the caller may see
	Days    attendance.DayRange
}

// Params returns the names of the query parameters of a Selection, appended to more.
func Params(more ...string) []string { return append(more, "group_id", "from", "to") }

// readSelection reads the parameters. Without dates, the days are the present semester.
func readSelection(q *input.Query, today attendance.Day) Selection {
	return Selection{GroupID: q.ID("group_id"), Days: recap.ReadDates(q, today)}
}

// viewOf returns the scope with the caller's permissions for all days. It excludes the front desk's permission to see
// everyone, which applies only to single days.
func viewOf(s *access.Scope) *access.Scope { return s.ToView(attendance.Always()) }

// visibleClasses returns the classes of a period that the caller may see, sorted by grade and name.
func visibleClasses(view *access.Scope, sel Selection) ([]attendance.Group, error) {
	groups, err := unchecked.Tx(view).GroupsDuring(sel.Days)
	if err != nil {
		return nil, err
	}
	own, err := view.OfferedGroups(sel.Days, sel.GroupID)
	if err != nil {
		return nil, err
	}

	everyone := view.Everyone()
	groups = slices.DeleteFunc(groups, func(g attendance.Group) bool {
		return g.Kind != attendance.Class || !(everyone || slices.Contains(own, g.ID))
	})
	grade.Sort(groups, func(g attendance.Group) string { return g.Name })
	return groups, nil
}

// among returns the visible classes that sel selects. It returns an error if sel names a class that is not visible.
func (sel Selection) among(view *access.Scope, visible []attendance.Group) ([]attendance.Group, error) {
	if sel.GroupID == 0 {
		return visible, nil
	}
	i := slices.IndexFunc(visible, func(g attendance.Group) bool { return g.ID == sel.GroupID })
	if i < 0 {
		return nil, cmp.Or(view.NeedGroupDuring(sel.GroupID, sel.Days), store.ErrNotFound)
	}
	return visible[i : i+1], nil
}

// Order is a sort order for pupils. An order by a statistic puts the worst value first.
type Order string

// The orders.
const (
	ByRisk    Order = "risk"   // by how much the pupil exceeds the limits
	ByAbsent  Order = "absent" // days absent without an excuse
	ByMissed  Order = "missed" // share of school days missed
	ByStreak  Order = "streak" // longest run of absent days
	ByLate    Order = "late"
	ByTrend   Order = "trend" // recent rise of the missed share
	BySick    Order = "sick"
	ByExcused Order = "excused"
	ByUnknown Order = "unknown" // days on which attendance was not taken
	ByPresent Order = "present" // share of school days attended
	ByName    Order = "name"
	ByClass   Order = "class"
)

// Orders returns the names of all orders, the default first.
func Orders() []string {
	return []string{
		string(ByRisk), string(ByAbsent), string(ByMissed), string(ByStreak), string(ByLate), string(ByTrend),
		string(BySick), string(ByExcused), string(ByUnknown), string(ByPresent), string(ByName), string(ByClass),
	}
}

func readOrder(q *input.Query) Order {
	name := cmp.Or(q.Text("sort"), string(ByRisk))
	if !slices.Contains(Orders(), name) {
		q.Wrong("sort", invalid.Choice, strings.Join(Orders(), ", "))
		return ByRisk
	}
	return Order(name)
}

// Ascends reports whether the order puts the lowest value first.
func (o Order) Ascends() bool { return o == ByName || o == ByClass || o == ByPresent }

// code returns the attendance code whose days the order compares, or 0. Such an order has the name of its code.
func (o Order) code() attendance.Code {
	switch o {
	case ByLate:
		return attendance.Late
	case BySick:
		return attendance.Sick
	case ByExcused:
		return attendance.Excused
	case ByAbsent:
		return attendance.Absent
	case ByUnknown:
		return attendance.Unknown
	default:
		return 0
	}
}

// figure returns the pupil's value that the order compares. The highest value comes first.
func (o Order) figure(p *Pupil) int {
	switch o {
	case ByLate, BySick, ByExcused, ByAbsent, ByUnknown:
		return int(p.Totals[o.code()])
	case ByMissed:
		return recap.Tally{Rated: p.rule.counted(p.Rated)}.Rank()
	case ByPresent:
		return p.Rank()
	case ByStreak:
		return p.Streak
	case ByTrend:
		return p.Trend.Points()
	case ByClass:
		return -p.classRank
	default:
		return 0
	}
}

// compare orders two pupils by o. It breaks ties by severity, days absent, missed share, and finally name.
func (o Order) compare(a, b *Pupil) int {
	byName := cmp.Or(strings.Compare(a.nameKey, b.nameKey), cmp.Compare(a.ID, b.ID))
	if o == ByName {
		return byName
	}
	return cmp.Or(
		o.figure(b)-o.figure(a), b.severity-a.severity,
		ByAbsent.figure(b)-ByAbsent.figure(a), ByMissed.figure(b)-ByMissed.figure(a), byName,
	)
}
