package rollcall

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
)

// A phone may send a roll call long after the teacher has filled it in, so some of its rows may no longer be stored. A
// row is skipped if the pupil has left the group meanwhile, and overruled if another entry, such as a sick note, wins
// over it. The server then redirects to a page that names these rows.

// KeptParams returns the query parameters of that page. The parameter left lists the users of the skipped rows. The
// parameter kept lists the users of both the skipped and the overruled rows. If the redirect contains the parameter
// kept, the phone continues to list the form until the teacher has opened the page.
func KeptParams(overruled, skipped []uint64) []string {
	return []string{
		"kept", page.RangesOf(attendance.Union(overruled, skipped)).String(), "left", page.RangesOf(skipped).String(),
	}
}

// ReadSkippedRows returns the names of the pupils in left, whose rows were not stored because they have left the group.
func ReadSkippedRows(tx *access.Scope, group uint64, day attendance.Day, left page.IDRanges) (SkippedRows, error) {
	if left == nil {
		return SkippedRows{}, nil
	}
	names, err := register.NamesOfLeavers(tx, group, day, left.Has)
	if err != nil {
		return SkippedRows{}, err
	}
	return SkippedRows{Names: names, HasOthers: left.Count() > uint64(len(names))}, nil
}
