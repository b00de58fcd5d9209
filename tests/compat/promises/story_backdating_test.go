package promises_test

import (
	"fmt"
	"strings"
)

// createClass creates a class of new pupils, whose membership and school hours begin with the last month.
func (s *school) createClass(name string, size int) (class int, pupils []int) {
	for n := range size {
		who := fmt.Sprint(name, n)
		body := object{"name": who, "email": strings.ToLower(who) + "@school.example", "role": "student"}
		pupils = append(pupils, s.do("create "+who, "POST /users", body).id())
	}
	return s.createScheduledGroup(name, "class", pupils), pupils
}

// createScheduledGroup creates a group whose memberships and hours begin with the last month.
func (s *school) createScheduledGroup(name, kind string, members []int) int {
	first := s.lastMonth(1)
	group := s.do("create "+name, "POST /groups", object{"name": name, "kind": kind}).id()
	s.do("members of "+name, fmt.Sprintf("POST /groups/%d/join", group), object{"users": members, "since": first})
	hours := s.do("hours of "+name, "POST /schedules", object{"name": name, "since": first, "week": week("07:00")})
	s.do("assign the hours of "+name, "POST /assignments",
		object{"to": "group", "group_id": group, "schedule_id": hours.id(), "since": first})
	return group
}

// backdate changes the members of a class within a closed month. The responses must name that month, and its revision
// must keep all pupils. It also undoes a graduation, which must not bring back a pupil who left before it.
func (s *school) backdate() {
	if !since(s.release, "0.6.0") {
		return
	}
	class, p := s.createClass("Melati", 3)
	group := fmt.Sprint("/groups/", class)
	leave := func(user int, date string) response {
		body := object{"users": []int{user}, "since": date, "until": date}
		return s.do("leave Melati on "+date, "POST "+group+"/join", body)
	}
	recap := "/recap" + s.closeFor("class Melati", class)
	month := s.lastMonth(1)[:len("2006-01")]

	const file = "name,nis,role,class\nNewcomer,7001,student,Melati\n"
	preview := s.job("backdated import", "POST /imports?dry_run=true&on="+s.lastMonth(20), file).body
	s.expect("closed months of a backdated import", joinField(list(preview, "closed_months"), "month"), month)
	s.expect("past days of a backdated import", joinField(list(preview, "past_days"), "first"), s.lastMonth(20))

	left := leave(p[0], s.lastMonth(1))
	s.expect("closed months of a backdated departure", left.header.Get("X-Hadir-Closed-Months"), month)
	revision := s.do("revision before a backdated departure", "GET "+recap+"&revision=1", nil)
	rows := list(list(revision.body, "items")[0], "rows")
	s.expect("pupils in that revision", joinField(rows, "name"), "Melati0 Melati1 Melati2")
	s.sign(recap, recap+"&revision=1")

	s.do("graduate", "POST /groups/promote", object{"from": class, "graduate": true, "on": s.date(30)})
	leave(p[1], s.date(20))
	s.do("undo a graduation", "DELETE "+group+"/promotion", nil)
	afterwards := group + "?date=" + s.date(30)
	members := list(s.read(nil, afterwards), "members")
	s.expect("members after an undone graduation", fmt.Sprint(members), fmt.Sprint(p[2:]))
	s.keep(afterwards)
}

// joinField returns one text field of each item, separated by spaces.
func joinField(items []any, name string) string {
	var values []string
	for _, item := range items {
		values = append(values, text(item, name))
	}
	return strings.Join(values, " ")
}
