package pages

import "github.com/hadir-school/hadir/attendance"

// standInPathOf returns the URL of the page that chooses a stand-in for a class on a day. It is for callers of whom
// [access.Scope.MayNameStandIns] holds.
func standInPathOf(group uint64, day attendance.Day) string {
	return address(classPath(group)+"/stand-in", "date", day.String())
}
