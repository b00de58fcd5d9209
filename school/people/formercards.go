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
	holders map[uint64]uint64     // the latest holder of each card, by a hash, so that no erased number stays in memory
	links   map[uint64]cardChange // what each act has last changed in holders, by the act's id
}

// cardChange is the change of one entry of FormerCards.holders.
type cardChange struct{ card, before, after uint64 }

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
	x.holders, x.links = make(map[uint64]uint64), make(map[uint64]cardChange)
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

// applyStored decodes and applies an event, unless its type can neither assign a card nor take one back.
func (x *FormerCards) applyStored(tx *store.ReadTx, stored []byte) error {
	typ, err := attendance.TypeOfEvent(stored)
	if err != nil || typ != attendance.UserCreated && typ != attendance.UserUpdated && typ != attendance.ActUndone {
		return err
	}
	e, err := attendance.DecodeEvent(stored)
	if err != nil {
		return err
	}
	return x.apply(tx, e)
}

func (x *FormerCards) apply(tx *store.ReadTx, e attendance.Event) error {
	switch d := e.Detail.(type) {
	case attendance.UserChange:
		if d.User.Card == "" {
			return nil
		}
		command, err := tx.NamedCommandOf(e.Seq)
		if err != nil {
			return err
		}
		if command.Act != 0 {
			card := hashOfCard(d.User.Card)
			x.links[command.Act] = cardChange{card, x.holders[card], d.User.ID}
		}
		x.add(d.User)
	case attendance.UndoStep:
		// A card that was linked by mistake has never been that user's.
		link := x.links[d.Act]
		if d.Kind == attendance.CardLinkAct && d.Reverted > 0 && x.holders[link.card] == link.after {
			x.holders[link.card] = link.before
		}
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
