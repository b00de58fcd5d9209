package risk

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
)

// newSchoolWithPaperTotals returns a school on 31 January. Its only pupil was absent on 5 days until 20 January,
// according to a paper register, and has joined her class since.
func newSchoolWithPaperTotals(t *testing.T) (s *school, pupil uint64) {
	t.Helper()
	s = newSchool(t, facts.UsualWeek())
	january := recap.Semester(first).Until.Month()
	s.at(january.Until-1, 9*60)
	pupil = s.AddUser("Ani", attendance.Student)
	s.Do(attendance.Join{GroupID: s.addClass("X-1"), Users: []uint64{pupil}, DayRange: (january.Since + 20).Onwards()})
	s.Put(attendance.EarlierTotals{
		UserID: pupil, Dates: attendance.Dates{First: january.Since, Last: january.Since + 19},
		Missed: attendance.Missed{Absent: 5},
	})
	return s, pupil
}

func TestSummonsOnTheLastOfJanuaryIncludesPaperTotals(t *testing.T) {
	s, pupil := newSchoolWithPaperTotals(t)
	if l := s.list(s.admin, ""); l.AtRisk != 1 {
		t.Fatalf("%d pupils are at risk, want 1", l.AtRisk)
	}

	letter, err := schooltest.Read(s.School, s.admin, func(scope *access.Scope) (Summons, error) {
		return ReadSummons(scope, pupil, s.query("from=2027-01-01&to=2027-01-31"))
	})
	if err != nil || len(letter.Causes) != 1 || letter.Causes[0].Copied.Days() != 5 {
		t.Errorf("the summons has the causes %v: %v", letter.Causes, err)
	}
}

func TestFileHasPaperTotalsInColumnsOfTheirOwn(t *testing.T) {
	s, _ := newSchoolWithPaperTotals(t)
	columns := s.list(s.admin, "").File(keys{}).Columns
	recorded, withPaper := columns[6], columns[len(columns)-1]
	if recorded.Title != "absent" || recorded.Cell(0).Text != "0" || withPaper.Cell(0).Text != "5" {
		t.Errorf("%s is %v, and the last column %v", recorded.Title, recorded.Cell(0), withPaper.Cell(0))
	}
}
