package export

import (
	"context"
	"crypto/sha1"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/hadir-school/hadir/export/report"
)

// mysqlDialect is the dialect of MySQL 8 and 9 and of MariaDB 10.11. Every statement works on all of them.
type mysqlDialect struct{ guard *driverGuard }

const (
	// sessionTimeout is the time after which the server ends an idle session, and releases the
	// locks of a paused exporter. The server's default is eight hours.
	sessionTimeout     = 30 * time.Second
	longSessionTimeout = time.Hour
	lockTimeout        = 5 * time.Second
	strictMode         = "STRICT_ALL_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION"
)

func (d mysqlDialect) open(t Target, longRunning bool) (*sql.DB, error) {
	c := mysql.NewConfig()
	c.Net, c.Addr, c.DBName, c.User, c.Passwd = "tcp", t.addr, t.database, t.user, t.password
	c.TLSConfig = t.tls
	c.Collation = "utf8mb4_unicode_ci"
	c.Timeout, c.ReadTimeout, c.WriteTimeout = dialTimeout, ioTimeout, ioTimeout
	c.ClientFoundRows = true      // count matched rows, not changed ones: see oneRow
	c.Logger = &mysql.NopLogger{} // it logs only what it also returns as an error
	wait := sessionTimeout
	if longRunning {
		wait, c.ReadTimeout = longSessionTimeout, longTimeout
	}
	seconds := func(d time.Duration) string { return fmt.Sprint(int(d / time.Second)) }
	c.Params = map[string]string{
		"wait_timeout":             seconds(wait),
		"innodb_lock_wait_timeout": seconds(lockTimeout),
		"lock_wait_timeout":        seconds(lockTimeout),
		"time_zone":                "'+00:00'",
		"sql_mode":                 "'" + strictMode + "'",
		"autocommit":               "1",
	}
	connector, err := mysql.NewConnector(c)
	if err != nil {
		return nil, err
	}
	return d.guard.openDB(connector), nil
}

// lockName is global on a server, so it includes a hash of the database. All releases must agree on
// it. The server cannot compute it: MySQL 9.6 has no SHA1.
func lockName(database string) string {
	hash := sha1.Sum([]byte(database))
	return "hadir_schema_" + hex.EncodeToString(hash[:10])
}

// lock takes a named lock, which the server releases when the session ends.
func (mysqlDialect) lock(ctx context.Context, db *sql.DB) (release func(), err error) {
	var database string // as the server spells it, perhaps in lower case
	if err := db.QueryRowContext(ctx, `SELECT DATABASE()`).Scan(&database); err != nil {
		return nil, err
	}
	name := lockName(database)

	conn, err := db.Conn(ctx)
	if err != nil {
		return nil, err
	}
	var got sql.NullInt64
	err = conn.QueryRowContext(ctx, `SELECT GET_LOCK(?, ?)`, name, int(lockTimeout/time.Second)).Scan(&got)
	if err == nil && got.Int64 != 1 {
		err = fmt.Errorf("%w: another node is migrating the schema", errMoved)
	}
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return func() {
		// If this fails, the session has ended and released the lock.
		_, _ = conn.ExecContext(context.WithoutCancel(ctx), `DO RELEASE_LOCK(?)`, name)
		_ = conn.Close()
	}, nil
}

// maxStatement leaves a quarter of a packet for the overhead of the protocol.
func (mysqlDialect) maxStatement(ctx context.Context, db *sql.DB) (int, error) {
	var packet int
	if err := db.QueryRowContext(ctx, `SELECT @@max_allowed_packet`).Scan(&packet); err != nil {
		return 0, err
	}
	return packet / 4 * 3, nil
}

// maxPlaceholders is limited by a 16-bit field of the protocol.
func (mysqlDialect) maxPlaceholders() int { return 65_535 }

func (mysqlDialect) upsertClause(t *table) string {
	return " ON DUPLICATE KEY UPDATE " + t.assignments("VALUES(%s)")
}

// mysqlErrors classifies the error numbers of MySQL and MariaDB. After a retryable error, the export repeats its
// transaction. After refusedData, it sets the refused event aside and continues. After stopsTarget, it stops until the
// database is repaired. report.Drift means that the tables differ from hadir's schema.
var mysqlErrors = map[uint16]struct {
	class  class
	reason report.Reason
}{
	1205: {retryable, ""}, // lock wait timeout
	1213: {retryable, ""}, // deadlock
	1020: {retryable, ""}, // record changed since it was read (MariaDB)
	1412: {retryable, ""}, // table definition changed, retry the transaction
	3572: {retryable, ""}, // lock not available at once

	1366: {refusedData, ""},           // incorrect string or number for a column
	3819: {refusedData, ""},           // check constraint
	1369: {refusedData, ""},           // check option of a view
	1526: {refusedData, ""},           // no partition for the value
	1364: {stopsTarget, report.Drift}, // a column has no default value

	1051: {stopsTarget, report.Drift}, // unknown table
	1054: {stopsTarget, report.Drift}, // unknown column
	1136: {stopsTarget, report.Drift}, // column count
	1146: {stopsTarget, report.Drift}, // no such table
	1347: {stopsTarget, report.Drift}, // is not a table
	1305: {stopsTarget, report.Drift}, // no such savepoint or routine, in a trigger

	1044: {stopsTarget, report.Privileges}, // access to the database denied
	1045: {stopsTarget, report.Privileges}, // wrong password
	1049: {stopsTarget, report.Privileges}, // unknown database
	1142: {stopsTarget, report.Privileges}, // command denied
	1143: {stopsTarget, report.Privileges}, // column denied
	1227: {stopsTarget, report.Privileges}, // a special privilege is needed
	1370: {stopsTarget, report.Privileges}, // routine denied
	1698: {stopsTarget, report.Privileges}, // access denied without a password
	1820: {stopsTarget, report.Privileges}, // the password has to be changed first
	1862: {stopsTarget, report.Privileges}, // the password has expired
	3118: {stopsTarget, report.Privileges}, // the account is locked
	4151: {stopsTarget, report.Privileges}, // the account is locked (MariaDB)

	1290: {stopsTarget, report.ReadOnly}, // --read-only
	1792: {stopsTarget, report.ReadOnly}, // read-only transaction
	1836: {stopsTarget, report.ReadOnly}, // read-only mode
	1015: {stopsTarget, report.ReadOnly}, // cannot lock a file

	1021: {stopsTarget, report.DiskFull}, // disk is full
	1114: {stopsTarget, report.DiskFull}, // table is full

	1153: {stopsTarget, report.Packet}, // packet exceeds max_allowed_packet

	1033: {stopsTarget, report.Damaged}, // incorrect information in a file
	1034: {stopsTarget, report.Damaged}, // incorrect key file
	1194: {stopsTarget, report.Damaged}, // table is marked as crashed
	1195: {stopsTarget, report.Damaged}, // table is marked as crashed, and its repair failed
}

func (mysqlDialect) classify(err error) (class, report.Reason) {
	if errors.Is(err, mysql.ErrPktTooLarge) {
		return stopsTarget, report.Packet
	}
	e, ok := errors.AsType[*mysql.MySQLError](err)
	if !ok {
		return unknownError, report.Unreachable
	}
	if known, ok := mysqlErrors[e.Number]; ok {
		return known.class, known.reason
	}
	// After a failed write to a table or a log, only the text has the cause: the error number of the
	// operating system for a full disk (28) or quota (122).
	for _, full := range []string{"errno: 28", "Errcode: 28", "Got error 28", "errno: 122", "Errcode: 122"} {
		if strings.Contains(e.Message, full) {
			return stopsTarget, report.DiskFull
		}
	}
	// SQLSTATE: 22 data exception, 23 integrity constraint, 45 raised by a trigger.
	switch string(e.SQLState[:2]) {
	case "22", "23", "45":
		return refusedData, ""
	}
	return unknownError, report.Unreachable
}
