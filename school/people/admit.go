package people

import (
	"context"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/phonenumber"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
)

// ReadMove reads the fields class and first_day of a form. The caller ends with in.Done.
func ReadMove(in *input.Body) (m Move) {
	if text, ok := in.Text("class", 20); ok {
		class, err := strconv.ParseUint(text, 10, 63)
		if err != nil || class == 0 {
			in.Wrong("class", invalid.NotID)
		}
		m.Class = class
	}
	if day, ok := in.Day("first_day"); ok {
		in.Check(attendance.CheckDay("first_day", day))
		m.On = day
	}
	return m
}

// Admission is a new user. A pupil may come with a class and a guardian.
type Admission struct {
	User     attendance.PutUser
	Password string              // "" for none
	Move     Move                // without users; its Class is 0 for none
	Guardian attendance.Guardian // without the pupil; its Phone is "" for none
}

// ReadAdmission reads the fields of [ReadMove], relation and phone. The caller ends with in.Done.
func ReadAdmission(in *input.Body, user attendance.PutUser, password string) Admission {
	a := Admission{User: user, Password: password, Move: ReadMove(in)}
	a.Guardian.Relation = choice(in, "relation", attendance.ParseRelation, "parent, father, mother, guardian")
	if text, ok := in.Text("phone", phonenumber.MaxText); ok {
		phone, err := phonenumber.Parse("phone", text)
		in.Check(err)
		a.Guardian.Phone = phone
	}
	if user.Role > attendance.Student && (a.Move.Class != 0 || a.Guardian.Phone != "") {
		in.Wrong("role", invalid.NotPupil)
	}
	return a
}

// Admitted is what is stored of an [Admission].
type Admitted struct {
	User       attendance.User // zero if the first step has failed
	IsReplayed bool            // as in CreateUser

	Class                attendance.Group // that was asked for; zero for none
	InClass, HasGuardian bool
}

// Admit checks the class, and then stores the user, the class and the guardian, each in one decision. After an error, a
// call with the same key continues with the same user.
func (p *People) Admit(ctx context.Context, c *access.Caller, key string, a Admission) (got Admitted, err error) {
	if a.Move.Class != 0 {
		if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
			got.Class, _, err = a.Move.check(s)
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
		if _, err := MovePupils(ctx, c, key+".class", a.Move); err != nil {
			return got, err
		}
		got.InClass = true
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
