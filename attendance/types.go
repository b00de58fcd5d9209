package attendance

import (
	"fmt"
	"time"
)

// This file defines the basic types of the replicated state: times, users, groups, tokens and attendance records. The
// replicated clock is the latest time at which a leader has proposed a log entry. The decision time of a check-in is
// the time at which it counts. A seq is the sequence number of an event.

// Millis is a time in milliseconds since 1970-01-01T00:00:00Z, or a duration in milliseconds. The
// state machine has no finer time.
type Millis int64

// MaxMillis is the latest time that is accepted: the end of the year 9999, the last one in RFC 3339.
const MaxMillis Millis = 253402300799999

// Time returns the time in UTC.
func (m Millis) Time() time.Time { return time.UnixMilli(int64(m)).UTC() }

// Duration returns the duration.
func (m Millis) Duration() time.Duration { return time.Duration(m) * time.Millisecond }

// Abs returns the absolute value of m.
func (m Millis) Abs() Millis { return max(m, -m) }

// MillisOf returns t, rounded down to a millisecond.
func MillisOf(t time.Time) Millis { return Millis(t.UnixMilli()) }

// The lengths of a minute, an hour and a UTC day.
const (
	MinuteMillis Millis = 60_000
	HourMillis          = 60 * MinuteMillis
	DayMillis           = 24 * HourMillis
)

// Kind is the type of a check-in: arrival or departure. It comes from the client or, with [CheckIn.BySchedule], from
// the schedule. It is never derived from earlier check-ins.
type Kind uint8

// The types of check-in.
const (
	In  Kind = 1
	Out Kind = 2
)

// String returns the name used in the API.
func (k Kind) String() string { return nameOf(kindNames, k) }

// ParseKind is the inverse of String.
func ParseKind(s string) (Kind, bool) { return parseName(kindNames, s) }

// Opposite returns the other direction.
func (k Kind) Opposite() Kind { return In + Out - k }

var kindNames = map[Kind]string{In: "in", Out: "out"}

// Role is the role of a user. Package school/access defines the permissions of each role.
type Role uint8

// User roles.
const (
	Student Role = 1
	Teacher Role = 2
	Admin   Role = 3
)

// String returns the name used in the API.
func (r Role) String() string { return nameOf(roleNames, r) }

// ParseRole is the inverse of String.
func ParseRole(s string) (Role, bool) { return parseName(roleNames, s) }

var roleNames = map[Role]string{Student: "student", Teacher: "teacher", Admin: "admin"}

// GroupKind is the kind of a group.
type GroupKind uint8

// The kinds of group.
const (
	Class      GroupKind = 1
	Department GroupKind = 2 // any other group, such as the staff or a club
)

// String returns the name used in the API.
func (k GroupKind) String() string { return nameOf(groupNames, k) }

// ParseGroupKind is the inverse of String.
func ParseGroupKind(s string) (GroupKind, bool) { return parseName(groupNames, s) }

var groupNames = map[GroupKind]string{Class: "class", Department: "department"}

// LocationError is the reason why a check-in has no location.
type LocationError uint8

// The reasons for a missing location. NoLocationError belongs to a check-in with a location, or to
// a client that sent neither.
const (
	NoLocationError     LocationError = 0
	LocationDenied      LocationError = 1
	LocationUnavailable LocationError = 2
	LocationTimeout     LocationError = 3
)

// String returns the name used in the API; "" for NoLocationError.
func (e LocationError) String() string { return nameOf(locationNames, e) }

// ParseLocationError is the inverse of String.
func ParseLocationError(s string) (LocationError, bool) { return parseName(locationNames, s) }

var locationNames = map[LocationError]string{
	NoLocationError: "", LocationDenied: "denied", LocationUnavailable: "unavailable", LocationTimeout: "timeout",
}

// Location is the place of a check-in. Coordinates are integers in units of 1e-7 degrees, because
// replicated state must not depend on floating-point arithmetic.
type Location struct {
	Known      bool
	LatE7      int32 // −900 000 000 … 900 000 000
	LonE7      int32 // −1 800 000 000 … 1 800 000 000
	AccuracyCM uint32
	Error      LocationError
}

// Point returns the position of a known location.
func (l Location) Point() Point { return Point{l.LatE7, l.LonE7} }

// PrincipalKind is the kind of a principal.
type PrincipalKind uint8

// The kinds of principal.
const (
	UserPrincipal   PrincipalKind = 1
	DevicePrincipal PrincipalKind = 2 // a device token
	SystemPrincipal PrincipalKind = 3 // a node itself, or its operator on the command line
	// GuardianPrincipal is a parent who has opened a pupil's secret URL ([Link]). Its id is the pupil's.
	GuardianPrincipal PrincipalKind = 4
)

var principalNames = map[PrincipalKind]string{
	UserPrincipal: "user", DevicePrincipal: "device", SystemPrincipal: "system", GuardianPrincipal: "guardian",
}

// Principal is the user, device or node that sent a command. Idempotency keys are separate for each
// principal.
type Principal struct {
	Kind PrincipalKind
	ID   uint64 // 0 for the system
}

// String returns the kind and the id, such as "user:7".
func (p Principal) String() string { return fmt.Sprintf("%s:%d", nameOf(principalNames, p.Kind), p.ID) }

// valid reports whether the kind is known and the id fits it.
func (p Principal) valid() bool {
	_, known := principalNames[p.Kind]
	return known && (p.ID == 0) == (p.Kind == SystemPrincipal)
}

// Sex is a person's sex, as recorded in the school's lists. The zero value means unknown.
type Sex uint8

// Values of Sex.
const (
	Male   Sex = 1
	Female Sex = 2
)

// String returns the name used in the API; "" for the zero value.
func (s Sex) String() string { return nameOf(sexNames, s) }

// ParseSex is the inverse of String.
func ParseSex(s string) (Sex, bool) { return parseName(sexNames, s) }

var sexNames = map[Sex]string{0: "", Male: "male", Female: "female"}

// User is a person.
type User struct {
	ID          uint64
	Name        string
	Nickname    string // such as "Bu Dewi"; "" for none. See [User.CalledName].
	Sex         Sex
	Role        Role
	Active      bool
	NonTeaching bool   // the user has the role Teacher, and enters no lessons: a clerk, or the watchman
	Erased      bool   // see [User.Erase]
	Removed     bool   // the person was entered by mistake; see [RemoveUser]
	SignInEpoch uint64 // sessions signed with a lower epoch are invalid
	CreatedAt   Millis
	UpdatedAt   Millis

	// LastDay is the last day of an account that ends by itself; 0 for none. While it is set, it alone determines
	// Active; see [User.IsActiveOn].
	LastDay Day
	// HeldLastDay replaces LastDay while the account is deactivated by hand. An activation up to that day restores it.
	HeldLastDay Day

	// These identifiers are stored as entered; "" for none. NIS, NISN and NIP are the numbers of pupils and employees,
	// and Dapodik is the id in the national school database. See [IdentifierKind].
	Email, Login, NIS, NISN, NIP, Card, MachinePIN, Dapodik string

	PrintedCard string // its code, which is a secret; "" for none
}

// Group is a class or a department. Its members and responsible teachers are stored separately, so
// that a change of one person is small.
type Group struct {
	ID        uint64
	Name      string
	Kind      GroupKind
	Members   uint64 // number of members
	Teachers  uint64 // number of teachers
	CreatedAt Millis
	UpdatedAt Millis
}

// TokenScope determines what the holder of a token may do. Package school/access defines the permissions of each scope.
type TokenScope uint8

// Token scopes.
const (
	CheckInScope TokenScope = 0 // checks people in
	DisplayScope TokenScope = 1 // shows counts on a wall
	KioskScope   TokenScope = 2 // a browser with a card reader: checks cards in, and shows the result
	MachineScope TokenScope = 3 // a fingerprint or face terminal: uploads its log
	GateScope    TokenScope = 4 // a screen at the gate: shows the changing code that phones scan
	APIScope     TokenScope = 5 // uses the JSON API for an administrator
)

// String returns the name used in the API.
func (s TokenScope) String() string { return nameOf(scopeNames, s) }

// ParseTokenScope is the inverse of String.
func ParseTokenScope(s string) (TokenScope, bool) { return parseName(scopeNames, s) }

var scopeNames = map[TokenScope]string{
	CheckInScope: "checkin", DisplayScope: "display", KioskScope: "kiosk", MachineScope: "machine", GateScope: "gate",
	APIScope: "api",
}

// NeedsPairing reports whether the device is a browser, which obtains its secret in exchange for a short pairing code.
func (s TokenScope) NeedsPairing() bool {
	return s == DisplayScope || s == KioskScope || s == GateScope
}

// PairingTime is how long a pairing code is valid.
const PairingTime Millis = 10 * 60_000

// Token is the token of a device, or the API token of an API client. Only its holder has the secret; Hash is its
// SHA-256 hash, which no event contains.
type Token struct {
	ID        uint64
	Name      string
	Hash      [32]byte
	Groups    []uint64 // groups that it may check in or show; empty for all
	Scope     TokenScope
	PairBy    Millis // expiry of the pairing code, while Hash is the code's hash; otherwise 0
	SetBack   Millis // how far the clock had been set back when the code was created
	Revoked   bool
	CreatedAt Millis
	UpdatedAt Millis

	Owner uint64 // for an API token: the administrator for whom it acts

	// The following fields apply only to attendance machines.
	Serial       string // takes the place of the secret; see [MachineHash]
	OwnDirection bool   // its in and out buttons count, instead of the schedule
	Salt         Salt   // salts the idempotency keys of the machine's lines
}

// CanPair reports whether the pairing code is valid at a time of the replicated clock. Setting that
// clock back, by setBack in total, does not extend a code.
func (t Token) CanPair(now, setBack Millis) bool {
	return !t.Revoked && t.PairBy != 0 && now+setBack < t.PairBy+t.SetBack
}

// SignInSecret is the name of the secret that signs sessions.
const SignInSecret = "session"

// Secret is a key that nodes share, such as the one that signs sessions. The previous value stays
// valid until it is dropped.
type Secret struct {
	Name     string
	ID       uint64 // number of rotations
	Value    []byte
	Previous []byte // nil for none
	At       Millis // time of the last rotation
}

// Accepted identifies an accepted check-in and its decision time, for the duplicate rule.
type Accepted struct {
	At  Millis
	Seq uint64 // seq of the accepting event, which is the record's id
}

// Record is an attendance record: an accepted check-in. Its fields come from the accepting event, except that a
// duplicate with an earlier time lowers FirstSeenAt.
type Record struct {
	ID           uint64 // the seq of the event that accepted it
	UserID       uint64
	Kind         Kind
	At           Millis // decision time; never changes
	FirstSeenAt  Millis // ≤ At; decides whether the user was late
	Location     Location
	Evidence     Evidence
	Node         string // the node that received the check-in
	Offline      bool   // the check-in was stored on the client, and sent later
	ClaimedAt    Millis // time claimed by the client for an offline check-in; else 0
	ClaimTrusted bool   // the receiving node trusted the client's time
	CreatedAt    Millis // time of the decision
	UpdatedAt    Millis // time when FirstSeenAt was last lowered, else CreatedAt
}

// Fold returns the form in which identifiers and names are compared. It folds only ASCII letters: the
// Unicode tables differ between Go versions, and two versions may run side by side during an upgrade.
func Fold(s string) string {
	b := []byte(s)
	for i, c := range b {
		if 'A' <= c && c <= 'Z' {
			b[i] = c + 'a' - 'A'
		}
	}
	return string(b)
}

func nameOf[K ~uint8](names map[K]string, k K) string {
	if s, ok := names[k]; ok {
		return s
	}
	return fmt.Sprintf("unknown(%d)", uint8(k)) // not %v, which would call k.String again
}

func parseName[K ~uint8](names map[K]string, s string) (K, bool) {
	for k, name := range names {
		if name == s {
			return k, true
		}
	}
	return 0, false
}
