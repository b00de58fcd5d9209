package lessons

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestPageEndsAfterManyLessonsOfOthersAndLosesNone(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	pupils := map[uint64][]uint64{class7A: {budi}, class7B: {dewi}, club: {ani}}
	days := maxExamined/(len(pupils)*attendance.MaxLessons) + 3
	for day := monday; day < monday+attendance.Day(days); day++ {
		s.At(day, "15:00")
		var all []attendance.Body
		for group := range pupils {
			for i := range attendance.Minute(attendance.MaxLessons) {
				slot := attendance.Slot{GroupID: group, TeacherID: teacher, Day: day, From: 420 + i, Until: 421 + i}
				if i == 0 && group == club {
					slot.TeacherID = coach
				}
				l := attendance.Lesson{Slot: slot, Title: "IPA", State: attendance.LessonHeld, Present: pupils[group]}
				all = append(all, attendance.PutFact{Content: l})
			}
		}
		s.Do(all...)
	}

	l := List{Days: attendance.Always(), TeacherID: coach, Limit: 200}
	var sizes []int
	for len(sizes) == 0 || l.After != 0 {
		page, err := schooltest.Read(s.School, admin, func(scope *access.Scope) (page []Marked, err error) {
			page, l.After, err = l.Page(scope)
			return page, err
		})
		s.Must(err)
		sizes = append(sizes, len(page))
	}
	if len(sizes) != 2 || sizes[0]+sizes[1] != days {
		t.Errorf("the pages have %v lessons, want %d on two", sizes, days)
	}

	for _, withSubstitutes := range []bool{false, true} {
		l.Limit, l.WithSubstitutes = days, withSubstitutes
		if all, err := schooltest.Read(s.School, admin, l.All); err != nil || len(all) != days {
			t.Errorf("%+v: got %d lessons, want %d: %v", l, len(all), days, err)
		}
		l.Limit--
		if _, err := schooltest.Read(s.School, admin, l.All); !errors.Is(err, ErrTooMany) {
			t.Errorf("%+v: got %v, want ErrTooMany", l, err)
		}
	}
}

func TestListOfAGroupThatDoesNotExistIsEmpty(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.At(monday, "11:00")
	s.teach(maths(monday))
	for group, want := range map[uint64]int{class7A: 1, 1<<32 + class7A: 0} {
		all, err := schooltest.Read(s.School, admin, List{Days: monday.Only(), GroupID: group}.Unmarked)
		if err != nil || len(all) != want {
			t.Errorf("group %d has %d lessons, want %d: %v", group, len(all), want, err)
		}
	}
}
