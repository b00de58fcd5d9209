package pages

import (
	"fmt"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// describeRetention adds to the settings what is kept on a day, and what is about to be deleted.
func describeRetention(tx *store.ReadTx, today attendance.Day, d *ui.Params) (err error) {
	first := tx.Params().FirstKeptDay(today)
	d.FirstKept = first.Time()
	if announced := tx.Retention(); announced.Before == first {
		d.DeleteOn = announced.Due.Time()
	}

	m := tx.Meta()
	d.Upgrading = m.Level < attendance.ChoiceLevel
	if d.Held, err = admin.AwaitsChoice(tx); err != nil || m.FirstSeq > m.Seq {
		return err
	}
	oldest, err := tx.Event(m.FirstSeq)
	day, _ := tx.Params().Zone.Day(oldest.At)
	d.Oldest = day.Time()
	return err
}

// retentionTexts returns the school years and the days for coordinates as the form has them. They are empty while
// data is held, so that only numbers which were typed count as a choice.
func retentionTexts(p attendance.Params, held bool) (years, days string) {
	if held {
		return "", ""
	}
	return fmt.Sprint(p.Years()), fmt.Sprint(p.LocationDays())
}

// limitOf returns a result of retentionTexts as a value in the list of changes.
func limitOf(text string) ui.Quantity {
	if text == "" {
		return ui.Quantity{Unit: "unlimited"}
	}
	return ui.Quantity{Value: text}
}

// retention sets the school years and the days for coordinates that a form changes, and returns the invalid fields.
// While data is held, the form needs both or neither.
func (f *form) retention(p *attendance.Params, held bool) (wrong []invalid.Field) {
	choosing := held && f.text(yearsField)+f.text(daysField) != ""
	read := func(name, present string, limit uint64, to *uint32) {
		// A default stays unset, so that the form works at every command level.
		text := f.text(name)
		if !choosing && (text == "" || text == present) {
			return
		}
		n, err := strconv.ParseUint(text, 10, 32)
		if err != nil || n == 0 || n > limit {
			wrong = append(wrong, invalid.New(name, invalid.Range, 1, limit))
		}
		*to = uint32(n)
	}

	years, days := retentionTexts(*p, held)
	read(yearsField, years, attendance.MaxKeepYears, &p.KeepYears)
	read(daysField, days, attendance.MaxCoordinateDays, &p.CoordinateDays)
	return wrong
}

// lossOf returns what a change of the parameters releases for deletion.
func lossOf(before, after attendance.Params, held bool, now attendance.Millis) ui.Loss {
	today, _ := after.Zone.Day(now)
	chosen := held && after.CoordinateDays != 0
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
