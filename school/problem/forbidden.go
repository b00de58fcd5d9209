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
	RuleNeedsSession  Rule = "needs_session"
	RuleRoleChanged   Rule = "role_changed"
	RuleNeedsDuty     Rule = "needs_duty"
)

// The person, group or day is outside the caller's scope.
const (
	RuleOwnAccount   Rule = "own_account"
	RuleOwnGroups    Rule = "own_groups"
	RuleOwnMembers   Rule = "own_members"
	RuleOwnDays      Rule = "own_days"
	RuleDeviceScope  Rule = "device_scope"
	RulePresentClass Rule = "present_class"
	RuleReissue      Rule = "reissue"
	RuleGuardians    Rule = "guardians"
	RuleMessages     Rule = "messages"
	RuleOwnLessons   Rule = "own_lessons"
	RuleWholeReport  Rule = "whole_report"
)

// A stand-in lacks a permission in the class that she covers.
const (
	RuleStandIn       Rule = "stand_in"
	RuleActingTeacher Rule = "acting_teacher"
)

// The caller may not make this particular change.
const (
	RuleRecentDays      Rule = "recent_days"
	RuleFutureDay       Rule = "future_day"
	RuleClosedMonth     Rule = "closed_month"
	RuleOwnRequest      Rule = "own_request"
	RuleNoRequests      Rule = "no_requests"
	RuleGuardianRequest Rule = "guardian_request"
	RulePrivatePhoto    Rule = "private_photo"
	RuleSchedules       Rule = "schedules"
	RuleNonTeaching     Rule = "non_teaching"
	RuleEnterLesson     Rule = "enter_lesson"
	RuleCurrentMessages Rule = "current_messages"
	RuleCardHolder      Rule = "card_holder"
	RulePrintedCard     Rule = "printed_card"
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
