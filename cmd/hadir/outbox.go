package main

import (
	"bufio"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/node/textfile"
	"github.com/hadir-school/hadir/queue/mirror"
	"github.com/hadir-school/hadir/store"
)

// outboxCmd rescues check-ins from the disk of a node that will not run again. A node keeps check-ins in its outbox, a
// queue on its disk, until the cluster decides them, so that disk may have the only copy.
type outboxCmd struct {
	Export outboxExportCmd `cmd:"" help:"Write the undecided check-ins of a stopped node to standard output."`
	Import outboxImportCmd `cmd:"" help:"Submit exported check-ins to a running cluster. It is safe to repeat."`
}

// outboxExportCmd reads a data directory without changing it.
type outboxExportCmd struct {
	Dir            string `arg:"" help:"Data directory of the node, or a copy of it."`
	ClusterKeyFile string `help:"File with the cluster key, which signs the output. Not needed for a cluster without a key." placeholder:"FILE"`
}

// outboxHeader is the first line of an export. Each further line is one signed check-in in base64.
const outboxHeader = "hadir-outbox-1"

var errNoMember = errors.New("this node was never a member of a cluster: there is nothing to rescue")

// Run implements the command.
func (c *outboxExportCmd) Run(proc *process) error {
	// Find the key that signs the output, so that the cluster can verify it on import. It comes from the flag, or else
	// from the data directory. A cluster without a key uses the public development key.
	if _, err := choices.Load(c.Dir); c.ClusterKeyFile == "" && !errors.Is(err, choices.ErrNone) {
		c.ClusterKeyFile = choices.KeyPath(c.Dir) // The setup has stored a key, even if its settings are unreadable.
	}
	keys := transport.DevelopmentKeys()
	if c.ClusterKeyFile != "" {
		text, err := textfile.ReadValues(c.ClusterKeyFile)
		if err != nil {
			return fmt.Errorf("--cluster-key-file: %w", err)
		}
		if keys, err = transport.ParseKeys(text); err != nil {
			return fmt.Errorf("--cluster-key-file %s: %w", c.ClusterKeyFile, err)
		}
	}
	signingKeys, err := keys.MirrorKeys()
	if err != nil {
		return err
	}

	// Read the outbox. A damaged entry does not stop the export.
	var entries []store.OutboxEntry
	damaged := 0
	clusterID, err := store.ReadOutbox(filepath.Join(c.Dir, "node.db"), func(e store.OutboxEntry) error {
		if e.Damaged != nil {
			damaged++
			fmt.Fprintf(proc.stderr, "hadir: cannot read entry %d: %s\n", e.N, serve.Explain(e.Damaged))
			return nil //nolint:nilerr // reported; the others are still exported
		}
		entries = append(entries, e)
		return nil
	})
	if err != nil {
		return err
	}
	if clusterID.IsZero() {
		return errNoMember
	}

	// Sign and write each check-in.
	out := bufio.NewWriter(proc.stdout)
	fmt.Fprintln(out, outboxHeader)
	for _, e := range entries {
		sealed, err := mirror.Seal(signingKeys[0], clusterID, e, true)
		if err != nil {
			return err
		}
		fmt.Fprintln(out, base64.StdEncoding.EncodeToString(sealed))
	}
	if err := out.Flush(); err != nil {
		return err
	}
	fmt.Fprintf(proc.stderr, "hadir: exported %d check-ins\n", len(entries))
	if damaged > 0 {
		return fmt.Errorf("cannot read %d entries: all others were exported", damaged)
	}
	return nil
}

// outboxImportCmd submits exported check-ins.
type outboxImportCmd struct {
	target
	File string `arg:"" help:"File from hadir outbox export; - for standard input."`
}

// importBatch is the number of check-ins in one request. It stays far below the size limit of a
// body.
const importBatch = 100

var errNotImported = errors.New("some check-ins were refused: see above, correct the cause and import the file again")

// Run implements the command.
func (c *outboxImportCmd) Run(proc *process) error {
	lines, err := readOutboxFile(proc, c.File)
	if err != nil {
		return err
	}
	return c.call(verifyTimeout, func(ctx context.Context, client api.Client) error {
		var sum api.OutboxImport
		for first := 0; first < len(lines); first += importBatch {
			part, err := client.ImportOutbox(ctx, lines[first:min(first+importBatch, len(lines))])
			if err != nil {
				return fmt.Errorf("after %d check-ins: %w", first, err)
			}
			for i := range part.Errors {
				part.Errors[i].Row += first // count from the start of the file
			}
			sum.Taken += part.Taken
			sum.Known += part.Known
			sum.Errors = append(sum.Errors, part.Errors...)
		}
		if c.JSON {
			if err := writeJSON(proc.stdout, sum); err != nil {
				return err
			}
		} else {
			fmt.Fprintf(proc.stdout, "imported %d, already known %d, refused %d\n", sum.Taken, sum.Known, len(sum.Errors))
			for _, e := range sum.Errors {
				fmt.Fprintf(proc.stderr, "hadir: check-in %d: %s\n", e.Row, e.Reason)
			}
		}
		if len(sum.Errors) > 0 {
			return errNotImported
		}
		return nil
	})
}

// readOutboxFile returns the check-in lines of an export, without its header. The name "-" means standard input.
func readOutboxFile(proc *process, name string) ([]string, error) {
	in := proc.stdin
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		in = f
	}
	file, err := io.ReadAll(in)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	text, err := textfile.Decode(file)
	if err != nil {
		return nil, &serve.UsageError{Text: name + " " + err.Error()}
	}
	lines := strings.Fields(text)
	if len(lines) == 0 || lines[0] != outboxHeader {
		return nil, &serve.UsageError{Text: name + " is not a file from hadir outbox export"}
	}
	return lines[1:], nil
}
