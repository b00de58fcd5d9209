package notices

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// A pupil may seem absent only because a check-in has not reached the cluster yet, for example while the kiosk at the
// entrance is offline. A message about that absence would alarm the parents for nothing. This file computes holds: the
// reasons to delay a message until the doubt ends, or until a person decides to send it.
//
// A notice is the stored state of one message, and a retraction is a notice that corrects an earlier message. A gate is
// a device at which pupils check in. The examples use a session that accepts check-ins from 05:30 on, and has its
// cut-off at 08:00: pupils who are missing then become absent.

// Reason is the reason why a message is held. The values appear in the API. "With" names the fields of [Hold] that a
// reason sets.
type Reason string

// These reasons mean that a check-in may be missing. They end when their cause does, or when a teacher marks the pupil
// absent after the cut-off.
const (
	NoLeader     Reason = "no_leader"     // there is no leader, or it cannot prove yet that it knows all queues
	NodeAway     Reason = "node_away"     // with Name: a node, whose queue may contain check-ins, is unreachable
	Queued       Reason = "queued"        // check-ins wait in the queue of a node, in Redis, or behind a full disk
	SetAside     Reason = "set_aside"     // check-ins wait for an administrator: in a queue, or for their right time
	GateSilent   Reason = "gate_silent"   // with Name and Since: a gate has stopped sending requests
	GateDraining Reason = "gate_draining" // with Name: a gate is still delivering stored check-ins
	Bundle       Reason = "bundle"        // with Name: a machine's check-in awaits an administrator's decision
	Undecided    Reason = "undecided"     // with Name and Count: a check-in of the pupil awaits a review
	ClassMissing Reason = "class_missing" // with Count and Of: over half of the class is missing or late
	FewCards     Reason = "few_cards"     // the class has cards, but too few of its pupils have checked in
	Disputed     Reason = "disputed"      // two teachers contradict each other in the roll call

	// settling is the normal wait for a gate's first request after the due time. People do not see it.
	settling Reason = "settling"
)

// The reasons that only a person's decision ends.
const (
	Off       Reason = "off"       // messages are off, the settings are unreadable, or this is a restored copy
	Requested Reason = "requested" // with Name: a request for leave, not from a guardian, waits for a decision
	Restored  Reason = "restored"  // with Since: the state may lack check-ins and sent messages
	Overdue   Reason = "overdue"   // over an hour late, withheld before an upgrade, or the pupil joined late
)

// Hold is one reason to hold a message.
type Hold struct {
	Reason    Reason
	Name      string // the name of a node, a gate or a pupil
	Since     attendance.Millis
	Count, Of int
}

// canBeHeld reports whether holds apply to a notice: it waits, and has not been released by a person. They apply to a
// retraction only if it is overdue; see [plan.mayRepeatRetraction].
func canBeHeld(n attendance.Notice) bool {
	return n.State == attendance.NoticeWaiting && !n.Released && (!n.Retracts || n.Overdue)
}

// holdChecker computes the holds on notices, from one view of the state and one round of responses from the nodes.
type holdChecker struct {
	*view
	watcher     *watcher                        // what the leader has learned from the events
	corrections *incomplete.TimeCorrectionIndex // the records that a pending time correction would move
	reasons     incomplete.Reasons              // why the cluster may lack check-ins now
	away        []string                        // the nodes that did not answer
	gates       []gate
}

// holds returns all reasons to hold a notice.
func (in holdChecker) holds(n store.Notice) (holds []Hold, err error) {
	if n.Retracts { // A retraction is held only if the server may have sent it before a restore.
		return []Hold{{Reason: Restored, Since: cmp.Or(in.watcher.restored, n.Due)}}, nil
	}

	t, err := in.countsOf(classSession{n.GroupID, n.Day, n.Session})
	if err != nil {
		return nil, err
	}
	pupil := t.pupils[n.UserID]
	isShifted, err := in.isShifted(n)
	if err != nil {
		return nil, err
	}
	reasons := in.reasons
	if isShifted {
		reasons |= incomplete.WrongTime
	}

	// If a teacher marks the pupil absent at 08:20, no delayed check-in can matter. After a mark at 07:05 one can: the
	// pupil may have come at 07:30. The same applies to a mark at 08:03, if school starts at its cut-off of 08:00.
	if !pupil.isConfirmed || pupil.mayBeOnTime {
		holds = slices.Concat(in.clusterDoubts(reasons, n.Due), in.gateDoubts(t, pupil.user, n.Due))
	}
	if pupil.isUndecided {
		holds = append(holds, Hold{Reason: Undecided, Name: pupil.user.Name, Count: 1})
	}
	if pupil.isDisputed {
		holds = append(holds, Hold{Reason: Disputed})
	}
	if n.About == attendance.Late {
		holds = append(holds, latenessDoubts(t, pupil, n.Due)...)
	} else {
		holds = append(holds, in.absenceDoubts(t, pupil)...)
	}

	if pupil.isRequested {
		holds = append(holds, Hold{Reason: Requested, Name: pupil.user.Name})
	}
	// A restore at 06:30 may have lost check-ins of the session that opened at 05:30. A restore at 03:00 has not.
	if at := in.watcher.restored; at >= t.opens {
		holds = append(holds, Hold{Reason: Restored, Since: at})
	}
	if n.Overdue || pupil.isUnlisted { // The release that stored such a roll call would have withheld the message.
		holds = append(holds, Hold{Reason: Overdue})
	}
	return holds, nil
}

// isShifted reports whether a pending time correction would move a record on which a notice depends. A lateness depends
// on the pupil's own records. An absence also depends on whether the gate has worked, and so on the records of the
// classmates, or of the whole school if the pupil has no class.
func (in holdChecker) isShifted(n store.Notice) (bool, error) {
	if !in.corrections.Days().Overlaps(n.Day.Only()) {
		return false, nil
	}
	if n.About == attendance.Late {
		return in.corrections.Moves(n.Day, n.UserID), nil
	}

	l, err := in.dayCodes(n.UserID, n.Day)
	if err != nil {
		return false, err
	}
	classes := l.facts.Classes(n.Day)
	members, err := in.UsersOf(attendance.Effect{Groups: classes, Days: n.Day.Only()})
	if err != nil {
		return false, err
	}
	return len(classes) == 0 || in.corrections.Moves(n.Day, members...), nil
}

// countsOf returns the counts of a class's session, from the cache if it has them. It also brings the usage of the
// gates up to date.
func (in holdChecker) countsOf(s classSession) (t classCounts, err error) {
	t, isKnown := in.watcher.counts[s]
	if !isKnown {
		if t, err = readClassCounts(in.view, s); err != nil {
			return t, err
		}
		in.watcher.counts[s] = t
	}
	return t, in.watcher.usage.Follow(in.ReadTx, in.today)
}

// clusterDoubts returns the reasons why the cluster may lack check-ins that were made up to a due time.
//
// An unreachable node may have check-ins in its queue. It holds only the notices that became due after all queues were
// last known to be empty. If they were empty at 08:00:15 and a node fails at 08:01, a notice that was due at 08:00 is
// sent, and one that is due at 08:02 is held.
func (in holdChecker) clusterDoubts(reasons incomplete.Reasons, due attendance.Millis) (holds []Hold) {
	away := in.away
	if due < in.watcher.drained {
		reasons, away = reasons&^incomplete.NodeAway, nil
	}
	for _, name := range away {
		holds = append(holds, Hold{Reason: NodeAway, Name: name})
	}
	if reasons&(incomplete.NoLeader|incomplete.Behind|incomplete.NodeAway) != 0 && len(away) == 0 {
		holds = append(holds, Hold{Reason: NoLeader})
	}
	if reasons&(incomplete.Queued|incomplete.DiskFull) != 0 {
		holds = append(holds, Hold{Reason: Queued})
	}
	if reasons&(incomplete.SetAside|incomplete.WrongTime) != 0 {
		holds = append(holds, Hold{Reason: SetAside})
	}
	return holds
}

// gateDoubts returns the reasons why a gate may have kept a check-in that a pupil has made up to a due time.
func (in holdChecker) gateDoubts(t classCounts, pupil attendance.User, due attendance.Millis) (holds []Hold) {
	isEarlier := func(at attendance.Millis) bool { return at < t.dayBegins }
	// hasHabits means that a pupil of the class has used a gate on an earlier day.
	hasHabits := t.hasCheckIn(in.watcher.usage.First, isEarlier)
	for _, g := range in.gates {
		if !g.admits(in.ReadTx, pupil) {
			continue
		}

		// A machine's line that was set aside since the session opened may be an arrival that a wrong clock has
		// misdated. The key 0 stands for unreadable lines, which may be any pupil's.
		if max(g.bundled[pupil.ID], g.bundled[0]) >= t.opens {
			holds = append(holds, Hold{Reason: Bundle, Name: g.Name})
		}
		g = g.with(in.watcher.usage.Of(g.ID))
		if g.isUsedBy(t, hasHabits) {
			holds = append(holds, g.doubts(t, due, in.now)...)
		}
	}
	return holds
}

// latenessDoubts returns a hold if a check-in alone shows a lateness, and over half of the class are missing or late,
// such as 16 of 30. One or two such pupils cause no hold, unless no other pupil is expected.
func latenessDoubts(t classCounts, pupil pupilState, by attendance.Millis) []Hold {
	due, away := t.count(by)
	if pupil.isLate && 2*away > due && (away > 2 || away == due) {
		return []Hold{{Reason: ClassMissing, Count: away, Of: due}}
	}
	return nil
}

// absenceDoubts returns a hold if the pupil may be in class without a check-in. If few of the class have checked in, a
// pupil whom a teacher marked absent at 07:19 may have come at 07:30 and, like the others, not have checked in.
func (in holdChecker) absenceDoubts(t classCounts, pupil pupilState) []Hold {
	// The school and the class normally check in with cards, but few classmates did on this day.
	if !pupil.isConfirmed && !pupil.gateWorked && t.hasCards() && settings.Gate.IsOn(in.ReadTx) {
		return []Hold{{Reason: FewCards}}
	}
	return nil
}

// IsInDoubt reports whether a pupil who counts as absent in a session may nevertheless be at school. That is so if the
// message is held because a check-in may be missing, or was held for that reason until it expired. Gateway errors do
// not count. The report is from [Sender.LeadersReport].
func IsInDoubt(s *access.Scope, pupil uint64, day attendance.Day, session uint8, report *Report) (bool, error) {
	v := newView(unchecked.Tx(s), Settings{}, s.Now())
	p, err := v.plan(pupil, day)
	if err != nil || p.code(session) != attendance.Absent {
		return false, err
	}
	a := p.facts.Absence(day, session)
	if a.IsUnlisted {
		return true, nil
	}

	isDoubt := func(h Hold) bool { return h.Reason != Off && h.Reason != Requested && h.Reason != Overdue }
	holdsOf := report.holdsLookup()
	return slices.ContainsFunc(p.notices, func(n store.Notice) bool {
		if n.Session != session || n.About != attendance.Absent || n.Retracts {
			return false
		}
		if n.Released || n.Fault != "" { // The message has passed its holds.
			return false
		}

		n = asOf(n, v.now)
		if n.State == attendance.NoticeExpired {
			// Holds are not stored. A notice that expired without an attempt was held, unless it was overdue from the
			// start. An upgrade also makes held notices overdue, and lists them in the baseline.
			wasHeld := !n.Overdue || slices.Contains(p.baseline.Held, n.ID)
			return !a.IsConfirmed && wasHeld && !p.hasRequest(n.NoticeKey)
		}
		return slices.ContainsFunc(holdsOf(n), isDoubt) || (report != nil && slices.Contains(report.Settling, n.ID))
	}), nil
}
