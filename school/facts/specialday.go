package facts

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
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

	complete: completeSpecialDay,
}

func readSpecialDay(r reader, old attendance.Content) attendance.Content {
	s := as[attendance.SpecialDay](old)
	r.text("name", &s.Name)
	r.dates(&s.Dates)
	if groups, ok := r.IDs("groups", attendance.MaxSpecialGroups); ok {
		s.Groups = groups
	}
	r.classWeek(&s.ClassWeek, s.Groups)
	s.Except = attendance.Exception{} // that of another author ends with this decision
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
	s.Ends = r.ends(s)
	return s
}

// ends reads the end time for each weekday. If the field is absent, it keeps the existing ends that fit the sessions.
// An API client that is unaware of ends therefore preserves them.
func (r reader) ends(s attendance.SpecialDay) (ends attendance.Ends) {
	raw, ok := r.Raw("ends")
	if !ok {
		for i, end := range s.Ends {
			if s.Admits(end) {
				ends[i] = end
			}
		}
		return ends
	}

	for i, item := range r.weekdays("ends", raw) {
		if string(item) == "null" {
			continue
		}
		var text string
		field := fmt.Sprintf("ends[%d]", i)
		isText := json.Unmarshal(item, &text) == nil
		end, isMinute := attendance.ParseMinute(text)
		ends[i] = attendance.EndAfter(attendance.Extent(s.Sessions).Start, end)
		if !isText || !isMinute {
			r.Wrong(field, invalid.NotMinute)
		} else if !s.Admits(ends[i]) {
			r.Wrong(field, invalid.OutOfRange)
		}
	}
	return ends
}

func completeSpecialDay(s *access.Scope, old attendance.Fact, c attendance.Content) (attendance.Content, error) {
	if day, ok := c.(attendance.SpecialDay); ok {
		day.ClassWeek = cmp.Or(day.ClassWeek, defaultClassWeek(s, old.Content, day))
		c = day
	}
	return keepOwnLetters(s, old, c)
}

// checkSpecialDay lets the front desk set the hours of its day.
func checkSpecialDay(s *access.Scope, c attendance.Content) error {
	day := as[attendance.SpecialDay](c)
	may, err := s.SetsHours(day.Days())
	if err != nil || (may && len(day.Sessions) > 0 && day.KeepDaysOff) {
		return err
	}
	return errAdminsOnly
}

// HoursChange sets new hours for one of the school's sessions on one day.
type HoursChange struct {
	Name    string
	Day     attendance.Day
	Session uint8 // from 1
	Hours   attendance.Hours

	Confirmed string // see [AddSpecialDay]
}

// SetHours stores a change as a special day. The other sessions stay as they are, and so do the margins of this one.
// A cut-off that was left where it was moves with a start that passes it.
func SetHours(ctx context.Context, c *access.Caller, key string, change HoursChange) error {
	day := change.Day
	special := attendance.SpecialDay{Name: change.Name, KeepDaysOff: true}
	special.Dates = attendance.Dates{First: day, Last: day}
	var isRetry bool
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		site, err := s.SiteFacts(day.Only())
		if err != nil {
			return err
		}
		special.Sessions = slices.Clone(site.Timetable(day))
		_, isRetry, err = s.Key(c.Principal(), key)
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
	if h.AbsentFrom < h.Start && (h.AbsentFrom == old.AbsentFrom.OnClock() || isRetry) {
		h.AbsentFrom = min(h.Start+old.AbsentFrom-old.Start, h.End)
	}
	if err := h.Check(); err != nil {
		return err
	}
	*old = h
	return addConfirmed(ctx, c, key, special, change.Confirmed)
}
