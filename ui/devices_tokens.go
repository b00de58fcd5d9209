package ui

import (
	"slices"
	"time"
)

// Tokens is the Devices page, which lists the devices and the attendance machines.
type Tokens struct {
	Inputs
	List
	// Partial reports whether a node does not respond, so that Token.Heard and Token.Connected may be outdated.
	Partial bool
	// Name, Scope and Groups are the values in the form for a new device. The scope is the kind of device, such as
	// "kiosk".
	Name   string
	Scope  string   // scope in that form
	Groups []Choice // groups in that form
	Secret string   // token that was just created; "" for none
	PairAt string   // address at which Secret is typed in, if it is a pairing code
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

// AddsMachine reports whether the form is that of a machine. The page has one form at a time.
func (t Tokens) AddsMachine() bool { return t.Scope == "machine" }

// ShowsMachines reports whether the school uses machines, or is about to.
func (t Tokens) ShowsMachines() bool {
	return t.UsesGate || t.AddsMachine() || len(t.Machines.Known)+len(t.Machines.Unknown) > 0
}

// AnyLacksCertificate reports whether a listed device lacks the certificate.
func (t Tokens) AnyLacksCertificate() bool {
	return slices.ContainsFunc(t.Rows, func(row Token) bool { return row.LacksCertificate })
}

// Scopes returns the kinds of devices that the form offers. A browser preselects the first.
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

// Revoke returns the form for a token.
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
