package setup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net"
	"net/http"

	"github.com/hadir-school/hadir/cluster/join"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/node/choices"
)

// joinSchool serves the setup mode that adds this machine to a running school.
func (s *Server) joinSchool(r *web.Request) error {
	var page pages.SetupJoin
	if isRead(r) {
		return s.pages.Send(r, http.StatusOK, page)
	}
	form, err := readForm(r)
	if err != nil {
		return err
	}
	page.Token = form.Get("token")
	if err = s.joinWithToken(r, page.Token); err == nil {
		return nil
	}

	status := http.StatusUnprocessableEntity
	if refusal, ok := errors.AsType[*join.Error](err); ok {
		s.Log.Warn("cannot join the school", "error", err)
		page.Refusal, page.Addr = string(refusal.Code), refusal.Addr
	} else {
		page.Obstacle, status = s.obstacle(err)
	}
	return s.pages.Send(r, status, page)
}

// joinWithToken redeems a join token at the running school, and ends the setup with the configuration that it returns.
func (s *Server) joinWithToken(r *web.Request, text string) error {
	token, err := join.Parse(text)
	if err != nil {
		return err
	}
	// A second press of the button would find the ports taken by the first.
	s.joining.Lock()
	defer s.joining.Unlock()
	if needed, err := choices.NeedsSetup(s.Dir); err != nil {
		return err
	} else if !needed {
		return r.Redirect(donePath)
	}

	c, err := s.propose(r.HTTP)
	if err != nil {
		return err
	}
	c, key, err := Redeem(r.HTTP.Context(), token, s.pass, c)
	if err != nil {
		return err
	}
	return s.finish(r, outcome{choices: c, key: key})
}

// Redeem sends a join token to the running school that issued it, and gets the cluster key in return. It completes c,
// the proposed configuration of this node, with the name and the addresses from the school's response. pass contains
// the secret of this machine's setup link. Redeem stores nothing. It may be repeated with the same pass until the token
// expires. Errors are of the type *join.Error.
func Redeem(
	ctx context.Context, token join.Token, pass choices.Pass, c choices.Choices,
) (complete choices.Choices, key string, err error) {
	// The claim identifies this machine to the school, so that a retry is not taken for a second use of the token. It
	// must be the same in every attempt, and unknown to others. The hash of the pass's secret suits, because that
	// secret is random and survives a crash.
	secretHash := sha256.Sum256([]byte(pass.Secret))
	welcome, err := join.Redeem(ctx, token, join.Guest{
		Name: c.Node, Claim: hex.EncodeToString(secretHash[:]), PeerAddr: c.PeerAddr, GossipAddr: c.GossipAddr,
	})
	if err != nil {
		return c, "", err
	}
	c.Node, c.Join = welcome.Name, welcome.Seeds
	c.Host, _, _ = net.SplitHostPort(welcome.PeerAdvertise) // The school has reached this machine at that address.
	return c, welcome.Keys, nil
}
