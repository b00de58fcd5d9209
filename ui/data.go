package ui

import "time"

// Frame has the parts around the content that all pages have.
type Frame struct {
	Lang   Lang
	User   *User // nil if not signed in
	Nav    []NavItem
	Active string // key of the navigation item that the page belongs to
	Here   string // URL for the language links; "" for that of the first page
	Pulse  Pulse
	School string    // "" if it has no name yet
	Now    time.Time // in the site's time zone; zero if that is unknown

	Letterhead Letterhead
	IsCopy     bool      // the school is a restored copy, which sends nothing
	Warnings   []Warning // for an administrator
	Snapshot   bool      // the page has letters or records, does not refresh them, and may be loaded again
}

// NavItem is a link of the navigation. Its key selects the text and the icon.
type NavItem struct{ Key, Href string }

// Admin reports whether the page is for an administrator.
func (f Frame) Admin() bool { return f.User != nil && f.User.Role == "admin" }

// ComparesClock reports whether the page warns if the clock of the browser differs.
func (f Frame) ComparesClock() bool {
	return f.Admin() && !f.Now.IsZero() && !f.Pulse.TimeIsChecked && f.Here != "/admin/clock"
}

// Staff reports whether the page is for a teacher or an administrator.
func (f Frame) Staff() bool { return f.User != nil && f.User.Role != "student" }

// User is the user who is signed in.
type User struct {
	ID   uint64
	Name string
	Role string // student, teacher or admin
}

// Pulse is the state of the cluster, which every page shows in one line.
type Pulse struct {
	Node   string   // node that serves the page
	Leader string   // "" if there is none
	Worst  *Warning // of the verdict, for an administrator; nil if all is well
	// TimeIsChecked reports whether a time source keeps the time right, or whether it is in doubt anyway.
	TimeIsChecked bool
	// Incomplete is why check-ins may be missing, as the end of the key of a text; "" if none is.
	Incomplete string
}

// SignIn is the sign-in page.
type SignIn struct {
	Login    string
	Error    string // key of the error text; "" for none
	Accounts []Account
}

// Account is an account that the sign-in page of a demo offers.
type Account struct{ Name, Email, Password, Role, Duty string }

// Home is the check-in page.
type Home struct {
	Classes []string // of the user
	Taps    []Tap    // in and out, the one that is probably needed first
	Today   Today

	Requests int // of the staff, which wait for the user's decision
}

// Tap is a button that checks in or out.
type Tap struct {
	Kind string // in or out
	Key  string // idempotency key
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

// Today has the user's own letter and records of today.
type Today struct {
	Live
	Next string // in or out: what the user probably does next
	Rows []Row  // newest first

	Mark     *Member   // of the present session; nil without a group or a schedule
	Hours    []Hours   // that session; empty on a day off
	LateFrom time.Time // zero after the arrival, and after the session
}

// Row is one attendance record, or an open claim.
type Row struct {
	Name    string
	Kind    string    // in or out
	At      time.Time // in the site's time zone, as all times here
	Seen    time.Time // time when the person was first seen; zero if it is not earlier than At
	Node    string
	ID      uint64
	User    uint64
	Offline bool // the phone had no connection

	Evidence Evidence
}

// AccountPage has the password form and the sessions of the user.
type AccountPage struct {
	Form      Form
	Person    Person
	Temporary bool // the password must be changed
	Sessions  []Session
	Stale     bool
}

// Session is a browser or a program that is signed in.
type Session struct {
	ID      string
	Device  string // "" if it is unknown
	Since   time.Time
	Current bool
}

// History has the month, the notes and the records of the user.
type History struct {
	Inputs            // of a request for leave
	Month      *Month // nil for a person without a group
	Notes      []Note
	MayRequest bool
	Earliest   string // first day that a request may have

	Staff *OwnLeave // in place of Notes; nil for a pupil

	Days  []Day  // newest first
	Older string // cursor of the next page; "" if there is none
	First bool   // this is the first page
}

// Day has the records of one day, at least one.
type Day struct{ Rows []Row }

// Result is the receipt of a check-in without a script.
type Result struct {
	Look   string // accepted, late, duplicate, review, rejected, recorded, unrecorded or unknown
	Kind   string // in or out
	Reason string // code of the state machine; "" for none
	At     time.Time
	Key    string
	Seq    uint64 // number of the decision; 0 for none
	Mark   Member // zero unless this check-in is the arrival
}

// Again reports whether the user should send the same check-in again.
func (r Result) Again() bool { return r.Look == "unrecorded" || r.Look == "unknown" }

// Cluster is the page about the cluster.
type Cluster struct {
	Now       time.Time
	Node      string
	ID        string // epoch of the stream, too
	Seq       uint64 // last event of the node
	Leader    string
	Term      uint64
	Quorum    int
	CanLose   int
	Decides   bool     // a quorum answers
	Stop      *Warning // why check-ins are refused or queued; nil while they are decided
	Nodes     []Node
	Elections []Election
	Transfer  bool // show the button that transfers leadership
	Demo      bool // show the controls of a demo

	Servers *Servers // for administrators outside of a demo; else nil
}

// Node is one node of the cluster.
type Node struct {
	Name      string
	URL       string
	State     string
	Reachable bool
	Seq       uint64
	Lag       uint64
	Version   string
	Started   time.Time
	Stall     string // why its work stands still, if it does
	Damaged   bool
}

// Damaged returns a node whose data is damaged, or nil.
func (c Cluster) Damaged() *Node {
	for i, n := range c.Nodes {
		if n.Damaged {
			return &c.Nodes[i]
		}
	}
	return nil
}

// Stalled returns a node whose work stands still, the leader before others, or nil.
func (c Cluster) Stalled() (found *Node) {
	for i, n := range c.Nodes {
		if n.Stall != "" && (found == nil || n.Name == c.Leader) {
			found = &c.Nodes[i]
		}
	}
	return found
}

// Election is a change of leader.
type Election struct {
	Term       uint64
	Leader     string
	At         time.Time
	Leaderless time.Duration
}

// Notice is an error page.
type Notice struct {
	Status  int
	Code    string // error code
	Request string // request id
	NoDuty  bool   // the page needs a duty that the user lacks today
}
