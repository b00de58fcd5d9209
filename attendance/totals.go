package attendance

// Letters are the codes of the sessions of one day, followed by zeros.
type Letters [MaxSessions]Code

// Letters returns the letters of the marks.
func (v Verdict) Letters() (l Letters) {
	for i, m := range v.Marks {
		l[i] = m.Letter()
	}
	return l
}

// Judged returns the letters with Absent in place of Unknown.
func (l Letters) Judged() Letters {
	for i, code := range l {
		l[i] = code.Judged()
	}
	return l
}

// Codes returns the letters without the zeros.
func (l Letters) Codes() []Code {
	n := 0
	for n < len(l) && l[n] != 0 {
		n++
	}
	return l[:n]
}

// Halves is a number of half days. Each of two sessions is one half.
type Halves int

// WholeDay is the weight of a day with one session.
const WholeDay Halves = 2

// Days returns the number in whole days.
func (h Halves) Days() float64 { return float64(h) / float64(WholeDay) }

// Totals are the days with each code.
type Totals [Unknown + 1]Halves

// Add counts some days.
func (t *Totals) Add(days ...Letters) {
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

// Absences returns the days that are sick, excused or absent. A day on duty counts as attended.
func (t Totals) Absences() Halves { return t[Sick] + t[Excused] + t[Absent] }

// SchoolDays returns the days whose letter is decided and known.
func (t Totals) SchoolDays() Halves { return t[Present] + t[Late] + t[OnDuty] + t.Absences() }

// Rate returns the absences in a number of school days, such as 100. As on paper forms, one half and more is rounded
// up. It is 0 without school days.
func (t Totals) Rate(per int) int {
	days := int(t.SchoolDays())
	if days == 0 {
		return 0
	}
	return (2*per*int(t.Absences()) + days) / (2 * days)
}
