package register

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// Roll is a class list: a group with the current attendance of its members, such as "7A: Ani is present, Budi is sick".
// Each member is shown in their running session, the one that the current time belongs to.
type Roll struct {
	Group   attendance.Group
	Members []Member // by name; shared with other callers

	CalledAt attendance.Millis // when the running session's roll call was saved; 0 for never. See also TakenAt
	NoGate   bool              // the school has no check-in point, so only teachers show who has come

	listsPresent bool // that roll call lists at least one member as present
}

// Only returns the class list with the members that keep selects.
func (r Roll) Only(keep func(Member) bool) Roll {
	var kept []Member
	for _, m := range r.Members {
		if keep(m) {
			kept = append(kept, m)
		}
	}
	r.Members = kept
	return r
}

// Counted returns the class list without the staff who get no attendance code, for example because the school does not
// track their attendance. ok is false if the list contains only such staff.
func (r Roll) Counted() (_ Roll, ok bool) {
	isUncounted := func(m Member) bool { return m.Role != attendance.Student && m.Code == 0 }
	if r.Group.Kind == attendance.Class || !slices.ContainsFunc(r.Members, isUncounted) {
		return r, true
	}
	r.Members = slices.DeleteFunc(slices.Clone(r.Members), isUncounted)
	return r, len(r.Members) > 0
}

// Session returns the session that most members are in, with the hours of the first of them. Its number is 0 if no
// member has one.
func (r Roll) Session() (most attendance.DatedSession) {
	if len(r.Members) == 0 {
		return most
	}
	// Usually all members are in the same session, and nothing needs to be counted.
	first, same := &r.Members[0].Session, 0
	for same < len(r.Members) && r.Members[same].Session.Is(first.Day, first.Number) {
		same++
	}
	if same == len(r.Members) {
		return *first
	}

	key := func(s attendance.DatedSession) [2]int { return [2]int{int(s.Day), int(s.Number)} }
	counts := make(map[[2]int]int)
	for _, m := range r.Members {
		if m.Session.Number != 0 {
			counts[key(m.Session)]++
		}
	}
	for i, m := range r.Members {
		if i == 0 || counts[key(m.Session)] > counts[key(most)] {
			most = m.Session
		}
	}
	return most
}

// Member is a person with the mark of one session: the computed attendance code with its times and flags. The mark is
// zero for a person who is in no group.
type Member struct {
	ID   uint64
	Name string
	Role attendance.Role
	attendance.Mark
	Session attendance.DatedSession

	Arrival    uint64            // sequence number of the check-in event at ArrivedAt; 0 for none
	SentHomeAt attendance.Millis // when the person was sent home ill on the day of the session; 0 for never
	NextChange attendance.Millis // when the mark or the presence may change without an event; 0 for never
	Notes      []attendance.Fact // the reports of sickness, leave or lateness for the session, by seq
	Lessons    InLessons         // zero in a roll call, and while lessons are off

	HasCorrectedCode bool // staff have set the attendance code by hand, so a note has no effect
	IsDisputed       bool // two teachers contradict each other; see [attendance.Dispute]
	IsLater          bool // the session does not accept check-ins yet, like an afternoon session at 09:00
	IsUncounted      bool // the day is before the school counts attendance

	presence  attendance.Presence // where the person is now, regardless of the attendance code
	remote    attendance.Sighting // see RemoteCheckIn
	discarded attendance.Millis   // see IsUnaccounted
	steady    attendance.Span     // the period in which only an event can change this value

	lostSince  attendance.Millis   // when the person went missing after being seen; see IsDoubtful
	absence    *attendance.Absence // nil unless the code is Absent or Unknown
	observedAt attendance.Millis   // when a teacher first marked the person in the session; 0 for never

	// These fields refer to the day of the session.
	groups   []uint64               // the groups of which the person is a member
	clubs    []uint64               // those of them that have no part in the person's school day
	turnouts attendance.OwnTurnouts // what the person adds to those groups' counts of who has come
}

// Arrived reports whether the person is present or late, or has come on a day without school.
func (m Member) Arrived() bool {
	return m.Code == attendance.Present || m.IsLate() || (m.Code == attendance.NoSchool && m.ArrivedAt != 0)
}

// IsLate reports whether the person has arrived late.
func (m Member) IsLate() bool { return m.Code == attendance.Late }

// Excused reports whether the person is sick, excused or on duty.
func (m Member) Excused() bool { return m.Code >= attendance.Sick && m.Code <= attendance.OnDuty }

// Missing reports whether the person is expected and has not come.
func (m Member) Missing() bool { return m.Code.IsMissing() }

// Skipping reports whether the person was at school, and missing at the roll call or in a lesson.
func (m Member) Skipping() bool {
	return m.Flags&attendance.NotInClass != 0 || m.Lessons.SkippedAt != 0
}

// HasLeave reports whether a note about leave in the session has one of the states.
func (m Member) HasLeave(states ...attendance.NoteState) bool {
	return slices.ContainsFunc(m.Notes, func(f attendance.Fact) bool {
		n, _ := f.Content.(attendance.Note)
		return n.Code != attendance.Late && slices.Contains(states, n.State)
	})
}

// shownTo returns the class list as the caller may see it. A caller who sees a class only as the counsellor does not
// see its staff, and the head of a club does not see its pupils.
func (r Roll) shownTo(view *access.Scope) Roll {
	switch {
	case view.SeesOnlyPupilsOf(r.Group.ID):
		return r.Only(func(m Member) bool { return m.Role == attendance.Student || view.Sees(m.ID) })
	case r.Group.Kind == attendance.Class || view.Everyone():
		return r
	}
	return r.Only(func(m Member) bool { return !view.KnowsOnlyFromClub(r.Group.ID, m.ID) })
}

// ReadMembers returns the attendance of those users who are active, sorted by name. It returns an error unless the
// caller may see all of the users.
func ReadMembers(s *access.Scope, users []uint64) ([]Member, error) {
	return readMembers(s, users, func(a Attendee) bool { return a.User.Active })
}

// ReadEveryone is like [ReadMembers], but includes deactivated users, who may still be at school.
func ReadEveryone(s *access.Scope, users []uint64) ([]Member, error) {
	return readMembers(s, users, func(Attendee) bool { return true })
}

func readMembers(s *access.Scope, users []uint64, keep func(Attendee) bool) ([]Member, error) {
	all := newAttendees(s, s.Now())
	s = s.ToView(all.today.Only())
	for _, id := range users {
		if err := s.Need(id); err != nil {
			return nil, err
		}
	}
	return all.members(users, keep)
}

// evaluate computes the attendance of everyone who is or may be on a group's class list.
func (all attendees) evaluate(group uint64) (j evaluated, err error) {
	register, err := all.register(all.today)
	if err != nil {
		return j, err
	}
	days := all.today.Only()
	if register.HasNights() {
		// A member's overnight session may belong to yesterday or tomorrow.
		days = days.Widen(1)
	}
	users, err := unchecked.Tx(all.s).MembersDuring(group, days)
	if err != nil {
		return j, err
	}
	// Add the members according to the memberships that are in effect. Without a quorum, those may lag behind today.
	users = attendance.Union(users, all.s.PeopleOf(group, store.Member))
	j.members = make([]Member, 0, len(users))
	for _, id := range users {
		a, err := all.running(id)
		if err != nil {
			return j, err
		}
		switch m, err := all.withLessons(a); {
		case err != nil:
			return j, err
		case all.isOnRoll(a, group):
			j.members = append(j.members, m)
		default:
			j.others = append(j.others, m)
		}
	}
	names.Sort(j.members, func(m Member) string { return m.Name })
	return j, nil
}

// isOnRoll reports whether a person is on a group's class list. The memberships that count for the day of the running
// session decide, even if they change during that day or its overnight session.
func (all attendees) isOnRoll(a Attendee, group uint64) bool {
	inEffect, _ := unchecked.Tx(all.s).Day() // Without a quorum, this can lag behind today.
	// The dated memberships decide for another day's session, for a deactivated user, and for today once its
	// memberships are in effect. Otherwise, and for a person without any group on that day, the memberships in effect
	// decide.
	if day := a.Session.Day; (day != all.today || day == inEffect || !a.User.Active) && a.Facts.IsMember(day) {
		return a.Facts.InAny(day, group)
	}
	return a.User.Active && all.s.Belongs(group, store.Member, a.User.ID)
}

// members returns the users that keep selects, by name.
func (all attendees) members(users []uint64, keep func(Attendee) bool) ([]Member, error) {
	members := make([]Member, 0, len(users))
	turnouts := unchecked.Tx(all.s).Turnouts(all.today.Only(), all.now)
	for _, id := range users {
		a, err := all.running(id)
		if err != nil {
			return nil, err
		}
		if !keep(a) {
			continue
		}
		if err := a.findUnknown(turnouts); err != nil {
			return nil, err
		}
		m, err := all.withLessons(a)
		if err != nil {
			return nil, err
		}
		members = append(members, m)
	}
	names.Sort(members, func(m Member) string { return m.Name })
	return members, nil
}

// member computes a person's entry on a class list, without the marks from lessons.
func (all attendees) member(a Attendee) Member {
	day := a.Session.Day
	v := a.Result(day)
	m := Member{ID: a.User.ID, Name: a.User.Name, Role: a.User.Role, Mark: a.markIn(v), NextChange: v.NextChange}
	m.Session = a.Session
	if len(v.Marks) == 0 { // A person without a group has no session.
		m.Session = attendance.DatedSession{Day: day}
	}
	m.IsLater = m.Session.Number != 0 && all.at < a.Facts.Zone.At(day, m.Session.Start+m.Session.Opens)
	m.IsUncounted = !a.Facts.Counts(day)
	m.steady = a.steady

	// Keep what is needed to decide later whether an absence is certain, and whether the roll call was taken.
	m.groups, m.turnouts = a.Facts.GroupsOn(day), a.Facts.OwnTurnouts(day)
	m.clubs = a.Facts.Clubs(day)
	m.lostSince = a.Facts.LostSince(m.Session, m.Mark)
	_, m.IsDisputed = a.Facts.Dispute(m.Session, m.Mark)
	if (m.Code == attendance.Absent || m.Code == attendance.Unknown) && m.Session.Number != 0 {
		m.absence = new(a.Facts.Absence(day, m.Session.Number))
	}
	if seen := a.Facts.Observations.In(day, m.Session.Number); len(seen) > 0 {
		m.observedAt = seen[0].At
	}

	// Add the details that pages show beside the attendance code.
	m.SentHomeAt = a.Facts.SentHomeIll(day, v.Marks).At
	m.Arrival = a.Facts.ArrivalAt(m.ArrivedAt)
	for _, f := range a.Facts.Entered {
		n, isNote := f.Content.(attendance.Note)
		if _, covers := n.In(m.Session); !isNote || !covers {
			continue
		}
		// A request waits no longer for a session for which staff have recorded leave.
		if n.State != attendance.Requested || a.Facts.Recorded(f, day, m.Session.Number) == 0 {
			m.Notes = append(m.Notes, f)
		}
	}
	m.HasCorrectedCode = a.Facts.Corrections(day, m.Session.Number).Code != 0

	// Determine where the person is now. That may change sooner than the attendance code does.
	m.presence = a.Facts.Presence(day, all.at)
	if m.Missing() && m.LeftAt == 0 && !m.presence.MayBeInside() && m.presence.Exit.Reason == 0 {
		m.presence.HasCome = false // The person has only come for an earlier session.
	}
	m.discarded = lastDiscarded(&a.Facts, m.Session)
	m.remote = decidingRemote(&a.Facts, day, all.at, m.presence)
	if at := m.presence.NextChange; at != 0 && (m.NextChange == 0 || at < m.NextChange) {
		m.NextChange = at
	}
	return m
}
