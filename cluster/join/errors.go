package join

import (
	"fmt"
	"strings"
)

// Code identifies why a join failed. Codes are sent over the network and used in translation keys, so their values must
// never change.
type Code string

// Error describes why a server cannot join, and how to fix the problem. Under errors.Is, two Errors match if they have
// the same code.
type Error struct {
	Code Code   `json:"code"`
	Addr string `json:"addr,omitempty"` // address that could not be reached or bound
	// Cause is the underlying error. It is for local logging, and is never sent to the other side.
	Cause error `json:"-"`
}

// The reasons why a join can fail. Compare them with errors.Is, because some are returned as copies with an address.
var (
	ErrMangled      = &Error{Code: "mangled"}       // the token is truncated or mistyped
	ErrUnknown      = &Error{Code: "unknown"}       // the token was never issued, or was cancelled
	ErrExpired      = &Error{Code: "expired"}       // the token has expired
	ErrUsed         = &Error{Code: "used"}          // another server has used the token
	ErrUnreachable  = &Error{Code: "unreachable"}   // the new server cannot reach the member
	ErrOtherCluster = &Error{Code: "other_cluster"} // the node at the address does not match the token
	ErrWayBack      = &Error{Code: "way_back"}      // the member cannot connect back to the new server
	ErrPort         = &Error{Code: "port"}          // the new server cannot listen on one of its ports
	ErrOld          = &Error{Code: "old"}           // the new server's binary is too old for the cluster
	ErrNotNow       = &Error{Code: "not_now"}       // the cluster is temporarily unavailable; retry later
)

const newToken = "create a new one on the Servers page"

// advice contains the message for each code. ADDR stands for the address.
var advice = map[Code]string{
	ErrMangled.Code: "the token is incomplete or has a wrong character: copy all of it again, from " + prefix + " on",
	ErrUnknown.Code: "the school does not know this token, or it was cancelled: " + newToken,
	ErrExpired.Code: "the token has expired: " + newToken,
	ErrUsed.Code:    "another server has used this token: " + newToken,
	ErrUnreachable.Code: "cannot reach the school's server at ADDR: check that it runs, that both are on the same " +
		"network, and that its firewall allows this port; then try again with the same token",
	ErrOtherCluster.Code: "the server at ADDR is not the one that created this token: check that both are on the " +
		"same network, and " + newToken,
	ErrWayBack.Code: "the school's server cannot reach this one at ADDR: allow hadir in the firewall of this " +
		"machine, TCP and UDP; then try again with the same token",
	ErrPort.Code: "cannot listen on ADDR: stop the program that uses this port; then try again with the same token",
	ErrOld.Code:  "this hadir is older than the school's: install the same version; then try again with the same token",
	ErrNotNow.Code: "the school's servers cannot record a new one now: start those that are down; then try again " +
		"with the same token",
}

// Codes returns the codes of all errors, in any order.
func Codes() (all []Code) {
	for code := range advice {
		all = append(all, code)
	}
	return all
}

// Error implements error.
func (e *Error) Error() string {
	text := strings.ReplaceAll(advice[e.Code], "ADDR", e.Addr)
	if e.Cause != nil {
		return fmt.Sprintf("%s (%v)", text, e.Cause)
	}
	return text
}

// Is reports whether target has the same code.
func (e *Error) Is(target error) bool {
	other, ok := target.(*Error)
	return ok && other.Code == e.Code
}

// at returns a copy of e with an address and a cause.
func (e *Error) at(addr string, cause error) *Error {
	return &Error{Code: e.Code, Addr: addr, Cause: cause}
}
