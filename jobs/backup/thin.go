package backup

import (
	"slices"
	"time"
)

// A folder keeps the Latest files, and the first file of each of the last Days, Weeks and Months that have one.
// Periods without a file are not counted, so a long pause or a wrong clock deletes no more than a normal night.
const (
	Latest = 3
	Days   = 7
	Weeks  = 4
	Months = 12
)

// counted returns the good files up to now. Later ones stay and are not counted: either their time or the clock is
// wrong. Neither does a damaged file take the place of a good one.
func counted(files []File, now time.Time) []File {
	return slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.At.After(now) || f.Damaged })
}

// surplus returns the files that a folder need not keep. files has the newest first.
func surplus(files []File, now time.Time) []File {
	past := counted(files, now)
	keep := make(map[string]bool)
	for _, f := range past[:min(Latest, len(past))] {
		keep[f.Name] = true
	}

	keepFirsts := func(count int, period func(time.Time) (year, number int)) {
		of := func(f File) [2]int {
			year, number := period(f.At)
			return [2]int{year, number}
		}
		for i, f := range past {
			if count > 0 && (i == len(past)-1 || of(past[i+1]) != of(f)) {
				keep[f.Name] = true
				count--
			}
		}
	}
	keepFirsts(Days, func(t time.Time) (int, int) { return t.Year(), t.YearDay() })
	keepFirsts(Weeks, time.Time.ISOWeek)
	keepFirsts(Months, func(t time.Time) (int, int) { return t.Year(), int(t.Month()) })
	return slices.DeleteFunc(past, func(f File) bool { return keep[f.Name] })
}
