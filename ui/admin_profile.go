package ui

import "time"

// Profile is the page with the settings that apply to the whole school. It shows the letterhead in its [Frame].
type Profile struct {
	Params Params
	Places []Place
	Limits []Tally // by the name of their field; 0 for one that is off

	CountsFrom time.Time // zero unless a day is chosen
}
