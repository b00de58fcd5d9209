package checklist

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/items"
)

// homeroomsYear stores [Year.Begins] of the last school year whose homeroom teachers are confirmed.
var homeroomsYear = items.Plain[attendance.Day]("homerooms")

// NewHomerooms is the checklist step that assigns homeroom teachers for a new school year. It is like [Homerooms], but
// stays open until [ConfirmHomerooms]. A class keeps its teacher when its pupils move up a grade, so having a teacher
// does not show that the school has chosen one for the new year.
func NewHomerooms(s School) (Progress, error) {
	confirmed, _, err := homeroomsYear.Get(unchecked.Tx(s))
	if err != nil || confirmed != s.Year.Begins {
		return Progress{}, err
	}
	return Homerooms(s)
}

// ConfirmHomerooms records that the homeroom teachers are chosen for the new school year. It does nothing outside the
// change of the year. The caller must be an administrator.
func ConfirmHomerooms(ctx context.Context, c *access.Caller) error {
	var year Year
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		year, err = ReadYear(s)
		return err
	})
	if err != nil || year.Begins == 0 {
		return err
	}
	return homeroomsYear.Update(ctx, items.For(c), func(confirmed *attendance.Day) error {
		*confirmed = year.Begins
		return nil
	})
}
