package sample

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/site/admin"
)

// School describes the demo's made-up school. hadir demo writes it to a file, and a new cluster is initialized from it.
type School struct {
	Name   string   `json:"school"`
	Users  []Person `json:"users"`
	Groups []Group  `json:"groups"`
	// Accounts are shown on the sign-in page, to sign in with one click.
	Accounts []admin.Account `json:"accounts"`
	// History is the number of days before today that have check-ins. With 0, today has none either.
	History int `json:"history"`
	// Department is the name of the group of all teachers; "" for none.
	Department   string `json:"department,omitempty"`
	HasGuardians bool   `json:"guardians,omitempty"`
	// HasCampus adds the school's area on the map, and a card reader at the gate. The check-ins of the history then
	// come from the gate, or from phones.
	HasCampus bool `json:"campus,omitempty"`
	// Nodes are the names of the nodes that receive the sample check-ins. Without them, one node receives all.
	Nodes []string `json:"nodes,omitempty"`
	// GatewayURL receives the messages to guardians; "" for none.
	GatewayURL string `json:"gateway_url,omitempty"`
}

// Person is one user. The n-th person gets the id n.
type Person struct {
	Name         string `json:"name"`
	Email        string `json:"email"`
	NIS          string `json:"nis,omitempty"` // a pupil's number at the school
	NIP          string `json:"nip,omitempty"` // a civil servant's number
	Role         string `json:"role"`
	Duty         string `json:"duty,omitempty"` // an extra job, such as principal, for a year from today
	PasswordHash string `json:"password_hash"`
}

// Group is a class. Members and Teachers are user ids.
type Group struct {
	Name     string   `json:"name"`
	Members  []uint64 `json:"members"`
	Teachers []uint64 `json:"teachers"`
	// Early marks a class that starts 90 minutes before the others today, so that its lessons have already begun. It
	// has an effect only in a school with a history.
	Early bool `json:"early,omitempty"`
}

// firstEarly returns the position of the first early class, or -1.
func (s *School) firstEarly() int {
	return slices.IndexFunc(s.Groups, func(g Group) bool { return g.Early })
}

// isDemoAccount reports whether the sign-in page offers a user's account.
func (s *School) isDemoAccount(user uint64) bool {
	return slices.ContainsFunc(s.Accounts, func(a admin.Account) bool { return a.Email == s.Users[user-1].Email })
}

// Read reads a school from a JSON file.
func Read(path string) (*School, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var s School
	if err := json.Unmarshal(b, &s); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for _, u := range s.Users {
		if _, ok := attendance.ParseRole(u.Role); !ok {
			return nil, fmt.Errorf("%s: role %q is unknown", path, u.Role)
		}
	}
	return &s, nil
}
