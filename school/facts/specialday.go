package facts

import (
	"context"
	"slices"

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

// HoursChange is new hours for one session of the site on one day.
type HoursChange struct {
	Name    string
	Day     attendance.Day
	Session uint8 // from 1
	Hours   attendance.Hours
}

// SetHours stores a change as a special day. The other sessions stay as they are, and so do the margins of this one.
func SetHours(ctx context.Context, c *access.Caller, key string, change HoursChange) error {
	day := change.Day
	special := attendance.SpecialDay{Name: change.Name, KeepDaysOff: true}
	special.Dates = attendance.Dates{First: day, Last: day}
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		site, err := s.SiteFacts(day.Only())
		special.Sessions = slices.Clone(site.Sessions(day))
		return err
	}); err != nil {
		return err
	}
	if change.Session == 0 || int(change.Session) > len(special.Sessions) {
		return invalid.New("session", invalid.OutOfRange)
	}

	h, old := change.Hours, &special.Sessions[change.Session-1]
	h.Opens, h.Closes = old.Opens, old.Closes
	h.EarlyTolerance = old.EarlyTolerance
	*old = h
	_, err := Replace(ctx, c, key, 0, special)
	return err
}
