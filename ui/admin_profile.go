package ui

import "time"

// Profile is the page with what applies to the whole school. The letterhead is that of its frame.
type Profile struct {
	Params Params
	Places []Place
	Limits []Tally // by the name of their field; 0 for one that is off

	CountsFrom time.Time // zero unless a day is chosen
}
