package today

import (
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// The dashboard shows how many people have arrived and left today. Reading all of the day's data for each request would
// be slow, so a Counter loads it once and then follows new events.
//
// A record is an accepted check-in or check-out. A mark is a teacher's answer in a roll call or lesson, and a
// correction sets an attendance code or a time by hand. A user's running session is the current one; at 02:00, it may
// be a night that began yesterday.

// One step reads at most maxEvents events, and the corrections of at most maxUsers users.
const (
	maxEvents = 1_000
	maxUsers  = 1_000
)

// Count is a number of people, each counted once.
type Count struct {
	Arrived int `json:"arrived"` // with an accepted check-in, or present by a mark or a correction
	Left    int `json:"left"`    // with an accepted check-out
	Present int `json:"present"` // who have arrived, and whose last check-in is no departure
}

// Totals are the counts of a day.
type Totals struct {
	Day    attendance.Day
	Seq    uint64 // newest event that is counted
	People Count
	Groups map[uint64]Count // omits groups whose counts are all zero
}

// Counter counts the people of the current day. The zero value is ready for use. Methods may be
// called concurrently.
type Counter struct {
	mu     sync.Mutex
	events store.EventFollower
	count
}

// count is the part of a Counter that is reset when it is rebuilt.
type count struct {
	day     attendance.Day
	loading bool         // some of the records that the day had at the start are still unread
	before  store.Cursor // where reading those records continues, newest first
	checked uint64       // the last user whose corrections are read; math.MaxUint64 once all are read
	people  map[uint64]*person
	all     Count
	groups  map[uint64]Count
	removed map[uint64]bool // the removed users, who count for nothing

	atNight bool            // a session is open at midnight, so a record may count for another day than its own
	steady  attendance.Span // the period in which no counted user's running session changes
}

// source contains the data that one step reads.
type source struct {
	*store.ReadTx
	register *store.Register // reads people's schedules for the day
	now      attendance.Millis
}

// person is a user with a record, a present or late mark, or a correction today.
type person struct {
	in, out attendance.Millis // times of the last arrival and the last departure; 0 for none
	marked  bool              // a teacher's mark or a correction has made the person present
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
	// Start again on a new day, when the school gains or loses overnight sessions, or when a running session may
	// change.
	if c.day != day || c.atNight != register.HasNights() || !c.steady.Has(now) {
		c.count = count{day: day, atNight: register.HasNights()}
		c.events.Reset()
	}

	in := source{tx, register, now}
	apply := func(_ *store.ReadTx, e attendance.Event) error { return c.addEvent(in, e) }
	if err := c.events.Follow(tx, store.Indexer{Rebuild: c.restart, Apply: apply, MaxStep: maxEvents}); err != nil {
		return Totals{}, false, err
	}

	// Continue to load the records and corrections from before the start. The totals are ready once all are read.
	seq := c.events.Seq()
	if c.loading && tx.Meta().Seq >= seq { // An older state may lack records that must be counted.
		if err := c.readRecords(in, seq); err != nil {
			c.events.Reset() // The page may be partly counted.
			return Totals{}, false, err
		}
	}
	isChecked, err := c.readCorrections(in, seq)
	if err != nil {
		c.events.Reset()
		return Totals{}, false, err
	}
	if c.loading || !isChecked || seq < tx.Meta().Seq {
		return Totals{}, false, nil
	}
	return Totals{Day: c.day, Seq: seq, People: c.all, Groups: maps.Clone(c.groups)}, true, nil
}

// ByUser returns what each user adds to the totals of the last step. It contains only users with a record, a present or
// late mark, or a correction.
func (c *Counter) ByUser() map[uint64]Count {
	c.mu.Lock()
	defer c.mu.Unlock()

	counts := make(map[uint64]Count, len(c.people))
	for id, p := range c.people {
		counts[id] = p.addTo(Count{}, 1)
	}
	return counts
}

// restart discards the counts. The next steps read the records of the day again.
func (c *count) restart(tx *store.ReadTx) (uint64, error) {
	*c = count{
		day: c.day, atNight: c.atNight, steady: attendance.Span{Until: attendance.MaxMillis}, loading: true,
		people: make(map[uint64]*person), groups: make(map[uint64]Count), removed: tx.RemovedUsers(),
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
		if err := c.addStored(tx, r); err != nil {
			return err
		}
	}
	c.before, c.loading = next, !next.IsZero()
	return nil
}

// readCorrections counts the corrections of the next maxUsers users, and reports whether all users are done. A
// correction that is newer than seq is seen again as an event, but counts only once.
func (c *count) readCorrections(tx source, seq uint64) (done bool, _ error) {
	if c.checked == math.MaxUint64 || tx.Meta().Seq < seq { // An older state may lack some.
		return c.checked == math.MaxUint64, nil
	}
	for range maxUsers {
		if c.checked+1 >= tx.Meta().NextUser {
			c.checked = math.MaxUint64
			return true, nil
		}
		c.checked++
		if err := c.addCorrections(tx, c.checked); err != nil {
			return false, err
		}
	}
	return false, nil
}

// addCorrections counts whether corrections or teachers' marks show that a user has come on the running day.
func (c *count) addCorrections(tx source, user uint64) error {
	days := c.day.Only()
	if c.atNight {
		days = days.Widen(1)
	}
	entered, err := tx.FactsBySeq(user, days)
	if err != nil {
		return err
	}
	observed, err := tx.Observations(user, days)
	// A user without entries needs no work, unless the user is already counted and may just have lost a mark.
	if err != nil || (len(entered)+len(observed) == 0 && c.people[user] == nil) {
		return err
	}

	if len(observed) > 0 {
		f, err := tx.register.Schedule(user)
		if err != nil {
			return err
		}
		observed = f.WithoutClubs(observed)
	}

	day := c.day
	if c.atNight {
		f, err := c.scheduleOf(tx, user)
		if err != nil {
			return err
		}
		day = f.Running(tx.now).Day
	}
	marked := isMarkedPresent(attendance.EvalInput{Entered: entered, Observations: observed}, day)
	if marked || c.people[user] != nil {
		c.change(tx, user, func(p *person) { p.marked = marked })
	}
	return nil
}

// isMarkedPresent reports whether a day has a present or late mark for a person, or a correction that sets Present,
// Late or an arrival.
func isMarkedPresent(f attendance.EvalInput, day attendance.Day) bool {
	for session := range uint8(attendance.MaxSessions) {
		s := f.Corrections(day, session+1)
		// A corrected code takes precedence over a corrected arrival time and over a teacher's mark.
		hasArrival := s.Code == 0 && s.In().Set && s.In().At != attendance.NoTime
		isTicked := s.Code == 0 && f.IsTicked(day, session+1)
		if s.Code.IsAttending() || hasArrival || isTicked {
			return true
		}
	}
	return false
}

// scheduleOf returns the facts that determine a user's running session. It also narrows c.steady to the period in which
// that session stays the same.
func (c *count) scheduleOf(tx source, user uint64) (attendance.EvalInput, error) {
	f, err := tx.register.Schedule(user)
	if err != nil {
		return f, err
	}
	// Notes and corrections move no session, and would shorten the span to a minute.
	f.Entered = slices.DeleteFunc(f.Entered, attendance.Fact.IsAboutCodes)
	c.steady = c.steady.Within(f.Steady(c.day, tx.now))
	return f, nil
}

// addEvent counts an event. It returns store.ErrRebuild for an event that may change which records count.
func (c *count) addEvent(tx source, e attendance.Event) error {
	effect := e.Effect(tx.Params().Zone)
	// Codes is whether the event may have changed any attendance code.
	if !effect.Codes {
		return nil
	}
	if e.Type == attendance.RecordWithdrawn {
		return store.ErrRebuild
	}

	switch d := e.Detail.(type) {
	case attendance.Tap: // a check-in or check-out
		return c.addCheckIn(tx, e.Type, d)
	case attendance.UserChange:
		if c.removed[d.User.ID] { // Her removal may be undone, and her records are unread.
			return store.ErrRebuild
		}
	case attendance.GroupChange:
		if !c.atNight {
			c.regroup(tx, e.Type, d)
			return nil
		}
	case attendance.MembershipChange, attendance.Promotion:
		if !c.atNight { // A GroupChange follows when it takes effect.
			return nil
		}
	}
	if !c.atNight && !effect.Days.Has(c.day) {
		return nil
	}

	// In a school with nights, a change of a user may also change the running session.
	_, isFact := e.Detail.(attendance.Fact)
	if effect.Everyone || c.atNight && !isFact {
		return store.ErrRebuild
	}
	for _, user := range effect.Users {
		if err := c.addCorrections(tx, user); err != nil {
			return err
		}
	}
	return nil
}

// addCheckIn counts a record, or a duplicate that may be the person's last check-in. It returns store.ErrRebuild for an
// earlier copy, because that moves a check-in that is counted already.
func (c *count) addCheckIn(tx source, typ attendance.EventType, tap attendance.Tap) error {
	if !typ.MakesRecord() && !tap.MayReverse {
		return nil
	}
	if tap.CopyOf != 0 {
		return store.ErrRebuild
	}

	record := attendance.Record{UserID: tap.UserID, Kind: tap.Kind, At: tap.At - tap.Delta}
	day := tap.Day
	if tap.MayReverse { // A duplicate counts for the day of its record.
		day = tx.DayAt(record.At)
	}
	if day < c.firstDay() || day > c.day {
		return nil
	}
	return c.addRecord(tx, record, tap.At)
}

// regroup counts the people who have joined or left a group in their present groups.
func (c *count) regroup(tx source, typ attendance.EventType, d attendance.GroupChange) {
	changed := slices.Concat(d.AddedMembers, d.RemovedMembers)
	if typ == attendance.GroupDeleted { // The event does not name the members.
		changed = slices.Collect(maps.Keys(c.people))
	}
	for _, id := range changed {
		if c.people[id] != nil {
			c.change(tx, id, func(p *person) { p.groups = tx.GroupsOf(id, store.Member) })
		}
	}
}

// firstDay returns the first day whose records may count.
func (c *count) firstDay() attendance.Day {
	if c.atNight {
		return c.day - 1
	}
	return c.day
}

// addStored counts a stored record, together with its duplicates.
func (c *count) addStored(tx source, r attendance.Record) error {
	last, err := tx.LastSeen(r)
	if err != nil {
		return err
	}
	return c.addRecord(tx, r, last)
}

// addRecord counts a record if it belongs to the day of its user's running session. last is the time of the last
// check-in that the record stands for.
//
// The groups in tx may be newer than the record; the event that changed
// them comes later and makes the counter read them again.
func (c *count) addRecord(tx source, r attendance.Record, last attendance.Millis) error {
	if c.atNight {
		f, err := c.scheduleOf(tx, r.UserID)
		if err != nil {
			return err
		}

		if f.Running(r.At).Day != f.Running(tx.now).Day {
			return nil
		}
	}
	c.change(tx, r.UserID, func(p *person) {
		if r.Kind == attendance.In {
			p.in = max(p.in, last)
		} else {
			p.out = max(p.out, last)
		}
	})
	return nil
}

// change changes a person, who may be new, and updates the counts.
func (c *count) change(tx source, id uint64, f func(*person)) {
	if c.removed[id] {
		return
	}
	if c.people[id] == nil {
		c.people[id] = &person{groups: tx.GroupsOf(id, store.Member)}
	}
	p := c.people[id]
	c.addToCounts(p, -1)
	f(p)
	c.addToCounts(p, 1)
}

// addToCounts adds a person n times.
func (c *count) addToCounts(p *person, n int) {
	c.all = p.addTo(c.all, n)
	for _, g := range p.groups {
		c.groups[g] = p.addTo(c.groups[g], n)
		if c.groups[g] == (Count{}) {
			delete(c.groups, g)
		}
	}
}

// addTo returns a count with the person added n times.
func (p *person) addTo(to Count, n int) Count {
	if p.in != 0 || p.marked {
		to.Arrived += n
	}
	if p.out != 0 {
		to.Left += n
	}
	if p.in > p.out || (p.marked && p.out == 0) {
		to.Present += n
	}
	return to
}

// Stats returns the statistics of the day of totals. For a caller who sees no one else, both results count only the
// caller.
func Stats(s *access.Scope, totals Totals) (stats store.DayStats, _ Totals, err error) {
	tx := unchecked.Tx(s)
	if s.Reach() > access.Own {
		return tx.Stats(totals.Day), totals, nil
	}
	stats, totals.People, err = ofUser(tx, totals.Day, s.Viewer.ID, s.Now())
	return stats, totals, err
}

// ofUser returns the statistics of one user's records on a day, and what the user adds to the totals of
// [Counter.Step]. The statistics leave out decisions without a record.
func ofUser(tx *store.ReadTx, day attendance.Day, user uint64, now attendance.Millis) (store.DayStats, Count, error) {
	stats := store.NewDayStats()
	register, err := tx.Register(day.Only())
	if err != nil {
		return stats, Count{}, err
	}
	c := count{day: day, people: map[uint64]*person{user: {}}, atNight: register.HasNights()}
	if err := c.addCorrections(source{tx, register, now}, user); err != nil {
		return stats, Count{}, err
	}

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
			if err != nil {
				return stats, Count{}, err
			}
			if err := c.addStored(source{tx, register, now}, r); err != nil {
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
