package recap

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Tally contains the totals of a pupil, a class or a school in a period. Every report takes its totals from a Tally, so
// that two reports of the same days agree.
//
// A paper register says how many days a pupil missed, but not out of how many. Its days therefore count as sick,
// excused and absent, and are left out of percentages. For example, 5 days absent on paper, followed by 19 days present
// and 1 day absent, are 6 days absent and 5 %.
type Tally struct {
	Totals   attendance.Totals // the days by attendance code, including those from a paper register
	Rated    attendance.Totals // the attendance codes alone, from which every percentage is computed
	NotTaken NotTaken
}

// TallyOf returns a pupil's totals. days contains the attendance codes of consecutive days from since on. earlier
// contains the pupil's totals from a paper register, as [ReadEarlier] returns them. They replace the codes of their
// dates in Totals and NotTaken, so that each day counts once.
func TallyOf(since attendance.Day, days []attendance.DayCodes, earlier []attendance.EarlierTotals) (t Tally) {
	t.Rated.Add(days...)
	if len(earlier) == 0 && t.Rated[attendance.Unknown] == 0 { // Most pupils need no second pass.
		t.Totals = t.Rated
		return t
	}

	for _, x := range earlier {
		t.Totals.AddMissed(x.Missed)
		before := min(max(int(x.First-since), 0), len(days))
		after := min(max(int(x.Last-since)+1, 0), len(days))
		t.addDays(since, days[:before])
		since, days = since+attendance.Day(after), days[after:]
	}
	t.addDays(since, days)
	return t
}

// addDays adds the attendance codes of consecutive days from since on.
func (t *Tally) addDays(since attendance.Day, days []attendance.DayCodes) {
	t.Totals.Add(days...)
	t.NotTaken.Add(since, days...)
}

// Add adds the totals of other people, or of other days.
func (t *Tally) Add(other Tally) {
	for code := range t.Totals {
		t.Totals[code] += other.Totals[code]
		t.Rated[code] += other.Rated[code]
	}
	for _, s := range other.NotTaken {
		t.NotTaken.Insert(s)
	}
}

// Shown returns the days that a table shows for an attendance code. The paper form has no column for the days away on
// school duty, so they count as present.
func (t Tally) Shown(code attendance.Code) attendance.Halves {
	if code == attendance.Present {
		return t.Totals[code] + t.Totals[attendance.OnDuty]
	}
	return t.Totals[code]
}

// Absent returns the share of the school days that were missed, scaled to per: with 100, it is a percentage. isKnown is
// false if attendance is known for no school day. A report then leaves the cell empty, because 0 means no absences.
func (t Tally) Absent(per int) (share int, isKnown bool) {
	return t.Rated.Rate(per), t.Rated.SchoolDays() > 0
}

// Attended is like [Tally.Absent] for the days that were not missed; see [AttendedShare].
func (t Tally) Attended(per int) (share int, isKnown bool) {
	return AttendedShare(t.Rated, per), t.Rated.SchoolDays() > 0
}

// Rank returns a sort key that grows with the share of missed days. Without a known day it is -1, so that such a pupil
// is never among those without absences.
func (t Tally) Rank() int {
	share, isKnown := t.Absent(1_000_000) // Millionths separate shares with the same percentage.
	if !isKnown {
		return -1
	}
	return share
}

// ReadEarlier returns a pupil's totals from a paper register that a period includes, sorted by date. Totals cannot be
// split by day, so a period includes them only if it contains all their days. A period of exactly one calendar month
// includes none, because every report of a month equals the sheet that is signed for it. omits reports whether other
// totals cover a day of the period.
func ReadEarlier(
	tx *store.ReadTx, pupil uint64, period attendance.DayRange,
) (included []attendance.EarlierTotals, omits bool, err error) {
	stored, err := tx.EarlierTotals(pupil, period)
	if err != nil {
		return nil, false, err
	}
	for _, f := range stored {
		x, _ := f.Content.(attendance.EarlierTotals)
		if isMonth(period) || x.Days().Within(period) != x.Days() {
			omits = true
			continue
		}
		included = append(included, x)
	}
	return included, omits, nil
}

// isMonth reports whether some days are exactly one calendar month.
func isMonth(days attendance.DayRange) bool { return days == days.Since.Month() }
