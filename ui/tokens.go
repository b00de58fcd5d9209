package ui

import "time"

// Tokens is the list of devices with their access tokens.
type Tokens struct {
	Inputs
	List
	Partial bool     // a node that may have heard a device does not answer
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
}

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
	Connected bool      // that was just now
}
