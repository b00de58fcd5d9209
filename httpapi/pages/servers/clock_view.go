package servers

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// ClockPage is the page on which an administrator checks and corrects the cluster's time. A server's clock can be wrong
// after a power cut, and check-ins then get wrong times. The page also proposes corrections for such data.
type ClockPage struct {
	ui.Inputs
	// Doubt is why the time may be wrong, and selects the text clock.KEY. It is "" while the time is known.
	Doubt string
	// Now is the cluster's time, and Stored is the time of the last stored data.
	Now, Stored time.Time
	Machine     time.Time // what the clock of the server shows; zero if that is about Now
	// Servers is shown instead of Machine if the servers' clocks differ so much that a person has to choose.
	Servers []ServerClock
	// Given is a time that the user has entered, and must confirm because it is far from Now.
	Given  time.Time
	Offers []TimeCorrectionOffer
	// Previews contains the effect of each of Offers, by its ID.
	Previews map[string]*TimeCorrectionPreview
	// Running reports whether a time correction is being applied.
	Running bool
}

// ServerClock is the time on one server's system clock.
type ServerClock struct {
	Name string
	At   time.Time
}

// GivenValue returns Given as the value of a field.
func (p ClockPage) GivenValue() string { return p.Given.Format(schoolday.MomentLayout) }

// DaysOff returns the number of days between Given and Now.
func (p ClockPage) DaysOff() int {
	const day = 24 * time.Hour
	return int(p.Given.Sub(p.Now).Abs().Round(day) / day)
}

// TimeCorrectionOffer is a proposed time correction. It describes the data that a wrong clock may have dated. For
// example, check-ins are dated from 13:45 on (Earliest), but the first was probably made at 06:45 (Really).
type TimeCorrectionOffer struct {
	ID string
	// CheckIns counts the check-ins that the correction would move. Changes counts the notes, corrections and changes
	// of class lists that move, too.
	CheckIns, Changes int
	Earliest, Latest  time.Time
	Really            time.Time // the suggestion for Earliest
	// Rolls and Lessons name the roll calls and the lessons concerned.
	Rolls, Lessons []string
	// BeforeRestart reports whether the servers have restarted since, so that the clock may now be wrong by another
	// amount.
	BeforeRestart bool
	IsUnknown     bool // there is no suggestion, so Really is Earliest
}

// TimeCorrectionPreview counts the attendance codes that accepting a proposed correction would change.
type TimeCorrectionPreview struct {
	Really    time.Time // the time for which they were counted
	Total     int
	Changes   []CodeChange
	HasFailed bool
}

// CodeChange counts the changes from one attendance code to another. An empty name means no code.
type CodeChange struct {
	From, To string
	Count    int
}

// Really returns the field in which the administrator enters the true time for a proposed correction.
func (p ClockPage) Really(o TimeCorrectionOffer) ui.Input {
	in := p.Input("really", "datetime-local")
	if p.Values.Get("offer") != o.ID {
		in.Value, in.Wrong = o.Really.Format(schoolday.MomentLayout), ""
	}
	return in
}
