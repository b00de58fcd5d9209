package ui

// Reason is a mistake in an imported file or in one of its lines: the English text, and the code
// and arguments of its translation.
type Reason struct {
	Code string
	Args []any
	Text string
}
