package facts_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
)

// lateSchool starts on Monday, 23 November 2026. Its semester has had 103 weekdays before, three of them holidays.
type lateSchool struct {
	*schooltest.School
	ani, budi, teacher, colleague, admin uint64

	form facts.EarlierForm // of the class of Ani and Budi
	keys int
}

const (
	earlierSchoolDays = 100
	eve               = schooltest.Monday - 1
)

func newLateSchool(t *testing.T) *lateSchool {
	s := &lateSchool{School: schooltest.New(t)}
	day := []attendance.Hours{attendance.NewHours(7*60, 14*60)}
	s.AddSchedule(0, attendance.Week{day, day, day, day, day})
	s.ani, s.budi = s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)
	s.teacher, s.colleague = s.AddUser("Wali", attendance.Teacher), s.AddUser("Rekan", attendance.Teacher)
	s.admin = s.AddUser("Admin", attendance.Admin)
	s.form.GroupID = s.AddGroup("7A", attendance.Class, []uint64{s.ani, s.budi}, s.teacher)
	s.form.Semester = recap.Semester(eve)
	s.AddGroup("7B", attendance.Class, nil, s.colleague)
	first := s.form.Semester.Since
	s.Put(attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: first, Last: first + 2}})
	return s
}

func (s *lateSchool) key() string {
	s.keys++
	return fmt.Sprint("key", s.keys)
}

func (s *lateSchool) save(by uint64, entries ...facts.EarlierEntry) error {
	return s.form.Save(s.T.Context(), s.Caller(by), s.key(), entries)
}

func (s *lateSchool) put(by, id, pupil uint64, last attendance.Day, sick int32) error {
	_, err := facts.Replace(s.T.Context(), s.Caller(by), s.key(), id, attendance.EarlierTotals{
		UserID: pupil, Dates: attendance.Dates{First: recap.Semester(last).Since, Last: last},
		Missed: attendance.Missed{Sick: sick},
	})
	return err
}

// wantRows checks the name, the last day and the stored numbers of each row of the form.
func (s *lateSchool) wantRows(want ...string) {
	s.T.Helper()
	rows, err := schooltest.Read(s.School, s.admin, s.form.Rows)
	s.Must(err)
	var got []string
	for _, row := range rows {
		text := fmt.Sprint(row.Name, " ", row.Totals.Last)
		if row.IsStored() {
			text += fmt.Sprint(" ", row.Totals.Missed)
		}
		got = append(got, text)
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("the form has %q, want %q", got, want)
	}
}

// typed returns an entry of the first form of a class, which confirms every row.
func typed(pupil uint64, days ...string) facts.EarlierEntry {
	e := facts.EarlierEntry{UserID: pupil, Last: eve, IsConfirmed: true}
	copy(e.Typed[:], days)
	return e
}

func wrongFields(err error) (names []string) {
	if err == nil {
		return nil
	}
	for _, field := range problem.Of(err).Fields {
		names = append(names, field.Name)
	}
	return names
}

func TestFormStoresEmptyRowsAndRepeatsNothing(t *testing.T) {
	s := newLateSchool(t)
	s.wantRows("Ani 2026-11-22", "Budi 2026-11-22")
	entries := []facts.EarlierEntry{typed(s.ani, "2", "-", "01"), typed(s.budi)}
	s.Must(s.save(s.teacher, entries...))
	s.wantRows("Ani 2026-11-22 {2 0 1}", "Budi 2026-11-22 {0 0 0}")

	before := s.Meta().Seq
	s.Must(s.save(s.teacher, entries...))
	if s.Meta().Seq != before {
		t.Error("the same form was stored again")
	}

	s.Must(s.form.Delete(t.Context(), s.Caller(s.teacher), s.key()))
	s.wantRows("Ani 2026-11-22", "Budi 2026-11-22")
}

func TestFormWithImpossibleTotalsStoresNothing(t *testing.T) {
	s := newLateSchool(t)
	for _, days := range [][]string{{"101"}, {"50", "50", "1"}, {"-1"}, {"1,5"}, {"", "x"}, {"99999999999"}} {
		err := s.save(s.teacher, typed(s.ani, "1"), typed(s.budi, days...))
		if got := wrongFields(err); !slices.Equal(got, []string{facts.EarlierField(s.budi)}) {
			t.Errorf("%q: got %v, want an error about Budi", days, err)
		}
	}
	s.wantRows("Ani 2026-11-22", "Budi 2026-11-22")
	s.Must(s.save(s.teacher, typed(s.budi, fmt.Sprint(earlierSchoolDays))))
}

func TestOldTabKeepsWhatAColleagueHasEntered(t *testing.T) {
	s := newLateSchool(t)
	s.Must(s.save(s.admin, typed(s.ani, "4"), typed(s.budi)))
	s.Must(s.save(s.teacher, typed(s.ani), typed(s.budi, "", "3")))
	s.wantRows("Ani 2026-11-22 {4 0 0}", "Budi 2026-11-22 {0 3 0}")

	cleared := typed(s.ani)
	cleared.Shown = facts.TypedDays{"4"}
	s.Must(s.save(s.teacher, cleared))
	s.wantRows("Ani 2026-11-22 {0 0 0}", "Budi 2026-11-22 {0 3 0}")
}

func TestInterruptedFirstFormCanBeSentAgain(t *testing.T) {
	s := newLateSchool(t)
	entries := []facts.EarlierEntry{typed(s.ani, "2"), typed(s.budi)}
	s.Must(s.save(s.teacher, entries[0]))
	s.Must(s.save(s.teacher, entries...))
	s.wantRows("Ani 2026-11-22 {2 0 0}", "Budi 2026-11-22 {0 0 0}")
}

func TestUntouchedRowWithoutTotalsStaysOpen(t *testing.T) {
	s := newLateSchool(t)
	s.Must(s.save(s.teacher, typed(s.ani, "2"), facts.EarlierEntry{UserID: s.budi, Last: eve}))
	s.wantRows("Ani 2026-11-22 {2 0 0}", "Budi 2026-11-22")
}

func TestUntouchedTotalsKeepTheirLastDayUntilConfirmed(t *testing.T) {
	s := newLateSchool(t)
	s.Must(s.put(s.teacher, 0, s.ani, eve-7, 4))
	four := facts.TypedDays{"4"}
	for _, step := range []struct {
		name  string
		entry facts.EarlierEntry
		want  attendance.Day
	}{
		{"untouched", facts.EarlierEntry{UserID: s.ani, Last: eve, Typed: four, Shown: four}, eve - 7},
		{"confirmed in a tab without the totals", typed(s.ani), eve - 7},
		{"confirmed", facts.EarlierEntry{UserID: s.ani, Last: eve, Typed: four, Shown: four, IsConfirmed: true}, eve},
	} {
		s.Must(s.save(s.teacher, step.entry, typed(s.budi, "1")))
		rows, err := schooltest.Read(s.School, s.admin, s.form.Rows)
		s.Must(err)
		if ani := rows[0]; ani.StoredLast() != step.want || ani.Totals.Sick != 4 {
			t.Errorf("%s: %v until %v, want 4 until %v", step.name, ani.Totals.Sick, ani.StoredLast(), step.want)
		}
	}
}

func TestPupilWhoWasOnlyInAClubNeedsTotalsForThoseDays(t *testing.T) {
	s := newLateSchool(t)
	scouts := []uint64{s.AddUser("Citra", attendance.Student)}
	s.AddGroup("Pramuka", attendance.Department, scouts)
	s.Do(attendance.Join{GroupID: s.form.GroupID, Users: scouts, DayRange: schooltest.Thursday.Onwards()})
	s.At(schooltest.Friday, "09:00")
	s.Must(s.put(s.teacher, 0, scouts[0], schooltest.Wednesday, 1))
	s.wantRows("Ani 2026-11-22", "Budi 2026-11-22", "Citra 2026-11-25 {1 0 0}")
}

func TestFormFollowsTheFirstCountedDay(t *testing.T) {
	s := newLateSchool(t)
	s.Must(s.save(s.teacher, typed(s.ani, "4")))
	params := attendance.DefaultParams()
	params.CountsFrom = schooltest.Friday
	s.Do(attendance.SetParams{Params: params})

	s.At(schooltest.Tuesday, "09:00")
	s.wantRows("Ani 2026-11-23 {4 0 0}", "Budi 2026-11-23")
	if err := s.put(s.admin, 0, s.budi, s.Today(), 1); !slices.Equal(wrongFields(err), []string{"last"}) {
		t.Errorf("totals that include today: got %v, want an error about last", err)
	}
	s.At(schooltest.Friday, "09:00")
	s.wantRows("Ani 2026-11-26 {4 0 0}", "Budi 2026-11-26")

	params.CountsFrom = schooltest.Monday
	s.Do(attendance.SetParams{Params: params})
	stale := typed(s.budi, "1")
	stale.Last = schooltest.Thursday
	if err := s.save(s.teacher, stale); !problem.IsCode(err, "fact_changed") {
		t.Errorf("a form about days that now count: got %v", err)
	}
	s.wantRows("Ani 2026-11-22 {4 0 0}", "Budi 2026-11-22")
}

func TestEarlierTotalsAreOnlyForAPupilsUncountedDays(t *testing.T) {
	s := newLateSchool(t)
	s.At(schooltest.Friday, "09:00")
	for name, tt := range map[string]struct {
		err   error
		field string
	}{
		"a counted day":     {s.put(s.admin, 0, s.ani, schooltest.Monday, 1), "last"},
		"the next semester": {s.put(s.admin, 0, s.ani, s.form.Semester.Until, 0), "last"},
		"too many days":     {s.put(s.admin, 0, s.ani, eve, earlierSchoolDays+1), "totals"},
		"a teacher":         {s.put(s.admin, 0, s.teacher, eve, 1), "user_id"},
	} {
		if got := wrongFields(tt.err); !slices.Equal(got, []string{tt.field}) {
			t.Errorf("%s: got %v, want an error about %s", name, tt.err, tt.field)
		}
	}

	s.Must(s.put(s.admin, 0, s.ani, eve, 1))
	if err := s.put(s.admin, 0, s.ani, eve-7, 1); !problem.IsCode(err, "too_many") {
		t.Errorf("second totals in a semester: got %v", err)
	}
}

func TestPermissionForEarlierTotalsFollowsThePupil(t *testing.T) {
	s := newLateSchool(t)
	s.Put(attendance.Duty{
		UserID: s.colleague, Post: attendance.FrontDeskDuty, Dates: attendance.Dates{First: eve, Last: eve + 30},
	})
	wantForbidden := func(what string, err error) {
		t.Helper()
		if !problem.IsCode(err, problem.CodeForbidden) {
			t.Errorf("%s: got %v, want forbidden", what, err)
		}
	}
	wantForbidden("the form of another class", s.save(s.colleague, typed(s.ani, "1")))
	wantForbidden("the front desk", s.put(s.colleague, 0, s.ani, eve, 1))
	wantForbidden("the pupil", s.put(s.ani, 0, s.ani, eve, 1))

	// The covered days include days in 7A, which the teacher of 7B may not otherwise see.
	s.Must(s.put(s.teacher, 0, s.ani, eve, 1))
	s.Do(attendance.Join{GroupID: 1, Users: []uint64{s.ani}, DayRange: s.form.Semester.Since.Onwards()})
	s.At(schooltest.Wednesday, "06:00")
	s.Do(attendance.PutGroup{GroupID: 1, RemoveMembers: []uint64{s.ani}})
	s.Do(attendance.PutGroup{GroupID: 2, AddMembers: []uint64{s.ani}})
	s.At(schooltest.Thursday, "09:00")

	wantForbidden("the former teacher", s.put(s.teacher, 1, s.ani, eve, 2))
	s.Must(s.put(s.colleague, 1, s.ani, eve, 3))
	f, err := schooltest.Read(s.School, s.colleague, func(tx *access.Scope) (attendance.Fact, error) {
		return facts.Find(tx, facts.Ref{Kind: attendance.EarlierTotalsFact, ID: 1})
	})
	s.Must(err)
	if x, _ := f.Content.(attendance.EarlierTotals); x.Sick != 3 {
		t.Errorf("the new teacher reads %+v", f.Content)
	}
}
