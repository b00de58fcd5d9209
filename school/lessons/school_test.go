package lessons

import (
	"context"
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/store"
)

// monday is the first day of a school, 23 November 2026.
const monday attendance.Day = 20_780

// The users of a school.
const (
	admin uint64 = iota + 1
	homeroom
	teacher // of no group
	coach   // the head of the club
	ani     // a pupil of 7A, and in the club
	budi    // a pupil of 7A
	citra   // a pupil of 7A
	dewi    // a pupil of 7B
)

// The groups of a school.
const (
	class7A uint64 = iota + 1
	class7B
	club
)

// school is a state machine that serves as the node and the clock of callers.
type school struct {
	access.Node
	clock.Clock
	t      testing.TB
	state  *exporttest.School
	secret []byte
}

// newSchool returns a school on its first day at 06:00. From Monday to Friday, it has school from 07:00 to 14:15, and
// eight periods of 45 minutes from 07:15 on. Special hours have periods of 30 minutes.
func newSchool(t testing.TB) *school {
	t.Helper()
	state, err := exporttest.New(t.TempDir(), "n1")
	s := &school{t: t, state: state}
	s.must(err)
	t.Cleanup(func() { s.must(state.Close()) })

	secret, err := access.NewSecret(rand.Reader)
	s.must(err)
	s.secret = secret.Value
	s.do(attendance.SetLevel{Level: attendance.Level}, secret, newUser("Admin", attendance.Admin))
	for _, name := range []string{"Wali", "Guru", "Pembina"} {
		s.do(newUser(name, attendance.Teacher))
	}
	for _, name := range []string{"Ani", "Budi", "Citra", "Dewi"} {
		s.do(newUser(name, attendance.Student))
	}

	s.addGroup("7A", attendance.Class, []uint64{ani, budi, citra}, homeroom)
	s.addGroup("7B", attendance.Class, []uint64{dewi})
	s.addGroup("Pramuka", attendance.Department, []uint64{ani}, coach)

	var week attendance.Week
	bells := Bells{Special: periodsOf(30)}
	for day := range 5 {
		week[day], bells.Week[day] = []attendance.Hours{attendance.NewHours(7*60, 14*60+15)}, periodsOf(45)
	}
	s.put(facts.NewSiteSchedule(attendance.Version{Since: monday, Week: week}),
		attendance.Assignment{ScheduleID: 1, Period: monday.Onwards()})
	put, err := storedBells.Put(bells)
	s.must(err)
	s.do(put)
	return s
}

func newUser(name string, role attendance.Role) attendance.PutUser {
	return attendance.PutUser{Name: name, Role: role, Active: new(true)}
}

func periodsOf(length attendance.Minute) (all Periods) {
	for i := range attendance.Minute(8) {
		from := 7*60 + 15 + i*length
		all = append(all, Period{uint8(i + 1), from, from + length})
	}
	return all
}

func (s *school) Now() time.Time                         { return s.state.Now().Time() }
func (*school) Name() string                             { return "n1" }
func (*school) Applied() uint64                          { return 0 }
func (*school) AwaitAcknowledged(context.Context) uint64 { return 0 }
func (*school) Principals() *store.Principals            { return nil }

func (s *school) Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	return s.state.Read(ctx, how, f)
}

func (s *school) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	return s.state.Propose(ctx, req)
}

func (s *school) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// do applies commands that must succeed.
func (s *school) do(bodies ...attendance.Body) {
	s.t.Helper()
	for entry := range slices.Chunk(bodies, 200) {
		outcomes, err := s.state.Do(entry...)
		s.must(err)
		for _, o := range outcomes {
			s.must(access.Refusal(o))
		}
	}
}

func (s *school) put(contents ...attendance.Content) {
	s.t.Helper()
	for _, c := range contents {
		s.do(attendance.PutFact{Content: c})
	}
}

func (s *school) addGroup(name string, kind attendance.GroupKind, members []uint64, teachers ...uint64) {
	s.t.Helper()
	s.do(attendance.PutGroup{Name: name, Kind: kind, AddMembers: members, AddTeachers: teachers})
}

// at moves the clock forward to a time such as 09:00.
func (s *school) at(day attendance.Day, onClock string) {
	s.t.Helper()
	minute, _ := attendance.ParseMinute(onClock)
	s.state.Advance(attendance.DefaultParams().Zone.At(day, minute).Time().Sub(s.Now()))
	s.do(attendance.BeginDay{})
}

func (s *school) checkIn(kind attendance.Kind, users ...uint64) {
	s.t.Helper()
	var all []attendance.Body
	for _, user := range users {
		all = append(all, attendance.CheckIn{UserID: user, Kind: kind})
	}
	s.do(all...)
}

func (s *school) caller(user uint64) *access.Caller {
	s.t.Helper()
	callers := access.Callers{Cluster: access.Cluster{Node: s, Clock: s, Rand: rand.Reader, Budget: time.Hour}}
	token := access.Claims{User: user, ID: 1, Issued: s.state.Now(), Expires: attendance.MaxMillis}.Sign(s.secret)
	purpose := access.Purpose{Access: access.SignedIn.About(access.People)}

	c, err := callers.ByToken(s.t.Context(), token, purpose, s.state.Now())
	s.must(err)
	return c
}

// read returns the result of f for the scope of a user.
func read[T any](s *school, user uint64, f func(*access.Scope) (T, error)) (result T, err error) {
	s.t.Helper()
	_, err = s.caller(user).Read(s.t.Context(), cluster.Read{}, func(scope *access.Scope) (err error) {
		result, err = f(scope)
		return err
	})
	return result, err
}

func (s *school) save(user uint64, e Entry) (Saved, error) {
	s.t.Helper()
	key, err := access.NewKey(rand.Reader)
	s.must(err)
	return Save(s.t.Context(), s.caller(user), key, e)
}

// teach saves a lesson of the teacher.
func (s *school) teach(e Entry) Saved {
	s.t.Helper()
	saved, err := s.save(teacher, e)
	s.must(err)
	return saved
}

// maths returns the form of a lesson in 7A from 08:45 to 10:15, in which all are present.
func maths(day attendance.Day) Entry {
	return Entry{
		GroupID: class7A, Date: day.String(), First: "3", Last: "4", Subject: "Matematika",
		Answers: map[uint64]Answer{ani: Present, budi: Present, citra: Present},
	}
}
