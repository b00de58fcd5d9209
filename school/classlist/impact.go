package classlist

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/store"
)

// Impact describes what a [Draft] (a change of memberships) or an [Edit] (any other change) alters before today. For
// example, moving a pupil to 7B as of last month takes school days out of 7A's report for that month. If the month is
// closed, that report is final and may be signed, so the user must confirm the change. A pupil's days off are ignored,
// because they change no closed report.
type Impact struct {
	People []PastDays    `json:"past_days,omitempty"`     // set for a Draft; sorted by name
	School SchoolDays    `json:"-"`                       // set for an Edit
	Closed []ClosedMonth `json:"closed_months,omitempty"` // ascending
}

// PastDays describes the past school days of one person that change. A day is added if the person only joins groups on
// it, removed if the person only leaves groups, and moved if both apply.
type PastDays struct {
	ID      uint64 `json:"id,omitempty"` // 0 for a person who is not stored yet
	Name    string `json:"name"`
	Login   string `json:"login,omitempty"`
	First   string `json:"first"` // a date, like Last
	Last    string `json:"last"`
	Added   int    `json:"added"`
	Removed int    `json:"removed"`
	Moved   int    `json:"moved"`

	Leaves []string `json:"leaves,omitempty"` // names of groups
	Joins  []string `json:"joins,omitempty"`
}

// ClosedMonth is a month with the groups whose closed reports change.
type ClosedMonth struct {
	Month  string        `json:"month"` // in attendance.MonthLayout
	Groups []ClosedGroup `json:"groups"`
}

// ClosedGroup is a group in a [ClosedMonth].
type ClosedGroup struct {
	ID   uint64 `json:"id"`
	Name string `json:"name"`
}

// Since returns the date of the first day that changes, or "" if no day changes.
func (i Impact) Since() (first string) {
	if i.School.Days > 0 {
		first = i.School.First.String()
	}
	for _, p := range i.People {
		first = min(cmp.Or(first, p.First), p.First)
	}
	return first
}

// Months returns the names of the closed months, such as 2027-01.
func (i Impact) Months() (months []string) {
	for _, m := range i.Closed {
		months = append(months, m.Month)
	}
	return months
}

// Confirmation contains the changes to past days that the sender of a form has accepted. The zero value accepts none.
type Confirmation struct {
	Since  string   // the page has announced changes from this date on
	Months []string // the closed months that were confirmed by name
}

// Covers reports whether a change with an impact may be saved.
func (c Confirmation) Covers(i Impact) bool {
	// Past days may change only from the announced date on. Dates are in ISO form, so they compare as strings.
	if first := i.Since(); first != "" && (c.Since == "" || first < c.Since) {
		return false
	}
	return !slices.ContainsFunc(i.Closed, func(m ClosedMonth) bool { return !slices.Contains(c.Months, m.Month) })
}

// report identifies the monthly report of a group.
type report struct {
	group uint64
	month attendance.DayRange
}

// Impact returns what the draft changes before today.
func (d *Draft) Impact() (Impact, error) {
	var people []PastDays
	changed := make(map[report]bool)
	for _, p := range d.people {
		days, err := d.compareDays(p, changed)
		if err != nil {
			return Impact{}, err
		}
		d.compareSigners(p, changed)
		if days.First == "" {
			continue
		}
		before, after := p.before[store.Member], p.after[store.Member]
		if days.Leaves, err = d.namesOfSurplus(p, before, after); err != nil {
			return Impact{}, err
		}
		if days.Joins, err = d.namesOfSurplus(p, after, before); err != nil {
			return Impact{}, err
		}
		people = append(people, days)
	}
	names.Sort(people, func(p PastDays) string { return p.Name })

	closed, err := closedAmong(d.tx, changed)
	if err != nil {
		return Impact{}, err
	}
	return Impact{People: people, Closed: closed}, nil
}

// namesOfSurplus returns the names of the groups for which a contains past days that b lacks.
func (d *Draft) namesOfSurplus(p *Person, a, b daysByGroup) (all []string, _ error) {
	for id, days := range a {
		if !minus(days, b[id]).Overlaps(d.past) {
			continue
		}
		if id == 0 { // The groups are not stored yet.
			all = append(all, p.newGroups...)
			continue
		}
		g, err := d.tx.AnyGroup(id)
		if err != nil {
			return nil, err
		}
		all = append(all, g.Name)
	}
	grade.Sort(all, func(name string) string { return name })
	return all, nil
}

// changedDays returns the past days that a person gains or loses in a group. part selects the days as a member or as a
// teacher.
func (d *Draft) changedDays(p *Person, part store.Part, group uint64) attendance.DaySet {
	before, after := p.before[part][group], p.after[part][group]
	days := minus(before, after)
	for _, joined := range minus(after, before) {
		days = days.With(joined)
	}
	return days.Within(d.past)
}

// compareSigners marks the monthly reports that another teacher may have to sign, because the person's days as a
// teacher change.
func (d *Draft) compareSigners(p *Person, changed map[report]bool) {
	for group := range p.after[store.Responsible] {
		markMonths(changed, group, d.changedDays(p, store.Responsible, group))
	}
}

// markMonths marks the reports of a group that contain any of the days.
func markMonths(reports map[report]bool, group uint64, all attendance.DaySet) {
	for _, days := range all {
		for month := days.Since.Month(); month.Since < days.Until; month = month.Until.Month() {
			reports[report{group, month}] = true
		}
	}
}

// compareDays counts the school days of a person that change, and marks the reports that contain them.
func (d *Draft) compareDays(p *Person, changed map[report]bool) (PastDays, error) {
	result := PastDays{ID: p.user.ID, Name: p.user.Name, Login: p.user.WithoutPlaceholders().SignInName()}
	inactive, err := d.tx.InactiveDays(p.user)
	if err != nil {
		return PastDays{}, err
	}
	inactive = minus(inactive, p.regained)

	// Collect the past days on which the person is active, and gains or loses a group.
	var all attendance.DaySet
	for group := range p.after[store.Member] {
		for _, days := range minus(d.changedDays(p, store.Member, group), inactive) {
			all = all.With(days)
			// The report of a department also contains the hours that staff have worked on days off. So for staff (any
			// role above Student), each month with a changed day counts, even without a school day.
			for day := days.Since; day < days.Until && p.user.Role > attendance.Student; day = day.Month().Until {
				changed[report{group, day.Month()}] = true
			}
		}
	}

	for _, days := range all {
		before, after, err := d.schedules(p, days)
		if err != nil {
			return PastDays{}, err
		}
		for day := days.Since; day < days.Until; day++ {
			for _, group := range result.add(&before, &after, day) {
				changed[report{group, day.Month()}] = true
			}
		}
	}
	return result, nil
}

// add counts a day on which the person's groups differ between before and after, if it is a school day. It returns the
// groups whose reports change.
func (p *PastDays) add(before, after *attendance.EvalInput, day attendance.Day) []uint64 {
	from, oldHours := groupsAtSchool(before, day)
	to, newHours := groupsAtSchool(after, day)
	left, joined := attendance.Minus(from, to), attendance.Minus(to, from)
	switch {
	case len(left) > 0 && len(joined) > 0:
		p.Moved++
	case len(left) > 0:
		p.Removed++
	case len(joined) > 0:
		p.Added++
	default:
		return nil
	}
	p.Last = day.String()
	p.First = cmp.Or(p.First, p.Last)

	// Different hours, or the roll call of a different group, can change the person's attendance code. Then the reports
	// of all the person's groups change, even that of a club in which the person stays.
	if !slices.Equal(oldHours, newHours) || !slices.Equal(before.MainGroups(day), after.MainGroups(day)) {
		return attendance.Union(from, to)
	}
	return attendance.Union(left, joined)
}

// groupsAtSchool returns the groups and the hours of a person on a day. Both are empty on a day off.
func groupsAtSchool(f *attendance.EvalInput, day attendance.Day) ([]uint64, []attendance.Hours) {
	hours := f.Sessions(day)
	if len(hours) == 0 {
		return nil, nil
	}
	return f.GroupsOn(day), hours
}

// schedules returns the inputs that determine a person's hours on some days, with the old and with the new groups.
func (d *Draft) schedules(p *Person, days attendance.DayRange) (before, after attendance.EvalInput, err error) {
	if before, err = d.tx.ScheduleOf(p.user, days); err != nil {
		return before, after, err
	}
	site, err := d.tx.SiteFacts(days.Widen(1))
	if err != nil {
		return before, after, err
	}

	before.Groups = p.before[store.Member]
	after = before
	after.Groups, after.Classless = p.after[store.Member], nil
	after.Entered = slices.Clone(before.Entered)
	// Add the stored schedule assignments and holidays that name one of the new groups. Entered must stay sorted.
	isOwn := func(group uint64) bool { return len(after.Groups[group]) > 0 }
	for _, fact := range site.Entered {
		i, found := slices.BinarySearchFunc(after.Entered, fact, attendance.CompareOrder)
		if !found && slices.ContainsFunc(fact.NamedGroups(), isOwn) {
			after.Entered = slices.Insert(after.Entered, i, fact)
		}
	}
	return before, after, nil
}

// closedAmong returns those of the reports that are closed, by month.
func closedAmong(tx *store.ReadTx, reports map[report]bool) (closed []ClosedMonth, _ error) {
	byMonth := make(map[string][]ClosedGroup)
	for r := range reports {
		revisions, err := tx.Closings(r.group, r.month)
		if err != nil {
			return nil, err
		}
		if n := len(revisions); n > 0 {
			month := r.month.Since.Time().Format(attendance.MonthLayout)
			byMonth[month] = append(byMonth[month], ClosedGroup{ID: r.group, Name: revisions[n-1].Name})
		}
	}

	for _, month := range slices.Sorted(maps.Keys(byMonth)) {
		grade.Sort(byMonth[month], func(g ClosedGroup) string { return g.Name })
		closed = append(closed, ClosedMonth{Month: month, Groups: byMonth[month]})
	}
	return closed, nil
}
