package sample

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/facts"
)

// The demo's sample school is created by ordinary commands, as if people had entered them. This file builds that list:
// the people, classes and school hours, followed by the check-ins of the past days. A "fact" is a stored record such as
// a schedule, and an "assignment" applies a schedule to a class or to the site, which is the whole school.

// dutyDays is how many days after today a teacher's duty, an extra job such as principal, ends.
const dutyDays = 364

// Commands returns the commands that create the school in a new cluster, with its history up to now. Each command has a
// fixed idempotency key, so proposing it again changes nothing.
func (s *School) Commands(params attendance.Params, now attendance.Millis) []cluster.Dated {
	today, _ := params.Zone.Day(now)
	first := today - attendance.Day(s.History)
	b := &builder{School: s, zone: params.Zone}
	if s.History > 0 {
		b.foundedAt = b.zone.Start(first)
	}
	params.School = s.Name
	b.addInitial("time-zone", attendance.SetParams{Params: params})
	b.addPeople(first, today)
	if s.HasGuardians {
		b.addGuardians()
	}
	b.addDepartment(today)
	if s.HasCampus {
		b.addCampus()
	}

	// Without a history, one schedule with today's hours is enough. Otherwise the past days get the usual week. The
	// early classes start earlier today than the others, and early.Week[0][0] has their hours, which are the same on
	// all weekdays.
	site, early := hoursAt(b.zone, now)
	if s.History == 0 {
		b.assign(facts.SiteAssignment(b.addSchedule(facts.NewSiteSchedule(site))))
		return b.commands
	}
	b.assign(facts.SiteAssignment(b.addSchedule(facts.NewSiteSchedule(attendance.Version{Since: first, Week: facts.UsualWeek()}))))
	b.addTodaysSchedules(site, early)
	b.addHistory(first, today, early.Week[0][0])
	return b.commandsUntil(now)
}

// builder collects the commands of a school.
type builder struct {
	*School
	zone      attendance.Zone
	foundedAt attendance.Millis // time of the commands that precede the history; 0 without a history
	schedules uint64            // number of schedules added so far
	commands  []cluster.Dated

	arrivals map[uint64]attendance.Millis // each user's check-in time on the day that is being added
}

// add appends a command with its time, its sender and its idempotency key.
func (b *builder) add(at attendance.Millis, by attendance.Principal, key string, body attendance.Body) {
	b.commands = append(b.commands, cluster.Dated{At: at, Command: attendance.Command{Principal: by, Key: key, Body: body}})
}

// commandsUntil returns the commands up to now, in chronological order. The nodes receive the check-ins in turn, as
// behind a load balancer.
func (b *builder) commandsUntil(now attendance.Millis) []cluster.Dated {
	commands := slices.DeleteFunc(b.commands, func(c cluster.Dated) bool { return c.At > now })
	slices.SortStableFunc(commands, func(a, b cluster.Dated) int { return cmp.Compare(a.At, b.At) })
	turn := 0
	for i, c := range commands {
		if _, ok := c.Body.(attendance.CheckIn); ok && len(b.Nodes) > 0 {
			commands[i].Node = b.Nodes[turn%len(b.Nodes)]
			turn++
		}
	}
	return commands
}

// addInitial adds a command that sets up the school, dated before the history.
func (b *builder) addInitial(key string, body attendance.Body) {
	b.add(b.foundedAt, attendance.Principal{Kind: attendance.SystemPrincipal}, "genesis-"+key, body)
}

// cardOfUser0 plus the id of a pupil is the number of the pupil's card.
const cardOfUser0 = 1_000_000_000

// addPeople adds the users, their duties and the classes. NIS is a pupil's number, and NIP a civil servant's. The duties
// begin on the first day of the history, so that the reports of its months have a principal to sign them.
func (b *builder) addPeople(first, today attendance.Day) {
	for i, u := range b.Users {
		role, _ := attendance.ParseRole(u.Role) // checked by Read
		user := attendance.PutUser{Name: u.Name, Email: u.Email, Role: role, Active: new(true), PasswordHash: u.PasswordHash}
		if u.NIS != "" {
			user.SetIdentifier(attendance.Identifier{Kind: attendance.NIS, Value: u.NIS})
		}
		if u.NIP != "" {
			user.SetIdentifier(attendance.Identifier{Kind: attendance.NIP, Value: u.NIP})
		}
		if role == attendance.Student {
			user.SetIdentifier(attendance.Identifier{Kind: attendance.Card, Value: fmt.Sprint(cardOfUser0 + i + 1)})
		}
		b.addInitial(fmt.Sprint("person-", i+1), user)
		if post, ok := attendance.ParseDutyKind(u.Duty); ok {
			b.addInitial(fmt.Sprint("duty-", i+1), attendance.PutFact{Content: attendance.Duty{
				UserID: uint64(i + 1), Post: post, Dates: attendance.Dates{First: first, Last: today + dutyDays},
			}})
		}
	}
	for i, g := range b.Groups {
		b.addInitial(fmt.Sprint("group-", i+1), attendance.PutGroup{
			Name: g.Name, Kind: attendance.Class, AddMembers: g.Members, AddTeachers: g.Teachers,
		})
	}
}

// addSchedule adds a schedule and returns its id.
func (b *builder) addSchedule(s attendance.Schedule) uint64 {
	b.schedules++
	b.addInitial(fmt.Sprint("schedule-", b.schedules), attendance.PutFact{Content: s})
	return b.schedules
}

func (b *builder) assign(a attendance.Assignment) {
	b.addInitial(fmt.Sprintf("assignment-%d-%d", a.ScheduleID, a.GroupID), attendance.PutFact{Content: a})
}

// addTodaysSchedules adds the schedules that apply from today on: one for the whole site, and one for the early
// classes.
func (b *builder) addTodaysSchedules(site, early attendance.Version) {
	a := attendance.Assignment{DayRange: site.Since.Onwards()}
	a.ScheduleID = b.addSchedule(attendance.Schedule{Name: "Demo", Versions: []attendance.Version{site}})
	b.assign(a)
	a.ScheduleID = b.addSchedule(attendance.Schedule{Name: earlySchedule, Versions: []attendance.Version{early}})
	for i, g := range b.Groups {
		if g.Early {
			a.GroupID = uint64(i + 1)
			b.assign(a)
		}
	}
}
