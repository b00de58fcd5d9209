package access

import "github.com/hadir-school/hadir/attendance"

// This file defines who may do what. A capacity is a role or a duty that a caller holds, such as homeroom teacher or
// front desk (the teacher on duty for the day). A stand-in is a substitute teacher. A group is a class or a department,
// such as a club. A note records leave, and a correction overrides a person's attendance by hand.

// permissions is the permissions table. It has one row for each capacity, and each entry of a row reads "for these
// people, on these days, these actions are allowed". For example, the counsellor may view all pupils on any day. A
// caller has all permissions of each capacity that applies, and a [Scope] computes its results from this table alone.
// docs/integrate/rights.md lists the same permissions for users, and a test compares the two.
//
// Two other checks apply, too. The [Access] of a route decides whether the caller may use the route at all, and so
// distinguishes a kiosk from a wall display. Package facts has the rules for each kind of record: only an administrator
// changes a closed month, pupils only request notes, and approving or correcting needs another person.
var permissions = [...][]permission{
	administrator: {
		{everyone, anyDay, ordinary | seeGuardians | changeGuardians | tellParents | reissue | copyTotals},
		{everyone, anyDay, seeLessons | changeLessons | setHours | reachBack | closeMonth | nameStandIns},
	},
	self:           {{oneself, anyDay, ordinary}},
	subjectTeacher: {{pupils | ownGroups, recentDays, teach}},
	homeroomTeacher: {
		{ownGroups, daysInGroup, ordinary | seeLessons},
		{ownGroups, recentDays, holdActivities},
		{ownClasses, anyDay, seeGuardians | changeGuardians | tellParents | reissue | copyTotals},
	},
	frontDesk: {
		{everyone, currentDay, view | seeRecaps | seeLessons},
		{everyone, deskDay, change | setHours | checkIn | tellParents | changeLessons},
		{activePeople, deskDay, seeGuardians},
	},
	principal: {
		{everyone, anyDay, view | seeRecaps | seeNumbers | seeGuardians | overseeStaff | seeLessons},
		{everyone, currentDay, setHours},
	},
	standIn:     {{coveredClasses, coveredDays, view | change | checkIn}},
	counsellor:  {{pupils, anyDay, view | seeRecaps | seeNumbers | seeGuardians}, {everyone, anyDay, seeLessons}},
	guardian:    {{oneself, anyDay, ordinary}}, // A guardian has the scope of the child.
	siteDevice:  {{everyone, anyDay, ordinary}},
	groupDevice: {{deviceGroups, anyDay, ordinary}},

	actingTeacher: {
		{actingClasses, daysInGroup, view | seeRecaps | seeNumbers},
		{actingClasses, anyDay, seeGuardians},
	},
	carer:          {{caredFor, daysInGroup, view | requestLeave}, {caredFor, anyDay, seeGuardians}},
	widerTeacher:   {{pupils, twoMonths, reachBack}},
	widerPrincipal: {{everyone, anyDay, change | reachBack | closeMonth | nameStandIns | copyTotals}},
}

// permission is a permission: it allows some actions for some people on some days.
type permission struct {
	audience audience
	days     span
	what     action
}

// capacity is a source of permissions, such as front desk duty.
type capacity uint8

const (
	administrator   capacity = iota
	self                     // any user
	subjectTeacher           // any teacher except the non-teaching staff; matters only while lessons are on
	homeroomTeacher          // any teacher, for the classes and departments of which she is in charge
	frontDesk
	standIn
	principal
	counsellor
	guardian
	siteDevice  // a device whose token names no group, and so covers the whole school
	groupDevice // a device whose token names groups

	actingTeacher  // a standIn who also runs the class as its acting homeroom teacher
	carer          // the head of a dormitory; see clubs.go
	widerTeacher   // homeroomTeacher, while settings.WiderPermissions is on
	widerPrincipal // principal, while settings.WiderPermissions is on
)

// capacities records which capacities apply to a caller.
type capacities [len(permissions)]bool

// capacities returns the capacities of the caller on the route. user is the caller as the current state has it, and
// groups are the groups that a device's token names.
//
// A route can leave a capacity out. On the route that changes a password, the principal is only a user.
func (c *Caller) capacities(user attendance.User, groups []uint64, duties Duties) capacities {
	kind := c.Kind()
	reach := c.access.Reach[kind]
	// A teacher's permissions apply only on a route that extends to her groups, or that admits her through a duty.
	isTeacher := kind == Teacher && (reach >= Group || c.needsDuty())
	isPrincipal := isTeacher && duties.Has(attendance.PrincipalDuty)
	isDevice := c.Device != nil && reach == All

	return capacities{
		administrator:   kind == Admin && reach == All,
		self:            c.User.ID != 0,
		subjectTeacher:  isTeacher && !user.NonTeaching,
		homeroomTeacher: isTeacher,
		frontDesk:       isTeacher && duties.Has(attendance.FrontDeskDuty),
		standIn:         isTeacher && len(duties.standIns) > 0,
		principal:       isPrincipal,
		counsellor:      isTeacher && duties.Has(attendance.CounsellorDuty),
		guardian:        kind == Guardian,
		siteDevice:      isDevice && len(groups) == 0,
		groupDevice:     isDevice && len(groups) > 0,
		actingTeacher:   isTeacher && len(duties.ActingClasses()) > 0,
		widerTeacher:    isTeacher && duties.areWider,
		widerPrincipal:  isPrincipal && duties.areWider,
	}
}

// audience is a bit set of the categories of people that a permission covers. [Scope.includes] finds the people in each
// category, and [Scope.includesGroup] finds the groups.
type audience uint16

const (
	everyone       audience = 1 << iota // all users and groups
	activePeople                        // all users who are not deactivated
	pupils                              // all pupils and classes, without the staff in a class
	ownGroups                           // the groups that the caller heads, and their members, except in a club
	ownClasses                          // ownGroups without the departments
	caredFor                            // the members of the groups in which the caller is a carer
	deviceGroups                        // the groups that a device's token names, with their members and teachers
	coveredClasses                      // a stand-in's classes, and their members; see grant.covered
	actingClasses                       // the coveredClasses that the caller runs, and their members
	oneself                             // the caller, or a guardian's child
)

// hasAny reports whether w contains any of the categories.
func (w audience) hasAny(categories audience) bool { return w&categories != 0 }

// span selects the days on which a permission applies.
type span uint8

const (
	anyDay span = iota

	// daysInGroup are the days that a person spent in the caller's group. [Scope.DaysOf] has the rule.
	daysInGroup

	// recentDays are [Scope.RecentDays]. On Tuesday at 08:00, they begin with the Tuesday before.
	recentDays

	// twoMonths are the days from the start of last month on. On 1 March and on 31 March, they begin with 1 February.
	twoMonths

	// coveredDays are the days of a stand-in's duty, while that duty holds. A stand-in from Monday to Wednesday has all
	// three days on Tuesday, and none on Sunday or Thursday.
	coveredDays

	// currentDay is today. For the people in a running night (a session across midnight), it is also the day of that
	// night. On Tuesday at 00:30, it is Tuesday for everyone, and also Monday for a class that has school from Monday
	// 22:00 to 06:00.
	currentDay

	// deskDay is currentDay for today's front desk. The front desk of another day keeps only the night of that day.
	// On Tuesday at 00:30, Monday's front desk changes Monday for the night class, and Tuesday for no one.
	deskDay
)

// action is a bit set of operations. The comment on each constant names the method that requests it.
type action uint32

const (
	seeCodes        action = 1 << iota // names and attendance codes: ToView
	seeDetails                         // times, notes, corrections and roll calls: ToView, SeesReasons
	seeRecaps                          // recaps, the reports with totals of attendance codes: ToSeeRecaps
	seeNumbers                         // pupil numbers (NIS and NISN) in a recap: ToSeeNumbers
	change                             // notes, corrections and roll calls: ToChange, ToChangeFor
	requestLeave                       // notes that wait for a decision: RequestsLeaveFor
	reachBack                          // make changes to days before the recentDays: EarliestDayOf, EarliestDayOfGroup
	setHours                           // set the hours of the whole school: SetsHours
	closeMonth                         // close a month for the first time: MayCloseMonth
	nameStandIns                       // name and remove stand-ins: MayNameStandIns
	checkIn                            // check a person in for the running session: NeedNow
	overseeStaff                       // see timesheets, and decide the requests of the staff: ToOverseeStaff
	seeGuardians                       // SeesGuardians
	changeGuardians                    // edit guardians and their links: ChangesGuardians, NeedLinks
	tellParents                        // see and decide the messages to guardians: TellsParents
	reissue                            // replace a pupil's card and password: Reissues, Shown
	teach                              // enter and read own lessons: NeedToEnterLesson, SeesLessons
	holdActivities                     // enter own lessons without periods, even without bell times: NeedToEnterLesson
	seeLessons                         // read the lessons of any teacher: SeesLessons
	changeLessons                      // enter the lessons of any teacher: NeedToEnterLesson
	copyTotals                         // copy earlier totals from a paper register: ChangesEarlierTotals
	useRoute                           // all else that a route offers, such as users, downloads and the event stream

	view = seeCodes | seeDetails

	// ordinary is all that a route offers, except guardians, messages, cards, passwords, lessons and earlier totals. A
	// new scope has the permissions that allow all of it.
	ordinary = view | seeRecaps | seeNumbers | change | checkIn | overseeStaff | useRoute
)

// grant contains the people whom a caller's permissions cover, for one action on some days.
type grant struct {
	always  audience       // on each of the days
	inGroup audience       // only on their daysInGroup
	atNight audience       // only if their running session is the one that began on the day in night
	night   attendance.Day // 0 if atNight is empty

	// covered is the range of days for which the grant covers a stand-in's classes, or empty. It covers the class of
	// each stand-in duty that includes all of these days.
	covered attendance.DayRange
}

// all returns the people whom the grant covers under any condition, apart from the coveredClasses.
func (g grant) all() audience { return g.always | g.inGroup | g.atNight }

// needsNight reports whether the grant reaches some people only during their night.
func (g grant) needsNight() bool { return g.atNight&^g.always != 0 }

// grant returns the union of the permissions that allow every action in what on all the given days.
func (held capacities) grant(what action, days attendance.DayRange, duties Duties) (g grant) {
	for who, applies := range held {
		if !applies {
			continue
		}
		for _, r := range permissions[who] {
			if r.what&what != what {
				continue
			}

			switch {
			case r.days == anyDay:
				g.always |= r.audience
			case r.days == daysInGroup:
				g.inGroup |= r.audience
			case r.days == recentDays:
				if days.Since >= duties.firstRecent && days.Until <= duties.today+1 {
					g.always |= r.audience
				}
			case r.days == twoMonths:
				if days.Since >= duties.lastMonth() {
					g.always |= r.audience
				}
			case r.days == coveredDays:
				if len(duties.classesOn(days)) > 0 {
					g.covered = days
				}
			default: // currentDay or deskDay
				g.addCurrentDay(r, days, duties)
			}
		}
	}
	return g
}

// addCurrentDay adds a permission for the currentDay or the deskDay, if it covers the days.
func (g *grant) addCurrentDay(r permission, days attendance.DayRange, duties Duties) {
	if !duties.isCurrent(days) {
		return
	}
	// deskDay requires the front desk duty of today, or of the day that is asked for.
	if r.days == deskDay && !duties.atDesk(duties.today) && !duties.atDesk(days.Since) {
		return
	}

	if days.Since == duties.today {
		g.always |= r.audience
		return
	}
	g.atNight |= r.audience
	g.night = days.Since
}
