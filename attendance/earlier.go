package attendance

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// A report card counts the missed days of a whole semester, even if the school began to use hadir in September, or the
// pupil came from another school. Staff enter the totals for the days before, which are stored as a [Fact]. A
// [EvalInput] holds all the data from which one person's attendance is computed.

// Missed counts the whole days on which a pupil was sick, excused or absent.
type Missed struct{ Sick, Excused, Absent int32 }

// Sum returns the number of all missed days.
func (m Missed) Sum() int { return int(m.Sick) + int(m.Excused) + int(m.Absent) }

// AddMissed adds missed days to the totals, which count half days.
func (t *Totals) AddMissed(m Missed) {
	t[Sick] += Halves(m.Sick) * WholeDay
	t[Excused] += Halves(m.Excused) * WholeDay
	t[Absent] += Halves(m.Absent) * WholeDay
}

// EarlierTotals are the days that a pupil missed before hadir recorded the pupil's attendance. They are copied from a
// paper register, or from the letter of a former school.
//
// They affect no attendance code, the daily result such as present or sick. A report card uses them in place of the
// codes of their dates, so a day counts once even if the school later enters attendance for those dates. The dates of
// one pupil's totals never overlap.
type EarlierTotals struct {
	UserID uint64
	Dates
	Missed
}

var earlierTotalsDescriptor = descriptor{
	name: "earlier_totals", empty: EarlierTotals{}, changesNoCodes: true, personal: true,
}

// Kind implements Content.
func (EarlierTotals) Kind() FactKind { return EarlierTotalsFact }

// Subject implements Content.
func (x EarlierTotals) Subject() uint64 { return x.UserID }

// NamedGroups implements Content.
func (EarlierTotals) NamedGroups() []uint64 { return nil }

// CheckSum returns an invalid.Field if the totals exceed the given number of school days.
func (x EarlierTotals) CheckSum(schoolDays int) error {
	if x.Sum() > schoolDays {
		return invalid.New("totals", invalid.ManyMissed, schoolDays)
	}
	return nil
}

// Lacking returns the days at the start of p that neither attendance codes nor the person's earlier totals cover. The
// totals may be zero. The result is empty unless it includes a school day; see [EvalInput.Coverage].
func (f *EvalInput) Lacking(p DayRange, earlier EarlierTotals) DayRange {
	p.Since = max(p.Since, earlier.Last+1)
	if p.IsEmpty() {
		return DayRange{}
	}
	return DayRange{p.Since, f.Coverage(p, 0).Since}
}

// PlannedDays returns how many days of p were school days for the person's groups, even before the person joined them
// or attendance counted.
//
// For a day without a schedule, it uses the schedule that applies on the day usual. If there is no schedule then
// either, the day counts as a school day, unless it is entered as a holiday ([SpecialDay]).
func (f *EvalInput) PlannedDays(p DayRange, usual Day) (n int) {
	// always is the same person, as a member of each of their groups on every day.
	always := *f
	always.Groups = make(map[uint64]DaySet)
	for group := range f.Groups {
		always.Groups[group] = DaySet{Always()}
	}

	usualWeek := always.Version(usual)
	for day := p.Since; day < p.Until; day++ {
		week := cmp.Or(always.Version(day), usualWeek)
		if sessions, isSpecial := always.plannedBy(week, day); len(sessions) > 0 || (week == nil && !isSpecial) {
			n++
		}
	}
	return n
}

func (x EarlierTotals) erase() Content {
	x.Missed = Missed{}
	return x
}

func (x EarlierTotals) check() error {
	if x.UserID == 0 {
		return invalid.New("user_id", invalid.Missing)
	}
	return cmp.Or(
		x.CheckDates(),
		checkRange("sick", x.Sick, 0, MaxDates),
		checkRange("excused", x.Excused, 0, MaxDates),
		checkRange("absent", x.Absent, 0, MaxDates),
		x.CheckSum(x.Days().Len()),
	)
}

func (x EarlierTotals) canon(c codec) Content {
	c.fields(&x.UserID, (*int32)(&x.First), (*int32)(&x.Last))
	c.personalFields(&x.Sick, &x.Excused, &x.Absent)
	return x
}
