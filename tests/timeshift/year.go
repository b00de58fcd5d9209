package timeshift

import "time"

// FutureYear returns the year for a test that simulates weeks of school. It is at least two years after now, so that a
// browser keeps the server's cookies. It always begins on a Monday and has no leap day, so that a date falls on the
// same weekday in every run.
func FutureYear(now time.Time) int {
	for year := now.Year() + 2; ; year++ {
		first := time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC)
		last := first.AddDate(1, 0, -1)
		if first.Weekday() == time.Monday && last.YearDay() == 365 {
			return year
		}
	}
}
