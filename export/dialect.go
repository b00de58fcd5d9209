package export

import (
	"context"
	"database/sql"
	"time"

	"github.com/hadir-school/hadir/export/report"
)

// dialect covers the differences between MySQL and SQLite, the databases to which hadir exports its events.
type dialect interface {
	// open returns a database handle. If longRunning is set, a statement may take up to longTimeout, as migrations and
	// verification need.
	open(t Target, longRunning bool) (*sql.DB, error)
	// lock prevents other nodes from migrating until release is called.
	lock(ctx context.Context, db *sql.DB) (release func(), err error)
	// maxStatement returns the maximum size of a statement in bytes.
	maxStatement(ctx context.Context, db *sql.DB) (int, error)
	// maxPlaceholders returns the maximum number of placeholders in a statement.
	maxPlaceholders() int
	// upsertClause returns the end of an INSERT that replaces rows with the same key.
	upsertClause(t *table) string
	// classify returns the class of an error, and the reason if the class is stopsTarget.
	classify(err error) (class, report.Reason)
}

// Timeouts of a connection to a database.
const (
	dialTimeout = 5 * time.Second
	// ioTimeout bounds each read and write. It exceeds lockTimeout, so that MySQL reports a lock wait first.
	ioTimeout = 10 * time.Second
	// longTimeout bounds the statements of a long-running connection.
	longTimeout = 10 * time.Minute
	// idleTimeout closes an idle connection before the server does.
	idleTimeout = 15 * time.Second
)

// limitPool sets the limits of a connection pool and returns it.
func limitPool(db *sql.DB) *sql.DB {
	db.SetMaxOpenConns(4)
	db.SetMaxIdleConns(1)
	db.SetConnMaxIdleTime(idleTimeout)
	return db
}

// snapshot begins a read-only transaction on a consistent snapshot. SQLite has no other isolation
// level, and ignores it.
func snapshot(ctx context.Context, db *sql.DB) (*sql.Tx, error) {
	return db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
}
