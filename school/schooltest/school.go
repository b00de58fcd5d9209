// Package schooltest provides the test fixture for the packages under school. It runs the real state machine and
// store on one node with a manual clock, and without Raft, a network or HTTP.
//
// A test builds its school with commands, and then calls the code under test as one of the users:
//
//	s := schooltest.New(t)
//	s.AddSchedule(0, facts.UsualWeek())
//	ani, teacher := s.AddUser("Ani", attendance.Student), s.AddUser("Wali", attendance.Teacher)
//	s.AddGroup("7A", attendance.Class, []uint64{ani}, teacher)
//	s.At(schooltest.Monday, "06:50")
//	s.CheckIn(attendance.In, ani)
//	rolls, err := schooltest.Read(s, teacher, new(register.Rolls).All)
//
// [EachFault] makes each read and write of an operation fail in turn, and [School.Damage] corrupts stored rows. To
// inject other failures, embed School in another type and override a method.
package schooltest

import (
	"bytes"
	"crypto/rand" //nolint:depguard // only tests import this package
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// The first week of a school from New begins on 23 November 2026.
const (
	Monday attendance.Day = 20_780 + iota
	Tuesday
	Wednesday
	Thursday
	Friday
)

// School is a cluster of one node. The methods of [access.Node] may be called concurrently. The others end the test
// if they fail.
type School struct {
	T     testing.TB
	Clock *clocktest.Clock
	State *store.State
	// Cluster is how callers reach the school. A test may replace its Node or Incomplete.
	Cluster access.Cluster

	secret    []byte                 // signs the tokens of sign-ins
	commands  atomic.Uint64          // counts the commands, for unique idempotency keys
	applied   atomic.Uint64          // the index of the last applied log entry
	meanwhile atomic.Pointer[func()] // see Meanwhile

	mu      sync.Mutex
	machine *fsm.Machine
	log     []fsm.Entry
}

// New returns a school on Monday at 06:00 in Jakarta. It has the default parameters, and no people or hours.
func New(t testing.TB) *School {
	t.Helper()
	return NewAt(t, attendance.DefaultParams().Zone.At(Monday, 6*60).Time())
}

// NewAt is like New, but starts the clock at now.
func NewAt(t testing.TB, now time.Time) *School {
	t.Helper()
	s := &School{T: t, Clock: clocktest.New()}
	s.Clock.Set(now)
	s.Cluster = access.Cluster{
		Node: s, Clock: s.Clock, Rand: rand.Reader, Budget: time.Hour,
		Incomplete: func() incomplete.Reasons { return 0 },
	}
	s.open()

	secret, err := access.NewSecret(rand.Reader)
	s.Must(err)
	s.secret = secret.Value
	s.Do(attendance.SetLevel{Level: attendance.Level}, secret)
	return s
}

// Must ends the test if there is an error.
func (s *School) Must(err error) {
	s.T.Helper()
	if err != nil {
		s.T.Fatal(err)
	}
}

// Now returns the time of the clock.
func (s *School) Now() attendance.Millis { return attendance.MillisOf(s.Clock.Now()) }

// At sets the clock to a time such as 09:00 in the school's zone, and begins that day as the leader would.
func (s *School) At(day attendance.Day, onClock string) {
	s.T.Helper()
	minute, ok := attendance.ParseMinute(onClock)
	if !ok {
		s.T.Fatalf("%q is not a time of day", onClock)
	}
	s.Clock.Set(s.zone().At(day, minute).Time())
	s.Do(attendance.BeginDay{})
}

// Today returns the day of the clock in the school's zone.
func (s *School) Today() attendance.Day {
	day, _ := s.zone().Day(s.Now())
	return day
}

func (s *School) zone() (zone attendance.Zone) {
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		zone = tx.Params().Zone
		return nil
	}))
	return zone
}

// Meta returns the counters of the state.
func (s *School) Meta() (m store.Meta) {
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		m = tx.Meta()
		return nil
	}))
	return m
}

// system is the principal of a school's own commands.
var system = attendance.Principal{Kind: attendance.SystemPrincipal}

// command wraps a body in a command. It adds a new idempotency key, except to a background ("quiet") operation.
func (s *School) command(by attendance.Principal, body attendance.Body) attendance.Command {
	c := attendance.Command{Principal: by, Node: s.Name(), Body: body}
	if !body.Op().Quiet() {
		c.Key = fmt.Sprint("key-", s.commands.Add(1))
	}
	return c
}

// Do decides commands of the system, none of which may be refused. It returns the outcome of the last one.
func (s *School) Do(bodies ...attendance.Body) attendance.Outcome {
	s.T.Helper()
	return s.DoAs(system, bodies...)
}

// DoAs decides commands of a user or a device, and otherwise equals Do.
func (s *School) DoAs(by attendance.Principal, bodies ...attendance.Body) (last attendance.Outcome) {
	s.T.Helper()
	for entry := range slices.Chunk(bodies, attendance.MaxCommands) {
		var commands []attendance.Command
		for _, body := range entry {
			commands = append(commands, s.command(by, body))
		}
		outcomes, _, err := s.apply(commands...)
		s.Must(err)

		for i, o := range outcomes {
			if o.Status == attendance.RejectedStatus {
				s.T.Fatalf("%+v was refused: %s", entry[i], o.Reason)
			}
			last = o
		}
	}
	return last
}

// Try decides a generated command of the system, which may be invalid or refused. It reports whether it was accepted.
func (s *School) Try(body attendance.Body) bool {
	s.T.Helper()
	c := s.command(system, body)
	if c.Check() != nil {
		return false
	}
	outcomes, _, err := s.apply(c)
	s.Must(err)
	return outcomes[0].Status != attendance.RejectedStatus
}

// Put stores facts, such as schedules, holidays or sick notes, and returns the outcome of the last one.
func (s *School) Put(contents ...attendance.Content) (last attendance.Outcome) {
	s.T.Helper()
	for _, c := range contents {
		last = s.Do(attendance.PutFact{Content: c})
	}
	return last
}

// AddUser adds an active user, and returns the id. Ids count from 1.
func (s *School) AddUser(name string, role attendance.Role) uint64 {
	s.T.Helper()
	return s.Do(attendance.PutUser{Name: name, Role: role, Active: new(true)}).ID
}

// AddGroup adds a group, and returns the id. Ids count from 1.
func (s *School) AddGroup(name string, kind attendance.GroupKind, members []uint64, teachers ...uint64) uint64 {
	s.T.Helper()
	return s.Do(attendance.PutGroup{Name: name, Kind: kind, AddMembers: members, AddTeachers: teachers}).ID
}

// AddSchedule sets the hours of a group from today on. Group 0 is the whole school.
func (s *School) AddSchedule(group uint64, week attendance.Week) {
	s.T.Helper()
	today := s.Today()
	schedule := s.Put(attendance.Schedule{Name: "Reguler", Versions: []attendance.Version{{Since: today, Week: week}}})
	s.Put(attendance.Assignment{ScheduleID: schedule.ID, GroupID: group, DayRange: today.Onwards()})
}

// CheckIn checks users in or out now.
func (s *School) CheckIn(kind attendance.Kind, users ...uint64) {
	s.T.Helper()
	var all []attendance.Body
	for _, user := range users {
		all = append(all, attendance.CheckIn{UserID: user, Kind: kind})
	}
	s.Do(all...)
}

// Token returns the token of a session of a user. It never expires.
func (s *School) Token(user uint64) string {
	id, err := access.NewSignInID(bytes.NewReader(make([]byte, 8)), access.SignInFlags{})
	s.Must(err)
	return s.TokenWithID(user, id)
}

// TokenWithID is like Token, for a session with the given id.
func (s *School) TokenWithID(user uint64, id attendance.SignInID) string {
	return access.Claims{User: user, ID: id, Issued: s.Now(), Expires: attendance.MaxMillis}.Sign(s.secret)
}

// Caller returns a user who has signed in, with the permissions that the user has on an API route about people.
func (s *School) Caller(user uint64) *access.Caller {
	s.T.Helper()
	callers := access.Callers{Cluster: s.Cluster}
	purpose := access.Purpose{Access: access.SignedIn.About(access.People)}

	c, err := callers.ByToken(s.T.Context(), s.Token(user), purpose, s.Now())
	s.Must(err)
	return c
}

// Read calls f in a read transaction with the permissions of a user, and returns its result.
func Read[T any](s *School, user uint64, f func(*access.Scope) (T, error)) (result T, err error) {
	s.T.Helper()
	_, err = s.Caller(user).Read(s.T.Context(), cluster.Read{}, func(scope *access.Scope) (err error) {
		result, err = f(scope)
		return err
	})
	return result, err
}

// Keys are the keys with which a school encrypts its secret items. An item is a named value in the replicated state.
var Keys = items.Keys{bytes.Repeat([]byte{1}, 32)}

// Items returns the node's writer of items.
func (s *School) Items() *items.System {
	return &items.System{Node: s, Clock: s.Clock, Rand: rand.Reader, Keys: slices.Clone(Keys)}
}
