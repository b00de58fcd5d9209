package export

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/report"
)

// This file describes the tables that hadir exports to MySQL or SQLite, builds their statements, and converts values
// for them. A row is a []any with its values in the order of the table's columns.

// kind determines how the values of a column are compared.
type kind uint8

const (
	integer kind = iota
	text
	instant  // DATETIME(3), UTC
	date     // local day
	degrees  // DECIMAL(10, 7)
	metres   // DECIMAL(8, 2)
	document // JSON
)

type column struct {
	name string
	kind kind
}

// table describes a table for building statements. Its names are constants, so statements contain
// no other text.
type table struct {
	name    string
	keys    []string
	columns []column
}

var (
	usersTable = &table{"users", []string{"id"}, []column{
		{"id", integer}, {"name", text}, {"email", text}, {"role", text}, {"active", integer}, {"created_at", instant},
		{"updated_at", instant},
	}}
	groupsTable = &table{"user_groups", []string{"id"}, []column{
		{"id", integer}, {"name", text}, {"kind", text}, {"created_at", instant}, {"updated_at", instant},
	}}
	membersTable = &table{"user_group_members", []string{"group_id", "user_id", "role"}, []column{
		{"group_id", integer}, {"user_id", integer}, {"role", text},
	}}
	logsTable = &table{"attendance_logs", []string{"id"}, []column{
		{"id", integer}, {"attendance_id", integer}, {"event_type", text}, {"user_id", integer}, {"type", text}, {"reason", text},
		{"local_date", date}, {"node_id", text}, {"principal", text}, {"idempotency_key", text}, {"raft_index", integer},
		{"proposed_at", instant}, {"payload", document}, {"created_at", instant},
	}}
	attendancesTable = &table{"attendances", []string{"id"}, []column{
		{"id", integer}, {"user_id", integer}, {"type", text}, {"timestamp", instant}, {"first_seen_at", instant}, {"local_date", date},
		{"local_minute", integer}, {"first_seen_minute", integer}, {"latitude", degrees}, {"longitude", degrees}, {"accuracy_m", metres},
		{"location_error", text}, {"node_id", text}, {"offline", integer}, {"claimed_at", instant}, {"claim_trusted", integer},
		{"seq", integer}, {"created_at", instant}, {"updated_at", instant},
	}}
	failuresTable = &table{"export_failures", []string{"seq"}, []column{
		{"seq", integer}, {"event_type", text}, {"event_at", instant}, {"reason", text}, {"attempts", integer}, {"retry", integer},
	}}
	gapsTable = &table{"export_gaps", []string{"first_seq"}, []column{
		{"first_seq", integer}, {"last_seq", integer},
	}}
	watermarkTable = &table{"hadir_watermark", []string{"id"}, []column{
		{"id", integer}, {"cluster", text}, {"epoch", integer}, {"seq", integer}, {"fence", integer}, {"last_hash", text}, {"as_of", instant},
		{"decision", text},
	}}
	daysTable = &table{"attendance_days", []string{"date", "user_id", "session"}, []column{
		{"user_id", integer}, {"date", date}, {"session", integer}, {"code", text}, {"late_minutes", integer}, {"as_of_seq", integer},
	}}
	daysCursorTable = &table{"hadir_days", []string{"id"}, []column{
		{"id", integer}, {"cluster", text}, {"epoch", integer}, {"seq", integer}, {"dropped", integer}, {"through", date},
	}}

	tables = []*table{
		usersTable, groupsTable, membersTable, logsTable, attendancesTable, failuresTable, gapsTable, watermarkTable, daysTable, daysCursorTable,
	}
)

// index returns the position of a column.
func (t *table) index(name string) int {
	return slices.IndexFunc(t.columns, func(c column) bool { return c.name == name })
}

func (t *table) columnList() string {
	names := make([]string, len(t.columns))
	for i, c := range t.columns {
		names[i] = c.name
	}
	return strings.Join(names, ", ")
}

func (t *table) selectSQL() string { return "SELECT " + t.columnList() + " FROM " + t.name }

// insertSQL returns an INSERT statement for n rows.
func (t *table) insertSQL(n int) string {
	row := "(" + strings.Repeat("?, ", len(t.columns)-1) + "?)"
	return "INSERT INTO " + t.name + " (" + t.columnList() + ") VALUES " + strings.Repeat(row+", ", n-1) + row
}

// assignments returns the assignments of an upsert. value is the dialect's format for the new value of
// a column.
func (t *table) assignments(value string) string {
	var set []string
	for _, c := range t.columns {
		if !slices.Contains(t.keys, c.name) {
			set = append(set, c.name+" = "+fmt.Sprintf(value, c.name))
		}
	}
	if len(set) == 0 { // all columns are keys: the upsert must change nothing
		return t.keys[0] + " = " + t.keys[0]
	}
	return strings.Join(set, ", ")
}

// maxRows is the maximum number of rows in a statement.
const maxRows = 500

// insertRows inserts rows in as few statements as the limits of the database allow. suffix is the
// dialect's upsertClause, or empty: then an existing row is an error.
func (w *writer) insertRows(ctx context.Context, tx *sql.Tx, t *table, rows [][]any, suffix string) error {
	limit := max(1, min(maxRows, w.dialect.maxPlaceholders()/len(t.columns)))
	for len(rows) > 0 {
		// Take as many rows as fit into one statement.
		n, bytes := 0, 0
		for n < len(rows) && n < limit {
			size := sizeOf(rows[n])
			if size > w.maxStatement {
				return stopErrorf(report.Packet, "a row of %s has about %d bytes, but a statement may have only %d", t.name, size, w.maxStatement)
			}
			if bytes+size > w.maxStatement {
				break
			}
			bytes += size
			n++
		}
		args := make([]any, 0, n*len(t.columns))
		for _, row := range rows[:n] {
			args = append(args, row...)
		}
		if _, err := tx.ExecContext(ctx, t.insertSQL(n)+suffix, args...); err != nil {
			return err
		}
		rows = rows[n:]
	}
	return nil
}

// upsertRows inserts rows and replaces those with the same key.
func (w *writer) upsertRows(ctx context.Context, tx *sql.Tx, t *table, rows [][]any) error {
	return w.insertRows(ctx, tx, t, rows, w.dialect.upsertClause(t))
}

// sizeOf estimates the bytes that a row takes in a statement: 12 for each value, plus the length of each text.
func sizeOf(row []any) int {
	n := 0
	for _, v := range row {
		n += 12
		if s, ok := v.(string); ok {
			n += len(s)
		}
	}
	return n
}

const (
	instantLayout = "2006-01-02 15:04:05.000"
	firstDay      = attendance.Day(0)       // 1970
	lastDay       = attendance.Day(2932896) // 9999-12-31
)

// sqlTime returns a DATETIME, or NULL if m is out of range. A phone with a wrong clock may report such a time.
func sqlTime(m attendance.Millis) any {
	if m < 0 || m > attendance.MaxMillis {
		return nil
	}
	return m.Time().Format(instantLayout)
}

// optionalTime returns a time as a value for SQL, or NULL for 0.
func optionalTime(m attendance.Millis) any {
	if m == 0 {
		return nil
	}
	return sqlTime(m)
}

func sqlDate(d attendance.Day) any {
	if d < firstDay || d > lastDay {
		return nil
	}
	return d.String()
}

// optional returns v, or NULL for the zero value.
func optional[T comparable](v T) any {
	var none T
	if v == none {
		return nil
	}
	return v
}

func sqlBool(b bool) any {
	if b {
		return int64(1)
	}
	return int64(0)
}
