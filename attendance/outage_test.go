package attendance

import "testing"

func TestOutageExplainsAbsencesFromTheGroupsThatSetTheHours(t *testing.T) {
	const class, scouts = 1, 2
	late := []Hours{NewHours(9*60, 15*60)}
	for _, c := range []struct {
		name  string
		week  ClassWeek
		group uint64
		from  Minute
		want  bool
	}{
		{"the class", KeepClass, class, 6*60 + 50, true},
		{"the class, after the tolerance", KeepClass, class, 7*60 + 11, false},
		{"a club", KeepClass, scouts, 6*60 + 50, false},
		{"a camp with its own hours", ReplaceClass, scouts, 8*60 + 50, true},
	} {
		f := story(t, oneSession, "out 23:00")
		f.Groups[scouts], f.Departments = DaySet{Always()}, []uint64{scouts}
		dates := Dates{storyDay, storyDay}
		f.enter(SpecialDay{Dates: dates, Groups: []uint64{scouts}, Sessions: late, ClassWeek: c.week})

		from := f.Zone.At(storyDay, c.from)
		o := Outage{Day: storyDay, Span: Span{from, from + 20*60_000}, Groups: []uint64{c.group}}
		if got := o.Explains(f.Absence(storyDay, 1), f.Zone); got != c.want {
			t.Errorf("%s: explains the absence: %t, want %t", c.name, got, c.want)
		}
	}
}
