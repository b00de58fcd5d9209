package ui

import "time"

// Counting reports whether the school has started to count attendance. Before its first counted day, no person is
// absent. In a field named Coverage, From is the day on which a report's numbers begin, and the zero value means that
// they cover the whole period.
type Counting struct {
	// NotYet reports whether the first counted day is still to come.
	NotYet bool
	From   time.Time // the first day that counts; zero unless it is chosen and still to come
	Unset  bool      // no day was chosen, so all days count
}
