package risk

import (
	"context"
	"fmt"
	"runtime/pprof"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// BenchmarkSemester lists the pupils at risk among 1 512 in 42 classes, after 110 school days with two check-ins each.
// It also reads their recap.
func BenchmarkSemester(b *testing.B) {
	s, pupils := newSchoolAfterSemester(b, 42)
	admin, query := s.admin, fmt.Sprintf("from=%s&to=%s", first, first+semesterDays-1)
	for _, name := range []string{"risk", "risk again"} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if name == "risk" {
					s.past = past.Index{}
				}
				if l := s.list(admin, query); l.Enrolled != len(pupils) || l.AtRisk == 0 {
					b.Fatalf("%d of %d pupils are at risk", l.AtRisk, l.Enrolled)
				}
			}
		})
	}
	b.Run("recap", func(b *testing.B) {
		b.ReportAllocs()
		days := attendance.DayRange{Since: first, Until: first + semesterDays}
		sel := recap.Selection{Days: days, View: recap.Totals}
		for b.Loop() {
			if _, err := s.Caller(admin).Read(b.Context(), cluster.Read{}, func(scope *access.Scope) error {
				_, err := recap.Read(b.Context(), scope, sel)
				return err
			}); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// BenchmarkTable writes the table of all 5 004 pupils as a workbook, with a cold and with a warm cache.
func BenchmarkTable(b *testing.B) {
	s, pupils := newSchoolAfterSemester(b, 139)
	query := fmt.Sprintf("from=%s&to=%s&all=true", first, first+semesterDays-1)
	for _, cache := range []string{"cold", "warm"} {
		b.Run(cache, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if cache == "cold" {
					s.past = past.Index{}
				}
				pprof.Do(b.Context(), pprof.Labels("cache", cache), func(ctx context.Context) {
					t, err := s.reader(s.admin).Table(ctx, s.query(query))
					if err != nil || len(t.Pupils) != len(pupils) {
						b.Fatalf("the table has %d of %d pupils: %v", len(t.Pupils), len(pupils), err)
					}
					if _, err := sheet.Encode(sheet.XLSX, t.Sheet(keys{})); err != nil {
						b.Fatal(err)
					}
				})
			}
		})
	}
}

// keys is a language whose texts are their keys.
type keys struct{}

func (keys) Text(key string, _ ...any) string { return key }
func (keys) Letter(code string) string        { return code }
func (keys) Month(t time.Time) string         { return t.Format(attendance.MonthLayout) }
func (keys) Date(t time.Time) string          { return t.Format(time.DateOnly) }
func (keys) Decimal(n float64) string         { return fmt.Sprint(n) }

const semesterDays = 22 * 7

// newSchoolAfterSemester returns a school with its pupils, after 110 school days with two check-ins each.
func newSchoolAfterSemester(b *testing.B, classes int) (s *school, pupils []uint64) {
	const classSize = 36
	s = newSchool(b, facts.UsualWeek())
	for class := range classes {
		for range classSize {
			pupils = append(pupils, s.AddUser(fmt.Sprint("Siswa ", len(pupils)), attendance.Student))
		}
		group := s.addClass(fmt.Sprint("X-", class), pupils[class*classSize:]...)
		s.Put(attendance.Assignment{ScheduleID: 1, GroupID: group, DayRange: first.Onwards()})
	}
	for day := first; day < first+semesterDays; day++ {
		if day.Weekday() < 5 {
			s.attend(day, pupils)
		}
	}
	return s, pupils
}

// attend passes a day on which one pupil of 30 is sick. One of 10 is absent once in 25 days.
func (s *school) attend(day attendance.Day, pupils []uint64) {
	var morning, evening []attendance.Body
	for _, id := range pupils {
		switch n := id + uint64(day); {
		case n%30 == 0:
			morning = append(morning, attendance.PutFact{Content: attendance.Note{
				UserID: id, Dates: attendance.Dates{First: day, Last: day},
				Code: attendance.Sick, State: attendance.Approved,
			}})
		case id%10 != 0 || n%25 != 1:
			morning = append(morning, attendance.CheckIn{UserID: id, Kind: attendance.In})
			evening = append(evening, attendance.CheckIn{UserID: id, Kind: attendance.Out})
		}
	}
	s.at(day, 6*60+45)
	s.Do(morning...)
	s.at(day, 15*60+30)
	s.Do(evening...)
}
