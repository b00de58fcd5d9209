package admin

import "github.com/hadir-school/hadir/ui"

// LetterheadPage is the page that changes the letterhead. It shows the letterhead in its [ui.Frame].
type LetterheadPage struct {
	ui.Inputs
	// LogoError is why an uploaded logo was refused, such as "large", or "". It selects the text logo.ERROR.
	LogoError string
}
