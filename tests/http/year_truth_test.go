package http_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// The generated year is 2027, so that it contains a change of the school year.
var (
	wholeYear   = attendance.DayRange{Since: in2027(1, 1), Until: in2027(13, 1)}
	yearClasses = []string{"4A", "4B", "5A", "5B", "6A", "6B"}
	nextClass   = map[string]string{"4A": "5A", "4B": "5B", "5A": "6A", "5B": "6B"}
)

func in2027(month time.Month, day int) attendance.Day {
	return attendance.DateOf(time.Date(2027, month, day, 0, 0, 0, 0, time.UTC))
}

func monthName(days attendance.DayRange) string {
	return days.Since.Time().Format(attendance.MonthLayout)
}

// trueChild is a pupil with the true class of each day, or "" for none.
type trueChild struct {
	name, nis string
	isActive  bool
	classes   [365]string

	graduates attendance.Day // the first day without an account, or 0
}

func (c *trueChild) on(day attendance.Day) string { return c.classes[day-wholeYear.Since] }

// set puts the child into a class from a day on.
func (c *trueChild) set(since attendance.Day, class string) {
	if class != "" {
		c.graduates = 0
	}
	for day := since; day < wholeYear.Until; day++ {
		c.classes[day-wholeYear.Since] = class
	}
}

// moveUp continues the child's stay of a day in the next class.
func (c *trueChild) moveUp(on attendance.Day) {
	class := c.on(on - 1)
	if class != "" && c.on(on) == class && nextClass[class] == "" {
		c.graduates = on
	}
	for day := on; day < wholeYear.Until && c.on(day) == class; day++ {
		c.classes[day-wholeYear.Since] = nextClass[class]
	}
}

// trueYear is what really happens in a school.
type trueYear struct {
	children []trueChild
	holidays attendance.DaySet
}

func (y *trueYear) clone() *trueYear {
	return &trueYear{children: slices.Clone(y.children), holidays: y.holidays}
}

func (y *trueYear) admit(since attendance.Day, class string) *trueChild {
	n := len(y.children)
	name := fmt.Sprintf("Anak %c%ca", 'A'+n/26, 'a'+n%26)
	y.children = append(y.children, trueChild{name: name, nis: fmt.Sprint(5000 + n), isActive: true})
	y.children[n].set(since, class)
	return &y.children[n]
}

func (y *trueYear) hasSchool(day attendance.Day) bool {
	return day.Weekday() < 6 && !y.holidays.Overlaps(day.Only())
}

// list returns the school days of each child in a class, by name.
func (y *trueYear) list(class string, days attendance.DayRange) map[string][]attendance.Day {
	all := make(map[string][]attendance.Day)
	for i := range y.children {
		c := &y.children[i]
		for day := days.Since; day < days.Until; day++ {
			if c.on(day) == class && y.hasSchool(day) {
				all[c.name] = append(all[c.name], day)
			}
		}
	}
	return all
}

// differences returns the classes and the children whose school days in a period differ in another year.
func (y *trueYear) differences(other *trueYear, days attendance.DayRange) (classes, children []string) {
	for _, class := range yearClasses {
		a, b := y.list(class, days), other.list(class, days)
		for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)) {
			if !slices.Equal(a[name], b[name]) {
				classes, children = append(classes, class), append(children, name)
			}
		}
	}
	slices.Sort(children)
	return slices.Compact(classes), slices.Compact(children)
}

// listFile returns a file with the children who are in a class on a day.
func listFile(children []trueChild, day attendance.Day) string {
	var file strings.Builder
	file.WriteString("nama,nis,kelas\n")
	for i := range children {
		if c := &children[i]; c.isActive && c.on(day) != "" {
			fmt.Fprintf(&file, "%s,%s,%s\n", c.name, c.nis, c.on(day))
		}
	}
	return file.String()
}
