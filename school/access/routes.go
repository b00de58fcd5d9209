package access

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
)

// Each HTTP route declares an [Access]: which kinds of caller may use it, and whose data each kind may access. This is
// the first, coarse permission check. A [Scope] then checks the particular people and days.

// Kind distinguishes callers by their permissions.
type Kind uint8

// All kinds of callers.
const (
	Guest Kind = iota // not signed in
	Student
	Teacher
	Admin
	Device   // with a device token that checks people in
	Display  // with the device token of a wall display
	Kiosk    // with the device token of a kiosk, a browser at which people scan their cards
	Gate     // with the device token of a screen at the gate, which shows a code for phones to scan
	Guardian // with the cookie from the secret URL that a pupil's guardians receive
	Kinds    // number of kinds
)

var kindNames = [Kinds]string{"guest", "student", "teacher", "admin", "device", "display", "kiosk", "gate", "guardian"}

// String returns the name used in openapi.yaml.
func (k Kind) String() string { return kindNames[k] }

// Reach defines whose data a caller may access through a route.
type Reach uint8

// All reaches, in ascending order.
const (
	None  Reach = iota
	Own         // the caller's own data
	Group       // also the data of the members of the caller's groups
	All
)

var reachNames = [...]string{"none", "own", "group", "all"}

// String returns the name used in openapi.yaml.
func (r Reach) String() string { return reachNames[r] }

// Subject defines whose data a route handles.
type Subject uint8

// All subjects.
const (
	Nothing  Subject = iota // no person's data: a caller may use all of the route or nothing
	Self                    // the caller's data
	Person                  // the data of a person whom the request names, by default the caller
	Record                  // the data of the person whose check-in the request names
	OneGroup                // the data of a group's members
	People                  // a list, which contains what the caller may see
)

var subjectNames = [...]string{"nothing", "self", "person", "record", "group", "people"}

// String returns the name of the subject.
func (s Subject) String() string { return subjectNames[s] }

// Access contains a route's permissions: the reach of each kind of caller.
type Access struct {
	Reach   [Kinds]Reach
	Subject Subject
	// FrontDesk also admits the teachers who have front desk duty, that is, who handle the day's arrivals and absences.
	// They get the reach Group. Check lets all teachers pass, and the duty is verified when their scope is created.
	FrontDesk bool
	// OrPrincipal extends FrontDesk to the principal, whatever the settings are.
	OrPrincipal bool
	// Principal admits the principal in the same way as FrontDesk, but only while settings.WiderPermissions is on.
	Principal bool
}

// About returns the same permissions for a route with the subject s.
func (a Access) About(s Subject) Access {
	a.Subject = s
	return a
}

// And returns the same permissions, extended to one kind of device.
func (a Access) And(device Kind) Access {
	a.Reach[device] = All
	return a
}

// These are the common permissions of routes.
var (
	Admins = Access{Reach: [Kinds]Reach{Admin: All}}
	// FrontDesk are administrators, and the teachers who have that duty today.
	FrontDesk = Access{Reach: Admins.Reach, FrontDesk: true}
	// TodaysHours are the callers who may set today's hours and close the school for today: FrontDesk, and the
	// principal.
	TodaysHours = Access{Reach: Admins.Reach, FrontDesk: true, OrPrincipal: true}
	// Principal are administrators, and the principal while settings.WiderPermissions is on.
	Principal = Access{Reach: Admins.Reach, Principal: true}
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
	// Guardians have opened the link of the pupil whom the route names.
	Guardians = Access{Reach: [Kinds]Reach{Guardian: Own}, Subject: Person}
)

// Public reports whether guests may use the route.
func (a Access) Public() bool { return a.Reach[Guest] != None }

// admitsPaired reports whether a browser that serves as a display, a kiosk or a gate screen may use the route.
func (a Access) admitsPaired() bool {
	return max(a.Reach[Display], a.Reach[Kiosk], a.Reach[Gate]) != None
}

// Check returns a problem unless the route admits the caller's kind. A nil caller is a guest.
func (a Access) Check(c *Caller) error {
	switch kind := c.Kind(); {
	case a.Reach[kind] != None, (a.FrontDesk || a.Principal) && kind == Teacher:
		return nil
	case kind == Guest:
		return ErrNoSignIn
	}
	return wrongRole(a.ruleFor(c))
}

// ruleFor returns the rule that explains to a refused caller whom the route admits.
func (a Access) ruleFor(c *Caller) problem.Rule {
	switch {
	case a.Reach[Admin] == None:
		return problem.RuleDevicesOnly
	case !c.HasSignIn():
		return problem.RuleNeedsSignIn
	case a.Reach[Teacher] != None, a.FrontDesk:
		return problem.RuleStaffOnly
	case a.Principal:
		return problem.RulePrincipalOnly
	}
	return problem.RuleAdminsOnly
}

// wrongRole returns the problem of a caller who lacks the required role.
func wrongRole(rule problem.Rule) error {
	return problem.Forbidden(rule, "This needs another role.").Because(ErrNoPermission)
}

// errNoScope reveals a bug in a handler: it has forgotten to check the caller's permissions.
var errNoScope = errors.New("handler did not consult its scope")

// Cleared returns an error if the handler has not checked the caller's permissions through a [Scope], although the
// route concerns other people or needs a duty. A forgotten check thus fails the request instead of leaking data.
func (c *Caller) Cleared() error {
	// A guest needs no check. Neither does a route about nothing or about the caller, unless it needs a duty.
	if c == nil || c.scoped.Load() || (c.access.Subject <= Self && !c.needsDuty()) {
		return nil
	}
	return fmt.Errorf("%s: %w", c.route, errNoScope)
}

// deviceKinds maps the purpose of a device token to the kind of its caller.
var deviceKinds = map[attendance.TokenScope]Kind{
	attendance.CheckInScope: Device, attendance.DisplayScope: Display, attendance.KioskScope: Kiosk,
	attendance.MachineScope: Device, attendance.GateScope: Gate,
}

// Kind returns the kind of the caller; nil is a guest.
func (c *Caller) Kind() Kind {
	if c == nil {
		return Guest
	}
	if c.Child != 0 {
		return Guardian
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
