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

// apply forgets what an event may have changed. An event of a type that is not listed changes everything.
func (x *Index) apply(tx *store.ReadTx, e attendance.Event) error {
	switch d := e.Detail.(type) {
	case attendance.AuditNote, attendance.Refusal, attendance.SecretChange, attendance.SessionEnd,
		attendance.SessionsChange, attendance.TokenChange:
	case attendance.Tap:
		return x.applyTap(tx, e.Type, d)
	case attendance.UserChange:
		return x.forgetUser(tx, d.User.ID, attendance.Always())
	case attendance.Fact:
		return x.applyFact(tx, e.Type, d)
	default:
		clear(x.classes)
	}
	return nil
}

// applyTap is apply for a check-in, which may count for the sessions of the days around it.
//
// The morning's arrivals cost less. In a school without nights, an arrival that is accepted at once changes no earlier
// day. It also leaves its own day as it is, once that is settled.
func (x *Index) applyTap(tx *store.ReadTx, typ attendance.EventType, tap attendance.Tap) error {
	day, _ := tx.Params().Zone.Day(tap.At)
	site, err := tx.SiteFacts(day.Only().Widen(1))
	if err != nil {
		return err
	}
	isArrival := typ == attendance.TapAccepted && tap.Kind == attendance.In
	if !isArrival || tap.ProposedAt-tap.At >= minute || site.HasNights() {
		return x.forgetUser(tx, tap.UserID, day.Only().Widen(2))
	}

	all, err := tx.MembershipsOf(tap.UserID)
	for _, m := range all {
		if !x.classes[m.Group][day].isSettled() {
			delete(x.classes[m.Group], day)
		}
		delete(x.classes[m.Group], day+1) // Its session may open before midnight.
	}
	return err
}

// applyFact is apply for a fact. An update has only the new days, and the old ones may be any.
func (x *Index) applyFact(tx *store.ReadTx, typ attendance.EventType, f attendance.Fact) error {
	if call, ok := f.Content.(attendance.RollCall); ok {
		x.forget(call.GroupID, call.Days())
		return nil
	}
	if !f.Kind().ChangesLetters() {
		return nil
	}

	days := attendance.Always()
	if typ != attendance.FactUpdated {
		days = (f.Days().Since - 1).Onwards()
	}
	if f.Kind().IsPersonal() {
		return x.forgetUser(tx, f.Subject(), days)
	}
	for class := range x.classes {
		x.forget(class, days)
	}
	return nil
}

func (x *Index) forgetUser(tx *store.ReadTx, user uint64, days attendance.Period) error {
	all, err := tx.MembershipsOf(user)
	for _, m := range all {
		if m.Part == store.Member {
			x.forget(m.Group, days)
		}
	}
	return err
}

func (x *Index) forget(class uint64, days attendance.Period) {
	maps.DeleteFunc(x.classes[class], func(day attendance.Day, _ classDay) bool { return days.Has(day) })
}
