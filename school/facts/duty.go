package facts

import (
	"hadir/attendance"
)

func (r reader) duty(d attendance.Duty) attendance.Duty {
	r.subject(&d.UserID)
	r.Require("user_id", d.UserID != 0)
	r.requireIfNew("kind", choice(r, "kind", &d.Post, dutyKinds))
	r.dates(&d.Dates)
	if n, ok := r.Int("weekday", 0, len(attendance.Week{})); ok {
		d.Weekday = uint8(n)
	}
	return d
}
