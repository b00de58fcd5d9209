package facts

import (
	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/access"
)

var specialDays = Kind{
	Of:         attendance.SpecialDayFact,
	Collection: "special-days",
	Rights: Rights{
		List:   access.SignedIn,
		Get:    access.SignedIn,
		Create: access.FrontDesk,
		Change: access.FrontDesk,
		Delete: access.FrontDesk,
	},
	filters: []string{"date", "from", "to"},
	read:    readSpecialDay,
	check:   checkSpecialDay,
}

func readSpecialDay(r reader, old attendance.Content) attendance.Content {
	s := as[attendance.SpecialDay](old)
	r.text("name", &s.Name)
	r.dates(&s.Dates)
	if groups, ok := r.IDs("groups", attendance.MaxSpecialGroups); ok {
		s.Groups = groups
	}
	if keep := r.Bool("keep_days_off"); keep != nil {
		s.KeepDaysOff = *keep
	}
	effect, hasEffect := r.Text("kind", maxWord)
	r.requireIfNew("kind", hasEffect)
	if raw, ok := r.Raw("sessions"); ok {
		s.Sessions = r.sessions("sessions", raw)
	} else if effect == "off" {
		s.Sessions = nil
	}
	if hasEffect && effect != s.Effect() {
		r.Wrong("kind", invalid.Choice, "off (without sessions), hours (with sessions)")
	}
	return s
}

// checkSpecialDay lets the front desk set the hours of its day.
func checkSpecialDay(s *access.Scope, c attendance.Content) error {
	if day := as[attendance.SpecialDay](c); s.Everyone() && len(day.Sessions) > 0 && day.KeepDaysOff {
		return nil
	}
	return errAdminsOnly
}
