package risk

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// BenchmarkSemester lists the pupils at risk among 1 512 in 42 classes, after 110 school days with two check-ins each.
// It also reads their recap.
func BenchmarkSemester(b *testing.B) {
	const classes, classSize, days = 42, 36, 22 * 7
	s := newSchool(b, facts.UsualWeek())
	var pupils []uint64
	for class := range classes {
		for range classSize {
			pupils = append(pupils, s.AddUser(fmt.Sprint("Siswa ", len(pupils)), attendance.Student))
		}
		group := s.addClass(fmt.Sprint("X-", class), pupils[class*classSize:]...)
		s.Put(attendance.Assignment{ScheduleID: 1, GroupID: group, DayRange: first.Onwards()})
	}
	for day := first; day < first+days; day++ {
		if day.Weekday() < 5 {
			s.attend(day, pupils)
		}
	}

	admin, query := s.admin, fmt.Sprintf("from=%s&to=%s", first, first+days-1)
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
		sel := recap.Selection{Days: attendance.DayRange{Since: first, Until: first + days}, View: recap.Totals}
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
