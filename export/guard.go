package export

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"log/slog"
	"sync/atomic"

	"github.com/hadir-school/hadir/internal/panics"
)

// maxPanics is the number of panics after which a node stops connecting to a target. Each panic may leak a socket and
// a goroutine inside the driver, so endless retries would exhaust the node.
const maxPanics = 20

var errTooManyPanics = errors.New("database driver panicked too often: check the export URL, and restart this node")

// driverGuard turns the panics of one target's database driver into errors. All nodes connect to the same MySQL server,
// so a response that the driver cannot parse would otherwise crash the whole cluster.
//
// The guard sits between database/sql and the driver. Recovering in the runner would be too late: a panic in a query
// leaves its transaction locked, so that Rollback blocks forever. Also, database/sql calls the driver from its own
// goroutines. The guard cannot cover goroutines that the driver starts.
type driverGuard struct {
	log    *slog.Logger
	panics atomic.Int32
}

// openDB returns a database handle whose connections are guarded.
func (g *driverGuard) openDB(c driver.Connector) *sql.DB {
	return limitPool(sql.OpenDB(guardedConnector{c, g}))
}

type guardedConnector struct {
	driver.Connector
	guard *driverGuard
}

// Connect implements driver.Connector.
func (c guardedConnector) Connect(ctx context.Context) (_ driver.Conn, err error) {
	if c.guard.panics.Load() >= maxPanics {
		return nil, errTooManyPanics
	}
	conn := &guardedConn{guard: c.guard}
	defer conn.catch(&err)

	inner, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	conn.driverConn = inner.(driverConn)
	return conn, nil
}

// driverConn lists the interfaces that the connections of both drivers implement.
type driverConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
	driver.SessionResetter
	driver.Validator
}

// guardedConn is a connection that the pool discards after a panic. database/sql serializes all calls to it.
type guardedConn struct {
	driverConn
	guard       *driverGuard
	hasPanicked bool
}

// catch recovers from a panic, and stores it in err. It must be deferred. The error is not driver.ErrBadConn, because
// database/sql would then repeat a statement that may have taken effect.
func (c *guardedConn) catch(err *error) {
	reason := recover()
	if reason == nil {
		return
	}
	c.hasPanicked = true
	c.guard.panics.Add(1)
	*err = panics.Report(c.guard.log, "database driver", reason)
}

// IsValid implements driver.Validator.
func (c *guardedConn) IsValid() bool { return !c.hasPanicked && c.driverConn.IsValid() }

// ResetSession implements driver.SessionResetter.
func (c *guardedConn) ResetSession(ctx context.Context) (err error) {
	defer func() {
		if c.hasPanicked {
			err = driver.ErrBadConn // The pool ignores any other error, and no statement has run yet.
		}
	}()
	defer c.catch(&err)
	return c.driverConn.ResetSession(ctx)
}

// CheckNamedValue implements driver.NamedValueChecker. Only the MySQL driver converts arguments itself.
func (c *guardedConn) CheckNamedValue(v *driver.NamedValue) (err error) {
	defer c.catch(&err)
	if checker, ok := c.driverConn.(driver.NamedValueChecker); ok {
		return checker.CheckNamedValue(v)
	}
	return driver.ErrSkip
}

// BeginTx implements driver.ConnBeginTx.
func (c *guardedConn) BeginTx(ctx context.Context, opts driver.TxOptions) (_ driver.Tx, err error) {
	defer c.catch(&err)
	tx, err := c.driverConn.BeginTx(ctx, opts)
	if err != nil {
		return nil, err
	}
	return guardedTx{tx, c}, nil
}

// PrepareContext implements driver.ConnPrepareContext.
func (c *guardedConn) PrepareContext(ctx context.Context, query string) (_ driver.Stmt, err error) {
	defer c.catch(&err)
	stmt, err := c.driverConn.PrepareContext(ctx, query)
	if err != nil {
		return nil, err
	}
	return guardedStmt{stmt.(driverStmt), c}, nil
}

// ExecContext implements driver.ExecerContext.
func (c *guardedConn) ExecContext(
	ctx context.Context, query string, args []driver.NamedValue,
) (_ driver.Result, err error) {
	defer c.catch(&err)
	return c.guardResult(c.driverConn.ExecContext(ctx, query, args))
}

// QueryContext implements driver.QueryerContext.
func (c *guardedConn) QueryContext(
	ctx context.Context, query string, args []driver.NamedValue,
) (_ driver.Rows, err error) {
	defer c.catch(&err)
	return c.guardRows(c.driverConn.QueryContext(ctx, query, args))
}

// Close implements driver.Conn.
func (c *guardedConn) Close() (err error) {
	defer c.catch(&err)
	return c.driverConn.Close()
}

func (c *guardedConn) guardResult(result driver.Result, err error) (driver.Result, error) {
	if err != nil {
		return nil, err
	}
	return guardedResult{result, c}, nil
}

func (c *guardedConn) guardRows(rows driver.Rows, err error) (driver.Rows, error) {
	if err != nil {
		return nil, err
	}
	return guardedRows{rows, c}, nil
}

type guardedTx struct {
	driver.Tx
	conn *guardedConn
}

// Commit implements driver.Tx.
func (t guardedTx) Commit() (err error) {
	defer t.conn.catch(&err)
	return t.Tx.Commit()
}

// Rollback implements driver.Tx.
func (t guardedTx) Rollback() (err error) {
	defer t.conn.catch(&err)
	return t.Tx.Rollback()
}

// driverStmt lists the interfaces that the statements of both drivers implement.
type driverStmt interface {
	driver.Stmt
	driver.StmtExecContext
	driver.StmtQueryContext
}

type guardedStmt struct {
	driverStmt
	conn *guardedConn
}

// ExecContext implements driver.StmtExecContext.
func (s guardedStmt) ExecContext(ctx context.Context, args []driver.NamedValue) (_ driver.Result, err error) {
	defer s.conn.catch(&err)
	return s.conn.guardResult(s.driverStmt.ExecContext(ctx, args))
}

// QueryContext implements driver.StmtQueryContext.
func (s guardedStmt) QueryContext(ctx context.Context, args []driver.NamedValue) (_ driver.Rows, err error) {
	defer s.conn.catch(&err)
	return s.conn.guardRows(s.driverStmt.QueryContext(ctx, args))
}

// Close implements driver.Stmt.
func (s guardedStmt) Close() (err error) {
	defer s.conn.catch(&err)
	return s.driverStmt.Close()
}

type guardedResult struct {
	driver.Result
	conn *guardedConn
}

// RowsAffected implements driver.Result.
func (r guardedResult) RowsAffected() (_ int64, err error) {
	defer r.conn.catch(&err)
	return r.Result.RowsAffected()
}

type guardedRows struct {
	driver.Rows
	conn *guardedConn
}

// Next implements driver.Rows.
func (r guardedRows) Next(dest []driver.Value) (err error) {
	defer r.conn.catch(&err)
	return r.Rows.Next(dest)
}

// Close implements driver.Rows.
func (r guardedRows) Close() (err error) {
	defer r.conn.catch(&err)
	return r.Rows.Close()
}
