package backup

import (
	"slices"
	"time"
)

// These constants define which backups a folder keeps: the newest 3, and the first backup of each of the last 7 days, 4
// weeks and 12 months. Only periods that have a backup count. A long holiday or a wrong clock therefore deletes no more
// than a normal night.
const (
	Latest = 3
	Days   = 7
	Weeks  = 4
	Months = 12
)

// counted returns the files to which the rule applies. It omits damaged files, which must not displace a good one, and
// files dated after now, because their time or the clock is wrong. Omitted files are never deleted as surplus.
func counted(files []File, now time.Time) []File {
	return slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.At.After(now) || f.Damaged })
}

// surplus returns the files that a folder need not keep. files must be sorted newest first.
func surplus(files []File, now time.Time) []File {
	past := counted(files, now)
	keep := make(map[string]bool)
	for _, f := range past[:min(Latest, len(past))] {
		keep[f.Name] = true
	}

	// keepFirsts keeps the earliest backup of each of the last count periods. The list is sorted newest first, so a
	// file is the earliest of its period if the next file belongs to another period.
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
