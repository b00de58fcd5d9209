package people_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// planning is a school in which Ani is in the class a and in a club, and Lina has that class.
type planning struct {
	*schooltest.School
	admin, ani, lina, wulan uint64
	a, b, c, club           uint64
}

func newPlanning(s *schooltest.School) planning {
	p := planning{School: s}
	p.admin, p.ani = s.AddUser("Admin", attendance.Admin), s.AddUser("Ani", attendance.Student)
	p.lina, p.wulan = s.AddUser("Lina", attendance.Teacher), s.AddUser("Wulan", attendance.Teacher)
	p.a = s.AddGroup("7A", attendance.Class, []uint64{p.ani}, p.lina)
	p.b, p.c = s.AddGroup("7B", attendance.Class, nil), s.AddGroup("7C", attendance.Class, nil)
	p.club = s.AddGroup("Scouts", attendance.Department, []uint64{p.ani})
	s.At(schooltest.Monday+1, "10:00")
	return p
}

// join puts a user into a group from some days ahead on.
func (p planning) join(user, group uint64, ahead attendance.Day) attendance.Join {
	days := (p.Today() + ahead).Onwards()
	return attendance.Join{GroupID: group, Users: []uint64{user}, AsTeachers: user != p.ani, DayRange: days}
}

func (p planning) leave(user, group uint64, ahead attendance.Day) attendance.Join {
	b := p.join(user, group, ahead)
	b.Until = b.Since
	return b
}

func (p planning) depart(user uint64, ahead attendance.Day) people.Departed {
	p.T.Helper()
	x := people.Departure{User: user, LastDay: p.Today() + ahead}
	d, err := people.Depart(p.T.Context(), p.Caller(p.admin), fmt.Sprint("leave", p.Meta().Seq), x)
	p.Must(err)
	return d
}

func (p planning) plansOf(user uint64) []people.Plan {
	p.T.Helper()
	all, err := schooltest.Read(p.School, p.admin, func(s *access.Scope) ([]people.Plan, error) {
		return people.PlansOf(s, user)
	})
	p.Must(err)
	return all
}

// cancellation returns the cancellation of a user's plan that takes effect some days ahead.
func (p planning) cancellation(user uint64, ahead attendance.Day) people.Cancellation {
	p.T.Helper()
	all := p.plansOf(user)
	i := slices.IndexFunc(all, func(plan people.Plan) bool { return plan.Day == p.Today()+ahead })
	if i < 0 {
		p.T.Fatalf("none of the plans %+v is %d days ahead", all, ahead)
	}
	return people.Cancellation{Seat: all[i].Seat(), Day: all[i].Day}
}

// everyone returns the last days and the memberships as text.
func (p planning) everyone() (text string) {
	p.Must(p.State.View(func(tx *store.ReadTx) error {
		for _, id := range []uint64{p.ani, p.lina, p.wulan} {
			person, err := tx.Person(id)
			if err != nil {
				return err
			}
			text += fmt.Sprintln(person.User.LastDay, person.Memberships)
		}
		return nil
	}))
	return text
}

// cancelCase plans something that takes effect ten days ahead. The other changes happen before and after it.
type cancelCase struct {
	before, after func(planning)
	plan          func(planning) (user uint64)
}

func aniLeaves(p planning) uint64  { p.depart(p.ani, 9); return p.ani }
func linaLeaves(p planning) uint64 { p.depart(p.lina, 9); return p.lina }
func aniMoves(p planning) uint64   { p.Do(p.join(p.ani, p.b, 10)); return p.ani }

func wulanTakesOver(ahead attendance.Day) func(planning) {
	return func(p planning) { p.Do(p.join(p.wulan, p.a, ahead), p.leave(p.lina, p.a, ahead)) }
}

var cancelCases = map[string]cancelCase{
	"move":                    {plan: aniMoves},
	"move before a move":      {plan: aniMoves, after: func(p planning) { p.Do(p.join(p.ani, p.c, 20)) }},
	"move before a move back": {plan: aniMoves, after: func(p planning) { p.Do(p.join(p.ani, p.a, 20)) }},
	"move before a last day":  {plan: aniMoves, after: func(p planning) { p.depart(p.ani, 20) }},
	"removal before a last day": {
		plan:  func(p planning) uint64 { p.Do(p.leave(p.ani, p.club, 10)); return p.ani },
		after: func(p planning) { p.depart(p.ani, 20) },
	},
	"change of teacher": {plan: func(p planning) uint64 { wulanTakesOver(10)(p); return p.wulan }},
	"successor of a leaver": {
		before: func(p planning) { linaLeaves(p) },
		plan:   func(p planning) uint64 { p.Do(p.join(p.wulan, p.a, 10)); return p.wulan },
	},
	"graduation": {plan: func(p planning) uint64 {
		p.Do(attendance.Promote{From: p.a, On: p.Today() + 10})
		return p.ani
	}},
	"last day before a move":  {before: func(p planning) { p.Do(p.join(p.ani, p.b, 20)) }, plan: aniLeaves},
	"last day with a removal": {before: func(p planning) { p.Do(p.leave(p.ani, p.club, 11)) }, plan: aniLeaves},
	"last day before a graduation": {
		before: func(p planning) { p.Do(attendance.Promote{From: p.a, On: p.Today() + 20}) }, plan: aniLeaves,
	},
	"last day before an undone graduation": {
		before: func(p planning) { p.Do(attendance.Promote{From: p.a, On: p.Today() + 20}) }, plan: aniLeaves,
		after: func(p planning) { p.Do(attendance.UndoPromotion{From: p.a}) },
	},
	"last day before an undone promotion": {
		before: func(p planning) { p.Do(attendance.Promote{From: p.a, To: p.b, On: p.Today() + 20}) }, plan: aniLeaves,
		after: func(p planning) { p.Do(attendance.UndoPromotion{From: p.a}) },
	},
	"last day that was changed twice": {
		before: func(p planning) { p.Do(p.join(p.ani, p.b, 20)) },
		plan:   func(p planning) uint64 { p.depart(p.ani, 5); p.depart(p.ani, 30); return aniLeaves(p) },
	},
	"last day before a move back": {
		before: func(p planning) { p.Do(p.join(p.ani, p.b, 20), p.join(p.ani, p.a, 30)) }, plan: aniLeaves,
	},
	"last day, and then a removal":  {plan: aniLeaves, after: func(p planning) { p.Do(p.leave(p.ani, p.club, 5)) }},
	"last day before a handover":    {before: wulanTakesOver(20), plan: linaLeaves},
	"last day, and then a handover": {plan: linaLeaves, after: wulanTakesOver(5)},
}

// play makes the changes of a case, with or without its plan, and returns the plan's user.
func (c cancelCase) play(p planning, hasPlan bool) (user uint64) {
	if c.before != nil {
		c.before(p)
	}
	if hasPlan {
		user = c.plan(p)
	}
	if c.after != nil {
		c.after(p)
	}
	return user
}

func TestCancelLeavesTheSchoolAsWithoutThePlan(t *testing.T) {
	for name, c := range cancelCases {
		t.Run(name, func(t *testing.T) {
			without := newPlanning(schooltest.New(t))
			c.play(without, false)

			schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
				p := newPlanning(s)
				x, caller := p.cancellation(c.play(p, true), 10), s.Caller(p.admin)
				var err error
				inject(func() { _, err = people.Cancel(s.T.Context(), caller, "key", x) })
				if err != nil {
					_, err = people.Cancel(s.T.Context(), caller, "key", x)
				}
				if got, want := p.everyone(), without.everyone(); err != nil || got != want {
					s.T.Errorf("got %v and\n%swant\n%s", err, got, want)
				}
			})
		})
	}
}

func TestCancelledLastDayAsksAboutASuccessor(t *testing.T) {
	for _, keepsClass := range []bool{true, false} {
		p, without := newPlanning(schooltest.New(t)), newPlanning(schooltest.New(t))
		p.depart(p.lina, 30)
		linaLeaves(p)
		p.Do(p.join(p.wulan, p.a, 10))
		x, before := p.cancellation(p.lina, 10), p.everyone()

		_, err := people.Cancel(t.Context(), p.Caller(p.admin), "key", x)
		question, _ := errors.AsType[people.SuccessorError](err)
		if question.Handover.To.User != p.wulan || p.everyone() != before {
			t.Fatalf("without an answer, got %v and\n%s", err, p.everyone())
		}

		x.Teachers = map[uint64]uint64{p.a: p.lina}
		if !keepsClass {
			x.Teachers[p.a] = p.wulan
			wulanTakesOver(10)(without)
		}
		remaining, err := people.Cancel(t.Context(), p.Caller(p.admin), "key", x)
		p.Must(err)
		if p.everyone() != without.everyone() || !slices.Equal(remaining, without.plansOf(p.lina)) {
			t.Errorf("got %+v and\n%swant\n%s", remaining, p.everyone(), without.everyone())
		}
	}
}

func TestCancelKeepsAPlanBetweenTwoLastDays(t *testing.T) {
	p, without := newPlanning(schooltest.New(t)), newPlanning(schooltest.New(t))
	without.Do(without.leave(without.lina, without.a, 20))
	p.depart(p.lina, 30)
	p.Do(p.leave(p.lina, p.a, 20))
	linaLeaves(p)

	_, err := people.Cancel(t.Context(), p.Caller(p.admin), "key", p.cancellation(p.lina, 10))
	if err != nil || p.everyone() != without.everyone() {
		t.Errorf("got %v and\n%swant\n%s", err, p.everyone(), without.everyone())
	}
}

func TestCancelledLastDayAsksAboutAClassThatHerPredecessorKeeps(t *testing.T) {
	for _, takesOver := range []bool{true, false} {
		p, without := newPlanning(schooltest.New(t)), newPlanning(schooltest.New(t))
		wulanTakesOver(20)(p)
		p.depart(p.wulan, 9)
		p.Do(p.join(p.lina, p.a, 20))
		x := p.cancellation(p.wulan, 10)
		_, err := people.Cancel(t.Context(), p.Caller(p.admin), "key", x)
		if question, _ := errors.AsType[people.SuccessorError](err); question.Handover.To.User != p.lina {
			t.Fatalf("without an answer, got %v", err)
		}

		x.Teachers = map[uint64]uint64{p.a: p.lina}
		if takesOver {
			x.Teachers[p.a] = p.wulan
			wulanTakesOver(20)(without)
		}
		_, err = people.Cancel(t.Context(), p.Caller(p.admin), "key", x)
		if err != nil || p.everyone() != without.everyone() {
			t.Errorf("got %v and\n%swant\n%s", err, p.everyone(), without.everyone())
		}
	}
}

func TestLastDayNamesAMoveAndKeepsItForAPostponement(t *testing.T) {
	p := newPlanning(schooltest.New(t))
	aniMoves(p)
	move := p.plansOf(p.ani)
	if got := p.depart(p.ani, 5).Cancelled; !slices.Equal(got, move) {
		t.Errorf("the departure has cancelled %+v, want %+v", got, move)
	}

	p.depart(p.ani, 20)
	if got := p.plansOf(p.ani); len(got) != 2 || got[0] != move[0] {
		t.Errorf("the plans are %+v", got)
	}
}

func TestCancelRefusesATeacherAndAPlanThatHasTakenEffect(t *testing.T) {
	p := newPlanning(schooltest.New(t))
	x := p.cancellation(aniMoves(p), 10)
	if _, err := people.Cancel(t.Context(), p.Caller(p.lina), "key", x); !problem.IsCode(err, problem.CodeForbidden) {
		t.Errorf("a teacher got %v", err)
	}

	p.At(x.Day, "10:00")
	if _, err := people.Cancel(t.Context(), p.Caller(p.admin), "key", x); !problem.IsCode(err, problem.CodeNotFound) {
		t.Errorf("on the day of the move, got %v", err)
	}
}
