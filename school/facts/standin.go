package facts

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Gap is a range of days on which a class's teacher is away, so that the class needs a stand-in (a substitute teacher).
type Gap struct {
	attendance.Dates
	Class attendance.Group
	// Leave is the teacher's note: the record of leave that is requested or approved. It is zero if the teacher is away
	// without a note.
	Leave attendance.Fact

	Named []access.StandIn // the stand-ins who are already named for at least one of the days
	Open  attendance.Dates // the first consecutive days without a stand-in; zero if all days are covered
}

// ReadGap returns the gap of a class from a day on, but not before today. It lasts as long as the leave that a teacher
// of the class has or requests on that day, or else one day. If several notes apply, ReadGap uses the note with the id
// preferred, if that is among them.
func ReadGap(s *access.Scope, class uint64, day attendance.Day, preferred uint64) (g Gap, err error) {
	if g.Class, err = s.Group(class); err != nil {
		return g, err
	}
	if g.Class.Kind != attendance.Class {
		return g, problem.NotFound("Only a class has stand-ins.")
	}

	// Find the leave, which determines the last day.
	g.First = max(day, s.Today())
	g.Last = g.First
	away := attendance.DaySet{g.First.Only()}
	for _, teacher := range s.PeopleOf(class, store.Responsible) {
		all, err := unchecked.Tx(s).FactsAbout(teacher, g.First.Only())
		if err != nil {
			return g, err
		}
		// The facts are sorted by their last day. So a teacher's longest leave wins, unless the preferred note has been
		// found.
		for _, f := range all {
			n := as[attendance.Note](f.Content)
			if leavesGap(n) && n.Includes(g.First) && (g.Leave.ID != preferred || preferred == 0) {
				g.Leave, g.Last = f, n.Last
				away = n.Runs()
			}
		}
	}

	// Find the stand-ins, and the first days that they leave uncovered.
	if g.Named, err = access.StandInsDuring(unchecked.Tx(s), g.Days()); err != nil {
		return g, err
	}
	g.Named = slices.DeleteFunc(g.Named, func(x access.StandIn) bool { return x.GroupID != class })
	for day := g.First; day <= g.Last; day++ {
		isCovered := !away.Overlaps(day.Only()) ||
			slices.ContainsFunc(g.Named, func(x access.StandIn) bool { return x.AppliesOn(day) })
		if isCovered && g.Open.First != 0 {
			break
		}
		if !isCovered {
			g.Open = attendance.Dates{First: cmp.Or(g.Open.First, day), Last: day}
		}
	}
	return g, nil
}

// leavesGap reports whether a note prevents a teacher from taking a roll call, or will once it is approved. A teacher
// who leaves at 11:00 and returns the next day has already taken it.
func leavesGap(n attendance.Note) bool {
	isLive := n.State == attendance.Requested || n.State == attendance.Approved
	// From is set if the leave begins during the day. It then leaves a gap only if it lasts into another day.
	return isLive && n.Code != attendance.Late && (!n.From.Set || n.First < n.Last)
}

// ClassesToCover returns the classes that a teacher's leave n leaves without their teacher, in ascending order. It
// returns nil if the leave is over, or if the caller may not name stand-ins.
func ClassesToCover(s *access.Scope, n attendance.Note) (classes []uint64, _ error) {
	if !leavesGap(n) || n.Last < s.Today() || !s.MayNameStandIns() {
		return nil, nil
	}
	for _, id := range s.GroupsOf(n.UserID, store.Responsible) {
		g, err := s.Group(id)
		if err != nil {
			return nil, err
		}
		if g.Kind == attendance.Class {
			classes = append(classes, id)
		}
	}
	return classes, nil
}

// ApproveLeave approves a leave request, unless it has changed since the caller read it at seq. It first deletes the
// stand-ins from an earlier approval that was undone. Otherwise they would apply again, in addition to the stand-in
// whom the caller names next.
func ApproveLeave(ctx context.Context, c *access.Caller, key string, id, seq uint64) error {
	var former []uint64
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		former, err = formerStandIns(s, id, seq)
		return err
	}); err != nil {
		return problem.NotDone(key, err)
	}

	for _, duty := range former {
		if err := Delete(ctx, c, fmt.Sprint(key, ".", duty), Ref{attendance.DutyFact, duty}, 0); err != nil {
			return err
		}
	}
	return ChangeNote(ctx, c, key, id, seq, Form{"state": attendance.Approved.String()})
}

// formerStandIns returns the ids of the duties (stored appointments) of the current and future stand-ins for a note. It
// returns nil unless the note is still a request, and its last change has the sequence number seq.
func formerStandIns(s *access.Scope, note, seq uint64) (ids []uint64, _ error) {
	leave, err := Find(s, Ref{attendance.NoteFact, note})
	if err != nil || leave.Seq != seq || as[attendance.Note](leave.Content).State != attendance.Requested {
		return nil, err
	}
	for row := range unchecked.Tx(s).FactRows(attendance.DutyFact, 0) {
		if row.Until <= s.Today() {
			continue
		}
		f, err := unchecked.Tx(s).Fact(attendance.DutyFact, row.ID)
		if err != nil {
			return nil, err
		}
		if as[attendance.Duty](f.Content).NoteID == note {
			ids = append(ids, f.ID)
		}
	}
	return ids, nil
}
