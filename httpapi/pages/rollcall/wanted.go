package rollcall

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file reads the dashboard's rows for the classes whose roll call is due ("wanted") in a session, which is a part
// of the school day such as the morning. A row names the teachers who should take the roll call. If they are on leave,
// the principal can name a stand-in: a substitute teacher.

// maxWantedRows is the number of rows that the dashboard normally shows. Further rows are folded: hidden until the user
// expands them. A class whose teacher is on leave is never folded.
const maxWantedRows = 3

// ReadWantedRolls returns the classes whose roll call is due, first those whose teacher is on leave. In a school with a
// gate, all other classes are folded if there are more than two.
func ReadWantedRolls(tx *access.Scope, classes []register.Roll) (UntakenClasses, error) {
	var onLeave, others []UntakenClass
	standIns := make(map[attendance.Day][]access.StandIn)
	for _, class := range classes {
		session := class.WantedSession()
		if session.Number == 0 { // No roll call is due.
			continue
		}
		if _, isRead := standIns[session.Day]; !isRead {
			all, err := access.StandInsOn(tx, session.Day)
			if err != nil {
				return UntakenClasses{}, err
			}
			standIns[session.Day] = all
		}

		row, err := uiWantedRoll(tx, class.Group, session, standIns[session.Day])
		if err != nil {
			return UntakenClasses{}, err
		}
		if row.HasLeave() {
			onLeave = append(onLeave, row)
		} else {
			others = append(others, row)
		}
	}

	// Decide how many of the other classes are shown unfolded.
	shown := len(others)
	if !schoolday.HasNoGate(classes) && shown > 2 {
		shown = 0
	} else if room := max(maxWantedRows-len(onLeave), 0); shown > room+1 { // A fold for one row saves no space.
		shown = room
	}
	return UntakenClasses{Rows: slices.Concat(onLeave, others[:shown]), Folded: others[shown:]}, nil
}

// uiWantedRoll returns the row of a class: who should take its roll call, and what the caller can do about it.
func uiWantedRoll(
	tx *access.Scope, class attendance.Group, session attendance.DatedSession, standIns []access.StandIn,
) (UntakenClass, error) {
	row := UntakenClass{ID: class.ID, Link: ui.Link{Name: class.Name, Href: paths.Class(class.ID)}}
	expected, err := readInCharge(tx, session, &row)
	if err != nil {
		return row, err
	}
	for _, x := range standIns {
		if x.GroupID != class.ID {
			continue
		}
		leave, err := readLeaveNow(tx, x.Teacher.ID, x.Teacher.Name, session)
		if err != nil {
			return row, err
		}
		if leave.Name != "" {
			row.StandInLeave = leave
			continue
		}
		row.StandIns = append(row.StandIns, x.Teacher.Name)
		expected = append(expected, x.Teacher.ID)
	}

	row.MayTake, err = tx.MayTakeRoll(class.ID, session.Day)
	if err != nil {
		return row, err
	}
	if row.MayTake {
		row.Href = page.Returning(schoolday.RollCallPath(class.ID, session.Day, session.Number), page.DashboardTab.Href)
	}
	if class.Kind == attendance.Class && tx.MayNameStandIns() {
		row.StandInHref = page.Returning(StandInPathOf(class.ID, session.Day), page.DashboardTab.Href)
	}
	// The caller may send a reminder if some teacher is expected, unless she is expected herself.
	row.MayRemind = len(expected) > 0 && !slices.Contains(expected, tx.Viewer.ID)
	return row, nil
}

// readInCharge adds the teachers of a class to its row, and returns the ids of the teachers who are not on leave. The
// row shows a leave only if all of the teachers are on leave.
func readInCharge(tx *access.Scope, s attendance.DatedSession, row *UntakenClass) (expected []uint64, _ error) {
	for _, id := range tx.PeopleOf(row.ID, store.Responsible) {
		teacher, err := tx.Profile(id)
		if err != nil {
			return nil, err
		}
		if !teacher.Active {
			continue
		}
		leave, err := readLeaveNow(tx, teacher.ID, teacher.Name, s)
		if err != nil {
			return nil, err
		}

		if leave.Name != "" {
			row.Leave = leave
			continue
		}
		row.Teachers = append(row.Teachers, teacher.Name)
		expected = append(expected, id)
	}

	if len(expected) > 0 {
		row.Leave = TeacherLeave{}
	}
	return expected, nil
}

// readLeaveNow returns the requested or approved leave that currently keeps a teacher from a session, if the caller may
// see it. For example, at 07:12 it ignores leave that begins at 10:00. Before the session begins, it uses the session's
// start as the current time.
func readLeaveNow(tx *access.Scope, teacher uint64, name string, s attendance.DatedSession) (TeacherLeave, error) {
	// A night session spans two dates, so read the adjacent days too.
	notes, err := facts.NotesBySeq(tx, teacher, s.Day.Only().Widen(1))
	if err != nil {
		return TeacherLeave{}, err
	}

	zone := tx.Params().Zone
	now := max(tx.Now(), zone.At(s.Day, s.Start))
	for _, f := range slices.Backward(notes) {
		n, _ := f.Content.(attendance.Note)
		isLeave := n.Code != attendance.Late // A note about arriving late is not leave.
		if !isLeave || (n.State != attendance.Requested && n.State != attendance.Approved) {
			continue
		}

		// Leave may cover only some hours of the session. A bound that is not set is the session's start or end.
		part, covers := n.In(s)
		hasBegun := !part.From.Set || zone.At(s.Day, part.From.At) <= now
		hasEnded := part.Until.Set && zone.At(s.Day, part.Until.At) <= now
		if covers && hasBegun && !hasEnded {
			isRequest := n.State == attendance.Requested
			return TeacherLeave{Name: name, IsSick: n.Code == attendance.Sick, IsRequest: isRequest}, nil
		}
	}
	return TeacherLeave{}, nil
}
