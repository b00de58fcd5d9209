package lessons

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
)

const (
	benchClasses, benchSize = 42, 36
	benchWeeks              = 38
)

// BenchmarkYear reads a semester of 22 weeks in a school of 1 512 pupils, first without lessons, and then with the
// 32 000 of a year. The teacher has four on each day.
func BenchmarkYear(b *testing.B) {
	s := newSchool(b)
	classes := s.addClasses()
	semester := attendance.DayRange{Since: monday + (benchWeeks-22)*week, Until: monday + benchWeeks*week}
	var lessons []attendance.Body
	for day := monday; day < semester.Until; day++ {
		if day.Weekday() < 5 {
			lessons = append(lessons, s.passDay(day, classes, semester.Has(day))...)
		}
	}

	measure := func(name string, user uint64, f func(*access.Scope) (int, error)) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				n, err := schooltest.Read(s.School, user, f)
				s.Must(err)
				b.ReportMetric(float64(n), "items")
			}
		})
	}
	readRecap := func(scope *access.Scope) (int, error) {
		sheets, err := recap.Read(b.Context(), scope, recap.Selection{Days: semester, View: recap.Totals})
		return len(sheets), err
	}

	measure("recap without lessons", admin, readRecap)
	s.Do(lessons...)
	measure("recap with lessons", admin, readRecap)
	measure("semester of a teacher", teacher, func(scope *access.Scope) (int, error) {
		page, _, err := List{Days: semester, TeacherID: teacher}.Page(scope)
		return len(page), err
	})
	measure("semester of a pupil", admin, func(scope *access.Scope) (int, error) {
		all, err := OfPupil(scope, classes[0][0], semester)
		return len(all), err
	})
	measure("day of the school", admin, func(scope *access.Scope) (int, error) {
		page, _, err := List{Days: scope.Today().Only()}.Page(scope)
		return len(page), err
	})
	measure("draft", teacher, func(scope *access.Scope) (int, error) {
		d, err := NewDraft(scope, inGroup(club+1))
		if err != nil {
			return 0, err
		}
		return len(d.Rows), nil
	})
}

// addClasses returns the pupils of new classes, whose ids follow that of the club.
func (s *school) addClasses() (classes [][]uint64) {
	var pupils []uint64
	for i := range benchClasses * benchSize {
		pupils = append(pupils, s.AddUser(fmt.Sprint("Siswa ", i), attendance.Student))
	}
	for members := range slices.Chunk(pupils, benchSize) {
		s.AddGroup(fmt.Sprint("X-", len(classes)), attendance.Class, members)
		classes = append(classes, members)
	}
	return classes
}

// passDay returns the lessons of a day. One pupil of 30 is sick, one of 60 is absent, and one of 100 skips a lesson.
// Each lesson stores its absent marks. It enters the notes and check-ins only for a day that is read.
func (s *school) passDay(day attendance.Day, classes [][]uint64, isRead bool) (lessons []attendance.Body) {
	var notes []attendance.Body
	var come []uint64
	zone := attendance.DefaultParams().Zone
	for i, members := range classes {
		var present []uint64
		for _, id := range members {
			switch n := id + uint64(day); {
			case n%30 == 0:
				note := attendance.Note{UserID: id, Dates: attendance.Dates{First: day, Last: day}}
				note.Code, note.State = attendance.Sick, attendance.Approved
				notes = append(notes, attendance.PutFact{Content: note})
			case n%60 != 1:
				present = append(present, id)
			}
		}
		come = append(come, present...)

		for block := range 4 {
			l := attendance.Lesson{Title: "Matematika", Topic: "Persamaan linear dua peubah dan grafiknya"}
			from := attendance.Minute(7*60 + 15 + 90*block)
			l.Slot = attendance.Slot{
				GroupID: club + 1 + uint64(i), TeacherID: coach, Day: day, From: from, Until: from + 90,
			}
			if i == (int(day)+block)%8 {
				l.TeacherID = teacher
			}

			skips := func(id uint64) bool { return (id+uint64(day)+uint64(block))%100 == 0 }
			l.State, l.Present = attendance.LessonHeld, slices.DeleteFunc(slices.Clone(present), skips)
			l.Missing = attendance.Minus(members, l.Present)
			look := attendance.Look{Session: attendance.DatedSession{Day: day, Number: 1}, At: zone.At(day, from)}
			for _, id := range l.Missing {
				l.Observations.Added = append(l.Observations.Added, look.Observation(id, l.GroupID, attendance.Absent))
			}
			lessons = append(lessons, attendance.PutFact{Content: l})
		}
	}

	if isRead {
		s.At(day, "06:45")
		s.Do(notes...)
		s.CheckIn(attendance.In, come...)
		s.At(day, "14:30")
		s.CheckIn(attendance.Out, come...)
	}
	return lessons
}
