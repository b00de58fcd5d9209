package ui

import "time"

// Counting reports whether the school has started to count attendance. A school chooses its first counted day, so that
// no person is absent while hadir is still being set up.
//
// Reports also use this type, in fields named Coverage. There, From is the day on which the report's numbers begin, and
// the zero value means that they cover the whole period.
type Counting struct {
	// NotYet reports whether the first counted day is still to come.
	NotYet bool
	From   time.Time // the first day that counts; zero unless it is chosen and still to come
	Unset  bool      // no day was chosen, so all days count
}
