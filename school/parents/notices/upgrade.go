package notices

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// A notice is the stored state of a message to a guardian. A hold is a reason to delay it, and a retraction is a
// message that corrects an earlier one. The cluster's command level serves only as a marker of the release that has
// decided last; attendance.Level is the level of this release.
//
// A new release may compute other attendance codes and holds from the same records. Such a difference must not cause a
// message. So a sender that may follow an older release first adopts the decisions of that release:
//
//   - A message that the older release did not send becomes overdue, and waits for a person.
//   - A message that the older release did not retract stands until the pupil's attendance code changes again.
//   - A retraction that the older release delayed for a time correction waits for the answer to that correction.

// handoverTime is how long the previous sender may have needed to act. A newer message or check-in is handled as usual.
const handoverTime = 2 * minute

// baselineItem stores the result of the last adoption.
var baselineItem = items.Plain[baseline]("notice_baseline")

// baseline records the decisions of an older release that the notices themselves do not show.
type baseline struct {
	Level uint32 `json:"level"` // the command level at the adoption
	// IsUpgrading means that the adoption is unfinished or an older release may lead again, so a new leader repeats it.
	IsUpgrading bool `json:"upgrading,omitempty"`
	// Held lists the ids of the waiting retractions, and of the waiting messages that the adoption made overdue.
	Held     []uint64            `json:"held,omitempty"`
	Standing map[uint64]standing `json:"standing,omitempty"` // by the id of the notice
}

// standing describes a sent message whose attendance code has changed only through an upgrade.
type standing struct {
	Code  attendance.Code `json:"code"`  // the attendance code under the new rules
	Since uint64          `json:"since"` // the first event that the older release may have missed
}

// adoptionState is what a leader remembers about its adoption until its term ends, or a backup is restored.
type adoptionState struct {
	history     string // the id of the history to which the other fields apply
	adopted     uint32 // the command level at which this leader has finished an adoption
	isUpgrading bool   // as in baseline
	wasOff      bool   // messages were off at some time in this term
}

// followHistory forgets the adoption after a restore. The backup may be from an older release, although the leader's
// term and the command level are the same as before.
func (a *adoptionState) followHistory(history string) {
	if a.history != history {
		*a = adoptionState{history: history}
	}
}

// adoption contains what a sender must store before it sends anything.
type adoption struct {
	overdue    []store.Notice // the messages that must wait for a person
	baseline   baseline
	version    uint64 // the version of the stored baseline, for a compare-and-set
	hasChanged bool   // baseline differs from the stored baseline
}

// adopt does one step of an adoption. It stores the baseline first, because an overdue notice no longer shows that it
// was held. The adoption ends with the step that finds nothing left to store.
func (s *Sender) adopt(ctx context.Context) (wait time.Duration, _ error) {
	var a adoption
	err := s.cfg.View(ctx, access.Strong, func(tx *store.ReadTx) (err error) {
		a, err = s.leading.planAdoption(s.view(tx))
		return err
	})
	if err != nil {
		return 0, err
	}
	if a.hasChanged {
		return 0, s.storeBaseline(ctx, a)
	}
	if len(a.overdue) > 0 {
		return s.store(ctx, a.overdue)
	}
	s.leading.adopted, s.leading.isUpgrading = a.baseline.Level, a.baseline.IsUpgrading
	return 0, nil
}

// finishUpgrade stores that later leaders have nothing to adopt. It requires the command level of this release, which
// shows that every node is upgraded.
func (s *Sender) finishUpgrade(ctx context.Context) error {
	var a adoption
	err := s.cfg.View(ctx, access.Strong, func(tx *store.ReadTx) (err error) {
		a.baseline, a.version, err = baselineItem.Get(tx)
		return err
	})
	if err != nil {
		return err
	}
	a.baseline.IsUpgrading = false
	if err := s.storeBaseline(ctx, a); err != nil {
		return err
	}
	s.leading.isUpgrading = false
	return nil
}

func (s *Sender) storeBaseline(ctx context.Context, a adoption) error {
	item, err := baselineItem.Put(a.baseline)
	if err != nil {
		return err
	}
	key, err := access.NewKey(s.cfg.Rand)
	if err != nil {
		return err
	}
	result, err := s.cfg.Submit(ctx, attendance.SystemCommand(s.cfg.Node.Name(), key, item.IfVersion(a.version)))
	if err != nil {
		return err
	}
	if isRefused(result) {
		return fmt.Errorf("cannot store item %s: %s", item.Name, result.Outcome.Reason)
	}
	return nil
}

// planAdoption returns what an adoption still has to store.
func (t *leaderState) planAdoption(v *view) (adoption, error) {
	stored, version, err := baselineItem.Get(v.ReadTx)
	if err != nil {
		return adoption{}, err
	}
	a := adoption{baseline: baseline{Level: v.Meta().Level}, version: version}
	a.hasChanged = stored.Level != a.baseline.Level
	if stored.Level == attendance.Level && !stored.IsUpgrading { // The upgrade to this release is finished.
		return a, nil
	}

	notices, err := v.Notices(window(v.today))
	if err != nil {
		return adoption{}, err
	}
	if version == 0 && !v.hasOlderHistory(notices) {
		return a, nil
	}
	if a.overdue, err = t.withheld(v, notices); err != nil {
		return adoption{}, err
	}
	if a.baseline.Standing, err = v.findStanding(notices, stored); err != nil {
		return adoption{}, err
	}
	a.baseline.IsUpgrading = true
	a.baseline.Held = findHeld(notices, a.overdue, stored)
	a.hasChanged = a.hasChanged || !maps.Equal(stored.Standing, a.baseline.Standing) ||
		!slices.Equal(stored.Held, a.baseline.Held)
	return a, nil
}

// findHeld returns the new value of baseline.Held.
func findHeld(notices, overdue []store.Notice, stored baseline) (ids []uint64) {
	for _, n := range notices {
		isHeld := n.State == attendance.NoticeWaiting && (n.Retracts || containsID(overdue, n.ID))
		if isHeld || slices.Contains(stored.Held, n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func containsID(notices []store.Notice, id uint64) bool {
	return slices.ContainsFunc(notices, func(n store.Notice) bool { return n.ID == id })
}

// hasOlderHistory reports whether an older release may have decided about the messages of a school without a baseline.
// The signs are a node that is not upgraded, or something that an upgrade or an earlier sender has stored. A sent
// notice is such a sign, because this release stores a baseline before it sends anything.
func (v *view) hasOlderHistory(notices []store.Notice) bool {
	return v.Meta().Level < attendance.Level || v.ItemVersion(attendance.NewRulesItem) != 0 ||
		v.ItemVersion(keptSince.Name()) != 0 || slices.ContainsFunc(notices, store.Notice.MayHaveArrived)
}

// withheld returns the messages that the previous sender has held or found needless, marked as overdue.
func (t *leaderState) withheld(v *view, stored []store.Notice) (overdue []store.Notice, _ error) {
	planned, err := t.changes(v)
	if err != nil {
		return nil, err
	}
	if t.wasOff { // A person has switched messages on, perhaps weeks after the upgrade. That explains the new notices.
		planned = slices.DeleteFunc(planned, func(n store.Notice) bool { return !containsID(t.open, n.ID) })
	}
	// Add the stored unsent notices, except those that merely waited for their turn.
	for _, n := range t.open {
		if !containsID(planned, n.ID) && !v.waitsForGateway(n, stored) {
			planned = append(planned, n)
		}
	}

	// The previous sender had time for an old message. If it made no attempt, it had a reason.
	for _, n := range planned {
		isOld := n.Due < v.now-handoverTime && v.now < n.Expires
		if isOld && canBeHeld(n.Notice) && !n.Overdue && n.Fault == "" {
			n.Overdue = true
			overdue = append(overdue, n)
		}
	}
	return overdue, nil
}

// waitsForGateway reports whether a notice is queued behind an earlier notice that is being retried or was just sent.
func (v *view) waitsForGateway(n store.Notice, stored []store.Notice) bool {
	return slices.ContainsFunc(stored, func(other store.Notice) bool {
		isRetried := other.State == attendance.NoticeWaiting && other.Fault != ""
		return other.ID < n.ID && (isRetried || other.MayHaveArrived() && other.At >= v.now-handoverTime)
	})
}

// findStanding returns the sent messages that only the new rules would retract.
func (v *view) findStanding(notices []store.Notice, stored baseline) (map[uint64]standing, error) {
	since, err := v.FirstSince(v.now - handoverTime)
	if err != nil {
		return nil, err
	}

	all := make(map[uint64]standing)
	for _, n := range notices {
		if earlier, ok := stored.Standing[n.ID]; ok {
			all[n.ID] = earlier
			continue
		}
		if n.Retracts || !n.MayHaveArrived() {
			continue
		}
		p, err := v.plan(n.UserID, n.Day)
		if err != nil {
			return nil, err
		}
		if !p.find(n.Retraction()).State.IsOpen() && p.differsByRule(n) {
			all[n.ID] = standing{Code: p.mark(n.Session).Code, Since: since}
		}
	}
	return all, nil
}

// differsByRule reports whether a rule that older releases lack explains why a message names another attendance code
// than the present one. Any other difference comes from an entry that the previous sender has missed, such as a queued
// check-in, and needs its retraction. A release that changes the rules must add its cases here.
func (p plan) differsByRule(n store.Notice) bool {
	m := p.mark(n.Session)
	switch m.Code {
	case attendance.Unknown: // Up to 0.4.0, an absence needed less evidence.
		return true
	case attendance.NoSchool: // In 0.3.0, a pupil who was only in a club had to attend.
		return p.facts.Classless.Overlaps(p.day.Only())
	case attendance.Present, attendance.OnDuty: // In 0.3.0, a pupil who came despite leave could be late.
		return n.About == attendance.Late && m.Flags&attendance.Corrected == 0 && p.hasLeaveBefore(n.Seq)
	default:
		return false
	}
}

// hasLeaveBefore reports whether a note for the day was approved before an event.
func (l dayCodes) hasLeaveBefore(seq uint64) bool {
	return slices.ContainsFunc(l.facts.Entered, func(f attendance.Fact) bool {
		note, _ := f.Content.(attendance.Note)
		return note.State == attendance.Approved && note.Includes(l.day) && f.Seq < seq
	})
}

// stands reports whether only an upgrade has changed the attendance code since a message was sent. A later check-out or
// claim (a check-in whose time awaits approval) leaves an absence unknown, but is new evidence that the pupil was at
// school.
func (p plan) stands(n store.Notice) bool {
	s, ok := p.baseline.Standing[n.ID]
	if !ok || s.Code != p.mark(n.Session).Code {
		return false
	}
	hasRecord := slices.ContainsFunc(p.facts.Records, func(r attendance.Sighting) bool { return r.Seq >= s.Since })
	hasClaim := slices.ContainsFunc(p.facts.Claims, func(c attendance.Claim) bool { return c.Seq >= s.Since })
	return s.Code != attendance.Unknown || !hasRecord && !hasClaim
}

// readBaseline returns the stored baseline, which it decodes once for each view.
func (v *view) readBaseline() (baseline, error) {
	if v.baseline == nil {
		stored, _, err := baselineItem.Get(v.ReadTx)
		if err != nil {
			return baseline{}, err
		}
		v.baseline = &stored
	}
	return *v.baseline, nil
}
