package family

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/parents/link"
)

// objectableDays returns the days of a month on which a child is recorded as absent or late, the latest first. The
// child's page offers a message to the teacher about each of them.
func objectableDays(child link.Child, month attendance.DayRange) (all []FamilyDay) {
	days := month.Within(child.Days)
	for day := min(days.Until-1, child.Session.Day); day >= days.Since; day-- {
		past := FamilyDay{Date: day.Time()}
		for _, m := range child.Result(day).Marks {
			past.Codes = append(past.Codes, schoolday.CodeOf(m))
		}
		if past.Objectable() != "" {
			all = append(all, past)
		}
	}
	return all
}
