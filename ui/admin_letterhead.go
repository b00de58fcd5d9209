package ui

// Letterhead is the school's logo with the lines around its name.
type Letterhead struct {
	Logo           string // URL; "" for none
	Above, Address []string
	Place          string
	Phone, Dial    string // of the school, as written and as dialled
}

// IsSet reports whether printed pages begin with more than the name of the school.
func (l Letterhead) IsSet() bool { return l.Logo != "" || len(l.Above)+len(l.Address) > 0 }

// LetterheadPage is the page that changes the letterhead. It shows the letterhead in its [Frame].
type LetterheadPage struct {
	Inputs
	LogoError string // why a file was refused, as the end of the key of a text; "" for none
}
