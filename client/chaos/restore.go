package chaos

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/judge"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/client/chaos/plan"
)

// restoreTimeout bounds a restore and its checks.
const restoreTimeout = 90 * time.Second

// checkRestore takes a backup, replaces every node by one with an empty disk, and restores the
// backup into the new cluster. A device sends check-ins throughout, because its token survives
// the restore. The check-ins in the backup and those after the restore must be there.
func (c *run) checkRestore(ctx context.Context) (note string, faults []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, restoreTimeout)
	defer cancel()
	v, err := c.nodes[c.Target.Nodes[0].ID].Cluster(ctx)
	if err != nil {
		return "", nil, err
	}
	// Take a backup under load, and restore it into empty nodes.
	token, err := c.startDevice(ctx)
	if err != nil {
		return "", nil, err
	}
	defer c.load.Abort()
	backup, err := c.takeBackup(ctx)
	if err != nil {
		return "", nil, err
	}
	if err := c.replaceNodes(ctx); err != nil {
		return "", nil, err
	}
	replaced := time.Now()
	newest, err := c.restore(ctx, backup)
	if err != nil {
		return "", nil, err
	}
	if err := c.load.Progress(ctx, c.Rate); err != nil {
		return "", nil, err
	}
	// Check-ins that the old cluster decided after the backup are lost by design, so they are left out.
	ops := slices.DeleteFunc(c.finishLoad(ctx), func(op *load.Op) bool {
		return op.Final() && op.End.Before(replaced) && op.Answer.Sync.Seq > newest
	})
	if err := c.awaitHealthy(ctx); err != nil {
		return "", nil, err
	}
	// Repeat the checks of the check-ins, the revocations and the hashes on the restored cluster.
	evidence, err := judge.Collect(ctx, c.nodes, ops, judge.Scope{After: v.Self().Seq, From: c.firstDay(), Window: c.Window, Token: token})
	if err != nil {
		return "", nil, err
	}
	returned, err := c.revoked.Check(ctx, c.Admin, c.nodes)
	if err != nil {
		return "", nil, err
	}
	compared, err := c.Admin.Verify(ctx)
	if err != nil {
		return "", nil, err
	}
	faults = slices.Concat(unanswered(ops), judge.Judge(evidence).Faults, judge.Hashes(compared.Nodes, len(c.nodes)),
		returned.Rights, returned.Erasures)
	note = fmt.Sprintf("every node lost its disk; all %d check-ins in the backup or after the restore have their decision", len(ops))
	return note, faults, nil
}

// startDevice starts the load of a new device for new people, and returns the device's token.
func (c *run) startDevice(ctx context.Context) (token string, err error) {
	people, err := createPeople(ctx, c.Admin, peopleNeeded(c.Rate, 0))
	if err != nil {
		return "", err
	}
	device, err := c.Admin.AddDevice(ctx, "chaos")
	if err != nil {
		return "", err
	}
	c.load = load.Start(load.Config{
		Rate: c.Rate, URLs: []string{c.Target.Front}, TryTimeout: 5 * time.Second, StopTimeout: settleTimeout, RetryUnauthorized: true,
	}, device.Client, load.AllPairs(people))
	return device.Token, nil
}

// takeBackup returns a backup that was taken while the load was running.
func (c *run) takeBackup(ctx context.Context) ([]byte, error) {
	if err := c.load.Progress(ctx, c.Rate); err != nil {
		return nil, err
	}
	body, err := c.Admin.Backup(ctx, false)
	if err != nil {
		return nil, fmt.Errorf("backup: %w", err)
	}
	defer body.Close()
	backup, err := io.ReadAll(body)
	if err != nil {
		return nil, fmt.Errorf("backup: %w", err)
	}
	return backup, c.load.Progress(ctx, c.Rate)
}

// replaceNodes kills all nodes, and then starts each with an empty disk.
func (c *run) replaceNodes(ctx context.Context) error {
	for _, n := range c.Target.Nodes {
		if err := c.Target.Begin(ctx, n.ID, plan.Kill); err != nil {
			return err
		}
	}
	var group errgroup.Group
	for _, n := range c.Target.Nodes {
		group.Go(func() error { return c.Target.Replace(ctx, n.ID) })
	}
	return group.Wait()
}

// restore restores a backup, confirms that, and returns the sequence number of its newest event. It signs in
// twice, as the restore ends every session.
func (c *run) restore(ctx context.Context, backup []byte) (newest uint64, err error) {
	if err := c.signIn(ctx); err != nil {
		return 0, err
	}
	var restored api.Restored
	err = api.Await(ctx, func() (err error) { // fails until all nodes are up
		restored, err = c.Admin.Restore(ctx, bytes.NewReader(backup), int64(len(backup)))
		return err
	})
	if err != nil {
		return 0, err
	}
	if err := c.signIn(ctx); err != nil {
		return 0, err
	}
	return restored.Backup.Seq, api.Await(ctx, func() error { return c.Admin.ConfirmRestore(ctx) })
}

func (c *run) signIn(ctx context.Context) error {
	return api.Await(ctx, func() error {
		admin, err := c.SignIn(ctx)
		if err == nil {
			c.setAdmin(admin)
		}
		return err
	})
}
