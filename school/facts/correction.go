package facts

import (
	"cmp"
	"fmt"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/access"
	"hadir/school/problem"
)

var corrections = Kind{
	Of:         attendance.CorrectionFact,
	Collection: "corrections",
	Rights: Rights{
		List:   access.SignedIn.About(access.People),
		Get:    access.SignedIn.About(access.Person),
		Create: access.Staff.About(access.Person),
		Change: access.Staff.About(access.Person),
		Delete: access.Staff.About(access.Person),
	},
	filters: []string{"date", "from", "to", "user_id"},
	read:    readCorrection,
	check:   checkCorrection,
}

var allCodes = append([]attendance.Code{0, attendance.Present, attendance.Absent}, noteCodes...)

var errOtherDay = problem.Forbidden(
	fmt.Sprintf("Teachers correct today and the %d days before. Ask an administrator.", attendance.NoteDaysBack))

func readCorrection(r reader, old attendance.Content) attendance.Content {
	c := as[attendance.Correction](old)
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

func checkCorrection(s *access.Scope, c attendance.Content) error {
	day := as[attendance.Correction](c).Day
	if day < s.Today()-attendance.NoteDaysBack || day > s.Today() {
		// A session of tomorrow may have opened.
		if running, err := s.IsRunning(day, c.Subject()); !running {
			return cmp.Or(err, error(errOtherDay))
		}
	}
	return s.Need(c.Subject())
}
