package main

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/store"
)

// recoverCmd makes the last remaining node a cluster of its own. For example, if two of three servers are destroyed,
// the third can never reach a quorum again. The recovery raises the cluster's epoch, a counter by which the node
// refuses its former peers from then on. The command also starts a school's only server whose Raft log is lost.
type recoverCmd struct {
	Dir    string `arg:"" help:"Data directory of the stopped node."`
	Phrase string `name:"yes-i-understand" help:"Confirmation for scripts, instead of typing it: recover and the name of the node, such as recover n1." placeholder:"PHRASE"`
}

// Run implements the command.
func (c *recoverCmd) Run(proc *process) error {
	ctx, _ := proc.untilSignal()
	in, err := offline.Inspect(c.Dir, 0)
	if err != nil && !in.Interrupted {
		return err
	}
	if !in.Interrupted && in.Server == "" {
		return fmt.Errorf("%s has no data of a cluster member: there is nothing to recover", c.Dir)
	}
	log, err := logs.New(proc.stderr, logs.Text, "warn")
	if err != nil {
		return err
	}
	done, err := offline.Recover(ctx, offline.Config{
		DataDir: c.Dir, By: username(), Clock: clock.System{}, Rand: rand.Reader, Log: log,
		Confirm: func(planned offline.Recovery) error { return c.confirm(ctx, proc, in, planned) },
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(proc.stdout, "recovered: cluster %s, epoch %d → %d, events up to %d (%d entries of the log were not applied before)\n",
		done.Cluster, done.OldEpoch, done.Epoch, done.Seq, done.Replayed)
	if done.Waiting > 0 {
		fmt.Fprintf(proc.stdout, "%d queued check-ins of this node will be decided again: only the lost nodes had their decisions\n", done.Waiting)
	}
	fmt.Fprintf(proc.stdout, "previous files: %s\n", done.Before)
	next := "Start this node as before: it is the whole cluster now."
	if len(done.Lost) > 0 {
		next += fmt.Sprintf(" Do not start the other nodes (%s) with their old data: "+
			"see \"Start a node empty\" in docs/operate/replace.md.", strings.Join(done.Lost, ", "))
	}
	_, err = fmt.Fprintln(proc.stdout, next)
	return err
}

// confirm prints what the recovery does and asks for confirmation.
func (c *recoverCmd) confirm(
	ctx context.Context, proc *process, in offline.Inspection, planned offline.Recovery,
) error {
	fmt.Fprintf(proc.stderr, "%s of cluster %s, epoch %d: events up to %d, the last one decided %s; %d more entries in its log.\n",
		in.Name, in.Node.Cluster, in.State.Epoch, in.State.Seq, formatTime(in.State.Clock), in.Log.Unapplied)
	if planned.LogLost {
		fmt.Fprintf(proc.stderr, "Its raft log is missing or damaged, so it continues from state.db. "+
			"What was decided after %s may be missing, even if it was confirmed: usually the check-ins of the last "+
			"second before the node stopped. If raft.db or raft.wal was only moved, put it back instead.\n",
			formatTime(planned.Until))
	}
	if len(planned.Lost) > 0 {
		fmt.Fprintln(proc.stderr, "This node becomes a cluster of its own. "+
			"Check-ins that only other nodes have are lost, even confirmed ones. "+
			"If most nodes can be started again, do that instead. The other nodes will be refused:")
		for _, line := range otherServers(ctx, in) {
			fmt.Fprintln(proc.stderr, "  "+line)
		}
	}

	phrase, answer := "recover "+in.Name, c.Phrase
	if answer == "" {
		fmt.Fprintf(proc.stderr, "To continue, type: %s\n> ", phrase)
		var err error
		if answer, err = readAnswer(ctx, proc.stdin); err != nil {
			return err
		}
		fmt.Fprintln(proc.stderr)
	}
	if strings.TrimSpace(answer) != phrase {
		return &serve.UsageError{Text: fmt.Sprintf("not confirmed, nothing was changed: the phrase is %q", phrase)}
	}
	return nil
}

// readAnswer reads one line. It returns an empty answer as soon as ctx ends, so that Ctrl-C at the prompt lets the
// recovery remove its working copy.
func readAnswer(ctx context.Context, in io.Reader) (string, error) {
	var line string
	read := make(chan error, 1)
	go func() {
		var err error
		line, err = bufio.NewReader(in).ReadString('\n')
		read <- err
	}()

	select {
	case <-ctx.Done():
		return "", nil
	case err := <-read:
		if err != nil && !errors.Is(err, io.EOF) {
			return "", err
		}
		return line, nil
	}
}

// dialTimeout bounds a connection attempt to another node.
const dialTimeout = time.Second

// otherServers describes the other members of the cluster, with one line for each known address: the one at which the
// member was last seen, and the one at which it joined. Each line states whether the address accepts connections. If
// one does, the cluster may be alive, and should not be recovered.
func otherServers(ctx context.Context, in offline.Inspection) []string {
	// Valid with an error: seen has the addresses that could be read.
	seen, err := store.InspectAddresses(filepath.Join(in.Dir, datadir.Node))
	var others []transport.Target
	for _, s := range in.Configuration.Servers {
		id, admitted := string(s.ID), string(s.Address)
		if id == in.Server {
			continue
		}
		for _, addr := range slices.Compact([]string{cmp.Or(seen[id], admitted), admitted}) {
			others = append(others, transport.Target{ID: id, Addr: addr})
		}
	}

	lines := make([]string, len(others))
	var wg sync.WaitGroup
	for i, to := range others {
		wg.Go(func() {
			lines[i] = fmt.Sprintf("%s at %s: %s", to.ID, to.Addr, describeReachability(ctx, to.Addr))
		})
	}
	wg.Wait()
	if err != nil { // A recovery does not need the newer addresses.
		lines = append(lines, fmt.Sprintf("Their newer addresses cannot be read: %v", err))
	}
	return append(lines, "After a new router they may run at other addresses: look at the machines themselves.")
}

// describeReachability connects to addr, and returns the result as text for the operator.
func describeReachability(ctx context.Context, addr string) string {
	dialer := net.Dialer{Timeout: dialTimeout}
	conn, err := dialer.DialContext(ctx, "tcp", addr)
	if err != nil {
		return "does not answer"
	}
	conn.Close() //nolint:errcheck // nothing was sent
	return "A PROGRAM ANSWERS AT THIS ADDRESS. If it is this node, the cluster may be alive: " +
		"run hadir cluster status first"
}

// username returns the user who runs this command, for the audit trail.
func username() string {
	u, err := user.Current()
	if err != nil || u.Username == "" {
		return "an unknown user"
	}
	return u.Username
}
