package facts

import (
	"cmp"
	"encoding/json"
	"fmt"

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
		Create: access.TodaysHours,
		Change: access.TodaysHours,
		Delete: access.TodaysHours,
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
	s.Except = attendance.Exception{} // keepOwnLetters sets a new exception if the caller needs one.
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

// checkSpecialDay lets the front desk and the principal set today's hours, and close the whole school for today. They
// may touch only entries with KeepDaysOff, so they cannot change or delete a holiday that an administrator has entered.
func checkSpecialDay(s *access.Scope, c attendance.Content) error {
	day := as[attendance.SpecialDay](c)
	may, err := s.SetsHours(day.Days())
	if err != nil || (may && day.KeepDaysOff && (len(day.Sessions) > 0 || closesSchool(day))) {
		return err
	}
	return errAdminsOnly
}

// closesSchool reports whether c is a day off for everyone.
func closesSchool(c attendance.Content) bool {
	day, ok := c.(attendance.SpecialDay)
	return ok && len(day.Groups)+len(day.Sessions) == 0
}
