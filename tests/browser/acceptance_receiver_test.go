package browser_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync"
)

// receiver is the endpoint of a webhook for duplicate check-ins. It can refuse the events about one user.
type receiver struct {
	*httptest.Server

	mu       sync.Mutex
	refused  uint64          // id of the user; 0 for none
	accepted map[uint64]bool // by the id of the user
}

func startReceiver() *receiver {
	r := &receiver{accepted: map[uint64]bool{}}
	r.Server = httptest.NewServer(r)
	return r
}

// webhook returns the line for --webhook-file.
func (r *receiver) webhook() string {
	return "receiver " + r.URL + " 0123456789abcdef attendance.duplicate private\n"
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	var event struct {
		User uint64 `json:"user_id"`
	}
	if err := json.NewDecoder(req.Body).Decode(&event); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if event.User == r.refused {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	r.accepted[event.User] = true
}

// refuse makes the receiver refuse the events about a user, and accept all others.
func (r *receiver) refuse(user uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refused = user
}

// hasAccepted reports whether the receiver has accepted an event about a user.
func (r *receiver) hasAccepted(user uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.accepted[user]
}
