package settings

import (
	"fmt"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file converts between the fields of attendance.Params and the [Value] that a form shows. Each set function
// reports whether the typed value is valid.

func getSchool(v *Values) Value { return Value{Text: v.School} }

func setSchool(v *Values, to Value) bool {
	v.School = to.Text
	return true
}

func getZone(v *Values) Value { return Value{Text: v.Zone.Name} }

// setZone is called only if the name has changed. An unchanged zone keeps its stored UTC offsets, because those have
// determined the days of existing records.
func setZone(v *Values, to Value) bool {
	if to.Text == "" || to.Text == "Local" { // These load UTC and the zone of this machine.
		return false
	}
	location, err := time.LoadLocation(to.Text)
	if err != nil {
		return false
	}
	v.Zone, err = attendance.SiteZone(location, v.now.Time())
	return err == nil
}

// getCountsFrom returns the first day on which attendance counts, or the word "always" or "undecided" as the unit.
func getCountsFrom(v *Values) Value {
	text := attendance.FormatCountsFrom(v.CountsFrom)
	if v.CountsFrom == 0 || v.CountsFrom == attendance.Undecided {
		return Value{Unit: text}
	}
	return Value{Text: text}
}

// getNoRequests returns whether pupils are barred from requesting leave themselves.
func getNoRequests(v *Values) Value { return YesOrNo(v.NoRequests) }

func setNoRequests(v *Values, to Value) bool {
	v.NoRequests = to.IsYes()
	return true
}

// getYears returns the number of finished school years whose data is kept.
func getYears(v *Values) Value { return v.limit(v.KeepYears) }

func setYears(v *Values, to Value) bool { return setLimit(&v.KeepYears, to, attendance.MaxKeepYears) }

// getCoordinateDays returns for how many days the coordinates of a check-in are kept.
func getCoordinateDays(v *Values) Value { return v.limit(v.LocationDays()) }

func setCoordinateDays(v *Values, to Value) bool {
	return setLimit(&v.CoordinateDays, to, attendance.MaxCoordinateDays)
}

// unlimited is the value of a retention limit that waits for the school's choice. Its field is empty, so that only a
// number that the administrator has typed counts as a choice.
var unlimited = Value{Unit: "unlimited"}

// limit returns the value of the retention limit n, which is 0 if the school has not chosen it.
func (v *Values) limit(n uint32) Value {
	if v.IsHeld || n == 0 {
		return unlimited
	}
	return Value{Text: fmt.Sprint(n)}
}

func setLimit(limit *uint32, to Value, maxValue uint64) bool {
	n, err := strconv.ParseUint(to.Text, 10, 32)
	if err != nil || n == 0 || n > maxValue {
		return false
	}
	*limit = uint32(n)
	return true
}

// getMargin returns the number of events that are kept after every export target has received them.
func getMargin(v *Values) Value { return Value{Text: fmt.Sprint(v.ExportMargin)} }

func setMargin(v *Values, to Value) bool {
	n, err := strconv.ParseUint(to.Text, 10, 63)
	if err != nil {
		return false
	}
	v.ExportMargin = n
	return true
}

// Unit is a unit of durations.
type Unit struct {
	Name string
	size attendance.Millis
}

// Units lists the units in which a duration can be entered, the largest first.
var Units = []Unit{{"day", attendance.DayMillis}, {"hour", 3_600_000}, {"minute", 60_000}, seconds, {"ms", 1}}

var seconds = Unit{"second", 1_000}

// duration returns the Setting for a duration in attendance.Params. It is shown in the largest unit that leaves no
// remainder.
func duration(name string, field func(*Values) *attendance.Millis) Setting {
	get := func(v *Values) Value {
		m := *field(v)
		for _, u := range Units {
			if m != 0 && m%u.size == 0 {
				return Value{fmt.Sprint(int64(m / u.size)), u.Name}
			}
		}
		return Value{"0", seconds.Name}
	}

	set := func(v *Values, to Value) bool {
		n, err := strconv.ParseUint(to.Text, 10, 63)
		if err != nil {
			return false
		}
		for _, u := range Units {
			if u.Name == to.Unit && n <= uint64(attendance.MaxMillis/u.size) {
				*field(v) = attendance.Millis(n) * u.size
				return true
			}
		}
		return false
	}
	return Setting{Name: name, Section: Advanced, Kind: Duration, get: get, set: set}
}
