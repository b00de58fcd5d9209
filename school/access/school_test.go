package access

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// The week of the tests begins on 23 November 2026.
const (
	monday attendance.Day = 20_780 + iota
	tuesday
	wednesday
	thursday
	friday
)

// The users of the school.
const (
	ani  uint64 = iota + 1 // a pupil of 7A, who has a guardian
	budi                   // a pupil of 7B
	cici                   // a pupil of the night class
	dedi                   // a member of the staff in the office

	admin
	teacherOf7A
	teacherOf7B
	headOfOffice
	mondaysDesk
	tuesdaysDesk
	thePrincipal
	theCounsellor
)

// The groups of the school. The night class has school from 22:00 to 06:00, and the others from 07:00 to 14:00.
const (
	class7A uint64 = iota + 1
	class7B
	nightClass
	office
)

// The devices of the school.
const (
	deviceOfSite uint64 = iota + 1
	deviceOf7A
)

const guardiansPhone = "628123456789"

// school is a state machine that also serves as the clock of callers.
type school struct {
	clock.Clock
	t        *testing.T
	state    *exporttest.School
	commands int
}

// newSchool returns the school on Monday at 06:00.
func newSchool(t *testing.T) *school {
	t.Helper()
	state, err := exporttest.New(t.TempDir(), "n1")
	s := &school{t: t, state: state}
	s.must(err)
	t.Cleanup(func() { s.must(state.Close()) })

	secret, err := NewSecret(rand.Reader)
	s.must(err)
	s.do(attendance.SetLevel{Level: attendance.Level}, secret)
	roles := map[uint64]attendance.Role{
		ani: attendance.Student, budi: attendance.Student, cici: attendance.Student, admin: attendance.Admin,
	}
	for id := ani; id <= theCounsellor; id++ {
		role, ok := roles[id]
		if !ok {
			role = attendance.Teacher
		}
		s.do(attendance.PutUser{Name: fmt.Sprint("User ", id), Role: role, Active: new(true)})
	}

	s.addGroup("7A", attendance.Class, ani, teacherOf7A)
	s.addGroup("7B", attendance.Class, budi, teacherOf7B)
	s.addGroup("Night", attendance.Class, cici)
	s.addGroup("Office", attendance.Department, dedi, headOfOffice)
	s.addSchedule(1, 0, attendance.NewHours(7*60, 14*60))
	s.addSchedule(2, nightClass, attendance.NewHours(22*60, 30*60))

	s.addDuty(mondaysDesk, attendance.FrontDeskDuty, monday, monday)
	s.addDuty(tuesdaysDesk, attendance.FrontDeskDuty, tuesday, tuesday)
	s.addDuty(thePrincipal, attendance.PrincipalDuty, monday, friday)
	s.addDuty(theCounsellor, attendance.CounsellorDuty, monday, friday)

	for i, groups := range [][]uint64{nil, {class7A}} {
		hash := [32]byte{byte(i + 1)}
		s.do(attendance.PutToken{Name: "Device", Hash: hash[:], Groups: groups, Scope: attendance.CheckInScope})
	}
	link, err := attendance.NewLinkSecret(rand.Reader)
	s.must(err)
	s.put(attendance.Guardian{UserID: ani, Phone: guardiansPhone})
	s.put(attendance.Link{UserID: ani, Change: attendance.LinkIssued, Secret: link})
	return s
}

func (s *school) Now() time.Time { return s.state.Now().Time() }

func (s *school) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// do applies commands that must succeed.
func (s *school) do(bodies ...attendance.Body) {
	s.t.Helper()
	for _, body := range bodies {
		s.commands++
		result, err := s.state.Propose(s.t.Context(), cluster.Request{Command: attendance.Command{
			Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Key: fmt.Sprint("key-", s.commands),
			Node: "n1", Body: body,
		}})
		s.must(err)
		s.must(Refusal(result.Outcome))
	}
}

func (s *school) put(c attendance.Content) {
	s.t.Helper()
	s.do(attendance.PutFact{Content: c})
}

func (s *school) addGroup(name string, kind attendance.GroupKind, member uint64, teachers ...uint64) {
	s.t.Helper()
	s.do(attendance.PutGroup{Name: name, Kind: kind, AddMembers: []uint64{member}, AddTeachers: teachers})
}

// addSchedule gives a group, or the site, the same hours on each day. id is the one that the schedule gets.
func (s *school) addSchedule(id, group uint64, h attendance.Hours) {
	s.t.Helper()
	week := attendance.Week(slices.Repeat([][]attendance.Hours{{h}}, 7))
	s.put(attendance.Schedule{Name: h.Start.String(), Versions: []attendance.Version{{Since: monday, Week: week}}})
	s.put(attendance.Assignment{ScheduleID: id, GroupID: group, Period: monday.Onwards()})
}

func (s *school) addDuty(user uint64, kind attendance.DutyKind, first, last attendance.Day) {
	s.t.Helper()
	s.put(attendance.Duty{UserID: user, Post: kind, Dates: attendance.Dates{First: first, Last: last}})
}

// at moves the clock forward to a time such as 09:00.
func (s *school) at(day attendance.Day, onClock string) {
	s.t.Helper()
	minute, ok := attendance.ParseMinute(onClock)
	if !ok {
		s.t.Fatalf("%q is no time", onClock)
	}
	s.state.Advance(attendance.DefaultParams().Zone.At(day, minute).Time().Sub(s.Now()))
	s.do(attendance.BeginDay{})
}

// signIn fills in who a caller is, and the route.
type signIn func(c *Caller, tx *store.ReadTx) error

func userOn(route Access, id uint64) signIn {
	return func(c *Caller, tx *store.ReadTx) (err error) {
		c.access = route
		c.User, err = tx.User(id)
		return err
	}
}

func user(id uint64) signIn { return userOn(SignedIn, id) }

func device(id uint64) signIn {
	return func(c *Caller, tx *store.ReadTx) error {
		token, err := tx.Token(id)
		c.access, c.Device = Registrars, &token
		return err
	}
}

func guardianOfAni(c *Caller, tx *store.ReadTx) error {
	link, _, err := tx.Link(ani)
	if err != nil {
		return err
	}
	c.access, c.Child = Guardians, ani
	c.claims.ID = link.Session(guardiansPhone)

	secret, err := SessionSecret(tx)
	c.secret = secret.ID
	return err
}

// read runs f with the scope of a caller.
func (s *school) read(who signIn, f func(*Scope)) {
	s.t.Helper()
	_, err := s.state.Read(s.t.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		c := &Caller{cluster: &Cluster{Clock: s}}
		if err := who(c, tx); err != nil {
			return err
		}
		scope, err := c.scope(tx)
		if err != nil {
			return err
		}
		f(scope)
		return nil
	})
	s.must(err)
}

// question returns a problem unless the caller may do something for a person.
type question func(s *Scope, person uint64) error

// reached returns the initials of the people for whom each question is granted, such as "ab.. a...".
func (s *school) reached(who signIn, questions ...question) string {
	s.t.Helper()
	var cells []string
	s.read(who, func(scope *Scope) {
		for _, ask := range questions {
			cell := []byte("abcd")
			for person := ani; person <= dedi; person++ {
				if !s.isGranted(ask(scope, person)) {
					cell[person-ani] = '.'
				}
			}
			cells = append(cells, string(cell))
		}
	})
	return strings.Join(cells, " ")
}

// isGranted reports whether err is nil. An error other than a refusal ends the test.
func (s *school) isGranted(err error) bool {
	s.t.Helper()
	if !problem.IsCode(err, problem.CodeForbidden) {
		s.must(err)
	}
	return err == nil
}
