package facts

import (
	"cmp"

	"hadir/attendance"
	"hadir/attendance/invalid"
)

func (r reader) correction(c attendance.Correction) attendance.Correction {
	r.subject(&c.UserID)
	r.Require("user_id", c.UserID != 0)
	r.requireIfNew("date", r.day("date", &c.Day))
	c.Session = cmp.Or(c.Session, 1)
	r.session(&c.Session)
	r.override("in", &c.In)
	r.override("out", &c.Out)
	choice(r, "code", &c.Code, allCodes)
	r.text("reason", &c.Reason)
	r.text("text", &c.Text)
	return c
}

func (r reader) override(field string, to *attendance.Override) {
	parse(r, to, attendance.ParseOverride, invalid.New(field, invalid.Choice, "keep, none, a time such as 07:00"))
}
