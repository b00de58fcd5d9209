package facts

import (
	"hadir/attendance"
	"hadir/attendance/invalid"
)

func (r reader) specialDay(s attendance.SpecialDay) attendance.SpecialDay {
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
