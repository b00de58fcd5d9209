package acts

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/store"
)

// This file searches the activity log, and returns it page by page. An act is the work of one request or job, such as
// an import, and consists of one or more events. An event's seq is its sequence number.

// maxSearched bounds the events in which one page looks for acts: some weeks of a school with a thousand pupils.
const maxSearched = 50_000

// Query selects acts.
type Query struct {
	Before uint64 // only acts whose newest event has a lower seq; 0 for all
	At     uint64 // seq of an event whose act is listed first, and expanded; 0 for none
	Since  attendance.Millis
	Kind   Kind
	Limit  int

	// One event of the act must match all of these that are set.
	Who  string // name of the actor or of a person concerned; or that person's number, email or #id
	Type attendance.EventType
	Node string
}

// Page is one page of acts, newest first.
type Page struct {
	Rows []Row
	Next uint64 // Query.Before of the next page; 0 at the end

	// StoppedAt is the time of the last act that was examined, if the search reached maxSearched before the page was
	// full. Otherwise it is 0.
	StoppedAt attendance.Millis
}

// Read returns a page of acts in a language. The caller must be an administrator.
func Read(s *access.Scope, q Query, lang Language) (Page, error) {
	found, page, err := q.find(s, maxSearched)
	if err != nil {
		return Page{}, err
	}
	w := &writer{tx: s, lang: lang}
	if w.earlier, err = earlierVersions(unchecked.Tx(s), found); err != nil {
		return Page{}, err
	}

	for _, a := range found {
		page.Rows = append(page.Rows, w.row(a, q.At))
	}
	return page, w.err
}

// find returns the acts of a page, and the page without its rows. It searches a limited number of events.
func (q Query) find(s *access.Scope, limit uint64) (found []*act, page Page, _ error) {
	first, last, err := q.bounds(unchecked.Tx(s))
	if err != nil {
		return nil, page, err
	}
	named, err := findNamed(s, q.Who)
	if err != nil {
		return nil, page, err
	}
	matches := func(e attendance.Event) bool {
		return (q.Type == 0 || e.Type == q.Type) && (q.Node == "" || e.Node == q.Node) &&
			(q.Who == "" || named.isIn(e))
	}

	for a, err := range actsUpTo(unchecked.Tx(s), last) {
		if err != nil {
			return nil, page, err
		}
		newest := a.newest()
		if newest.Seq < first {
			break
		}

		// The page ends at the first match that no longer fits, or when the search has covered limit events.
		isWanted := q.Kind.includes(a) && a.has(matches)
		isFull := len(found) == q.Limit
		if isWanted && isFull || last-newest.Seq >= limit {
			page.Next = newest.Seq + 1
			if !isFull {
				page.StoppedAt = newest.At
			}
			break
		}
		if isWanted {
			found = append(found, a)
		}
	}
	return found, page, nil
}

// bounds returns the lowest and the highest seq that the newest event of a selected act may have.
func (q Query) bounds(tx *store.ReadTx) (first, last uint64, err error) {
	last = tx.Meta().Seq
	switch {
	case q.At != 0:
		if last, err = endOf(tx, min(q.At, last)); err != nil {
			return 0, 0, err
		}
	case q.Before != 0:
		last = min(last, q.Before-1)
	}

	if q.Since != 0 {
		first, err = tx.FirstSince(q.Since)
	}
	return first, last, err
}

// named contains the users and tokens that match a search.
type named struct {
	users, tokens map[uint64]bool
	isSystem      bool // the text is the name under which the nodes' own work is listed
}

// findNamed returns the users and tokens that a text matches, by the words of their name or by an identifier.
func findNamed(s *access.Scope, text string) (named, error) {
	key := names.Key(text)
	n := named{users: make(map[uint64]bool), tokens: make(map[uint64]bool), isSystem: key == systemName}
	if text == "" {
		return n, nil
	}
	// A text such as #12 is an id, and never matches a name.
	fits := func(name string) bool { return text[0] != '#' && names.FindWords(key, names.Key(name)) != names.None }

	matches, err := people.Match(s, text)
	if err != nil {
		return n, err
	}
	for _, u := range matches[0].Users {
		n.users[u.ID] = true
	}
	for u, err := range unchecked.Tx(s).UsersWithRemoved() {
		if err != nil {
			return n, err
		}
		if fits(u.Name) {
			n.users[u.ID] = true
		}
	}

	for id := uint64(1); id < s.Meta().NextToken; id++ { // Tokens are never deleted.
		t, err := unchecked.Tx(s).Token(id)
		if err != nil {
			return n, err
		}
		n.tokens[id] = fits(t.Name)
	}
	return n, nil
}

// isIn reports whether one of the matching users or tokens is the actor of an event, or whether the event is about one
// of the users.
func (n named) isIn(e attendance.Event) bool {
	var isActor bool
	switch p := actorOf(e); p.Kind {
	case attendance.UserPrincipal, attendance.GuardianPrincipal:
		isActor = n.users[p.ID] || n.tokens[e.Via.ID]
	case attendance.DevicePrincipal:
		isActor = n.tokens[p.ID]
	case attendance.SystemPrincipal:
		isActor = n.isSystem
	}
	return isActor || slices.ContainsFunc(concerned(e), func(id uint64) bool { return n.users[id] })
}

// maxLookBack bounds how many events earlierVersions reads before the oldest change, to find the previous version.
const maxLookBack = 30_000

// entity identifies a user, a group, a fact or the parameters.
type entity struct {
	// The event type that creates the entity serves as its type. kind is set only for a fact, a stored record such as a
	// note or a schedule.
	created attendance.EventType
	kind    attendance.FactKind
	id      uint64
}

// entityOf returns the entity whose complete new version an event contains, or zero.
func entityOf(e attendance.Event) entity {
	switch d := e.Detail.(type) {
	case attendance.UserChange:
		return entity{created: attendance.UserCreated, id: d.User.ID}
	case attendance.GroupChange:
		return entity{created: attendance.GroupCreated, id: d.Group.ID}
	case attendance.ParamsChange:
		return entity{created: attendance.ParamsSet}
	case attendance.Fact:
		return entity{attendance.FactCreated, d.Kind(), d.ID}
	}
	return entity{}
}

// showsEarlier reports whether the row of an event compares it with the earlier version.
func showsEarlier(e attendance.Event) bool {
	switch contentOf(e).(type) {
	case attendance.Note, attendance.Correction, attendance.Schedule:
		return e.Type == attendance.FactUpdated
	}
	return e.Type == attendance.UserUpdated || e.Type == attendance.GroupUpdated || e.Type == attendance.ParamsSet
}

// earlierVersions returns the previous version of each entity that the acts have changed, by the seq of the change.
// Events store only new values, so it scans backwards for the previous event about the same entity. A version that is
// too far back is missing from the result.
func earlierVersions(tx *store.ReadTx, all []*act) (map[uint64]attendance.Detail, error) {
	var changes []uint64
	for _, a := range all {
		if c := a.lead(); showsEarlier(c.Event) {
			changes = append(changes, c.Seq)
		}
	}
	slices.Sort(changes)

	// Walk backwards through the events. sought maps each entity whose previous version is still missing to the seq of
	// its change. While nothing is sought, jump to the next older change. floor is the lowest seq to read.
	earlier, sought := make(map[uint64]attendance.Detail), make(map[entity]uint64)
	var seq, floor uint64
	for len(changes) > 0 || len(sought) > 0 && seq >= floor {
		if len(sought) == 0 {
			seq = changes[len(changes)-1]
		}
		e, err := tx.Event(seq)
		if err != nil {
			return nil, err
		}

		t := entityOf(e)
		if change, isSought := sought[t]; isSought {
			earlier[change] = e.Detail
			delete(sought, t)
		}
		if n := len(changes) - 1; n >= 0 && changes[n] == seq {
			sought[t], changes = seq, changes[:n]
			floor = max(seq-min(seq, maxLookBack), tx.Meta().FirstSeq, 1)
		}
		seq--
	}
	return earlier, nil
}
