package attendance

import (
	"slices"
)

// Attendance is not stored, but computed on each read from check-ins and from what staff have entered. For example, a
// check-in at 07:20 for school from 07:00 is late.
//
// Each session gets an attendance code, such as Present or Late, in a [Mark]. A record is an accepted check-in, and a
// claim is an offline check-in whose time comes from the user's phone. A seq is the sequence number of an event.

// EvalInput contains all the data needed to compute one person's attendance codes.
type EvalInput struct {
	Zone    Zone
	Groups  map[uint64]DaySet // days of membership, by group
	Entered []Fact            // schedules, holidays, leave notes, corrections and the like; ascending by Fact.Order
	Records []Sighting
	Claims  []Claim // ascending by time

	Observations Observations // teachers' marks, also from [RollCall.Observation], but not from clubs

	LastDays  []LastDay // days on which the person left all groups between two sessions
	Classless DaySet    // days on which a pupil is only in clubs, and need not attend
	IsStaff   bool      // the person is not a pupil, and so has no clubs; see [EvalInput.IsClub]

	Departments []uint64          // the groups that are not classes
	OtherKind   map[uint64]DaySet // days on which a department was a class, or a class a department
	CountsFrom  Day               // first day on which attendance counts; 0 for all days
	Closed      []ClosedMonth     // the closed months of Groups; see [EvalInput.Edition]

	known   *timetable // cache of Sessions; set only within EvaluateDays
	settles bool       // selects older leave rules; set only within [EvalInput.Settle]
}

// Sighting is an arrival or a departure, reduced to the fields that the attendance rules need.
type Sighting struct {
	Seq     uint64 // seq of the check-in's event; 0 for none
	At      Millis
	Kind    Kind
	Offline bool

	Remoteness Remoteness // the reason to suspect that it was made away from school; 0 for none
	IsBare     bool       // it has no evidence of presence at school; see [Evidence.IsBare]
	IsGuess    bool       // hadir has inferred Kind; set only on the days of [EvalInput.GuessDays]
}

// Evaluate computes a person's attendance codes for a day. The rules are described in docs/school/letters.md and
// docs/integrate/rules.md.
//
// All data in f counts, including data dated after asOf. asOf only determines whether a deadline has passed: with
// AbsentFrom at 08:00, a pupil without a check-in is NotYet as of 07:59, and Absent as of 08:00.
func Evaluate(f EvalInput, day Day, asOf Millis) DayResult {
	if !f.IsMember(day) {
		return DayResult{}
	}
	var near [maxNear]session // This stays on the stack, because one report may evaluate 100 000 days.
	j := newEvaluator(&f, day, asOf, near[:0])
	var records [usualSteps]Sighting
	// seen contains the check-ins that count. doubted contains the claims, or offline check-ins, that await a review.
	// Each of those is tried out, to flag the sessions whose code it would change.
	seen, doubted := j.admitClaims(records[:0])
	v := DayResult{Marks: j.marks(seen)}
	for i, m := range v.Marks {
		v.Marks[i] = j.awaitReturn(i, m)
	}
	for _, c := range doubted {
		for i, m := range j.marks(with(seen, c, c.At)) {
			if m.Code != v.Marks[i].Code {
				v.Marks[i].Flags |= ClaimPending
				v.Pending = append(v.Pending, c.Seq)
			}
		}
	}
	// The first session that is NotYet becomes Absent at its deadline, even if no data changes.
	if i := slices.IndexFunc(v.Marks, func(m Mark) bool { return m.Code == NotYet }); i >= 0 {
		leave := j.leave(i)
		v.NextChange = f.Zone.At(day, leave.AbsentFrom())
	}
	return v
}

// NeedsPerson reports whether a claim for a day needs a manual review: either it would change an attendance code, or
// there is no schedule to evaluate it against. f must also cover the two adjacent days.
func (f *EvalInput) NeedsPerson(claim uint64, day Day) bool {
	if !f.IsMember(day) || f.Version(day) == nil {
		return true
	}
	return slices.ContainsFunc([]Day{day, day - 1, day + 1}, func(d Day) bool {
		return slices.Contains(Evaluate(*f, d, 0).Pending, claim)
	})
}

// ArrivalAt returns the seq of the record or claim for an arrival at exactly t, or 0.
func (f *EvalInput) ArrivalAt(t Millis) (seq uint64) {
	if i := slices.IndexFunc(f.Records, func(x Sighting) bool { return x.Kind == In && x.At == t }); i >= 0 {
		return f.Records[i].Seq
	}
	if i := slices.IndexFunc(f.Claims, func(c Claim) bool { return c.Kind == In && c.At == t }); i >= 0 {
		return f.Claims[i].Seq
	}
	return 0
}

// IsMember reports whether the person is a member of any group on a day.
func (f *EvalInput) IsMember(day Day) bool {
	for _, days := range f.Groups {
		if days.Overlaps(day.Only()) {
			return true
		}
	}
	return false
}

// InAny reports whether the person is a member of one of the groups on a day.
func (f *EvalInput) InAny(day Day, groups ...uint64) bool {
	return slices.ContainsFunc(groups, func(g uint64) bool { return f.Groups[g].Overlaps(day.Only()) })
}

// Reach returns the days whose records and claims can affect the results for p. It always includes the following day,
// on which a stay may end. If a session is open at midnight, it includes two more days on each side of p.
//
// The previous day is included if its departure was corrected. For example, a correction to 14:00 replaces a check-out
// at 00:30, unless the person had returned at 18:30.
func (f *EvalInput) Reach(p DayRange) DayRange {
	usual := withNextDay(p)
	for session := range uint8(MaxSessions) {
		if f.Corrections(p.Since-1, session+1).out.Set {
			usual.Since = p.Since - 1
		}
	}
	if p.Len() > 1 && !f.HasNights() { // Without night sessions, the loop below would find nothing.
		return usual
	}
	for day := p.Since - 1; day <= p.Until; day++ {
		if slices.ContainsFunc(f.Sessions(day), Hours.openAtMidnight) {
			return p.Widen(nightReach)
		}
	}
	return usual
}

func withNextDay(p DayRange) DayRange { return DayRange{p.Since, p.Until + 1} }

// nightReach is the number of days on each side whose check-ins can affect a day if a session is open at midnight: the
// adjacent day, and the day into which that day's sessions extend.
const nightReach = 2

// openAtMidnight reports whether the session accepts check-ins on the day before or after its own day.
func (h Hours) openAtMidnight() bool { return h.Start+h.Opens < 0 || h.End+h.Closes >= DayMinutes }

// evaluator computes one person's attendance codes for one day. Its minutes count from the midnight that begins that
// day, so they are negative on the day before. In its methods, "session i" means near[i].
//
// It also contains the sessions of the adjacent days, because a stay may cross midnight. With a morning and an
// afternoon on each day, near has six sessions, first is 2, and today contains the hours of near[2] and near[3].
type evaluator struct {
	*EvalInput
	day   Day
	asOf  Millis
	reach DayRange  // days whose check-ins matter; see EvalInput.Reach
	today []Hours   // the sessions of day
	near  []session // the sessions of day-1, day and day+1, in order
	first int       // index in near of the first session of the day
}

// session is one of the sessions around an evaluator's day, with its corrections.
type session struct {
	Hours
	midnight Minute      // start of the session's own day: −DayMinutes, 0 or DayMinutes
	number   uint8       // on its day, counted from 1
	fix      Corrections // what staff have corrected in this session
}

// These methods return the session's times in the evaluator's minutes. With the usual margins, a session that starts at
// 07:00 and ends at 14:15 opens for arrivals at 05:30, and closes for departures at 18:15.
func (s *session) starts() Minute { return s.midnight + s.Start }
func (s *session) opens() Minute  { return s.starts() + s.Opens }
func (s *session) ends() Minute   { return s.midnight + s.End }
func (s *session) closes() Minute { return s.ends() + s.Closes }

// maxNear is the number of sessions in three days.
const maxNear = 3 * MaxSessions

// newEvaluator returns the evaluator for a day. near is an empty buffer for the sessions, and may be nil.
func newEvaluator(f *EvalInput, day Day, asOf Millis, near []session) evaluator {
	j := evaluator{EvalInput: f, day: day, asOf: asOf, reach: withNextDay(day.Only())}
	for d := day - 1; d <= day+1; d++ {
		sessions := f.Sessions(d)
		if d == day {
			j.today, j.first = sessions, len(near)
		}
		for i, h := range sessions {
			fix := f.Corrections(d, uint8(i+1))
			near = append(near, session{h, Minute(d-day) * DayMinutes, uint8(i + 1), fix})
			// Extend j.reach for a night session or a corrected departure, as [EvalInput.Reach] explains.
			if h.openAtMidnight() {
				j.reach = day.Only().Widen(nightReach)
			} else if fix.out.Set {
				j.reach.Since = min(j.reach.Since, d)
			}
		}
	}
	j.near = near
	return j
}

// newSessionEvaluator returns an evaluator for a session's day, and the session's index in it. The person must have
// that session.
func newSessionEvaluator(f *EvalInput, s DatedSession) (j evaluator, i int) {
	j = newEvaluator(f, s.Day, 0, nil)
	return j, j.first + int(s.Number) - 1
}

// dated returns session i with its day.
func (j *evaluator) dated(i int) DatedSession {
	s := &j.near[i]
	return DatedSession{j.day + Day(s.midnight/DayMinutes), s.number, s.Hours}
}

// minute returns the wall-clock time of t, in minutes since the midnight that begins j.day.
func (j *evaluator) minute(t Millis) Minute {
	const far = 10 // days; keeps the result from overflowing
	day, minute := j.Zone.Day(t)
	return Minute(min(max(day-j.day, -far), far))*DayMinutes + Minute(minute)
}
