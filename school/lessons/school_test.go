package lessons

import (
	"crypto/rand"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
)

const monday = schooltest.Monday

// The users of a school.
const (
	admin uint64 = iota + 1
	homeroom
	teacher // of no group
	coach   // the head of the club
	ani     // a pupil of 7A, and in the club
	budi    // a pupil of 7A
	citra   // a pupil of 7A
	dewi    // a pupil of 7B
)

// The groups of a school.
const (
	class7A uint64 = iota + 1
	class7B
	club
)

type school struct{ *schooltest.School }

// newSchool returns a school on its first day at 06:00. From Monday to Friday, it has school from 07:00 to 14:15, and
// eight periods of 45 minutes from 07:15 on. Special hours have periods of 30 minutes.
func newSchool(t testing.TB) *school {
	t.Helper()
	s := &school{schooltest.New(t)}
	s.AddUser("Admin", attendance.Admin)
	for _, name := range []string{"Wali", "Guru", "Pembina"} {
		s.AddUser(name, attendance.Teacher)
	}
	for _, name := range []string{"Ani", "Budi", "Citra", "Dewi"} {
		s.AddUser(name, attendance.Student)
	}

	s.AddGroup("7A", attendance.Class, []uint64{ani, budi, citra}, homeroom)
	s.AddGroup("7B", attendance.Class, []uint64{dewi})
	s.AddGroup("Pramuka", attendance.Department, []uint64{ani}, coach)

	var week attendance.Week
	bells := Bells{Special: periodsOf(30)}
	for day := range 5 {
		week[day], bells.Week[day] = []attendance.Hours{attendance.NewHours(7*60, 14*60+15)}, periodsOf(45)
	}
	s.AddSchedule(0, week)
	put, err := storedBells.Put(bells)
	s.Must(err)
	s.Do(put)
	return s
}

func periodsOf(length attendance.Minute) (all Periods) {
	for i := range attendance.Minute(8) {
		from := 7*60 + 15 + i*length
		all = append(all, Period{uint8(i + 1), from, from + length})
	}
	return all
}

func (s *school) save(user uint64, e Entry) (Saved, error) {
	s.T.Helper()
	key, err := access.NewKey(rand.Reader)
	s.Must(err)
	return Save(s.T.Context(), s.Caller(user), key, e)
}

// teach saves a lesson of the teacher.
func (s *school) teach(e Entry) Saved {
	s.T.Helper()
	saved, err := s.save(teacher, e)
	s.Must(err)
	return saved
}

// maths returns the form of a lesson in 7A from 08:45 to 10:15, in which all are present.
func maths(day attendance.Day) Entry {
	return Entry{
		GroupID: class7A, Date: day.String(), First: "3", Last: "4", Subject: "Matematika",
		Answers: map[uint64]Answer{ani: Present, budi: Present, citra: Present},
	}
}
