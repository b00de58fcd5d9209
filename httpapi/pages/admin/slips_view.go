package admin

import (
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/ui"
)

// Slips is the page of generated passwords, which are printed and cut into slips, after an import or for one person.
// Each class begins on a new sheet.
type Slips struct {
	Back   string // URL of the import's report, or of the person's page
	Person string // name of the only person; "" after an import
	// Address is the URL at which people sign in.
	Address string
	// Home is the URL at which they sign in from home, or "".
	Home        string
	Certificate string // URL of the page that installs the school's certificate; "" if Address needs none
	Sheets      []devices.CutSheet[Slip]
	Parts       ui.PrintParts
}

// ShowsSecret implements [ui.SecretPage].
func (Slips) ShowsSecret() {}

// Slip is one person's user name and password, for printing.
type Slip struct {
	Name, Class, Login, Password string
	Code                         ui.QR // contains an address with the user name, and never the password
}
