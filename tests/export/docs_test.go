package export_test

import (
	"context"
	"database/sql"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/export/report"
)

// docQuery matches a query of docs/integrate/sql.md and its heading.
var docQuery = regexp.MustCompile("(?s)\n### ([^\n]+)\n.*?\n```sql\n(.*?);\n```")

// TestQueriesOfTheDocsReturnTheExpectedRows runs every query of the manual on both databases.
func TestQueriesOfTheDocsReturnTheExpectedRows(t *testing.T) {
	text, err := os.ReadFile("../../docs/integrate/sql.md")
	must(t, err)
	want := map[string]string{
		"Today's list": "Ani 410 840|Budi 425 NULL|Citra 419 NULL|Dewi NULL NULL",
		"Monthly recap per group": "X IPA 1 Ani 2 0 0 0 0|X IPA 1 Budi 1 1 0 0 0|X IPA 1 Citra 1 0 1 0 0|" +
			"X IPA 1 Dewi 0 1 0 1 0|X IPA 2 Ani 2 0 0 0 0",
		"Who was late":           "Budi 1 5",
		"Conflicts":              "11 Citra in n1 10 n1 2026-11-23 00:02:00.000",
		"How fresh is this copy": "20 2026-11-25 00:00:00.000 2026-11-24 0",
	}
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			url, name := newTarget(t, kind)
			school := smallSchool(t)
			r := start(t, school, url)
			r.waitForAll()
			r.wantEqual()
			db := openDB(t, url, name)
			conn, err := db.Conn(withTimeout(t, 20*time.Second))
			must(t, err)
			defer conn.Close()
			if kind == report.MySQL { // the default of MySQL 8.0
				_, err := conn.ExecContext(t.Context(), `SET SESSION sql_mode = 'ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION'`)
				must(t, err)
			}
			r.waitFor("the letters", func(report.Status) bool {
				through, err := queryRows(t.Context(), conn, `SELECT through FROM hadir_days`)
				return err == nil && through == "2026-11-24"
			})
			seen := 0
			for _, m := range docQuery.FindAllStringSubmatch(string(text), -1) {
				seen++
				got, err := queryRows(t.Context(), conn, m[2])
				if err != nil {
					t.Errorf("%s: %v", m[1], err)
				} else if got != want[m[1]] {
					t.Errorf("%s: %s, want %s", m[1], got, want[m[1]])
				}
			}
			if seen != len(want) || seen != strings.Count(string(text), "```sql") {
				t.Errorf("%d queries were run, %d are known", seen, len(want))
			}
			monday, _ := attendance.DefaultParams().Zone.Day(exporttest.Monday)
			_, err = school.Do(attendance.PutFact{Content: attendance.Correction{UserID: 3, Day: monday, Session: 1, Code: attendance.OnDuty, Reason: "x"}},
				attendance.PutFact{Content: attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: monday + 1, Last: monday + 1}}})
			must(t, err)
			r.waitFor("the rewritten letters", func(report.Status) bool {
				codes, err := queryRows(t.Context(), conn, `SELECT code FROM attendance_days ORDER BY user_id`)
				return err == nil && codes == "present|on_duty|present|absent"
			})
		})
	}
}

// smallSchool returns a school with two days of check-ins of one class.
func smallSchool(t *testing.T) *exporttest.School {
	t.Helper()
	s := newSchool(t, 0)
	at := exporttest.Monday // 06:00 in Jakarta
	decide := func(bodies ...attendance.Body) {
		t.Helper()
		out, err := s.Do(bodies...)
		must(t, err)
		for _, o := range out {
			if o.Status == attendance.RejectedStatus || o.Status == attendance.ReviewStatus {
				t.Fatalf("%+v", o)
			}
		}
	}
	clock := func(day, hour, minute int) {
		to := exporttest.Monday + attendance.Millis(day*24*60+(hour-6)*60+minute)*60_000
		s.Advance((to - at).Duration())
		at = to
	}
	checkIn := func(user uint64, kind attendance.Kind) {
		t.Helper()
		decide(attendance.CheckIn{UserID: user, Kind: kind})
	}
	late := func(user uint64, minutes int) {
		t.Helper()
		decide(attendance.CheckIn{UserID: user, Kind: attendance.In, Recorded: true, Age: attendance.Millis(minutes) * 60_000})
	}
	decide(attendance.PutUser{Name: "Guru", Email: "guru@sekolah.example", Role: attendance.Teacher, Active: new(true)})
	for _, name := range []string{"Ani", "Budi", "Citra", "Dewi"} {
		decide(attendance.PutUser{Name: name, Email: strings.ToLower(name) + "@sekolah.example", Role: attendance.Student, Active: new(true)})
	}
	decide(attendance.PutGroup{Name: "X IPA 1", Kind: attendance.Class, AddMembers: []uint64{2, 3, 4, 5}, AddTeachers: []uint64{1}})
	decide(attendance.PutGroup{Name: "X IPA 2", Kind: attendance.Class, AddMembers: []uint64{2}})
	clock(0, 6, 50)
	checkIn(2, attendance.In)
	clock(0, 7, 2)
	decide(attendance.Audit{Action: "bell.rang"})
	checkIn(4, attendance.In)
	clock(0, 7, 3)
	late(4, 4) // checked in at 06:59, delivered now: lowers first_seen_at
	clock(0, 7, 5)
	checkIn(3, attendance.In)
	clock(0, 14, 0)
	checkIn(2, attendance.Out)
	clock(1, 6, 55)
	checkIn(2, attendance.In)
	clock(1, 7, 10)
	checkIn(5, attendance.In)
	clock(1, 7, 20)
	late(3, 21) // checked in at 06:59
	monday, _ := attendance.DefaultParams().Zone.Day(exporttest.Monday)
	day := []attendance.Hours{attendance.NewHours(7*60, 14*60)}
	day[0].Tolerance = 0
	schedule := attendance.Schedule{Name: "Reguler", Versions: []attendance.Version{{Since: monday, Week: attendance.Week{day, day, day}}}}
	tuesday := attendance.Dates{First: monday + 1, Last: monday + 1}
	decide(attendance.PutFact{Content: schedule},
		attendance.PutFact{Content: attendance.Assignment{ScheduleID: 1, DayRange: monday.Onwards()}},
		attendance.PutFact{Content: attendance.Note{UserID: 4, Dates: tuesday, Code: attendance.Sick, State: attendance.Approved}})
	clock(2, 7, 0)
	decide(attendance.Audit{Action: "day.over"})
	return s
}

func queryRows(ctx context.Context, conn *sql.Conn, query string) (string, error) {
	rows, err := conn.QueryContext(ctx, query)
	if err != nil {
		return "", err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return "", err
	}
	var lines []string
	for rows.Next() {
		values, into := make([]sql.NullString, len(names)), make([]any, len(names))
		for i := range values {
			into[i] = &values[i]
		}
		if err := rows.Scan(into...); err != nil {
			return "", err
		}
		var line []string
		for _, v := range values {
			if !v.Valid {
				v.String = "NULL"
			}
			line = append(line, v.String)
		}
		lines = append(lines, strings.ReplaceAll(strings.Join(line, " "), "T00:00:00Z", ""))
	}
	return strings.Join(lines, "|"), rows.Err()
}
