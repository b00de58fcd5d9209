package ui

// FirstDay is the page that sets the day from which attendance counts.
type FirstDay struct {
	Inputs
	// Counting contains the chosen day in From. On this page, From is set even if that day has passed.
	Counting Counting
}
