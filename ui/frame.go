package ui

import (
	"time"

	"github.com/hadir-school/hadir/school/reports/sheet"
)

// Frame contains the layout that surrounds the content of every page.
type Frame struct {
	Lang Lang
	User *User // nil if not signed in
	Nav  []NavItem
	// Tab is the navigation tab to which the page belongs. It may be zero.
	Tab NavItem
	// Below reports whether the page lies below the main page of Tab, and therefore links back to it.
	Below bool
	// Parent is the page of which this page is a part, and to which it links back. Its key selects the text hub.KEY.
	Parent NavItem
	// Tabs are the tabs in the header that switch between the views of a page. They may be zero.
	Tabs Tabs
	// TabsOf identifies the page to which Tabs belong. It selects the text hub.KEY.
	TabsOf string
	// Here is the URL to which the language links lead. With "", they lead to the first page.
	Here   string
	Pulse  Pulse
	School string    // "" if it has no name yet
	Now    time.Time // in the school's time zone; zero if that is unknown

	Letterhead Letterhead
	// Operator is the contact of the organisation that runs the servers of a hosted school.
	Operator  string
	IsOffline bool // browsers cache the page, and show it when no server responds
	// IsOutside reports whether the request came from outside the school, through a tunnel.
	IsOutside bool
	// OnlyGuardians reports whether the request came from outside, and the school admits only guardians from there. The
	// home page and the guide are then closed.
	OnlyGuardians bool
	IsAudience    bool      // the page is for a phone of a demo's audience, which can open only the check-in page
	IsCopy        bool      // the school is a restored copy, which sends nothing
	IsSinglePC    bool      // the school has one server, and is no demo
	HasOneServer  bool      // the pages omit the names of nodes and their latency
	NoGate        bool      // pupils do not check in at a gate, so no page offers cards
	Warnings      []Warning // the reminders of setup steps, for an administrator; Pulse has all other warnings
	Snapshot      bool      // the page shows attendance without refreshing it, and is safe to reload

	// Directory tells the page's JavaScript where to turn when the server fails, in JSON. It is "" on a page that the
	// browser caches.
	Directory string
	// OtherServers are the origins of the servers other than the page's own.
	OtherServers []string
	// OffersServers shows the links to OtherServers from the start, instead of when no server responds.
	OffersServers bool

	// HasShiftedDays reports whether a day on the page has data that a wrong server clock may have dated, and whose
	// correction is still pending. It is false while Pulse shows a warning.
	HasShiftedDays bool
	// HereParams contains the query parameters that the language links keep.
	HereParams map[string]string
	// FormPage is set in the response to a form. It is the URL of the page from which the form was sent.
	FormPage string
}

// FramedPage is the view of a page that needs a change to its frame.
type FramedPage interface {
	// AdjustFrame changes the frame, before the health status is added to it.
	AdjustFrame(f *Frame)
}

// MarkSnapshot sets Snapshot, unless the page is the response to a form, and so is not safe to reload.
func (f *Frame) MarkSnapshot(isSnapshot bool) { f.Snapshot = isSnapshot && f.Here != "" }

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

// ComparesClock reports whether the page warns if the browser's clock differs from the server's.
func (f Frame) ComparesClock() bool { return f.Staff() && f.Here != "/admin/clock" }

// Staff reports whether the page is for a teacher or an administrator.
func (f Frame) Staff() bool { return f.User != nil && f.User.Role != "student" }

// User is the user who is signed in.
type User struct {
	ID   uint64
	Name string
	Role string // student, teacher or admin

	// CalledName is the name by which a greeting addresses the user.
	CalledName string
	// Login is the user name that is filled in when the user must sign in again.
	Login       string
	NonTeaching bool
}

// Live describes the data of a page that a stream updates.
type Live struct {
	Now  time.Time // in the school's time zone
	Next time.Time // when the data may change without an event
	// Epoch identifies the history of events in which Seq counts. A restore from a backup begins a new epoch.
	Epoch string
	Seq   uint64 // last event that the data includes
	// Stale reports whether the node could not confirm that its data is up to date.
	Stale bool
	AsOf  time.Time // the data includes everything up to then; zero if that is unknown

	// Nights lists the periods of school or work that are in progress, but belong to another day. An example is
	// yesterday's night shift at 02:00.
	Nights []Night

	Counting Counting
}

// StationeryOf returns the stationery that a table has kept, or else the present one, dated today.
func (f Frame) StationeryOf(t sheet.Table, today time.Time) Stationery {
	l := t.Letterhead
	if l == nil {
		return Stationery{f.School, f.Letterhead, today}
	}
	kept := Letterhead{Logo: LogoURL(l.Logo), Above: l.Above, Address: l.Address, Place: l.Place}
	return Stationery{t.School, kept, l.Date}
}

// MenuGroup is a list of links. Its key selects the text menu.KEY.
type MenuGroup struct {
	Key   string
	Items []HubItem
}

// HubItem is one link of a menu. Its key selects the texts hub.KEY and about.KEY.
type HubItem struct {
	Key, Href, Icon string
	Condition       Condition
	Count           uint64 // how many items on that page need attention
	More            bool   // the search for Count stopped at its limit
}
