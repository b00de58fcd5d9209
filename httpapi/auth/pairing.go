package auth

import (
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/web"
)

// Pairing turns a browser into a device of the school: a wall display, a kiosk or a gate screen. An administrator
// creates the device and gets a six-digit code. Typing that code into the browser stores the device's secret in a
// cookie.

// Attempts to pair are limited by address and by node. During the life of a code, an attacker can try only about 1,000
// of the million codes on a cluster of three nodes.
var (
	pairingsPerAddress = limit{burst: 10, every: 12 * time.Second}
	pairingsPerNode    = limit{burst: 30, every: 2 * time.Second}
)

// Pair exchanges a pairing code for the secret of its device, and stores that in the browser. It needs a quorum.
func (a *Authenticator) Pair(r *web.Request, code string) (attendance.TokenScope, error) {
	if err := a.checkPairingRate(r); err != nil {
		return 0, err
	}
	scope, secret, err := a.Redeem(r.Context(), code)
	if err == nil {
		setDisplayCookie(r, scope, secret)
	}
	return scope, err
}

func (a *Authenticator) checkPairingRate(r *web.Request) error {
	wait := a.pairings.take(r.Began, networkOf(r.Address()).String(), pairingsPerAddress)
	if wait == 0 {
		wait = a.pairings.take(r.Began, "", pairingsPerNode)
	}
	if wait > 0 {
		return tooManyAttempts(wait)
	}
	return nil
}

// The pages of paired browsers. The cookie of a device is sent only to its page, so a user of the same browser stays
// signed in.
const (
	DisplayPath = "/wall"
	KioskPath   = "/kiosk"
	GatePath    = "/gate"
)

// PathOf returns the page of a device that needs pairing.
func PathOf(scope attendance.TokenScope) string { return pairedPaths[scope] }

// IsPairedPath reports whether a path is the page of a paired browser, or lies below it.
func IsPairedPath(path string) bool {
	for _, page := range pairedPaths {
		if path == page || strings.HasPrefix(path, page+"/") {
			return true
		}
	}
	return false
}

var pairedPaths = map[attendance.TokenScope]string{
	attendance.DisplayScope: DisplayPath, attendance.KioskScope: KioskPath, attendance.GateScope: GatePath,
}

const displayCookie = "hadir_display"

// KeepPaired renews the cookie of the caller, which must be a paired browser.
func (r *Request) KeepPaired() { setDisplayCookie(r.Request, r.Device.Scope, r.Token()) }

func setDisplayCookie(r *web.Request, scope attendance.TokenScope, secret string) {
	setCookie(r, displayCookie, secret, PathOf(scope), maxCookieLife)
}
