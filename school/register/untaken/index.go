package untaken

import (
	"maps"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// maxLag is the number of new events above which the index forgets everything, and does not read them.
const maxLag = 20_000

const minute attendance.Millis = 60_000

// Index caches for each class and day whether attendance was taken in its sessions. The index reevaluates a day only
// after an event that may affect it. The zero value is ready for use, and its methods may be called concurrently.
type Index struct {
	// mu is held while one class is evaluated.
	mu       sync.Mutex
	events   store.EventFollower
	firstSeq uint64 // the oldest stored event; it changes when retention deletes old data, which emits no event
	classes  map[uint64]map[attendance.Day]classDay
	shared   map[uint64]bool // the classes that share a pupil with another class on a cached day
}

// classDay is the state of one class on one day.
type classDay struct {
	isNotTaken [attendance.MaxSessions]bool // by session: a pupil has the code Unknown
	hadSchool  bool                         // a session has a roll call, or at least half of its pupils have come
	isShared   bool                         // a pupil is also in another class, which affects the result

	minute attendance.Millis // see cacheMinute
}

// cacheMinute returns the minute for which a cached result about a day is valid, or 0 if it never expires. Results for
// today and yesterday expire each minute, because a cut-off may pass.
func cacheMinute(tx *store.ReadTx, day attendance.Day, now attendance.Millis) attendance.Millis {
	if today, _ := tx.Params().Zone.Day(now); day < today-1 {
		return 0
	}
	return now / minute
}

// read returns the state of a class on each of some days. It computes the days that are not cached, or have expired.
func (x *Index) read(
	tx *store.ReadTx, class uint64, days attendance.DayRange, now attendance.Millis,
) ([]classDay, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.follow(tx); err != nil {
		return nil, err
	}

	if x.classes[class] == nil {
		x.classes[class] = make(map[attendance.Day]classDay)
	}
	kept := x.classes[class]
	if tx.Meta().Seq < x.events.Seq() { // Results from an outdated transaction must not be cached.
		kept = maps.Clone(kept)
	}

	var outdated attendance.DaySet
	for day := days.Since; day < days.Until; day++ {
		if old, ok := kept[day]; !ok || old.minute != cacheMinute(tx, day, now) {
			outdated = outdated.With(day.Only())
		}
	}
	for _, p := range outdated {
		if err := evaluate(tx, class, p, now, kept); err != nil {
			return nil, err
		}
	}

	all := make([]classDay, days.Len())
	for i := range all {
		all[i] = kept[days.Since+attendance.Day(i)]
		if all[i].isShared {
			x.shared[class] = true
		}
	}
	return all, nil
}

// evaluate computes the state of a class on some days, and stores it in a map.
func evaluate(
	tx *store.ReadTx, class uint64, days attendance.DayRange, now attendance.Millis, into map[attendance.Day]classDay,
) error {
	members, err := tx.MembersDuring(class, days)
	if err != nil {
		return err
	}
	evaluated, err := tx.Turnouts(days, now).Codes(members)
	if err != nil {
		return err
	}
	calls, err := tx.RollCalls(class, days)
	if err != nil {
		return err
	}

	for day := days.Since; day < days.Until; day++ {
		state := countDay(evaluated, class, day, int(day-days.Since))
		isOfDay := func(f attendance.Fact) bool { return f.Days().Has(day) }
		state.hadSchool = state.hadSchool || slices.ContainsFunc(calls, isOfDay)
		state.minute = cacheMinute(tx, day, now)
		into[day] = state
	}
	return nil
}

// countDay returns the state of a day from the attendance codes of a class's pupils. index is the day's position in
// their Codes.
func countDay(evaluated []store.UserCodes, class uint64, day attendance.Day, index int) (state classDay) {
	var come, missing [attendance.MaxSessions]int
	for i := range evaluated {
		j := &evaluated[i]
		if j.User.Role != attendance.Student || !j.Facts.InClass(day, class) {
			continue
		}
		// The length of Groups is checked first only because it is cheaper.
		state.isShared = state.isShared || (len(j.Facts.Groups) > 1 && len(j.Facts.Classes(day)) > 1)

		for session, code := range j.Codes[index] {
			switch code {
			case attendance.Present, attendance.Late:
				come[session]++
			case attendance.Absent, attendance.Unknown:
				missing[session]++
			}
			state.isNotTaken[session] = state.isNotTaken[session] || code == attendance.Unknown
		}
	}

	for session, n := range come {
		state.hadSchool = state.hadSchool || (n > 0 && n >= missing[session])
	}
	return state
}

// follow removes from the cache what the new events of a transaction may have changed. The caller holds x.mu.
func (x *Index) follow(tx *store.ReadTx) error {
	if first := tx.Meta().FirstSeq; first != x.firstSeq {
		x.firstSeq = first
		x.events.Reset()
	}
	return x.events.Follow(tx, store.Indexer{Rebuild: x.rebuild, Apply: x.apply, MaxLag: maxLag})
}

func (x *Index) rebuild(tx *store.ReadTx) (seq uint64, _ error) {
	x.classes, x.shared = make(map[uint64]map[attendance.Day]classDay), make(map[uint64]bool)
	return tx.Meta().Seq, nil
}

// apply removes from the cache the days that an event may have changed.
func (x *Index) apply(tx *store.ReadTx, e attendance.Event) error {
	effect := e.Effect(tx.Params().Zone)
	// Codes is whether the event may have changed any attendance code.
	if !effect.Codes {
		return nil
	}
	if effect.Everyone {
		for class := range x.classes {
			x.forget(class, effect.Days)
		}
		return nil
	}

	classes, err := groupsOf(tx, effect)
	if err != nil {
		return err
	}
	day, isArrival, err := dayOfArrival(tx, e)
	if err != nil {
		return err
	}
	days := effect.Days
	if isArrival {
		days.Since = day
	}
	for _, class := range classes {
		x.forget(class, days)
	}
	// An event about one class may change a pupil's code in a second class, so classes that share pupils are also
	// reset.
	for class := range x.shared {
		x.forget(class, days)
	}
	return nil
}

// groupsOf returns the groups of the people whom an effect concerns. For example, the roll call of a work placement can
// change whether a pupil's attendance in class is known.
func groupsOf(tx *store.ReadTx, effect attendance.Effect) ([]uint64, error) {
	users, err := tx.UsersOf(effect)
	if err != nil {
		return nil, err
	}

	groups := slices.Clone(effect.Groups)
	for _, user := range users {
		all, err := tx.MembershipsOf(user)
		if err != nil {
			return nil, err
		}
		for _, m := range all {
			if m.Part == store.Member {
				groups = append(groups, m.Group)
			}
		}
	}
	return attendance.Union(groups, nil), nil
}

// dayOfArrival returns the day of an event if it is an ordinary arrival, which can change no earlier day. That holds
// for an arrival that is accepted within a minute, in a school without overnight sessions.
func dayOfArrival(tx *store.ReadTx, e attendance.Event) (day attendance.Day, ok bool, err error) {
	tap, _ := e.Detail.(attendance.Tap)
	if e.Type != attendance.TapAccepted || tap.Kind != attendance.In || tap.ProposedAt-tap.At >= minute {
		return 0, false, nil
	}
	day, _ = tx.Params().Zone.Day(tap.At)
	site, err := tx.SiteFacts(day.Only().Widen(1))
	if err != nil {
		return 0, false, err
	}
	return day, !site.HasNights(), nil
}

func (x *Index) forget(class uint64, days attendance.DayRange) {
	maps.DeleteFunc(x.classes[class], func(day attendance.Day, _ classDay) bool { return days.Has(day) })
}
