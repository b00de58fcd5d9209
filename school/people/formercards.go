package people

import (
	"hash/fnv"
	"math"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// maxCardsLag is the number of new events above which [FormerCards] only scans the types of all events again.
const maxCardsLag = 200_000

// FormerCards recognizes a bought card that was replaced or removed, as after it was lost. It learns the cards from the
// events about users, when it is first asked about an unknown card. That call scans all events and blocks the other
// calls, so no check-in may wait for it. The zero value is ready for use, and its methods may be called concurrently.
type FormerCards struct {
	mu      sync.Mutex
	events  store.EventFollower
	holders map[uint64]uint64 // the latest holder of each card, by a hash, so that no erased number stays in memory
}

// Holder returns the user who last had a card that now belongs to nobody. It returns the zero User for any other badge,
// and if that user has left the school, because a leaver's card is free for another person.
func (x *FormerCards) Holder(s *access.Scope, badge attendance.Identifier) (attendance.User, error) {
	if err := s.NeedEveryoneToday(); err != nil {
		return attendance.User{}, err
	}
	tx := unchecked.Tx(s)
	if badge.Kind != attendance.Card {
		return attendance.User{}, nil
	}
	if present, err := tx.HolderID(badge); err != nil || present != 0 {
		return attendance.User{}, err
	}

	id, err := x.latestHolder(tx, badge.Value)
	if err != nil || id == 0 || id >= tx.Meta().NextUser { // The index may be ahead of tx.
		return attendance.User{}, err
	}
	u, err := tx.User(id)
	if err != nil || !u.Active {
		return attendance.User{}, err
	}
	return u, nil
}

func (x *FormerCards) latestHolder(tx *store.ReadTx, card string) (uint64, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.events.Follow(tx, store.Indexer{Rebuild: x.rebuild, Apply: x.apply, MaxLag: maxCardsLag}); err != nil {
		return 0, err
	}
	return x.holders[hashOfCard(card)], nil
}

func (x *FormerCards) rebuild(tx *store.ReadTx) (seq uint64, err error) {
	x.holders = make(map[uint64]uint64)
	tx.Events(0, math.MaxInt, func(_ uint64, stored []byte) bool {
		err = x.applyStored(tx, stored)
		return err == nil
	})
	if err != nil {
		return 0, err
	}

	// The event that assigned a present card may have been deleted with its school year.
	for u, err := range tx.AllUsers() {
		if err != nil {
			return 0, err
		}
		x.add(u)
	}
	return tx.Meta().Seq, nil
}

// applyStored decodes and applies an event, unless its type cannot assign a card.
func (x *FormerCards) applyStored(tx *store.ReadTx, stored []byte) error {
	typ, err := attendance.TypeOfEvent(stored)
	if err != nil || typ != attendance.UserCreated && typ != attendance.UserUpdated {
		return err
	}
	e, err := attendance.DecodeEvent(stored)
	if err != nil {
		return err
	}
	return x.apply(tx, e)
}

func (x *FormerCards) apply(_ *store.ReadTx, e attendance.Event) error {
	if change, ok := e.Detail.(attendance.UserChange); ok {
		x.add(change.User)
	}
	return nil
}

func (x *FormerCards) add(u attendance.User) {
	if u.Card != "" {
		x.holders[hashOfCard(u.Card)] = u.ID
	}
}

func hashOfCard(card string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(attendance.Fold(card)))
	return h.Sum64()
}
