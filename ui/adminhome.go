package ui

import "time"

// AdminHome is an administrator's home page.
type AdminHome struct {
	Inputs

	HasNewRules bool   // an upgrade has changed the attendance rules, and that is not confirmed yet
	Offers      []Link // settings that the page suggests turning on, with the URLs of their forms
	Changed     ChangedMonths
	MonthEnd    *MonthCard // nil for none
	Asks        Asks
	Staff       []Untaken // staff roll calls that are not taken, latest first
	Reviews     HubItem
	Untold      Untold
	WithoutCard int     // number of pupils
	NeedsTrial  bool    // the gateway for messages to guardians needs a test message
	Lapses      []Lapse // one for each kind of duty

	EarlyCutOffs EarlyCutOffs

	AsksAboutCheckIns bool // members can check in from home, and no administrator has chosen that

	Checklist   Checklist  // empty unless one is due
	EarliestDay time.Time  // offered as the first day on which attendance counts; zero once that is chosen
	Classes     ClassTable // empty unless a checklist is due

	Live  Live // of Today
	Today Summary
	Menu  []MenuGroup

	Calendar CalendarToday
	IsClosed bool // the calendar's day off applies to all classes, and replaces Today

	Decisions []LeaveRequest // on the user's own requests
}

// HasWaiting reports whether the page lists something that needs the administrator's attention.
func (h AdminHome) HasWaiting() bool {
	waiting := h.Untold.Pupils + h.Asks.Classless + h.WithoutCard + len(h.Lapses) + len(h.Staff)
	waiting += len(h.EarlyCutOffs.Rows)
	return waiting > 0 || h.Asks.HasMore || h.Reviews.Count > 0 || h.Reviews.More || h.AsksAboutCheckIns || h.NeedsTrial
}
