// Package home manages remote access to the school from the internet, and verifies the school's public URL.
//
// Remote access usually runs through a tunnel, a proxy that forwards requests from the internet to a node's outside
// listener. That listener is a second port, with fewer routes than the ordinary port. Guardians may always use it.
// Teachers and pupils, called members, may use it only if the school allows that.
//
// Messages and slips, the printed notes that hand out a link or a password, include the public URL only after a check
// has confirmed that it leads to this school.
package home

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Item stores the settings. If it does not exist, remote access is closed.
var Item = items.Plain[Settings](attendance.RemoteAccessItem)

// Settings configure remote access. An administrator sets them on the From home page.
type Settings struct {
	// IsOpen means that the nodes serve their outside listener, which guardians may then use.
	IsOpen bool `json:"open,omitempty"`
	// AdmitsMembers means that teachers and pupils may use the outside listener, too.
	AdmitsMembers bool `json:"members,omitempty"`
	// CheckIns is empty in the settings of a school that has never chosen; see AdmitsRemoteCheckIns.
	CheckIns CheckIns `json:"check_ins,omitempty"`
	// IsDirect means that the ordinary port is public on purpose, as on a rented server. It excludes IsOpen.
	IsDirect bool `json:"direct,omitempty"`

	// Address is the public origin, such as "https://hadir.example.org". It is stored only after it has passed the
	// check, so it is empty during the first check, and a typing error never replaces an address that works.
	Address string `json:"address,omitempty"`
	// NeedsCheck means that the Way has changed since Address passed the check.
	NeedsCheck bool `json:"needs_check,omitempty"`
}

// Read returns the settings in force. A hosted school, which an operator runs, is always a public server at its URL,
// whatever is stored.
func Read(tx structure.Reader, h hosting.Hosting) (Settings, error) {
	if h.IsOn() {
		return Settings{IsDirect: true, Address: h.URL}, nil
	}
	return Stored(unchecked.Tx(tx))
}

// Stored returns the stored settings, and ignores hosting. Use [Read] in code that also serves hosted schools.
func Stored(tx *store.ReadTx) (Settings, error) {
	settings, _, err := Item.Get(tx)
	return settings, err
}

// Way is the kind of remote access: how people reach the school from home.
type Way string

// The ways.
const (
	Closed Way = "closed" // no access from the internet
	Tunnel Way = "tunnel" // a proxy forwards requests to the outside listener
	Direct Way = "direct" // the ordinary port is public
)

// Way returns the chosen way.
func (s Settings) Way() Way {
	switch {
	case s.IsOpen:
		return Tunnel
	case s.IsDirect:
		return Direct
	}
	return Closed
}

// IsOpenToMembers reports whether teachers and pupils may use the tunnel.
func (s Settings) IsOpenToMembers() bool { return s.IsOpen && s.AdmitsMembers }

// CheckIns specifies where teachers and pupils may check in and out through the tunnel.
type CheckIns string

// The choices.
const (
	AtSchool CheckIns = "at_school" // only with the code shown at the gate, or a location in the school's area
	Anywhere CheckIns = "anywhere"
)

// AdmitsRemoteCheckIns reports whether a check-in through the tunnel needs no proof of its place. A school that has
// opened the tunnel to its members before the choice existed keeps that.
func (s Settings) AdmitsRemoteCheckIns() bool { return s.IsOpenToMembers() && s.CheckIns != AtSchool }

// AsksAboutCheckIns reports whether remote check-ins are admitted although no administrator has chosen that.
func (s Settings) AsksAboutCheckIns() bool { return s.IsOpenToMembers() && s.CheckIns == "" }

// Origin returns the address at which guardians reach the school from home, or "" if there is none.
func (s Settings) Origin() string {
	if s.Way() == Closed || s.NeedsCheck {
		return ""
	}
	return s.Address
}

// MembersOrigin returns the address at which teachers and pupils reach the school from home, or "".
func (s Settings) MembersOrigin() string {
	if !s.IsDirect && !s.IsOpenToMembers() {
		return ""
	}
	return s.Origin()
}
