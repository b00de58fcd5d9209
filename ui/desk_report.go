package ui

// DeskReport contains the front desk's complete lists, for printing.
type DeskReport struct {
	DeskBoard
	Prints bool // the page opens the print dialog
}
