package notices

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/gates"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/store"
)

// Evaluating every pupil every two seconds would be too slow. So the leader follows the event log, and evaluates only
// the pupils whom an event affects. It scans the whole school at each cut-off, the time at which missing pupils become
// absent.
//
// A notice is the stored state of one message to a guardian, and a pupil's plan computes the notices that a day needs.
// A hold is a reason to delay a notice, and a reservation is the state "sending" before an attempt. A bulletin is a
// notice that reports no attendance code. A Tap is a check-in, and a Fact is any other stored record, such as a leave
// note, a roll call or a notice. An absence is unknown if there is too little evidence for it, as when the gate (the
// check-in device) has failed.

const (
	// lookBack is the age of the events that a new leader reads. It covers every session that is still running: a
	// session opens at most 12 hours before its start, and lasts at most 24.
	lookBack = 36 * hour
	// fullScanPause is the least time between two scans of the whole school that events cause. An import would
	// otherwise cause one at each of its steps.
	fullScanPause = 5 * second
	// reserveDelay bounds the time between the examination of a hold and the reservation. So a reservation at 08:00:30
	// proves that the queues were empty at 08:00:15. The delay is less than the 30 seconds that every message waits, so
	// the proof covers the due time of that notice.
	reserveDelay = 15 * second
)

// watcher follows the events, marks the affected pupils, and plans their notices again. The zero value is ready for
// use.
type watcher struct {
	events store.EventFollower

	dirty     map[uint64]bool   // pupils whose plans may have changed
	allDirty  bool              // an event has affected all pupils
	scannedAt attendance.Millis // time of the last scan of the whole school
	next      attendance.Millis // time of the next such scan, for a cut-off or a new day

	recent   recentChanges                // check-ins, notes, corrections, observations and roll calls
	joined   map[uint64]attendance.Millis // when each pupil last entered a group
	returned map[uint64]attendance.Millis // when an undo last restored each account
	stated   map[pupilDay]bool            // a teacher may have confirmed an absence
	deleted  map[pupilDay]bool            // staff have deleted a mark or a correction
	unknown  map[pupilDay]bool            // the last plan had an unknown attendance code
	restored attendance.Millis            // time of the last restore, its confirmation or a recovery, if recent
	notedAt  attendance.Millis            // time of the audit event that has set restored
	drained  attendance.Millis            // no node has a check-in from before this time in its queue
	counts   map[classSession]classCounts // valid as of the last event that was read

	usage     gates.Usage                 // who checks in at which gate
	open      []store.Notice              // the notices that are waiting, sending or failed
	bulletins map[pupilDay][]store.Notice // those that are due; see dueBulletins
	keyDays   map[uint64]attendance.Day   // by notice id, the day of each recent one-time sign-in link
}

// follow applies the events that the watcher has not read yet.
func (w *watcher) follow(v *view) error {
	err := w.events.Follow(v.ReadTx, store.Indexer{
		Rebuild: func(*store.ReadTx) (uint64, error) { return w.rewind(v) },
		Apply:   func(_ *store.ReadTx, e attendance.Event) error { return w.apply(v, e) },
	})
	w.restored = min(w.restored, v.now)
	return err
}

// rewind forgets everything, and returns the seq after which the watcher must read the events again.
//
// It reads the events within lookBack, and one older event, which may be a restore. A restore's event carries the time
// of its backup: if Friday's backup is restored on Monday at 06:30, the event is dated Friday.
func (w *watcher) rewind(v *view) (seq uint64, err error) {
	m := v.Meta()
	seq = m.Seq
	for isRecent := true; isRecent && seq >= m.FirstSeq; seq-- {
		e, err := v.Event(seq)
		if err != nil {
			return 0, fmt.Errorf("cannot read event %d: %w", seq, err)
		}
		isRecent = e.At > v.now-lookBack
	}

	*w = watcher{
		dirty: make(map[uint64]bool), counts: make(map[classSession]classCounts),
		recent: make(recentChanges), joined: make(map[uint64]attendance.Millis),
		stated: make(map[pupilDay]bool), deleted: make(map[pupilDay]bool), unknown: make(map[pupilDay]bool),
		returned:  make(map[uint64]attendance.Millis),
		bulletins: make(map[pupilDay][]store.Notice), keyDays: make(map[uint64]attendance.Day),
	}
	return seq, nil
}

// apply marks the pupils whom an event affects, and records its time where a rule needs it.
func (w *watcher) apply(v *view, e attendance.Event) error {
	effect := e.Effect(v.Params().Zone)
	users, err := v.UsersOf(effect)
	if err != nil {
		return err
	}
	for _, id := range users {
		w.dirty[id] = true
	}
	w.allDirty = w.allDirty || effect.Everyone
	if !effect.IsZero() {
		clear(w.counts)
	}

	// A clock that was far ahead may have dated the restore in the future. The restore cannot be later than the next
	// event, so use that event's time.
	if w.restored > v.now && e.At != w.notedAt && e.At <= v.now {
		w.restored = e.At
	}
	for _, id := range joiners(e) {
		w.joined[id] = e.At
	}
	switch d := e.Detail.(type) {
	case attendance.Tap:
		if d.Kind == attendance.In || isDelayed(e.At, d) {
			w.recent.addTap(e.At, d.UserID, d)
		}
		if effect.Codes { // Attendance codes may have changed.
			return w.noteClassmates(v, e.At, d)
		}
	case attendance.Fact:
		w.dirty[d.Subject()] = true // A guardian and a notice change the plan, too.
		w.noteFact(v, e, effect, users)
	case attendance.AuditNote:
		w.noteAudit(v, e.At, d)
	case attendance.UndoStep:
		return w.noteReturns(v, e)
	}
	return nil
}

// isDelayed reports whether a check-in was decided well after it was made: in a backlog, or by a person.
func isDelayed(decided attendance.Millis, tap attendance.Tap) bool {
	return tap.ReviewOf != 0 || decided-tap.At > activity.MaxDelay
}

// noteClassmates marks the pupils for whom a check-in may decide whether the gate has worked.
//
// A delayed check-in affects the whole class: if a kiosk delivers its check-ins from 06:50 at 09:20, the absences
// become due at 09:20. Any other check-in, such as one from 07:59:59 that is stored at 08:00:01, affects only the
// classmates whose absence is unknown.
func (w *watcher) noteClassmates(v *view, at attendance.Millis, tap attendance.Tap) error {
	days := tap.Day.Only().Widen(1).Within(window(v.today))
	if days.IsEmpty() || (len(w.unknown) == 0 && !isDelayed(at, tap)) {
		return nil
	}
	groups, err := v.ListedGroups(tap.UserID, tap.Day)
	if err != nil {
		return err
	}
	classmates, err := v.UsersOf(attendance.Effect{Groups: groups, Days: days})
	if err != nil {
		return err
	}

	for _, id := range classmates {
		if isDelayed(at, tap) {
			w.dirty[id] = true
			w.recent.addTap(at, id, tap)
		}
		for day := days.Since; day < days.Until; day++ {
			if w.unknown[pupilDay{day, id}] {
				w.dirty[id] = true
				w.recent.addDays(at, id, v.Params().Zone, day.Only())
			}
		}
	}
	return nil
}

// noteFact records when a fact has changed the days of pupils, and whether a notice shows that the queues were empty.
// users are the users of the effect.
func (w *watcher) noteFact(v *view, e attendance.Event, effect attendance.Effect, users []uint64) {
	f, _ := e.Detail.(attendance.Fact)
	zone := v.Params().Zone
	switch c := f.Content.(type) {
	case attendance.Notice:
		if c.Topic == attendance.KeyTopic {
			w.keyDays[f.ID] = c.Day
		}
		if w.provesDrained(c) {
			w.drained = max(w.drained, e.At-reserveDelay)
		}
	case attendance.Note, attendance.Correction, attendance.Observation:
		days := f.Days()
		if effect.Days == attendance.Always() { // The fact may have left any day.
			days = window(v.today)
		}
		w.recent.addDays(e.At, f.Subject(), zone, days)
		if f.Kind() != attendance.NoteFact {
			w.noteStatement(e, pupilDay{f.Days().Since, f.Subject()})
		}
	case attendance.Outage: // Deleting it makes absences due.
		for _, id := range users {
			w.recent.addDays(e.At, id, zone, c.Days())
		}
	case attendance.RollCall:
		if c.IsObserved { // Its observations have their own events.
			return
		}
		for _, id := range c.Missing {
			w.recent.addDays(e.At, id, zone, c.Days())
			w.noteStatement(e, pupilDay{c.Day, id})
		}
	}
}

// noteStatement records that an event has stored or deleted what staff state about a pupil's day.
func (w *watcher) noteStatement(e attendance.Event, d pupilDay) {
	w.stated[d] = true
	if e.Type == attendance.FactDeleted {
		w.deleted[d] = true
	}
}

// noteReturns records the accounts that a step of an undo has restored. Their events precede its decision.
func (w *watcher) noteReturns(v *view, decision attendance.Event) error {
	step, _ := decision.Detail.(attendance.UndoStep)
	for seq := max(step.First, v.Meta().FirstSeq); seq < decision.Seq; seq++ {
		e, err := v.Event(seq)
		if err != nil {
			return err
		}
		if d, isAccount := e.Detail.(attendance.UserChange); isAccount {
			w.returned[d.User.ID] = e.At
		}
	}
	return nil
}

// noteAudit records a restore, and a change of the settings.
func (w *watcher) noteAudit(v *view, at attendance.Millis, note attendance.AuditNote) {
	if restored, isRestore := note.RestoredAt(v.now); isRestore {
		w.restored, w.notedAt = max(w.restored, restored), at
	}
	if note.Action == attendance.ItemSetAction && note.Subject == backups.ConfirmedItem {
		// The old server may have run until the copy was confirmed.
		w.restored, w.notedAt = max(w.restored, at), at
	}
	if note.Action == attendance.ItemSetAction && note.Subject == SettingsItem(nil).Name() {
		clear(w.recent) // Either the earlier changes have their notices already, or messages were off.
	}
}

// joiners returns the users whom an event adds to a group.
func joiners(e attendance.Event) []uint64 {
	switch d := e.Detail.(type) {
	case attendance.GroupChange:
		return d.AddedMembers
	case attendance.MembershipChange:
		if !d.IsEmpty() {
			return d.Users
		}
	case attendance.Promotion:
		return d.Users
	}
	return nil
}

// provesDrained reports whether a changed notice proves that the queues of all nodes were empty. A reservation does, if
// its notice had to pass the holds.
func (w *watcher) provesDrained(n attendance.Notice) bool {
	if n.State != attendance.NoticeSending {
		return false
	}
	if n.Retracts || n.Released || n.IsBulletin() { // They have no holds.
		return false
	}
	if w.stated[pupilDay{n.Day, n.UserID}] { // An absence that a teacher has confirmed waits for no queue.
		return false
	}
	// A notice that was due before w.drained proves nothing new, because it ignores unreachable nodes. If the queues
	// were empty at 08:00:15, a notice from 08:00 may be reserved at 08:03 while a node is down.
	return n.Due >= w.drained
}

// changes returns the notices that must be created or replaced, and updates the list of the open ones.
func (w *watcher) changes(v *view) (changed []store.Notice, err error) {
	if err := w.follow(v); err != nil {
		return nil, err
	}

	// Add the pupils for whom time alone may change something: an attempt may time out, or a notice expire.
	for _, n := range w.open {
		if n.State == attendance.NoticeSending || v.now >= n.Expires {
			w.dirty[n.UserID] = true
		}
	}
	isPausing := w.scannedAt <= v.now && v.now < w.scannedAt+fullScanPause
	if v.now >= w.next || (w.allDirty && !isPausing) {
		w.beginFullScan(v)
	}
	delete(w.dirty, 0) // A fact that is not about a user has the subject 0.
	if len(w.dirty) == 0 {
		return nil, nil
	}

	// The day before the window is read, too, because its retractions must be stored as expired.
	stored, err := v.Notices(window(v.today).Widen(1))
	if err != nil {
		return nil, err
	}
	days, err := w.dirtyDays(v, stored)
	if err != nil {
		return nil, err
	}

	// Plan each day of the dirty pupils again.
	maps.DeleteFunc(w.bulletins, func(d pupilDay, _ []store.Notice) bool { return w.dirty[d.pupil] })
	for _, d := range days {
		p, err := v.plan(d.pupil, d.day)
		if err != nil {
			return nil, fmt.Errorf("cannot compute the attendance codes of user %d: %w", d.pupil, err)
		}
		if w.bulletins[d], err = v.dueBulletins(p); err != nil {
			return nil, err
		}
		p.joined, p.recent = w.joined[d.pupil], w.recent[d.pupil]
		p.returned, p.isTakenBack = w.returned[d.pupil], w.deleted[d]
		changed = append(changed, p.changes()...)
		delete(w.unknown, d)
		if slices.Contains(p.Codes().Unpadded(), attendance.Unknown) {
			w.unknown[d] = true
		}
		w.next = min(w.next, cmp.Or(p.nextDue(), w.next))
	}
	clear(w.dirty)
	for _, n := range changed {
		w.dirty[n.UserID] = true // The command may fail, so the next step evaluates the pupil again.
	}
	w.open = slices.DeleteFunc(stored, func(n store.Notice) bool { return !n.State.IsOpen() })
	return changed, nil
}

// beginFullScan marks all users to be planned again, and forgets the times that are too old to matter.
func (w *watcher) beginFullScan(v *view) {
	for id := uint64(1); id < v.Meta().NextUser; id++ {
		w.dirty[id] = true
	}
	w.allDirty, w.scannedAt = false, v.now
	w.next = v.Params().Zone.Start(v.today + 1)
	clear(w.counts)
	w.recent.forget(v.now - overdueAfter)
	isPast := func(_ uint64, at attendance.Millis) bool { return v.now-at > lookBack }
	maps.DeleteFunc(w.joined, isPast)
	maps.DeleteFunc(w.returned, isPast)
	// A session that is still running began two days ago at the earliest; see lookBack.
	isOld := func(d pupilDay, _ bool) bool { return d.day < v.today-2 }
	maps.DeleteFunc(w.stated, isOld)
	maps.DeleteFunc(w.unknown, isOld)
	maps.DeleteFunc(w.deleted, func(d pupilDay, _ bool) bool { return d.day < window(v.today).Since })
	maps.DeleteFunc(w.keyDays, func(_ uint64, day attendance.Day) bool { return day < v.today })
}

type pupilDay struct {
	day   attendance.Day
	pupil uint64
}

// dirtyDays returns the days of the dirty pupils that have a notice or may need one, in order.
//
// Besides today, yesterday may need a new notice: in a school with night sessions, and in any school until 01:00,
// because a message that was due at 23:50 expires at 00:50. So may any day that a recent event has changed: a roll call
// from paper turns Monday's unknown absence into a known one on Thursday.
func (w *watcher) dirtyDays(v *view, stored []store.Notice) (days []pupilDay, err error) {
	for _, n := range stored {
		if w.dirty[n.UserID] {
			days = append(days, pupilDay{n.Day, n.UserID})
		}
	}
	yesterday, err := v.register(v.today - 1)
	if err != nil {
		return nil, err
	}
	hasNights := yesterday.HasNights() || v.now < v.Params().Zone.Start(v.today)+hour
	for pupil := range w.dirty {
		phones, err := phonesOf(v.ReadTx, pupil)
		if err != nil {
			return nil, err
		}
		if len(phones) == 0 {
			continue
		}

		for day := window(v.today).Since; day <= v.today; day++ {
			isRunning := day == v.today || (day == v.today-1 && hasNights)
			if isRunning || w.recent.has(pupil, v.Params().Zone, day) {
				days = append(days, pupilDay{day, pupil})
			}
		}
	}
	slices.SortFunc(days, func(a, b pupilDay) int {
		return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(a.pupil, b.pupil))
	})
	return slices.Compact(days), nil
}
