package family

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// FamilyEntry is the page on which a new device opens a guardian's link: the secret URL of a pupil's page, which the
// school prints for the parents. It shows nothing about the child.
type FamilyEntry struct {
	ui.Inputs
	// Code is the secret part of the link.
	Code string
	// TriesLeft is how many more times the guardian may enter wrong digits of their phone number.
	TriesLeft int

	// Locked reports whether the link is locked after too many wrong tries. NoPhone reports whether the school has no
	// phone number to compare the digits with.
	Locked, NoPhone bool
	// IsExpired reports whether the time in which the printed link admits new devices is over.
	IsExpired bool
	// OffersKey reports whether the guardian can ask the school to send a one-time link to their phone number.
	OffersKey bool
}

// ShowsSecret implements [ui.SecretPage].
func (FamilyEntry) ShowsSecret() {}

// FamilyProblem is the page of an error for a guardian.
type FamilyProblem struct {
	Status     int
	Code       string // see ErrorPage
	IsUnopened bool   // the device requests the page of a child, and has never opened its link
	OffersKey  bool   // as in FamilyEntry
	IsUnsaved  bool   // a form was sent without a valid link
}

// FamilyLive describes how recent and complete the data on a guardian's page is.
type FamilyLive struct {
	Live       ui.Live
	Incomplete bool // check-ins may be missing
}

// FamilyToday shows a child's attendance on the current school day. A day has one or two sessions, such as the morning
// and the afternoon. Each session gets an attendance code, such as present or late.
type FamilyToday struct {
	Calendar schoolday.CalendarToday
	Ahead    []schoolday.CalendarLine // the coming days off and special hours

	Path        string
	Name, Class string
	Teachers    []string
	// Acting names the teachers who act as the homeroom teacher in her absence.
	Acting []string

	Day time.Time
	// Marks contains the child's attendance in each session of Day.
	Marks []ui.Member
	// Unsure reports whether check-ins may be missing. The page then shows "not yet" instead of "absent".
	Unsure bool
	// Reported is the attendance code of a request for leave that covers the whole day and awaits a decision, or "".
	Reported ui.Code
	Exit     frontdesk.Exit // the note by which the child is out of school now
}

// HasCode reports whether a session of the day has the attendance code.
func (t FamilyToday) HasCode(code ui.Code) bool {
	return slices.ContainsFunc(t.Marks, func(m ui.Member) bool { return m.Code == code })
}

// WasSeen reports whether a session of the day has a time of arrival or departure.
func (t FamilyToday) WasSeen() bool {
	return slices.ContainsFunc(t.Marks, func(m ui.Member) bool { return !m.In.IsZero() || !m.Out.IsZero() })
}

// HasCome reports whether the child attends a session of the day. An unconfirmed check-in does not count.
func (t FamilyToday) HasCome() bool {
	return slices.ContainsFunc(t.Marks, func(m ui.Member) bool { return m.IsAttending() && !m.IsUnconfirmed })
}

// FamilyDay is a school day with the code of each session.
type FamilyDay struct {
	Date  time.Time
	Codes []ui.Code
}

// Objectable returns the code to which a guardian may want to object: Absent or else Late. It is "" for any other day.
func (d FamilyDay) Objectable() ui.Code {
	for _, code := range []ui.Code{ui.Absent, ui.Late} {
		if slices.Contains(d.Codes, code) {
			return code
		}
	}
	return ""
}

// FamilyChild is the page of a guardian with the history of one child.
type FamilyChild struct {
	ui.Inputs
	FamilyLive
	FamilyToday
	Siblings []ui.Link // the other children that the phone knows

	Month    *schoolday.Month
	Semester ui.Dates
	// Coverage says from which day the totals count, if they do not cover the whole semester.
	Coverage       ui.Counting
	SemesterTotals []SemesterTotal
	// Unknown counts the days of the semester whose attendance is not taken. The totals leave them out.
	Unknown schoolday.Total
	// Skipped lists the lessons that the child has skipped on the finished days of the semester, the latest first.
	Skipped []lesson.PupilLesson

	Requests []FamilyRequest
	// Objectable lists the days of Month with an absence or a lateness, the latest first.
	Objectable []FamilyDay

	// OffersArrivals reports whether the school offers a message at each arrival and departure. GetsArrivals reports
	// whether the guardian has chosen these messages.
	OffersArrivals, GetsArrivals bool
}

// HasReachedLimit reports whether a total of the semester has reached the school's limit.
func (c FamilyChild) HasReachedLimit() bool {
	return slices.ContainsFunc(c.SemesterTotals, func(t SemesterTotal) bool { return t.Reached })
}

// SemesterTotal is the child's number of days with one attendance code in the semester, beside the limit at which the
// school follows up. If Total has no code, the row shows the percentage of missed days instead.
type SemesterTotal struct {
	schoolday.Total
	Percent int
	Limit   int // 0 for none
	Reached bool
}
