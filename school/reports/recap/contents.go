package recap

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// Contents lists the groups of a selection without computing attendance codes, so that a caller can read their sheets
// (one attendance report per group) in parts, for example a few classes at a time. It also lists groups whose sheets
// turn out to be empty.
type Contents []Entry

// Entry is a group in [Contents]. The zero Kind marks a deleted group that is known only from its closed months.
type Entry struct {
	attendance.Group
	People    int  // members on the selected days
	IsOfStaff bool // the group has members, and no pupil among them
}

// ReadContents returns the selected groups that the caller may see, sorted by grade and name.
func ReadContents(s *access.Scope, sel Selection) (Contents, error) {
	r := reader{Scope: s.ToSeeRecaps(sel.Days), Selection: sel}
	groups, err := r.groups()
	if err != nil {
		return nil, err
	}

	all := make(Contents, len(groups))
	for i, g := range groups {
		all[i], err = r.entry(g)
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (r reader) entry(g attendance.Group) (Entry, error) {
	members, err := unchecked.Tx(r).MembersDuring(g.ID, r.Days)
	if err != nil {
		return Entry{}, err
	}
	for _, id := range members {
		u, err := unchecked.Tx(r).User(id)
		if err != nil {
			return Entry{}, err
		}
		if u.Role == attendance.Student {
			return Entry{Group: g, People: len(members)}, nil
		}
	}
	return Entry{Group: g, People: len(members), IsOfStaff: len(members) > 0}, nil
}

// People returns the sum of the members of all groups.
func (c Contents) People() (n int) {
	for _, e := range c {
		n += e.People
	}
	return n
}

// Has reports whether a group is listed.
func (c Contents) Has(group uint64) bool {
	return slices.ContainsFunc(c, func(e Entry) bool { return e.ID == group })
}

// Read returns the sheets of the listed groups, however large. sel is the selection of [ReadContents].
func (c Contents) Read(ctx context.Context, s *access.Scope, sel Selection) ([]Sheet, error) {
	return reader{Selection: sel, before: ctx.Err, includes: c.Has}.read(s)
}
