package main

import (
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/setup"
)

// setupLinkCmd prints the setup link again. A node without data serves only a setup page, and the link to that page
// contains a secret, called the pass.
type setupLinkCmd struct {
	DataDir string `help:"Data directory of the node. If ./data does not exist: /var/lib/hadir." default:"./data"`
}

// Run implements the command.
func (c *setupLinkCmd) Run(proc *process) error {
	dir := choices.Find(c.DataDir)
	needed, err := choices.NeedsSetup(dir)
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("only the owner of %s may read the link: run sudo hadir setup-link", dir)
	} else if err != nil {
		return err
	}
	if !needed {
		return fmt.Errorf("the node in %s is already set up: sign in on its pages, "+
			"or set a forgotten password with hadir user passwd --local", dir)
	}
	pass, err := awaitPass(dir)
	if errors.Is(err, choices.ErrNoPass) {
		return fmt.Errorf("%w in %s: start hadir serve first, or give its --data-dir", err, dir)
	} else if err != nil {
		return err
	}
	return setup.PrintLink(proc.stdout, pass)
}

// passWait covers the start of a node: systemctl restart returns before the node has written its pass.
const passWait = 3 * time.Second

// awaitPass loads the pass of the setup, and waits for it while the node may be starting.
func awaitPass(dir string) (choices.Pass, error) {
	for end := time.Now().Add(passWait); ; time.Sleep(50 * time.Millisecond) {
		pass, err := choices.LoadPass(dir)
		if !errors.Is(err, choices.ErrNoPass) || time.Now().After(end) {
			return pass, err
		}
	}
}
