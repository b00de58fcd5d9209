package people

import (
	"cmp"
	"context"
	"errors"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/attendance/phonenumber"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file adds a new person from one form: the user, the membership in a class or a department (any other group), and
// a guardian's phone number.

// ReadMove reads the fields class and first_day of a form. The caller ends with in.Done.
func ReadMove(in *input.Body) (m Move) {
	m.Class = readChosenID(in, "class")
	if day, ok := in.Day("first_day"); ok {
		in.Check(attendance.CheckDay("first_day", day))
		m.On = day
	}
	return m
}

// readChosenID reads the id that a form's select element has sent as text; 0 for none.
func readChosenID(in *input.Body, field string) uint64 {
	text, ok := in.Text(field, 20)
	if !ok {
		return 0
	}
	id, err := strconv.ParseUint(text, 10, 63)
	if err != nil || id == 0 {
		in.Wrong(field, invalid.NotID)
		return 0
	}
	return id
}

// Admission is a new user. A pupil may come with a class and a guardian, and a member of the staff with a department.
type Admission struct {
	User     attendance.PutUser
	Password string              // "" for none
	Move     Move                // without users; its Class is 0 for none
	Guardian attendance.Guardian // without the pupil; its Phone is "" for none

	Department uint64 // the user joins it on Move.On; 0 for none
}

// ReadAdmission reads the fields of [ReadMove], relation, phone and department. The caller ends with in.Done.
func ReadAdmission(in *input.Body, user attendance.PutUser, password string) Admission {
	a := Admission{User: user, Password: password, Move: ReadMove(in)}
	a.Guardian.Relation = choice(in, "relation", attendance.ParseRelation, "parent, father, mother, guardian")
	if text, ok := in.Text("phone", phonenumber.MaxText); ok {
		phone, err := phonenumber.Parse("phone", text)
		in.Check(err)
		a.Guardian.Phone = phone
	}
	if user.Role > attendance.Student && (a.Move.Class != 0 || a.Guardian.Phone != "") { // Staff have neither.
		in.Wrong("role", invalid.NotPupil)
	}
	a.Department = readChosenID(in, "department")
	if a.Department != 0 && a.Move.Class != 0 {
		in.Wrong("department", invalid.Unknown)
	}
	return a
}

// Namesake returns a pupil who has the new pupil's name, and is in the chosen class on the first day or later. The two
// may be one person, who would then be counted twice.
func (a Admission) Namesake(s *access.Scope) (_ attendance.User, found bool, _ error) {
	if a.Move.Class == 0 {
		return attendance.User{}, false, nil
	}
	class, firstDay, err := a.Move.check(s)
	if err != nil {
		return attendance.User{}, false, err
	}
	people, err := unchecked.Tx(s).PeopleDuring(class.ID, firstDay.Onwards())
	if err != nil {
		return attendance.User{}, false, err
	}

	for _, id := range people[store.Member] {
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return attendance.User{}, false, err
		}
		if names.Key(u.Name) == names.Key(a.User.Name) {
			return u, true, nil
		}
	}
	return attendance.User{}, false, nil
}

// Admitted describes which parts of an [Admission] were stored.
type Admitted struct {
	User       attendance.User // zero if the first step has failed
	IsReplayed bool            // an earlier request with the same idempotency key has created the user

	Group                attendance.Group // the class or the department that was asked for; zero for none
	Since                attendance.Day   // the first day in Group
	InGroup, HasGuardian bool
}

// group returns the class or the department of an admission, and the first day in it.
func (a Admission) group(s *access.Scope) (attendance.Group, attendance.Day, error) {
	if a.Move.Class != 0 {
		return a.Move.check(s)
	}
	g, err := s.Group(a.Department)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return g, 0, err
	}
	if err != nil || g.Kind != attendance.Department {
		return g, 0, problem.InvalidField("department", invalid.Unknown)
	}
	return g, cmp.Or(a.Move.On, s.Today()), nil
}

// draft describes the new membership in d, so that CheckPast can check whether it would change past days.
func (a Admission) draft(s *access.Scope, d *classlist.Draft) error {
	if a.Move.Class == 0 && a.Department == 0 {
		return nil
	}
	g, firstDay, err := a.group(s)
	if err != nil {
		return err
	}
	d.Newcomer(a.User.Name).Join(g, store.Member, firstDay.Onwards())
	return nil
}

// Admit checks the group, and then stores the user, the membership and the guardian, each with its own command. A first
// day in the past may need the caller's confirmation. After an error, a call with the same key continues with the same
// user.
func (p *People) Admit(ctx context.Context, c *access.Caller, key string, a Admission) (got Admitted, err error) {
	if err := CheckPast(ctx, c, key, a); err != nil {
		return got, err
	}

	if a.Move.Class != 0 || a.Department != 0 {
		if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
			got.Group, got.Since, err = a.group(s)
			return err
		}); err != nil {
			return got, problem.NotDone(key, err)
		}
	}

	u, isReplayed, err := p.CreateUser(ctx, c, key, a.User, a.Password)
	if err != nil {
		return got, err
	}
	got.User, got.IsReplayed = u, isReplayed

	if a.Move.Class != 0 {
		a.Move.Users = []uint64{u.ID}
		if _, err := movePupils(ctx, c, key+".class", a.Move); err != nil {
			return got, err
		}
		got.InGroup = true
	}
	if a.Department != 0 {
		b := attendance.Join{GroupID: a.Department, Users: []uint64{u.ID}, DayRange: got.Since.Onwards()}
		if _, err := c.Change(ctx, key+".department", b); err != nil {
			return got, err
		}
		got.InGroup = true
	}
	if a.Guardian.Phone != "" {
		a.Guardian.UserID = u.ID
		if _, err := c.Change(ctx, key+".guardian", attendance.PutFact{Content: a.Guardian}); err != nil {
			return got, err
		}
		got.HasGuardian = true
	}
	return got, nil
}
