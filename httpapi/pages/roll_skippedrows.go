package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// A phone may send a roll call long after the teacher has filled it in, so some of its rows may no longer be stored. A
// row is skipped if the pupil has left the group meanwhile, and overruled if another entry, such as a sick note, wins
// over it. The server then redirects to a page that names these rows.

// keptParams returns the query parameters of that page. The parameter left lists the users of the skipped rows. The
// parameter kept lists the users of both the skipped and the overruled rows. If the redirect contains the parameter
// kept, the phone continues to list the form until the teacher has opened the page.
func keptParams(overruled, skipped []uint64) []string {
	return []string{"kept", rangesOf(attendance.Union(overruled, skipped)).String(), "left", rangesOf(skipped).String()}
}

// readSkippedRows returns the names of the pupils in left, whose rows were not stored because they have left the group.
func readSkippedRows(tx *access.Scope, group uint64, day attendance.Day, left idRanges) (ui.SkippedRows, error) {
	if left == nil {
		return ui.SkippedRows{}, nil
	}
	names, err := register.NamesOfLeavers(tx, group, day, left.has)
	if err != nil {
		return ui.SkippedRows{}, err
	}
	return ui.SkippedRows{Names: names, HasOthers: left.count() > uint64(len(names))}, nil
}
