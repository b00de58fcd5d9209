package calendar

import (
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/ui/texts"
)

type monthDay struct {
	month time.Month
	day   int
}

// fixedHolidays contains the text keys of Indonesia's national holidays that have the same date every year.
var fixedHolidays = map[monthDay]string{
	{time.January, 1}:   "national.new_year",
	{time.May, 1}:       "national.labour",
	{time.June, 1}:      "national.pancasila",
	{time.August, 17}:   "national.independence",
	{time.December, 25}: "national.christmas",
}

// FixedHolidays returns Indonesia's national holidays with a fixed date, from a day to the end of its school year. In
// June, it includes the next school year. Doing so earlier would make that year's calendar look complete.
//
// It omits the movable holidays, such as Idulfitri, and collective leave: the government decrees their dates each year.
func FixedHolidays(from attendance.Day, lang texts.Language) Calendar {
	const daysInJune = 30
	// A school year begins on 1 July. Adding 30 days moves exactly the days of June into the next school year.
	end := (from + daysInJune).FirstOfSchoolYear().Time().AddDate(1, 0, 0)

	var c Calendar
	for day := from; day.Time().Before(end); day++ {
		date := day.Time()
		if key, isHoliday := fixedHolidays[monthDay{date.Month(), date.Day()}]; isHoliday {
			c.Entries = append(c.Entries, newEntry(lang.Text(key), attendance.Dates{First: day, Last: day}))
		}
	}
	return c
}
