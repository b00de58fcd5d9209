package laws

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// This file has law 3: only the entitled change a day.

// checkEntitled checks each person and day that a press has changed against the table of rights.
func (s *site) checkEntitled(p press) {
	var forbidden []row
	for _, r := range p.changed {
		if slices.Contains(dayKinds, r.kind) && !p.isEntitled(r) && !p.followsFromPermitted(r) {
			forbidden = append(forbidden, r)
		}
	}
	if len(forbidden) > 0 {
		s.fail(3, fmt.Sprint(p.who.name, " changes ", kindsOf(forbidden), " by ", p.route),
			"%s\n  changes without the right:%s", p, describe(forbidden, p.before, p.after))
	}
}

// isEntitled reports whether the actor had the right to change a row when the press was checked, or when it was stored.
func (p press) isEntitled(r row) bool {
	isOwnCase := r.person == p.who.user && r.kind == correction && len(p.after.rows[r]) > len(p.before.rows[r])
	isTakenBack := r.kind == checkIn && (len(p.after.rows[r]) < len(p.before.rows[r]) || p.withdrawsRecord(r))
	if isTakenBack && p.isEntitled(row{correction, r.person, 0, r.day}) {
		return true // Taking a check-in back corrects a time.
	}
	isOwnWithdrawal := r.kind == request && r.person == p.who.user && p.opensNothing(r)
	if isOwnWithdrawal || isDuplicateEvidence(p, r) {
		return true
	}
	return !isOwnCase && (p.checked.mayChange(p.who, r) || p.before.mayChange(p.who, r))
}

// withdrawsRecord reports whether a press has withdrawn a record of a row. Its duplicate may count in its place.
func (p press) withdrawsRecord(r row) bool {
	return slices.ContainsFunc(p.events, func(e attendance.Event) bool {
		tap, _ := e.Detail.(attendance.Tap)
		return e.Type == attendance.RecordWithdrawn && tap.UserID == r.person && tap.Day == r.day
	})
}

// opensNothing reports whether all that a press has added to a row of requests is withdrawn. That has no time limit.
func (p press) opensNothing(r row) bool {
	return !slices.ContainsFunc(p.after.rows[r], func(value string) bool {
		return !slices.Contains(p.before.rows[r], value) && !strings.Contains(value, "state=withdrawn")
	})
}

// followsFromPermitted reports whether a row has changed because of a permitted change on the same day. A code
// follows from any entry, and a request for leave from a lesson that lists the pupil as sick.
func (p press) followsFromPermitted(r row) bool {
	return slices.ContainsFunc(p.changed, func(cause row) bool {
		if cause.day != r.day || cause.kind == code || !p.isEntitled(cause) {
			return false
		}
		if r.kind == request {
			return p.hasPeriods(cause) && slices.Contains(p.before.groupsOf(r.person, r.day), cause.group)
		}
		return r.kind == code && p.affects(cause, r.person)
	})
}

// hasPeriods reports whether a row has a lesson, and not only activities such as a club's meeting.
func (p press) hasPeriods(r row) bool {
	return r.kind == lesson && slices.ContainsFunc(slices.Concat(p.before.items[lesson], p.after.items[lesson]),
		func(x item) bool { return x.number("group_id") == r.group && x.number("first") != 0 })
}

// affects reports whether a row is among those from which a person's code is computed.
func (p press) affects(cause row, person uint64) bool {
	if cause.person == person || cause.kind == hours {
		return true
	}
	return isIndirectEffect(p, cause, person) || slices.Contains(p.before.groupsOfDay(person, cause.day), cause.group)
}

// checkClosedMonths checks a press against "Closed months" in docs/integrate/reports.md.
func (s *site) checkClosedMonths(p press) {
	for _, r := range p.changed {
		if problem := p.breaksClosedMonth(r); problem != "" {
			s.fail(3, p.route+" "+problem, "%s\n  %s:%s", p, problem, describe([]row{r}, p.before, p.after))
			return
		}
	}
}

// breaksClosedMonth returns why a row must not have changed; "" if it may.
func (p press) breaksClosedMonth(r row) string {
	if r.kind == revisions && only(p.before.rows[r], p.after.rows[r]) != "" && p.after.listed(group, r.group) != nil {
		return "changes a stored revision"
	}
	if !slices.Contains([]kind{note, correction, rollCall, report}, r.kind) {
		return ""
	}

	month := r.day.Month().Since
	groups := []uint64{r.group}
	if r.group == 0 {
		groups = p.before.groupsOfDay(r.person, r.day)
	}
	for _, g := range groups {
		if p.before.rows[row{revisions, 0, g, month}] == nil {
			continue
		}
		if !administrator(p.before, p.who, 0, 0) {
			return "changes a closed month without an administrator"
		}
		sheet := row{report, 0, g, month}
		isEntry := r.kind != report && !slices.Contains(kindsOf(p.changed), membership)
		if isEntry && p.before.rows[sheet] != nil && p.after.rows[sheet] == nil {
			return "changes an entry in a closed month without a revision"
		}
	}
	return ""
}
