package main

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/hadir-school/hadir/cluster/join"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/setup"
)

// joinCmd adds this machine to a school's cluster. It exchanges a join token for the cluster key and the node's
// settings, and stores both in the data directory (package choices). The node itself starts with hadir serve.
type joinCmd struct {
	Token []string `arg:"" optional:"" help:"Token from the 'Add a server' page. Default: read from standard input."`

	DataDir    string `help:"Data directory of the node. If ./data does not exist: /var/lib/hadir." default:"./data"`
	NodeID     string `help:"Name of the new node. Default: from the host name."`
	HTTPAddr   string `help:"Address of the pages and the API. Default: a free port." placeholder:"HOST:PORT"`
	PeerAddr   string `help:"Address for the other nodes. Default: a free port." placeholder:"HOST:PORT"`
	GossipAddr string `help:"Address for discovering the other nodes. Default: a free port." placeholder:"HOST:PORT"`
}

// Run implements the command.
func (c *joinCmd) Run(proc *process) error {
	dir := choices.Find(c.DataDir)
	if err := actAsOwner(dir); err != nil {
		return err
	}
	needed, err := choices.NeedsSetup(dir)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("only the owner of %s may set it up: run sudo hadir join", dir)
	case err != nil:
		return err
	case !needed:
		return fmt.Errorf("%s already belongs to a node: stop hadir, run hadir set-aside, and join again", dir)
	}

	ctx, _ := proc.untilSignal()
	token, err := c.readToken(ctx, proc)
	if err != nil {
		return err
	}
	chosen, err := c.join(ctx, dir, token)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(proc.stdout, "This machine joins the school as %s. "+
		"A waiting hadir serve continues by itself. Otherwise start its service, or run:\n\n"+
		"    hadir serve --data-dir %s\n", chosen.Node, dir)
	return err
}

// join redeems the token at the cluster, and stores the node's settings and the cluster key in dir.
func (c *joinCmd) join(ctx context.Context, dir string, token join.Token) (choices.Choices, error) {
	proposed, err := choices.Propose(dir, choices.Choices{
		Node: c.NodeID, HTTPAddr: c.HTTPAddr, PeerAddr: c.PeerAddr, GossipAddr: c.GossipAddr,
	})
	if err != nil {
		return proposed, err
	}

	// The pass holds this machine's random setup secret. The cluster binds the token to a hash of that secret, so the
	// pass is saved first: a retry must present the same secret.
	pass, err := choices.LoadPass(dir)
	if errors.Is(err, choices.ErrNoPass) {
		pass = choices.Pass{Addr: proposed.HTTPAddr, Secret: rand.Text()}
		err = choices.SavePass(dir, pass)
	}
	if err != nil {
		return proposed, err
	}

	chosen, key, err := setup.Redeem(ctx, token, pass, proposed)
	if err != nil {
		return chosen, err
	}
	return chosen, choices.Create(dir, chosen, key)
}

// readToken returns the token from the arguments, or else reads it from standard input.
func (c *joinCmd) readToken(ctx context.Context, proc *process) (join.Token, error) {
	if len(c.Token) > 0 {
		return join.Parse(strings.Join(c.Token, " "))
	}
	fmt.Fprintln(proc.stderr, "Tempel token, lalu tekan Enter. / Paste the token, then press Enter.")
	var token join.Token
	done := make(chan error, 1)
	go func() {
		var err error
		token, err = scanToken(proc.stdin)
		done <- err
	}()
	select {
	case err := <-done:
		return token, err
	case <-ctx.Done(): // the read goes on until the process ends
		return join.Token{}, errInterrupted
	}
}

// scanToken reads lines until they form a token, because a chat app may have split the token into several lines. Two
// empty lines end the input.
func scanToken(in io.Reader) (join.Token, error) {
	const maxInput = 16 << 10
	var text string
	lines := bufio.NewScanner(io.LimitReader(in, maxInput))
	for !strings.HasSuffix(text, "\n\n\n") && lines.Scan() {
		text += strings.TrimSpace(lines.Text()) + "\n"
		if token, err := join.Parse(text); err == nil {
			return token, nil
		}
	}
	return join.Token{}, cmp.Or[error](lines.Err(), join.ErrMangled)
}
