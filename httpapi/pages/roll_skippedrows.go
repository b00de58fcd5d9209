package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// keptParams returns the query parameters that name the rows which a saved form has not stored. The parameter left
// lists the skipped rows, whose members have left the group. The parameter kept lists those and the overruled rows. If
// a response has kept, the phone continues to list the form until the teacher has opened that page.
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
