package servers_test

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/join"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/servers"
	"github.com/hadir-school/hadir/store"
)

type tokenNode struct{}

func (tokenNode) NewToken() (join.Token, error) { return join.Token{Secret: join.Secret{7}}, nil }
func (tokenNode) AcceptTokens(join.Ledger)      {}

// invite creates a token, and returns the request of a new server with that token.
func invite(s *schooltest.School) (*servers.Tokens, join.Request) {
	admin, err := s.Cluster.Owner(s.T.Context(), s.AddUser("Kepala", attendance.Admin), 0, attendance.Sender{})
	s.Must(err)
	tokens := servers.NewTokens(s.Cluster, tokenNode{})
	token, _, err := tokens.Create(s.T.Context(), admin)
	s.Must(err)
	return tokens, join.Request{Secret: token.Secret, Claim: "first", Name: "pc", PeerAddr: "192.0.2.1:7000"}
}

// A new server receives the cluster key when Use returns no error.
func TestTokenAdmitsOneServerUnderEachFault(t *testing.T) {
	t.Parallel()
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		tokens, request := invite(s)
		var err error
		inject(func() { _, err = tokens.Use(s.T.Context(), request) })
		if err != nil {
			_, err = tokens.Use(s.T.Context(), request)
			s.Must(err)
		}

		request.Claim = "second"
		if _, err := tokens.Use(s.T.Context(), request); !errors.Is(err, join.ErrUsed) {
			s.T.Errorf("second server: got %v, want ErrUsed", err)
		}
	})
}

func TestTokenIsRefusedWithDamagedRows(t *testing.T) {
	t.Parallel()
	for _, bucket := range []string{"items", "users", "secrets"} {
		t.Run(bucket, func(t *testing.T) {
			s := schooltest.New(t)
			tokens, request := invite(s)
			s.Damage(bucket)
			if _, err := tokens.Use(t.Context(), request); !errors.Is(err, store.ErrCorrupt) {
				t.Errorf("got %v, want ErrCorrupt", err)
			}
		})
	}
}
