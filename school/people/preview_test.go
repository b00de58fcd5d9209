package people_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
)

// pastSchool is a school on Thursday, 3 December, whose November is closed. Ani is in 7A, and Budi is in 8A.
type pastSchool struct {
	*schooltest.School
	admin, ani, budi        uint64
	seventh, eighth, office uint64
}

const pastToday = schooltest.Monday + 10

func newPastSchool(t *testing.T) pastSchool {
	s := pastSchool{School: schooltest.New(t)}
	s.admin = s.AddUser("Admin", attendance.Admin)
	s.ani, s.budi = s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)
	s.AddSchedule(0, facts.UsualWeek())
	s.seventh = s.AddGroup("7A", attendance.Class, []uint64{s.ani})
	s.eighth = s.AddGroup("8A", attendance.Class, []uint64{s.budi})
	s.office = s.AddGroup("Tata Usaha", attendance.Department, []uint64{s.admin})

	s.At(pastToday, "09:00")
	november := recap.Selection{Days: schooltest.Monday.Month(), View: recap.Days}
	_, err := recap.Close(t.Context(), s.Caller(s.admin), november, "")
	s.Must(err)
	return s
}

// datedChange is a use case that changes memberships from a day on.
type datedChange struct {
	prepare func(s pastSchool, day attendance.Day) // optional
	save    func(s pastSchool, c *access.Caller, day attendance.Day) error
}

// try sends the change with a confirmation. It returns the impact of a refusal, and whether anything was saved.
func (x datedChange) try(s pastSchool, day attendance.Day, accepted *classlist.Confirmation) (classlist.Impact, bool) {
	s.T.Helper()
	c, before := s.Caller(s.admin), s.Meta().Seq
	c.Confirmation = accepted
	s.Must(c.Need(s.T.Context(), s.admin))

	err := x.save(s, c, day)
	refusal, asks := errors.AsType[classlist.UnconfirmedError](err)
	if !asks {
		s.Must(err)
	}
	return refusal.Impact, s.Meta().Seq != before
}

func (x datedChange) newSchool(t *testing.T, day attendance.Day) pastSchool {
	s := newPastSchool(t)
	if x.prepare != nil {
		x.prepare(s, day)
	}
	return s
}

func (s pastSchool) admit(c *access.Caller, role attendance.Role, a people.Admission) error {
	p := people.People{Cluster: s.Cluster, Hash: func(context.Context, string) (string, error) { return "", nil }}
	a.User = attendance.PutUser{Name: "Citra", Role: role, Active: new(true)}
	_, err := p.Admit(s.T.Context(), c, "key", a)
	return err
}

func (s pastSchool) promotion(day attendance.Day) people.Promotions {
	return people.Promotions{Targets: map[uint64]uint64{s.seventh: s.eighth}, On: day}
}

func promoteSeventh(s pastSchool, day attendance.Day) {
	s.Do(attendance.Promote{From: s.seventh, To: s.eighth, On: day})
}

var datedChanges = map[string]datedChange{
	"new pupil": {save: func(s pastSchool, c *access.Caller, day attendance.Day) error {
		return s.admit(c, attendance.Student, people.Admission{Move: people.Move{Class: s.seventh, On: day}})
	}},
	"new member of the staff": {save: func(s pastSchool, c *access.Caller, day attendance.Day) error {
		return s.admit(c, attendance.Teacher, people.Admission{Move: people.Move{On: day}, Department: s.office})
	}},
	"join": {save: func(s pastSchool, c *access.Caller, day attendance.Day) error {
		b := attendance.Join{GroupID: s.eighth, Users: []uint64{s.ani}, DayRange: day.Onwards()}
		return people.Join(s.T.Context(), c, "key", b)
	}},
	"removal": {save: func(s pastSchool, c *access.Caller, day attendance.Day) error {
		removal := people.Removal{Group: s.seventh, Users: []uint64{s.ani}, Since: day}
		return people.Remove(s.T.Context(), c, "key", removal)
	}},
	"departure": {save: func(s pastSchool, c *access.Caller, day attendance.Day) error {
		_, err := people.Depart(s.T.Context(), c, "key", people.Departure{User: s.ani, LastDay: day - 1})
		return err
	}},
	"move of one pupil": {save: func(s pastSchool, c *access.Caller, day attendance.Day) error {
		_, err := people.MoveToClass(s.T.Context(), c, "key", s.ani, s.eighth, day)
		return err
	}},
	"move of selected pupils": {save: func(s pastSchool, c *access.Caller, day attendance.Day) error {
		move := people.Move{Users: []uint64{s.ani, s.budi}, Class: s.eighth, On: day}
		_, err := people.MovePupils(s.T.Context(), c, "key", move)
		return err
	}},
	"promotion of one class": {save: func(s pastSchool, c *access.Caller, day attendance.Day) error {
		_, err := people.Promote(s.T.Context(), c, "key", s.promotion(day))
		return err
	}},
	"promotion of classes": {save: func(s pastSchool, c *access.Caller, day attendance.Day) error {
		_, err := people.PromoteClasses(s.T.Context(), c, "key", s.promotion(day))
		return err
	}},
	"undo of one class": {promoteSeventh, func(s pastSchool, c *access.Caller, _ attendance.Day) error {
		return people.UndoPromotion(s.T.Context(), c, "key", s.seventh)
	}},
	"undo of classes": {promoteSeventh, func(s pastSchool, c *access.Caller, _ attendance.Day) error {
		return people.UndoPromotions(s.T.Context(), c, "key", []uint64{s.seventh})
	}},
	"settlement": {
		prepare: func(s pastSchool, day attendance.Day) { // Budi joins 7A after its promotion was decided.
			promoteSeventh(s, day)
			s.Do(attendance.Join{GroupID: s.seventh, Users: []uint64{s.budi}, DayRange: schooltest.Monday.Onwards()})
		},
		save: func(s pastSchool, c *access.Caller, _ attendance.Day) error {
			return people.SettleStrays(s.T.Context(), c, "key", people.Settlement{s.budi})
		},
	},
}

func TestBackdatedChangeIsSavedOnlyOnceConfirmed(t *testing.T) {
	const day = schooltest.Monday + 2
	months := []string{"2026-11"}
	for name, change := range datedChanges {
		t.Run(name, func(t *testing.T) {
			s := change.newSchool(t, day)
			for _, partly := range []classlist.Confirmation{
				{}, {Since: day.String()}, {Since: (day + 1).String(), Months: months},
			} {
				impact, isSaved := change.try(s, day, &partly)
				if isSaved || impact.Since() != day.String() || !slices.Equal(impact.Months(), months) {
					t.Fatalf("with %+v: saved is %v, and the impact is %+v", partly, isSaved, impact)
				}
			}

			whole := &classlist.Confirmation{Since: day.String(), Months: months}
			if impact, isSaved := change.try(s, day, whole); !isSaved || impact.Since() != "" {
				t.Fatalf("with the confirmation: saved is %v, and the impact is %+v", isSaved, impact)
			}
			if impact, isSaved := change.try(s, day, whole); isSaved || impact.Since() != "" {
				t.Errorf("repeated under its key: saved is %v, and the impact is %+v", isSaved, impact)
			}
		})
	}
}

func TestChangeFromTodayNeedsNoConfirmation(t *testing.T) {
	for name, change := range datedChanges {
		t.Run(name, func(t *testing.T) {
			s := change.newSchool(t, pastToday)
			if impact, isSaved := change.try(s, pastToday, new(classlist.Confirmation)); !isSaved {
				t.Errorf("nothing was saved, and the impact is %+v", impact)
			}
		})
	}
}

func TestBackdatedChangeOfTheAPINeedsNoConfirmation(t *testing.T) {
	const day = schooltest.Monday + 2
	for name, change := range datedChanges {
		t.Run(name, func(t *testing.T) {
			if impact, isSaved := change.try(change.newSchool(t, day), day, nil); !isSaved {
				t.Errorf("nothing was saved, and the impact is %+v", impact)
			}
		})
	}
}
