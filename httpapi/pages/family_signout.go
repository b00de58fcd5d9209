package pages

import "github.com/hadir-school/hadir/httpapi/auth"

// signOutGuardian deletes the browser's cookies for all children. It reads no state, so it needs no quorum.
func signOutGuardian(r *auth.Request) error {
	r.DropFamilyCookies()
	return r.Redirect(address(askKeyPath, "did", "family_signed_out"))
}
