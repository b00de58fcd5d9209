package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// classes is a state with the students 1 to 6 in the classes 1 to 3, two in each, and the teacher 7.
type classes struct{ *client }

const firstLists = "[[1 2] [3 4] [5 6]]"

func newClasses(t *testing.T, level uint32) classes {
	t.Helper()
	c := classes{newClient(t)}
	c.now -= c.now % attendance.DayMillis // 07:00 in Jakarta
	c.level = level
	for i, role := range []attendance.Role{student, student, student, student, student, student, teacher} {
		c.done(person(0, fmt.Sprint(i, "@x"), role, true))
	}
	for i := range uint64(3) {
		c.done(attendance.PutGroup{Name: "Class", Kind: attendance.Class, AddMembers: []uint64{2*i + 1, 2*i + 2}})
	}
	c.level = attendance.Level
	return c
}

func (c classes) today() attendance.Day { return attendance.UTCDay(c.now) }

func (c classes) nextDay() {
	c.t.Helper()
	c.now += attendance.DayMillis
	c.done(attendance.BeginDay{})
}

// lists returns the people of each group on a day.
func (c classes) lists(part store.Part, day attendance.Day) string {
	c.t.Helper()
	lists := make([][]uint64, 3)
	view(c.t, c.Machine, func(r *store.ReadTx) {
		for i := range lists {
			people, err := r.PeopleDuring(uint64(i+1), day.Only())
			if err != nil {
				c.t.Fatal(err)
			}
			lists[i] = people[part]
		}
	})
	return fmt.Sprint(lists)
}

// want checks the members on a day, and the invariants.
func (c classes) want(day attendance.Day, lists string) {
	c.t.Helper()
	if got := c.lists(store.Member, day); got != lists {
		c.t.Fatalf("members on day %+d: %s, want %s", day-c.today(), got, lists)
	}
	told := map[store.Part][][]uint64{store.Member: make([][]uint64, 3), store.Responsible: make([][]uint64, 3)}
	for seq := range c.meta().Seq {
		e := c.event(seq + 1)
		change, ok := e.Detail.(attendance.GroupChange)
		if !ok {
			continue
		}
		for _, step := range stepsOf(change) {
			switch list := &told[step.part][change.Group.ID-1]; {
			case e.Type == attendance.GroupDeleted:
				*list = nil
			case step.joins:
				*list = attendance.Union(*list, step.users)
			default:
				*list = attendance.Minus(*list, step.users)
			}
		}
	}
	for part, byEvents := range told {
		var inEffect [][]uint64
		view(c.t, c.Machine, func(r *store.ReadTx) {
			inEffect = [][]uint64{r.PeopleOf(1, part), r.PeopleOf(2, part), r.PeopleOf(3, part)}
		})
		if byDate := c.lists(part, c.today()); byDate != fmt.Sprint(inEffect) || byDate != fmt.Sprint(byEvents) {
			c.t.Fatalf("part %d: %v by date, %v in effect, %v by events", part, byDate, inEffect, byEvents)
		}
	}
}

func TestMoveTakesEffectWhenItsDayBegins(t *testing.T) {
	c := newClasses(t, attendance.Level)
	first := c.today()
	c.done(attendance.Join{GroupID: 2, Users: []uint64{1}, DayRange: (first + 1).Only()})
	for range 3 {
		c.want(first, firstLists)
		c.want(first+1, "[[2] [1 3 4] [5 6]]")
		c.want(first+2, firstLists)
		c.nextDay()
	}
	seq := c.meta().Seq
	c.nextDay()
	if c.meta().Seq != seq {
		t.Errorf("a day without changes left %+v", c.last())
	}
}

func TestJoinCanKeepTheOtherClasses(t *testing.T) {
	c := newClasses(t, attendance.Level)
	first := c.today()
	c.done(attendance.Join{GroupID: 2, Users: []uint64{1}, DayRange: (first + 1).Onwards(), KeepsClasses: true})
	c.nextDay()
	c.want(first, firstLists)
	c.want(first+1, "[[1 2] [1 3 4] [5 6]]")
}

// This test guards stored data; see storedlog_test.go.
func TestStoredLogHasMembershipsThatBeginWithTheirGroup(t *testing.T) {
	c := newClasses(t, attendance.PeopleLevel-1)
	created := c.today()
	c.want(created, firstLists)
	c.now += 9 * attendance.DayMillis
	c.done(attendance.PutGroup{GroupID: 1, RemoveMembers: []uint64{1}})
	c.level-- // an entry that was stamped before the level rose
	c.done(attendance.PutGroup{GroupID: 2, RemoveMembers: []uint64{3}})
	c.want(created-1, "[[] [] []]")
	c.want(created, firstLists)
	c.want(created+8, firstLists)
	c.want(created+9, "[[2] [4] [5 6]]")
}

func TestClassesArePromotedAndRestoredInAnyOrder(t *testing.T) {
	for _, order := range [][]uint64{{1, 2, 3}, {1, 3, 2}, {2, 1, 3}, {2, 3, 1}, {3, 1, 2}, {3, 2, 1}} {
		for ahead := range attendance.Day(3) {
			c := newClasses(t, attendance.Level)
			on := c.today() + ahead
			before := c.lists(store.Member, on-1)
			for _, from := range order {
				c.done(attendance.Promote{From: from, To: (from + 1) % 4, On: on, Except: []uint64{3}})
			}
			c.refused(attendance.Promote{From: 2, To: 3, On: on, Except: []uint64{3}}, attendance.NoMembers)
			c.nextDay()
			c.want(on-1, before)
			c.want(on, "[[] [1 2 3] [4]]")
			c.done(attendance.Promote{From: 2, To: 3, On: on})
			c.want(on, "[[] [1 2] [3 4]]")
			for _, from := range order {
				c.done(attendance.UndoPromotion{From: from})
				c.refused(attendance.UndoPromotion{From: from}, attendance.NoPromotion)
			}
			c.want(on, firstLists)
		}
	}
}

func TestPromotionLeavesThoseWhoEnterOnItsDay(t *testing.T) {
	c := newClasses(t, attendance.Level)
	on := c.today() + 5
	c.done(attendance.Join{GroupID: 1, Users: []uint64{6}, DayRange: on.Onwards()})
	c.done(attendance.Promote{From: 1, To: 2, On: on})
	c.want(on, "[[6] [1 2 3 4] [5]]")
}

func TestUndoKeepsLaterMoves(t *testing.T) {
	for _, to := range []uint64{0, 2} {
		c := newClasses(t, attendance.Level)
		on := c.today() + 1
		c.done(attendance.Promote{From: 1, To: to, On: on})
		c.done(attendance.Join{GroupID: 3, Users: []uint64{1}, DayRange: (on + 1).Onwards()})
		c.done(attendance.UndoPromotion{From: 1})
		c.want(on, firstLists)
		c.want(on+1, "[[2] [3 4] [1 5 6]]")
	}
}

func TestUndoDoesNotBringBackAPupilWhoLeftEarlier(t *testing.T) {
	for name, tt := range map[string]struct {
		to         uint64
		leaves     []uint64 // the classes that pupil 1 leaves before the promotion takes effect
		deleteNext bool
		want       string
	}{
		"graduation":    {0, []uint64{1}, false, "[[2] [3 4] [5 6]]"},
		"promotion":     {2, []uint64{1, 2}, false, "[[2] [3 4] [5 6]]"},
		"deleted class": {2, []uint64{1, 2}, true, "[[2] [] [5 6]]"},
		"only a break":  {2, []uint64{1}, false, firstLists},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClasses(t, attendance.Level)
			on := c.today() + 9
			c.done(attendance.Promote{From: 1, To: tt.to, On: on})
			for _, class := range tt.leaves {
				never := attendance.DayRange{Since: on - 1, Until: on - 1}
				c.done(attendance.Join{GroupID: class, Users: []uint64{1}, DayRange: never})
			}
			if tt.deleteNext {
				c.done(attendance.DeleteGroup{GroupID: tt.to})
			}
			c.done(attendance.UndoPromotion{From: 1})
			c.want(on, tt.want)
		})
	}
}

func TestUndoOfAGraduationTellsANewClassFromOneThatEveryoneLeft(t *testing.T) {
	c := newClasses(t, attendance.Level)
	first := c.today()
	c.done(attendance.Promote{From: 1, On: first})
	c.done(attendance.UndoPromotion{From: 1})
	c.want(first, firstLists)

	c.done(attendance.Promote{From: 1, On: first + 9})
	never := attendance.DayRange{Since: first, Until: first}
	c.done(attendance.Join{GroupID: 1, Users: []uint64{1, 2}, DayRange: never})
	c.done(attendance.UndoPromotion{From: 1})
	c.want(first+9, "[[] [3 4] [5 6]]")
}

func TestPromotionToADeletedClassCanBeUndone(t *testing.T) {
	c := newClasses(t, attendance.Level)
	c.done(attendance.Promote{From: 1, To: 2, On: c.today() + 1})
	c.done(attendance.Promote{From: 2, To: 3, On: c.today() + 1})
	c.done(attendance.DeleteGroup{GroupID: 2})
	c.nextDay()
	c.refused(attendance.UndoPromotion{From: 2}, attendance.NoPromotion)
	c.done(attendance.UndoPromotion{From: 1})
	c.want(c.today(), "[[1 2] [] [3 4 5 6]]")
}

func TestPlannedMembershipsFollowTheRulesOfGroups(t *testing.T) {
	c := newClasses(t, attendance.Level)
	later := (c.today() + 5).Onwards()
	c.refused(attendance.Join{GroupID: 9, Users: []uint64{1}, DayRange: later}, attendance.UnknownGroup)
	c.refused(attendance.Join{GroupID: 2, Users: []uint64{1, 99}, DayRange: later}, attendance.UnknownUser)
	c.refused(
		attendance.Join{GroupID: 2, Users: []uint64{1}, AsTeachers: true, DayRange: later}, attendance.NotATeacher,
	)
	c.refused(attendance.Promote{From: 1, To: 9, On: later.Since}, attendance.UnknownGroup)
	c.done(attendance.PutGroup{GroupID: 3, Kind: attendance.Department})
	c.refused(attendance.Promote{From: 3, On: later.Since}, attendance.UnknownGroup)

	var teachers []uint64
	for _, o := range c.do(slices.Repeat([]attendance.Body{person(0, "", teacher, true)}, attendance.MaxGroupTeachers)...) {
		teachers = append(teachers, o.ID)
	}
	c.done(attendance.Join{GroupID: 1, Users: teachers, AsTeachers: true, DayRange: later})
	c.refused(attendance.PutUser{UserID: teachers[0], Role: student}, attendance.NotATeacher)
	c.refused(attendance.PutGroup{GroupID: 1, AddTeachers: []uint64{7}}, attendance.GroupFull)
	c.refused(attendance.Join{GroupID: 1, Users: []uint64{7}, AsTeachers: true, DayRange: later}, attendance.GroupFull)
	c.done(attendance.PutGroup{GroupID: 1, AddTeachers: teachers[:1]})
}

func TestRandomCommandsKeepEarlierListsAndTheInvariants(t *testing.T) {
	for seed := range uint64(20) {
		c, random := newClasses(t, attendance.Level), rand.New(rand.NewPCG(seed, 0))
		promoted := map[uint64]attendance.Day{}
		for range 40 {
			c.now += attendance.Millis(random.IntN(3)/2) * attendance.DayMillis
			group, users := 1+random.Uint64N(3), []uint64{1 + random.Uint64N(7)}
			day := c.today() - 2 + attendance.Day(random.IntN(6))
			period := attendance.DayRange{Since: day, Until: day + attendance.Day(random.IntN(3)*random.IntN(20))}
			choices := []struct {
				body attendance.Body
				on   attendance.Day
			}{
				{attendance.Join{GroupID: group, Users: users, DayRange: period}, day},
				{attendance.Join{GroupID: group, Users: []uint64{7}, AsTeachers: true, DayRange: period}, day},
				{attendance.Promote{From: group, To: (group + 1) % 4, On: day, Except: users}, day},
				{attendance.UndoPromotion{From: group}, promoted[group]},
				{attendance.PutGroup{GroupID: group, AddMembers: users, RemoveTeachers: []uint64{7}}, c.today()},
				{attendance.PutGroup{GroupID: group, RemoveMembers: users}, c.today()},
				{attendance.BeginDay{}, attendance.Forever},
			}
			next := choices[random.IntN(len(choices))]
			before := c.lists(store.Member, next.on-1)
			if o := c.do(next.body)[0]; o.Status == attendance.DoneStatus && next.body.Op() == attendance.OpPromote {
				promoted[group] = day
			}
			c.want(next.on-1, before)
		}
	}
}
