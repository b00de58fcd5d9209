package notices

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// This file serves the staff at the front desk and the homeroom teachers. It lists the notices, and applies a person's
// decision to send a held or failed message, or to discard it.
//
// A notice is the stored state of one message to one guardian's phone. It is open while it is waiting, sending or
// failed. A hold is a reason to delay it, such as an offline card reader. A retraction is a notice that corrects an
// earlier message.

// State is the displayed state of a notice: the name of an attendance.NoticeState, or Held.
type State string

// Held is the state of a waiting notice that has a hold.
const Held State = "held"

// States returns all states.
func States() []State {
	return []State{Held, "failed", "waiting", "sending", "sent", "withdrawn", "discarded", "expired", "told"}
}

// Item is a notice with the details that are displayed beside it.
type Item struct {
	store.Notice
	Shown                  State
	Holds                  []Hold
	Pupil, Class, Guardian string // names; Guardian is empty if the number has been changed since
}

// asOf returns a notice with its state at the time now. An open notice that expires at 14:00 is expired from then on,
// even if the sender has not stored that yet.
func asOf(n store.Notice, now attendance.Millis) store.Notice {
	if n.State.IsOpen() && now >= n.Expires {
		n.State = attendance.NoticeExpired
	}
	return n
}

// isCurrent reports whether a teacher may see a notice and decide about it.
//
// That holds for the notices about today, those that have changed today, and those that have not expired. At 01:00 on
// Tuesday it holds for an absence in Monday's night from 22:00 to 06:00. An older retraction is current only while it
// is open.
func isCurrent(s *access.Scope, n store.Notice) bool {
	if n.Day == s.Today() || n.At >= s.Params().Zone.Start(s.Today()) {
		return true
	}
	if n.Retracts && !n.State.IsOpen() {
		return false
	}
	return s.Now() < n.Expires
}

var errNotCurrent = problem.Forbidden(problem.RuleCurrentMessages, "Teachers see the messages of today only.")

// Filter selects notices. Its zero value selects the current ones: those of today and of a running night, those that
// have changed today, and the open ones.
type Filter struct {
	Days            attendance.DayRange
	UserID, GroupID uint64
	Type            string
	State           State
}

// FilterParams returns the parameters that ReadFilter reads.
func FilterParams() []string {
	return []string{"date", "from", "to", "user_id", "group_id", "type", "state"}
}

// ReadFilter reads the filters of a list.
func ReadFilter(q *input.Query) Filter {
	f := Filter{UserID: q.ID("user_id"), GroupID: q.ID("group_id"), Type: q.Text("type"), State: State(q.Text("state"))}
	if q.Has("date") || q.Has("from") || q.Has("to") {
		f.Days = q.Dates(attendance.Dates{Last: attendance.Forever}).Days()
	}
	if !slices.Contains([]string{"", "absent", "late", "retraction"}, f.Type) {
		q.Wrong("type", invalid.Choice, "absent, late, retraction")
	}
	if f.State != "" && !slices.Contains(States(), f.State) {
		q.Wrong("state", invalid.Choice, "held, failed, waiting, sending, sent, withdrawn, discarded, expired, told")
	}
	return f
}

// List returns the notices that a filter selects, sorted by id and without names. The report is from
// [Sender.LeadersReport].
func List(s *access.Scope, f Filter, report *Report) (items []Item, err error) {
	if err := s.NeedToTellParents(); err != nil {
		return nil, err
	}

	isDated, days := f.Days != attendance.DayRange{}, f.Days
	if !isDated {
		// These days contain every current notice.
		days = window(s.Today()).Widen(1)
	}
	// Only a caller who sees the whole school may look up older days.
	seesAll := s.Everyone()
	if isDated && !seesAll && days.Within(window(s.Today())).IsEmpty() {
		return nil, errNotCurrent
	}
	stored, err := unchecked.Tx(s).Notices(days)
	if err != nil {
		return nil, err
	}
	holdsOf := report.holdsLookup()
	for _, n := range stored {
		item := Item{Notice: asOf(n, s.Now())}
		item.Shown, item.Holds = State(item.State.String()), holdsOf(item.Notice)
		if len(item.Holds) > 0 {
			item.Shown = Held
		}
		isVisible := (isDated && seesAll) || isCurrent(s, n)
		if !f.selects(item) || !isVisible {
			continue
		}

		mayHandle, err := s.TellsParents(n.UserID)
		if err != nil {
			return nil, err
		}
		if mayHandle {
			items = append(items, item)
		}
	}
	slices.SortFunc(items, func(a, b Item) int { return cmp.Compare(a.ID, b.ID) })
	return items, nil
}

// selects reports whether an item matches the filter, in which a zero field matches anything.
func (f Filter) selects(item Item) bool {
	return cmp.Or(f.UserID, item.UserID) == item.UserID && cmp.Or(f.GroupID, item.GroupID) == item.GroupID &&
		cmp.Or(f.Type, item.Type()) == item.Type() && cmp.Or(f.State, item.Shown) == item.Shown
}

// AddNames sets the names in items.
func AddNames(state structure.Reader, items []Item) error {
	tx := unchecked.Tx(state)
	for i := range items {
		item := &items[i]
		pupil, errPupil := tx.User(item.UserID)
		class, errClass := className(tx, item.GroupID)
		all, err := tx.GuardiansOf(item.UserID)
		if err := errors.Join(errPupil, errClass, err); err != nil {
			return err
		}
		item.Pupil, item.Class = pupil.Name, class
		if j := slices.IndexFunc(all, func(g attendance.Guardian) bool { return g.Phone == item.Phone }); j >= 0 {
			item.Guardian = all[j].Name
		}
	}
	return nil
}

// GatewayFault returns the gateway's error code from the latest attempt among the items that are being retried. It
// returns "" if there are none, or if the gateway has accepted a message since then.
func GatewayFault(items []Item) (fault string) {
	var latest attendance.Millis
	for _, item := range items {
		isRetried := item.Fault != "" && item.State.IsOpen() && item.State != attendance.NoticeFailed
		if (isRetried || item.State == attendance.NoticeSent) && item.At >= latest {
			latest, fault = item.At, item.Fault
		}
	}
	return fault
}

// HasPhone reports whether a message about a pupil can reach a guardian.
func HasPhone(s *access.Scope, pupil uint64) (bool, error) {
	if err := s.NeedWithinReach(pupil); err != nil {
		return false, err
	}
	phones, err := phonesOf(unchecked.Tx(s), pupil)
	return len(phones) > 0, err
}

// MaxIDs bounds the notices of one decision.
const MaxIDs = 5_000

// Decision is a person's decision to send or discard notices.
type Decision struct {
	IDs     []uint64
	Discard bool // false sends them despite their hold, or retries them after a failure
}

// ReadDecision reads the ids of a decision.
func ReadDecision(in *input.Body, discard bool) (Decision, error) {
	ids, _ := in.IDs("ids", MaxIDs)
	in.Require("ids", len(ids) > 0 || in.IsWrong("ids"))
	return Decision{ids, discard}, in.Done()
}

// apply returns a notice after the decision. A waiting or failed notice can be sent or discarded, and an expired notice
// can only be discarded.
func (d Decision) apply(n store.Notice) store.Notice {
	switch {
	case n.State == attendance.NoticeExpired && d.Discard:
		n.State = attendance.NoticeDiscarded
	case n.State != attendance.NoticeWaiting && n.State != attendance.NoticeFailed:
	case d.Discard:
		n.State = attendance.NoticeDiscarded
	case n.State == attendance.NoticeFailed:
		n.State, n.Fault = attendance.NoticeWaiting, "" // it may be held again
	case canBeHeld(n.Notice):
		n.Released = true // It is sent despite its holds.
	}
	return n
}

// maxRounds bounds the attempts to change notices that the sender changes at the same time.
const maxRounds = 3

// Decide records a decision in the audit trail, and returns the number of notices that it has changed. The others were
// sent or settled meanwhile. A repetition under the same key completes the first request, and changes nothing else.
func Decide(ctx context.Context, c *access.Caller, key string, d Decision) (changed int, err error) {
	note := attendance.Audit{Action: auditActions[Send], Subject: fmt.Sprint(len(d.IDs))}
	if d.Discard {
		note.Action = auditActions[Discard]
	}
	note.Note = input.Shorten(fmt.Sprint(d.IDs), attendance.MaxNote/2)
	return decide(ctx, c, key, note, d.pending)
}

// decide records an entry in the audit trail, and stores the notices that changes returns. changes must check
// permissions.
func decide(
	ctx context.Context, c *access.Caller, key string, note attendance.Audit,
	changes func(*access.Scope) ([]store.Notice, error),
) (changed int, err error) {
	var pending []store.Notice
	read := func() error {
		_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
			pending, err = changes(s)
			return err
		})
		return err
	}
	// The first read checks the permissions before anything is recorded.
	if err := read(); err != nil {
		return 0, err
	}
	recorded, err := c.AuditChange(ctx, key, note)
	if err != nil {
		return 0, err
	}

	var refused []uint64 // in the last round
	for round := range maxRounds {
		if err := read(); err != nil {
			return changed, problem.NotDone(key, err)
		}
		// A repeated request leaves alone the notices that have changed since the first request. Later rounds retry
		// only the notices that were refused.
		pending = slices.DeleteFunc(pending, func(n store.Notice) bool {
			isDone := recorded.Outcome.Replayed && n.Seq >= recorded.Outcome.Seq
			return isDone || (round > 0 && !slices.Contains(refused, n.ID))
		})

		var stored int
		stored, refused, err = putAs(ctx, c, pending)
		if err != nil {
			return changed + stored, problem.NotDone(key, err) // Those before the failure are stored.
		}
		changed += stored
		if len(refused) == 0 {
			break
		}
	}
	return changed, nil
}

// putAs proposes notices in the name of a caller. It returns the ids of those that have changed since they were read.
func putAs(ctx context.Context, c *access.Caller, all []store.Notice) (stored int, refused []uint64, err error) {
	var mu sync.Mutex
	stored, err = putAll(all, func(n store.Notice) (cluster.Result, error) {
		result, err := c.Step(ctx, n.Put())
		if err == nil || result.Outcome.Reason != attendance.FactChanged {
			return result, err
		}

		mu.Lock()
		defer mu.Unlock()
		refused = append(refused, n.ID)
		return result, nil
	})
	return stored, refused, err
}

// pending returns the notices that the decision changes, or a problem unless the caller may decide about all.
func (d Decision) pending(s *access.Scope) ([]store.Notice, error) {
	if err := s.NeedToTellParents(); err != nil {
		return nil, err
	}
	if !d.Discard { // A restored copy must send nothing while the original server may be running.
		if err := backups.RefuseCopy(unchecked.Tx(s)); err != nil {
			return nil, err
		}
	}
	isKept, err := keptFilter(s)
	if err != nil {
		return nil, err
	}

	var all []store.Notice
	for _, id := range d.IDs {
		n, err := unchecked.Tx(s).Notice(id)
		if err != nil {
			return nil, err
		}
		if err := s.NeedToTellParentsOf(n.UserID); err != nil {
			return nil, err
		}

		switch {
		// A bulletin reports no attendance code, and is not for staff to decide. They could otherwise repeat the
		// message about an arrival, or discard the confirmation of a leave request.
		case n.IsBulletin():
			return nil, fmt.Errorf("notice %d: %w", id, store.ErrNotFound)
		case isKept(n): // The notice is recent enough to be decided.
			all = append(all, asOf(n, s.Now()))
		case !s.Everyone():
			return nil, errNotKept
		}
	}
	return d.changes(all), nil
}

// changes returns those of some notices that the decision changes, with the change applied.
func (d Decision) changes(all []store.Notice) (changed []store.Notice) {
	for _, n := range all {
		if next := d.apply(n); next != n {
			changed = append(changed, next)
		}
	}
	return changed
}
