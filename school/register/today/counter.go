package today

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"hadir/attendance"
	"hadir/store"
)

const maxEvents = 1_000 // that one step reads

// Count is a number of people, each counted once.
type Count struct {
	Arrived int `json:"arrived"` // with an accepted check-in
	Left    int `json:"left"`    // with an accepted check-out
	Present int `json:"present"` // whose last record is a check-in
}

// Totals are the counts of a day.
type Totals struct {
	Day    attendance.Day
	Seq    uint64 // newest event that is counted
	People Count
	Groups map[uint64]Count // groups without people of today are absent
}

// Counter counts the people of the current day. The zero value is ready for use. Methods may be
// called concurrently.
type Counter struct {
	mu     sync.Mutex
	events store.EventFollower
	count
}

// count is the part of a counter that is reset when it starts again.
type count struct {
	day     attendance.Day
	loading bool         // some of the records that the day had at the start are still unread
	before  store.Cursor // of those records, newest first
	people  map[uint64]*person
	all     Count
	groups  map[uint64]Count

	atNight bool            // a session is open at midnight, so a record may count for another day than its own
	steady  attendance.Span // in which the users of the records that were read keep their running sessions
}

// hoursFacts are the kinds of fact that the sessions of a person depend on.
var hoursFacts = []attendance.FactKind{attendance.ScheduleFact, attendance.AssignmentFact, attendance.SpecialDayFact}

// source is what one step reads.
type source struct {
	*store.ReadTx
	register *store.Register // of the day
	now      attendance.Millis
}

// person is a user with a record today.
type person struct {
	in, out attendance.Millis // time of the last record; 0 for none
	groups  []uint64
}

// Step reads a bounded number of records or events of tx. now determines the day. When done is
// false there are no totals yet, and the caller should call Step again with a new transaction.
func (c *Counter) Step(tx *store.ReadTx, now attendance.Millis) (totals Totals, done bool, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	day, _ := tx.Params().Zone.Day(now)
	register, err := tx.Register(day.Only())
	if err != nil {
		return Totals{}, false, err
	}
	if c.day != day || c.atNight != register.HasNights() || !c.steady.Has(now) {
		c.count = count{day: day, atNight: register.HasNights()}
		c.events.Reset()
	}

	in := source{tx, register, now}
	apply := func(_ *store.ReadTx, e attendance.Event) error { return c.addEvent(in, e) }
	if err := c.events.Follow(tx, store.Indexer{Rebuild: c.restart, Apply: apply, MaxStep: maxEvents}); err != nil {
		return Totals{}, false, err
	}

	seq := c.events.Seq()
	if c.loading && tx.Meta().Seq >= seq { // An older state may lack records that must be counted.
		if err := c.readRecords(in, seq); err != nil {
			c.events.Reset() // The page may be partly counted.
			return Totals{}, false, err
		}
	}
	if c.loading || seq < tx.Meta().Seq {
		return Totals{}, false, nil
	}
	return Totals{Day: c.day, Seq: seq, People: c.all, Groups: maps.Clone(c.groups)}, true, nil
}

// restart discards the counts. The next steps read the records of the day again.
func (c *count) restart(tx *store.ReadTx) (uint64, error) {
	*c = count{
		day: c.day, atNight: c.atNight, steady: attendance.Span{Until: attendance.MaxMillis}, loading: true,
		people: make(map[uint64]*person), groups: make(map[uint64]Count),
	}
	return tx.Meta().Seq, nil
}

// readRecords counts the next page of the day's records, up to the event seq. A record that has also come as an event
// counts once.
func (c *count) readRecords(tx source, seq uint64) error {
	q := store.Query{From: c.firstDay(), To: c.day, Before: c.before, Limit: store.MaxPage}
	page, next, err := tx.Attendances(q)
	if err != nil {
		return err
	}
	for _, r := range page {
		if r.ID > seq { // newer ones are read as events
			continue
		}
		if err := c.addRecord(tx, r); err != nil {
			return err
		}
	}
	c.before, c.loading = next, !next.IsZero()
	return nil
}

// addEvent counts an event. It returns store.ErrRebuild for an event that changes which records count.
func (c *count) addEvent(tx source, e attendance.Event) error {
	if e.Type == attendance.RecordWithdrawn || c.atNight && mayChangeSessions(e) {
		return store.ErrRebuild
	}

	switch d := e.Detail.(type) {
	case attendance.Tap:
		if record, ok := e.Record(); ok && c.firstDay() <= d.Day && d.Day <= c.day {
			return c.addRecord(tx, record)
		}
	case attendance.GroupChange:
		changed := slices.Concat(d.AddedMembers, d.RemovedMembers)
		if e.Type == attendance.GroupDeleted {
			// The event does not name the members: check everyone.
			changed = slices.Collect(maps.Keys(c.people))
		}
		for _, id := range changed {
			if c.people[id] != nil {
				c.change(id, func(p *person) { p.groups = tx.GroupsOf(id, store.Member) })
			}
		}
	}
	return nil
}

// mayChangeSessions reports whether an event may give a person other sessions.
func mayChangeSessions(e attendance.Event) bool {
	switch d := e.Detail.(type) {
	case attendance.Fact:
		return slices.Contains(hoursFacts, d.Kind())
	case attendance.GroupChange, attendance.MembershipChange, attendance.Promotion, attendance.UserChange,
		attendance.ParamsChange:
		return true
	}
	return false
}

// firstDay returns the first day whose records may count.
func (c *count) firstDay() attendance.Day {
	if c.atNight {
		return c.day - 1
	}
	return c.day
}

// addRecord counts a record if it is of the day of its user's running session.
//
// The groups in tx may be newer than the record; the event that changed
// them comes later and makes the counter read them again.
func (c *count) addRecord(tx source, r attendance.Record) error {
	if c.atNight {
		f, err := tx.register.Schedule(r.UserID)
		if err != nil {
			return err
		}

		// Notes and corrections move no session, and would shorten the span to a minute.
		f.Entered = slices.DeleteFunc(f.Entered, attendance.Fact.IsAboutLetters)
		c.steady = c.steady.Within(f.Steady(c.day, tx.now))
		if f.Running(r.At).Day != f.Running(tx.now).Day {
			return nil
		}
	}
	if c.people[r.UserID] == nil {
		c.people[r.UserID] = &person{groups: tx.GroupsOf(r.UserID, store.Member)}
	}
	c.change(r.UserID, func(p *person) {
		if r.Kind == attendance.In {
			p.in = max(p.in, r.At)
		} else {
			p.out = max(p.out, r.At)
		}
	})
	return nil
}

// change changes a person and updates the counts.
func (c *count) change(id uint64, f func(*person)) {
	p := c.people[id]
	c.addToCounts(p, -1)
	f(p)
	c.addToCounts(p, 1)
}

// addToCounts adds a person n times.
func (c *count) addToCounts(p *person, n int) {
	with := func(to Count) Count {
		if p.in != 0 {
			to.Arrived += n
		}
		if p.out != 0 {
			to.Left += n
		}
		if p.in > p.out {
			to.Present += n
		}
		return to
	}
	c.all = with(c.all)
	for _, g := range p.groups {
		c.groups[g] = with(c.groups[g])
		if c.groups[g] == (Count{}) {
			delete(c.groups, g)
		}
	}
}

// OfUser counts the records of one user on a day, and the user as Step does. Decisions without a record are left out.
func OfUser(tx *store.ReadTx, day attendance.Day, user uint64, now attendance.Millis) (store.DayStats, Count, error) {
	stats := store.NewDayStats()
	register, err := tx.Register(day.Only())
	if err != nil {
		return stats, Count{}, err
	}
	c := count{day: day, people: map[uint64]*person{user: {}}, atNight: register.HasNights()}
	q := store.Query{From: day, To: day, UserID: user, Limit: store.MaxPage}
	if c.atNight {
		q.From--
	}
	for {
		page, next, err := tx.Attendances(q)
		if err != nil {
			return stats, Count{}, err
		}
		for _, r := range page {
			e, err := tx.Event(r.ID)
			if err := cmp.Or(err, c.addRecord(source{tx, register, now}, r)); err != nil {
				return stats, Count{}, err
			}
			if tap, _ := e.Detail.(attendance.Tap); !c.atNight || tap.Day == day {
				stats.Minutes[r.Kind][int(tap.Minute)]++
				stats.Nodes[r.Kind][r.Node]++
				stats.Types[e.Type]++
			}
		}
		if next.IsZero() {
			return stats, c.all, nil
		}
		q.Before = next
	}
}
