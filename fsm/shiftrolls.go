package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file applies a time correction, which moves the events that a wrong clock has dated, to roll calls. A roll call
// is for one session, such as Tuesday morning. Each version that a teacher stores is a save, and a roll call with all
// its saves is a history. For example, on Tuesday the clock shows Monday, so a save overwrites Monday's roll call. The
// correction moves that save to Tuesday, and rebuilds both roll calls from their saves.
//
// In names, "right" means by the correct clock. An observation is the teacher's mark for one member. Unmentioned
// members are in a save's lists only because of an earlier save or other evidence.

// shiftRoll moves a save of a roll call to its correct time and session. It does nothing if no member of the group has
// such a session.
func (a *applier) shiftRoll(x misdated, call attendance.RollCall) error {
	from, err := a.historyOf(x, x.ID)
	if err != nil {
		return err
	}
	i := from.find(x)
	if i < 0 {
		return nil
	}
	s := from.saves[i]
	look, ok, err := a.rightLookOfRoll(x, s)
	if err != nil || !ok {
		return err
	}
	s.right = store.Dating{
		At: x.rightTimeOf(s), Day: look.Session.Day, Session: look.Session.Number, Afterwards: look.Afterwards,
	}

	other, _, err := found(a.RollCall(call.GroupID, s.right.Day, s.right.Session))
	if err != nil {
		return err
	}
	to, err := a.otherHistory(x, from, other.ID)
	if err != nil {
		return err
	}
	to.session = s.right
	return a.redate(from, to, []save{s}, a.deriveRoll)
}

// rightLookOfRoll returns the correct session and time of the save s. Members can have different hours, so it uses the
// first member of the group who has such a session. ok is false if no member has.
func (a *applier) rightLookOfRoll(x misdated, s save) (_ attendance.Look, ok bool, _ error) {
	call, _ := s.Content.(attendance.RollCall)
	members, err := a.MembersDuring(call.GroupID, call.Days())
	if err != nil {
		return attendance.Look{}, false, err
	}
	for _, user := range members {
		if look, ok, err := a.rightLook(x, user, s.right.Day, s.right.Session); err != nil || ok {
			return look, ok, err
		}
	}
	return attendance.Look{}, false, nil
}

// deriveRoll rebuilds a roll call from its history. The content is that of the session's last save, and the
// observations follow from all saves. If the session has no save left, the roll call is deleted.
func (a *applier) deriveRoll(h history) error {
	h = withDefaultMarks(h)
	f := attendance.Fact{ID: h.stored.ID}
	for i, s := range h.saves {
		call, _ := s.Content.(attendance.RollCall)
		if s.replacedBy != 0 { // A time correction has given this save another time or session.
			call.Day, call.Session = s.right.Day, s.right.Session
			call.At, call.Afterwards = s.right.At, s.right.Afterwards
			if call.SavedAt != 0 {
				call.SavedAt = s.right.At
			}
		}

		previous, _ := f.Content.(attendance.RollCall)
		// From MentionLevel on, the saves of the session build on each other. The second branch is the rule of older
		// releases, which their log entries still need: it skips a save that a later save overrides.
		if a.level >= attendance.MentionLevel && h.holds(s) {
			if call.IsObserved && h.isRearranged(i) {
				call = rebaseRoll(call, previous)
			}
			f.Content = call
		} else if h.counts(s) {
			// A member of both Missing and Present stays missing only if the previous save of this session says so.
			call.Missing = attendance.Minus(call.Missing, attendance.Minus(call.Present, previous.Missing))
			f.Content = call
		}
	}
	if err := a.deriveObservations(h, f, rolls{a}); err != nil {
		return err
	}
	return a.saveDerived(h, f)
}

// withDefaultMarks returns a history in which the default marks that still apply count as mentioned. Up to 0.8.0, an
// API request that created a roll call marked the members whom it omitted absent, unless there was evidence about them.
// Such a mark applies unless an earlier save of the correct session has mentioned the member.
//
// For example, Tuesday's roll call is saved under Monday. The clock is fixed, and a request reports only Ani as absent.
// It finds no roll call, and so marks everyone absent. After the time correction, the others have the teacher's marks.
func withDefaultMarks(h history) history {
	h.saves = slices.Clone(h.saves)
	var mentioned []uint64
	for i, s := range h.saves {
		call, _ := s.Content.(attendance.RollCall)
		if s.isCreation() {
			call.Unmentioned = attendance.Minus(call.Unmentioned, attendance.Minus(call.Missing, mentioned))
			h.saves[i].Content = call
		}
		if h.holds(s) {
			listed := attendance.Union(call.Missing, call.Present)
			mentioned = attendance.Union(mentioned, attendance.Minus(listed, call.Unmentioned))
		}
	}
	return h
}

// rebaseRoll returns call with the lists that it would have had if it had followed previous, the preceding save of the
// correct session. A member whom previous lists as missing stays missing, unless call marks that member present.
func rebaseRoll(call, previous attendance.RollCall) attendance.RollCall {
	call.Present = attendance.Minus(call.Present, call.Unmentioned)
	found := attendance.Minus(call.Present, call.Missing)
	missed := attendance.Minus(call.Missing, attendance.Union(call.Present, call.Unmentioned))

	call.Missing, call.Unmentioned = attendance.Union(missed, attendance.Minus(previous.Missing, found)), nil
	return call
}

// rolls is the observer for roll calls. A member may be marked both present and absent, for example after leaving the
// room.
type rolls struct{ *applier }

func (rolls) owns(f attendance.Fact, o attendance.Observation) bool {
	call, _ := f.Content.(attendance.RollCall)
	return o.IsOfRoll() && o.GroupID == call.GroupID && o.Day == call.Day && o.Session == call.Session
}

func (rolls) listed(s save) map[uint64]attendance.Code {
	call, _ := s.Content.(attendance.RollCall)
	if !call.IsObserved {
		return nil
	}

	all := make(map[uint64]attendance.Code)
	for _, user := range call.Missing {
		all[user] = attendance.Absent
	}
	for _, user := range call.Present { // This overrides Missing, which may only repeat an earlier save.
		all[user] = attendance.Present
	}
	return all
}

// isAboutAll is true only for a roll call without observations. It lists just the missing members, and so implies that
// all others were present.
func (rolls) isAboutAll(s save) bool {
	call, _ := s.Content.(attendance.RollCall)
	return !call.IsObserved
}

func (r rolls) observe(
	s save, user uint64, saw attendance.Code, at attendance.Millis,
) (_ attendance.Observation, ok bool, _ error) {
	f, err := r.scheduleOn(user, s.right.Day)
	if err != nil {
		return attendance.Observation{}, false, err
	}
	call, _ := s.Content.(attendance.RollCall)
	session := numberedSession(&f, s.right.Day, s.right.Session)
	return f.LookAtRoll(session, at).Observation(user, call.GroupID, saw), session.Number != 0, nil
}

func (rolls) isAlike(a, b attendance.Code) bool {
	return (a == attendance.Absent) == (b == attendance.Absent)
}

func (rolls) keepsEarlier() bool { return true }
