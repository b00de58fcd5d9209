package register

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// This file serves the API's list of attendance codes, with one item for each person and day. A person's running
// session is the one that applies now. For a night from 22:00 to 06:00, its day may be yesterday.

// EvaluatedDay is one person's computed attendance on one day.
type EvaluatedDay struct {
	UserID uint64
	Day    attendance.Day

	attendance.DayResult // the attendance code and times of each session
}

// Days selects the people and days whose attendance is listed.
type Days struct {
	attendance.Dates
	GroupID, UserID uint64            // 0 for all
	AsOf            attendance.Millis // the time at which the codes are evaluated
	Cursor          uint64            // first item of the page: user × attendance.MaxDates + days after First
	Limit           int

	running bool // the query has no dates, so each person is evaluated on the day of their running session
}

// DaysParams are the parameters that ReadDays reads.
var DaysParams = []string{"date", "from", "to", "group_id", "user_id", "as_of", "limit", "cursor"}

// maxDays bounds the items of a page, and the users that it examines. A school's day or a class's month fits.
const maxDays = 5_000

// ReadDays reads the filters of a list. Without dates, it selects the running session of each person.
func ReadDays(q *input.Query, today attendance.Day, now attendance.Millis) Days {
	d := Days{
		Dates: q.Dates(attendance.Dates{First: today, Last: today}), GroupID: q.ID("group_id"), UserID: q.ID("user_id"),
		AsOf: q.Time("as_of", now), Cursor: q.ID("cursor"), Limit: int(q.Number("limit", 1, maxDays, maxDays)),
	}
	d.running = q.Text("date")+q.Text("from")+q.Text("to") == ""
	if latest := d.First + attendance.MaxDates - 1; d.Last > latest {
		q.Wrong("to", invalid.Range, d.First, latest)
	}
	return d
}

// Page returns the days that the caller may see, by user and day, and the cursor of the next page, or 0. Days without
// an attendance code are included only for a single user.
func (d Days) Page(s *access.Scope) (page []EvaluatedDay, next uint64, err error) {
	// Add the permissions that the caller has only for these days, such as those of the front desk.
	s = s.ToView(d.Days())
	people, err := d.people(s)
	if err != nil {
		return nil, 0, err
	}
	// register reads the input of each person's attendance codes. turnouts computes the codes, and distinguishes an
	// absence from a day on which attendance was not taken.
	register, err := unchecked.Tx(s).Register(d.Days())
	if err != nil {
		return nil, 0, err
	}
	nights, turnouts := newAttendees(s, s.Now()), unchecked.Tx(s).Turnouts(d.Days(), d.AsOf)
	for i, id := range people {
		if i == maxDays {
			return page, id * attendance.MaxDates, nil
		}
		visible, errVisible := s.DaysOf(id)
		u, facts, err := register.Read(id)
		if err := cmp.Or(errVisible, err); err != nil {
			return nil, 0, err
		}
		days := d.Dates
		if d.running {
			days.First = facts.Running(s.Now()).Day
			days.Last = days.First
		}
		// The running session belongs to another day, whose input was not read above.
		if days != d.Dates {
			night, err := nights.on(id, days.First)
			if err != nil {
				return nil, 0, err
			}
			facts = night.Facts
		}
		for day := days.First; day <= days.Last; day++ {
			position := id*attendance.MaxDates + uint64(day-days.First)
			switch {
			case position < d.Cursor || !d.lists(&facts, day) || !visible.Overlaps(day.Only()):
			case len(page) == d.Limit:
				return page, position, nil
			default:
				v, err := turnouts.Evaluate(u, facts, day)
				if err != nil {
					return nil, 0, err
				}
				page = append(page, EvaluatedDay{id, day, v})
			}
		}
	}
	return page, 0, nil
}

// lists reports whether the list has an item for the person whom f describes on a day.
func (d Days) lists(f *attendance.EvalInput, day attendance.Day) bool {
	if d.GroupID != 0 {
		return f.InAny(day, d.GroupID)
	}
	return d.UserID != 0 || f.IsMember(day)
}

// people returns the ids of the selected users, ascending, from the cursor on.
func (d Days) people(s *access.Scope) (ids []uint64, err error) {
	first, days := max(1, d.Cursor/attendance.MaxDates), d.Days()
	if d.running {
		days = days.Widen(1) // A running session may belong to a neighbouring day.
	}

	switch {
	case d.GroupID != 0:
		_, err := unchecked.Tx(s).GroupDuring(d.GroupID, d.Days())
		if err := cmp.Or(s.NeedGroupDuring(d.GroupID, d.Days()), err); err != nil {
			return nil, err
		}
		all, err := unchecked.Tx(s).MembersDuring(d.GroupID, days)
		if err != nil {
			return nil, err
		}
		return slices.DeleteFunc(all, func(id uint64) bool {
			return id < first || (d.UserID != 0 && id != d.UserID)
		}), nil
	case d.UserID != 0:
		return []uint64{d.UserID}, s.NeedSome(d.UserID, d.Days())
	case !s.Everyone(): // The caller sees herself and the members of her groups.
		taught, err := s.TaughtDuring(d.Days())
		if err != nil {
			return nil, err
		}
		ids = attendance.Union([]uint64{s.Viewer.ID}, taught)
		return slices.DeleteFunc(ids, func(id uint64) bool { return id < first }), nil
	}

	// The caller sees all members of all groups.
	groups, err := unchecked.Tx(s).GroupsDuring(days)
	if err != nil {
		return nil, err
	}
	for _, g := range groups {
		members, err := unchecked.Tx(s).MembersDuring(g.ID, days)
		if err != nil {
			return nil, err
		}
		ids = append(ids, members...)
	}
	return slices.DeleteFunc(attendance.Union(ids, nil), func(id uint64) bool { return id < first }), nil
}
