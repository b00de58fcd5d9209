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

// Index keeps for each class and day whether its sessions were taken. It judges a day again only after an event that
// may concern it. The zero value is ready for use, and its methods may be called concurrently.
type Index struct {
	// mu is held while one class is judged.
	mu       sync.Mutex
	events   store.EventFollower
	firstSeq uint64 // The retention deletes the letters of old days without an event.
	classes  map[uint64]map[attendance.Day]classDay
}

// classDay is the state of one class on one day.
type classDay struct {
	sessions [attendance.MaxSessions]attendance.Turnout // an arrival may be missing from those of a settled day

	minute attendance.Millis // in which it was judged; 0 if its sessions were over by then
}

// hadSchool reports whether a session has a roll call, or at least half of its pupils.
func (d classDay) hadSchool() bool {
	return slices.ContainsFunc(d.sessions[:], func(t attendance.Turnout) bool { return t.Called || t.IsAttended() })
}

func (d classDay) followsSchool() bool {
	return slices.ContainsFunc(d.sessions[:], attendance.Turnout.FollowsSchool)
}

// isSettled reports whether further arrivals change nothing.
func (d classDay) isSettled() bool {
	isOpen := slices.ContainsFunc(d.sessions[:], func(t attendance.Turnout) bool { return !t.IsTaken() })
	return !isOpen && slices.ContainsFunc(d.sessions[:], attendance.Turnout.IsRecorded)
}

// minuteOf returns the minute for which the letters of a day hold. Time changes only those of today and of the night
// before: Monday's letters hold for one minute until Tuesday at 23:59, and from then on for ever.
func minuteOf(tx *store.ReadTx, day attendance.Day, now attendance.Millis) attendance.Millis {
	if today, _ := tx.Params().Zone.Day(now); day < today-1 {
		return 0
	}
	return now / minute
}

// read returns the state of a class on each day of a period. classes are those of the school on these days.
func (x *Index) read(
	tx *store.ReadTx, class uint64, classes []uint64, days attendance.Period, now attendance.Millis,
) ([]classDay, error) {
	all, err := x.readAlone(tx, class, days, now)
	if err != nil || !slices.ContainsFunc(all, classDay.followsSchool) {
		return all, err
	}

	others := make(map[uint64][]classDay)
	for i := range all {
		if !all[i].followsSchool() {
			continue
		}

		is, err := attendance.IsSchoolNotTaken(classes, func(id uint64, n uint8) (t attendance.Turnout, err error) {
			if others[id] == nil {
				others[id], err = x.readAlone(tx, id, days, now)
			}
			if err != nil {
				return t, err
			}
			return others[id][i].sessions[n-1], nil
		})
		if err != nil {
			return nil, err
		}
		for j := range all[i].sessions {
			all[i].sessions[j].SchoolNotTaken = is
		}
	}
	return all, nil
}

// readAlone is read without SchoolNotTaken. So the index keeps nothing that depends on another class.
func (x *Index) readAlone(
	tx *store.ReadTx, class uint64, days attendance.Period, now attendance.Millis,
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
	if tx.Meta().Seq < x.events.Seq() { // An older state must not leave its results for a newer one.
		kept = maps.Clone(kept)
	}

	var outdated attendance.Periods
	for day := days.Since; day < days.Until; day++ {
		if old, ok := kept[day]; !ok || old.minute != minuteOf(tx, day, now) {
			outdated = outdated.With(day.Only())
		}
	}
	for _, p := range outdated {
		if err := judge(tx, class, p, now, kept); err != nil {
			return nil, err
		}
	}

	all := make([]classDay, days.Len())
	for i := range all {
		all[i] = kept[days.Since+attendance.Day(i)]
	}
	return all, nil
}

// judge puts the state of a class on some days into a map.
func judge(
	tx *store.ReadTx, class uint64, days attendance.Period, now attendance.Millis, into map[attendance.Day]classDay,
) error {
	all, err := tx.Turnouts(days, now).Of(class)
	for i, sessions := range all {
		day := days.Since + attendance.Day(i)
		into[day] = classDay{sessions, minuteOf(tx, day, now)}
	}
	return err
}

// follow forgets what the events up to a state may have changed. The caller holds x.mu.
func (x *Index) follow(tx *store.ReadTx) error {
	if first := tx.Meta().FirstSeq; first != x.firstSeq {
		x.firstSeq = first
		x.events.Reset()
	}
	return x.events.Follow(tx, store.Indexer{Rebuild: x.rebuild, Apply: x.apply, MaxLag: maxLag})
}

func (x *Index) rebuild(tx *store.ReadTx) (seq uint64, _ error) {
	x.classes = make(map[uint64]map[attendance.Day]classDay)
	return tx.Meta().Seq, nil
}

// apply forgets what an event may have changed.
func (x *Index) apply(tx *store.ReadTx, e attendance.Event) error {
	effect := e.Effect(tx.Params().Zone)
	if !effect.Letters {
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
	for _, class := range classes {
		days := effect.Days
		if isArrival {
			days.Since = day
		}
		if isArrival && x.classes[class][day].isSettled() {
			days.Since = day + 1 // Its session may open before midnight.
		}
		x.forget(class, days)
	}
	return nil
}

// groupsOf returns the groups that an effect names, and those of its users.
func groupsOf(tx *store.ReadTx, effect attendance.Effect) ([]uint64, error) {
	groups := slices.Clone(effect.Groups)
	for _, user := range effect.Users {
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
	return groups, nil
}

// dayOfArrival reports whether an event is one of the morning's arrivals, and returns its day.
//
// In a school without nights, an arrival that is accepted at once changes no earlier day. It also leaves its own day as
// it is, once that is settled.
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

func (x *Index) forget(class uint64, days attendance.Period) {
	maps.DeleteFunc(x.classes[class], func(day attendance.Day, _ classDay) bool { return days.Has(day) })
}
