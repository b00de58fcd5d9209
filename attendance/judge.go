package attendance

import (
	"slices"
)

// Facts are what the letters of one person depend on.
type Facts struct {
	Zone    Zone
	Groups  map[uint64]Periods // days of membership, by group
	Entered []Fact             // about the person, the site and any group; ascending by Seq
	Records []Sighting
	Claims  []Claim    // ascending by time
	Missed  []RollCall // at which the person was missing

	LastDays []LastDay // on which the person left between two sessions
}

// Sighting is the time of an arrival or a departure.
type Sighting struct {
	Seq     uint64 // of its event; 0 for none
	At      Millis
	Kind    Kind
	Offline bool
}

// Judge returns the letters of a person on a day; docs/school/letters.md has the rules. All facts count, also those
// after asOf, which only decides whether a deadline has passed.
func Judge(f Facts, day Day, asOf Millis) Verdict {
	if !f.IsMember(day) {
		return Verdict{}
	}
	var near [maxNear]session // on the stack: a recap judges 100 000 days
	j := newJudge(&f, day, asOf, near[:0])
	seen, doubted := j.admitClaims()
	v := Verdict{Marks: j.marks(seen)}
	for _, c := range doubted {
		for i, m := range j.marks(with(seen, In, c.At)) {
			if m.Code != v.Marks[i].Code {
				v.Marks[i].Flags |= ClaimPending
				v.Pending = append(v.Pending, c.Seq)
			}
		}
	}
	if i := slices.IndexFunc(v.Marks, func(m Mark) bool { return m.Code == NotYet }); i >= 0 {
		v.NextChange = f.Zone.At(day, j.today[i].AbsentFrom)
	}
	return v
}

// NeedsPerson reports whether a person has to decide a claim for a day: it would change a letter, or there is no
// schedule to judge it by. f must cover the two adjacent days, too.
func (f *Facts) NeedsPerson(claim uint64, day Day) bool {
	if !f.IsMember(day) || f.Version(day) == nil {
		return true
	}
	return slices.ContainsFunc([]Day{day, day - 1, day + 1}, func(d Day) bool {
		return slices.Contains(Judge(*f, d, 0).Pending, claim)
	})
}

// ArrivalAt returns the event of the record or the claim of an arrival at a time, or 0.
func (f *Facts) ArrivalAt(t Millis) (seq uint64) {
	if i := slices.IndexFunc(f.Records, func(x Sighting) bool { return x.Kind == In && x.At == t }); i >= 0 {
		return f.Records[i].Seq
	}
	if i := slices.IndexFunc(f.Claims, func(c Claim) bool { return c.Kind == In && c.At == t }); i >= 0 {
		return f.Claims[i].Seq
	}
	return 0
}

// IsMember reports whether the person is a member of some group on a day.
func (f *Facts) IsMember(day Day) bool {
	for _, days := range f.Groups {
		if days.Overlaps(day.Only()) {
			return true
		}
	}
	return false
}

// InAny reports whether the person is a member of one of the groups on a day.
func (f *Facts) InAny(day Day, groups ...uint64) bool {
	return slices.ContainsFunc(groups, func(g uint64) bool { return f.Groups[g].Overlaps(day.Only()) })
}

// Reach returns the days whose records and claims can matter during a period. They are more if a session is open at
// midnight.
func (f *Facts) Reach(p Period) Period {
	for day := p.Since - 1; day <= p.Until; day++ {
		if slices.ContainsFunc(f.Sessions(day), Hours.openAtMidnight) {
			return p.Widen(nightReach)
		}
	}
	return p
}

// nightReach is in days: the adjacent one, and the one into which its sessions reach.
const nightReach = 2

func (h Hours) openAtMidnight() bool { return h.Start+h.Opens < 0 || h.End+h.Closes >= DayMinutes }

// judge decides one day. Its minutes count from the midnight that begins that day.
type judge struct {
	*Facts
	day   Day
	asOf  Millis
	reach Period // see Facts.Reach
	today []Hours
	near  []session // of the day before, the day and the day after, in order
	first int       // index in near of the first session of the day
}

// session is a session on the day that begins at midnight.
type session struct {
	Hours
	midnight Minute
}

func (s session) starts() Minute { return s.midnight + s.Start }
func (s session) opens() Minute  { return s.starts() + s.Opens }
func (s session) ends() Minute   { return s.midnight + s.End }
func (s session) closes() Minute { return s.ends() + s.Closes }

// maxNear is the number of sessions in three days.
const maxNear = 3 * MaxSessions

func newJudge(f *Facts, day Day, asOf Millis, near []session) judge {
	j := judge{Facts: f, day: day, asOf: asOf, reach: day.Only()}
	for d := day - 1; d <= day+1; d++ {
		sessions := f.Sessions(d)
		if d == day {
			j.today, j.first = sessions, len(near)
		}
		for _, h := range sessions {
			near = append(near, session{h, Minute(d-day) * DayMinutes})
			if h.openAtMidnight() {
				j.reach = day.Only().Widen(nightReach)
			}
		}
	}
	j.near = near
	return j
}

// minute returns the minute on the wall clock at t.
func (j *judge) minute(t Millis) Minute {
	const far = 10 // days; keeps the result from overflowing
	day, minute := j.Zone.Day(t)
	return Minute(min(max(day-j.day, -far), far))*DayMinutes + Minute(minute)
}

// admitClaims returns the records within reach with the claims that count without a person, and the other claimed
// arrivals.
func (j *judge) admitClaims() (seen []Sighting, doubted []Claim) {
	from, until := j.Zone.Bounds(j.reach)
	for _, x := range j.Records {
		if from <= x.At && x.At < until {
			seen = append(seen, x)
		}
	}
	for _, c := range j.Claims {
		switch {
		case c.At < from || c.At >= until:
		case j.isHarmless(c, seen):
			seen = with(seen, c.Kind, c.At)
		case c.Kind == In:
			doubted = append(doubted, c)
		}
	}
	return seen, doubted
}

// isHarmless reports whether a false claim would gain no letter: a check-in at its delivery would be the arrival for
// the same session, with the same code. Likewise, a departure replaces another one only if its delivery would.
func (j *judge) isHarmless(c Claim, seen []Sighting) bool {
	claimed, delivered := j.marks(with(seen, c.Kind, c.At)), j.marks(with(seen, c.Kind, c.Delivered))
	for i, m := range j.marks(seen) {
		if claimed[i].ArrivedAt != m.ArrivedAt {
			return delivered[i].ArrivedAt != m.ArrivedAt && delivered[i].Code == claimed[i].Code
		}
		if c.Kind == Out && claimed[i].LeftAt != m.LeftAt {
			return m.LeftAt == 0 || delivered[i].LeftAt != m.LeftAt
		}
	}
	return true
}

// with returns a copy of seen with a claimed time.
func with(seen []Sighting, kind Kind, at Millis) []Sighting {
	return append(slices.Clip(seen), Sighting{Kind: kind, At: at, Offline: true})
}

// stay has the first arrival and the last departure of a session; zero for none.
type stay struct{ in, out Sighting }

func (s *stay) add(x Sighting) {
	switch {
	case x.Kind == In && (s.in.At == 0 || x.At < s.in.At):
		s.in = x
	case x.Kind == Out && x.At > s.out.At:
		s.out = x
	}
}

func (s stay) mark(code Code) Mark {
	m := Mark{Code: code, ArrivedAt: s.in.At, LeftAt: s.out.At}
	if s.in.Offline || s.out.Offline {
		m.Flags = Offline
	}
	return m
}

// marks returns the marks of the day if exactly these sightings count.
func (j *judge) marks(seen []Sighting) []Mark {
	if len(j.today) == 0 {
		var all stay
		for _, x := range seen {
			if day, _ := j.Zone.Day(x.At); day == j.day {
				all.add(x)
			}
		}
		return []Mark{all.mark(NoSchool)}
	}
	stays := j.arrivals(seen)
	for _, x := range seen {
		if x.Kind != Out {
			continue
		}
		if i := j.sessionOfDeparture(j.minute(x.At), stays[:]); i >= 0 {
			stays[i].add(x)
		}
	}
	marks := make([]Mark, len(j.today))
	for i, h := range j.today {
		marks[i] = j.mark(uint8(i+1), h, stays[j.first+i])
	}
	return marks
}

// arrivals returns the stays of the near sessions, without departures.
func (j *judge) arrivals(seen []Sighting) (stays [maxNear]stay) {
	for _, x := range seen {
		if x.Kind != In {
			continue
		}
		if i := j.sessionOfArrival(j.minute(x.At)); i >= 0 {
			stays[i].add(x)
		}
	}
	return stays
}

// sessionOfArrival returns the index of the open session that starts nearest, else of the next one on the same day,
// else −1.
func (j *judge) sessionOfArrival(at Minute) int {
	distance := func(s session) Minute { return max(at-s.starts(), s.starts()-at) }
	best := -1
	for i, s := range j.near {
		if s.opens() <= at && at <= s.ends() && (best < 0 || distance(s) < distance(j.near[best])) {
			best = i
		}
	}
	if best >= 0 {
		return best
	}
	return slices.IndexFunc(j.near, func(s session) bool { return s.midnight <= at && at < s.starts() })
}

// sessionOfDeparture returns the index of the latest open session to which the person had come, else of the latest open
// one, else −1.
func (j *judge) sessionOfDeparture(at Minute, stays []stay) int {
	latest := -1
	for i, s := range slices.Backward(j.near) {
		if at < s.opens() || at > s.closes() {
			continue
		}
		if came := stays[i].in.At; came != 0 && j.minute(came) < at {
			return i
		}
		latest = max(latest, i)
	}
	return latest
}

// mark returns the mark of the session with a number.
func (j *judge) mark(number uint8, h Hours, s stay) Mark {
	fix, excuse := j.rulings(number)
	s = stay{j.override(s.in, fix.In), j.override(s.out, fix.Out)}
	m := s.mark(fix.Code)
	late := j.minute(m.ArrivedAt) - h.Start
	switch {
	case fix.Code != 0:
	case m.ArrivedAt != 0:
		m.Code = Present
		if late > h.Tolerance {
			m.Code = Late
		}
		j.flagStay(&m, h, excuse)
	case excuse != 0:
		m.Code = excuse
	case j.asOf < j.Zone.At(j.day, h.AbsentFrom):
		m.Code = NotYet
	default:
		m.Code = Absent
	}
	if m.Code == Late && m.ArrivedAt != 0 {
		m.Late = max(late, 0)
	}
	if fix != (Correction{}) {
		m.Flags |= Corrected
	}
	j.flagRollCall(&m, number)
	return m
}

// flagRollCall flags a person who was missing at a roll call between the arrival and the departure.
func (j *judge) flagRollCall(m *Mark, number uint8) {
	came := m.Code == Present || (m.Code == Late && m.ArrivedAt != 0) // without a time, a late one may have come after it
	for _, r := range j.Missed {
		atSchool := came && m.ArrivedAt <= r.At && (m.LeftAt == 0 || m.LeftAt > r.At)
		if atSchool && r.Day == j.day && r.Session == number {
			m.Flags |= NotInClass
			m.NotInClassAt = max(m.NotInClassAt, r.At)
		}
	}
}

// flagStay adds the flags of a person who has arrived.
func (j *judge) flagStay(m *Mark, h Hours, excuse Code) {
	switch early := h.End - j.minute(m.LeftAt); {
	case m.LeftAt != 0 && early > h.EarlyTolerance:
		m.LeftEarly = early
		m.Flags |= LeftEarly
	case m.LeftAt == 0 && j.minute(j.asOf) > h.End+h.Closes:
		m.Flags |= NoCheckOut
	}
	if excuse != 0 {
		m.Flags |= CameAlthoughExcused
	}
}

// rulings returns the latest correction of a session, and the code of its latest approved note; zero for none.
func (j *judge) rulings(number uint8) (fix Correction, excuse Code) {
	for _, fact := range j.Entered {
		switch c := fact.Content.(type) {
		case Correction:
			if c.Day == j.day && c.Session == number {
				fix = c
			}
		case Note:
			if c.excuses() && c.Covers(j.day, number) {
				excuse = c.Code
			}
		}
	}
	return fix, excuse
}

func (j *judge) override(x Sighting, o Override) Sighting {
	switch {
	case !o.Set:
		return x
	case o.At == NoTime:
		return Sighting{}
	}
	return Sighting{At: j.Zone.At(j.day, o.At)}
}
