package export

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/hadir-school/hadir/export/report"
)

func TestMySQLErrorsAreClassified(t *testing.T) {
	state := func(s string) [5]byte { return [5]byte([]byte(s)) }
	for _, tc := range []struct {
		err    error
		class  class
		reason report.Reason
	}{
		{&mysql.MySQLError{Number: 1213, SQLState: state("40001")}, retryable, ""},
		{&mysql.MySQLError{Number: 1205, SQLState: state("HY000")}, retryable, ""},
		{&mysql.MySQLError{Number: 1062, SQLState: state("23000")}, refusedData, ""},
		{&mysql.MySQLError{Number: 1452, SQLState: state("23000")}, refusedData, ""},
		{&mysql.MySQLError{Number: 4025, SQLState: state("23000")}, refusedData, ""},
		{&mysql.MySQLError{Number: 3819, SQLState: state("HY000")}, refusedData, ""},
		{&mysql.MySQLError{Number: 1366, SQLState: state("22007")}, refusedData, ""},
		{&mysql.MySQLError{Number: 1406, SQLState: state("22001")}, refusedData, ""},
		{&mysql.MySQLError{Number: 1644, SQLState: state("45000")}, refusedData, ""},
		{&mysql.MySQLError{Number: 1054, SQLState: state("42S22")}, stopsTarget, report.Drift},
		{&mysql.MySQLError{Number: 1146, SQLState: state("42S02")}, stopsTarget, report.Drift},
		{&mysql.MySQLError{Number: 1142, SQLState: state("42000")}, stopsTarget, report.Privileges},
		{&mysql.MySQLError{Number: 1045, SQLState: state("28000")}, stopsTarget, report.Privileges},
		{&mysql.MySQLError{Number: 1049, SQLState: state("42000")}, stopsTarget, report.Privileges},
		{&mysql.MySQLError{Number: 1290, SQLState: state("HY000")}, stopsTarget, report.ReadOnly},
		{&mysql.MySQLError{Number: 1792, SQLState: state("25006")}, stopsTarget, report.ReadOnly},
		{&mysql.MySQLError{Number: 1114, SQLState: state("HY000")}, stopsTarget, report.DiskFull},
		{&mysql.MySQLError{Number: 1026, SQLState: state("HY000"), Message: "Error writing file 'x' (Errcode: 28 \"No space left on device\")"}, stopsTarget, report.DiskFull},
		{&mysql.MySQLError{Number: 1030, SQLState: state("HY000"), Message: "Got error 28 from storage engine"}, stopsTarget, report.DiskFull},
		{&mysql.MySQLError{Number: 1153, SQLState: state("08S01")}, stopsTarget, report.Packet},
		{mysql.ErrPktTooLarge, stopsTarget, report.Packet},
		{&mysql.MySQLError{Number: 1040, SQLState: state("08004")}, unknownError, report.Unreachable},
		{&mysql.MySQLError{Number: 1927, SQLState: state("70100")}, unknownError, report.Unreachable},
		{mysql.ErrInvalidConn, unknownError, report.Unreachable},
		{driver.ErrBadConn, unknownError, report.Unreachable},
		{context.DeadlineExceeded, unknownError, report.Unreachable},
		{sql.ErrConnDone, unknownError, report.Unreachable},
		{errors.New("anything"), unknownError, report.Unreachable},
	} {
		c, reason := mysqlDialect{}.classify(fmt.Errorf("wrapped: %w", tc.err))
		if c != tc.class || reason != tc.reason {
			t.Errorf("%v: %d %q, want %d %q", tc.err, c, reason, tc.class, tc.reason)
		}
	}
}

func TestEveryReasonHasAdvice(t *testing.T) {
	for _, r := range []report.Reason{
		report.Unreachable, report.Schema, report.Drift, report.Privileges, report.ReadOnly, report.DiskFull, report.Packet,
		report.Damaged, report.Gap, report.Ahead, report.Parked,
	} {
		if advice[r] == "" {
			t.Errorf("no advice for %s", r)
		}
	}
}
