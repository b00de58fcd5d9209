package ui

import (
	"slices"
	"time"
)

// Tokens is the Devices page, which lists the devices and the attendance machines.
type Tokens struct {
	Inputs
	List
	Partial bool     // a node does not respond, so Heard and Connected may be outdated
	Name    string   // name in the form for a new device
	Scope   string   // scope in that form
	Groups  []Choice // groups in that form
	Secret  string   // token that was just created; "" for none
	PairAt  string   // address at which Secret is typed in, if it is a pairing code
	Made    string   // name of its device
	Lost    bool     // an earlier request created the token, so its secret cannot be shown
	Rows    []Token
	Open    bool // the form is open

	ForScript bool // Secret is that of an API token

	Machines Machines // Rows lacks these
	UsesGate bool     // pupils check in at a gate, or a device takes check-ins anyway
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
	ID        uint64
	Name      string
	Groups    []string // names
	Owner     string   // name of the administrator for whom an API token acts
	Everybody bool     // the device may act for all people
	Scope     string   // name of an attendance.TokenScope
	Unpaired  bool     // its pairing code is unused
	Expired   bool     // that code has expired
	Revoked   bool
	Created   time.Time
	Heard     time.Time // of its last request; zero if no node has one on record
	Connected bool      // Heard is only moments ago

	LacksCertificate bool // its browser does not trust the server's certificate
}
