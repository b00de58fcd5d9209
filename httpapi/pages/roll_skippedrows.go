package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// keptParams returns the parameters of a confirmation that names the rows which a form has not stored. A phone lists a
// form with the parameter kept until the teacher has seen that page.
func keptParams(overruled, skipped []uint64) []string {
	return []string{"kept", rangesOf(attendance.Union(overruled, skipped)).String(), "left", rangesOf(skipped).String()}
}

// readSkippedRows returns the pupils whose rows a form of a group has skipped.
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
