package family

import (
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
)

// signOutGuardian deletes the browser's cookies for all children. It reads no state, so it needs no quorum.
func signOutGuardian(r *auth.Request) error {
	r.DropFamilyCookies()
	return r.Redirect(page.URL(paths.AskKey, "did", "family_signed_out"))
}
