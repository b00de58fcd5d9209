package pages

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/input"
	"hadir/school/register"
	"hadir/ui"
)

// countOf counts the members of groups, each person once.
func countOf(rolls ...register.Roll) (c ui.Count) {
	seen := make(map[uint64]bool)
	for _, roll := range rolls {
		for _, m := range roll.Members {
			if seen[m.ID] {
				continue
			}
			seen[m.ID] = true
			c.Add(codeOf(m))
			c.Left += oneIf(m.Left())
			c.Requests += oneIf(hasRequest(m))
			c.Visitors += oneIf(isVisitor(m))
		}
	}
	return c
}

// codeOf returns the code of a member of a group. A membership that ended at midnight has none until the leader has
// begun the day.
func codeOf(m register.Member) ui.Code { return ui.Code(cmp.Or(m.Code, attendance.NoSchool).String()) }

func hasRequest(m register.Member) bool { return m.HasLeave(attendance.Requested) }

func isVisitor(m register.Member) bool { return m.Code == attendance.NoSchool && m.Arrived() }

func hasCode(code ui.Code) func(register.Member) bool {
	return func(m register.Member) bool { return codeOf(m) == code }
}

// filters select members, by the value of the parameter show. Each figure of ui.Count has one with its name.
var filters = map[string]func(register.Member) bool{
	"present":   hasCode(ui.Present),
	"late":      hasCode(ui.Late),
	"sick":      hasCode(ui.Sick),
	"excused":   hasCode(ui.Excused),
	"on_duty":   hasCode(ui.OnDuty),
	"absent":    hasCode(ui.Absent),
	"not_yet":   hasCode(ui.NotYet),
	"no_school": hasCode(ui.NoSchool),
	"left":      register.Member.Left,
	"requests":  hasRequest,
	"visitors":  isVisitor,

	"all":     func(register.Member) bool { return true },
	"arrived": register.Member.Arrived,
	"missing": register.Member.Missing,
	"leave":   func(m register.Member) bool { return m.Excused() && m.Code != attendance.Sick },
}

// readFilter returns the parameter show, which is a key of filters or "".
func readFilter(q *input.Query) string {
	show := q.Text("show")
	if show != "" && filters[show] == nil {
		q.Wrong("show", invalid.Choice, strings.Join(slices.Sorted(maps.Keys(filters)), ", "))
	}
	return show
}
