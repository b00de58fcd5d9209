package risk

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// TrendDays is the number of school days that count as recent. A trend also needs at least that many earlier days.
const TrendDays = 10

// Figures are the attendance statistics of one pupil.
type Figures struct {
	recap.Tally
	// Streak is the longest run of consecutive school days with the code A (absent). Running is the length of the run
	// that is still going on, or 0.
	Streak, Running int
	Trend           Trend

	rule Rule
}

// Trend compares the share of missed days in the last TrendDays school days with the share in the earlier days.
type Trend struct {
	Known           bool // there are enough school days; otherwise the shares are 0
	Earlier, Recent int  // in percent
}

// Points returns the rise of the missed share in percentage points. It is negative for a pupil who improves.
func (t Trend) Points() int { return t.Recent - t.Earlier }

// figuresOf returns the statistics of consecutive days with their tally. Each day has one attendance code per session.
// A streak follows the rule of register.AbsentDays: it skips days without a decided and known attendance code, and ends
// at any session with a code other than A.
func (r Rule) figuresOf(tally recap.Tally, days []attendance.DayCodes) Figures {
	f := Figures{Tally: tally, rule: r}
	for _, codes := range days {
		if f.Running == 0 && codes[0] != attendance.Absent { // Most days neither begin nor end a streak.
			continue
		}

		var t attendance.Totals
		t.Add(codes)
		switch {
		case t[attendance.Absent] == attendance.WholeDay:
			f.Running++
			f.Streak = max(f.Streak, f.Running)
		case t.SchoolDays() > t[attendance.Absent]:
			f.Running = 0
		}
	}
	f.Trend = r.trendOf(days)
	return f
}

// trendOf splits days into the last TrendDays school days and the earlier days, and returns the missed share of each.
func (r Rule) trendOf(days []attendance.DayCodes) Trend {
	const enough = TrendDays * attendance.WholeDay
	var earlier, recent attendance.Totals
	for ; len(days) > 0 && recent.SchoolDays() < enough; days = days[:len(days)-1] {
		recent.Add(days[len(days)-1])
	}
	earlier.Add(days...)
	if earlier.SchoolDays() < enough {
		return Trend{}
	}
	return Trend{Known: true, Earlier: r.counted(earlier).Rate(100), Recent: r.counted(recent).Rate(100)}
}

// Reason identifies a limit that a pupil has reached. It has the same name as the Order that sorts by that statistic.
type Reason Order

// reasons returns the limits that f has reached. severity orders the pupils by risk. Each statistic that has reached
// its limit adds its value in thousandths of that limit. For example, 6 days absent with a limit of 3 add 2,000.
func (l Limits) reasons(f Figures) (all []Reason, severity int) {
	// Totals count half days, so a limit in days is converted to halves.
	const day = int(attendance.WholeDay)
	for _, c := range []struct {
		by            Order
		figure, limit int
	}{
		{ByAbsent, int(f.Totals[attendance.Absent]), l.AbsentDays * day},
		{ByStreak, f.Streak, l.StreakDays},
		{ByMissed, f.rule.Share(f.Rated), l.MissedPercent},
		{ByLate, int(f.Totals[attendance.Late]), l.LateDays * day},
		{ByTrend, f.Trend.Points(), l.TrendPoints},
	} {
		if c.limit > 0 && c.figure >= c.limit {
			all = append(all, Reason(c.by))
			severity += 1000 * c.figure / c.limit
		}
	}
	return all, severity
}

// Week totals the attendance codes of a pupil or a class from a Monday to a Sunday. It is smaller than
// attendance.Totals, because a list holds a year of them for each pupil.
type Week struct{ present, late, sick, excused, onDuty, absent, unknown int32 }

func (w *Week) add(days []attendance.DayCodes) {
	var t attendance.Totals
	t.Add(days...)
	w.present += int32(t[attendance.Present])
	w.late += int32(t[attendance.Late])
	w.sick += int32(t[attendance.Sick])
	w.excused += int32(t[attendance.Excused])
	w.onDuty += int32(t[attendance.OnDuty])
	w.absent += int32(t[attendance.Absent])
	w.unknown += int32(t[attendance.Unknown])
}

// Sum returns the totals of some weeks.
func Sum(weeks ...Week) (t attendance.Totals) {
	for _, w := range weeks {
		t[attendance.Present] += attendance.Halves(w.present)
		t[attendance.Late] += attendance.Halves(w.late)
		t[attendance.Sick] += attendance.Halves(w.sick)
		t[attendance.Excused] += attendance.Halves(w.excused)
		t[attendance.OnDuty] += attendance.Halves(w.onDuty)
		t[attendance.Absent] += attendance.Halves(w.absent)
		t[attendance.Unknown] += attendance.Halves(w.unknown)
	}
	return t
}
