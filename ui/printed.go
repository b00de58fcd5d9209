package ui

// PrintedCards is the page from which the cards of a group are printed.
type PrintedCards struct {
	Inputs
	ID      uint64
	Name    string
	Only    uint64 // the user whose card is shown alone; 0 for all
	Sheets  [][]PrintedCard
	Missing int // members without a printed card
}

// PrintedCard is one card on a sheet.
type PrintedCard struct {
	User         uint64
	Name         string
	Kind, Number string // of an identifier, such as nis; Number is "" for none
	Code         QR
}

// Barcodes is the page of the setting for cards with a NIS or a NISN.
type Barcodes struct {
	Inputs
	Admitted bool
}
