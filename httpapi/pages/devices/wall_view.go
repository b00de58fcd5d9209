package devices

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Wall is the wall display. It shows counts, and nothing about a single person.
type Wall struct {
	ui.Live
	schoolday.Summary
	School  string
	Classes []ui.Card
	Banner  Banner
}

// Headline returns the two numbers of the heading, as in "410 of 480 have arrived". They count the pupils who are
// expected by now. While no pupil is expected, they count all people.
func (w Wall) Headline() schoolday.Share {
	if w.Share.Due > 0 {
		return w.Share
	}
	return schoolday.Share{Came: w.Arrived(), Due: w.People}
}

// Banner is the wall display's line about the school's hours.
type Banner struct {
	// Kind selects the text banner.KIND: "starts", "started", "share", "ends" or "off". It is "" for no banner.
	Kind string
	// At is the time that the text names, such as the start of school.
	At time.Time
	// Number is the minutes until the start for "starts", and the percentage of pupils present for "share".
	Number int
}
