package ui

import "time"

// Counting reports whether the school has started to count attendance.
type Counting struct {
	NotYet bool
	From   time.Time // the first day that counts; zero unless it is chosen and still to come
	Unset  bool      // no day was chosen, so all days count
}
