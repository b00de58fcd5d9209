package promises_test

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "modernc.org/sqlite"

	"github.com/hadir-school/hadir/tests/ports"
)

// dialect is the name of a driver.
type dialect string

const (
	sqlite dialect = "sqlite"
	mysql  dialect = "mysql"
)

// columnQueries list the table, name and type of all columns.
var columnQueries = map[dialect]string{
	sqlite: `SELECT t.name AS owner, c.name, c.type FROM sqlite_master t, pragma_table_info(t.name) c
		WHERE t.type = 'table' AND t.name NOT LIKE 'sqlite%'`,
	mysql: `SELECT table_name, column_name, column_type FROM information_schema.columns
		WHERE table_schema = DATABASE()`,
}

// rowQueries read the tables with a school's data. The other tables have the position of the export.
var rowQueries = map[string]string{
	"users":              "SELECT * FROM users",
	"user_groups":        "SELECT * FROM user_groups",
	"user_group_members": "SELECT * FROM user_group_members",
	"attendances":        "SELECT * FROM attendances",
	"attendance_logs":    "SELECT * FROM attendance_logs",
	"attendance_days":    "SELECT * FROM attendance_days",
	"export_failures":    "SELECT * FROM export_failures",
	"export_gaps":        "SELECT * FROM export_gaps",
}

// table is a table of an export.
type table struct {
	columns object // types by name
	rows    []object
}

func openExports(t *testing.T, file string, port int, database string) map[dialect]*sql.DB {
	all := map[dialect]*sql.DB{}
	for d, source := range map[dialect]string{
		sqlite: "file:" + file + "?mode=ro",
		mysql:  "root@tcp(" + ports.Loopback(port) + ")/" + database,
	} {
		db, err := sql.Open(string(d), source)
		must(t, err)
		db.SetMaxIdleConns(0) // the nodes have their files to themselves between two reads
		t.Cleanup(func() { must(t, db.Close()) })
		all[d] = db
	}
	return all
}

// query returns the names of the columns, and the rows as texts.
func query(db *sql.DB, statement string) (names []string, all []object, err error) {
	rows, err := db.Query(statement)
	if err != nil {
		return nil, nil, err
	}
	defer rows.Close()
	if names, err = rows.Columns(); err != nil {
		return nil, nil, err
	}

	for rows.Next() {
		cells := make([]any, len(names))
		for i := range cells {
			cells[i] = new(sql.NullString)
		}
		if err := rows.Scan(cells...); err != nil {
			return nil, nil, err
		}
		row := object{}
		for i, name := range names {
			row[name] = nil
			if cell := cells[i].(*sql.NullString); cell.Valid {
				row[name] = cell.String
			}
		}
		all = append(all, row)
	}
	return names, all, rows.Err()
}

// readColumns returns the types of all columns, by table and name.
func readColumns(db *sql.DB, d dialect) (map[string]object, error) {
	names, rows, err := query(db, columnQueries[d])
	tables := map[string]object{}
	for _, row := range rows {
		owner := text(row, names[0])
		if tables[owner] == nil {
			tables[owner] = object{}
		}
		tables[owner][text(row, names[1])] = row[names[2]]
	}
	return tables, err
}

// awaitExports waits until both exports have all events, and the attendance codes of all finished days.
func (s *site) awaitExports() {
	for d, db := range s.exports {
		s.await("the export to "+string(d), func() error {
			events := s.events()
			var seq float64
			if err := db.QueryRow("SELECT seq FROM hadir_watermark").Scan(&seq); err != nil {
				return err
			}
			if seq != number(events[len(events)-1], "seq") {
				return fmt.Errorf("it is at event %v", seq)
			}
			return s.checkCodes(db, d, events)
		})
	}
}

// checkCodes returns an error while an export lacks attendance codes. The last correction is the last change of a
// finished day in the story, and so the last event after which the export stores its position.
func (s *site) checkCodes(db *sql.DB, d dialect, events []any) error {
	if tables, err := readColumns(db, d); err != nil || tables["hadir_days"] == nil {
		return err
	}
	var through string
	var seq float64
	if err := db.QueryRow("SELECT through, seq FROM hadir_days").Scan(&through, &seq); err != nil {
		return err
	}

	pending := func(e any) bool { return text(e, "data", "kind") == "correction" && number(e, "seq") > seq }
	if through < s.now().AddDate(0, 0, -1).Format(time.DateOnly) || slices.ContainsFunc(events, pending) {
		return fmt.Errorf("its letters end on %s, at event %v", through, seq)
	}
	return nil
}

// tables returns the content of both exports when they are complete.
func (s *site) tables() map[dialect]map[string]table {
	s.awaitExports()
	all := map[dialect]map[string]table{}
	for d, db := range s.exports {
		columns, err := readColumns(db, d)
		must(s.t, err)
		all[d] = map[string]table{}
		for name := range columns {
			t := table{columns: columns[name]}
			if statement := rowQueries[name]; statement != "" {
				_, t.rows, err = query(db, statement)
				must(s.t, err)
			}
			if name == "attendance_days" {
				for _, row := range t.rows {
					delete(row, "as_of_seq") // An upgrade may recompute a day.
				}
			}
			all[d][name] = t
		}
	}
	return all
}

// compareTables checks that each export still has the rows of the release, and the columns of the previous release.
func (g *guard) compareTables(when string) {
	for d, current := range g.school.tables() {
		for name, was := range g.school.stored.tables[d] {
			if rowQueries[name] == "" && !strings.HasPrefix(name, "hadir_") {
				g.t.Errorf("the comparison lacks the table %s: add it", name)
			}
			where := fmt.Sprintf("%s table %s", d, name)
			if isPrevious(g.release) {
				g.addAll(programs, where, changed(was.columns, current[name].columns, "", everything))
			}
			rows, payloads := g.splitPayloads(was.rows)
			_, currentPayloads := g.splitPayloads(current[name].rows)
			g.addAll(storage, when+": "+where, changed(payloads, currentPayloads, "", everything))
			if name == "attendance_days" {
				g.compareDays(when+": "+where, was.rows, current[name].rows)
			} else if lost := lostRows(rows, current[name].rows); lost > 0 {
				g.add(storage, "%s: %s: %d of %d rows are changed or gone", when, where, lost, len(was.rows))
			}
		}
	}
}

// compareDays compares the rows of attendance_days, so that a finding names the column. Those of the last month are
// signed, except for the department of the teacher.
func (g *guard) compareDays(where string, old, current []object) {
	key := func(row object) string { return fmt.Sprint(row["user_id"], " ", row["date"], " ", row["session"]) }
	byKey := map[string]object{}
	for _, row := range current {
		byKey[key(row)] = row
	}

	signed := monthsBefore(g.school.stored.at, 1, 1)[:len("2006-01")]
	for _, row := range old {
		was := dayInCurrentNotation(row)
		promise, is := storage, byKey[key(was)]
		isStaff := text(was, "user_id") == fmt.Sprint(teacher)
		if strings.HasPrefix(text(was, "date"), signed) && !isStaff {
			promise = signatures
		}
		g.addAll(promise, where, changed(was, is, text(was, "code"), everything))
	}
}

// splitPayloads returns rows without the column payload, and its decoded values by id. A finding then names the field.
func (g *guard) splitPayloads(rows []object) (rest []object, payloads object) {
	payloads = object{}
	for _, row := range rows {
		if encoded := text(row, "payload"); encoded != "" {
			var payload any
			must(g.t, json.Unmarshal([]byte(encoded), &payload))
			payloads[text(row, "id")] = object{"data": payload}
		}
		rest = append(rest, without(row, "payload"))
	}
	return rest, payloads
}

// lostRows counts the old rows that are not among the current ones, which may have more columns.
func lostRows(old, current []object) (lost int) {
	if len(old) == 0 {
		return 0
	}
	columns := slices.Sorted(maps.Keys(old[0]))
	key := func(row object) (cells string) {
		for _, name := range columns {
			cells += fmt.Sprintf("%q", row[name])
		}
		return cells
	}

	have := map[string]bool{}
	for _, row := range current {
		have[key(row)] = true
	}
	for _, row := range old {
		if !have[key(row)] {
			lost++
		}
	}
	return lost
}
