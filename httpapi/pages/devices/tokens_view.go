package devices

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Tokens is the Devices page. It lists the devices that have an access token, such as the tablet at the gate (a kiosk)
// or a wall display, and the attendance machines, such as fingerprint readers.
type Tokens struct {
	ui.Inputs
	ui.List
	// Partial reports whether a node does not respond, so that Token.Heard and Token.Connected may be outdated.
	Partial bool
	// Name is the name in the form for a new device.
	Name string
	// Scope is the kind of the new device, such as "kiosk".
	Scope string
	// Groups offers the groups for whose members the new device may act.
	Groups []ui.Choice
	Secret string // token that was just created; "" for none
	PairAt string // address at which Secret is typed in, if it is a pairing code
	// Made is the name of the device for which Secret was created.
	Made string
	Lost bool // an earlier request created the token, so its secret cannot be shown
	Rows []Token
	Open bool // the form is open

	// ForScript reports whether Secret is a token for an API client.
	ForScript bool

	// Machines lists the attendance machines, which Rows omits.
	Machines Machines
	UsesGate bool // pupils check in at a gate, or a device takes check-ins anyway
}

// ShowsSecret implements [ui.SecretPage].
func (Tokens) ShowsSecret() {}

// AddsMachine reports whether the form is that of a machine. The page has one form at a time.
func (t Tokens) AddsMachine() bool { return t.Scope == "machine" }

// ShowsMachines reports whether the school uses machines, or is about to.
func (t Tokens) ShowsMachines() bool {
	return t.UsesGate || t.AddsMachine() || len(t.Machines.Known)+len(t.Machines.Unknown) > 0
}

// AnyLacksCertificate reports whether the browser of a listed device distrusts the server's certificate.
func (t Tokens) AnyLacksCertificate() bool {
	return slices.ContainsFunc(t.Rows, func(row Token) bool { return row.LacksCertificate })
}

// Scopes returns the kinds of devices that the form offers. A browser preselects the first. A school without a gate is
// not offered the two kinds that take check-ins, unless the form already has that kind selected.
func (t Tokens) Scopes() []string {
	all := []string{"kiosk", "display", "gate", "checkin", "api"}
	return slices.DeleteFunc(all, func(scope string) bool {
		return !t.UsesGate && scope != t.Scope && (scope == "kiosk" || scope == "checkin")
	})
}

// Revocation is the form that revokes a token.
type Revocation struct {
	ID  uint64
	Key string
}

// Revoke returns the form that revokes a token.
func (t Tokens) Revoke(id uint64) Revocation { return Revocation{id, t.Form.Key} }

// Token is a device with its access token.
type Token struct {
	ID   uint64
	Name string
	// Groups names the groups for whose members the device may act.
	Groups    []string
	Owner     string // name of the administrator for whom an API token acts
	Everybody bool   // the device may act for all people
	Scope     string // name of an attendance.TokenScope
	// Unpaired reports whether the device has yet to use its pairing code: the short code that is typed into its
	// browser.
	Unpaired bool
	Expired  bool // that code has expired
	Revoked  bool
	Created  time.Time
	// Heard is the time of the device's last request. It is zero if no node has recorded a request.
	Heard     time.Time
	Connected bool // Heard is only moments ago

	LacksCertificate bool // its browser does not trust the server's certificate
}
