package ui

import "time"

// MomentLayout is that of a field of the type datetime-local.
const MomentLayout = "2006-01-02T15:04"

// ClockPage is the page about the time of the site.
type ClockPage struct {
	Inputs
	Doubt       string // selects the text clock.KEY; empty while the time is known
	Now, Stored time.Time
	Machine     time.Time // what the clock of the server shows; zero if that is about Now
	Offers      []ShiftOffer
	Running     bool // check-ins are being moved
}

// ShiftOffer is check-ins that may have a wrong time.
type ShiftOffer struct {
	ID                string
	CheckIns, Changes int
	Earliest, Latest  time.Time
	Really            time.Time // the suggestion for Earliest
}

// Really returns the field of an offer.
func (p ClockPage) Really(o ShiftOffer) Input {
	in := p.Input("really", "datetime-local")
	if p.Values.Get("offer") != o.ID {
		in.Value, in.Wrong = o.Really.Format(MomentLayout), ""
	}
	return in
}

// dated is a time with the key of its label.
type dated struct {
	Key string
	At  time.Time
}
