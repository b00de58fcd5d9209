package revoke

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hadir-school/hadir/client/api"
)

// fakeNode responds as a node does after the revocation of user 1 and the erasure of user 2.
type fakeNode struct {
	change           int // status of a change by user 1
	admin, user, log string
}

func (n fakeNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Authorization") == "Bearer revoked" {
		w.WriteHeader(n.change)
		return
	}
	name := map[string]string{"users/1": n.admin, "users/2": n.user, "logs": n.log}
	if err := json.NewEncoder(w).Encode(api.User{Name: name[strings.TrimPrefix(r.URL.Path, "/api/v1/")]}); err != nil {
		panic(err)
	}
}

func TestCheckFindsWhatComesBack(t *testing.T) {
	const refused = http.StatusUnauthorized
	for name, tt := range map[string]struct {
		node fakeNode
		want Faults
	}{
		"nothing": {fakeNode{change: refused}, Faults{}},
		"a change": {
			fakeNode{change: http.StatusOK},
			Faults{Rights: []string{"n1 accepted a change by user 1 after the deactivation"}},
		},
		"a change without a response": {
			fakeNode{change: refused, admin: returnedName},
			Faults{Rights: []string{"n1 has a change by user 1 after the deactivation"}},
		},
		"a name": {
			fakeNode{change: refused, user: "Chaos MARK-00"},
			Faults{Erasures: []string{"n1 shows the data of user 2 after the erasure"}},
		},
		"an address in the log": {
			fakeNode{change: refused, log: "mark-00@chaos.example"},
			Faults{Erasures: []string{"the log of n1 has the data of user 2 after the erasure"}},
		},
	} {
		server := httptest.NewServer(tt.node)
		t.Cleanup(server.Close)
		at := api.Client{HTTP: server.Client(), Base: server.URL}
		p := &People{all: []person{
			{User: api.User{ID: 1}, way: deactivation, token: "revoked"},
			{User: api.User{ID: 2, Email: "mark-00@chaos.example"}, way: erasure},
		}}
		got, err := p.Check(t.Context(), at, map[string]api.Client{"n1": at})
		if diff := cmp.Diff(tt.want, got); diff != "" || err != nil {
			t.Errorf("%s: %v\n%s", name, err, diff)
		}
		if n := p.Counts(); n.Revoked != 1 || n.Erased != 1 {
			t.Errorf("%s: %+v", name, n)
		}
	}
}
