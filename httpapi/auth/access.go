package auth

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/httpapi/web"
	"hadir/school/problem"
)

// Kind distinguishes callers by their rights.
type Kind uint8

// All kinds of callers.
const (
	Guest Kind = iota // not signed in
	Student
	Teacher
	Admin
	Device  // with a device token that checks people in
	Display // with the device token of a wall display
	Kiosk   // with the device token of a kiosk
	Gate    // with the device token of a gate screen
	Kinds   // number of kinds
)

var kindNames = [Kinds]string{"guest", "student", "teacher", "admin", "device", "display", "kiosk", "gate"}

// String returns the name used in openapi.yaml.
func (k Kind) String() string { return kindNames[k] }

// Reach is whose data a caller may use on a route.
type Reach uint8

// All reaches, in ascending order.
const (
	None  Reach = iota
	Own         // the caller's
	Group       // and that of the members of groups for which the caller is responsible
	All
)

var reachNames = [...]string{"none", "own", "group", "all"}

// String returns the name used in openapi.yaml.
func (r Reach) String() string { return reachNames[r] }

// Subject is whose data a route handles.
type Subject uint8

// All subjects.
const (
	Nothing  Subject = iota // no person's: a caller may use all of it or nothing
	Self                    // the caller's
	Person                  // that of a person whom the request names, by default the caller
	Record                  // that of the person who checked in
	OneGroup                // that of the members of a group
	People                  // a list, which contains what the caller may see
)

var subjectNames = [...]string{"nothing", "self", "person", "record", "group", "people"}

// String returns the name of the subject.
func (s Subject) String() string { return subjectNames[s] }

// Access is the reach of each kind of caller on a route.
type Access struct {
	Reach   [Kinds]Reach
	Subject Subject
	// FrontDesk admits teachers with that duty. Their scope checks it.
	FrontDesk bool
}

// About returns the same rights on a route with a subject.
func (a Access) About(s Subject) Access {
	a.Subject = s
	return a
}

// And returns the same rights, and admits a kind of device, too.
func (a Access) And(device Kind) Access {
	a.Reach[device] = All
	return a
}

// The rights on routes.
var (
	Admins = Access{Reach: [Kinds]Reach{Admin: All}}
	// FrontDesk are administrators, and the teachers who have that duty today.
	FrontDesk = Access{Reach: Admins.Reach, FrontDesk: true}
	Staff     = Access{Reach: [Kinds]Reach{Teacher: Group, Admin: All}}
	// SignedIn are all users.
	SignedIn = Access{Reach: [Kinds]Reach{Student: Own, Teacher: Group, Admin: All}}
	// Themselves are all users for their own account, and administrators for all.
	Themselves = Access{Reach: [Kinds]Reach{Student: Own, Teacher: Own, Admin: All}}
	// Registrars may check in themselves or others.
	Registrars = Access{Reach: [Kinds]Reach{Student: Own, Teacher: Group, Admin: All, Device: All}}
	// Displays are paired wall displays.
	Displays = Access{}.And(Display)
	// Kiosks are paired kiosks.
	Kiosks = Access{}.And(Kiosk)
	// Browsers are guests and users, without devices.
	Browsers = Access{Reach: [Kinds]Reach{Guest: Own, Student: Own, Teacher: Group, Admin: All}}
	Anyone   = Browsers.And(Device).And(Display).And(Kiosk).And(Gate)
)

// Public reports whether guests may use the route.
func (a Access) Public() bool { return a.Reach[Guest] != None }

// admitsPaired reports whether a paired browser may use the route.
func (a Access) admitsPaired() bool {
	return max(a.Reach[Display], a.Reach[Kiosk], a.Reach[Gate]) != None
}

// check refuses a caller without any reach; nil is a guest.
func (a Access) check(c *Caller) error {
	switch kind := c.Kind(); {
	case a.Reach[kind] != None, a.FrontDesk && kind == Teacher:
		return nil
	case kind == Guest:
		return ErrNoSession
	}
	return errRole
}

var errRole = problem.Forbidden("This needs another role.").Because(ErrNoRights)

// Route is a row of the route table.
type Route struct {
	Method string
	Path   string // in the syntax of gorilla/mux
	Access Access
	Do     func(*Request) error
	// OpenTo are networks whose direct requests need no credentials.
	OpenTo []netip.Prefix
	// Page marks a route for browsers. Its errors are pages.
	Page bool
	// Part marks a page that replaces a part of another one.
	Part bool
	// Ticket allows a ticket in the query instead of a session.
	Ticket bool
	// Rescue marks a route that ends the caller's session. It stays open when the thief of another session has used
	// up the user's rate.
	Rescue bool
	// CheckIn marks a route that takes check-ins. Its reads never wait for earlier writes.
	CheckIn bool
	// SessionOnly refuses API tokens, as every page does.
	SessionOnly bool
	// MaxBody bounds the request body, in bytes; 0 stands for 64 KiB.
	MaxBody int64
}

// ForRescue returns the route with Rescue set.
func (r Route) ForRescue() Route {
	r.Rescue = true
	return r
}

// ForCheckIn returns the route with CheckIn set.
func (r Route) ForCheckIn() Route {
	r.CheckIn = true
	return r
}

// ForSessions returns the route with SessionOnly set.
func (r Route) ForSessions() Route {
	r.SessionOnly = true
	return r
}

// WithBody returns the route with MaxBody set.
func (r Route) WithBody(maxBytes int64) Route {
	r.MaxBody = maxBytes
	return r
}

// Request is a request with its caller.
type Request struct {
	*web.Request
	*Caller        // nil for a guest
	Route   *Route // nil if no route matches
}

// Read is Caller.Read in the context of the request.
func (r *Request) Read(how cluster.Read, f func(*Scope) error) (cluster.Freshness, error) {
	return r.Caller.Read(r.Context(), how, f)
}

// errNoScope is an error in a handler.
var errNoScope = errors.New("handler did not consult its scope")

// Cleared returns an error if the handler of a route about people, or of one that needs a duty, has not consulted its
// scope.
func (c *Caller) Cleared() error {
	if c == nil || c.scoped || (c.access.Subject <= Self && !c.needsDuty()) {
		return nil
	}
	return fmt.Errorf("%s: %w", c.route, errNoScope)
}

var deviceKinds = map[attendance.TokenScope]Kind{
	attendance.CheckInScope: Device, attendance.DisplayScope: Display, attendance.KioskScope: Kiosk,
	attendance.MachineScope: Device, attendance.GateScope: Gate,
}

// Kind returns the kind of the caller; nil is a guest.
func (c *Caller) Kind() Kind {
	if c == nil {
		return Guest
	}
	if c.Device != nil {
		return deviceKinds[c.Device.Scope]
	}
	switch c.User.Role {
	case attendance.Student:
		return Student
	case attendance.Teacher:
		return Teacher
	case attendance.Admin:
		return Admin
	}
	return Guest
}

// isWrite reports whether a method may change something.
func isWrite(method string) bool { return method != http.MethodGet && method != http.MethodHead }
