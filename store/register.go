package store

import (
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Register loads what [attendance.Evaluate] needs to compute people's attendance codes for a range of days:
// memberships, schedules, notes, teachers' marks and check-ins. It reads the data that people share only once, so use
// one Register for a whole report. It is valid as long as its transaction.
//
// An attendance code, also called a letter, is a result such as present, late or absent. A fact is entered data, such
// as a schedule or a leave note. The site is the whole school, and a record is an accepted check-in.
type Register struct {
	// CodesOnly speeds up reads that need only attendance codes. It reads check-ins from the index instead of their
	// events, so it cannot tell whether one was made away from school. Codes and minutes late are unaffected.
	CodesOnly bool

	tx     *ReadTx
	period attendance.DayRange
	site   attendance.EvalInput // the data that all people share
	first  attendance.Day       // first day whose records are all retained; see firstDay

	staffPauses attendance.DaySet // days on which staff attendance was switched off

	rollCalls map[uint64][]attendance.RollCall    // see rollCallsOf
	closed    map[uint64][]attendance.ClosedMonth // by group; see closedMonths

	prefetched prefetched
	spare      evidence          // see recycle
	overlayGap seqRange          // see hasOverlay
	classDays  attendance.DaySet // see daysWithClasses; nil until it is read

	// The last argument and result of factsFor. The next person usually is in the same class.
	lastGroups map[uint64]attendance.DaySet
	lastFacts  []attendance.Fact
}

// evidence contains the two lists of an [attendance.EvalInput] that grow with each day.
type evidence struct {
	records      []attendance.Sighting
	observations attendance.Observations
}

// recycle removes the check-ins and the observations from a result of Read. The next Read reuses their memory.
func (g *Register) recycle(f *attendance.EvalInput) {
	g.spare = evidence{f.Records[:0], f.Observations[:0]}
	f.Records, f.Observations = nil, nil
}

// Register returns a Register for the days in p.
func (r *ReadTx) Register(p attendance.DayRange) (*Register, error) {
	first, err := r.firstDay()
	if err != nil {
		return nil, err
	}
	site, err := r.SiteFacts(p.Widen(1))
	if err != nil {
		return nil, err
	}
	pauses, err := r.StaffPauses()
	if err != nil {
		return nil, err
	}
	return &Register{
		tx: r, period: p, site: site, first: first, staffPauses: pauses,
		rollCalls: make(map[uint64][]attendance.RollCall), closed: make(map[uint64][]attendance.ClosedMonth),
	}, nil
}

// SiteFacts returns the facts about groups and the site for the days in p. A read-only transaction caches the result,
// because a page needs it for many rows.
func (r *ReadTx) SiteFacts(p attendance.DayRange) (f attendance.EvalInput, err error) {
	f, isKept := r.sites[p]
	if !isKept {
		if f, err = r.readSiteFacts(p); err != nil || r.tx.Writable() {
			return f, err
		}
		if r.sites == nil {
			r.sites = make(map[attendance.DayRange]attendance.EvalInput)
		}
		r.sites[p] = f
	}
	f.Entered = slices.Clone(f.Entered)
	return f, nil
}

func (r *ReadTx) readSiteFacts(p attendance.DayRange) (f attendance.EvalInput, err error) {
	f = attendance.EvalInput{Zone: r.params.Zone, CountsFrom: r.params.CountsFrom}
	if f.Entered, err = r.FactsBySeq(0, p); err != nil {
		return f, err
	}
	err = r.readGroupKinds(&f)
	return f, err
}

// readGroupKinds sets f.OtherKind and f.Departments, which are the same for every range of days.
func (r *ReadTx) readGroupKinds(f *attendance.EvalInput) (err error) {
	for _, kept := range r.sites { // Any cached range will do.
		f.OtherKind, f.Departments = kept.OtherKind, kept.Departments
		return nil
	}

	if f.OtherKind, err = r.otherKinds(); err != nil {
		return err
	}
	f.Departments, err = r.Departments()
	return err
}

// Departments returns the ids of all groups that are not classes, including archived groups. The caller must not modify
// the result.
func (r *ReadTx) Departments() (ids []uint64, err error) {
	for _, kept := range r.sites { // Any cached range will do.
		return kept.Departments, nil
	}

	groups, err := r.AllGroups()
	if err != nil {
		return nil, err
	}
	archived, err := r.ArchivedGroups()
	if err != nil {
		return nil, err
	}

	for _, g := range append(groups, archived...) {
		if g.Kind != attendance.Class {
			ids = append(ids, g.ID)
		}
	}
	return ids, nil
}

// FactsBySeq is like FactsAbout, but sorts the facts by their last change; see [attendance.Fact.Order].
func (r *ReadTx) FactsBySeq(subject uint64, p attendance.DayRange) ([]attendance.Fact, error) {
	all, err := r.FactsAbout(subject, p)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, attendance.CompareOrder)
	return all, nil
}

// Read returns a user and the data needed to compute the user's attendance codes, or ErrNotFound.
//
// The state machine infers the direction of some card scans from this data; see [ReadTx.DirectionFor]. A change that
// alters such a direction needs a new command level. The scenario "exits" in tests/compat pins them.
func (g *Register) Read(user uint64) (attendance.User, attendance.EvalInput, error) {
	u, err := g.tx.User(user)
	if err != nil {
		return u, attendance.EvalInput{}, err
	}
	f, err := g.facts(u)
	return u, f, err
}

// ScheduleOf returns the data that determines a user's sessions during p. For the zero user, it returns the site's
// data.
func (r *ReadTx) ScheduleOf(u attendance.User, p attendance.DayRange) (attendance.EvalInput, error) {
	g, err := r.Register(p)
	if err != nil {
		return attendance.EvalInput{}, err
	}
	if u.ID == 0 {
		return g.site, nil
	}
	return g.entered(u)
}

// entered returns a user's memberships and the facts that people have entered, such as schedules and notes. It omits
// observations and check-ins; see facts.
func (g *Register) entered(u attendance.User) (f attendance.EvalInput, err error) {
	f = g.site
	f.IsStaff = u.Role != attendance.Student
	if f.Groups, err = g.evaluatedDays(u); err != nil {
		return f, err
	}
	// Decide for which groups a day counts if the user changed groups during that day.
	if err := g.settle(u, &f); err != nil {
		return f, err
	}
	if f.Classless, err = g.classless(u, &f); err != nil {
		return f, err
	}
	err = g.addEntered(u, &f, g.period.Widen(1))
	return f, err
}

// addEntered sets f.Entered to the facts about the site, the groups in f.Groups and some days of the user, in their
// order.
func (g *Register) addEntered(u attendance.User, f *attendance.EvalInput, days attendance.DayRange) (err error) {
	f.Entered, err = g.tx.FactsAbout(u.ID, days)
	if err != nil {
		return err
	}
	for _, fact := range g.factsFor(f.Groups) {
		// A special day, such as a holiday, may have an exception that limits its dates for this user.
		if s, ok := fact.Content.(attendance.SpecialDay); ok && s.Except.UserID == u.ID {
			fact.Content = s.For(u.ID)
		}
		f.Entered = append(f.Entered, fact)
	}
	slices.SortFunc(f.Entered, attendance.CompareOrder)
	return nil
}

// factsFor returns the facts about the site and the given groups. Filtering them once here saves Evaluate from skipping
// the facts of other groups on each day.
func (g *Register) factsFor(groups map[uint64]attendance.DaySet) []attendance.Fact {
	if g.lastFacts != nil && maps.EqualFunc(groups, g.lastGroups, bothSet) {
		return g.lastFacts
	}
	isMember := func(group uint64) bool { return groups[group] != nil }
	g.lastGroups, g.lastFacts = groups, []attendance.Fact{}
	for _, fact := range g.site.Entered {
		if named := fact.NamedGroups(); len(named) == 0 || slices.ContainsFunc(named, isMember) {
			g.lastFacts = append(g.lastFacts, fact)
		}
	}
	return g.lastFacts
}

// bothSet reports whether a and b are both non-nil or both nil.
func bothSet(a, b attendance.DaySet) bool { return (a != nil) == (b != nil) }

// facts returns the complete input of [attendance.Evaluate] for a user.
func (g *Register) facts(u attendance.User) (f attendance.EvalInput, err error) {
	if f, err = g.entered(u); err != nil {
		return f, err
	}
	if f.Closed, err = g.closedMonths(f.Groups); err != nil {
		return f, err
	}
	if f.Observations, err = g.observations(u.ID, f.Groups); err != nil {
		return f, err
	}
	f.Observations = f.WithoutClubs(f.Observations)
	// Flag the absent marks that a later restore of a backup has made unreliable.
	if err := g.tx.markDoubted(&f); err != nil {
		return f, err
	}

	from, until := f.Zone.Bounds(f.Reach(g.period))
	if f.Claims, err = g.claims(u.ID, from, until); err != nil {
		return f, err
	}
	f.Records, err = g.sightingsInto(g.spare.records, u.ID, from, until)
	if err != nil {
		return f, err
	}
	g.spare.records = nil
	// If a correction has discarded a record, later duplicates of that record count in its place.
	repeats, err := g.tx.repeatsOfDiscarded(f)
	if err != nil {
		return attendance.EvalInput{}, err
	}
	// A duplicate also counts if it follows a check-in in the other direction.
	reversals, err := g.tx.reversals(u.ID, f.Records, f.Claims, repeatsPerRead)
	if err != nil {
		return attendance.EvalInput{}, err
	}
	reversals = slices.DeleteFunc(reversals, func(x attendance.Sighting) bool { return slices.Contains(repeats, x) })
	f.Records = append(append(f.Records, repeats...), reversals...)
	err = g.tx.readExits(u.ID, &f)
	return f, err
}

// evaluatedDays returns, by group, the days for which a user gets attendance codes. These are the days of membership,
// except those on which the account was inactive, staff attendance was paused, or records may have been deleted.
func (g *Register) evaluatedDays(u attendance.User) (map[uint64]attendance.DaySet, error) {
	excluded, err := g.tx.InactiveDays(u)
	if err != nil {
		return nil, err
	}
	if g.first > 0 {
		excluded = excluded.With(attendance.DayRange{Until: g.first})
	}
	groups := make(map[uint64]attendance.DaySet)
	all, err := g.tx.MembershipsOf(u.ID)
	if err != nil {
		return nil, err
	}
	for _, m := range all {
		for _, p := range slices.Concat(excluded, g.pauses(u, m.Group)) {
			m.Days = m.Days.Without(p)
		}
		if m.Part == Member && m.Days.Overlaps(g.period.Widen(1)) {
			groups[m.Group] = m.Days
		}
	}
	return groups, nil
}

// sightings returns a user's records in the form that Evaluate needs. It includes all that were first seen in [from,
// until), and possibly some later ones.
func (g *Register) sightings(user uint64, from, until attendance.Millis) ([]attendance.Sighting, error) {
	return g.sightingsInto(nil, user, from, until)
}

// sightingsInto is like sightings, but overwrites buffer if that is large enough.
func (g *Register) sightingsInto(
	buffer []attendance.Sighting, user uint64, from, until attendance.Millis,
) (all []attendance.Sighting, err error) {
	r := g.tx
	// A record may have been first seen up to one duplicate window before its own time, by which it is indexed.
	until += r.params.Window
	rows := g.userDays(user, attendance.UTCDay(from), attendance.UTCDay(until))
	all = slices.Grow(buffer[:0], len(rows))
	plain := attendance.Sighting{}.With(attendance.Evidence{}, user)
	for _, row := range rows {
		if row.at < from || row.at >= until {
			continue
		}
		// The index row suffices unless a later event has changed the record.
		if g.CodesOnly && !g.hasOverlay(row.seq) {
			plain.Seq, plain.Kind = row.seq, row.kind
			plain.At = row.at
			all = append(all, plain)
			continue
		}
		record, err := g.record(row)
		if err != nil {
			return nil, err
		}
		// Before attendance.SchoolDayLevel, an accepted offline check-in could lower FirstSeenAt to any earlier day.
		// Ignore such a time.
		if day, _ := r.params.Zone.Day(record.At - r.params.Window); record.FirstSeenAt < r.params.Zone.Start(day) {
			record.FirstSeenAt = record.At
		}

		x := attendance.Sighting{Seq: row.seq, Kind: record.Kind, At: record.FirstSeenAt, Offline: record.Offline}
		all = append(all, x.With(record.Evidence, user))
	}

	// Look for proof of presence if a check-in seems to come from elsewhere (Remoteness). If any does, also look for
	// proof for the check-ins that have no evidence of their place (IsBare).
	hasRemote := slices.ContainsFunc(all, func(x attendance.Sighting) bool { return x.Remoteness != 0 })
	for i, x := range all {
		if x.Remoteness != 0 || (x.IsBare && hasRemote) {
			if all[i], err = r.withDuplicates(x, user); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

// withDuplicates returns x with the evidence of any duplicate that proves the person was at school. For example, a
// pupil checks in over the internet at 06:50, and scans a card at the gate at 06:52. The scan is a duplicate, but shows
// that the pupil is there.
func (r *ReadTx) withDuplicates(x attendance.Sighting, user uint64) (attendance.Sighting, error) {
	for _, seq := range r.Trail(x.Seq, 0, MaxPage) {
		e, err := r.Event(seq)
		if err != nil {
			return x, err
		}
		if better := x.With(e.Evidence(), user); e.Type.IsDuplicate() && better.Refutes(x.Remoteness) {
			x = better
		}
	}
	return x, nil
}

// claims returns a user's offline check-ins in [from, until) that await a review. Unless g.CodesOnly is set, it adds
// from their events whether each was made away from school.
func (g *Register) claims(user uint64, from, until attendance.Millis) ([]attendance.Claim, error) {
	all, err := g.tx.Claims(user, from, until)
	if err != nil || g.CodesOnly {
		return all, err
	}

	for i, c := range all {
		e, err := g.tx.Event(c.Seq)
		if err != nil {
			return nil, err
		}
		all[i].Remoteness, all[i].IsBare = e.Evidence().Remoteness(), e.Evidence().IsBare(user)
	}
	return all, nil
}

// record returns the record of an index row. With g.CodesOnly, it does not read the event, and sets only the id, the
// kind and the times.
func (g *Register) record(row timeRow) (attendance.Record, error) {
	if g.CodesOnly {
		return g.tx.withOverlay(attendance.Record{ID: row.seq, Kind: row.kind, At: row.at, FirstSeenAt: row.at})
	}
	return g.tx.Record(row.seq)
}

// firstDay returns the first local day whose records are all retained, or 0 if no event was ever deleted.
func (r *ReadTx) firstDay() (attendance.Day, error) {
	if r.meta.FirstSeq == 1 {
		return 0, nil
	}
	floor, _ := r.params.Zone.Day(r.meta.Floor) // Records before Meta.Floor may have been deleted.
	if r.meta.FirstSeq > r.meta.Seq {
		return floor, nil
	}
	// A deletion that was stopped leaves records below the floor.
	oldest, err := r.Event(r.meta.FirstSeq)
	if err != nil {
		return 0, err
	}
	day, _ := r.params.Zone.Day(oldest.At)
	return min(floor, day+1), nil // The oldest event's own day may be incomplete.
}

// InactiveDays returns the days at the end of which the user's account was inactive.
func (r *ReadTx) InactiveDays(u attendance.User) (attendance.DaySet, error) {
	days, err := decodeDaySet(r.value(bucketInactive, keySeq(u.ID)))
	if err != nil {
		return nil, err
	}
	if !u.Active {
		since, _ := r.params.Zone.Day(min(u.UpdatedAt, r.meta.Clock))
		if u.LastDay != 0 {
			since = u.LastDay + 1
		}
		days = days.With(since.Onwards())
	}
	return days, nil
}

// PutInactiveDays stores the result of InactiveDays, before a change of the user overwrites the time of deactivation.
func (t *Tx) PutInactiveDays(user uint64, days attendance.DaySet) error {
	if len(days) == 0 {
		return t.delete(bucketInactive, keySeq(user))
	}
	return t.put(bucketInactive, keySeq(user), encodeDaySet(days))
}
