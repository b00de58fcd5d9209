package recap

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// PersonTotals counts one person's days with each attendance code in a semester, up to today: for example, 52 days
// present and 2 days sick. The totals may include earlier days that were copied from the school's paper register.
type PersonTotals struct {
	Tally
	Coverage  attendance.Coverage // the part of the semester in which the person's attendance counts
	IsExtract bool                // Totals omits school days that the caller may not see

	Parts []PersonPart          // ascending; their sum is Totals
	Last  attendance.Day        // the last school day that is counted from attendance codes; 0 for none
	Days  []attendance.DayCodes // the counted attendance codes, from the start of the semester up to Last

	row       Row    // has the user and the gaps
	lastClass uint64 // the id of the person's class on the day Last; 0 for none
}

// PersonPart is a month of [PersonTotals], or the days of totals that were copied from a paper register.
type PersonPart struct {
	Days attendance.DayRange
	Tally
	IsCopied bool
}

// ReadPersonTotals returns a person's totals in the semester of a day. They equal her row on the report card of her
// last class, for every caller who may see that row. Other callers get only the days that they may see.
func ReadPersonTotals(s *access.Scope, user uint64, day attendance.Day) (PersonTotals, error) {
	days := Semester(day)
	r := reader{Scope: s, Selection: Selection{Days: days, View: ReportCard}}
	visible, err := r.countedDaysOf(user)
	if err != nil {
		return PersonTotals{}, err
	}
	u, err := unchecked.Tx(s).User(user)
	if err != nil {
		return PersonTotals{}, err
	}
	evaluated, err := unchecked.Tx(s).Turnouts(days, s.Now()).Codes([]uint64{user})
	if err != nil {
		return PersonTotals{}, err
	}

	// Build the person's row of a report card, which loads the totals from the paper register.
	person := &evaluated[0]
	row := Row{User: u, Days: person.Codes, Coverage: person.Facts.Coverage(days, 0)}
	if err := r.readEarlierTotals(&row, &person.Facts, 0); err != nil {
		return PersonTotals{}, err
	}

	// Keep the school days up to today that the caller may see, and that no copied totals replace.
	sum := PersonTotals{Coverage: row.Coverage, row: Row{User: u}}
	for i, codes := range row.Days {
		day := days.Since + attendance.Day(i)
		isCounted := day <= s.Today() && IsSchoolDay(codes) && !row.isReplaced(day)
		if isCounted && visible.Overlaps(day.Only()) {
			sum.Last = day
			continue
		}
		row.Days[i] = attendance.DayCodes{}
		sum.IsExtract = sum.IsExtract || isCounted
	}

	// Add the copied totals. They cannot be split, so the caller must see all of their days.
	for _, x := range row.Earlier {
		seen, _ := visible.Find(x.Days())
		if x.Days().Within(seen) != x.Days() {
			sum.IsExtract = true
			continue
		}
		sum.addPart(PersonPart{x.Days(), TallyOf(x.First, nil, []attendance.EarlierTotals{x}), true})
	}
	for month := days.Since.Month(); month.Since < days.Until; month = month.Until.Month() {
		codes := row.Days[month.Since-days.Since : month.Until-days.Since]
		if slices.ContainsFunc(codes, IsSchoolDay) {
			sum.addPart(PersonPart{Days: month, Tally: TallyOf(month.Since, codes, nil)})
		}
	}

	if sum.Last != 0 {
		sum.Days = row.Days[:sum.Last+1-days.Since]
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

func (sum *PersonTotals) addPart(part PersonPart) {
	sum.Parts = append(sum.Parts, part)
	sum.Add(part.Tally)
}

// countedDaysOf returns the days of a person that the caller may see, either singly or as totals on a report card.
func (r reader) countedDaysOf(user uint64) (attendance.DaySet, error) {
	days, err := r.ToView(r.Days).DaysOf(user)
	if err != nil {
		return nil, err
	}
	onCards, err := r.ToSeeRecaps(r.Days).DaysOf(user)
	if err != nil {
		return nil, err
	}
	// A report card includes the earlier days of the period; see grantingDays.
	for _, seen := range onCards.Within(r.Days) {
		days = days.With(attendance.DayRange{Since: r.Days.Since, Until: seen.Until})
	}
	return days, nil
}
