package demo

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/school/site/admin"
)

// A demo page can send check-ins itself, such as 30 at once. A pupil whom the simulated school morning has just checked
// in would be a duplicate. The page therefore first asks for pupils who are free, meaning that they have not checked in
// recently. The morning then skips those pupils for a few minutes.

const (
	pupilsPath = "/demo/pupils"
	maxPupils  = 100 // in one request
)

// servePupils handles POST /demo/pupils?count=N, which reserves pupils for the check-ins of a page. It does not check
// permissions.
func (m *Morning) servePupils(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		writeProblem(w, http.StatusMethodNotAllowed, "method_not_allowed", "Use POST.")
		return
	}
	n, err := strconv.Atoi(cmp.Or(r.URL.Query().Get("count"), "1"))
	if err != nil || n < 1 || n > maxPupils {
		writeProblem(w, http.StatusBadRequest, "invalid", fmt.Sprintf("count must be from 1 to %d.", maxPupils))
		return
	}

	// The caller's own sign-in reads the school, because another would cost a password hash.
	pupils, err := m.reservePupils(r.Context(), api.Client{HTTP: m.http, Base: m.cfg.Balancer, Token: tokenOf(r)}, n)
	switch {
	case err != nil:
		writeProblem(w, http.StatusBadGateway, "no_node", "The pupils cannot be read: "+err.Error())
	case pupils == nil:
		writeProblem(w, http.StatusConflict, "not_now", "Too many pupils have just checked in. Wait a few minutes.")
	default:
		writeJSON(w, map[string][]pupil{"pupils": pupils})
	}
}

// tokenOf returns the bearer token of a request, or else the token in its sign-in cookie.
func tokenOf(r *http.Request) string {
	if _, token, ok := strings.Cut(r.Header.Get("Authorization"), " "); ok {
		return token
	}
	if cookie, err := r.Cookie(signInCookie); err == nil {
		return cookie.Value
	}
	return ""
}

// reservePupils returns n pupils, or nil if fewer are free. It only reads, so it needs no quorum.
func (m *Morning) reservePupils(ctx context.Context, caller api.Client, n int) ([]pupil, error) {
	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	people, err := m.simulatedPeople(ctx, caller)
	if err != nil {
		return nil, err
	}
	if err := m.readRecentRecords(ctx, caller); err != nil {
		return nil, err
	}
	pupils := slices.DeleteFunc(people, func(u api.User) bool { return u.Role != "student" })
	return m.ledger.reserve(n, pupils), nil
}

// readRecentRecords copies the cluster's latest check-ins, which could cause a duplicate, to m.ledger.
func (m *Morning) readRecentRecords(ctx context.Context, caller api.Client) error {
	records, err := caller.RecordsSince(ctx, time.Now().Add(-restTime))
	if err != nil {
		return err
	}
	m.ledger.note(records)
	return nil
}

// simulatedPeople returns the active users whom the demo may check in. It omits administrators and people on leave. It
// also omits the accounts that real people use: the sign-in page's accounts, and the pupils for the audience's phones
// (SetAside).
func (m *Morning) simulatedPeople(ctx context.Context, caller api.Client) ([]api.User, error) {
	users, err := caller.Users(ctx)
	if err != nil {
		return nil, err
	}
	onLeave, err := caller.OnLeave(ctx)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(users, func(u api.User) bool {
		isVisitor := slices.ContainsFunc(m.cfg.Accounts, func(a admin.Account) bool { return u.SignsInAs(a.Email) })
		return !u.Active || u.Role == adminRole || onLeave[u.ID] || isVisitor || slices.Contains(m.cfg.SetAside, u.ID)
	}), nil
}
