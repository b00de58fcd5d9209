package ui

import (
	"time"
)

// Hours are the times of a session. Their date has no meaning.
type Hours struct{ Start, LateFrom, AbsentFrom, End time.Time }

// LateAfterCutOff reports whether the tolerance lasts beyond the time "absent from".
func (h Hours) LateAfterCutOff() bool { return h.LateFrom.After(h.AbsentFrom) }

// OnTimeUntil returns the last minute in which an arrival is on time.
func (h Hours) OnTimeUntil() time.Time {
	if h.LateFrom.After(h.End) {
		return h.End
	}
	return h.LateFrom.Add(-time.Minute)
}

// Schedule is the page with the hours of the site.
type Schedule struct {
	Inputs
	ID         uint64    // 0 if the site has no schedule
	Versions   []Version // latest first
	Simplifies bool      // the present week has details that the form lacks
}

// Version is the week from a day on.
type Version struct {
	Since   time.Time
	Current bool
	Spans   []Weekdays
}

// Weekdays are adjacent days with the same sessions. Monday is 0.
type Weekdays struct {
	First, Last int
	Hours       []Hours
}
