package facts

import (
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

const (
	// undoTime is how long a decided request stays listed, so that its decision can be taken back.
	undoTime attendance.Millis = 10 * 60_000
	// maxLag is the number of new events above which Requests rebuilds its index instead of applying the events.
	maxLag = 100_000
)

// Requests lists the leave requests that a teacher, the principal or an administrator has to decide. A request is
// stored as a note: a record that excuses a person on some days, such as for sickness. Requests keeps an index of the
// notes that may be listed, so that a list need not read the notes of all years.
//
// The zero value is ready for use, and its methods may be called concurrently.
type Requests struct {
	mu       sync.Mutex
	events   store.EventFollower
	notes    map[uint64]uint64 // sequence number of each note's last change, by the note's id
	listedAt attendance.Millis // time of the last List
	// recorded contains, by user, the ids of old requests that staff have answered by hand. They return to notes when
	// one of that user's notes or corrections changes.
	recorded map[uint64][]uint64
}

// Request is a note that awaits a decision, has just been decided, or was lately withdrawn after its approval.
type Request struct {
	attendance.Fact
	Note attendance.Note
	User attendance.User
}

// List returns the requests that concern the caller: first those that wait, and then the others, each sorted by id; see
// isListedFor. s is a read transaction with the caller's permissions. If s reads an older state than an earlier call
// did, List may omit a request that has left the index since.
func (x *Requests) List(s *access.Scope) ([]Request, error) {
	if !s.ToOverseeStaff().Everyone() && len(s.OwnGroups()) == 0 && !s.IsStandIn() {
		return nil, nil // The caller neither oversees the staff, nor teaches a group, nor substitutes for a teacher.
	}
	return x.list(s, isListedFor)
}

// WithTeachers returns the open requests of active pupils that List omits because the pupils' teachers decide them,
// sorted by id. It returns nil unless the caller is the principal or an administrator.
func (x *Requests) WithTeachers(s *access.Scope) ([]Request, error) {
	if !s.ToOverseeStaff().Everyone() {
		return nil, nil
	}
	return x.list(s, func(s *access.Scope, r Request) (bool, error) {
		if r.Note.State != attendance.Requested || r.User.Role != attendance.Student || !r.User.Active {
			return false, nil
		}
		isOwn, err := isListedFor(s, r)
		if err != nil || isOwn || !Sees(s, r.Fact) {
			return false, err
		}
		return Waits(s, r.Fact, r.Days())
	})
}

// list returns the requests that selects accepts, in the order of List. It also drops from the index the notes that are
// no longer to be listed.
func (x *Requests) list(s *access.Scope, selects func(*access.Scope, Request) (bool, error)) ([]Request, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.follow(s); err != nil {
		return nil, err
	}
	var waiting, others []Request
	kept := make(map[uint64]uint64) // A new map frees memory, which deleting keys would not.
	for _, id := range slices.Sorted(maps.Keys(x.notes)) {
		f, ok, err := readListed(s, id)
		if err != nil {
			return nil, err
		}
		isRecorded, err := isLongRecorded(s, f)
		if err != nil {
			return nil, err
		}
		if isRecorded && x.notes[id] <= s.Meta().Seq {
			x.recorded[f.Subject()] = append(x.recorded[f.Subject()], id)
			continue
		}
		// Keep a note that has changed after the state that s reads: it may be a request in the newer state.
		if ok || x.notes[id] > s.Meta().Seq {
			kept[id] = x.notes[id]
		}
		if !ok {
			continue
		}
		u, err := unchecked.Tx(s).User(f.Subject())
		if err != nil {
			return nil, err
		}
		if u.Removed {
			continue
		}
		r := Request{f, as[attendance.Note](f.Content), u}
		isListed, err := selects(s, r)
		if err != nil {
			return nil, err
		}
		if isListed && r.Note.State == attendance.Requested {
			waiting = append(waiting, r)
		} else if isListed {
			others = append(others, r)
		}
	}
	x.notes = kept
	return append(waiting, others...), nil
}

// isLongRecorded reports whether f is a request for days before the recent ones that staff have answered by hand.
func isLongRecorded(s *access.Scope, f attendance.Fact) (bool, error) {
	n := as[attendance.Note](f.Content)
	if n.State != attendance.Requested || n.Last >= s.RecentDays().Since {
		return false, nil
	}
	waits, err := Waits(s, f, n.Days())
	return !waits, err
}

// CountOpen returns how many of the requests that List returns await a decision.
func (x *Requests) CountOpen(s *access.Scope) (n int, err error) {
	all, err := x.List(s)
	if err != nil {
		return 0, err
	}
	for _, request := range all {
		if request.Note.State == attendance.Requested {
			n++
		}
	}
	return n, nil
}

// follow brings the index up to the state that s reads. The caller holds x.mu.
func (x *Requests) follow(s *access.Scope) error {
	now := s.Now()
	if now < x.listedAt { // The clock was set back, so a decision that List has dropped may be recent again.
		x.events.Reset()
	}
	x.listedAt = now
	return x.events.Follow(unchecked.Tx(s), store.Indexer{Rebuild: x.rebuild, Apply: x.apply, MaxLag: maxLag})
}

// rebuild adds all notes to the index. List then drops the notes that are not requests.
func (x *Requests) rebuild(tx *store.ReadTx) (uint64, error) {
	seq := tx.Meta().Seq
	x.notes, x.recorded = make(map[uint64]uint64), make(map[uint64][]uint64)
	for row := range tx.FactRowsWithRemoved(attendance.NoteFact, 0) {
		x.notes[row.ID] = seq
	}
	return seq, nil
}

// apply adds the note that an event creates or changes to the index, and the requests that the event may reopen.
func (x *Requests) apply(_ *store.ReadTx, e attendance.Event) error {
	f, ok := e.Detail.(attendance.Fact)
	if !ok || !f.IsAboutCodes() {
		return nil
	}
	if f.Kind() == attendance.NoteFact {
		x.notes[f.ID] = e.Seq
	}
	for _, id := range x.recorded[f.Subject()] {
		x.notes[id] = e.Seq
	}
	delete(x.recorded, f.Subject())
	return nil
}

// readListed returns a note, and reports whether it is an open request, was decided within undoTime, or is a recent
// withdrawal. If ok is false, the note can be dropped from the index until it changes again.
func readListed(s *access.Scope, id uint64) (f attendance.Fact, ok bool, err error) {
	f, err = unchecked.Tx(s).Fact(attendance.NoteFact, id)
	if errors.Is(err, store.ErrNotFound) {
		return f, false, nil
	}
	n := as[attendance.Note](f.Content)
	if n.State == attendance.Withdrawn {
		ok, err = isRecentWithdrawal(s, f)
		return f, ok, err
	}
	// A ruling is a note that has been decided. Any other note is listed only while it is an open request. The same
	// goes for a note that ended before the recent days (today and the week before).
	if err != nil || !attendance.IsRuling(n) || n.Last < s.RecentDays().Since {
		return f, n.State == attendance.Requested, err
	}
	// A note that was created as approved has never been a request, so the last change must be an update.
	change, err := unchecked.Tx(s).Event(f.Seq)
	if errors.Is(err, store.ErrNotFound) { // the event is pruned
		return f, false, nil
	}
	return f, change.Type == attendance.FactUpdated && s.Now()-change.At < undoTime, err
}

// isRecentWithdrawal reports whether a guardian has withdrawn approved leave within the last decisionDays, and its days
// are not over. The teacher had counted on that leave, and now expects the pupil.
func isRecentWithdrawal(s *access.Scope, f attendance.Fact) (bool, error) {
	n := as[attendance.Note](f.Content)
	if !n.ByGuardian || n.Last < s.Today() {
		return false, nil
	}
	ended, err := unchecked.Tx(s).EndedEntries(n.UserID, n.Days())
	if err != nil {
		return false, err
	}

	return slices.ContainsFunc(ended, func(x store.Ended) bool {
		before, _ := x.Entry.Detail.(attendance.Fact)
		was := as[attendance.Note](before.Content)
		day, _ := s.Params().Zone.Day(x.By.At)
		isWithdrawal := x.By.Principal.Kind == attendance.GuardianPrincipal && x.By.Seq >= f.Seq
		return was.State == attendance.Approved && was.Origin(before.ID) == n.Origin(f.ID) && isWithdrawal &&
			s.Today() <= day+decisionDays
	}), nil
}
