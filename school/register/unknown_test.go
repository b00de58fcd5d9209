package register

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// gather moves all pupils into the first class, which can then be not taken, and makes the last group a club of some.
func (s *school) gather() {
	everyone := []uint64{2, 3, 4, 5, 6, 7, 8, 9}
	for _, body := range []attendance.Body{
		attendance.PutGroup{GroupID: classes, Kind: attendance.Department},
		attendance.Join{GroupID: 1, Users: everyone, DayRange: (s.Today() - 2).Onwards()},
	} {
		if !s.Try(body) {
			s.T.Fatalf("refused: %+v", body)
		}
	}
}

// plainTurnouts counts a group in the plainest way: it reads every user.
func (s *school) plainTurnouts(scope *access.Scope, group uint64, day attendance.Day) (sum attendance.Turnouts) {
	register, err := unchecked.Tx(scope).Register(day.Only())
	s.Must(err)
	for id := uint64(2); id < 2+pupils; id++ {
		_, f, err := register.Read(id)
		s.Must(err)
		if f.InAny(day, group) {
			sum.Add(f.OwnTurnouts(day))
		}
	}
	return sum
}

// plainResult computes a day's attendance, and takes the code Unknown from plainTurnouts.
func (s *school) plainResult(scope *access.Scope, p Person, day attendance.Day) attendance.DayResult {
	turnouts := unchecked.Tx(scope).Turnouts(day.Only(), scope.Now())
	turnouts.Kept = func(group uint64, day attendance.Day) (attendance.Turnouts, bool, error) {
		return s.plainTurnouts(scope, group, day), true, nil
	}
	v, err := turnouts.Evaluate(p.User, p.Facts, day)
	s.Must(err)
	return v
}

// compareDays fails unless each reader returns the results of plainResult for some days. It adds them to totals.
func (s *school) compareDays(scope *access.Scope, days attendance.DayRange, totals *attendance.Totals) {
	together, err := unchecked.Tx(scope).Turnouts(days, scope.Now()).Codes([]uint64{2, 3, 4, 5, 6, 7, 8, 9})
	s.Must(err)
	shared := unchecked.Tx(scope).Turnouts(s.Today().Only(), scope.Now())
	for _, j := range together {
		alone, err := ReadPerson(scope, j.User.ID, days)
		s.Must(err)
		for i, codes := range j.Codes {
			day := days.Since + attendance.Day(i)
			want := s.plainResult(scope, alone, day)
			got, err := shared.Evaluate(alone.User, alone.Facts, day)
			s.Must(err)
			own := alone.Result(day)
			if codes != want.Codes() || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(own, want) {
				s.T.Fatalf("user %d on %s: %v, %+v and %+v, want %+v", j.User.ID, day, codes, got, own, want)
			}
			totals.Add(codes)
		}
	}
}

// compareTurnouts fails unless each group has the plain turnouts.
func (s *school) compareTurnouts(scope *access.Scope, days attendance.DayRange) {
	turnouts := unchecked.Tx(scope).Turnouts(days, scope.Now())
	for group := uint64(1); group <= classes; group++ {
		for day := days.Since; day < days.Until; day++ {
			got, err := turnouts.Of(group, day)
			s.Must(err)
			if want := s.plainTurnouts(scope, group, day); !slices.Equal(got, want) {
				s.T.Fatalf("group %d on %s: %+v, want %+v", group, day, got, want)
			}
		}
	}
}

// compareMembers fails unless the cached class lists and the single members have the marks of ReadAttendee.
func (s *school) compareMembers(kept *Rolls, scope *access.Scope) {
	for _, roll := range s.compare(kept, scope) {
		for _, m := range roll.Members {
			a, err := ReadAttendee(scope, m.ID, scope.Now())
			s.Must(err)
			alone, err := ReadEveryone(scope, []uint64{m.ID})
			s.Must(err)
			want := a.markIn(s.plainResult(scope, a.Person, a.Session.Day))
			if m.Mark != want || a.Mark() != want || alone[0].Mark != want {
				s.T.Fatalf("user %d: %+v, %+v and %+v, want %+v", m.ID, m.Mark, a.Mark(), alone[0].Mark, want)
			}
		}
	}
}

func TestAllReadersAgreeOnUnknownAbsences(t *testing.T) {
	var totals attendance.Totals
	for seed := range uint64(3) {
		s, kept := newSchool(t, seed), new(Rolls)
		s.gather()
		for range 40 {
			s.Clock.Advance(time.Duration(s.IntN(pick(s, 600, 7200, 14400))) * time.Second)
			s.Try(s.event())
			for range pick(s, 1, 1, 2*pupils) { // After a rush, the gate may have worked.
				s.Try(attendance.CheckIn{UserID: s.pupil(), Kind: attendance.In})
			}
			s.view(func(scope *access.Scope) {
				days := attendance.DayRange{Since: s.Today() - 2, Until: s.Today() + 1}
				s.compareDays(scope, days, &totals)
				s.compareTurnouts(scope, days)
				s.compareMembers(kept, scope)
			})
		}
	}
	if totals[attendance.Unknown] == 0 || totals[attendance.Absent] == 0 {
		t.Errorf("the schools had only the letters %v", totals)
	}
}
