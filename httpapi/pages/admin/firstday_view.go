package admin

import "github.com/hadir-school/hadir/ui"

// FirstDay is the page that sets the day from which attendance counts.
type FirstDay struct {
	ui.Inputs
	// Counting contains the chosen day in From. On this page, From is set even if that day has passed.
	Counting ui.Counting
}
