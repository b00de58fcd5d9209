package facts

import (
	"errors"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/phonenumber"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// guardians are the contact details of a pupil's parents or other carers, to whom the school sends messages about
// absences. Each is stored as a fact, a record whose subject is the pupil.
var guardians = Kind{
	Of:         attendance.GuardianFact,
	Collection: "guardians",
	Permissions: Permissions{
		List:   access.Staff.About(access.People),
		Get:    access.Staff.About(access.Person),
		Create: access.Staff.About(access.Person),
		Change: access.Staff.About(access.Person),
		Delete: access.Staff.About(access.Person),
	},
	filters:  []string{"user_id", "group_id"},
	read:     readGuardian,
	check:    func(s *access.Scope, c attendance.Content) error { return s.NeedToChangeGuardians(c.Subject()) },
	complete: completeGuardian,
}

var errThirdGuardian = problem.New(
	problem.Code(attendance.TooMany.String()), "A pupil has at most two guardians. Change or delete one.")

func readGuardian(r reader, old attendance.Content) attendance.Content {
	g := as[attendance.Guardian](old)
	r.subject(&g.UserID)
	r.Require("user_id", g.UserID != 0)
	choice(r, "relation", &g.Relation, attendance.Relations())
	if name, present := r.Text("name", attendance.MaxName); present {
		g.Name = strings.TrimSpace(name)
	}
	if text, present := r.Text("phone", phonenumber.MaxText); present {
		var err error
		g.Phone, err = phonenumber.Parse("phone", text)
		r.Check(err)
	}
	return g
}

// completeGuardian only validates. It refuses a change of pupil, a user who is not a pupil, and a third guardian. Its
// errors are more specific than the state machine's.
func completeGuardian(s *access.Scope, old attendance.Fact, changed attendance.Content) (attendance.Content, error) {
	switch {
	case changed == nil: // a deletion
		return nil, nil
	case old.Content != nil && old.Subject() != changed.Subject(): // Erasure finds old events by the pupil's id.
		return nil, problem.InvalidField("user_id", invalid.Choice, old.Subject())
	case old.Content != nil:
		return changed, nil
	}
	u, err := unchecked.Tx(s).User(changed.Subject())
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, refusal(attendance.UnknownUser)
	case err != nil:
		return nil, err
	case u.Role != attendance.Student:
		return nil, problem.InvalidField("user_id", invalid.NotPupil)
	case unchecked.Tx(s).CountGuardians(u.ID) >= attendance.MaxGuardians:
		return nil, errThirdGuardian
	}
	return changed, nil
}

// guardianPage returns a page of the guardians that the caller may see. Guardians have no dates, so the group filter
// selects the guardians of the group's current members.
func (l List) guardianPage(s *access.Scope) (page []attendance.Fact, next uint64, err error) {
	s.MarkChecked() // An empty list also counts as checked.
	if l.UserID != 0 {
		err = s.NeedGuardians(l.UserID)
	}
	if l.GroupID != 0 && err == nil {
		err = s.ToView(s.Today().Only()).NeedGroup(l.GroupID)
	}
	if err != nil {
		return nil, 0, err
	}

	for row := range unchecked.Tx(s).FactRows(attendance.GuardianFact, l.After+1) {
		// Apply the filters by pupil and by group.
		if l.UserID != 0 && row.Subject != l.UserID ||
			l.GroupID != 0 && !s.Belongs(l.GroupID, store.Member, row.Subject) {
			continue
		}
		sees, err := s.SeesGuardians(row.Subject)
		switch {
		case err != nil:
			return nil, 0, err
		case !sees:
			continue
		case len(page) == l.Limit:
			return page, page[len(page)-1].ID, nil
		}
		f, err := unchecked.Tx(s).Fact(attendance.GuardianFact, row.ID)
		if err != nil {
			return nil, 0, err
		}
		page = append(page, f)
	}
	return page, 0, nil
}
