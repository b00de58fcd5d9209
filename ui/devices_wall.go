package ui

import "time"

// Wall is the wall display. It shows counts, and nothing about a single person.
type Wall struct {
	Live
	Summary
	School  string
	Classes []Card
	Banner  Banner
}

// Headline returns the two numbers of the heading. While no pupil is due, they count all people.
func (w Wall) Headline() Share {
	if w.Share.Due > 0 {
		return w.Share
	}
	return Share{Came: w.Arrived(), Due: w.People}
}

// Banner is the wall display's line about the school's hours.
type Banner struct {
	Kind   string // starts, started, share, ends or off; "" for none
	At     time.Time
	Number int // minutes until the start, or percent
}
