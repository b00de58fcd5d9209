package schoolday

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// This file counts today's attendance for the overviews. All of them use these functions, so that their numbers agree.
//
// A roll (register.Roll) is a group with each member's mark: the attendance code and times in the current session. A
// session "opens" some time before its start, when arrivals begin to count. A school with a gate records arrivals at
// its entrance. A school without a gate relies on roll calls.

// Everyone yields each member of the lists once, with the first group that contains the member.
func Everyone(rolls []register.Roll) iter.Seq2[*register.Member, *attendance.Group] {
	return func(yield func(*register.Member, *attendance.Group) bool) {
		var seen []bool // by id: ids are dense, and a map would take most of the time of a refresh
		for r := range rolls {
			for i := range rolls[r].Members {
				m := &rolls[r].Members[i]
				if len(rolls) > 1 {
					seen = append(seen, make([]bool, max(int(m.ID)+1-len(seen), 0))...)
					if seen[m.ID] {
						continue
					}
					seen[m.ID] = true
				}
				if !yield(m, &rolls[r].Group) {
					return
				}
			}
		}
	}
}

// CountOf counts the members of groups, each person once.
func CountOf(rolls ...register.Roll) (c ui.Count) {
	for m := range Everyone(rolls) {
		c.Add(PartOf(*m))
		c.IsUncounted = c.IsUncounted || m.IsUncounted
		c.Left += OneIf(m.Left())
		c.Requests += OneIf(HasRequest(*m))
		c.Visitors += OneIf(isVisitor(*m))
	}
	return c
}

// SummaryOf returns today's counts for some classes. Without a gate, the attendance rate covers only the classes whose
// roll call is taken.
func SummaryOf(classes []register.Roll) Summary {
	if !HasNoGate(classes) {
		return Summary{Count: CountOf(classes...), Share: shareOf(classes)}
	}

	var rolls Rolls
	var taken []register.Roll
	for _, class := range classes {
		// List the classes whose session has opened. Count those that start later, and keep their earliest start.
		if class.IsDue() {
			rolls.Classes = append(rolls.Classes, RollMark{Name: class.Group.Name, IsTaken: HasFigures(class)})
		} else if i := slices.IndexFunc(class.Members, func(m register.Member) bool { return m.IsLater }); i >= 0 {
			if start := page.WallTime(class.Members[i].Session.Start); rolls.StartLater == 0 ||
				start.Before(rolls.Start) {
				rolls.Start = start
			}
			rolls.StartLater++
		}
		if HasFigures(class) {
			taken = append(taken, class)
		}
	}
	rolls.Count = CountOf(taken...)
	return Summary{Count: CountOf(classes...), Share: shareOf(taken), Rolls: &rolls}
}

// HasFigures reports whether a class has meaningful counts: its session has opened, and its attendance is taken.
func HasFigures(class register.Roll) bool { return class.IsDue() && !class.IsUntaken() }

// HasNoGate reports whether some class lists belong to a school without a gate.
func HasNoGate(rolls []register.Roll) bool { return len(rolls) > 0 && rolls[0].NoGate }

// shareOf returns the attendance rate of some classes or departments. Every page that shows the rate calls it. It
// returns the zero value while most members' attendance is unknown: after a power cut, the few who have checked in
// would make the rate 100 %.
func shareOf(classes []register.Roll) (s Share) {
	unknown := 0
	for m := range Everyone(classes) {
		if m.IsUnknown() {
			unknown++
		} else if code := CodeOf(m.Mark); code != ui.NoSchool && !m.IsLater {
			s.Due++
			s.Came += OneIf(code.IsAttending())
			s.OnDuty += OneIf(code == ui.OnDuty)
		}
	}

	if s.Due == 0 || unknown > s.Due {
		return Share{}
	}
	s.Percent = recap.AttendedShare(attendance.Totals{ // A pupil who has yet to come counts as absent.
		attendance.Present: attendance.Halves(s.Came), attendance.OnDuty: attendance.Halves(s.OnDuty),
		attendance.Absent: attendance.Halves(s.Due - s.Came - s.OnDuty),
	}, 100)
	return s
}

// CountStaff returns today's counts for the staff in some lists. Without a gate, most staff are unknown until they save
// a roll call, so the total includes them: "2 of 9", and not "2 of 2".
func CountStaff(staff []register.Roll) StaffToday {
	today := StaffToday{Count: CountOf(staff...), Share: shareOf(staff)}
	if came := today.Present + today.Late; HasNoGate(staff) {
		today.Share = Share{Came: came, Due: came + today.Away()}
	}
	return today
}

// StaffOf returns the lists without their pupils. A club, for example, contains pupils.
func StaffOf(rolls []register.Roll) (staff []register.Roll) {
	for _, roll := range rolls {
		staff = append(staff, roll.Only(func(m register.Member) bool { return m.Role != attendance.Student }))
	}
	return staff
}

// Codes maps a mark's attendance code to the code that pages show. A member has the code 0 if the membership ended at
// midnight, and the leader has not yet begun the new day.
var Codes = [...]ui.Code{
	0: ui.NoSchool, attendance.Present: ui.Present, attendance.Late: ui.Late, attendance.Sick: ui.Sick,
	attendance.Excused: ui.Excused, attendance.OnDuty: ui.OnDuty, attendance.Absent: ui.Absent,
	attendance.NotYet: ui.NotYet, attendance.NoSchool: ui.NoSchool, attendance.Unknown: ui.Unknown,
}

// CodeOf returns the code that pages show for a mark.
func CodeOf(m attendance.Mark) ui.Code {
	if m.ShowsUnknown() {
		return ui.Unknown
	}
	return Codes[m.Code]
}

// PartOf returns the code under which ui.Count counts a member.
func PartOf(m register.Member) ui.Code {
	if m.IsLater && m.Code == attendance.NotYet {
		return ui.Later
	}
	return CodeOf(m.Mark)
}

// HasRequest reports whether a member has an undecided request for leave in the session.
func HasRequest(m register.Member) bool { return m.HasLeave(attendance.Requested) }

// isAway reports whether a member's attendance code is one of absence.
func isAway(m register.Member) bool {
	return m.Excused() || PartOf(m) == ui.Absent || PartOf(m) == ui.NotYet
}

// isVisitor reports whether a member has come on a day without school.
func isVisitor(m register.Member) bool { return m.Code == attendance.NoSchool && m.Arrived() }

func isIn(code ui.Code) func(register.Member) bool {
	return func(m register.Member) bool { return PartOf(m) == code }
}

// Filters select members, by the value of the parameter show. Each number in ui.Count has a filter of the same name.
var Filters = map[string]func(register.Member) bool{
	"present":   isIn(ui.Present),
	"late":      isIn(ui.Late),
	"sick":      isIn(ui.Sick),
	"excused":   isIn(ui.Excused),
	"on_duty":   isIn(ui.OnDuty),
	"absent":    isIn(ui.Absent),
	"unknown":   isIn(ui.Unknown),
	"not_yet":   isIn(ui.NotYet),
	"later":     isIn(ui.Later),
	"no_school": isIn(ui.NoSchool),
	"uncounted": isIn(ui.NoSchool),
	"left":      register.Member.Left,
	"requests":  HasRequest,
	"visitors":  isVisitor,

	"all":     func(register.Member) bool { return true },
	"arrived": register.Member.Arrived,
	"missing": register.Member.Missing,
	"away":    isAway,
	"leave":   func(m register.Member) bool { return m.Excused() && m.Code != attendance.Sick },
}

// ReadFilter returns the parameter show, which is a key of filters or "".
func ReadFilter(q *input.Query) string {
	show := q.Text("show")
	if show != "" && Filters[show] == nil {
		q.Wrong("show", invalid.Choice, strings.Join(slices.Sorted(maps.Keys(Filters)), ", "))
	}
	return show
}

// OneIf returns 1 if yes is true, and 0 otherwise.
func OneIf(yes bool) int {
	if yes {
		return 1
	}
	return 0
}
