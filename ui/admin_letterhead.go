package ui

// Letterhead is the school's logo with the lines around its name.
type Letterhead struct {
	Logo string // URL; "" for none
	// Above contains the lines above the school's name, such as the province. Address contains the lines of the
	// address.
	Above, Address []string
	// Place is the place, such as the town, at which the school signs its papers.
	Place string
	// Phone is the school's phone number as people read it, and Dial is the same number for dialling.
	Phone, Dial string
}

// IsSet reports whether printed pages begin with more than the name of the school.
func (l Letterhead) IsSet() bool { return l.Logo != "" || len(l.Above)+len(l.Address) > 0 }

// LetterheadPage is the page that changes the letterhead. It shows the letterhead in its [Frame].
type LetterheadPage struct {
	Inputs
	// LogoError is why an uploaded logo was refused, such as "large", or "". It selects the text logo.ERROR.
	LogoError string
}
