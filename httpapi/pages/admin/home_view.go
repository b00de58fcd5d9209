package admin

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// AdminHome is an administrator's home page.
type AdminHome struct {
	ui.Inputs

	HasNewRules bool      // an upgrade has changed the attendance rules, and that is not confirmed yet
	Offers      []ui.Link // settings that the page suggests turning on, with the URLs of their forms
	// Changed lists the months whose reports have changed since they were closed, which means finalized for signing.
	Changed  overview.ChangedMonths
	MonthEnd *overview.MonthCard // links to the page that closes a month; nil for none
	// Asks contains the questions about days without attendance, and about pupils without a class.
	Asks  rollcall.Asks
	Staff []ui.Untaken // staff roll calls that are not taken, latest first
	// Reviews links to the check-ins and the requests for leave that wait for a decision.
	Reviews ui.HubItem
	// Untold lists the missing pupils whose parents have not been notified.
	Untold frontdesk.Untold
	// Leavers lists the people who left before an upgrade, and are still active.
	Leavers EarlierLeavers
	// WithoutTeacher names the classes that have lost their homeroom teacher.
	WithoutTeacher []string
	// WithoutCard is the number of pupils without a card.
	WithoutCard int
	NeedsTrial  bool // the gateway for messages to guardians needs a test message
	// Lapses lists the teachers' duties, such as the front desk, that end without a successor, one for each kind of
	// duty.
	Lapses []Lapse

	// EarlyCutOffs lists the schedules in which a person counts as absent while an arrival is still on time.
	EarlyCutOffs EarlyCutOffs

	// AsksAboutCheckIns reports whether people can check in from home, although no administrator has chosen that.
	AsksAboutCheckIns bool

	Checklist   Checklist  // steps of the setup or of a new school year; empty unless they are due
	EarliestDay time.Time  // offered as the first day on which attendance counts; zero once that is chosen
	Classes     ClassTable // empty unless a checklist is due

	// Live describes how recent the counts in Today are.
	Live  ui.Live
	Today schoolday.Summary
	Menu  []ui.MenuGroup

	Calendar schoolday.CalendarToday // today's holidays and special hours
	IsClosed bool                    // the calendar's day off applies to all classes, and replaces Today

	// Decisions lists the user's own requests for leave that were decided recently.
	Decisions []leave.LeaveRequest
}

// EarlierLeavers are the active people whose last day was entered before an upgrade.
type EarlierLeavers struct {
	People    []EarlierLeaver // without the graduates
	Graduates int
}

// EarlierLeaver is a person whose time in all groups has ended, or will end.
type EarlierLeaver struct {
	ui.Choice
	LastDay time.Time
}

// Count returns the number of all leavers.
func (l EarlierLeavers) Count() int { return len(l.People) + l.Graduates }

// HasWaiting reports whether the page lists something that needs the administrator's attention.
func (h AdminHome) HasWaiting() bool {
	waiting := h.Untold.Pupils + h.Asks.Classless + h.WithoutCard + len(h.Lapses) + len(h.Staff)
	waiting += len(h.EarlyCutOffs.Rows) + len(h.WithoutTeacher)
	return waiting > 0 || h.Asks.HasMore || h.Reviews.Count > 0 || h.Reviews.More || h.AsksAboutCheckIns || h.NeedsTrial
}
