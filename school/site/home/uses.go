package home

import (
	"cmp"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file lists a person's recent sign-ins and downloads through the tunnel, the proxy for requests from the
// internet, so that the person can notice a misuse of the account.

// A person sees at most maxUses sign-ins and maxUses downloads from the last usesSpan, which is as long as a sign-in
// lasts.
const (
	maxUses  = 20
	usesSpan = 30 * attendance.DayMillis
)

// Use is a sign-in or a download through a tunnel.
type Use struct {
	attendance.AuditNote
	At attendance.Millis

	seq uint64 // sequence number of the audit event
}

// Uses is an index of the recent uses of each person. The zero value is ready for use, and its methods may be called
// concurrently.
type Uses struct {
	mu     sync.Mutex
	events store.EventFollower
	byKind map[useKind][]Use // oldest first
}

// useKind is the key of the index. It separates the actions, so that downloads cannot displace a sign-in.
type useKind struct {
	user   uint64
	action string
}

// Own returns the uses of the caller, newest first.
func (x *Uses) Own(s *access.Scope) ([]Use, error) {
	if s.ItemVersion(Item.Name()) == 0 { // Remote access was never configured.
		return nil, nil
	}
	since := s.Now() - usesSpan

	x.mu.Lock()
	defer x.mu.Unlock()
	// rebuild empties the index, and returns the event before the first recent event. Follow applies all later events.
	rebuild := func(tx *store.ReadTx) (uint64, error) {
		x.byKind = make(map[useKind][]Use)
		first, err := tx.FirstSince(since)
		if err != nil {
			return 0, err
		}
		return max(first, 1) - 1, nil
	}
	if err := x.events.Follow(unchecked.Tx(s), store.Indexer{Rebuild: rebuild, Apply: x.apply}); err != nil {
		return nil, err
	}

	user := s.Viewer.ID
	all := slices.Concat(x.byKind[useKind{user, access.SignInAction}], x.byKind[useKind{user, access.DownloadAction}])
	slices.SortFunc(all, func(a, b Use) int { return cmp.Compare(b.seq, a.seq) })
	return slices.DeleteFunc(all, func(u Use) bool { return u.At < since }), nil
}

// apply adds e to the index if it records a use, and keeps only the newest maxUses of its kind.
func (x *Uses) apply(_ *store.ReadTx, e attendance.Event) error {
	if note, ok := access.UseFromHome(e); ok {
		kind := useKind{e.Principal.ID, note.Action}
		all := x.byKind[kind]
		all = append(all, Use{AuditNote: note, At: e.At, seq: e.Seq})
		x.byKind[kind] = all[max(0, len(all)-maxUses):]
	}
	return nil
}
