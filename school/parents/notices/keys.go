package notices

import (
	"cmp"
	"context"
	"encoding/base32"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	switches "github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A key is a one-time link to the guardians' pages, for a guardian who did not get the permanent link on paper. It is
// stored as a bulletin: the record of a message that reports no attendance code. Any visitor may request that a key be
// sent to any phone number. The request waits in the leader's memory, and the leader looks the number up later. So
// neither the response nor its time shows whether the school knows the number, and an unknown number leaves nothing in
// the log.
const (
	// keyLife is how long a key stays valid after the attempt to send it.
	keyLife = 30 * minute
	// keyWait is how long a request may wait for that attempt. It is longer than sending a morning's absence messages
	// takes.
	keyWait = 2 * hour
	// keyPause is the time in which repeated requests share one key: a key sent at 07:00:05 also answers a request at
	// 07:00:40.
	keyPause = minute

	maxKeysOfNumber = 3      // per phone number in a day
	maxKeysOfSchool = 300    // in a day; with the default pause, they take the gateway about 35 minutes
	maxKeyRequests  = 10_000 // waiting in the leader's memory

	questionKey = "notices.key"
	noKeysLeft  = "none left" // the leader's answer after maxKeysOfSchool
)

// These errors refuse a request for a key. None of them depends on the phone number.
var (
	ErrNoKeys     = problem.New(problem.CodeNotNow, "The school sends no links by message.")
	ErrNoKeysLeft = problem.New(problem.Code(attendance.TooMany.String()), "The school has sent today's links.")
	errKeysLater  = problem.New(problem.CodeOverloaded, "No link can be sent now. Try again in a few minutes.")
)

// CanSendKeys reports whether the school has what keys need: messages, and an address that opens from home.
func CanSendKeys(tx structure.Reader, keys items.Keys, h hosting.Hosting) (bool, error) {
	settings, err := settingsInForce(unchecked.Tx(tx), keys)
	if err != nil {
		return false, err
	}
	way, err := home.Read(tx, h)
	if err != nil {
		return false, err
	}
	return settings.Enabled && way.Origin() != "", nil
}

// OffersKeys reports whether guardians may request a key.
func OffersKeys(tx structure.Reader, keys items.Keys, h hosting.Hosting) (bool, error) {
	if !switches.GuardianKeys.IsOn(tx) {
		return false, nil
	}
	return CanSendKeys(tx, keys, h)
}

// RequestKey passes the request for a key to the leader. It returns nil whether or not a message will follow.
func (s *Sender) RequestKey(ctx context.Context, phone attendance.PhoneNumber) error {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Budget)
	defer cancel()
	var isOffered bool
	if _, err := s.cfg.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		isOffered, err = OffersKeys(tx, s.cfg.Keys, s.cfg.Hosting)
		return err
	}); err != nil {
		return err
	}
	if !isOffered {
		return ErrNoKeys
	}

	answer, err := s.askLeader(ctx, questionKey, []byte(phone), s.answerKeyRequest)
	if err != nil {
		s.cfg.Log.Debug("cannot pass the request for a key to the leader", "error", err)
		return errKeysLater
	}
	if string(answer) == noKeysLeft {
		return ErrNoKeysLeft
	}
	return nil
}

func (s *Sender) answerKeyRequest(_ context.Context, phone []byte) ([]byte, error) {
	if _, leads := s.leads(); !leads {
		return nil, cluster.ErrNoLeader
	}
	return s.keyRequests.add(attendance.PhoneNumber(phone), attendance.MillisOf(s.cfg.Clock.Now()))
}

// keyRequests contains the phone numbers for which a one-time key was requested. Its methods may be called
// concurrently.
type keyRequests struct {
	mu       sync.Mutex
	at       map[attendance.PhoneNumber]attendance.Millis // the latest request
	isUsedUp bool                                         // the school has sent maxKeysOfSchool today
}

// add returns the leader's answer to a request.
func (q *keyRequests) add(phone attendance.PhoneNumber, now attendance.Millis) ([]byte, error) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.isUsedUp {
		return []byte(noKeysLeft), nil
	}
	if len(q.at) >= maxKeyRequests {
		return nil, cluster.ErrOverloaded
	}
	if q.at == nil {
		q.at = make(map[attendance.PhoneNumber]attendance.Millis)
	}
	q.at[phone] = now
	return nil, nil
}

// list returns a copy of the requests, and sets whether further ones are refused.
func (q *keyRequests) list(isUsedUp bool) map[attendance.PhoneNumber]attendance.Millis {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.isUsedUp = isUsedUp
	return maps.Clone(q.at)
}

// drop removes a request, unless it was repeated since.
func (q *keyRequests) drop(phone attendance.PhoneNumber, at attendance.Millis) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.at[phone] == at {
		delete(q.at, phone)
	}
}

// nextKey returns the bulletin for the oldest request that may be answered now; zero for none. It drops the requests
// that are answered, and those that will never be.
func (s *Sender) nextKey(v *view) (next store.Notice, err error) {
	isUsedUp := s.leading.keysOn(v.today) >= maxKeysOfSchool
	requests := s.keyRequests.list(isUsedUp)
	if len(requests) == 0 {
		return next, nil
	}
	isOffered, err := OffersKeys(v.ReadTx, s.cfg.Keys, s.cfg.Hosting)
	if err != nil {
		return next, err
	}
	pupils, err := PupilsByNumber(v.ReadTx)
	if err != nil {
		return next, err
	}

	byAge := func(a, b attendance.PhoneNumber) int {
		return cmp.Or(cmp.Compare(requests[a], requests[b]), cmp.Compare(a, b))
	}
	for _, phone := range slices.SortedFunc(maps.Keys(requests), byAge) {
		n, err := v.keyFor(phone, requests[phone], pupils[phone])
		if err != nil {
			return next, err
		}
		// Drop the request if no key is due (n is zero), if keys are switched off, or if it needs a new key beyond the
		// school's limit. Otherwise take the first key that is not pausing after a failure.
		if !n.IsBulletin() || !isOffered || (isUsedUp && n.ID == 0) {
			s.keyRequests.drop(phone, requests[phone])
		} else if !next.IsBulletin() && s.leading.isRested(n, v.now.Time()) {
			next = n
		}
	}
	return next, nil
}

// keysOn returns the number of the school's keys on a day.
func (w *watcher) keysOn(day attendance.Day) (count int) {
	for _, keyDay := range w.keyDays {
		if keyDay == day {
			count++
		}
	}
	return count
}

// keyFor returns the bulletin that answers a request for a key to phone, or zero if no key is due. pupils are the
// pupils whose guardians have that number. A new bulletin is stored under the first of them.
func (v *view) keyFor(
	phone attendance.PhoneNumber, requested attendance.Millis, pupils []uint64,
) (none store.Notice, err error) {
	if len(pupils) == 0 || v.now >= requested+keyWait {
		return none, nil
	}
	last, today, err := v.lastKey(phone, pupils)
	if err != nil {
		return none, err
	}

	n := last // If the last key is still waiting, the gateway was down. Send that key again.
	if last.State != attendance.NoticeWaiting {
		// The last key answers an earlier request, and while it is unused also a request within keyPause.
		isAnswered := requested <= last.Due || (requested < last.Due+keyPause && last.State != attendance.NoticeUsed)
		if isAnswered || today >= maxKeysOfNumber {
			return none, nil
		}
		key := attendance.NoticeKey{
			UserID: pupils[0], Day: v.today, Phone: phone, Topic: attendance.KeyTopic, Number: today + 1,
		}
		n = store.Notice{Notice: attendance.Notice{NoticeKey: key, State: attendance.NoticeWaiting}}
	}
	n.Due, n.Expires = v.now, v.now+keyLife
	return n, nil
}

// lastKey returns the latest key for phone among the bulletins of the given pupils, and the number of keys for phone
// today.
func (v *view) lastKey(phone attendance.PhoneNumber, pupils []uint64) (last store.Notice, today uint64, err error) {
	for _, pupil := range pupils {
		all, err := v.Bulletins(pupil)
		if err != nil {
			return last, 0, err
		}
		for _, n := range all {
			if n.Topic != attendance.KeyTopic || n.Phone != phone {
				continue
			}
			if n.ID > last.ID {
				last = n
			}
			if n.Day == v.today {
				today = max(today, n.Number)
			}
		}
	}
	return last, today, nil
}

// PupilsByNumber maps each guardian's mobile number to the ids of that guardian's active pupils, in ascending order.
func PupilsByNumber(tx *store.ReadTx) (map[attendance.PhoneNumber][]uint64, error) {
	all := make(map[uint64]bool)
	for row := range tx.FactRows(attendance.GuardianFact, 0) {
		all[row.Subject] = true // The subject of a guardian's record is the pupil.
	}

	pupils := make(map[attendance.PhoneNumber][]uint64)
	for _, id := range slices.Sorted(maps.Keys(all)) {
		u, err := tx.User(id)
		if err != nil {
			return nil, err
		}
		if !u.Active || u.Role != attendance.Student {
			continue
		}
		phones, err := phonesOf(tx, id)
		if err != nil {
			return nil, err
		}
		for _, phone := range phones {
			pupils[phone] = append(pupils[phone], id)
		}
	}
	return pupils, nil
}

// keyMessage returns the message for a reserved key. The message is empty if the guardian's number was removed, or if
// the school can no longer be reached from home.
func (s *Sender) keyMessage(v *view, reserved store.Notice) (none gateway.Message, err error) {
	way, err := home.Read(v.ReadTx, s.cfg.Hosting)
	if err != nil {
		return none, err
	}
	phones, err := phonesOf(v.ReadTx, reserved.UserID)
	if err != nil {
		return none, err
	}
	if way.Origin() == "" || !slices.Contains(phones, reserved.Phone) {
		return none, nil
	}

	code, err := KeyCode(v.ReadTx, reserved)
	if err != nil {
		return none, err
	}
	c := Case{School: v.Params().School, Zone: v.Params().Zone, Page: way.Origin() + s.cfg.KeyPath(code)}
	return v.settings.Message(gateway.GuardianKey, c), nil
}

// KeyCode returns the secret part of the URL of the key n. It is derived from the sign-in secret, so it need not be
// stored. It begins with the id of n and a hyphen.
func KeyCode(tx *store.ReadTx, n store.Notice) (string, error) {
	secret, err := access.SignInSecret(tx)
	if err != nil {
		return "", err
	}
	signed := fmt.Appendf(nil, "guardian key.%d.%d.%s.%d", n.ID, n.UserID, n.Phone, n.Expires)
	mac := access.Signature(secret.Value, signed)
	return fmt.Sprint(n.ID, "-", strings.ToLower(base32.StdEncoding.EncodeToString(mac[:15]))), nil
}
