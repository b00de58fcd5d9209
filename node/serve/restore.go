package serve

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/store"
)

// A school that has lost its server uploads a backup in the setup pages of a new machine. The setup only stores the
// file. This file restores it when the node starts, as part of founding (creating) the new cluster.

// restoreFounding restores the backup that was uploaded in the setup, unless an earlier start has already done so. It
// restores into an empty cluster that was created for this purpose. That cluster has no administrator and has served no
// request, so users never see an empty school after a failure.
func (n *running) restoreFounding(ctx context.Context) error {
	if !n.founding().Restore {
		return nil
	}
	if err := n.restoreFile(ctx, choices.BackupPath(n.DataDir)); err != nil {
		return fmt.Errorf("cannot restore the backup of the setup: %w: fix that and start again, "+
			"or move %s away to begin anew", err, n.DataDir)
	}
	return nil
}

// restoreFile restores the backup at path, and describes it in n.restored.
func (n *running) restoreFile(ctx context.Context, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	h, err := store.ReadHeader(file)
	if err != nil {
		return err
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return err
	}

	keys, err := n.keys.BackupKeys()
	if err != nil {
		return err
	}
	n.restored.NewKey = h.Key != store.FingerprintOf(keys[0])

	// read fetches the epoch, and expresses the backup's time in the school's zone. It runs again after the restore,
	// because only then is the school's own zone known.
	var epoch uint64
	read := func(tx *store.ReadTx) error {
		epoch = tx.Meta().Epoch
		offset := tx.Params().Zone.Offset(h.Clock).Duration()
		n.restored.At = h.Clock.Time().In(time.FixedZone("", int(offset/time.Second)))
		return nil
	}
	// Each restore raises the epoch, so an epoch above 1 means that an earlier start has restored the backup.
	if err := n.readAsLeader(ctx, read); err != nil || epoch > 1 {
		return err
	}
	n.log.Info("restoring the backup of the setup", "seq", h.Seq)
	if _, err := n.node.Restore(ctx, file, "the setup"); err != nil {
		return err
	}
	return n.readAsLeader(ctx, read)
}

// isRestoredCopy implements IsCopy for the exporter and the webhooks.
func isRestoredCopy(tx *store.ReadTx) (bool, error) { return backups.IsCopy(tx) }

// isCopy implements mirror.Config.IsCopy. It reports whether the state is a restored backup that awaits confirmation.
// To be safe, it also reports true if the state cannot be read.
func (n *running) isCopy() bool {
	err := n.items.ViewLocal(context.Background(), backups.RefuseCopy)
	if err != nil && !errors.Is(err, backups.ErrCopy) {
		n.log.Debug("cannot read whether this is a restored copy", "error", err)
	}
	return err != nil
}

// readAsLeader waits until this node, the only one in its cluster, is the leader. It then calls read with the latest
// state.
func (n *running) readAsLeader(ctx context.Context, read func(*store.ReadTx) error) error {
	ctx, cancel := context.WithTimeout(ctx, foundingTime*time.Duration(max(1, n.RaftMultiplier)))
	defer cancel()
	_, err := n.node.Read(ctx, cluster.Read{Consistency: cluster.Strong}, read)
	return err
}

// removeUpload removes the backup that was uploaded in the setup, if there is one. It contains personal data, which
// must not outlive a later erasure of those people.
func (n *running) removeUpload() {
	if n.Chosen == nil {
		return
	}
	if err := os.Remove(choices.BackupPath(n.DataDir)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		n.log.Warn("cannot remove the backup of the setup: delete it", "error", err)
	}
}
