package export

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/hadir-school/hadir/export/report"
)

// sqliteDialect implements the export of events to a SQLite file, which only this node writes.
type sqliteDialect struct{ guard *driverGuard }

// open creates the file and its directory, readable by this account only.
func (d sqliteDialect) open(t Target, _ bool) (*sql.DB, error) {
	if err := os.MkdirAll(filepath.Dir(t.path), 0o700); err != nil {
		return nil, err
	}
	if err := ensureFile(t.path); err != nil {
		return nil, err
	}
	return d.guard.openDB(sqliteConnector{sqliteDSN(t)}), nil
}

// ensureFile creates a file if it is missing, and returns an error if it cannot be read. It does not open a readable
// file on Unix, where closing it again would release the locks of other connections.
func ensureFile(path string) error {
	if closeMayUnlock(path) {
		return nil
	}
	f, err := os.OpenFile(path, os.O_RDONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return f.Close()
}

// sqliteConnector connects to one file. The driver provides no connector of its own.
type sqliteConnector struct{ dsn string }

// Connect implements driver.Connector.
func (c sqliteConnector) Connect(context.Context) (driver.Conn, error) { return c.Driver().Open(c.dsn) }

// Driver implements driver.Connector.
func (sqliteConnector) Driver() driver.Driver { return &sqlite.Driver{} }

// sqliteDSN returns the driver's name of the file. Transactions take the write lock when they begin, because a
// transaction that requests it later fails instead of waiting.
func sqliteDSN(t Target) string {
	path := "/" + strings.TrimPrefix(t.path, "/") // a path of Windows begins with its drive
	return (&url.URL{Scheme: "file", Path: path, RawQuery: url.Values{
		"_pragma": {"busy_timeout(5000)", "journal_mode(WAL)", "synchronous(FULL)", "foreign_keys(1)", "secure_delete(1)"},
		"_txlock": {"immediate"},
	}.Encode()}).String()
}

// lock does nothing: a migration is a transaction, and SQLite has one writer.
func (sqliteDialect) lock(context.Context, *sql.DB) (func(), error) { return func() {}, nil }

func (sqliteDialect) maxStatement(context.Context, *sql.DB) (int, error) { return 64 << 20, nil }

// maxPlaceholders is small because the driver searches all values for each placeholder: one
// statement with thousands is slower than hundreds of small ones.
func (sqliteDialect) maxPlaceholders() int { return 256 }

func (sqliteDialect) upsertClause(t *table) string {
	return " ON CONFLICT (" + strings.Join(t.keys, ", ") + ") DO UPDATE SET " + t.assignments("excluded.%s")
}

func (sqliteDialect) classify(err error) (class, report.Reason) {
	if errors.Is(err, os.ErrPermission) {
		return stopsTarget, report.Privileges
	}
	e, ok := errors.AsType[*sqlite.Error](err)
	// A file that was moved counts as a lost connection, so the export opens the path again.
	if !ok || e.Code() == sqlite3.SQLITE_READONLY_DBMOVED {
		return unknownError, report.Unreachable
	}
	switch e.Code() & 0xff { // the low byte of an extended code is the primary one
	case sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED:
		return retryable, ""
	case sqlite3.SQLITE_CONSTRAINT, sqlite3.SQLITE_MISMATCH, sqlite3.SQLITE_TOOBIG:
		return refusedData, ""
	case sqlite3.SQLITE_READONLY:
		return stopsTarget, report.ReadOnly
	case sqlite3.SQLITE_PERM:
		return stopsTarget, report.Privileges
	case sqlite3.SQLITE_FULL:
		return stopsTarget, report.DiskFull
	case sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB:
		return stopsTarget, report.Damaged
	case sqlite3.SQLITE_ERROR:
		// This code stands for all errors in a statement; only the text has the cause.
		for _, text := range []string{"no such table", "no such column", "has no column", "columns but"} {
			if strings.Contains(e.Error(), text) {
				return stopsTarget, report.Drift
			}
		}
	}
	return unknownError, report.Unreachable
}

// errReplaced means that the path leads to another file than the open one.
var errReplaced = errors.New("the file was moved or replaced")

// sameFile returns errReplaced unless the path still leads to the opened file. SQLite would
// continue to write to a file that was moved or deleted.
func sameFile(path string, opened os.FileInfo) error {
	now, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("%w: %w", errReplaced, err)
	}
	if !os.SameFile(now, opened) {
		return errReplaced
	}
	return nil
}
