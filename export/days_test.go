package export

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/store"
)

// monday is the day of exporttest.Monday.
const monday attendance.Day = 20_780

func everyDay(since attendance.Day, sessions ...attendance.Hours) attendance.Schedule {
	week := attendance.Week(slices.Repeat([][]attendance.Hours{sessions}, 7))
	return attendance.Schedule{Name: "A", Versions: []attendance.Version{{Since: since, Week: week}}}
}

// newClass returns a runner for three pupils who have school on each day.
func newClass(t *testing.T) *testRunner { return newClassOf(t, 1, 2, 3) }

// newFullClass returns a runner whose class has five pupils, so that its gate works from three check-ins on.
func newFullClass(t *testing.T) *testRunner { return newClassOf(t, 1, 2, 3, 4, 5) }

func newClassOf(t *testing.T, pupils ...uint64) *testRunner {
	r := newTestRunner(t, newSchool(t, 0))
	pupil := attendance.PutUser{Name: "Siswa", Role: attendance.Student, Active: new(true)}
	r.do(slices.Repeat([]attendance.Body{pupil}, len(pupils))...)
	r.do(attendance.PutGroup{Name: "X", Kind: attendance.Class, AddMembers: pupils},
		attendance.PutGroup{Name: "Y", Kind: attendance.Class}, attendance.PutFact{Content: everyDay(monday, attendance.NewHours(7*60, 14*60))},
		attendance.PutFact{Content: attendance.Assignment{ScheduleID: 1, DayRange: monday.Onwards()}})
	return r
}

func (r *testRunner) do(bodies ...attendance.Body) {
	r.t.Helper()
	_, err := r.school.Do(bodies...)
	must(r.t, err)
}

func (r *testRunner) read(f func(*store.ReadTx) error) {
	r.t.Helper()
	_, err := r.school.Read(context.Background(), cluster.Read{}, f)
	must(r.t, err)
}

// codes exports until a step has nothing to do, and returns the rows of attendance_days.
func (r *testRunner) codes(columns string) (rows []string) {
	r.t.Helper()
	var before daysCursor
	for range 100 {
		r.stepUntil(report.Running, "")
		if *r.days == before {
			break
		}
		before = *r.days
	}
	r.sql(func(db *sql.DB) {
		query := `SELECT concat_ws(' ', ` + columns + `) FROM attendance_days ORDER BY date, user_id, session`
		for row, err := range queryRows(context.Background(), db, func(s *string) []any { return []any{s} }, query) {
			must(r.t, err)
			rows = append(rows, row)
		}
	})
	return rows
}

func TestLaterFactRewritesOnlyItsRowsOfFinishedDays(t *testing.T) {
	r := newClass(t)
	want := func(rows ...string) {
		t.Helper()
		if got := r.codes("date, user_id, code, late_minutes, as_of_seq"); !slices.Equal(got, rows) {
			t.Errorf("rows %q, want %q", got, rows)
		}
	}
	r.school.Advance(85 * time.Minute)
	r.do(attendance.CheckIn{UserID: 1, Kind: attendance.In})
	want()
	r.school.Advance(17 * time.Hour)
	r.do(attendance.BeginDay{})
	want("2026-11-23 1 late 25 8", "2026-11-23 2 unknown 0 8", "2026-11-23 3 unknown 0 8")
	dates := attendance.Dates{First: monday, Last: monday + 1}
	r.do(attendance.PutFact{Content: attendance.Note{UserID: 2, Dates: dates, Code: attendance.Sick, State: attendance.Approved}})
	want("2026-11-23 1 late 25 8", "2026-11-23 2 sick 0 9", "2026-11-23 3 unknown 0 8")

	r.exec(`UPDATE attendance_days SET code = 'present' WHERE user_id = 3`)
	_, err := r.reset(t.Context(), report.ResetEmpty)
	must(t, err)
	r.checkedAt = time.Time{}
	want("2026-11-23 1 late 25 8", "2026-11-23 2 sick 0 9", "2026-11-23 3 unknown 0 9")
	r.do(attendance.PutFact{Content: attendance.SpecialDay{Name: "Libur", Dates: dates}})
	want()
}

func TestCheckOutAfterMidnightRewritesAFinishedDay(t *testing.T) {
	r := newClass(t)
	sessions := []attendance.Hours{attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 22*60)}
	dates := attendance.Dates{First: monday, Last: monday}
	r.do(attendance.PutFact{Content: attendance.SpecialDay{Name: "A", Dates: dates, Sessions: sessions}},
		attendance.CheckIn{UserID: 1, Kind: attendance.In})
	r.school.Advance(18*time.Hour + 30*time.Minute)
	for _, c := range []struct {
		attendance.Body
		want string
	}{
		{attendance.BeginDay{}, "1 2 unknown"},
		{attendance.CheckIn{UserID: 1, Kind: attendance.Out}, "1 2 present"},
	} {
		r.do(c.Body)
		if got := r.codes("user_id, session, code"); !slices.Contains(got, c.want) {
			t.Errorf("after %T: %q, want %q", c.Body, got, c.want)
		}
	}
}

func TestRowsFromOtherRulesAreRecomputed(t *testing.T) {
	r := newClass(t)
	r.do(attendance.CheckIn{UserID: 1, Kind: attendance.In})
	r.school.Advance(24 * time.Hour)
	r.do(attendance.BeginDay{})
	want := r.codes("user_id, code")

	r.close()
	r.exec(`UPDATE attendance_days SET code = 'absent'`)
	r.exec(`UPDATE hadir_days SET dropped = 0`) // as 0.2.0 writes it
	if got := r.codes("user_id, code"); !slices.Equal(got, want) || got[0] != "1 present" {
		t.Errorf("rows %q, want %q", got, want)
	}
}

// anyChange returns a command that may change past attendance codes.
func anyChange(t *rapid.T, r *testRunner) attendance.Body {
	now := r.school.Now()
	today, _ := attendance.DefaultParams().Zone.Day(now)
	user, group := rapid.Uint64Range(1, 5).Draw(t, "user"), rapid.Uint64Range(1, 2).Draw(t, "group")
	day := attendance.Day(rapid.Int32Range(int32(monday-2), int32(today+1)).Draw(t, "day"))
	age := attendance.Millis(rapid.Int64Range(0, 60).Draw(t, "hours")) * 3_600_000
	sessions := rapid.SampledFrom([][]attendance.Hours{
		nil, {attendance.NewHours(30, 5*60)}, {attendance.NewHours(18*60, 31*60)},
		{attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 17*60)},
	}).Draw(t, "sessions")
	dates := attendance.Dates{First: day, Last: day}
	fact := attendance.PutFact{Content: rapid.SampledFrom([]attendance.Content{
		attendance.Note{UserID: user, Dates: dates, Code: attendance.Sick, State: attendance.Approved},
		attendance.Correction{UserID: user, Day: day, Session: 1, Code: attendance.OnDuty, Reason: "x"},
		attendance.SpecialDay{Name: "A", Dates: dates, Sessions: sessions}, everyDay(day, sessions...),
		attendance.Assignment{ScheduleID: group, UserID: user, DayRange: day.Only()},
		attendance.SpecialDay{Name: "B", Dates: dates, Sessions: sessions, Groups: []uint64{group}},
	}).Draw(t, "fact")}
	update, review := fact, uint64(1)
	var seq uint64
	r.read(func(tx *store.ReadTx) error {
		old, _ := tx.Fact(fact.Kind(), 1) // without one, the command is refused
		update.ID, update.Seq = 1, old.Seq
		if old.Content != nil && old.Subject() != fact.Subject() && old.Kind() != attendance.AssignmentFact {
			update.Content = old.Content
		}
		review, seq = append(tx.Open(0, 1), review)[0], tx.Meta().Seq
		return nil
	})
	params := attendance.DefaultParams()
	params.Zone.Changes[0].OffsetS += int32(group) * 3600
	params.CountsFrom = rapid.SampledFrom([]attendance.Day{0, day, attendance.Undecided}).Draw(t, "counts from")
	return rapid.SampledFrom([]attendance.Body{
		attendance.CheckIn{UserID: user, Kind: attendance.Out, Recorded: true, Age: age},
		attendance.PutGroup{GroupID: group, AddMembers: []uint64{user}},
		fact, update, attendance.DeleteFact{Kind: fact.Kind(), ID: 1, Seq: update.Seq}, attendance.CheckIn{UserID: user, Kind: attendance.Kind(group)},
		attendance.CheckIn{UserID: user, Kind: attendance.In, Recorded: true, Age: age},
		attendance.CheckIn{UserID: user, Kind: attendance.In, Offline: true, ClientTime: now - age}, attendance.Resolve{Seq: review, Accept: group == 1},
		attendance.Join{
			GroupID: group, Users: []uint64{user},
			DayRange: attendance.DayRange{Since: day, Until: day + attendance.Day(user-1)},
		},
		attendance.Promote{From: group, On: day}, attendance.UndoPromotion{From: group}, attendance.DeleteGroup{GroupID: group},
		attendance.PutGroup{GroupID: group, RemoveMembers: []uint64{user}}, attendance.PutUser{UserID: user, Active: new(group == 1)},
		attendance.SetParams{Params: params}, attendance.SetClock{Clock: now - age},
		attendance.PutFact{Content: attendance.RollCall{GroupID: 1, Day: day, Session: 1}},
		observe(user, day, []attendance.Code{attendance.Present, attendance.Absent}[group-1], seq),
		attendance.PutUser{UserID: user, Role: []attendance.Role{attendance.Student, attendance.Teacher}[group-1]},
	}).Draw(t, "command")
}

// observe returns a roll call of class X that marks one pupil present or absent. seq identifies the newest event.
func observe(user uint64, day attendance.Day, saw attendance.Code, seq uint64) attendance.Body {
	at := attendance.DefaultParams().Zone.At(day, 8*60)
	look := attendance.Look{Session: attendance.DatedSession{Day: day, Number: 1}, At: at}
	roll := attendance.PutRoll{Seq: seq, Call: attendance.RollCall{GroupID: 1, Day: day, Session: 1, IsObserved: true}}
	roll.Reason, roll.Observations.Added = "x", []attendance.Observation{look.Observation(user, 1, saw)}
	return roll
}

func TestAttendanceCodesInSQLMatchTheState(t *testing.T) {
	for seed := range 25 {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r := newFullClass(t)
			changes := rapid.Custom(func(t *rapid.T) attendance.Body { return anyChange(t, r) })
			for i := range 25 {
				r.school.Advance(time.Duration((seed+i*i)%14) * time.Hour)
				change := changes.Example(seed*100 + i)
				r.do(change)
				if i%5 == 4 {
					r.close() // another leader continues with the stored cursor
				}
				got := r.codes("date, user_id, session, code, late_minutes")
				if diff := cmp.Diff(r.evaluated(), got); diff != "" {
					t.Fatalf("after change %d, %T %+[2]v:\n%s", i, change, diff)
				}
			}
		})
	}
}

// evaluated returns the attendance codes of all finished days, as the API reads them.
func (r *testRunner) evaluated() (rows []string) {
	r.read(func(tx *store.ReadTx) error {
		cal, err := readCalendar(tx)
		must(r.t, err)
		for day := monday - 9; day <= cal.lastFinished(tx.Meta().Clock); day++ {
			register, err := tx.Register(day.Only())
			must(r.t, err)
			for user := uint64(1); user < tx.Meta().NextUser; user++ {
				u, facts, err := register.Read(user)
				must(r.t, err)
				result, err := tx.Turnouts(day.Only(), attendance.MaxMillis).Evaluate(u, facts, day)
				must(r.t, err)
				for i, m := range result.Marks {
					if m.Code != attendance.NoSchool {
						rows = append(rows, fmt.Sprintf("%s %d %d %s %d", day, user, i+1, m.Code, m.Late))
					}
				}
			}
		}
		return nil
	})
	return rows
}

func TestDeletedSchoolYearLeavesNoAttendanceCodes(t *testing.T) {
	r := newClass(t)
	params := attendance.DefaultParams()
	params.KeepYears, params.ExportMargin = 1, 0
	r.do(attendance.SetParams{Params: params}, attendance.CheckIn{UserID: 1, Kind: attendance.In})
	r.school.Advance(600 * 24 * time.Hour)
	r.do(attendance.Audit{Action: "later"}, attendance.Prune{})
	if first := r.codes("date")[0]; first != monday.String() {
		t.Fatalf("first day %s before the deletion", first)
	}
	r.school.Advance(10 * 24 * time.Hour)
	r.do(slices.Repeat([]attendance.Body{attendance.Prune{}}, 5)...)
	if first := r.codes("date")[0]; first != "2027-07-01" {
		t.Errorf("first day %s after the deletion", first)
	}
}

func TestOneEventSettlesTheUnknownCodesOfItsPupilOrOfTheClass(t *testing.T) {
	put := func(c attendance.Content) attendance.Body { return attendance.PutFact{Content: c} }
	dates := attendance.Dates{First: monday, Last: monday}
	const later attendance.Millis = 5 * 24 * 3_600_000
	month := monday.Month()
	signed := attendance.Line{UserID: 4, Days: slices.Repeat([]attendance.DayCodes{{attendance.Absent}}, month.Len())}
	closing := attendance.Closing{
		GroupID: 1, Month: month.Since, Revision: 1, Name: "X", Lines: []attendance.Line{signed},
	}
	for name, c := range map[string]struct {
		change attendance.Body
		want   string // 1 for each pupil with an unknown code
	}{
		"no change": {attendance.Audit{Action: "noise"}, "00111"},
		"roll call": {put(attendance.RollCall{GroupID: 1, Day: monday, Session: 1}), "00000"},
		"closing":   {put(closing), "00101"},
		"note": {
			put(attendance.Note{UserID: 5, Dates: dates, Code: attendance.Sick, State: attendance.Approved}), "00110",
		},
		"correction": {
			put(attendance.Correction{UserID: 3, Day: monday, Session: 1, Code: attendance.Present, Reason: "x"}),
			"00011",
		},
		"new role": {attendance.PutUser{UserID: 1, Role: attendance.Teacher}, "00111"},
		"punctual check-in": {
			attendance.CheckIn{UserID: 3, Kind: attendance.In, Recorded: true, Age: later}, "00000",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newFullClass(t)
			unknown := func() string { return strings.Join(r.codes("code = 'unknown'")[:5], "") }
			r.do(attendance.CheckIn{UserID: 1, Kind: attendance.In}, attendance.CheckIn{UserID: 2, Kind: attendance.In})
			r.school.Advance(later.Duration())
			r.do(attendance.BeginDay{})
			if got := unknown(); got != "00111" {
				t.Fatalf("Monday's unknown codes are %s at first", got)
			}

			r.do(c.change)
			if got := unknown(); got != c.want {
				t.Errorf("Monday's unknown codes are %s, want %s", got, c.want)
			}
		})
	}
}

// storeAsFlag puts attendance_days into the form of releases 0.4.0 to 0.8.0.
func (r *testRunner) storeAsFlag() {
	r.close()
	r.exec(`ALTER TABLE attendance_days ADD COLUMN not_taken TINYINT NOT NULL DEFAULT 0`)
	r.exec(`UPDATE attendance_days SET code = 'absent', not_taken = 1 WHERE code = 'unknown'`)
}

// newUnknownMonday returns a runner that has exported a Monday on which pupil 1 is absent and the others are unknown.
func newUnknownMonday(t *testing.T) (_ *testRunner, codes []string) {
	r := newClass(t)
	r.school.Advance(24 * time.Hour)
	absent := attendance.Correction{UserID: 1, Day: monday, Session: 1, Code: attendance.Absent, Reason: "x"}
	r.do(attendance.BeginDay{}, attendance.PutFact{Content: absent})

	codes = []string{"absent", "unknown", "unknown"}
	if got := r.codes("code"); !slices.Equal(got, codes) {
		t.Fatalf("codes = %q, want %q", got, codes)
	}
	return r, codes
}

func TestFlagOfAnOlderReleaseBecomesTheCodeUnknown(t *testing.T) {
	r, want := newUnknownMonday(t)
	r.storeAsFlag()
	r.exec(`CREATE VIEW absences AS SELECT SUM(code = 'absent') - SUM(not_taken) AS n FROM attendance_days`)
	if got := r.codes("code"); !slices.Equal(got, want) {
		t.Errorf("codes = %q, want %q", got, want)
	}

	r.sql(func(db *sql.DB) {
		var n int
		err := db.QueryRow(`SELECT n FROM absences`).Scan(&n)
		if err == nil || !strings.Contains(err.Error(), "not_taken") {
			t.Errorf("a view that subtracts the flag returns %d and the error %v", n, err)
		}
		// Release 0.8.0 refuses any later version, also after a rollback.
		if version, err := schemaVersion(t.Context(), r.dialect, db); version != 10 || err != nil {
			t.Errorf("schema version = %d, %v", version, err)
		}
	})
}

func TestIndexOnTheOldFlagStopsTheExportUntilItIsDropped(t *testing.T) {
	r, want := newUnknownMonday(t)
	r.storeAsFlag()
	r.exec(`CREATE INDEX by_flag ON attendance_days (not_taken)`)
	if status := r.stepUntil(report.Stopped, report.Drift); !strings.Contains(status.LastError.Detail, "by_flag") {
		t.Errorf("the detail %q does not name the index", status.LastError.Detail)
	}

	r.exec(`DROP INDEX by_flag`)
	if got := r.codes("code"); !slices.Equal(got, want) {
		t.Errorf("codes = %q, want %q", got, want)
	}
}

func TestCodesOfEarlierRulesAreRecomputed(t *testing.T) {
	r, want := newUnknownMonday(t)
	r.close()
	r.exec(`UPDATE attendance_days SET code = 'absent'`) // Releases up to 0.3.0 have no flag.
	r.exec(`UPDATE hadir_days SET dropped = ?`, int64(rulesVersion-1)<<56)
	if got := r.codes("code"); !slices.Equal(got, want) {
		t.Errorf("codes = %q, want %q", got, want)
	}
}
