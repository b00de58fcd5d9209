package facts

import (
	"cmp"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// duties give a teacher extra permissions on certain days: as the front desk (the teacher who handles the day's
// arrivals), the principal, a vice-principal, the counsellor, or a stand-in (a substitute for another teacher's class).
// Administrators enter all duties, and the principal may enter stand-ins.
var duties = Kind{
	Of:         attendance.DutyFact,
	Collection: "duties",
	Permissions: Permissions{
		List: access.Principal, Get: access.Principal,
		Create: access.Principal, Change: access.Principal, Delete: access.Principal,
	},
	filters:  []string{"date", "from", "to", "user_id"},
	read:     readDuty,
	lasts:    true,
	check:    checkDuty,
	complete: completeDuty,
}

var dutyKinds = []attendance.DutyKind{
	attendance.FrontDeskDuty, attendance.PrincipalDuty, attendance.CounsellorDuty, attendance.StandInDuty,
	attendance.VicePrincipalDuty,
}

var errOtherDuty = problem.Forbidden(problem.RuleAdminsOnly,
	"The principal names stand-ins. Only administrators change the other duties.")

// readDuty returns old, which is nil for a new duty, with the fields of a request.
func readDuty(r reader, old attendance.Content) attendance.Content {
	d := as[attendance.Duty](old)
	r.subject(&d.UserID)
	r.Require("user_id", d.UserID != 0)
	r.requireIfNew("kind", choice(r, "kind", &d.Post, dutyKinds))
	r.dates(&d.Dates)
	// The weekday is 1 for Monday to 7 for Sunday, or 0 for every day.
	if n, ok := r.Int("weekday", 0, len(attendance.Week{})); ok {
		d.Weekday = uint8(n)
	}

	// Only a stand-in has the remaining fields: the class, and the note that records the absent teacher's leave.
	if d.Post != attendance.StandInDuty {
		d.Cover = attendance.Cover{}
		return d
	}
	d.GroupID, d.NoteID = cmp.Or(r.ID("group_id"), d.GroupID), cmp.Or(r.ID("note_id"), d.NoteID)
	d.NamedBy = cmp.Or(d.NamedBy, r.caller)
	r.boolean("runs_class", &d.RunsClass)
	r.Require("group_id", d.GroupID != 0)
	return d
}

// checkDuty returns an error unless the duty is a stand-in's, and the caller may name stand-ins. It is not called for
// administrators.
func checkDuty(s *access.Scope, c attendance.Content) error {
	if as[attendance.Duty](c).Post != attendance.StandInDuty || !s.MayNameStandIns() {
		return errOtherDuty
	}
	return nil
}

// completeDuty only validates. When a stand-in (a substitute teacher) is named, or gets another group or note, the
// stand-in must be an active teacher and the group must be a class. The note, if any, must be the leave of another
// teacher of that class.
func completeDuty(s *access.Scope, old attendance.Fact, changed attendance.Content) (attendance.Content, error) {
	d, was := as[attendance.Duty](changed), as[attendance.Duty](old.Content)
	if d.Post != attendance.StandInDuty || (d.GroupID == was.GroupID && d.NoteID == was.NoteID) {
		return changed, nil
	}

	teacher, errUser := unchecked.Tx(s).User(d.UserID)
	class, errGroup := s.Group(d.GroupID)
	switch err := cmp.Or(errUser, errGroup); {
	case errors.Is(err, store.ErrNotFound): // the state machine reports it
		return changed, nil
	case err != nil:
		return nil, err
	case !teacher.Active || teacher.Role != attendance.Teacher:
		return nil, problem.InvalidField("user_id", invalid.Choice, "an active teacher")
	case class.Kind != attendance.Class:
		return nil, problem.InvalidField("group_id", invalid.Choice, "a class")
	case d.NoteID == 0:
		return changed, nil
	}

	leave, err := unchecked.Tx(s).Fact(attendance.NoteFact, d.NoteID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	away := as[attendance.Note](leave.Content).UserID
	if away == d.UserID || !s.Belongs(d.GroupID, store.Responsible, away) {
		return nil, problem.InvalidField("note_id", invalid.Choice, "the leave of another teacher of the class")
	}
	return changed, nil
}
