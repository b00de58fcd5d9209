package admin

import (
	"errors"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/structure"
)

// The school chooses how long it keeps attendance records and the coordinates of check-ins. This file shows on the
// settings page what is kept, and what a change of those periods would delete.

// describeRetention adds to the settings page the first day whose records are kept, the date of an announced deletion,
// the day of the oldest stored event, and whether the school must choose how long to keep its data.
func describeRetention(tx structure.Reader, today attendance.Day, d *Params) error {
	first := tx.Params().FirstKeptDay(today)
	d.FirstKept = first.Time()
	if announced := tx.Retention(); announced.Before == first {
		d.DeleteOn = announced.Due.Time()
	}

	day, errDay := tx.OldestDay()
	needsChoice, err := tx.NeedsRetentionChoice(today)
	if err := errors.Join(errDay, err); err != nil {
		return err
	}
	d.Oldest, d.NeedsChoice = day.Time(), needsChoice
	return nil
}

// lossOf returns the days before which coordinates and records may be deleted as a result of changing the settings. A
// day is set only if the change shortens that retention period, or is the school's first choice of retention.
func lossOf(before, after settings.Values, now attendance.Millis) Loss {
	today, _ := after.Zone.Day(now)
	// IsHeld means that deletion is suspended until the school makes its first choice.
	chosen := before.IsHeld && !after.IsHeld
	hasChosenYears := before.KeepYears == 0 && after.KeepYears != 0
	bound := func(shorter bool, first attendance.Day) time.Time {
		if chosen || shorter {
			return first.Time()
		}
		return time.Time{}
	}
	return Loss{
		Coordinates: bound(after.LocationDays() < before.LocationDays(), after.FirstLocatedDay(today)),
		Records:     bound(hasChosenYears || after.Years() < before.Years(), after.FirstKeptDay(today)),
	}
}
