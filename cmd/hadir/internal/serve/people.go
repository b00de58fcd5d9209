package serve

import (
	"encoding/json"
	"fmt"
	"os"

	"hadir/attendance"
	"hadir/httpapi/operator"
)

// People are the sample people for a new cluster. Only the hashes of their passwords are here.
type People struct {
	School string   `json:"school"`
	Users  []Person `json:"users"`
	Groups []Group  `json:"groups"`
	// Accounts are shown on the sign-in page, to sign in with one click.
	Accounts []operator.Account `json:"accounts"`
}

// Person is one user. The n-th person gets the id n.
type Person struct {
	Name         string `json:"name"`
	Email        string `json:"email"`
	NIS          string `json:"nis,omitempty"`
	Role         string `json:"role"`
	PasswordHash string `json:"password_hash"`
}

// Group is a class. Members and Teachers are positions in Users, from 1. In a new cluster these are
// the user ids.
type Group struct {
	Name     string   `json:"name"`
	Members  []uint64 `json:"members"`
	Teachers []uint64 `json:"teachers"`
}

// ReadPeople reads a file from hadir demo.
func ReadPeople(path string) (*People, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("--demo-people-file: %w", err)
	}
	var p People
	if err := json.Unmarshal(b, &p); err != nil {
		return nil, fmt.Errorf("--demo-people-file: %s: %w", path, err)
	}
	for _, u := range p.Users {
		if _, ok := attendance.ParseRole(u.Role); !ok {
			return nil, fmt.Errorf("--demo-people-file: %s: role %q is unknown", path, u.Role)
		}
	}
	return &p, nil
}
