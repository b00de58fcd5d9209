package facts

import "github.com/hadir-school/hadir/attendance"

var duties = Kind{
	Of:         attendance.DutyFact,
	Collection: "duties",
	Rights:     adminsOnly,
	filters:    []string{"date", "from", "to", "user_id"},
	read:       readDuty,
	lasts:      true,
}

var dutyKinds = []attendance.DutyKind{attendance.FrontDeskDuty, attendance.PrincipalDuty, attendance.CounsellorDuty}

func readDuty(r reader, old attendance.Content) attendance.Content {
	d := as[attendance.Duty](old)
	r.subject(&d.UserID)
	r.Require("user_id", d.UserID != 0)
	r.requireIfNew("kind", choice(r, "kind", &d.Post, dutyKinds))
	r.dates(&d.Dates)
	if n, ok := r.Int("weekday", 0, len(attendance.Week{})); ok {
		d.Weekday = uint8(n)
	}
	return d
}
