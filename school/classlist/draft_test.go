package classlist_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// The generated school has pupils and one teacher, and classes and one department. Their ids count in that order.
const (
	draftPupils, draftTeacher     = 6, 7
	draftClasses, draftDepartment = 3, 4
)

func TestDraftAgreesWithTheStateMachine(t *testing.T) {
	effective := make(map[string]int) // commands that have changed a membership, by type
	for seed := range uint64(12) {
		s, random := newDraftSchool(t), rand.New(rand.NewPCG(seed, 0))
		for step := range 60 {
			if random.IntN(6) == 0 {
				s.At(s.Today()+1, "06:00")
			}
			command := randomListChange(random, s.Today())
			before, drafted := membershipsAfter(s), membershipsAfter(s, command)
			if !s.Try(command) {
				continue
			}

			stored := membershipsAfter(s)
			if !slices.Equal(drafted, stored) {
				t.Fatalf("seed %d, step %d: %#v\nbefore  %q\ndrafted %q\nstored  %q",
					seed, step, command, before, drafted, stored)
			}
			if !slices.Equal(before, stored) {
				effective[reflect.TypeOf(command).Name()]++
			}
		}
	}

	for _, kind := range []string{"Join", "Promote", "UndoPromotion"} {
		if effective[kind] < 10 {
			t.Errorf("only %d commands of the type %s had an effect", effective[kind], kind)
		}
	}
}

func newDraftSchool(t *testing.T) *schooltest.School {
	s := schooltest.New(t)
	for class := range draftClasses {
		var members []uint64
		for range draftPupils / draftClasses {
			members = append(members, s.AddUser("Pupil", attendance.Student))
		}
		s.AddGroup(fmt.Sprint("Class ", class), attendance.Class, members)
	}
	s.AddGroup("Choir", attendance.Department, nil, s.AddUser("Teacher", attendance.Teacher))
	return s
}

// randomListChange returns a command about the days around today, which the state machine may refuse.
func randomListChange(random *rand.Rand, today attendance.Day) attendance.Body {
	class, pupil := 1+random.Uint64N(draftClasses), []uint64{1 + random.Uint64N(draftPupils)}
	day := today - 3 + attendance.Day(random.IntN(7))
	join := attendance.Join{GroupID: 1 + random.Uint64N(draftDepartment), Users: pupil, DayRange: day.Onwards()}
	switch random.IntN(9) {
	case 0, 1:
		return attendance.Promote{
			From: class, To: random.Uint64N(draftClasses + 1), On: day, Except: pupil, Once: random.IntN(2) == 0,
		}
	case 2, 3:
		return attendance.UndoPromotion{From: class}
	case 4:
		join.Until = day + attendance.Day(random.IntN(4))
	case 5:
		join.AsTeachers, join.Users = true, []uint64{draftTeacher}
	case 6:
		join.KeepsClasses = true
	}
	return join
}

// membershipsAfter describes all memberships in a draft of some commands. Without commands, they are the stored ones.
func membershipsAfter(s *schooltest.School, commands ...attendance.Body) (lines []string) {
	today := s.Today()
	_, err := s.Read(context.Background(), cluster.Read{}, func(tx *store.ReadTx) error {
		d, err := classlist.NewDraft(tx, today)
		s.Must(err)
		s.Must(classlist.Apply(d, commands...))
		for user := uint64(1); user <= draftTeacher; user++ {
			p, err := d.Person(user)
			s.Must(err)
			for part, groups := range p.Drafted() {
				for group, days := range groups {
					if len(days) > 0 {
						lines = append(lines, fmt.Sprintf("user %d, group %d, part %v: %v", user, group, part, days))
					}
				}
			}
		}
		return nil
	})
	s.Must(err)
	slices.Sort(lines)
	return lines
}
