package ui

// FirstDay is the page that sets the day from which attendance counts.
type FirstDay struct {
	Inputs
	Counting Counting // From is the chosen day, even if it has passed
}
