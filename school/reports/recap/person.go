package recap

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// PersonTotals are the totals of one person in a semester, up to today.
type PersonTotals struct {
	Totals    attendance.Totals
	Coverage  attendance.Coverage
	IsExtract bool // the caller may see only some of the person's school days, and Totals omits the others
}

// ReadPersonTotals returns a person's totals in the semester of a day. Like a report card, they include the totals from
// the paper register. Only the days that the caller may see are counted.
func ReadPersonTotals(s *access.Scope, user uint64, day attendance.Day) (PersonTotals, error) {
	days := Semester(day)
	visible, err := s.ToView(days).DaysOf(user)
	if err != nil {
		return PersonTotals{}, err
	}
	u, err := s.User(user)
	if err != nil {
		return PersonTotals{}, err
	}
	judged, err := s.Turnouts(days, s.Now()).Letters([]uint64{user})
	if err != nil {
		return PersonTotals{}, err
	}

	person := &judged[0]
	row := Row{User: u, Days: person.Letters, Coverage: person.Facts.Coverage(days, 0)}
	r := reader{Scope: s, Selection: Selection{Days: days, View: ReportCard}}
	if err := r.readEarlierTotals(&row, person, false); err != nil {
		return PersonTotals{}, err
	}

	sum := PersonTotals{Coverage: row.Coverage}
	for _, x := range row.Earlier {
		if seen, _ := visible.Find(x.Days()); x.Days().Within(seen) == x.Days() {
			sum.Totals.AddMissed(x.Missed)
		} else {
			sum.IsExtract = true
		}
	}
	for i, letters := range row.uncoveredDays(days.Since) {
		day := days.Since + attendance.Day(i)
		if day > s.Today() {
			break
		}
		if visible.Overlaps(day.Only()) {
			sum.Totals.Add(letters)
		} else if IsSchoolDay(letters) {
			sum.IsExtract = true
		}
	}
	return sum, nil
}
