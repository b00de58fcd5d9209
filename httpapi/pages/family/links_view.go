package family

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/ui"
)

// GuardianLinks is the page from which the links of guardians are printed. A guardian's link is the secret URL at which
// parents see their child's attendance.
type GuardianLinks struct {
	ui.Inputs
	devices.Printout
	Picked devices.Picked // zero unless the people were selected in the list
	Sheets []devices.CutSheet[LinkSlip]

	NoPhone []string // names of the pupils without a guardian's number
	// Locked lists the links that are locked after too many wrong tries. Their Address and Code are empty.
	Locked []LinkSlip
	// Expired lists the other slips on this page that admit no new device, also without Address and Code. AllExpired is
	// the button that unlocks those of the whole selection.
	Expired    []LinkSlip
	AllExpired devices.Lacking

	// Origin is the scheme and host with which the links begin.
	Origin string
	// IsLocal reports whether the links may work only at school, because it has no verified address on the internet.
	IsLocal bool
}

// ShowsSecret implements [ui.SecretPage].
func (GuardianLinks) ShowsSecret() {}

// UnlockForm is the button that unlocks one link.
type UnlockForm struct {
	LinkSlip
	Key string // the idempotency key of the page
}

// Unlock returns the button for a slip.
func (p GuardianLinks) Unlock(slip LinkSlip) UnlockForm { return UnlockForm{slip, p.Form.Key} }

// LinkSlip is the piece of paper with one pupil's link, as a URL and as a QR code. Several are printed on one sheet.
type LinkSlip struct {
	Group   uint64
	User    uint64
	Name    string
	Class   string
	Address string
	Code    ui.QR
	LastDay time.Time // on which the slip admits new devices
}
