package http_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/tests/http/world"
)

// This file fills a generated year with attendance, and adds up its monthly sheets without the code of any report.

// secondClass takes some children in addition to their own classes.
const secondClass = "7T"

// counted is an office with the attendance codes of its monthly sheets.
type counted struct {
	*office
	ids   map[string]uint64                     // by the child's name
	paper map[string][]attendance.EarlierTotals // by the child's name
	days  map[string][]sheetDay                 // the school days of each child, ascending
}

// sheetDay is a child's school day, as the sheets of one or two classes show it.
type sheetDay struct {
	attendance.Day
	codes, classes []string
}

// liveAndCount lives a year until the morning of the first school day from end on. It leaves every month open.
func (o *office) liveAndCount(end attendance.Day) *counted {
	for month := wholeYear.Since.Month(); month.Since < wholeYear.Until; month = month.Until.Month() {
		o.signed[month] = make(map[string]string) // The office takes the month for closed.
	}
	o.liveUntil(end, true)
	for !o.truth.hasSchool(end) {
		end++
	}
	o.goTo(end)
	for _, incident := range []func(*trueYear, attendance.Day){o.addJoiner, o.moveChild, o.reportLeaver} {
		for before := o.truth; o.truth == before; { // The office may cancel the change.
			incident(o.truth.clone(), o.anyDate())
		}
	}
	o.SetClock(end.String(), "10:00")

	c := &counted{office: o, ids: make(map[string]uint64), paper: make(map[string][]attendance.EarlierTotals)}
	for i, child := range o.truth.children {
		c.ids[child.name] = o.idOf(&o.truth.children[i])
	}
	c.addSecondClass()
	for day := in2027(1, 4); day <= end; day++ {
		if o.truth.hasSchool(day) {
			c.enterDay(day)
		}
	}
	c.copyPaperTotals()
	return c
}

func (c *counted) addSecondClass() {
	var group struct{ ID uint64 }
	created := c.Must(world.AdminID, "POST /groups", fmt.Sprintf(`{"name":%q,"kind":"class"}`, secondClass))
	if err := json.Unmarshal(created.Bytes, &group); err != nil {
		c.T.Fatal(err)
	}
	c.classIDs[secondClass] = group.ID
	for range 5 {
		since := in2027(1, 4) + attendance.Day(c.IntN(int(c.today-in2027(1, 4))))
		child := c.anyChild(c.truth, since)
		days := attendance.DayRange{Since: since, Until: anyOf(c.Rand, attendance.Forever, since+20)}
		c.Node.SetUp(c.T, attendance.Join{
			GroupID: group.ID, Users: []uint64{c.ids[child.name]}, DayRange: days, KeepsClasses: true,
		})
	}
}

// enterDay enters a school day, which may have two sessions. Some rolls are not taken, and nothing is entered for the
// last class in January. Today has one session and every roll.
func (c *counted) enterDay(day attendance.Day) {
	sessions := uint8(1)
	if day != c.today && c.IntN(5) == 0 {
		world.HoursOn(day.String(), world.SplitDay)(c.School)
		sessions = 2
	}
	isQuiet := func(class string) bool { return class == yearClasses[len(yearClasses)-1] && day < in2027(2, 1) }

	var all []attendance.Body
	for session := uint8(1); session <= sessions; session++ {
		for _, class := range slices.Sorted(maps.Keys(c.classIDs)) {
			if !isQuiet(class) && (day == c.today || c.IntN(4) > 0) {
				call := attendance.RollCall{GroupID: c.classIDs[class], Day: day, Session: session}
				all = append(all, attendance.PutFact{Content: call})
			}
		}
		for _, child := range c.truth.children {
			if child.on(day) == "" || isQuiet(child.on(day)) || c.IntN(5) == 0 {
				continue
			}
			code := anyOf(c.Rand, attendance.Present, attendance.Present, attendance.Present, attendance.Present,
				attendance.Late, attendance.Sick, attendance.Excused, attendance.OnDuty)
			fix := attendance.Correction{UserID: c.ids[child.name], Day: day, Session: session, Code: code, Reason: "x"}
			all = append(all, attendance.PutFact{Content: fix})
		}
	}
	c.Node.SetUpAll(c.T, all...)
}

// copyPaperTotals stores totals from a paper register for every third child. Most of them cover days with codes, too.
func (c *counted) copyPaperTotals() {
	for _, semester := range c.semesters() {
		for _, child := range c.truth.children {
			last := semester.Since + 9 + attendance.Day(c.IntN(30))
			if last >= c.today || c.IntN(3) > 0 {
				continue
			}
			x := attendance.EarlierTotals{
				UserID: c.ids[child.name], Dates: attendance.Dates{First: semester.Since, Last: last},
				Missed: attendance.Missed{Sick: c.Int32N(3), Excused: c.Int32N(3), Absent: 1 + c.Int32N(3)},
			}
			c.Node.SetUp(c.T, attendance.PutFact{Content: x})
			c.paper[child.name] = append(c.paper[child.name], x)
		}
	}
}

// semesters returns the semesters that have begun.
func (c *counted) semesters() []attendance.DayRange {
	return slices.Compact([]attendance.DayRange{recap.Semester(wholeYear.Since), recap.Semester(c.today)})
}

// readMonths reads the codes of every monthly sheet. Two classes must show the same codes for a child's day.
func (c *counted) readMonths() {
	c.days = make(map[string][]sheetDay)
	for month := wholeYear.Since.Month(); month.Since < recap.Semester(c.today).Until; month = month.Until.Month() {
		for _, s := range c.Sheets(world.AdminID, "month="+monthName(month)) {
			for _, row := range s.Rows {
				for i, codes := range row.Days {
					if len(codes) > 0 && codes[0] != "no_school" {
						c.addDay(row.Name, sheetDay{month.Since + attendance.Day(i), codes, []string{s.Name}})
					}
				}
			}
		}
	}
}

func (c *counted) addDay(name string, d sheetDay) {
	days := c.days[name]
	i, isRepeated := slices.BinarySearchFunc(days, d, func(a, b sheetDay) int { return int(a.Day - b.Day) })
	if !isRepeated {
		c.days[name] = slices.Insert(days, i, d)
		return
	}
	if !slices.Equal(days[i].codes, d.codes) {
		c.T.Errorf("the sheets have both %v and %v for %s", days[i], d, name)
	}
	days[i].classes = append(days[i].classes, d.classes...)
}

// dayCounts are days by the name of their attendance code.
type dayCounts map[string]float64

func (n dayCounts) missed() float64 { return n["sick"] + n["excused"] + n["absent"] }

func (n dayCounts) schoolDays() float64 { return n.missed() + n["present"] + n["late"] + n["on_duty"] }

// figures are the expected totals of a row. shown includes the paper register, and recorded has only the codes.
type figures struct{ shown, recorded dayCounts }

func noFigures() figures { return figures{make(dayCounts), make(dayCounts)} }

func (f figures) add(other figures) {
	for code, days := range other.shown {
		f.shown[code] += days
	}
	for code, days := range other.recorded {
		f.recorded[code] += days
	}
}

// daysIn returns a child's school days within a period.
func (c *counted) daysIn(name string, period attendance.DayRange) []sheetDay {
	return slices.DeleteFunc(slices.Clone(c.days[name]), func(d sheetDay) bool { return !period.Has(d.Day) })
}

// paperIn returns the paper totals of a child that a period includes.
func (c *counted) paperIn(name string, period attendance.DayRange) []attendance.EarlierTotals {
	return slices.DeleteFunc(slices.Clone(c.paper[name]), func(x attendance.EarlierTotals) bool {
		return period == period.Since.Month() || !period.Has(x.First) || !period.Has(x.Last)
	})
}

// figuresOf adds up some days and paper totals, which replace the days that they cover.
func figuresOf(days []sheetDay, paper []attendance.EarlierTotals) figures {
	f := noFigures()
	for _, x := range paper {
		f.shown["sick"] += float64(x.Sick)
		f.shown["excused"] += float64(x.Excused)
		f.shown["absent"] += float64(x.Absent)
	}
	for _, d := range days {
		isReplaced := slices.ContainsFunc(paper, func(x attendance.EarlierTotals) bool { return x.Days().Has(d.Day) })
		for _, code := range d.codes {
			f.recorded[code] += 1 / float64(len(d.codes))
			if !isReplaced {
				f.shown[code] += 1 / float64(len(d.codes))
			}
		}
	}
	return f
}

// ofChild returns a child's figures in all classes.
func (c *counted) ofChild(name string, period attendance.DayRange) figures {
	return figuresOf(c.daysIn(name, period), c.paperIn(name, period))
}

// ofSchool returns the figures of all children who had school in a period.
func (c *counted) ofSchool(period attendance.DayRange) figures {
	sum := noFigures()
	for name := range c.days {
		if len(c.daysIn(name, period)) > 0 {
			sum.add(c.ofChild(name, period))
		}
	}
	return sum
}

// rowsOf returns the figures of each child in a class, and their sum. A report card also counts the child's days in
// earlier classes. Otherwise, paper totals count in the class of the next school day, or else of the last.
func (c *counted) rowsOf(class string, period attendance.DayRange, isCard bool) (map[string]figures, figures) {
	rows, sum := make(map[string]figures), noFigures()
	for name := range c.days {
		all, paper := c.daysIn(name, period), c.paperIn(name, period)
		own := slices.DeleteFunc(slices.Clone(all), func(d sheetDay) bool { return !slices.Contains(d.classes, class) })
		if len(own) == 0 {
			continue
		}

		if isCard {
			own = c.daysIn(name, period.Within(attendance.DayRange{Until: c.lastDayIn(class, name) + 1}))
		}
		for i, x := range paper {
			next := slices.IndexFunc(all, func(d sheetDay) bool { return d.Day > x.Last })
			if next < 0 {
				next = len(all) - 1
			}
			if !isCard && !slices.Contains(all[next].classes, class) {
				paper[i].Missed = attendance.Missed{}
			}
		}
		rows[name] = figuresOf(own, paper)
		sum.add(rows[name])
	}
	return rows, sum
}

// lastDayIn returns a child's last day in a class, which may be in the holidays.
func (c *counted) lastDayIn(class, name string) (last attendance.Day) {
	for _, d := range c.days[name] { // The truth lacks the second class.
		if slices.Contains(d.classes, class) {
			last = d.Day
		}
	}
	child := &c.truth.children[slices.IndexFunc(c.truth.children, func(x trueChild) bool { return x.name == name })]
	for day := last; day < wholeYear.Until; day++ {
		if child.on(day) == class {
			last = day
		}
	}
	return last
}
