package register

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// gather moves all pupils into the first class, which can then be not taken, and makes the last group a club of some.
func (s *school) gather() {
	everyone := []uint64{2, 3, 4, 5, 6, 7, 8, 9}
	for _, body := range []attendance.Body{
		attendance.PutGroup{GroupID: classes, Kind: attendance.Department},
		attendance.Join{GroupID: 1, Users: everyone, Period: (s.Today() - 2).Onwards()},
	} {
		if !s.Try(body) {
			s.T.Fatalf("refused: %+v", body)
		}
	}
}

// plainTurnout is plainCount with the day of the school.
func (s *school) plainTurnout(scope *access.Scope, at classSession) attendance.Turnout {
	sum := s.plainCount(scope, at)
	if !sum.FollowsSchool() {
		return sum
	}

	var all []uint64
	for class := range uint64(classes) {
		all = append(all, class+1)
	}
	var err error
	sum.SchoolNotTaken, err = attendance.IsSchoolNotTaken(all, func(class uint64, n uint8) (attendance.Turnout, error) {
		return s.plainCount(scope, classSession{class, at.day, n}), nil
	})
	s.Must(err)
	return sum
}

// plainCall returns the roll call of a session; zero for none.
func (s *school) plainCall(scope *access.Scope, at classSession) attendance.RollCall {
	stored, err := scope.RollCall(at.class, at.day, at.number)
	if !errors.Is(err, store.ErrNotFound) {
		s.Must(err)
	}
	call, _ := stored.Content.(attendance.RollCall)
	return call
}

// plainCount counts a session in the plainest way: it judges every user.
func (s *school) plainCount(scope *access.Scope, at classSession) (sum attendance.Turnout) {
	call := s.plainCall(scope, at)
	sum.Called = call.GroupID != 0
	register, err := scope.Register(at.day.Only())
	s.Must(err)
	for id := uint64(2); id < 2+pupils; id++ {
		_, f, err := register.Read(id)
		s.Must(err)
		marks := attendance.Judge(f, at.day, scope.Now()).Marks
		if slices.Contains(f.Classes(at.day), at.class) && int(at.number) <= len(marks) {
			sum.AddPupil(id, f.Turnout(at.day, at.number, marks[at.number-1]), call)
		}
	}
	return sum
}

// plainVerdict is Judge with the flag from plainTurnout.
func (s *school) plainVerdict(scope *access.Scope, f attendance.Facts, day attendance.Day) attendance.Verdict {
	v := attendance.Judge(f, day, scope.Now())
	for i, m := range v.Marks {
		if f.Turnout(day, uint8(i+1), m).Unknown == 0 {
			continue
		}

		var turnouts []attendance.Turnout
		for _, class := range f.Classes(day) {
			turnouts = append(turnouts, s.plainTurnout(scope, classSession{class, day, uint8(i + 1)}))
		}
		if attendance.IsUnknown(turnouts) {
			v.Marks[i].Flags |= attendance.NotTaken
		}
	}
	return v
}

// compareDays fails unless each reader has the plain verdicts of some days. It adds them to totals.
func (s *school) compareDays(scope *access.Scope, days attendance.Period, totals *attendance.Totals) {
	together, err := scope.Turnouts(days, scope.Now()).Letters([]uint64{2, 3, 4, 5, 6, 7, 8, 9})
	s.Must(err)
	shared := scope.Turnouts(s.Today().Only(), scope.Now())
	for _, j := range together {
		alone, err := ReadPerson(scope, j.User.ID, days)
		s.Must(err)
		for i, letters := range j.Letters {
			day := days.Since + attendance.Day(i)
			want := s.plainVerdict(scope, alone.Facts, day)
			got, err := shared.Judge(alone.User, alone.Facts, day)
			s.Must(err)
			own := alone.Verdict(day)
			if letters != want.Letters() || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(own, want) {
				s.T.Fatalf("user %d on %s: %v, %+v and %+v, want %+v", j.User.ID, day, letters, got, own, want)
			}
			totals.Add(letters)
		}
	}
}

// compareLists fails unless each group has the plain turnouts, as far as they are counted.
func (s *school) compareLists(scope *access.Scope, days attendance.Period) {
	turnouts := scope.Turnouts(days, scope.Now())
	for class := uint64(1); class <= classes; class++ {
		all, err := turnouts.Of(class)
		s.Must(err)
		for i := range days.Len() * attendance.MaxSessions {
			at := classSession{class, days.Since + attendance.Day(i/2), uint8(i%2 + 1)}
			got, want := all[i/2][i%2], s.plainCount(scope, at)
			if got != want && (!got.IsRecorded() || !want.IsRecorded()) {
				s.T.Fatalf("%+v: %+v, want %+v", at, got, want)
			}
		}
	}
}

// compareMembers fails unless the kept rolls and the single members have the marks of ReadAttendee.
func (s *school) compareMembers(kept *Rolls, scope *access.Scope) {
	for _, roll := range s.compare(kept, scope) {
		for _, m := range roll.Members {
			a, err := ReadAttendee(scope, m.ID, scope.Now())
			s.Must(err)
			alone, err := ReadEveryone(scope, []uint64{m.ID})
			s.Must(err)
			want := a.markIn(s.plainVerdict(scope, a.Facts, a.Session.Day))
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
			s.Try(attendance.CheckIn{UserID: s.pupil(), Kind: attendance.In})
			s.view(func(scope *access.Scope) {
				days := attendance.Period{Since: s.Today() - 2, Until: s.Today() + 1}
				s.compareDays(scope, days, &totals)
				s.compareLists(scope, days)
				s.compareMembers(kept, scope)
			})
		}
	}
	if totals[attendance.Unknown] == 0 || totals[attendance.Absent] == 0 {
		t.Errorf("the schools had only the letters %v", totals)
	}
}
