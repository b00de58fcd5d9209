package facts

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
)

// specialDays defines the API for special days, which override the weekly schedule on a range of dates. A special day
// with sessions sets other hours, as in Ramadan. Without sessions, it is a holiday. Without groups, it applies to the
// whole school.
var specialDays = Kind{
	Of:         attendance.SpecialDayFact,
	Collection: "special-days",
	Permissions: Permissions{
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

// readSpecialDay returns old with the fields of a request applied.
func readSpecialDay(r reader, old attendance.Content) attendance.Content {
	s := as[attendance.SpecialDay](old)
	r.text("name", &s.Name)
	r.dates(&s.Dates)
	if groups, ok := r.IDs("groups", attendance.MaxSpecialGroups); ok {
		s.Groups = groups
	}
	r.classWeek(&s.ClassWeek, s.Groups)
	// An exception exempts the author, whose own attendance must not change. completeSpecialDay sets it anew.
	s.Except = attendance.Exception{}
	s.Rank = 0
	if keep := r.Bool("keep_days_off"); keep != nil {
		s.KeepDaysOff = *keep
	}
	// The field kind is not stored. It must agree with the sessions, so that omitting them cannot create a holiday by
	// accident.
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

// ends reads the time at which the special hours end on each weekday, such as 10:30 on Fridays. null keeps the end of
// the last session. If the field is absent, ends keeps the existing end times that fit the sessions. An API client that
// is unaware of the field therefore preserves them.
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

// completeSpecialDay fills in what the server decides: the default for how a group's special day combines with the
// hours of its members' classes (ClassWeek), and the exception that keeps the caller's own attendance codes unchanged.
func completeSpecialDay(s *access.Scope, old attendance.Fact, c attendance.Content) (attendance.Content, error) {
	if day, ok := c.(attendance.SpecialDay); ok {
		day.ClassWeek = cmp.Or(day.ClassWeek, defaultClassWeek(old.Content, day))
		before, exists := old.Content.(attendance.SpecialDay)
		if exists && day.Name != before.Name && day.HasHoursOf(before) {
			day.Except = before.Except // A new name changes no one's hours.
			return day, nil
		}
		c = day
	}
	return keepOwnCodes(s, old, c)
}

// checkSpecialDay lets the front desk and the principal set today's hours, and close the whole school for today. They
// may touch only entries with KeepDaysOff, so they cannot change or delete a holiday that an administrator has entered.
func checkSpecialDay(s *access.Scope, c attendance.Content) error {
	day := as[attendance.SpecialDay](c)
	may, err := s.SetsHours(day.Days())
	if err != nil {
		return err
	}
	setsHours := len(day.Sessions) > 0
	if may && day.KeepDaysOff && (setsHours || closesSchool(day)) {
		return nil
	}
	return errAdminsOnly
}

// closesSchool reports whether c is a day off for everyone.
func closesSchool(c attendance.Content) bool {
	day, ok := c.(attendance.SpecialDay)
	return ok && len(day.Groups)+len(day.Sessions) == 0
}

// withSpecialDay returns a copy of a person's facts in which day replaces old, which is zero for a new special day. The
// added fact has the id 0.
func withSpecialDay(all []attendance.Fact, old attendance.Fact, day attendance.SpecialDay) []attendance.Fact {
	day.Rank = old.Order()
	return withFact(withoutSpecialDay(all, old.ID), attendance.Fact{Content: day})
}

// withFact adds a fact that is about to be stored to a person's facts. It comes last, unless it is an edited special
// day, which keeps its position.
func withFact(all []attendance.Fact, f attendance.Fact) []attendance.Fact {
	if as[attendance.SpecialDay](f.Content).Rank == 0 {
		return append(all, f)
	}
	i, _ := slices.BinarySearchFunc(all, f, attendance.CompareOrder)
	return slices.Insert(all, i, f)
}
