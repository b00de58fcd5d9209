package ui

import "time"

// FamilyEntry is the page on which a new device opens a guardian's link. It has nothing about the child.
type FamilyEntry struct {
	Inputs
	Code      string // of the link
	TriesLeft int

	Locked, NoPhone bool
}

// FamilyProblem is the page of an error for a guardian.
type FamilyProblem struct {
	Status     int
	IsUnopened bool // the device requests the page of a child, and has never opened its link
}

// FamilyChild is the page of a guardian about one child.
type FamilyChild struct {
	Inputs
	Live        Live
	Path        string
	Name, Class string
	Teachers    []string

	Day        time.Time // of the running session
	Marks      []Member  // one for each session of that day
	Incomplete bool      // check-ins may be missing
	Unsure     bool      // so a mark is NotYet instead of Absent
	SentHome   time.Time // when the child was sent home ill; zero for never
	Waiting    bool      // a request for that day awaits a decision

	Month     *Month
	Semester  Dates
	Standings []Standing
	Unknown   Total         // the days of the semester that are not taken; the standings leave them out
	Skipped   []PupilLesson // on the days of the semester that have ended, the latest first

	Requests         []Note
	Earliest, Latest string // first day of a new request
	MaxDays          int    // of a request

	OffersArrivals, GetsArrivals bool // a message at each arrival and departure
}

// Standing is a total of the semester beside the school's limit. Without a code, it is the share of missed days.
type Standing struct {
	Total
	Percent int
	Limit   int // 0 for none
	Reached bool
}
