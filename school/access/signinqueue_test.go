package access_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

func TestNewSignInIsStoredAtOnceOnlyIfPastSignOutsCoverIt(t *testing.T) {
	t.Parallel()
	s := schooltest.New(t)
	user := s.AddUser("Guru", attendance.Teacher)
	signIn := func(id attendance.SignInID) attendance.SignIn {
		return attendance.SignIn{UserID: user, ID: id, Issued: s.Now(), Expires: s.Now() + 60_000}
	}
	want := func(x attendance.SignIn, wantSignedOut bool, wantRows int) {
		t.Helper()
		s.Must(s.State.View(func(tx *store.ReadTx) error {
			isSignedOut, err := tx.IsSignedOut(x)
			s.Must(err)
			rows, err := tx.SignIns(user)
			s.Must(err)
			if isSignedOut != wantSignedOut || len(rows) != wantRows {
				t.Errorf("session %d: signed out %t, with the rows %+v", x.ID, isSignedOut, rows)
			}
			return nil
		}))
	}
	s.Must(s.Cluster.ListIfNeeded(t.Context(), signIn(1)))
	want(signIn(1), false, 0)

	// The clock ran ahead, a sign-out from that time expired, and the clock was set back.
	past := signIn(store.PastSignOuts)
	past.Issued, past.Expires = past.Issued+attendance.DayMillis, past.Expires+attendance.DayMillis
	s.DoAs(attendance.Principal{Kind: attendance.UserPrincipal, ID: user}, attendance.EndSignIn(past))
	want(signIn(2), true, 1)
	s.Must(s.Cluster.ListIfNeeded(t.Context(), signIn(2)))
	want(signIn(2), false, 2)
}
