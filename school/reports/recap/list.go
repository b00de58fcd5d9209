package recap

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// List contains a sheet, an attendance report, for every group. Computing all sheets of a large school would take too
// long for one page, so some sheets may be outlines: they have a name, but no rows.
type List struct {
	Sheets []Sheet
	// IsTooLarge reports whether the selection exceeds MaxCodes, so that some sheets may be outlines. It is always
	// set if the list was read with a start group.
	IsTooLarge bool
}

// ReadList returns the sheets for a page that lists the groups. It computes sheets from the group with the id start on,
// or from the first group if start is 0, until it has computed MaxCodes attendance codes. The other sheets are
// outlines.
func ReadList(ctx context.Context, s *access.Scope, sel Selection, start uint64) (l List, err error) {
	codes, started := 0, start == 0
	r := reader{Selection: sel}
	// The reader calls before once for each person that it evaluates.
	r.before = func() error {
		codes += sel.Days.Len()
		return ctx.Err()
	}
	r.skips = func(g attendance.Group) bool {
		started = started || g.ID == start
		return !started || codes > MaxCodes
	}
	l.Sheets, err = r.read(s)
	l.IsTooLarge = codes > MaxCodes || start != 0
	return l, err
}

// outline returns a sheet without attendance codes. ok is false if it would be empty.
func (r reader) outline(g attendance.Group) (s Sheet, ok bool, err error) {
	name, err := r.printedName(g)
	if err != nil {
		return s, false, err
	}
	s = Sheet{Selection: r.Selection, Name: name, IsOutline: true}
	s.GroupID = g.ID
	members, err := classlist.Members(unchecked.Tx(r), g.ID, r.Days)
	// The zero Kind marks a deleted group with a closed month, which is listed even without members.
	return s, len(members) > 0 || g.Kind == 0, err
}
