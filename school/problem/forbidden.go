package problem

import "slices"

// Rule names the permission rule that has refused a request. Pages explain each rule with the text
// problem.forbidden.RULE, which says who has the permission and what to do next. The API reports only [CodeForbidden].
//
// A rule carries no data, so its text reveals nothing about the person or group that the request names.
type Rule string

// The caller's role or credential does not fit the route.
const (
	RuleAdminsOnly    Rule = "admins_only"
	RuleStaffOnly     Rule = "staff_only"
	RulePrincipalOnly Rule = "principal_only"
	RuleDevicesOnly   Rule = "devices_only"
	RuleNeedsSignIn   Rule = "needs_session" // an API token cannot do this
	RuleRoleChanged   Rule = "role_changed"
	RuleNeedsDuty     Rule = "needs_duty" // it needs an assignment for today, such as the front desk
)

// The person, group or day is outside what the caller may see or change.
const (
	RuleOwnAccount   Rule = "own_account"
	RuleOwnGroups    Rule = "own_groups"
	RuleOwnMembers   Rule = "own_members"
	RuleOwnDays      Rule = "own_days" // the person was not in the teacher's groups on that day
	RuleDeviceScope  Rule = "device_scope"
	RulePresentClass Rule = "present_class" // only the teachers of the pupil's present class may do this
	RuleReissue      Rule = "reissue"       // replacing a pupil's card or password
	RuleGuardians    Rule = "guardians"     // seeing or changing a pupil's guardians
	RuleMessages     Rule = "messages"      // handling the messages to guardians
	RuleOwnLessons   Rule = "own_lessons"
	RuleWholeReport  Rule = "whole_report"
)

// A stand-in, a teacher who covers a colleague's class on some days, lacks a permission there. An acting teacher is a
// stand-in who also runs the class.
const (
	RuleStandIn       Rule = "stand_in"
	RuleActingTeacher Rule = "acting_teacher"
)

// The caller may not make this particular change.
const (
	RuleRecentDays      Rule = "recent_days" // the day is too long ago for a teacher
	RuleFutureDay       Rule = "future_day"
	RuleClosedMonth     Rule = "closed_month"
	RuleOwnRequest      Rule = "own_request"
	RuleNoRequests      Rule = "no_requests"      // the school's pupils may not request leave themselves
	RuleGuardianRequest Rule = "guardian_request" // a pupil may not withdraw a guardian's request
	RuleColleague       Rule = "colleague"        // the front desk may not decide or edit a colleague's leave
	RulePrivatePhoto    Rule = "private_photo"
	RuleSchedules       Rule = "schedules"
	RuleNonTeaching     Rule = "non_teaching"
	RuleEnterLesson     Rule = "enter_lesson"
	RuleCurrentMessages Rule = "current_messages"
	RuleCardHolder      Rule = "card_holder"  // the front desk assigns cards only to active pupils
	RulePrintedCard     Rule = "printed_card" // an unknown printed card cannot be assigned
)

// DependsOnInput reports whether the caller may succeed with another value in the same form, such as another date.
func (r Rule) DependsOnInput() bool {
	return slices.Contains([]Rule{
		RuleOwnDays, RuleRecentDays, RuleFutureDay, RuleClosedMonth, RuleOwnRequest, RuleEnterLesson, RuleCardHolder,
	}, r)
}

// Forbidden returns the problem of a caller who lacks a permission. detail explains it to API clients.
func Forbidden(rule Rule, detail string) *Problem {
	return &Problem{Code: CodeForbidden, Rule: rule, Detail: detail}
}
