package rest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"mime"
	"net/http"
	"os"
	"time"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/cluster/datadir"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/school/access"
	"hadir/school/problem"
	"hadir/store"
)

// Archive creates and restores backups; *cluster.Node implements it.
type Archive interface {
	// Backup returns a snapshot of the state with everything up to a raft index.
	Backup(ctx context.Context, minIndex uint64) (*store.Snapshot, error)
	// Restore replaces the state of a newly founded cluster by a backup.
	Restore(ctx context.Context, backup io.Reader, by string) (cluster.Restored, error)
}

const (
	mediaBackup = "application/octet-stream"
	// progressTimeout is how long a backup may make no progress, in either direction.
	progressTimeout = 30 * time.Second
	// unlimited is for bodies that are streamed to disk.
	unlimited = math.MaxInt64
)

// getBackup streams a backup of this node. It is recorded first, so that the backup contains
// all earlier decisions.
func (a *API) getBackup(r *auth.Request) error {
	q := r.Query("unencrypted")
	plain := q.Flag("unencrypted")
	if err := q.Done(); err != nil {
		return err
	}
	if plain && !r.HasSession() { // the file has the secret that signs sessions
		return access.ErrNeedsSession
	}
	if r.HTTP.Method == http.MethodHead {
		return r.Send(http.StatusOK, mediaBackup, nil)
	}
	if !a.copying.TryLock() {
		return problem.New(problem.CodeBusy, "Another backup or a restore is running on this node.")
	}
	defer a.copying.Unlock()
	index, err := a.recordBackup(r, plain)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.Budget)
	defer cancel()
	snapshot, err := a.Archive.Backup(ctx, index)
	if err != nil {
		return err
	}
	defer snapshot.Release()
	r.WriteWithin(0) // the check takes as long as the disk needs
	err = snapshot.Check(r.Context())
	r.WriteWithin(web.ResponseTimeout)
	if err != nil {
		return problem.Explain(err, []problem.Known{{
			Err: store.ErrCorrupt, Code: problem.CodeStorage,
			Detail: "The data of this node is damaged. Keep the earlier backups, and take one from another node.",
		}})
	}
	head := snapshot.Header
	h := r.Header()
	h.Set("Content-Type", mediaBackup)
	h.Set("Content-Disposition", fmt.Sprintf(`attachment; filename="hadir-%s-%d-%d.backup"`, head.Cluster.String()[:4], head.Epoch, head.Seq))
	r.Saw(head.Index)
	r.Writer().WriteHeader(http.StatusOK)
	if plain {
		err = snapshot.Write(r.Context(), steadyWriter{r.Request})
	} else {
		err = snapshot.WriteEncrypted(r.Context(), steadyWriter{r.Request}, a.BackupKey)
	}
	if err != nil {
		// The body ends without its last chunk, so the client knows that it is incomplete.
		a.Log.Warn("backup failed", "request", r.ID, "error", err)
		panic(http.ErrAbortHandler)
	}
	a.Log.Info("backup created", "request", r.ID, "seq", head.Seq, "index", head.Index, "by", r.User.ID)
	return nil
}

// recordBackup writes a backup to the audit log and returns the raft index of that. Without
// a leader the backup is created all the same, because then it is needed most.
func (a *API) recordBackup(r *auth.Request, plain bool) (uint64, error) {
	audit := attendance.Audit{Action: "backup.taken", Subject: a.Node.Name()}
	if plain {
		audit.Note = "unencrypted"
	}
	result, err := r.Audit(r.Context(), "", audit)
	if errors.Is(err, cluster.ErrNoLeader) || errors.Is(err, cluster.ErrUnknown) {
		a.Log.Warn("backup without a leader is not in the audit log and may lack decisions of other nodes", "request", r.ID, "by", r.User.ID)
		return 0, nil
	}
	return result.Index, err
}

// steadyWriter writes a response whose deadline starts again with each write.
type steadyWriter struct{ *web.Request }

// Write implements io.Writer.
func (w steadyWriter) Write(b []byte) (int, error) {
	w.WriteWithin(progressTimeout)
	return w.Writer().Write(b)
}

// steadyReader reads a body whose deadline starts again with each read.
type steadyReader struct{ *web.Request }

// Read implements io.Reader.
func (r steadyReader) Read(b []byte) (int, error) {
	r.ReadWithin(progressTimeout)
	return r.HTTP.Body.Read(b)
}

type restoredJSON struct {
	Epoch   string     `json:"epoch"`
	Seq     uint64     `json:"seq"`
	Waiting []string   `json:"waiting"`
	Backup  backupJSON `json:"backup"`
}

type backupJSON struct {
	ClusterID string   `json:"cluster_id"`
	Epoch     string   `json:"epoch"`
	Index     uint64   `json:"index"`
	Term      uint64   `json:"term"`
	Seq       uint64   `json:"seq"`
	Schema    uint64   `json:"schema"`
	At        web.Time `json:"at"`
}

func (a *API) postRestore(r *auth.Request) error {
	if err := r.Query().Done(); err != nil {
		return err
	}
	if media, _, err := mime.ParseMediaType(r.HTTP.Header.Get("Content-Type")); err != nil || media != mediaBackup {
		return problem.New(problem.CodeUnsupportedType, "Send the backup as "+mediaBackup+".")
	}
	if err := r.Confirm(r.Context()); err != nil {
		return restoreProblem(err)
	}
	if !a.copying.TryLock() {
		return problem.New(problem.CodeBusy, "A backup or another restore is running on this node.")
	}
	defer a.copying.Unlock()
	r.WriteWithin(0) // after the body the restore takes as long as the disks need
	done, err := a.Archive.Restore(r.Context(), steadyReader{r.Request}, cmp.Or(r.User.SignInName(), r.User.Name))
	r.WriteWithin(web.ResponseTimeout)
	if err != nil {
		return restoreProblem(err)
	}
	r.ReadWithin(0)
	h := done.Backup
	return r.SendJSON(http.StatusOK, restoredJSON{
		Epoch: a.Node.Status().Cluster.History(done.Epoch), Seq: done.Seq, Waiting: append([]string{}, done.Waiting...),
		Backup: backupJSON{
			ClusterID: h.Cluster.String(), Epoch: h.Cluster.History(h.Epoch), Index: h.Index, Term: h.Term, Seq: h.Seq, Schema: h.Schema,
			At: web.Time(h.Clock),
		},
	})
}

// restoreProblem returns the problem of a restore. Unless the outcome is unknown, nothing has
// changed.
func restoreProblem(err error) error {
	const unchanged = ". Nothing has changed."
	return problem.Explain(err, []problem.Known{
		{Err: store.ErrBackup, Code: problem.CodeInvalidBackup, Detail: err.Error() + unchanged},
		{Err: store.ErrBackupKey, Code: problem.CodeInvalidBackup, Detail: err.Error() + unchanged},
		{Err: store.ErrFutureSchema, Code: problem.CodeInvalidBackup, Detail: err.Error() + unchanged},
		{Err: cluster.ErrNotEmpty, Code: problem.CodeNotEmpty, Detail: err.Error() + unchanged},
		{Err: cluster.ErrIncomplete, Code: problem.CodeIncomplete, Detail: err.Error() + unchanged},
		{Err: cluster.ErrRestoring, Code: problem.CodeBusy, Detail: err.Error() + unchanged},
		{Err: datadir.ErrNoSpace, Code: problem.CodeNoSpace, Detail: err.Error() + unchanged},
		{Err: os.ErrDeadlineExceeded, Code: problem.CodeTimeout, Detail: "The backup made no progress for half a minute" + unchanged},
		{Err: cluster.ErrNoLeader, Code: problem.CodeNoLeader, Detail: "Nothing has changed. Check the cluster and restore again."},
		{Err: cluster.ErrNotLeader, Code: problem.CodeNoLeader, Detail: "Nothing has changed. Check the cluster and restore again."},
		{Err: cluster.ErrUnknown, Code: problem.CodeUnknownOutcome, Detail: "Check the cluster: it has another epoch if the backup was restored."},
	})
}
