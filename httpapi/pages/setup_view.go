package pages

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Setup is the first page that a newly installed server shows. The user founds a new school, joins the servers of an
// existing school, or restores a backup.
type Setup struct {
	Ways []string // new, join or restore
	Lost bool     // a node has run on this machine, and its data is gone
}

// SetupLocked is the page that the setup shows to a browser without the setup link.
type SetupLocked struct {
	Wrong bool // the browser has opened a setup link with the wrong code
}

// Starting is the page that a node shows for every URL while it opens its files.
type Starting struct{}

// SetupObstacle describes why the setup could not finish although its form was valid.
type SetupObstacle struct {
	// Kind is "port", "space" or "other". If a hosting provider runs the servers, it is always "operator".
	Kind string
	// Detail depends on Kind. It is the address for "port", the MiB that are needed for "space", the error for "other",
	// and whom to call for "operator".
	Detail any
}

// SetupNew is the form for a new school.
type SetupNew struct {
	ui.Inputs
	Now      time.Time      // by the server's clock; JavaScript compares it with the browser's
	Obstacle *SetupObstacle // optional
}

// OtherZone is the choice of the time zone that is typed into the field other_zone.
const OtherZone = "other"

// SetupZone is a time zone that the form offers.
type SetupZone struct{ Key, Name string }

// Zones returns the time zones to choose from: Western (WIB), Central (WITA) and Eastern (WIT) Indonesian Time.
func (SetupNew) Zones() []SetupZone {
	return []SetupZone{
		{"wib", "Asia/Jakarta"}, {"wita", "Asia/Makassar"}, {"wit", "Asia/Jayapura"}, {"other", OtherZone},
	}
}

// SetupDone is the last page of the setup.
type SetupDone struct {
	// URL is the node's URL, without a path.
	URL     string
	Late    bool // another browser has ended the setup
	Joined  bool // the node was added to a school
	Warning bool // the next page is the first over HTTPS, so the browser may warn of the certificate

	// Restored is the time of the last change in the restored backup. It is zero if no backup was restored.
	Restored time.Time
	// NewKey reports whether the school has a new backup key, because that backup had another key or no key.
	NewKey bool
	// Sheet reports whether this browser has founded the school, and next prints the sheet with the key for its
	// backups.
	Sheet bool
}

// SetupJoin is the setup form that joins an existing school with a token.
type SetupJoin struct {
	Token   string // as it was pasted
	Refusal string // selects the text joinstop.KEY; empty for none
	// Addr is the network address that Refusal is about.
	Addr     string
	Obstacle *SetupObstacle // optional
}
