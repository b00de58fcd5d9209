package pages

import (
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// The school chooses how long it keeps attendance records and the coordinates of check-ins. This file shows on the
// settings page what is kept, and what a change of those periods would delete.

// describeRetention adds to the settings page the first day whose records are kept, the date of an announced deletion,
// and the day of the oldest stored event.
func describeRetention(tx *store.ReadTx, today attendance.Day, d *ui.Params) error {
	first := tx.Params().FirstKeptDay(today)
	d.FirstKept = first.Time()
	if announced := tx.Retention(); announced.Before == first {
		d.DeleteOn = announced.Due.Time()
	}

	m := tx.Meta()
	if m.FirstSeq > m.Seq { // No event is stored.
		return nil
	}
	oldest, err := tx.Event(m.FirstSeq)
	if err != nil {
		return err
	}
	day, _ := tx.Params().Zone.Day(oldest.At)
	d.Oldest = day.Time()
	return nil
}

// lossOf returns the days before which coordinates and records may be deleted as a result of changing the settings. A
// day is set only if the change shortens that retention period, or is the school's first choice of retention.
func lossOf(before, after settings.Values, now attendance.Millis) ui.Loss {
	today, _ := after.Zone.Day(now)
	// IsHeld means that deletion is suspended until the school makes its first choice.
	chosen := before.IsHeld && !after.IsHeld
	bound := func(shorter bool, first attendance.Day) time.Time {
		if chosen || shorter {
			return first.Time()
		}
		return time.Time{}
	}
	return ui.Loss{
		Coordinates: bound(after.LocationDays() < before.LocationDays(), after.FirstLocatedDay(today)),
		Records:     bound(after.Years() < before.Years(), after.FirstKeptDay(today)),
	}
}
