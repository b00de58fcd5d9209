package frontdesk

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file sorts people into the lists of the front desk, the teacher on duty who follows up on absences: late,
// absent, on leave, and so on. A note is a stored leave or a request for leave. A batch is a set of notes that were
// entered together, as for a class trip, and is shown as one row.

// maxDeskRows limits each list on the front desk's page. The desk's report has no limit.
const maxDeskRows = 30

func maxRowsOf(d *DeskBoard) int {
	if d.IsWhole {
		return math.MaxInt
	}
	return maxDeskRows
}

// Listed is a member with the name of their first group.
type Listed struct {
	*register.Member
	Group   string
	changed attendance.Millis // when the member arrived or a note last changed; set by FirstRows
}

// deskList contains the members in one of the front desk's lists.
type deskList struct {
	members []Listed
	batches []leave.BatchRow
	count   int // includes the people without a row, such as those of a batch
}

func (l *deskList) add(m Listed) {
	l.members = append(l.members, m)
	l.count++
}

// deskLists are the lists of the front desk. A person may be in several, but in each only once.
type deskLists struct {
	late, absent deskList
	actions      deskList // people for whom the desk may have to act
	notYet       deskList // missing pupils who do not count as absent yet
	leave        deskList // people who are excused for the session
	notes        deskList // people with leave for some hours, or with a refused request
	early        deskList // people who are out, and have left before the end of school
	teachers     deskList // staff who have not arrived
	others       deskList // people outside the classes who are late or have leave
}

// sortIntoLists distributes the members of some groups among the lists. The parameter counted is the number of leading
// members that the school's totals include, so the lists of late, absent and excused members agree with those totals.
func (b Rows) sortIntoLists(rolls []register.Roll, counted int) (l deskLists) {
	seen := 0
	var noted []Listed
	for m, group := range schoolday.Everyone(rolls) {
		person := Listed{Member: m, Group: group.Name}
		// The desk acts on a leave request, on skipping class, on being sent home ill, and on a return from a permit.
		if schoolday.HasRequest(*m) || m.Skipping() || m.SentHomeAt != 0 || b.Where(*m).IsAwaited() {
			l.actions.add(person)
		}
		if isMissingTeacher(*m) {
			l.teachers.add(person)
		}
		seen++
		if seen <= counted {
			l.sortCounted(b.Tx, person)
		} else if !isMissingTeacher(*m) && (m.IsLate() || hasDecidedLeave(*m)) {
			l.others.add(person)
		}
		if seen <= counted && b.isOutEarly(*m) {
			l.early.add(person)
		}
		if seen <= counted && !m.Excused() && hasDecidedLeave(*m) {
			noted = append(noted, person)
		}
	}

	// These come last, because sortNoted needs the complete list of batches on leave.
	for _, person := range noted {
		l.sortNoted(b.Tx, person)
	}
	return l
}

// sortCounted adds a member whom the school's totals include to the lists that match the member's attendance.
func (l *deskLists) sortCounted(tx *access.Scope, person Listed) {
	m := *person.Member
	switch part, isPupil := schoolday.PartOf(m), m.Role == attendance.Student; {
	case m.IsLate():
		l.late.add(person)
	case isPupil && part == ui.Absent:
		l.absent.add(person)
	case isPupil && part == ui.NotYet:
		l.notYet.add(person)
	}
	if m.Excused() {
		l.leave.addWithNotes(tx, person, m.Notes)
	}
}

// sortNoted lists a member who has a decided leave note, but is not excused by it. A batch gets only one row. If the
// batch is already in the leave list, that row also counts this member.
func (l *deskLists) sortNoted(tx *access.Scope, person Listed) {
	var amongLeave, rest []attendance.Fact
	for _, f := range person.Notes {
		n, _ := f.Content.(attendance.Note)
		if slices.ContainsFunc(l.leave.batches, func(row leave.BatchRow) bool { return row.Batch == n.Batch }) {
			amongLeave = append(amongLeave, f)
			continue
		}
		rest = append(rest, f)
	}

	l.leave.batches = leave.WithBatches(tx, l.leave.batches, amongLeave, person.Session.Day)
	// Skip a member whose leave is fully described by the batches in the leave list.
	if !leave.IsOnlyInBatch(*person.Member) || len(leave.WithBatches(tx, nil, rest, person.Session.Day)) > 0 {
		l.notes.addWithNotes(tx, person, rest)
	}
}

// addWithNotes counts a member in the rows of the batches to which the notes belong. The member also gets a separate
// row, unless the batches describe all of the member's leave.
func (l *deskList) addWithNotes(tx *access.Scope, person Listed, notes []attendance.Fact) {
	l.batches = leave.WithBatches(tx, l.batches, notes, person.Session.Day)
	if leave.IsOnlyInBatch(*person.Member) {
		l.count++
		return
	}
	l.add(person)
}

// hasDecidedLeave reports whether a member has approved or refused leave. Refused leave is listed so that the refusal
// can be undone.
func hasDecidedLeave(m register.Member) bool {
	return m.Excused() || m.HasLeave(attendance.Approved, attendance.Refused)
}

// isMissingTeacher reports whether a member of staff has not arrived, although their session is open for arrivals.
func isMissingTeacher(m register.Member) bool {
	return m.Role != attendance.Student && !m.Arrived() && m.Session.Number != 0 && schoolday.PartOf(m) != ui.Later
}

// readLists reads the rows of all lists.
func (b Rows) readLists(l deskLists, d *DeskBoard) error {
	if err := b.readLate(l.late, d); err != nil {
		return err
	}
	if err := b.readActions(l.actions, d); err != nil {
		return err
	}

	// Until a session has started, most pupils have yet to come, so the page shows only how many.
	if !d.IsWhole && !slices.ContainsFunc(l.notYet.members, func(m Listed) bool { return b.IsOverdue(*m.Member) }) {
		l.notYet.members = nil
	}
	for _, list := range []struct {
		deskList
		to *DeskList
	}{
		{l.absent, &d.AbsentList}, {l.notYet, &d.NotYetList}, {l.leave, &d.LeaveList}, {l.notes, &d.NotesList},
		{l.early, &d.EarlyList}, {l.teachers, &d.TeacherList}, {l.others, &d.OtherList},
	} {
		rows, err := b.FirstRows(list.members, maxRowsOf(d))
		if err != nil {
			return err
		}
		*list.to = DeskList{Count: list.count, Rows: rows, Batches: list.batches}
	}
	return nil
}

// readLate reads the rows of the late arrivals, the latest first. Their only button prints the late slip.
func (b Rows) readLate(l deskList, d *DeskBoard) error {
	slices.SortStableFunc(l.members, func(a, b Listed) int { return cmp.Compare(b.ArrivedAt, a.ArrivedAt) })
	d.LateList.Count = l.count
	for _, m := range l.members[:min(l.count, maxRowsOf(d))] {
		p, err := b.DeskRow(*m.Member, m.Group)
		if err != nil {
			return err
		}
		p = p.WithoutButtons(false)
		p.MayPrintSlip, p.Exit = true, Exit{} // The row shows the lateness, even if the pupil is out now.
		d.LateList.Rows = append(d.LateList.Rows, p)
	}
	return nil
}

// readActions reads the people for whom the front desk must act. A pupil who was sent home is listed for that reason
// only if the message to the guardians has failed.
func (b Rows) readActions(l deskList, d *DeskBoard) error {
	var open []Listed
	for _, m := range l.members {
		isOpen := schoolday.HasRequest(*m.Member) || m.Skipping() || b.Where(*m.Member).IsAwaited()
		if !isOpen {
			var err error
			if isOpen, err = notices.HasFailedSentHome(b.Tx, m.ID, m.Session.Day); err != nil {
				return err
			}
		}
		if isOpen {
			open = append(open, m)
		}
	}

	rows, err := b.FirstRows(open, maxRowsOf(d))
	if err != nil {
		return err
	}
	for i, m := range open {
		d.Actions = append(d.Actions, DeskAction{User: m.ID})
		if i < len(rows) {
			d.Actions[i].Pupil = &rows[i]
		}
	}
	return nil
}

// FirstRows sorts some members, and returns the rows of at most n. Requests are first, then people who are out with a
// permit, and then the latest changes.
func (b Rows) FirstRows(members []Listed, n int) (first []Pupil, err error) {
	for i, m := range members {
		if members[i].changed, err = b.lastChange(*m.Member); err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(members, func(x, y Listed) int {
		requests := schoolday.OneIf(schoolday.HasRequest(*y.Member)) - schoolday.OneIf(schoolday.HasRequest(*x.Member))
		awaited := schoolday.OneIf(b.Where(*y.Member).IsAwaited()) - schoolday.OneIf(b.Where(*x.Member).IsAwaited())
		return cmp.Or(requests, awaited, cmp.Compare(y.changed, x.changed))
	})

	for _, m := range members[:min(len(members), n)] {
		p, err := b.DeskRow(*m.Member, m.Group)
		if err != nil {
			return nil, err
		}
		first = append(first, p)
	}
	return first, nil
}

// lastChange returns when a member arrived or one of their notes changed, whichever is later.
func (b Rows) lastChange(m register.Member) (attendance.Millis, error) {
	last := m.ArrivedAt
	for _, note := range m.Notes {
		change, err := b.Tx.Event(note.Seq)
		if err != nil && !errors.Is(err, store.ErrNotFound) { // the event may be pruned
			return 0, err
		}
		last = max(last, change.At)
	}
	return last, nil
}

// DeskRow returns a row with the notes of the day.
func (b Rows) DeskRow(m register.Member, group string) (Pupil, error) {
	p, err := b.Pupil(m, m.Notes)
	if err != nil {
		return p, err
	}
	p.Class, p.IsTruant = group, m.Skipping()
	p.MayPrintSlip = m.IsLate() && !p.IsTruant
	// A pupil who skips class also gets a contact button, but without a prepared question.
	if !p.IsTruant || b.needsContact(m) {
		p.Contact, err = b.Contact(m, group)
	} else if m.Role == attendance.Student {
		p.Contact, err = b.anyContact(m, "")
	}
	if p.IsTruant {
		p.Flags = slices.DeleteFunc(p.Flags, func(flag string) bool { return flag == "not_in_class" })
	}
	return p, err
}

// addToDesk notes in the lists whether the parents were told, and adds an action for each pupil whose parents were not.
// A pupil gets only one action, even with open messages from several days.
func (t *ContactStatuses) addToDesk(l deskLists, d *DeskBoard) {
	t.Annotate(d.Found, d.AbsentList.Rows)
	// Count the absent pupils whose parents were told. A message that the gateway has only accepted counts separately.
	absent := make(map[uint64]attendance.DatedSession, l.absent.count)
	for _, m := range l.absent.members {
		absent[m.ID] = m.Session
	}
	for _, status := range t.all {
		if status.ToldAt != 0 && !status.Status.IsOpen() && absent[status.UserID].Is(status.Day, status.Session) {
			d.AbsentTold += schoolday.OneIf(!status.IsOnlyAccepted)
			d.AbsentAccepted += schoolday.OneIf(status.IsOnlyAccepted)
		}
	}

	// places maps a user to the index in d.Actions, so that an open message joins the user's existing action.
	places := make(map[uint64]int, len(d.Actions))
	for i, action := range d.Actions {
		places[action.User] = i
	}
	for _, row := range t.Untold(math.MaxInt, paths.Desk).Rows {
		i, ok := places[row.User]
		if !ok {
			i = len(d.Actions)
			places[row.User] = i
			contact := cmp.Or(contactIn(d.AbsentList.Rows, row.User), row.Contact)
			d.Actions = append(d.Actions, DeskAction{User: row.User, Contact: contact})
		}
		if d.Actions[i].Untold == nil {
			d.Actions[i].Untold = &row
		}
	}
	d.AllActions = len(d.Actions)
	d.Actions = d.Actions[:min(d.AllActions, maxRowsOf(d))]
}

// contactIn returns the contact button of a user's row, or nil.
func contactIn(rows []Pupil, user uint64) *ui.ContactButton {
	if i := slices.IndexFunc(rows, func(p Pupil) bool { return p.User == user }); i >= 0 {
		return rows[i].Contact
	}
	return nil
}
