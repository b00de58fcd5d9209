package register

import (
	"errors"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/store"
)

// List selects attendance records, the accepted check-ins and check-outs, for a page or an exported file. For example,
// it may select the arrivals in January of everyone named Ani.
type List struct {
	store.Query
	Name string // part of a person's name, compared by names.Key; "" for all

	ByWords bool // Name matches as in [names.FindWords]
}

// The bounds that include every record.
var firstDay, lastDay = attendance.UTCDay(0), attendance.UTCDay(attendance.MaxMillis)

// NewList returns a list of all records.
func NewList() List {
	return List{Query: store.Query{From: firstDay, To: lastDay, Limit: store.MaxPage}}
}

// Days returns the days that the list selects.
func (l List) Days() attendance.DayRange { return attendance.Dates{First: l.From, Last: l.To}.Days() }

// ListParams are the parameters that ReadList reads.
var ListParams = []string{"date", "from", "to", "user_id", "type", "node_id", "q", "limit", "cursor"}

// ReadList reads the filters of a list.
func ReadList(q *input.Query) List {
	l := NewList()
	l.UserID, l.Node, l.Limit, l.Name = q.ID("user_id"), q.Text("node_id"), q.Limit(), strings.TrimSpace(q.Text("q"))
	dates := q.Dates(attendance.Dates{First: l.From, Last: l.To})
	l.From, l.To = dates.First, dates.Last
	if s := q.Text("type"); s != "" {
		kind, ok := attendance.ParseKind(s)
		if !ok {
			q.Wrong("type", invalid.Choice, "in, out")
		}
		l.Kind = kind
	}
	var err error
	if l.Before, err = store.ParseCursor(q.Text("cursor")); err != nil {
		q.Wrong("cursor", invalid.Cursor)
	}
	return l
}

// Filename returns a name for a file with the list.
func (l List) Filename(form sheet.Form) string {
	name := "attendances"
	if l.From != firstDay {
		name += "-" + l.From.String()
	}
	if l.To != lastDay && l.To != l.From {
		name += "-to-" + l.To.String()
	}
	return name + "." + form.Extension()
}

// Page returns one page of the records that the caller may see, and where the next page starts. Only the last page has
// fewer than l.Limit records.
func (l List) Page(s *access.Scope) (page []attendance.Record, next store.Cursor, err error) {
	taught, err := s.OwnGroupsDuring(attendance.Always())
	if err != nil {
		return nil, store.Cursor{}, err
	}
	// A caller who may see no other person, such as a pupil, gets only their own records.
	seesOnlyOwn := s.Reach() == access.Own || (!s.Everyone() && len(taught) == 0)
	if l.UserID == 0 && seesOnlyOwn {
		l.UserID = s.Viewer.ID
	}
	// A caller who cannot see the selected user today needs the permission for at least one of the selected days.
	if l.UserID != 0 && !s.Sees(l.UserID) {
		if err := s.NeedSome(l.UserID, attendance.DayRange{Since: l.From, Until: l.To + 1}); err != nil {
			return nil, store.Cursor{}, err
		}
	}
	// The store's page needs no filtering if no name is selected and the caller may see all of its records.
	if l.Name == "" && (s.Everyone() || (l.UserID != 0 && l.UserID == s.Viewer.ID)) {
		return unchecked.Tx(s).Attendances(l.Query)
	}

	// Otherwise read full pages from the store, and filter them until this page is full.
	if l.Among, err = l.candidates(s, taught); err != nil {
		return nil, store.Cursor{}, err
	}
	limit, keeps := l.Limit, make(map[uint64]attendance.DaySet)
	l.Limit = store.MaxPage
	for {
		rows, after, err := unchecked.Tx(s).Attendances(l.Query)
		if err != nil {
			return nil, store.Cursor{}, err
		}
		for i, r := range rows {
			keep, known := keeps[r.UserID]
			if !known {
				if keep, err = l.keeps(s, r.UserID); err != nil {
					return nil, store.Cursor{}, err
				}
				keeps[r.UserID] = keep
			}
			if !keep.Overlaps(dayOf(s, r)) {
				continue
			}
			page = append(page, r)
			if len(page) < limit {
				continue
			}
			// The page is full. The store's cursor is valid only if r is also the last record of the store's page.
			if i == len(rows)-1 {
				return page, after, nil
			}
			cursor, err := l.cursorAt(unchecked.Tx(s), r)
			return page, cursor, err
		}
		if after.IsZero() {
			return page, after, nil
		}
		l.Before = after
	}
}

// candidates returns the people whose records the list may contain, ascending, or nil if that could be anyone. taught
// contains the groups that have ever been the caller's own.
func (l List) candidates(s *access.Scope, taught []uint64) ([]uint64, error) {
	visible, err := peopleOf(s, taught)
	if err != nil || l.Name == "" || l.UserID != 0 {
		return visible, err
	}

	named, hasName := []uint64{}, l.nameFilter()
	for u, err := range unchecked.Tx(s).AllUsers() {
		if err != nil {
			return nil, err
		}
		if _, isVisible := slices.BinarySearch(visible, u.ID); (isVisible || visible == nil) && hasName(u) {
			named = append(named, u.ID)
		}
	}
	return named, nil
}

// nameFilter returns a function that reports whether a user matches Name.
func (l List) nameFilter() func(attendance.User) bool {
	find, key := names.Find, names.Key(l.Name)
	if l.ByWords {
		find = names.FindWords
	}
	return func(u attendance.User) bool { return find(key, names.Key(u.Name)) != names.None }
}

// peopleOf returns the caller and everyone who has ever been a member of the given groups. It returns nil, meaning no
// restriction, if the caller may also see other people.
func peopleOf(s *access.Scope, groups []uint64) ([]uint64, error) {
	people, ok := s.OwnPeople()
	if !ok {
		return nil, nil
	}
	for _, group := range groups {
		members, err := unchecked.Tx(s).MembersDuring(group, attendance.Always())
		if err != nil {
			return nil, err
		}
		people = attendance.Union(people, members)
	}
	return people, nil
}

// keeps returns the days on which the list contains records of a person: the days on which the caller may see the
// person, or no days if the name does not match.
func (l List) keeps(s *access.Scope, user uint64) (attendance.DaySet, error) {
	days, err := s.DaysOf(user)
	if err != nil || len(days) == 0 || l.Name == "" {
		return days, err
	}
	u, err := unchecked.Tx(s).User(user)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil || !l.nameFilter()(u) {
		return nil, err
	}
	return days, nil
}

// dayOf returns the local day of a record.
func dayOf(s *access.Scope, r attendance.Record) attendance.DayRange {
	day, _ := s.Params().Zone.Day(r.At)
	return day.Only()
}

// cursorAt returns the cursor for the position of r in the list. It is needed because the store returns a cursor only
// for the last record of a page.
func (l List) cursorAt(tx *store.ReadTx, r attendance.Record) (store.Cursor, error) {
	if l.UserID != 0 {
		// The store lists one user's records by UTC day, and everyone's records by the day in the check-in's event.
		return store.Cursor{Day: attendance.UTCDay(r.At), At: r.At, Seq: r.ID}, nil
	}
	e, err := tx.Event(r.ID)
	if err != nil {
		return store.Cursor{}, err
	}
	tap, _ := e.Detail.(attendance.Tap)
	return store.Cursor{Day: tap.Day, At: r.At, Seq: r.ID}, nil
}

// Find returns a record that the caller may see.
func Find(s *access.Scope, id uint64) (attendance.Record, error) {
	record, err := unchecked.Tx(s).Record(id)
	if err != nil {
		return attendance.Record{}, err
	}
	return record, s.NeedSome(record.UserID, dayOf(s, record))
}

// Trail returns the history of a record: the event that created it and the later events about it, oldest first. It
// returns up to limit events whose sequence numbers are above after. next is the value of after for the next page, or 0
// on the last page.
func Trail(s *access.Scope, id, after uint64, limit int) (events []attendance.Event, next uint64, err error) {
	if _, err := Find(s, id); err != nil {
		return nil, 0, err
	}
	var seqs []uint64
	// A record's id is the sequence number of the event that created it.
	if after < id {
		seqs = append(seqs, id)
	}
	seqs = slices.Concat(seqs, unchecked.Tx(s).Trail(id, after, limit))
	seqs = seqs[:min(len(seqs), limit)]
	for _, seq := range seqs {
		e, err := unchecked.Tx(s).Event(seq)
		if err != nil {
			return nil, 0, err
		}
		events = append(events, e)
	}
	if len(seqs) == limit && len(unchecked.Tx(s).Trail(id, seqs[limit-1], 1)) > 0 {
		next = seqs[limit-1]
	}
	return events, next, nil
}
