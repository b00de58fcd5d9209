package export

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/internal/panics"
)

// buggyDriver is a connector whose operations succeed, except for one that panics.
type buggyDriver struct {
	driver.Connector
	panicsIn       string
	opened, closed int // connections
}

func (d *buggyDriver) call(operation string) error {
	if operation == d.panicsIn {
		panic("bug in " + operation)
	}
	return nil
}

func (d *buggyDriver) Connect(context.Context) (driver.Conn, error) {
	d.opened++
	return buggyConn{d: d}, d.call("connect")
}

// buggyConn is a connection of a buggyDriver. It also serves as its transactions and results.
type buggyConn struct {
	driver.Conn
	driver.Result
	d *buggyDriver
}

func (c buggyConn) IsValid() bool                            { return true }
func (c buggyConn) ResetSession(context.Context) error       { return c.d.call("reset") }
func (c buggyConn) CheckNamedValue(*driver.NamedValue) error { return c.d.call("convert") }
func (c buggyConn) Commit() error                            { return c.d.call("commit") }
func (c buggyConn) Rollback() error                          { return c.d.call("rollback") }
func (c buggyConn) RowsAffected() (int64, error)             { return 1, c.d.call("count rows") }

func (c buggyConn) Close() error {
	c.d.closed++
	return c.d.call("close")
}

func (c buggyConn) BeginTx(context.Context, driver.TxOptions) (driver.Tx, error) {
	return c, c.d.call("begin")
}

func (c buggyConn) PrepareContext(context.Context, string) (driver.Stmt, error) {
	return buggyStmt{d: c.d}, c.d.call("prepare")
}

func (c buggyConn) ExecContext(context.Context, string, []driver.NamedValue) (driver.Result, error) {
	return c, c.d.call("exec")
}

func (c buggyConn) QueryContext(context.Context, string, []driver.NamedValue) (driver.Rows, error) {
	return buggyRows{c.d}, c.d.call("query")
}

type buggyStmt struct {
	driver.Stmt
	d *buggyDriver
}

func (s buggyStmt) NumInput() int { return 0 }
func (s buggyStmt) Close() error  { return s.d.call("close statement") }

func (s buggyStmt) ExecContext(context.Context, []driver.NamedValue) (driver.Result, error) {
	return buggyConn{d: s.d}, s.d.call("exec statement")
}

func (s buggyStmt) QueryContext(context.Context, []driver.NamedValue) (driver.Rows, error) {
	return buggyRows{s.d}, s.d.call("query statement")
}

type buggyRows struct{ d *buggyDriver }

func (r buggyRows) Columns() []string         { return nil }
func (r buggyRows) Next([]driver.Value) error { return r.d.call("next row") }
func (r buggyRows) Close() error              { return r.d.call("close rows") }

func newTestGuard() *driverGuard { return &driverGuard{log: slog.New(slog.DiscardHandler)} }

// useDriver runs each kind of statement in one transaction.
func useDriver(ctx context.Context, db *sql.DB) error {
	return inTransaction(ctx, db, func(tx *sql.Tx) (err error) {
		result, err := tx.ExecContext(ctx, "", 1)
		if err != nil {
			return err
		}
		if _, err := result.RowsAffected(); err != nil {
			return err
		}

		stmt, err := tx.PrepareContext(ctx, "")
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, stmt.Close()) }()
		_, err = stmt.ExecContext(ctx)
		return errors.Join(err, stmt.QueryRowContext(ctx).Scan(), tx.QueryRowContext(ctx, "").Scan())
	})
}

func TestDriverPanicBecomesAnErrorAndDiscardsTheConnection(t *testing.T) {
	for _, operation := range []string{
		"connect", "begin", "convert", "exec", "count rows", "query", "next row", "close rows",
		"prepare", "exec statement", "query statement", "close statement", "commit",
	} {
		t.Run(operation, func(t *testing.T) {
			var log strings.Builder
			guard := &driverGuard{log: slog.New(slog.NewTextHandler(&log, nil))}
			d := &buggyDriver{panicsIn: operation}
			db := guard.openDB(d)
			defer db.Close()

			if err := useDriver(t.Context(), db); !errors.Is(err, panics.ErrPanicked) {
				t.Errorf("got %v, want %v", err, panics.ErrPanicked)
			}
			if open := db.Stats().OpenConnections; open != 0 || d.opened != 1 {
				t.Errorf("%d of %d connections are open, want 0 of 1", open, d.opened)
			}
			if !strings.Contains(log.String(), "bug in "+operation) || !strings.Contains(log.String(), "buggyDriver") {
				t.Errorf("the log lacks the panic or its stack: %s", &log)
			}

			d.panicsIn = ""
			must(t, useDriver(t.Context(), db))
		})
	}
}

// The pool makes these calls itself: it rolls back a cancelled transaction, closes an idle connection, and resets a
// connection before reusing it.
func TestDriverPanicInThePoolReplacesTheConnection(t *testing.T) {
	for operation, idle := range map[string]time.Duration{"rollback": 0, "close": 2 * idleTimeout, "reset": 0} {
		synctest.Test(t, func(t *testing.T) {
			guard, d := newTestGuard(), &buggyDriver{panicsIn: operation}
			db := guard.openDB(d)
			defer db.Close()

			ctx, cancel := context.WithCancel(t.Context())
			_, err := db.BeginTx(ctx, nil)
			cancel()
			must(t, err)
			time.Sleep(idle) // This advances the fake clock.
			synctest.Wait()

			must(t, useDriver(t.Context(), db))
			if panics := guard.panics.Load(); panics != 1 || d.closed != 1 {
				t.Errorf("%s: %d panics and %d closed connections, want one of each", operation, panics, d.closed)
			}
		})
	}
}

func TestRepeatedDriverPanicsEndTheRetries(t *testing.T) {
	guard, d := newTestGuard(), &buggyDriver{panicsIn: "connect"}
	var err error
	for range 2 * maxPanics {
		db := guard.openDB(d)
		err = errors.Join(useDriver(t.Context(), db), db.Close())
	}
	if !errors.Is(err, errTooManyPanics) || d.opened != maxPanics {
		t.Errorf("got %v after %d connections, want %v after %d", err, d.opened, errTooManyPanics, maxPanics)
	}
}

func TestBothDialectsUseTheGuard(t *testing.T) {
	guard := newTestGuard()
	guard.panics.Store(maxPanics)
	target := Target{addr: serveGreeting(t, ""), path: filepath.Join(t.TempDir(), "copy.db")}
	for _, d := range []dialect{mysqlDialect{guard}, sqliteDialect{guard}} {
		db, err := d.open(target, false)
		must(t, err)
		if err := db.PingContext(t.Context()); !errors.Is(err, errTooManyPanics) {
			t.Errorf("%T: got %v, want %v", d, err, errTooManyPanics)
		}
		must(t, db.Close())
	}
}
