package risk

import (
	"context"
	"crypto/rand"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/store"
)

// first is the Monday on which a school of the tests begins, 23 November 2026.
const first attendance.Day = 20_780

// school is a state machine that serves as the node and the clock of callers.
type school struct {
	access.Node
	clock.Clock
	t       testing.TB
	state   *exporttest.School
	secret  []byte
	admin   uint64
	reads   int
	past    past.Index
	missing func() incomplete.Reasons
}

// newSchool returns a school without pupils, at 06:00 of its first day.
func newSchool(t testing.TB, week attendance.Week) *school {
	t.Helper()
	state, err := exporttest.New(t.TempDir(), "n1")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := state.Close(); err != nil {
			t.Error(err)
		}
	})
	secret, err := access.NewSecret(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	s := &school{t: t, state: state, secret: secret.Value, missing: func() incomplete.Reasons { return 0 }}
	s.do(attendance.SetLevel{Level: attendance.Level}, secret)
	s.admin = s.addUser("Admin", attendance.Admin)
	s.put(facts.NewSiteSchedule(attendance.Version{Since: first, Week: week}),
		attendance.Assignment{ScheduleID: 1, Period: first.Onwards()})
	return s
}

func (s *school) Now() time.Time                         { return s.state.Now().Time() }
func (*school) Name() string                             { return "n1" }
func (*school) Applied() uint64                          { return 0 }
func (*school) AwaitAcknowledged(context.Context) uint64 { return 0 }
func (*school) Principals() *store.Principals            { return nil }

func (s *school) Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	s.reads++
	return s.state.Read(ctx, how, f)
}

func (s *school) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	return s.state.Propose(ctx, req)
}

// do applies commands that must succeed.
func (s *school) do(bodies ...attendance.Body) {
	s.t.Helper()
	for entry := range slices.Chunk(bodies, attendance.MaxCommands) {
		outcomes, err := s.state.Do(entry...)
		if err != nil {
			s.t.Fatal(err)
		}
		for i, o := range outcomes {
			if err := access.Refusal(o); err != nil {
				s.t.Fatalf("%+v: %v", entry[i], err)
			}
		}
	}
}

func (s *school) put(contents ...attendance.Content) {
	s.t.Helper()
	for _, c := range contents {
		s.do(attendance.PutFact{Content: c})
	}
}

func (s *school) meta() (m store.Meta) {
	s.t.Helper()
	if _, err := s.state.Read(s.t.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		m = tx.Meta()
		return nil
	}); err != nil {
		s.t.Fatal(err)
	}
	return m
}

func (s *school) addUser(name string, role attendance.Role) uint64 {
	s.t.Helper()
	s.do(attendance.PutUser{Name: name, Role: role, Active: new(true)})
	return s.meta().NextUser - 1
}

func (s *school) addClass(name string, members ...uint64) uint64 {
	s.t.Helper()
	s.do(attendance.PutGroup{Name: name, Kind: attendance.Class, AddMembers: members})
	return s.meta().NextGroup - 1
}

// at moves the clock forward to a minute of a day.
func (s *school) at(day attendance.Day, minute attendance.Minute) {
	s.state.Advance(attendance.DefaultParams().Zone.At(day, minute).Time().Sub(s.Now()))
}

func (s *school) caller(user uint64) *access.Caller {
	s.t.Helper()
	callers := access.Callers{Cluster: access.Cluster{
		Node: s, Clock: s, Rand: rand.Reader, Budget: time.Hour,
		Incomplete: func() incomplete.Reasons { return s.missing() },
	}}
	now := s.state.Now()
	token := access.Claims{User: user, ID: 1, Issued: now, Expires: attendance.MaxMillis}.Sign(s.secret)
	c, err := callers.ByToken(s.t.Context(), token, access.Purpose{Access: access.Staff.About(access.People)}, now)
	if err != nil {
		s.t.Fatal(err)
	}
	return c
}

func (s *school) query(text string) *input.Query {
	s.t.Helper()
	values, err := url.ParseQuery(text)
	if err != nil {
		s.t.Fatal(err)
	}
	return input.NewQuery(values, ListParams()...)
}

func (s *school) reader(user uint64) Reader { return Reader{Caller: s.caller(user), Past: &s.past} }

func (s *school) list(user uint64, query string) *List {
	s.t.Helper()
	l, err := s.reader(user).Pupils(s.t.Context(), s.query(query))
	if err != nil {
		s.t.Fatal(err)
	}
	return l
}
