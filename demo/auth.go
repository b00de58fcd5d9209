package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

// adminsOnly passes only the requests of administrators to next. It asks a node for the role,
// through the load balancer. It refuses requests from pages of other origins.
func adminsOnly(next http.Handler, front string, client *http.Client) http.Handler {
	return http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch role, err := roleOf(r, front, client); {
		case err != nil:
			writeProblem(w, http.StatusBadGateway, "no_node", "No node responds, so the account cannot be checked.")
		case role == "":
			writeProblem(w, http.StatusUnauthorized, "unauthenticated", "Sign in as an administrator.")
		case role != "admin":
			writeProblem(w, http.StatusForbidden, "forbidden", "Only administrators may do this.")
		default:
			next.ServeHTTP(w, r)
		}
	}))
}

const roleTimeout = 10 * time.Second

// roleOf returns the role of the account that sent the request, "" without a session.
func roleOf(r *http.Request, front string, client *http.Client) (string, error) {
	ctx, cancel := context.WithTimeout(r.Context(), roleTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, front+"/api/v1/session", http.NoBody)
	if err != nil {
		return "", err
	}
	req.Header["Cookie"] = r.Header["Cookie"]
	req.Header["Authorization"] = r.Header["Authorization"]
	resp, err := client.Do(req)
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
	var session struct {
		User struct {
			Role string `json:"role"`
		} `json:"user"`
	}
	if err := json.NewDecoder(resp.Body).Decode(&session); err != nil {
		return "", err
	}
	return session.User.Role, nil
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
