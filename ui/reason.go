package ui

// Reason describes an error in an imported file or in one of its lines. It contains the English text, and the code and
// arguments for a translation.
type Reason struct {
	Code string
	Args []any
	Text string
}
