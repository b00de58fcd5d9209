package settings

import (
	"fmt"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file converts between the parameters and their values.

func getSchool(v *Values) Value { return Value{Text: v.School} }

func setSchool(v *Values, to Value) bool {
	v.School = to.Text
	return true
}

func getZone(v *Values) Value { return Value{Text: v.Zone.Name} }

// setZone runs only for another name. The offsets of the present zone stay, because they have placed records into days.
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

func getCountsFrom(v *Values) Value {
	text := attendance.FormatCountsFrom(v.CountsFrom)
	if v.CountsFrom == 0 || v.CountsFrom == attendance.Undecided {
		return Value{Unit: text}
	}
	return Value{Text: text}
}

// setCountsFrom removes the date for an empty text. An undecided school then keeps waiting.
func setCountsFrom(v *Values, to Value) bool {
	if to.Text == "" {
		if v.CountsFrom != attendance.Undecided {
			v.CountsFrom = 0
		}
		return true
	}
	day, err := attendance.ParseDay(to.Text)
	if err != nil {
		return false
	}
	v.CountsFrom = day
	return attendance.CheckDay("", day) == nil
}

func getNoRequests(v *Values) Value { return YesOrNo(v.NoRequests) }

func setNoRequests(v *Values, to Value) bool {
	v.NoRequests = to.IsYes()
	return true
}

func getYears(v *Values) Value { return v.limit(v.Years()) }

func setYears(v *Values, to Value) bool { return setLimit(&v.KeepYears, to, attendance.MaxKeepYears) }

func getCoordinateDays(v *Values) Value { return v.limit(v.LocationDays()) }

func setCoordinateDays(v *Values, to Value) bool {
	return setLimit(&v.CoordinateDays, to, attendance.MaxCoordinateDays)
}

// limit has no text while data is held, so that only a number that was typed counts as a choice.
func (v *Values) limit(n uint32) Value {
	if v.IsHeld {
		return Value{Unit: "unlimited"}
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

// Units start with the largest.
var Units = []Unit{{"day", attendance.DayMillis}, {"hour", 3_600_000}, {"minute", 60_000}, seconds, {"ms", 1}}

var seconds = Unit{"second", 1_000}

// duration returns the row of a parameter. Its value has the largest unit that leaves no remainder.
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
