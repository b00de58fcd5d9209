package ui

import "time"

// AdminHome is an administrator's home page.
type AdminHome struct {
	Inputs

	HasNewRules bool   // since an upgrade, and not confirmed
	Offers      []Link // switches by name, with the addresses of their forms
	Changed     ChangedMonths
	MonthEnd    *MonthCard // nil for none
	Asks        Asks
	Staff       []Untaken // staff roll calls that are not taken, latest first
	Reviews     HubItem
	Untold      Untold
	WithoutCard int     // number of pupils
	NeedsTrial  bool    // of the gateway
	Lapses      []Lapse // one for each kind of duty

	EarlyCutOffs EarlyCutOffs

	AsksAboutCheckIns bool // members can check in from home, and no administrator has chosen that

	Checklist   Checklist  // empty unless one is due
	EarliestDay time.Time  // that the page offers as the first day that counts; zero if that is decided
	Classes     ClassTable // empty unless a checklist is due

	Live  Live // of Today
	Today Summary
	Menu  []MenuGroup

	Calendar CalendarToday
	IsClosed bool // the calendar's day off applies to all classes, and replaces Today

	Decisions []LeaveRequest // on the user's own requests
}

// HasWaiting reports whether the page has a row about something that waits.
func (h AdminHome) HasWaiting() bool {
	waiting := h.Untold.Pupils + h.Asks.Classless + h.WithoutCard + len(h.Lapses) + len(h.Staff)
	waiting += len(h.EarlyCutOffs.Rows)
	return waiting > 0 || h.Asks.HasMore || h.Reviews.Count > 0 || h.Reviews.More || h.AsksAboutCheckIns || h.NeedsTrial
}
