package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/node/serve"
)

// keygenCmd creates a cluster key, the secret with which the nodes of a cluster authenticate each other.
type keygenCmd struct {
	File string `arg:"" help:"New file for the key, which only you can read. Default: standard output." default:"-"`
}

// Run implements the command.
func (c *keygenCmd) Run(proc *process) error {
	key, err := transport.GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	if c.File == "-" {
		_, err = fmt.Fprintln(proc.stdout, key)
		return err
	}
	f, err := os.OpenFile(c.File, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return &serve.UsageError{Text: c.File + " already exists, and nodes or backups may need its key: give another name"}
	} else if err != nil {
		return err
	}
	_, err = fmt.Fprintln(f, key)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(c.File))
	}
	return nil
}
