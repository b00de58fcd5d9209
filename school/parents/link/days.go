package link

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file chooses the days that a guardian's page shows, and the days that its leave form offers. The running session
// is the child's current block of school hours. For a night from 22:00 to 06:00, its day may be yesterday.

// Year returns the days that a guardian can look up: from the start of the school year to the end of this month.
func Year(today attendance.Day) attendance.DayRange {
	return attendance.DayRange{Since: today.FirstOfSchoolYear(), Until: today.Month().Until}
}

// Weeks returns the days that [Child.PastDays] and [Child.ComingDays] need. The range begins three weeks ago, and
// reaches far enough ahead to span the longest holiday, such as Ramadan and Lebaran (Eid) next to the end of a school
// year.
func Weeks(today attendance.Day) attendance.DayRange {
	return attendance.DayRange{Since: today - 21, Until: today + 100}
}

// PastDays returns the last n school days up to the day of the running session, the earliest first.
func (c Child) PastDays(n int) (days []attendance.Day) {
	for day := c.Session.Day; c.Days.Has(day) && len(days) < n; day-- {
		if c.hasSchool(day) {
			days = append(days, day)
		}
	}
	slices.Reverse(days)
	return days
}

// ComingDays returns the next n school days, beginning with the day of the running session. If c.Days contains too few
// school days, for example because no hours are set that far ahead, it adds the calendar days that follow.
func (c Child) ComingDays(n int) (days []attendance.Day) {
	next := c.Session.Day
	for day := next; c.Days.Has(day) && len(days) < n; day++ {
		if c.hasSchool(day) {
			days, next = append(days, day), day+1
		}
	}
	for ; len(days) < n; next++ {
		days = append(days, next)
	}
	return days
}

func (c Child) hasSchool(day attendance.Day) bool {
	isSession := func(m attendance.Mark) bool { return m.Code != attendance.NoSchool }
	return slices.ContainsFunc(c.Result(day).Marks, isSession)
}

// MayMissToday reports whether a guardian's leave request is probably about the day of the running session, rather than
// the next school day.
//
// It is true for a child who has not come yet or has only checked in from home, and for a child who is absent, even at
// 20:00. It is false for a child who has come, or whose leave is approved. It is also false at 20:00 if attendance was
// not taken that day: a fever that is reported then concerns the next day.
func (c Child) MayMissToday() bool {
	return slices.ContainsFunc(c.Marks, func(m attendance.Mark) bool {
		// The child has not come yet, attendance was not taken, or the only check-in was made from outside school.
		isOpen := m.Code == attendance.NotYet || m.Code == attendance.Unknown || m.IsUnconfirmed()
		return m.Code == attendance.Absent || (isOpen && (c.Unsure || !c.hasEnded))
	})
}
