package facts

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
)

// assignments apply a schedule to a person, a group or the whole school (the site) for a range of days. For example,
// grade 1 gets the schedule with shorter days from July on. This file reads an assignment from a request.
var assignments = Kind{
	Of:          attendance.AssignmentFact,
	Collection:  "assignments",
	Permissions: adminsOnly,
	filters:     []string{"date", "from", "to", "user_id"},
	read:        readAssignment,
	complete:    completeAssignment,
}

var targets = []attendance.Target{attendance.ToSite, attendance.ToGroup, attendance.ToPerson}

// readAssignment returns old, which is nil for a new assignment, with the fields of a request.
func readAssignment(r reader, old attendance.Content) attendance.Content {
	a := as[attendance.Assignment](old)
	var to attendance.Target
	hasTarget := choice(r, "to", &to, targets)
	group, user := r.ID("group_id"), r.ID("user_id")
	if group != 0 || user != 0 || to == attendance.ToSite {
		a.GroupID, a.UserID = group, user
	} else {
		r.requireIfNew("to", hasTarget) // A forgotten id must not assign the schedule to the whole site.
	}
	if hasTarget && to != a.To() {
		r.Check(invalid.New("to", invalid.Conflict, "group_id or user_id"))
	}
	a.ScheduleID = cmp.Or(r.ID("schedule_id"), a.ScheduleID)
	r.requireIfNew("since", r.day("since", &a.Since))
	if !r.day("until", &a.Until) && r.isNew {
		a.Until = attendance.Forever
	}
	r.classWeek(&a.ClassWeek, a.NamedGroups())
	return a
}

// classWeek reads the field replaces_class: whether the hours of a department, such as a club, override the class
// schedule of its members who are also in a class.
func (r reader) classWeek(to *attendance.ClassWeek, groups []uint64) {
	switch replaces := r.Bool("replaces_class"); {
	case len(groups) == 0:
		*to = 0
		if replaces != nil && *replaces {
			r.Wrong("replaces_class", invalid.Requires, "a group")
		}
	case replaces == nil:
	case *replaces:
		*to = attendance.ReplaceClass
	default:
		*to = attendance.KeepClass
	}
}

// defaultClassWeek returns the ClassWeek for a change that does not specify it. The default is KeepClass. The result is
// 0 (unset) if the change names no group, or if the stored version already named groups, whose effect must stay the
// same.
func defaultClassWeek(old, changed attendance.Content) attendance.ClassWeek {
	isOld := old != nil && len(old.NamedGroups()) > 0
	if isOld || len(changed.NamedGroups()) == 0 {
		return 0
	}
	return attendance.KeepClass
}

// completeAssignment fills in the default ClassWeek. c is nil for a deletion.
func completeAssignment(_ *access.Scope, old attendance.Fact, c attendance.Content) (attendance.Content, error) {
	a, ok := c.(attendance.Assignment)
	if !ok {
		return c, nil
	}
	a.ClassWeek = cmp.Or(a.ClassWeek, defaultClassWeek(old.Content, a))
	return a, nil
}
