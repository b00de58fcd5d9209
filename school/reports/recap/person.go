package recap

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// PersonTotals counts one person's days with each attendance code in a semester, up to today: for example, 52 days
// present and 2 days sick. The totals may include earlier days that were copied from the school's paper register.
type PersonTotals struct {
	Totals    attendance.Totals
	Coverage  attendance.Coverage // the part of the semester in which the person's attendance counts
	IsExtract bool                // Totals omits school days that the caller may not see

	Parts []PersonPart   // ascending; their sum is Totals
	Last  attendance.Day // the last school day that is counted from attendance codes; 0 for none

	row       Row    // has the user, the days that were not taken, and the gaps
	lastClass uint64 // the id of the person's class on the day Last; 0 for none
}

// PersonPart is a month of [PersonTotals], or the days of totals that were copied from a paper register.
type PersonPart struct {
	Days     attendance.DayRange
	Totals   attendance.Totals
	IsCopied bool
}

// addCopied adds totals from a paper register.
func (sum *PersonTotals) addCopied(x attendance.EarlierTotals) {
	part := PersonPart{Days: x.Days(), IsCopied: true}
	part.Totals.AddMissed(x.Missed)
	sum.Totals.AddMissed(x.Missed)
	sum.Parts = append(sum.Parts, part)
}

// addDay adds the attendance codes of a school day. The days must be added in order.
func (sum *PersonTotals) addDay(day attendance.Day, letters attendance.Letters) {
	if n := len(sum.Parts); n == 0 || sum.Parts[n-1].IsCopied || sum.Parts[n-1].Days != day.Month() {
		sum.Parts = append(sum.Parts, PersonPart{Days: day.Month()})
	}
	sum.Parts[len(sum.Parts)-1].Totals.Add(letters)
	sum.Totals.Add(letters)
	sum.row.NotTaken.Add(day, letters)
	sum.Last = day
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

	// Build the person's row of a report card, which loads the totals from the paper register.
	person := &judged[0]
	row := Row{User: u, Days: person.Letters, Coverage: person.Facts.Coverage(days, 0)}
	r := reader{Scope: s, Selection: Selection{Days: days, View: ReportCard}}
	if err := r.readEarlierTotals(&row, person, false); err != nil {
		return PersonTotals{}, err
	}

	// Add the copied totals. They cannot be split, so the caller must see all of their days.
	sum := PersonTotals{Coverage: row.Coverage, row: Row{User: u}}
	for _, x := range row.Earlier {
		if seen, _ := visible.Find(x.Days()); x.Days().Within(seen) == x.Days() {
			sum.addCopied(x)
		} else {
			sum.IsExtract = true
		}
	}
	// Add the school days that those totals do not replace.
	for i, letters := range row.uncoveredDays(days.Since) {
		day := days.Since + attendance.Day(i)
		if day > s.Today() {
			break
		}
		if !IsSchoolDay(letters) {
			continue
		}
		if visible.Overlaps(day.Only()) {
			sum.addDay(day, letters)
		} else {
			sum.IsExtract = true
		}
	}

	// Find the gaps: uncounted days between counted ones, as when a pupil was in no class for two weeks.
	if sum.Last != 0 && !sum.IsExtract {
		sum.row.Gaps = person.Facts.Gaps(attendance.DayRange{Since: days.Since, Until: sum.Last + 1}, 0, row.Earlier)
	}
	if classes := person.Facts.Classes(sum.Last); len(classes) > 0 {
		sum.lastClass = classes[0]
	}
	return sum, nil
}
