package local

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/store"
)

// The operator of a machine with many schools has no account in any of them, but must still check their health and back
// them up. This file contains those maintenance ("upkeep") requests: the functions that hadir host calls, and the
// handlers in the node.

const (
	// upkeepPath is the path prefix of the requests from hadir host. That command also calls the nodes that it has yet
	// to upgrade, so the JSON responses must stay compatible.
	upkeepPath    = "/upkeep/"
	backupTimeout = 30 * time.Minute
)

// Upkeep contains the node's maintenance functions that are available to the machine's operator.
type Upkeep struct {
	Version  string
	IsHosted bool // hadir host runs the school, so sign-ins with a guessable password always fail
	Time     admin.Timekeeper
	Findings func(context.Context) []Finding             // returns the health status, the worst finding first
	Backup   func(context.Context) (backup.Found, error) // returns a backup of the current state
	Confirm  func(context.Context) error                 // makes a restored copy the real school
}

// Finding is one problem in the health status, with its English description.
type Finding struct {
	Key   string       `json:"key"`
	Level health.Level `json:"level"`
	Text  string       `json:"text"`
}

// Status describes a running node.
type Status struct {
	Version  string    `json:"version"`
	Findings []Finding `json:"findings"` // the worst first
}

// Backup describes a backup that contains a node's current state.
type Backup struct {
	Path   string `json:"path"`
	IsCopy bool   `json:"is_copy"` // the state was restored, and no administrator has confirmed that yet
}

// ReadStatus returns the status of the node that runs on a data directory. It needs no leader.
func ReadStatus(ctx context.Context, dir string) (Status, error) {
	return ask[Status](ctx, dir, "status", nil)
}

// BackUp returns a backup that contains every event of the node that runs on a data directory. The node creates a
// backup unless its latest one is up to date.
func BackUp(ctx context.Context, dir string) (Backup, error) {
	return ask[Backup](ctx, dir, "backup", nil)
}

// ConfirmRestore makes the restored copy that runs on a data directory the real school. It does nothing to any other
// school.
func ConfirmRestore(ctx context.Context, dir string) error {
	_, err := ask[any](ctx, dir, "confirm-restore", nil)
	return err
}

// ask sends the named maintenance request to the node that runs on dir, and decodes the JSON response.
func ask[T any](ctx context.Context, dir, name string, form url.Values) (T, error) {
	var result T
	text, err := call(ctx, dir, http.MethodPost, upkeepPath+name, form)
	if err != nil {
		return result, err
	}
	if err := json.Unmarshal([]byte(text), &result); err != nil {
		return result, fmt.Errorf("cannot read the response of the node: %w", err)
	}
	return result, nil
}

func (h handler) serveUpkeep(w http.ResponseWriter, r *http.Request, name string) {
	result, err := h.perform(r, name)
	if err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
		return
	}
	json.NewEncoder(w).Encode(result) //nolint:errcheck // the client reports a broken response
}

func (h handler) perform(r *http.Request, name string) (any, error) {
	if name == "backup" {
		return h.backUp(r.Context())
	}

	ctx, cancel := context.WithTimeout(r.Context(), timeout)
	defer cancel()
	switch name {
	case "status":
		return Status{Version: h.upkeep.Version, Findings: h.upkeep.Findings(ctx)}, nil
	case "confirm-restore":
		return nil, h.upkeep.Confirm(ctx)
	case "clock":
		return h.readClock(ctx)
	case "confirm-time":
		return nil, h.confirmTime(ctx)
	case "answer-offer":
		return nil, h.answerOffer(ctx, r.PostFormValue("offer"), r.PostFormValue("really"))
	}
	return nil, fmt.Errorf("this version does not know the request %q: upgrade it", name)
}

func (h handler) backUp(ctx context.Context) (Backup, error) {
	var isCopy bool
	_, err := h.node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		isCopy, err = backups.IsCopy(tx)
		return err
	})
	if err != nil {
		return Backup{}, err
	}

	file, err := h.upkeep.Backup(ctx)
	if err != nil {
		return Backup{}, err
	}
	return Backup{Path: file.Path(), IsCopy: isCopy}, nil
}
