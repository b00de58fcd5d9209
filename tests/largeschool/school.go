package largeschool

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// ClassSize is the number of pupils in every class but the last.
const ClassSize = 36

// Plan describes a school.
type Plan struct {
	Pupils int
	Staff  int    // at least one teacher for each class, and one for each of the staffRoles
	Days   int    // of history
	Level  uint32 // command level of the history
	// Now is the end of the history. Its location is the school's time zone. School starts at 08:00 on that day.
	Now time.Time
	// ClosesMonths adds a closing of each class and month. The closings contain no attendance codes.
	ClosesMonths bool
	// HasCards gives every pupil a card and a guardian's link. Without it only the first pupil has a link, so the
	// administrator can make them all.
	HasCards bool
}

// AtSemesterEnd returns the plan of a school on the last school day of a semester, with 8 staff for 100 pupils. A
// school of up to 5,000 pupils has the history of the whole semester, and a larger school has two months. The newest
// release can restore its backup.
func AtSemesterEnd(pupils int) (Plan, error) {
	jakarta, err := time.LoadLocation("Asia/Jakarta")
	if err != nil {
		return Plan{}, err
	}
	friday := time.Date(timeshift.FutureYear(time.Now()), time.June, 29, 8, 5, 0, 0, jakarta)
	p := Plan{Pupils: pupils, Staff: pupils * 8 / 100, Days: 62, Level: release.Previous().Level, Now: friday}
	if pupils <= 5_000 {
		p.Days = friday.YearDay() - 1
	}
	return p, nil
}

// School is a planned school. The ids of its pupils begin at 1. The homeroom teachers follow, then the staffRoles, the
// other teachers, the administrator and the graduates. A third of the pupils and of the staff has arrived today.
type School struct {
	Plan
	Today attendance.Day

	zone attendance.Zone
	link attendance.Link // of the first pupil
}

// New returns the school of a plan. It generates no data.
func New(p Plan) (*School, error) {
	zone, err := attendance.SiteZone(p.Now.Location(), p.Now)
	if err != nil {
		return nil, err
	}
	secret, err := attendance.NewLinkSecret(rand.NewChaCha8([32]byte{})) // A kept backup contains the same secret.
	if err != nil {
		return nil, err
	}

	s := &School{Plan: p, zone: zone, link: attendance.Link{UserID: 1, Change: attendance.LinkIssued, Secret: secret}}
	s.Today, _ = zone.Day(attendance.MillisOf(p.Now))
	s.Staff = max(p.Staff, s.Classes()+len(staffRoles))
	return s, nil
}

// Classes returns the number of classes. Their ids begin at 1.
func (s *School) Classes() int { return (s.Pupils + ClassSize - 1) / ClassSize }

// ClassOf returns the id of a pupil's present class.
func ClassOf(pupil uint64) uint64 { return (pupil-1)/ClassSize + 1 }

func (s *School) classesPerGrade() int { return (s.Classes() + grades - 1) / grades }

// className returns the name of a class. The classes with the lowest ids are in the highest grade.
func (s *School) className(class int) string {
	perGrade := s.classesPerGrade()
	grade := [grades]string{"XII", "XI", "X"}[(class-1)/perGrade]
	return fmt.Sprintf("%s-%d", grade, (class-1)%perGrade+1)
}

func (s *School) departmentID() uint64 { return uint64(s.Classes() + 1) }

// TeacherID returns the id of a class's homeroom teacher.
func (s *School) TeacherID(class int) uint64 { return uint64(s.Pupils + class) }

// TeacherEmail returns the email address of a class's homeroom teacher.
func TeacherEmail(class int) string { return fmt.Sprintf("guru%d@bench.example", class) }

func emailOf(role string) string { return strings.ReplaceAll(role, " ", ".") + "@bench.example" }

func (s *School) adminID() uint64 { return s.TeacherID(s.Staff + 1) }

func (s *School) firstDay() attendance.Day { return s.Today - attendance.Day(s.Days) }

// LastMonth returns the previous month as pages name it in their addresses, such as 2029-05.
func (s *School) LastMonth() string {
	return (s.Today.Month().Since - 1).Time().Format(attendance.MonthLayout)
}

// Card returns the number of a pupil's card, in a school with [Plan.HasCards].
func Card(pupil uint64) string { return fmt.Sprint(1_000_000_000 + pupil) }

func nisnOf(pupil uint64) string { return fmt.Sprint(3_000_000_000 + pupil) }

// Expected returns the pupils who have not arrived today, in an order that mixes the classes.
func (s *School) Expected() []uint64 { return s.pupilsBySeat(false) }

// pupilsBySeat returns the pupils who have arrived today, or the other pupils.
func (s *School) pupilsBySeat(haveArrived bool) (ids []uint64) {
	for seat := 1; seat <= ClassSize; seat++ {
		if (seat%3 == 0) != haveArrived {
			continue
		}
		for id := seat; id <= s.Pupils; id += ClassSize {
			ids = append(ids, uint64(id))
		}
	}
	return ids
}

// MovedRoster returns a file for the import, in which every pupil is in the next class of her grade.
func (s *School) MovedRoster() string {
	var file strings.Builder
	file.WriteString("nisn,name,class\n")
	for id := uint64(1); id <= uint64(s.Pupils); id++ {
		fmt.Fprintf(&file, "%s,Siswa %d,%s\n", nisnOf(id), id, s.className(s.nextInGrade(int(ClassOf(id)))))
	}
	return file.String()
}

// nextInGrade returns the class after the given one, or the first class of its grade after the last.
func (s *School) nextInGrade(class int) int {
	if class%s.classesPerGrade() != 0 && class < s.Classes() {
		return class + 1
	}
	return class - (class-1)%s.classesPerGrade()
}
