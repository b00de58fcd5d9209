package past

import (
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// reach is the number of days before an event whose attendance codes it may change: Wednesday's check-out at 00:30 may
// end a night that began on Monday.
const reach = 2

// lagPerUser is the number of new events per user above which the index discards all days instead of reading the
// events. Reading that many costs about as much as recomputing a semester.
const lagPerUser = 50

// Index caches the past attendance codes of each person who was read. The zero value is ready for use, and its methods
// may be called concurrently.
type Index struct {
	// A read holds the lock in turns that its first user selects. Concurrent reads of the same people thus compute
	// their past days only once, while reads of other people run in parallel. The length is a prime, so that classes of
	// equal size use all locks.
	turns [61]sync.Mutex

	mu       sync.Mutex // guards the following fields
	discards uint64     // counts how often cached days were discarded
	events   store.EventFollower
	deleted  deletions                 // the progress of retention at the last read
	people   map[uint64]Days           // the cache, by user id
	until    attendance.Day            // all days that are cached or being computed are before this day
	facts    map[factID]attendance.Day // the first day of each stored entry, such as a sick note; see noteFirstDay
	roles    map[uint64]role           // each user's role after the last event that the index has read
}

// deletions is the progress of retention, which deletes the attendance codes of old days without an event.
type deletions struct {
	firstSeq, finished uint64
	floor              attendance.Millis
}

// Days contains one person's attendance codes on consecutive days.
type Days struct {
	Since attendance.Day
	Codes []attendance.DayCodes // one element per day from Since on, with the code of each block of school hours

	// Groups contains the days on which the person was a member of each group. Classless contains the days on which a
	// pupil was only in clubs. Both are copied from attendance.EvalInput, and are valid only for these days.
	Groups    map[uint64]attendance.DaySet
	Classless attendance.DaySet
}

func (d Days) until() attendance.Day { return d.Since + attendance.Day(len(d.Codes)) }

// Within returns the part of the days in a period, which must lie within them.
func (d Days) Within(p attendance.DayRange) Days {
	return Days{p.Since, d.Codes[p.Since-d.Since : p.Until-d.Since], d.Groups, d.Classless}
}

// join returns the part of d before later.Since, followed by later.
func (d Days) join(later Days) Days {
	groups := make(map[uint64]attendance.DaySet, len(later.Groups))
	for id, days := range d.Groups {
		groups[id] = splice(days, later.Since, nil)
	}
	for id, days := range later.Groups {
		groups[id] = splice(groups[id], later.Since, days)
	}
	codes := slices.Concat(d.Codes[:later.Since-d.Since], later.Codes)
	return Days{d.Since, codes, groups, splice(d.Classless, later.Since, later.Classless)}
}

// splice returns the days of earlier that precede a day, and the days of later from that day on.
func splice(earlier attendance.DaySet, day attendance.Day, later attendance.DaySet) attendance.DaySet {
	days := earlier.Without(day.Onwards())
	for _, p := range later.Within(day.Onwards()) {
		days = days.With(p)
	}
	return days
}

// Person is a user with the days of a period. Callers share the days, and must not change them.
type Person struct {
	attendance.User
	Days
	Added int // days that the read has added to the cache
}

// Read returns the attendance codes of some users in a period, as [store.Turnouts.Codes] would. The period must have
// at least one day. Read takes past days from the cache, and checks no permissions. If another caller has read a newer
// state, the past days may be those of that state.
func (x *Index) Read(
	tx *store.ReadTx, users []uint64, days attendance.DayRange, now attendance.Millis,
) ([]Person, error) {
	if len(users) == 0 {
		return nil, nil
	}
	turn := &x.turns[users[0]%uint64(len(x.turns))]
	turn.Lock()
	defer turn.Unlock()

	p, err := x.plan(tx, users, days, now)
	if err != nil {
		return nil, err
	}
	turnouts := tx.Turnouts(p.open, now)
	turnouts.OmitsEvidence = true
	evaluated, err := turnouts.Codes(users)
	if err != nil {
		return nil, err
	}
	return x.complete(p, evaluated, days), nil
}

// complete joins the cached and the computed days of a read. It caches the result, unless an event has discarded days
// since the plan was made.
func (x *Index) complete(p readPlan, evaluated []store.UserCodes, days attendance.DayRange) []Person {
	x.mu.Lock()
	defer x.mu.Unlock()
	all := make([]Person, len(evaluated))
	mayKeep := p.mayKeep && p.discards == x.discards
	for i, j := range evaluated {
		whole := p.kept[i].join(Days{p.open.Since, j.Codes, j.Facts.Groups, j.Facts.Classless})
		all[i] = Person{User: j.User, Days: whole.Within(days)}
		if mayKeep && p.over >= x.people[j.User.ID].until() { // Reading an old period must not evict newer days.
			x.people[j.User.ID] = whole.Within(attendance.DayRange{Since: whole.Since, Until: p.over})
			all[i].Added = int(p.over - p.kept[i].until())
		}
	}
	return all
}

// readPlan divides the days of a read into those from the cache and those to compute.
type readPlan struct {
	kept []Days // the cached days of each user
	// open contains the days to compute: at least the period's last day, so that the read returns the current user, and
	// all days from the first that is not final or not cached.
	open attendance.DayRange
	over attendance.Day // the days before it are final, and may be cached

	mayKeep  bool   // the read has final days, and its transaction is as new as the index
	discards uint64 // Index.discards when the plan was made
}

// plan brings the index up to date, and plans a read.
func (x *Index) plan(
	tx *store.ReadTx, users []uint64, days attendance.DayRange, now attendance.Millis,
) (readPlan, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.follow(tx); err != nil {
		return readPlan{}, err
	}

	today, _ := tx.Params().Zone.Day(min(now, tx.Meta().Clock))
	p := readPlan{over: min(today-reach, days.Until), kept: make([]Days, len(users)), discards: x.discards}
	p.open = attendance.DayRange{Since: max(days.Since, min(p.over, days.Until-1)), Until: days.Until}
	for i, id := range users {
		p.kept[i] = x.kept(id, days.Since)
		p.open.Since = min(p.open.Since, p.kept[i].until())
	}

	p.mayKeep = p.over > days.Since && tx.Meta().Seq == x.events.Seq()
	if p.mayKeep {
		x.until = max(x.until, p.over)
	}
	return p, nil
}

// kept returns the cached days of a user if they include the day since. Otherwise it returns empty Days that begin
// there.
func (x *Index) kept(user uint64, since attendance.Day) Days {
	if d := x.people[user]; d.Since <= since && since < d.until() {
		return d
	}
	return Days{Since: since}
}

// follow discards what the new events of a transaction may have changed. The caller holds x.mu.
func (x *Index) follow(tx *store.ReadTx) error {
	m := tx.Meta()
	if d := (deletions{m.FirstSeq, tx.Retention().Dropped, m.Floor}); d != x.deleted {
		x.deleted = d
		x.events.Reset()
	}
	return x.events.Follow(tx, store.Indexer{Rebuild: x.rebuild, Apply: x.apply, MaxLag: lagPerUser * m.Users})
}

func (x *Index) rebuild(tx *store.ReadTx) (seq uint64, _ error) {
	x.discards++
	x.people, x.until = make(map[uint64]Days), 0
	x.facts = make(map[factID]attendance.Day)
	x.roles = make(map[uint64]role, tx.Meta().Users)
	for u, err := range tx.AllUsers() {
		if err != nil {
			return 0, err
		}
		x.roles[u.ID] = roleOf(u)
	}
	return tx.Meta().Seq, nil
}

// discard removes a day and all later ones from the cache.
func (x *Index) discard(since attendance.Day) {
	if since >= x.until {
		return
	}

	x.discards++
	x.until = since
	for id, d := range x.people {
		if since <= d.Since {
			delete(x.people, id)
		} else if since < d.until() {
			x.people[id] = d.Within(attendance.DayRange{Since: d.Since, Until: since})
		}
	}
}
