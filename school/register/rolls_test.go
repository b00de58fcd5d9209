package register

import (
	"errors"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/longtest"
)

const (
	pupils  = 8 // with the ids from 2 on
	classes = 3
)

// school has a generator of what happens at a school.
type school struct {
	*schooltest.School
	*rand.Rand
	zone  attendance.Zone
	admin *access.Caller
}

// newSchool starts shortly before the clocks of its zone are set back.
func newSchool(t *testing.T, seed uint64) *school {
	s := &school{School: schooltest.NewAt(t, clocktest.Start), Rand: rand.New(rand.NewPCG(seed, 0))}
	setBack := s.Clock.Now().Truncate(time.Hour).Add(time.Duration(40+s.IntN(90)) * time.Hour)
	params := attendance.DefaultParams()
	params.Zone = attendance.Zone{Name: "Site", Changes: []attendance.ZoneChange{
		{OffsetS: 7200}, {From: attendance.MillisOf(setBack), OffsetS: 3600},
	}}
	s.zone = params.Zone
	s.Do(attendance.SetParams{Params: params})

	s.admin = s.Caller(s.AddUser("Admin", attendance.Admin))
	for range pupils {
		s.AddUser(s.name(), attendance.Student)
	}
	for id := range uint64(classes) {
		s.AddGroup(s.name(), attendance.Class, []uint64{2 + 2*id, 3 + 2*id})
		s.Do(s.schedule())
	}
	s.Put(attendance.Assignment{ScheduleID: 1, DayRange: s.Today().Onwards()})
	return s
}

func pick[T any](s *school, choices ...T) T { return choices[s.IntN(len(choices))] }

func (s *school) name() string  { return string(rune('A' + s.IntN(26))) }
func (s *school) pupil() uint64 { return 2 + s.Uint64N(pupils) }
func (s *school) class() uint64 { return 1 + s.Uint64N(classes) }

func (s *school) day() attendance.Day { return s.Today() + pick[attendance.Day](s, -1, 0, 0, 0, 1) }

// minute returns a time of day near the present one.
func (s *school) minute() attendance.Minute {
	_, minute := s.zone.Day(s.Now())
	return attendance.Minute(max(minute+s.IntN(240)-90, 0))
}

func (s *school) sessions() []attendance.Hours {
	hours := attendance.NewHours
	return pick(s,
		[]attendance.Hours{hours(420, 855)}, []attendance.Hours{hours(420, 855)}, nil,
		[]attendance.Hours{hours(420, 720), hours(780, 960)}, []attendance.Hours{hours(1320, 1800)},
		[]attendance.Hours{hours(30, 300)})
}

func (s *school) schedule() attendance.Body {
	v := attendance.Version{Since: s.Today() - 2}
	for i := range v.Week {
		v.Week[i] = s.sessions()
	}
	return attendance.PutFact{Content: attendance.Schedule{Name: "S", Versions: []attendance.Version{v}}}
}

func (s *school) fact() attendance.Content {
	day, user, from := s.day(), s.pupil(), s.minute()
	dates := attendance.Dates{First: day, Last: day}
	state := pick(s, attendance.Approved, attendance.Approved, attendance.Requested)
	bound := func(m attendance.Minute) attendance.Bound { return attendance.Bound{Set: true, At: m} }
	at, code := attendance.Override{Set: true, At: from}, pick(s, attendance.Present, attendance.Sick)
	missing, groups := pick(s, nil, []uint64{2, 3, 4, 5, 6, 7}), pick(s, nil, []uint64{s.class()})
	return pick[attendance.Content](s,
		attendance.Note{UserID: user, Dates: dates, Code: pick(s, attendance.Sick, attendance.Excused), State: state},
		attendance.Note{
			UserID: user, Dates: dates, Code: attendance.Excused, State: state,
			From: bound(from), Until: bound(from + 70), Reason: pick(s, 0, attendance.Permit),
		},
		attendance.Correction{UserID: user, Day: day, Session: 1, In: at, Reason: "r"},
		attendance.Correction{UserID: user, Day: day, Session: 1, Out: at, Reason: "r"},
		attendance.Correction{UserID: user, Day: day, Session: 1, Code: code, Reason: "r"},
		attendance.RollCall{GroupID: s.class(), Day: day, Session: 1, Missing: missing},
		attendance.SpecialDay{Name: "D", Dates: dates, Groups: groups, Sessions: s.sessions()},
		attendance.Assignment{ScheduleID: s.class(), GroupID: s.class(), DayRange: day.Onwards()},
		attendance.Assignment{ScheduleID: s.class(), UserID: user, DayRange: day.Only()},
		attendance.Guardian{UserID: user, Name: "G"},
	)
}

// event returns a command. The state machine may refuse it.
func (s *school) event() (body attendance.Body) {
	user, kind := s.pupil(), pick(s, attendance.In, attendance.In, attendance.Out)
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		recent := tx.Meta().Seq - s.Uint64N(8)
		e, err := tx.Event(recent)
		body = attendance.Resolve{Seq: recent, Accept: s.IntN(2) == 0}
		if f, ok := e.Detail.(attendance.Fact); ok && f.Kind() != attendance.ScheduleFact {
			body = attendance.DeleteFact{Kind: f.Kind(), ID: f.ID, Seq: recent}
		}
		return err
	}))
	rare := pick[attendance.Body](s,
		attendance.PutUser{UserID: user, Name: s.name()}, attendance.DeactivateUser{UserID: user},
		attendance.PutUser{UserID: user, Active: new(true)}, attendance.PutUser{UserID: user, Active: new(true)},
		attendance.PutGroup{GroupID: s.class(), AddMembers: []uint64{user}},
		attendance.PutGroup{GroupID: s.class(), RemoveMembers: []uint64{user}},
		attendance.Join{GroupID: s.class(), Users: []uint64{user}, DayRange: s.day().Onwards()},
	)
	return pick[attendance.Body](s,
		attendance.CheckIn{UserID: user, Kind: kind}, attendance.CheckIn{UserID: user, Kind: kind},
		attendance.CheckIn{UserID: user, Kind: kind, Offline: true, ClientTime: s.Now() - 3_600_000},
		attendance.PutFact{Content: s.fact()}, attendance.BeginDay{}, body, rare, s.lesson(user),
	)
}

// lesson returns a lesson that has just marked a user present or absent. As a recent event, it may be deleted again.
func (s *school) lesson(user uint64) attendance.Body {
	day, from := s.day(), min(s.minute(), attendance.DayMinutes-45)
	slot := attendance.Slot{GroupID: s.class(), TeacherID: 1, Day: day, From: from, Until: from + 45}
	l := attendance.Lesson{Slot: slot, Title: "L", State: attendance.LessonHeld, Missing: []uint64{user}}
	l.Observations.Added = []attendance.Observation{{
		UserID: user, Day: day, Session: 1, Saw: pick(s, attendance.Present, attendance.Late, attendance.Absent),
		At: s.zone.At(day, from), GroupID: slot.GroupID,
	}}
	return attendance.PutFact{Content: l}
}

func (s *school) view(f func(*access.Scope)) {
	_, err := s.admin.Read(s.T.Context(), cluster.Read{}, func(scope *access.Scope) error {
		f(scope)
		return nil
	})
	s.Must(err)
}

// compare fails unless kept returns what a new computation does. It returns the class lists.
func (s *school) compare(kept *Rolls, scope *access.Scope) []Roll {
	got, err := kept.All(scope)
	s.Must(err)
	want, err := new(Rolls).All(scope)
	s.Must(err)
	for i := range want {
		if !slices.EqualFunc(got[i].Members, want[i].Members, func(a, b Member) bool {
			a.steady = b.steady // may differ, and still be right
			return reflect.DeepEqual(a, b)
		}) {
			s.T.Fatalf("at %v, event %d:\n got %+v\nwant %+v", s.Clock.Now(), scope.Meta().Seq, got[i], want[i])
		}
		gotDays, errGot := kept.AbsentDays(scope, got[i])
		wantDays, err := new(Rolls).AbsentDays(scope, want[i])
		if s.Must(errors.Join(errGot, err)); !maps.Equal(gotDays, wantDays) {
			s.T.Fatalf("at %v, event %d: absent days %v, want %v", s.Clock.Now(), scope.Meta().Seq, gotDays, wantDays)
		}
	}
	return got
}

func TestCachedClassListsEqualFreshOnes(t *testing.T) {
	t.Parallel()
	codes := make(map[attendance.Code]bool)
	schools := uint64(3)
	if longtest.Enabled(t) {
		schools = 100
	}
	for seed := range schools {
		s, kept := newSchool(t, seed), new(Rolls)
		for range 600 {
			switch n := s.IntN(20); {
			case n < 11: // only the time passes
				s.Clock.Advance(time.Duration(s.IntN(pick(s, 60, 3600, 3600))) * time.Second)
			case n < 19:
				s.Try(s.event())
			default: // a caller with an older transaction comes after one with a newer
				s.view(func(older *access.Scope) {
					s.Try(s.event())
					s.view(func(newer *access.Scope) { s.compare(kept, newer) })
					s.compare(kept, older)
				})
			}
			s.view(func(scope *access.Scope) {
				for _, roll := range s.compare(kept, scope) {
					for _, m := range roll.Members {
						codes[m.Code] = true
					}
				}
			})
		}
	}
	if len(codes) < 7 {
		t.Errorf("the schools had only the codes %v", codes)
	}
}

func TestCheckInLeavesOtherClassListsUntouched(t *testing.T) {
	s, kept := newSchool(t, 0), new(Rolls)
	var before []Roll
	s.view(func(scope *access.Scope) { before = s.compare(kept, scope) })
	s.Try(attendance.CheckIn{UserID: before[0].Members[0].ID, Kind: attendance.In})
	s.view(func(scope *access.Scope) {
		for i, roll := range s.compare(kept, scope) {
			if isKept := &roll.Members[0] == &before[i].Members[0]; isKept != (i > 0) {
				t.Errorf("roll %d is kept: %v", i, isKept)
			}
		}
	})
	if m := before[0].Members[0]; m.ArrivedAt != 0 {
		t.Errorf("an earlier result has changed: %+v", m)
	}
}
