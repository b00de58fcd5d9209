package ui

import "time"

// Frame contains the layout that surrounds the content of every page.
type Frame struct {
	Lang   Lang
	User   *User // nil if not signed in
	Nav    []NavItem
	Tab    NavItem // to which the page belongs; zero for none
	Below  bool    // the page is not that of Tab itself, and leads back to it
	Parent NavItem // of which the page is a part, and to which it leads back; its key selects the text hub.KEY
	Tabs   Tabs    // in the header; zero for none
	TabsOf string  // the page that has Tabs, as the end of the key of the text hub.KEY
	Here   string  // URL for the language links; "" for that of the first page
	Pulse  Pulse
	School string    // "" if it has no name yet
	Now    time.Time // in the site's time zone; zero if that is unknown

	Letterhead    Letterhead
	Operator      string    // whom a hosted school calls
	IsOffline     bool      // browsers cache the page, and show it when no server responds
	IsOutside     bool      // the page has come through a tunnel
	OnlyGuardians bool      // as IsOutside, and the home page and the guide are closed to such requests
	IsAudience    bool      // the page is for a phone of a demo's audience, which can open only the check-in page
	IsCopy        bool      // the school is a restored copy, which sends nothing
	IsSinglePC    bool      // the school has one server, and is no demo
	HasOneServer  bool      // the pages omit the names of nodes and their latency
	NoGate        bool      // pupils do not check in at a gate, so no page offers cards
	Warnings      []Warning // for an administrator
	Snapshot      bool      // the page shows attendance without refreshing it, and is safe to reload

	// HasShiftedDays reports whether a pending time correction affects a day on the page, and Pulse has no warning.
	HasShiftedDays bool
	// HereParams contains the query parameters that the language links keep.
	HereParams map[string]string
	// FormPage is set in the response to a form. It is the URL of the page from which the form was sent.
	FormPage string
}

// NavItem is a tab. Its key selects the text and the icon.
type NavItem struct{ Key, Href string }

// Admin reports whether the page is for an administrator.
func (f Frame) Admin() bool { return f.User != nil && f.User.Role == "admin" }

// ServersKey returns the text key of the Servers page's name.
func (f Frame) ServersKey() string {
	if f.IsSinglePC {
		return "hub.pc"
	}
	return "hub.cluster"
}

// ComparesClock reports whether the page warns if the clock of the browser differs.
func (f Frame) ComparesClock() bool { return f.Staff() && f.Here != "/admin/clock" }

// Staff reports whether the page is for a teacher or an administrator.
func (f Frame) Staff() bool { return f.User != nil && f.User.Role != "student" }

// User is the user who is signed in.
type User struct {
	ID   uint64
	Name string
	Role string // student, teacher or admin

	CalledName  string // for a greeting
	Login       string // for signing in again
	NonTeaching bool
}

// Pulse is the state of the cluster, which every page shows in one line.
type Pulse struct {
	Node   string   // node that serves the page
	Epoch  string   // changes with each restore, after which phones resend their forms
	Leader string   // "" if there is none
	Worst  *Warning // health finding, for an administrator; nil if there are at most reminders
	// HasReminders reports whether a finding waits for a setup step. No page may then say that all is well.
	HasReminders bool
	// School survives restores. Browsers send what they have stored only to the same school.
	School     string
	IsRestored bool // whether the school has had an earlier epoch
	// Time is the server's time. JavaScript compares it with the browser's time, unless TimeIsChecked is set.
	Time time.Time
	// TimeIsChecked turns that comparison off. It is set if a time source has confirmed the time, or if the time is
	// already known to be in doubt.
	TimeIsChecked bool
	// Incomplete is why check-ins may be missing, as the end of the key of a text; "" if none is.
	Incomplete string
	// OnlyTime leaves out all but the time, for the page that shows the state of the servers itself.
	OnlyTime bool
}

// Live describes the data of a page that a stream updates.
type Live struct {
	Now   time.Time // in the site's time zone
	Next  time.Time // when the data may change without an event
	Epoch string    // epoch of Seq
	Seq   uint64    // last event that the data includes
	Stale bool
	AsOf  time.Time // the data includes everything up to then; zero if that is unknown

	Nights []Night // that the data is about

	Counting Counting
}
