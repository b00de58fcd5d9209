package checklist

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/store"
)

// This file contains the steps for the change of the school year, which begins on 1 July in Indonesia. In the
// promotion, the pupils of each class move on: to a class of the next grade, or out of the school.

// The change of the school year lasts from 1 June to 31 August. It begins in May for a school that has already planned
// its promotion.
const (
	earlyDays      = 61 // from 1 May to 1 July
	daysBeforeYear = 30 // from 1 June to 1 July
	daysIntoYear   = 62 // from 1 July to 1 September
)

// Year describes the transition to a new school year. It is derived from the pupils' classes, so an import can replace
// the promotion.
type Year struct {
	Begins attendance.Day // 1 July; 0 if the school is in no such change
	// FirstDay is the day on which most classes move on, or 0 if none does. Graduates often leave weeks earlier, so the
	// later day wins a tie.
	FirstDay attendance.Day

	before  attendance.Day // a day of the old year
	classes int            // number of classes that had pupils on that day
	moved   int            // number of those classes whose pupils move on
}

// ReadYear returns the current change of the school year, or the zero Year outside that season. It also returns zero
// for a school that is being set up: one that counts no day of the old year, or had no pupils in it.
func ReadYear(s *access.Scope) (Year, error) {
	today := s.Today()
	// From 1 May on, Begins is the coming 1 July. before is 1 June, or today in May, but not before attendance counts.
	y := Year{Begins: (today + earlyDays).FirstOfSchoolYear()}
	june := y.Begins - daysBeforeYear
	y.before = max(min(today, june), s.Params().CountsFrom)
	if today >= y.Begins+daysIntoYear || y.before > min(today, y.Begins-1) {
		return Year{}, nil
	}

	classes, err := people.Classes(s)
	if err != nil {
		return Year{}, err
	}
	moves := make(map[attendance.Day]int)
	for _, class := range classes {
		members, err := unchecked.Tx(s).MembershipsIn(class.ID)
		if err != nil {
			return Year{}, err
		}
		y.add(members, moves)
	}
	// In May, the change has begun only if a promotion is planned.
	if y.classes == 0 || today < june && y.moved == 0 {
		return Year{}, nil
	}
	return y, nil
}

// add counts a class. It moves on when most of its pupils leave it during the change. moves counts the classes that
// move on, by day.
func (y *Year) add(members []store.Membership, moves map[attendance.Day]int) {
	var ends []attendance.Day
	for _, m := range members {
		stay, ok := m.Days.Find(y.before.Only())
		if ok && m.Part == store.Member {
			ends = append(ends, stay.Until)
		}
	}
	if len(ends) == 0 {
		return
	}

	y.classes++
	slices.Sort(ends)
	// The median is the day by which most pupils have left the class.
	end := ends[len(ends)/2]
	if end > y.Begins+daysIntoYear {
		return
	}
	y.moved++
	moves[end]++
	if cmp.Or(cmp.Compare(moves[end], moves[y.FirstDay]), cmp.Compare(end, y.FirstDay)) > 0 {
		y.FirstDay = end
	}
}

// Promotion is done when the pupils of all classes move on. It reports how many classes move on, and the total.
func Promotion(s School) (Progress, error) {
	p := share(s.Year.moved, s.Year.classes)
	p.Done = p.Done && s.ready.Pupils > 0 // A promotion leaves pupils in the classes.
	return p, nil
}

// NewPupils is done when pupils join the school for the new year. It reports the number of new pupils.
func NewPupils(s School) (Progress, error) {
	if s.Year.FirstDay == 0 {
		return Progress{}, nil
	}

	var known []uint64
	for _, class := range s.classes {
		old, err := unchecked.Tx(s).PeopleDuring(class.ID, attendance.DayRange{
			Since: s.Year.before, Until: s.Year.FirstDay,
		})
		if err != nil {
			return Progress{}, err
		}
		known = attendance.Union(known, old[store.Member])
	}

	n := 0
	for _, class := range s.classes {
		for _, u := range class.People {
			if _, isKnown := slices.BinarySearch(known, u.ID); !isKnown {
				n++
			}
		}
	}
	return counted(n), nil
}

// Holidays is done when the calendar has an entry that begins in the new year. It reports the number of such entries.
func Holidays(s School) (Progress, error) {
	first := max(s.Year.Begins, s.Year.FirstDay)
	n := 0
	for row := range unchecked.Tx(s).FactRows(attendance.SpecialDayFact, 0) {
		if row.Until <= first {
			continue
		}
		f, err := unchecked.Tx(s).Fact(attendance.SpecialDayFact, row.ID)
		if err != nil {
			return Progress{}, err
		}
		if f.Days().Since >= first {
			n++
		}
	}
	return counted(n), nil
}

// Duties is done when the school has a principal, and no teacher's assignment as principal, as counsellor or to the
// front desk ends without a successor.
func Duties(s School) (Progress, error) {
	isOpen := func(v Vacancy) bool { return v.Duty != 0 || v.Post == attendance.PrincipalDuty }
	return Progress{Done: !slices.ContainsFunc(s.Vacancies, isOpen)}, nil
}
