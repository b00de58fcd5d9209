package ui

import "time"

// Counting is whether attendance counts today.
type Counting struct {
	NotYet bool
	From   time.Time // the first day that counts; zero unless it is chosen and still to come
	Unset  bool      // no day was chosen, so all days count
}
