package facts

import (
	"cmp"

	"hadir/attendance"
	"hadir/attendance/invalid"
)

var assignments = Kind{
	Of:         attendance.AssignmentFact,
	Collection: "assignments",
	Rights:     adminsOnly,
	filters:    []string{"date", "from", "to", "user_id"},
	read:       readAssignment,
}

var targets = []attendance.Target{attendance.ToSite, attendance.ToGroup, attendance.ToPerson}

func readAssignment(r reader, old attendance.Content) attendance.Content {
	a := as[attendance.Assignment](old)
	var to attendance.Target
	hasTarget := choice(r, "to", &to, targets)
	group, user := r.ID("group_id"), r.ID("user_id")
	if group != 0 || user != 0 || to == attendance.ToSite {
		a.GroupID, a.UserID = group, user
	} else {
		r.requireIfNew("to", hasTarget) // a forgotten id must not select the site
	}
	if hasTarget && to != a.To() {
		r.Check(invalid.New("to", invalid.Conflict, "group_id or user_id"))
	}
	a.ScheduleID = cmp.Or(r.ID("schedule_id"), a.ScheduleID)
	r.requireIfNew("since", r.day("since", &a.Since))
	if !r.day("until", &a.Until) && r.isNew {
		a.Until = attendance.Forever
	}
	return a
}
