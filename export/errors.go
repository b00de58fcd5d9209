package export

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/export/report"
)

// An export copies the cluster's events to a target, an SQL database. The target stores a watermark, the sequence
// number of the last exported event. This file defines the ways in which an export fails, and what the administrator
// should do about each.

// advice is what an administrator should do for each reason. It is stored in a replicated event, so
// it must be the same on all nodes and depend on the reason alone.
var advice = map[report.Reason]string{
	report.Unreachable: "the database cannot be reached; it is tried again until it can",
	report.Schema:      "the schema is newer than this binary; upgrade every node",
	report.Drift:       "a table or a column is missing or was changed; put it back as it was",
	report.Privileges:  "the account needs all privileges on an existing database",
	report.ReadOnly:    "the database is read-only; make it writable",
	report.DiskFull:    "the disk of the database is full; free some space",
	report.Packet:      "max_allowed_packet is less than one event; raise it to 16 MiB or more",
	report.Damaged:     "the file is damaged or no database; move it away to have it written anew",
	report.Gap:         "the events that come next were pruned; decide with hadir export reset",
	report.Ahead:       "it holds another history than this cluster; decide with hadir export reset",
	report.Parked:      "the database refuses one event after another; repair it, then retry the parked ones",
	report.Copy:        "this is a restored copy; confirm it on the page /admin/restored",
}

// stopError reports why a target cannot be written to although it responds.
type stopError struct {
	reason report.Reason
	detail string
}

// Error implements error.
func (s *stopError) Error() string { return s.detail }

func stopErrorf(reason report.Reason, format string, args ...any) *stopError {
	return &stopError{reason: reason, detail: fmt.Sprintf(format, args...)}
}

// These errors are not caused by the target.
var (
	// errMoved means that another exporter has moved the watermark, or that the target was changed:
	// the watermark must be read again.
	errMoved = errors.New("the export target has changed")
	// errFenced means that a later leader writes to the target.
	errFenced = errors.New("a later leader exports to this target")
	// errBehind means that this node has not applied enough of the log to check the target.
	errBehind = errors.New("this node has not caught up yet")
)

// errNotJoined means that this node has no state yet.
var errNotJoined = fmt.Errorf("%w: it has not joined a cluster", errBehind)

// errNotMigrated means that the exporter has not yet created all tables of a target.
var errNotMigrated = fmt.Errorf("%w: its tables are not all created yet; the status of the export has the cause",
	report.ErrTarget)

// class determines how a batch reacts to a database error.
type class uint8

const (
	unknownError class = iota // connection lost or unknown: reconnect, and read the watermark again
	retryable                 // deadlock, lock timeout, busy: retry the whole batch
	refusedData               // the database refuses a row: record its event in export_failures, and go on
	stopsTarget               // stop the target with a reason
)
