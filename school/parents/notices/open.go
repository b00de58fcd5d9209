package notices

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// An open item is a pupil's session that staff must follow up, because the guardians have not been notified. For
// example, the message has failed, or the school has no phone number. This file finds the open items that a caller may
// see.
//
// A notice is the stored state of one message to one phone. A contact status states whether the guardians were notified
// about one session. A day is settled if its notices need no more work.

// keptDays is the number of days for which an open item stays listed. It is longer than the holiday between two
// semesters.
const keptDays = 30

// keptSince stores the sequence number of an event. Only a notice that changed after that event can stay an open item
// beyond its own day. It is set when a sender first changes a notice. It exists because up to release 0.3.0 an expired
// message could not be resolved, so all such notices would otherwise appear as open items.
var keptSince = items.Plain[uint64]("open_notices")

// beginKeeping stores keptSince, unless it exists.
func (s *Sender) beginKeeping(ctx context.Context) error {
	var seq, version uint64
	err := s.cfg.View(ctx, access.Strong, func(tx *store.ReadTx) error {
		seq, version = tx.Meta().Seq, tx.ItemVersion(keptSince.Name())
		return nil
	})
	if err != nil || version != 0 {
		return err
	}

	item, errItem := keptSince.Put(seq)
	key, err := access.NewKey(s.cfg.Rand)
	if err := errors.Join(errItem, err); err != nil {
		return err
	}
	_, err = s.cfg.Submit(ctx, attendance.SystemCommand(s.cfg.Node.Name(), key, item.IfVersion(0)))
	return err // A refusal means that another leader came first.
}

// keptFilter returns a function that reports whether a notice is recent enough to be an open item.
func keptFilter(s *access.Scope) (func(store.Notice) bool, error) {
	since, version, err := keptSince.Get(unchecked.Tx(s))
	if err != nil {
		return nil, err
	}
	oldest := s.Today() - keptDays
	return func(n store.Notice) bool {
		return isCurrent(s, n) || (version != 0 && n.Seq > since && n.Day >= oldest)
	}, nil
}

// mayBeOpen reports whether a notice could be an open item, depending on the pupil's attendance code. That holds for an
// unsent message about an absence or a lateness, and for any retraction, which corrects an earlier message.
func mayBeOpen(n attendance.Notice) bool {
	return !n.IsBulletin() && (n.Retracts || slices.Contains(urgency, n.State))
}

// isOpenBecauseOf reports whether a notice is a reason why the status is not settled.
func (t ContactStatus) isOpenBecauseOf(n attendance.Notice) bool {
	return n.Session == t.Session && mayBeOpen(n) && (t.Status == StatusRetracted || len(t.Unsent) > 0)
}

// ContactStatuses returns whether the parents of the absent pupils on the given class lists were notified, and all open
// items of the caller. The caller then adds the reasons for delayed messages with [ContactStatuses.ApplyHolds].
func (s *Sender) ContactStatuses(tx *access.Scope, rolls []register.Roll) (ContactStatuses, error) {
	return s.readContactStatuses(tx, rolls, func(uint64) bool { return true })
}

// ContactStatusesOf returns the statuses and the open items of the members of one group.
func (s *Sender) ContactStatusesOf(tx *access.Scope, roll register.Roll) (ContactStatuses, error) {
	return s.readContactStatuses(tx, []register.Roll{roll}, func(pupil uint64) bool {
		return tx.Belongs(roll.Group.ID, store.Member, pupil)
	})
}

// readContactStatuses returns the statuses of the absent pupils on the class lists, and the open items, for the pupils
// whom wants accepts.
func (s *Sender) readContactStatuses(
	tx *access.Scope, rolls []register.Roll, wants func(uint64) bool,
) (ContactStatuses, error) {
	v, err := readersView(tx, s.cfg.Keys)
	if err != nil {
		return nil, err
	}
	isKept, err := keptFilter(tx)
	if err != nil {
		return nil, err
	}
	days, err := s.openIndex.stale(v)
	if err != nil {
		return nil, err
	}

	// Examine the days that may have an open item, and the days of the pupils who are absent now, the latest first.
	isMissing := missingIn(rolls)
	days = slices.AppendSeq(days, maps.Keys(isMissing))
	slices.SortFunc(days, func(a, b pupilDay) int {
		return cmp.Or(cmp.Compare(b.day, a.day), cmp.Compare(a.pupil, b.pupil))
	})

	var all ContactStatuses
	for _, d := range slices.Compact(days) {
		if !wants(d.pupil) {
			continue
		}

		mayAct, errTells := tx.TellsParents(d.pupil)
		sees, err := tx.SeesGuardians(d.pupil)
		if err := errors.Join(errTells, err); err != nil {
			return nil, err
		}
		// A caller who may only see the guardians, such as the principal, gets only the pupils who are absent now.
		if !mayAct && !(sees && isMissing[d]) {
			continue
		}

		found, err := s.openIndex.statusesOf(v, d, isMissing[d], isKept)
		if err != nil {
			return nil, err
		}
		for _, t := range found {
			t.IsReadOnly = !mayAct
			all = append(all, t)
		}
	}
	return all, nil
}

// Unattended returns the statuses that no teacher may see in time: all of them on a day without a teacher on front desk
// duty, and otherwise those of the classes without a homeroom teacher.
func (all ContactStatuses) Unattended(tx *access.Scope) (left ContactStatuses, err error) {
	if len(all) == 0 {
		return nil, nil
	}

	isTeacher := func(u attendance.User) bool { return u.Active && u.Role == attendance.Teacher }
	desk, err := tx.OnDuty(attendance.FrontDeskDuty)
	if err != nil || len(desk) == 0 {
		return all, err
	}

	for _, t := range all {
		var teachers []attendance.User
		for _, id := range tx.PeopleOf(t.GroupID, store.Responsible) {
			u, err := unchecked.Tx(tx).User(id)
			if err != nil {
				return nil, err
			}
			teachers = append(teachers, u)
		}
		if !slices.ContainsFunc(teachers, isTeacher) {
			left = append(left, t)
		}
	}
	return left, nil
}

// readersView returns a view for a request on any node, with the settings that are in force.
func readersView(tx *access.Scope, keys items.Keys) (*view, error) {
	settings, err := settingsInForce(unchecked.Tx(tx), keys)
	if err != nil {
		return nil, err
	}
	return newView(unchecked.Tx(tx), settings, tx.Now()), nil
}

// missingIn returns the pupils who are known to be absent from their running session.
func missingIn(rolls []register.Roll) map[pupilDay]bool {
	missing := make(map[pupilDay]bool)
	for _, roll := range rolls {
		for i := range roll.Members {
			if m := &roll.Members[i]; m.Role == attendance.Student && m.Code == attendance.Absent {
				missing[pupilDay{m.Session.Day, m.ID}] = true
			}
		}
	}
	return missing
}

// openIndex lists the pupils and days that may have an open item. With it, a live page need not read a month of
// notices, nor evaluate the days that are settled. The zero value is ready for use.
type openIndex struct {
	mu     sync.Mutex
	events store.EventFollower
	// validUntil stores the time until which a day is known to be settled, unless an event affects it; 0 if stale.
	validUntil map[pupilDay]attendance.Millis
}

// stale returns the pupils and days whose contact status must be computed again.
func (x *openIndex) stale(v *view) (days []pupilDay, err error) {
	x.mu.Lock()
	defer x.mu.Unlock()

	err = x.events.Follow(v.ReadTx, store.Indexer{
		Rebuild: func(tx *store.ReadTx) (uint64, error) { return tx.Meta().Seq, x.rebuild(v) },
		Apply:   func(_ *store.ReadTx, e attendance.Event) error { return x.apply(v, e) },
		MaxLag:  maxLag,
	})
	for d, until := range x.validUntil {
		switch {
		case d.day < v.today-keptDays:
			delete(x.validUntil, d)
		case v.now >= until:
			days = append(days, d)
		}
	}
	return days, err
}

// maxLag is the number of unread events above which the index is rebuilt: about one day's events in a large school.
const maxLag = 10_000

func (x *openIndex) rebuild(v *view) error {
	x.validUntil = make(map[pupilDay]attendance.Millis)
	return x.addDays(v, (v.today - keptDays).Onwards())
}

// addDays adds the notices of all pupils on some days.
func (x *openIndex) addDays(v *view, days attendance.DayRange) error {
	if days.IsEmpty() {
		return nil
	}
	all, err := v.Notices(days)
	if err != nil {
		return err
	}
	x.add(all...)
	return nil
}

// add marks the days of some notices as stale, and adds those that the index lacks.
func (x *openIndex) add(all ...store.Notice) {
	for _, n := range all {
		if mayBeOpen(n.Notice) {
			x.validUntil[pupilDay{n.Day, n.UserID}] = 0
		}
	}
}

// apply marks as stale the days whose attendance codes, phone numbers or notices an event may have changed.
func (x *openIndex) apply(v *view, e attendance.Event) error {
	effect := e.Effect(v.Params().Zone)
	if f, ok := e.Detail.(attendance.Fact); ok && effect.IsZero() { // A guardian and a notice concern their pupil.
		effect = attendance.Effect{Users: []uint64{f.Subject()}, Days: f.Days()}
	}
	if note, _ := e.Detail.(attendance.AuditNote); note.Action == attendance.ItemSetAction { // It may be a setting.
		effect = attendance.Effect{Everyone: true, Days: attendance.Always()}
	}
	pupils, err := v.UsersOf(effect)
	if err != nil {
		return err
	}

	// One pupil's check-in may decide whether the absences of all others are known.
	for d := range x.validUntil {
		// effect.Codes means that attendance codes may have changed.
		if effect.Days.Has(d.day) && (effect.Codes || effect.Everyone || slices.Contains(pupils, d.pupil)) {
			x.validUntil[d] = 0
		}
	}

	// The event may reopen a day that the index has dropped, so read the notices again. A notice is never about a day
	// later than tomorrow.
	decidedOn, _ := v.Params().Zone.Day(e.At)
	days := effect.Days.Within(attendance.DayRange{Since: v.today - keptDays, Until: decidedOn + 2})
	if effect.Everyone && effect.Codes {
		return x.addDays(v, days)
	}
	for _, pupil := range pupils {
		for day := days.Since; day < days.Until; day++ {
			stored, err := v.NoticesOf(pupil, day)
			if err != nil {
				return err
			}
			x.add(stored...)
		}
	}
	return nil
}

// statusesOf computes the contact statuses of a pupil's day. It returns all of them if the pupil is missing now, and
// otherwise those that a recent notice keeps unsettled. If none is unsettled, it marks the day as settled.
func (x *openIndex) statusesOf(
	v *view, d pupilDay, isMissing bool, isKept func(store.Notice) bool,
) (ContactStatuses, error) {
	if !v.settings.Enabled { // While messages are off, only a day with a stored notice has a status.
		stored, err := v.NoticesOf(d.pupil, d.day)
		if err != nil || len(stored) == 0 {
			return nil, err
		}
	}

	p, err := v.plan(d.pupil, d.day)
	if errors.Is(err, store.ErrNotFound) { // The pupil was erased.
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	all, err := v.contactStatuses(p)
	if err != nil {
		return nil, err
	}

	unsettled := slices.DeleteFunc(slices.Clone(all), func(t ContactStatus) bool {
		return !slices.ContainsFunc(p.notices, func(n store.Notice) bool {
			return t.isOpenBecauseOf(n.Notice) && isKept(n)
		})
	})
	if len(unsettled) == 0 {
		x.markSettled(v, d, p)
	}
	if isMissing {
		return all, nil
	}
	return unsettled, nil
}

// markSettled records that a day needs no check until time changes its attendance codes. It removes a day none of whose
// notices can become an open item.
func (x *openIndex) markSettled(v *view, d pupilDay, p plan) {
	x.mu.Lock()
	defer x.mu.Unlock()

	if x.events.Seq() != v.Meta().Seq { // A later event may have made the day stale.
		return
	}
	if slices.ContainsFunc(p.notices, func(n store.Notice) bool { return mayBeOpen(n.Notice) }) {
		x.validUntil[d] = cmp.Or(p.nextDue(), attendance.MaxMillis)
	} else {
		delete(x.validUntil, d)
	}
}
