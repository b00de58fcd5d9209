package setup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net"
	"net/http"

	"github.com/hadir-school/hadir/cluster/join"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/ui"
)

// joinSchool is the way that adds this machine to a running school.
func (s *Server) joinSchool(r *web.Request) error {
	var page ui.SetupJoin
	if isRead(r) {
		return s.pages.Send(r, http.StatusOK, page)
	}
	form, err := readForm(r)
	if err != nil {
		return err
	}
	page.Token = form.Get("token")
	if err = s.enter(r, page.Token); err == nil {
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

// enter ends the setup with what a school returns for a token.
func (s *Server) enter(r *web.Request, text string) error {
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
	return s.finish(r, ending{choices: c, key: key})
}

// Redeem exchanges a token for the cluster key, and completes the proposed choices. It stores nothing. With the same
// link it may be repeated until the token expires. Errors are of the type *join.Error.
func Redeem(
	ctx context.Context, token join.Token, pass choices.Pass, c choices.Choices,
) (complete choices.Choices, key string, err error) {
	// The link is random, survives a crash, and ends with the setup.
	claim := sha256.Sum256([]byte(pass.Secret))
	welcome, err := join.Redeem(ctx, token, join.Guest{
		Name: c.Node, Claim: hex.EncodeToString(claim[:]), PeerAddr: c.PeerAddr, GossipAddr: c.GossipAddr,
	})
	if err != nil {
		return c, "", err
	}
	c.Node, c.Join = welcome.Name, welcome.Seeds
	c.Host, _, _ = net.SplitHostPort(welcome.PeerAdvertise) // the school has reached it
	return c, welcome.Keys, nil
}
