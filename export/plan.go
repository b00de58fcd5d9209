package export

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
)

// plan collects the changes to the SQL tables that a sequence of events causes, so that a batch needs few statements.
// Planning many events at once has the same result as planning them one by one.
//
// A record is an accepted check-in, and is a row of attendances. Its id is the sequence number (seq) of the event that
// created it.
type plan struct {
	logs     [][]any                      // rows of attendance_logs
	records  [][]any                      // rows of attendances
	recordAt map[uint64]int               // index into records, by record id
	lowered  map[uint64]firstSeen         // changes to records of earlier batches, by record id
	users    map[uint64][]any             // rows of users, by id
	touched  map[uint64]attendance.Millis // new updated_at of users without another change
	groups   map[uint64][]any             // rows of user_groups, by id; nil for a deleted group
	members  map[member]bool              // true if added, false if removed
	erased   []erasure                    // personal data to remove from earlier rows

	withdrawn map[uint64]bool // ids of the records to delete
}

// member is a row of user_group_members.
type member struct {
	group, user uint64
	role        string
}

func (m member) compare(o member) int {
	return cmp.Or(cmp.Compare(m.group, o.group), cmp.Compare(m.user, o.user), cmp.Compare(m.role, o.role))
}

func (m member) row() []any { return []any{int64(m.group), int64(m.user), m.role} }

// firstSeen is a new, earlier value for the first_seen_at of a record. For example, a check-in at 07:02 becomes the
// record. A check-in of 06:58 that was queued arrives later, and is a duplicate, but it lowers first_seen_at to 06:58.
type firstSeen struct {
	at, updated attendance.Millis
	minutes     int64 // from the record's minute to the minute of at
}

// Roles in a group.
const (
	roleMember  = "member"
	roleTeacher = "teacher"
)

func newPlan() *plan {
	return &plan{
		recordAt: make(map[uint64]int), lowered: make(map[uint64]firstSeen), users: make(map[uint64][]any),
		touched: make(map[uint64]attendance.Millis), groups: make(map[uint64][]any), members: make(map[member]bool),
		withdrawn: make(map[uint64]bool),
	}
}

// planOf returns the plan for some events.
func planOf(events []attendance.Event) *plan {
	p := newPlan()
	for _, e := range events {
		p.logs = append(p.logs, logRow(e))
		p.apply(e)
	}
	return p
}

// apply adds the changes of an event, except its row in attendance_logs.
func (p *plan) apply(e attendance.Event) {
	switch d := e.Detail.(type) {
	case attendance.Tap: // any event about a check-in
		if record, ok := e.Record(); ok { // The check-in was accepted.
			p.recordAt[e.Seq] = len(p.records)
			p.records = append(p.records, recordRow(record, d))
		}
		// Winner is the id of the existing record that the event refers to, for example as its duplicate. If this event
		// has set that record's UpdatedAt, it has lowered its first_seen_at. The record's own time is At - Delta.
		if e.Type == attendance.RecordWithdrawn {
			p.withdrawn[d.Winner] = true
		} else if d.Winner != 0 && d.UpdatedAt == e.At {
			p.lowerFirstSeen(d.Winner, newFirstSeen(d.At-d.Delta, d.FirstSeenAt, d.UpdatedAt))
		}
	case attendance.UserChange: // A removed user keeps her row: the events of an undo refer to it before she returns.
		p.users[d.User.ID] = userRow(d.User)
		delete(p.touched, d.User.ID)
		if d.User.Erased {
			p.erased = append(p.erased, erasure{eraseUserSQL, d.User.ID, e.Seq})
		}
	case attendance.EventRange: // The coordinates of these events have expired.
		p.erased = append(p.erased, erasure{eraseLocationsSQL, d.First, d.Last})
	case attendance.SignInsChange: // A user was signed out everywhere. UserID is 0 for all users.
		if d.UserID == 0 {
			return
		}
		if row, ok := p.users[d.UserID]; ok {
			row[usersTable.index("updated_at")] = sqlTime(e.At)
		} else {
			p.touched[d.UserID] = e.At
		}
	case attendance.GroupChange:
		p.group(e.Type, d)
	}
}

// newFirstSeen returns the change that sets first_seen_at to first, for a record whose own time is record. Offsets from
// UTC are whole minutes, so the difference in minutes is the same in local time and in UTC.
func newFirstSeen(record, first, updated attendance.Millis) firstSeen {
	const minute = 60_000
	return firstSeen{at: first, updated: updated, minutes: floorDiv(int64(first), minute) - floorDiv(int64(record), minute)}
}

func floorDiv(a, b int64) int64 {
	q := a / b
	if a%b < 0 {
		q--
	}
	return q
}

// lowerFirstSeen lowers the first_seen_at of a record. It never rises, so the order of calls does
// not matter.
func (p *plan) lowerFirstSeen(record uint64, s firstSeen) {
	if i, ok := p.recordAt[record]; ok {
		s.applyTo(p.records[i])
		return
	}
	if old, ok := p.lowered[record]; !ok || s.at < old.at {
		p.lowered[record] = s
	}
}

// applyTo changes a row of attendances in the same way as lowerFirstSeenSQL.
func (s firstSeen) applyTo(row []any) {
	t := attendancesTable
	first := t.index("first_seen_at")
	// Times are compared as text, which has the same order. An earlier stored time stays.
	if old, ok := row[first].(string); !ok || old <= fmt.Sprint(sqlTime(s.at)) {
		return
	}
	row[first], row[t.index("updated_at")] = sqlTime(s.at), sqlTime(s.updated)
	if minute, ok := row[t.index("local_minute")].(int64); ok {
		row[t.index("first_seen_minute")] = minute + s.minutes
	}
}

const lowerFirstSeenSQL = `UPDATE attendances SET first_seen_at = ?, first_seen_minute = local_minute + ?, updated_at = ? ` +
	`WHERE id = ? AND first_seen_at > ?`

// group adds the change of a group and its members.
func (p *plan) group(typ attendance.EventType, d attendance.GroupChange) {
	if typ == attendance.GroupDeleted {
		p.groups[d.Group.ID] = nil
		maps.DeleteFunc(p.members, func(m member, _ bool) bool { return m.group == d.Group.ID })
		return
	}
	p.groups[d.Group.ID] = groupRow(d.Group)
	for _, change := range []struct {
		ids     []uint64
		role    string
		belongs bool
	}{
		{d.RemovedMembers, roleMember, false}, {d.RemovedTeachers, roleTeacher, false},
		{d.AddedMembers, roleMember, true}, {d.AddedTeachers, roleTeacher, true},
	} {
		for _, user := range change.ids {
			p.members[member{d.Group.ID, user, change.role}] = change.belongs
		}
	}
}

// write executes the plan. It writes tables in the order of foreign keys and rows in the order of
// ids, so that two writers cannot deadlock.
func (w *writer) write(ctx context.Context, tx *sql.Tx, p *plan) error {
	if err := w.insertRows(ctx, tx, logsTable, p.logs, ""); err != nil {
		return err
	}
	if err := w.writeUsersAndGroups(ctx, tx, p); err != nil {
		return err
	}
	if err := w.insertRows(ctx, tx, attendancesTable, p.records, ""); err != nil {
		return err
	}
	if err := erase(ctx, tx, p.erased); err != nil {
		return err
	}
	for _, record := range slices.Sorted(maps.Keys(p.withdrawn)) {
		if _, err := tx.ExecContext(ctx, `DELETE FROM attendances WHERE id = ?`, int64(record)); err != nil {
			return err
		}
	}
	if len(p.lowered) == 0 {
		return nil
	}
	lower, err := tx.PrepareContext(ctx, lowerFirstSeenSQL)
	if err != nil {
		return err
	}
	defer lower.Close()
	for _, record := range slices.Sorted(maps.Keys(p.lowered)) {
		s := p.lowered[record]
		if _, err := lower.ExecContext(ctx, sqlTime(s.at), s.minutes, sqlTime(s.updated), int64(record), sqlTime(s.at)); err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) writeUsersAndGroups(ctx context.Context, tx *sql.Tx, p *plan) error {
	if err := w.upsertRows(ctx, tx, usersTable, sortedRows(p.users)); err != nil {
		return err
	}
	for _, user := range slices.Sorted(maps.Keys(p.touched)) {
		if _, err := tx.ExecContext(ctx, `UPDATE users SET updated_at = ? WHERE id = ?`, sqlTime(p.touched[user]), int64(user)); err != nil {
			return err
		}
	}
	for _, group := range slices.Sorted(maps.Keys(p.groups)) {
		if p.groups[group] != nil {
			continue
		}
		for _, del := range []string{`DELETE FROM user_group_members WHERE group_id = ?`, `DELETE FROM user_groups WHERE id = ?`} {
			if _, err := tx.ExecContext(ctx, del, int64(group)); err != nil {
				return err
			}
		}
	}
	if err := w.upsertRows(ctx, tx, groupsTable, sortedRows(p.groups)); err != nil {
		return err
	}
	var added [][]any
	for _, m := range slices.SortedFunc(maps.Keys(p.members), member.compare) {
		if p.members[m] {
			added = append(added, m.row())
			continue
		}
		const remove = `DELETE FROM user_group_members WHERE group_id = ? AND user_id = ? AND role = ?`
		if _, err := tx.ExecContext(ctx, remove, m.row()...); err != nil {
			return err
		}
	}
	return w.upsertRows(ctx, tx, membersTable, added)
}

// sortedRows returns all rows except nil ones, ordered by id.
func sortedRows(rows map[uint64][]any) (out [][]any) {
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		if rows[id] != nil {
			out = append(out, rows[id])
		}
	}
	return out
}

// logRow returns the row of attendance_logs for an event.
func logRow(e attendance.Event) []any {
	var kind, reason, date, proposed any
	user := eventjson.UserID(e)
	switch d := e.Detail.(type) {
	case attendance.Tap:
		kind, reason = d.Kind.String(), optional(d.Reason.String())
		date, proposed = sqlDate(d.Day), sqlTime(d.ProposedAt)
	case attendance.Refusal:
		reason = optional(d.Reason.String())
	case attendance.UndoStep:
		// An erasure must find the undo's reason. The rows of these two kinds stay as 0.9.0 has exported them.
		if d.Kind != attendance.EntryAct && d.Kind != attendance.CardLinkAct {
			user = d.UserID
		}
	}
	return []any{
		int64(e.Seq), optional(int64(eventjson.AttendanceID(e))), e.Type.String(), optional(int64(user)), kind, reason,
		date, e.Node, e.Principal.String(), optional(e.Key), int64(e.Index), proposed,
		string(eventjson.AppendData(nil, e)), sqlTime(e.At),
	}
}

// recordRow returns the row of a record that checkIn has created.
func recordRow(r attendance.Record, checkIn attendance.Tap) []any {
	var latitude, longitude, accuracy any
	if r.Location.Known {
		latitude, longitude = decimal(int64(r.Location.LatE7), 7), decimal(int64(r.Location.LonE7), 7)
		accuracy = decimal(int64(r.Location.AccuracyCM), 2)
	}
	s := newFirstSeen(r.At, r.FirstSeenAt, r.UpdatedAt)
	return []any{
		int64(r.ID), int64(r.UserID), r.Kind.String(), sqlTime(r.At), sqlTime(r.FirstSeenAt), sqlDate(checkIn.Day), int64(checkIn.Minute),
		int64(checkIn.Minute) + s.minutes, latitude, longitude, accuracy, optional(r.Location.Error.String()), r.Node, sqlBool(r.Offline),
		optionalTime(r.ClaimedAt), sqlBool(r.ClaimTrusted), int64(r.ID), sqlTime(r.CreatedAt), sqlTime(r.UpdatedAt),
	}
}

func userRow(u attendance.User) []any {
	return []any{int64(u.ID), u.Name, u.Email, u.Role.String(), sqlBool(u.Active), sqlTime(u.CreatedAt), sqlTime(u.UpdatedAt)}
}

func groupRow(g attendance.Group) []any {
	return []any{int64(g.ID), g.Name, g.Kind.String(), sqlTime(g.CreatedAt), sqlTime(g.UpdatedAt)}
}

// decimal formats n in units of 10^-places, with all places. Floats could round it.
func decimal(n int64, places int) string {
	sign := ""
	if n < 0 {
		n, sign = -n, "-"
	}
	s := fmt.Sprintf("%0*d", places+1, n)
	return sign + s[:len(s)-places] + "." + s[len(s)-places:]
}
