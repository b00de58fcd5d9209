// Package backups lets administrators manage nightly backups and obtain the recovery sheet. It also keeps a restored
// copy from acting on external systems until it is confirmed; see [Restore]. The recovery sheet is a printed page with
// the cluster key, without which a backup cannot be decrypted.
//
// Every action is recorded in the audit log. Starting or downloading a backup also works if that is impossible, as
// without a leader, and is then recorded in the node's own log.
package backups

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Keeper gives access to the backups of all nodes; *backup.Keeper implements it and documents the methods.
type Keeper interface {
	Results() map[string]backup.Result
	Reports(ctx context.Context) []backup.Report
	BackUp(ctx context.Context)
	Choose(ctx context.Context, node, dir string) error
	Open(ctx context.Context, node, name string) (io.Reader, int64, error)
}

// Key is a cluster key as the recovery sheet shows it.
type Key struct {
	ID store.Fingerprint // in the header of the backups that it opens
	// Groups returns the secret key, divided into groups of characters. It is a function, so that it is never logged by
	// accident.
	Groups func() []string
}

// sheet has the ids of the keys on the last recovery sheet.
var sheet = items.Plain[[]store.Fingerprint]("backups.sheet")

// How long a request waits for the nodes. A backup that takes longer continues.
const (
	reportTimeout = 2 * time.Second
	backupTimeout = 5 * time.Second
	// resultWait is enough for a small school's backup. The page of a larger school shows that it is running.
	resultWait = 500 * time.Millisecond
)

// Backups performs the actions. Its methods may be called concurrently.
type Backups struct {
	Keeper Keeper
	Log    *slog.Logger
	// Keys are this node's keys, the one in use first. Nodes accept each other's keys, so these open the new backups of
	// every node. A cluster without a key has none.
	Keys []Key
	// IsSample means that the school is that of a demo. It gets no reminder to protect its backups.
	IsSample bool
}

// Summary is the state of the backups of the nodes that answer.
type Summary struct {
	Overdue []string // nodes without a backup for backup.MaxAge, unless the next one is pending
	Failed  []string // the other nodes whose last backup failed
	Recent  int      // nodes whose backup is younger than backup.MaxAge, or whose next one is pending
	// Apart reports whether a recent backup would survive the loss of any one disk.
	Apart bool
	// Sheet reports whether the last recovery sheet that was shown contains the key in use. OldSheet reports whether it
	// lacks that key. Both are false if no sheet was shown.
	Sheet, OldSheet bool
}

// Summary returns the state of the backups at a time. It does not wait for other nodes.
// Reports that the caller has just received replace the published results, which arrive a moment later.
func (b *Backups) Summary(tx structure.Reader, now time.Time, fresh ...backup.Report) (s Summary, err error) {
	results := b.Keeper.Results()
	for _, r := range fresh {
		// Keep the published result of a node that has not answered.
		if r.Unlisted != backup.ErrNoAnswer {
			results[r.Node] = r.Result
		}
	}
	var isShared bool
	for _, node := range slices.Sorted(maps.Keys(results)) {
		r := results[node]
		pending := r.IsPending(now)
		if r.Age(now) >= backup.MaxAge && !pending {
			s.Overdue = append(s.Overdue, node)
		} else if r.Fault != "" {
			s.Failed = append(s.Failed, node)
		}
		// Good is the time of the node's last successful backup. An older backup also counts while the next one is
		// pending.
		if now.Sub(r.Good) < backup.MaxAge || pending && !r.Good.IsZero() {
			s.Recent++
			s.Apart = s.Apart || !r.SameDisk
			isShared = isShared || r.Shared
		}
	}
	// Backups on the data's disk are apart, too, if two nodes have one. Nodes that share a folder there, as under
	// Compose, have only one disk.
	s.Apart = s.Apart || s.Recent > 1 && !isShared

	shown, _, err := sheet.Get(unchecked.Tx(tx))
	if err != nil {
		return Summary{}, err
	}
	if len(b.Keys) > 0 && shown != nil {
		s.Sheet = slices.Contains(shown, b.Keys[0].ID)
		s.OldSheet = !s.Sheet
	}
	return s, nil
}

// Reports returns the folder, the files and the last result of each node.
func (b *Backups) Reports(ctx context.Context) []backup.Report {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	return b.Keeper.Reports(ctx)
}

// BackUp starts a backup on each node, and waits briefly for them.
func (b *Backups) BackUp(ctx context.Context, c *access.Caller) error {
	if err := b.record(ctx, c, attendance.Audit{Action: "backup.started"}); err != nil {
		return err
	}
	b.backUp(ctx)
	return nil
}

// backUp waits at most resultWait. A node behind a slow link still has backupTimeout to receive the request.
func (b *Backups) backUp(ctx context.Context) {
	wait, stopWaiting := context.WithTimeout(ctx, resultWait)
	go func() {
		defer stopWaiting()
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), backupTimeout)
		defer cancel()
		b.Keeper.BackUp(ctx)
	}()
	<-wait.Done()
}

// maxPath bounds the length of a directory.
const maxPath = 200

// Choose sets the directory in which a node keeps its backups, and tests it with a backup. With "", the backups are
// kept beside the node's data. A refusal is a backup.Fault.
func (b *Backups) Choose(ctx context.Context, c *access.Caller, node, dir string) error {
	if attendance.CheckText("dir", dir, maxPath) != nil {
		return backup.ErrFolder
	}
	// A restored copy must not write into a folder with the real school's backups, where its own would seem the newest.
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error { return RefuseCopy(unchecked.Tx(s)) })
	if err != nil {
		return err
	}

	choice := attendance.Audit{Action: "backup.folder", Subject: node, Note: dir}
	if _, err := c.AuditChange(ctx, "", choice); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()
	return b.Keeper.Choose(ctx, node, dir)
}

// Open returns a stored backup of a node and its size. A refusal is a backup.Fault.
func (b *Backups) Open(ctx context.Context, c *access.Caller, node, name string) (io.Reader, int64, error) {
	file, size, err := b.Keeper.Open(ctx, node, name)
	if err == nil {
		err = b.record(ctx, c, attendance.Audit{Action: "backup.taken", Subject: node, Note: name})
	}
	if err != nil {
		return nil, 0, err
	}
	return file, size, nil
}

// record writes an action to the audit log. If the cluster has no leader, cannot confirm the write or has a full disk,
// it only logs a warning, because a backup is then needed most.
func (b *Backups) record(ctx context.Context, c *access.Caller, a attendance.Audit) error {
	_, err := c.AuditChange(ctx, "", a)
	if errors.Is(err, cluster.ErrNoLeader) || errors.Is(err, cluster.ErrUnknown) || errors.Is(err, cluster.ErrDiskLow) {
		b.Log.Warn("action on backups is not in the audit log", "action", a.Action, "error", err,
			"request", c.RequestID(), "by", c.User.ID)
		return nil
	}
	return err
}

// Sheet returns the keys for the recovery sheet. The caller has just confirmed their password.
func (b *Backups) Sheet(ctx context.Context, c *access.Caller) ([]Key, error) {
	if _, err := c.AuditChange(ctx, "", attendance.Audit{Action: "backup.sheet"}); err != nil {
		return nil, err
	}
	var ids []store.Fingerprint
	for _, k := range b.Keys {
		ids = append(ids, k.ID)
	}
	put, err := sheet.Put(ids)
	if err != nil {
		return nil, err
	}
	if _, err := c.Step(ctx, put); err != nil {
		return nil, err
	}
	return b.Keys, nil
}
