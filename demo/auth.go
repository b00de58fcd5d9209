package demo

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"
)

const (
	// trustFor is how long an administrator's credentials are accepted before a node is asked about them again.
	trustFor = 5 * time.Second
	// maxAdmins bounds the credentials that are remembered.
	maxAdmins = 64
	// roleTimeout limits the request to a node about unknown credentials. recheckTimeout limits the request about the
	// credentials of a remembered administrator.
	roleTimeout    = 10 * time.Second
	recheckTimeout = 500 * time.Millisecond

	adminRole = "admin"
)

// credentialsHash is the hash of a request's Authorization header and sign-in cookie.
type credentialsHash [sha256.Size]byte

// signInCookie is the cookie with which a node signs a browser in.
const signInCookie = "hadir_session"

func hashCredentials(r *http.Request) credentialsHash {
	return sha256.Sum256(fmt.Appendf(nil, "%q %q", r.Header["Authorization"], r.CookiesNamed(signInCookie)))
}

// admins restricts the demo's controls, such as the button that kills a node, to administrators. It asks a node for the
// role of each caller, and remembers the administrators, because they need the controls most when no node responds.
type admins struct {
	balancer string // URL of the load balancer
	client   *http.Client

	mu    sync.Mutex
	asked map[credentialsHash]time.Time // when a node was last asked about an administrator
}

func newAdmins(balancer string, client *http.Client) *admins {
	return &admins{balancer: balancer, client: client, asked: map[credentialsHash]time.Time{}}
}

// only passes the requests of administrators to next. It refuses requests from pages of other origins.
func (a *admins) only(next http.Handler) http.Handler {
	return http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch role, err := a.role(r); {
		case err != nil:
			writeProblem(w, http.StatusBadGateway, "no_node", "No node responds, so the account cannot be checked.")
		case role == "":
			writeProblem(w, http.StatusUnauthorized, "unauthenticated", "Sign in as an administrator.")
		case role != adminRole:
			writeProblem(w, http.StatusForbidden, "forbidden", "Only administrators may do this.")
		default:
			next.ServeHTTP(w, r)
		}
	}))
}

// role returns the role of the account that sent the request, or "" if it has no sign-in. If no node responds, a
// remembered administrator keeps that role.
func (a *admins) role(r *http.Request) (string, error) {
	who := hashCredentials(r)
	a.mu.Lock()
	asked, known := a.asked[who]
	a.mu.Unlock()
	if known && time.Since(asked) < trustFor {
		return adminRole, nil
	}

	timeout := roleTimeout
	if known {
		timeout = recheckTimeout
	}
	role, err := a.ask(r, timeout)
	if err != nil {
		if !known || r.Context().Err() != nil {
			return "", err
		}
		role = adminRole // No node responds, so the remembered role stands.
	}
	a.note(who, role)
	return role, nil
}

// remembers reports whether the sender of a request was an administrator when a node last responded.
func (a *admins) remembers(r *http.Request) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	_, known := a.asked[hashCredentials(r)]
	return known
}

// note remembers the credentials of an administrator, and forgets credentials with any other role. Above maxAdmins, it
// drops the credentials that were checked longest ago.
func (a *admins) note(who credentialsHash, role string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if role != adminRole {
		delete(a.asked, who)
		return
	}
	a.asked[who] = time.Now()
	if len(a.asked) > maxAdmins {
		byAge := func(x, y credentialsHash) int { return a.asked[x].Compare(a.asked[y]) }
		delete(a.asked, slices.MinFunc(slices.Collect(maps.Keys(a.asked)), byAge))
	}
}

// ask sends the credentials of r to a node, and returns the account's role. It returns "" if the node refuses them.
func (a *admins) ask(r *http.Request, timeout time.Duration) (string, error) {
	ctx, cancel := context.WithTimeout(r.Context(), timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, a.balancer+"/api/v1/session", http.NoBody)
	if err != nil {
		return "", err
	}
	req.Header["Cookie"] = r.Header["Cookie"]
	req.Header["Authorization"] = r.Header["Authorization"]
	resp, err := a.client.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusOK:
	case http.StatusUnauthorized, http.StatusForbidden:
		return "", nil
	default:
		return "", fmt.Errorf("status %d", resp.StatusCode)
	}
	var signedIn struct {
		User struct {
			Role string `json:"role"`
		} `json:"user"`
	}
	if err := json.NewDecoder(resp.Body).Decode(&signedIn); err != nil {
		return "", err
	}
	return signedIn.User.Role, nil
}

func writeJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	json.NewEncoder(w).Encode(v) //nolint:errcheck // the client is gone
}

func writeProblem(w http.ResponseWriter, status int, code, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(map[string]any{ //nolint:errcheck // the client is gone
		"type": "about:blank", "title": http.StatusText(status), "status": status, "code": code, "detail": detail,
	})
}
