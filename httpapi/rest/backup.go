package rest

import (
	"fmt"
	"math"
	"mime"
	"net/http"
	"time"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/store"
)

// This file serves GET /backup, which downloads a snapshot of the whole state, and POST /restore, which replaces the
// state with such a file. Both can take long, so the deadlines apply to each read or write and not to the request.

const (
	mediaBackup = "application/octet-stream"
	// progressTimeout is how long a backup may make no progress, in either direction.
	progressTimeout = 30 * time.Second
	// unlimited is for bodies that are streamed to disk.
	unlimited = math.MaxInt64
)

// getBackup streams a backup of this node.
func (a *API) getBackup(r *auth.Request) error {
	q := r.Query("unencrypted")
	plain := q.Flag("unencrypted")
	if err := q.Done(); err != nil {
		return err
	}
	if r.HTTP.Method == http.MethodHead {
		if err := admin.CheckBackup(r.Caller, plain); err != nil {
			return err
		}
		return r.Send(http.StatusOK, mediaBackup, nil)
	}

	r.WriteWithin(0) // Remove the deadline, because verifying the snapshot takes as long as the disk needs.
	err := a.Operator.Backup(r.Context(), r.Caller, plain, func(s *store.Snapshot) { a.sendBackup(r, s, plain) })
	if err != nil {
		r.WriteWithin(web.ResponseTimeout)
	}
	return err
}

// sendBackup sends a snapshot, or aborts the response.
func (a *API) sendBackup(r *auth.Request, snapshot *store.Snapshot, plain bool) {
	r.WriteWithin(web.ResponseTimeout)
	head := snapshot.Header
	h := r.Header()
	h.Set("Content-Type", mediaBackup)
	h.Set("Content-Disposition", fmt.Sprintf(`attachment; filename="hadir-%s-%d-%d.backup"`, head.Cluster.String()[:4], head.Epoch, head.Seq))
	r.Saw(head.Index)
	r.Writer().WriteHeader(http.StatusOK)
	var err error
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
}

// steadyWriter writes a response, and resets the deadline on each write.
type steadyWriter struct{ *web.Request }

// Write implements io.Writer.
func (w steadyWriter) Write(b []byte) (int, error) {
	w.WriteWithin(progressTimeout)
	return w.Writer().Write(b)
}

// steadyReader reads a request body, and resets the deadline on each read.
type steadyReader struct{ *web.Request }

// Read implements io.Reader.
func (r steadyReader) Read(b []byte) (int, error) {
	r.ReadWithin(progressTimeout)
	return r.HTTP.Body.Read(b)
}

// restoredJSON is the response to a restore. A restore begins a new history of events, which Epoch names.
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
	r.WriteWithin(0) // Remove the deadline, because the restore takes as long as the disks need.
	done, err := a.Operator.Restore(r.Context(), r.Caller, steadyReader{r.Request})
	r.WriteWithin(web.ResponseTimeout)
	if err != nil {
		return err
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

func postRestoreConfirm(r *auth.Request) error {
	return act(r, func(key string) error { return backups.Confirm(r.Context(), r.Caller, key) })
}
