package notices

import (
	"errors"
	"slices"

	"hadir/attendance"
	"hadir/school/incomplete"
	"hadir/store"
)

// Reason is why a message is held. The values are those of the API.
type Reason string

// The reasons.
const (
	Off          Reason = "off"           // messages are switched off, the settings are unreadable, or this is a copy
	NoLeader     Reason = "no_leader"     // or the leader cannot prove yet that it knows all queues
	NodeAway     Reason = "node_away"     // with Name
	Queued       Reason = "queued"        // check-ins wait in the queue of a node, in Redis, or behind a full disk
	SetAside     Reason = "set_aside"     // check-ins wait for an administrator: in a queue, or for their right time
	GateSilent   Reason = "gate_silent"   // with Name and Since
	GateDraining Reason = "gate_draining" // with Name
	Bundle       Reason = "bundle"        // with Name: lines of a machine wait for an administrator
	Undecided    Reason = "undecided"     // with Count: claims of phones and other reviews
	Requested    Reason = "requested"     // with Name: a request for leave, not from a guardian, waits for a decision
	ClassMissing Reason = "class_missing" // with Count and Of
	Restored     Reason = "restored"      // with Since: the state may lack check-ins and sent messages
	Overdue      Reason = "overdue"

	// settling is a wait of some seconds in the normal course. People do not see it.
	settling Reason = "settling"
)

// Hold is one reason to hold a message.
type Hold struct {
	Reason    Reason
	Name      string // of a node, a gate or a pupil
	Since     attendance.Millis
	Count, Of int
	// NotTaken marks a ClassMissing whose session is not taken. Only the roll or more arrivals end it, and no release.
	NotTaken bool
}

// canBeHeld reports whether holds apply to a notice: it waits, is no retraction, and has not been released by a person.
func canBeHeld(n attendance.Notice) bool {
	return n.State == attendance.NoticeWaiting && !n.Retracts && !n.Released
}

// clusterHolds returns the reasons why the cluster may lack check-ins that were made up to a due time.
//
// A node that is away holds only the notices that no reservation has covered. If all queues were empty at 08:00:15 and
// a node fails at 08:01, a notice of 08:00 passes, and a notice of 08:02 is held.
func (in inspection) clusterHolds(due attendance.Millis) (holds []Hold) {
	reasons, away := in.reasons, in.away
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

// sitting is one session of one class.
type sitting struct {
	class   uint64
	day     attendance.Day
	session uint8
}

// tally is what the hold needs of a sitting. It changes only with events.
type tally struct {
	pupils             []uint64 // ascending
	unknown            []uint64 // the pupils whose absence is unknown, because the session is not taken
	missing, undecided int
	roll               attendance.RollCall // if it was taken after the start; else zero
	requests           map[uint64]string   // the names of the pupils with an open request that is not a guardian's
	dayBegins          attendance.Millis
	opens              attendance.Millis // the earliest opening of the session
	gatesSince         attendance.Millis // gates that were last heard before this time are out of use
}

// missedAt returns the time of the roll call if it names a pupil as missing, and else 0.
func (t tally) missedAt(pupil uint64) attendance.Millis {
	if !slices.Contains(t.roll.Missing, pupil) {
		return 0
	}
	return t.roll.At
}

func readTally(v *view, s sitting) (t tally, err error) {
	members, errMembers := v.MembersDuring(s.class, s.day.Only())
	reviews, err := v.openReviews()
	if err := errors.Join(errMembers, err); err != nil {
		return t, err
	}
	call, err := v.RollCall(s.class, s.day, s.session)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return t, err
	}
	roll, _ := call.Content.(attendance.RollCall)

	t.dayBegins, t.opens = v.Params().Zone.Start(s.day), v.now
	t.requests = make(map[uint64]string)
	for _, id := range slices.Sorted(slices.Values(members)) {
		l, err := v.letters(id, s.day)
		if err != nil {
			return t, err
		}
		if !l.isPupil() || !l.has(s.session) || !l.facts.InAny(s.day, s.class) {
			continue
		}
		m, h := l.mark(s.session), l.hours[s.session-1]
		t.pupils, t.opens = append(t.pupils, id), min(t.opens, l.at(h.Start+h.Opens))
		isUnknown, err := v.isUnknown(l, s.session)
		if err != nil {
			return t, err
		}
		if isUnknown {
			t.unknown = append(t.unknown, id)
		}
		if roll.At >= l.at(h.Start) {
			t.roll = roll
		}
		if m.Code == attendance.Absent || (m.Code == attendance.NotYet && m.Leave == 0) {
			t.missing++
		}
		// A tally of 07:59 may still be in use at 08:00, when the letter has become A. So every pupil who is not late
		// is examined as for an absence.
		key := attendance.NoticeKey{Session: s.session, About: attendance.Absent}
		if m.Code == attendance.Late {
			key.About = attendance.Late
		}
		if l.hasRequest(key, false) {
			t.requests[id] = l.user.Name
		}
		// An undecided arrival counts from midnight, or from an earlier opening, to the end of the session at 14:00.
		inSession := func(tap attendance.Tap) bool {
			return tap.Kind == attendance.In && l.at(min(0, h.Start+h.Opens)) <= tap.At && tap.At <= l.at(h.End)
		}
		if m.Code != attendance.Present && (m.Flags&attendance.ClaimPending != 0 ||
			slices.ContainsFunc(reviews[id], inSession)) {
			t.undecided++
		}
	}
	t.gatesSince, err = gatesSince(v, s)
	return t, err
}

// inspection examines the holds in one state.
type inspection struct {
	*view
	watcher *watcher
	reasons incomplete.Reasons
	away    []string // the nodes that did not answer
	gates   []gate
}

// holds returns all reasons to hold a notice.
func (in inspection) holds(n store.Notice) ([]Hold, error) {
	s := sitting{n.GroupID, n.Day, n.Session}
	t, known := in.watcher.tallies[s]
	if !known {
		var err error
		if t, err = readTally(in.view, s); err != nil {
			return nil, err
		}
		in.watcher.tallies[s] = t
	}

	holds, missedAt := in.clusterHolds(n.Due), t.missedAt(n.UserID)
	for _, g := range in.gates {
		// A teacher who misses the pupil at 08:20 knows more about 08:00 than a gate. One who did at 07:05 does not.
		if missedAt < n.Due && g.serves(in.ReadTx, n.GroupID, t.pupils) {
			holds = append(holds, g.holds(t, n.Due, in.now)...)
		}
	}
	if t.undecided > 0 && n.About == attendance.Late {
		holds = append(holds, Hold{Reason: Undecided, Count: t.undecided})
	}
	if name, ok := t.requests[n.UserID]; ok {
		holds = append(holds, Hold{Reason: Requested, Name: name})
	}
	notTaken := n.About == attendance.Absent && slices.Contains(t.unknown, n.UserID)
	// More than a fifth of the class is missing, such as 7 pupils of 30, and no teacher has missed this pupil.
	if notTaken || (missedAt == 0 && t.missing*5 > len(t.pupils)) {
		holds = append(holds, Hold{Reason: ClassMissing, Count: t.missing, Of: len(t.pupils), NotTaken: notTaken})
	}
	// A restore at 06:30 may have lost check-ins of the session that opened at 05:30. A restore at 03:00 has not.
	if at := in.watcher.restored; at >= t.opens {
		holds = append(holds, Hold{Reason: Restored, Since: at})
	}
	if n.Overdue {
		holds = append(holds, Hold{Reason: Overdue})
	}
	return holds, nil
}
