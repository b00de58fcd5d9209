package admin

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Archive creates and restores backups; *cluster.Node implements it.
type Archive interface {
	// Backup returns a snapshot of the state with everything up to a raft index.
	Backup(ctx context.Context, minIndex uint64) (*store.Snapshot, error)
	// Restore replaces the state of a newly founded cluster by a backup.
	Restore(ctx context.Context, backup io.Reader, by string) (cluster.Restored, error)
}

// CheckBackup returns an error unless the caller may take a backup. plain means an unencrypted backup. It contains the
// secret that signs the tokens of sign-ins, so it needs a signed-in user; an API token is not enough.
func CheckBackup(c *access.Caller, plain bool) error {
	if plain && !c.HasSignIn() {
		return access.ErrNeedsSignIn
	}
	return nil
}

// Backup calls send with a checked snapshot of this node, which is valid until send returns. plain means that it will
// leave the node unencrypted. The backup is first recorded in the audit log. The snapshot waits for that entry, and so
// contains all earlier decisions.
func (o *Operator) Backup(ctx context.Context, c *access.Caller, plain bool, send func(*store.Snapshot)) error {
	if err := CheckBackup(c, plain); err != nil {
		return err
	}
	if !o.copying.TryLock() {
		return problem.New(problem.CodeBusy, "Another backup or a restore is running on this node.")
	}
	defer o.copying.Unlock()

	index, err := o.recordBackup(ctx, c, plain)
	if err != nil {
		return err
	}
	withBudget, cancel := context.WithTimeout(ctx, o.Budget)
	defer cancel()
	snapshot, err := o.Archive.Backup(withBudget, index)
	if err != nil {
		return err
	}
	defer snapshot.Release()

	if err := snapshot.Check(ctx); err != nil {
		return problem.Explain(err, []problem.Known{{
			Err: store.ErrCorrupt, Code: problem.CodeStorage,
			Detail: "The data of this node is damaged. Keep the earlier backups, and take one from another node.",
		}})
	}
	send(snapshot)
	return nil
}

// recordBackup records a backup in the audit log, and returns the Raft index of that entry. Without a leader, it only
// logs a warning and returns 0, because a backup is then needed most.
func (o *Operator) recordBackup(ctx context.Context, c *access.Caller, plain bool) (uint64, error) {
	record := attendance.Audit{Action: "backup.taken", Subject: o.Node.Name()}
	if plain {
		record.Note = "unencrypted"
	}
	result, err := c.Audit(ctx, "", record)
	if errors.Is(err, cluster.ErrNoLeader) || errors.Is(err, cluster.ErrUnknown) {
		o.Log.Warn("backup without a leader is not in the audit log and may lack decisions of other nodes",
			"request", c.RequestID(), "by", c.User.ID)
		return 0, nil
	}
	return result.Index, err
}

// Restore replaces the state of a newly founded cluster by a backup.
func (o *Operator) Restore(ctx context.Context, c *access.Caller, backup io.Reader) (cluster.Restored, error) {
	if err := c.Confirm(ctx); err != nil {
		return cluster.Restored{}, restoreProblem(err)
	}
	if !o.copying.TryLock() {
		return cluster.Restored{}, problem.New(problem.CodeBusy, "A backup or another restore is running on this node.")
	}
	defer o.copying.Unlock()

	done, err := o.Archive.Restore(ctx, backup, cmp.Or(c.User.SignInName(), c.User.Name))
	if err != nil {
		return cluster.Restored{}, restoreProblem(err)
	}
	return done, nil
}

// restoreProblem converts the error of a restore into an API error with advice. Unless the outcome is unknown, nothing
// has changed.
func restoreProblem(err error) error {
	const unchanged = ". Nothing has changed."
	const again = "Nothing has changed. Check the cluster and restore again."
	return problem.Explain(err, []problem.Known{
		{Err: store.ErrBackup, Code: problem.CodeInvalidBackup, Detail: err.Error() + unchanged},
		{Err: store.ErrBackupKey, Code: problem.CodeInvalidBackup, Detail: err.Error() + unchanged},
		{Err: store.ErrFutureSchema, Code: problem.CodeInvalidBackup, Detail: err.Error() + unchanged},
		{Err: cluster.ErrNotEmpty, Code: problem.CodeNotEmpty, Detail: err.Error() + unchanged},
		{Err: cluster.ErrIncomplete, Code: problem.CodeIncomplete, Detail: err.Error() + unchanged},
		{Err: cluster.ErrRestoring, Code: problem.CodeBusy, Detail: err.Error() + unchanged},
		{Err: datadir.ErrNoSpace, Code: problem.CodeNoSpace, Detail: err.Error() + unchanged},
		{
			Err: os.ErrDeadlineExceeded, Code: problem.CodeTimeout,
			Detail: "The backup made no progress for half a minute" + unchanged,
		},
		{Err: cluster.ErrNoLeader, Code: problem.CodeNoLeader, Detail: again},
		{Err: cluster.ErrNotLeader, Code: problem.CodeNoLeader, Detail: again},
		{
			Err: cluster.ErrUnknown, Code: problem.CodeUnknownOutcome,
			Detail: "Check the cluster: it has another epoch if the backup was restored.",
		},
	})
}
