package attendance

// Reports add up attendance: for example, a pupil was sick for 2.5 days in March. A day has one or two sessions, such
// as a morning and an afternoon, and each session has an attendance code, such as Present or Sick.

// DayCodes contains the attendance code of each session of one day, padded with zeros.
type DayCodes [MaxSessions]Code

// Codes returns the attendance code of each session.
func (v DayResult) Codes() (l DayCodes) {
	for i, m := range v.Marks {
		l[i] = m.Code
	}
	return l
}

// Unpadded returns the codes without the padding.
func (l DayCodes) Unpadded() []Code {
	n := 0
	for n < len(l) && l[n] != 0 {
		n++
	}
	return l[:n]
}

// Halves is a number of half days. On a day with two sessions, each session counts as one half.
type Halves int

// WholeDay is the weight of a day with one session.
const WholeDay Halves = 2

// Days returns the number in whole days.
func (h Halves) Days() float64 { return float64(h) / float64(WholeDay) }

// Totals counts half days by attendance code.
type Totals [Unknown + 1]Halves

// Add adds the given days to the totals.
func (t *Totals) Add(days ...DayCodes) {
	for _, day := range days {
		switch {
		case day[1] != 0:
			t[day[0]]++
			t[day[1]]++
		case day[0] != 0:
			t[day[0]] += WholeDay
		}
	}
}

// Absences returns the days that are sick, excused or absent. A day away on school business (OnDuty) counts as
// attended.
func (t Totals) Absences() Halves { return t[Sick] + t[Excused] + t[Absent] }

// SchoolDays returns the days that count as attended or as absences. It excludes NotYet, NoSchool and Unknown.
func (t Totals) SchoolDays() Halves { return t[Present] + t[Late] + t[OnDuty] + t.Absences() }

// Rate returns the number of absences per the given number of school days, so Rate(100) is a percentage. As on paper
// forms, halves are rounded up. It returns 0 if there are no school days.
func (t Totals) Rate(per int) int {
	days := int(t.SchoolDays())
	if days == 0 {
		return 0
	}
	// This is per × absences ÷ days + ½, in integers.
	return (2*per*int(t.Absences()) + days) / (2 * days)
}
