package notices

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/store"
)

const (
	second attendance.Millis = 1_000
	minute                   = 60 * second
	hour                     = 60 * minute

	// overdueAfter is the delay after which a new notice waits for a person. If messages are switched on at 12:00, the
	// absences of 08:00 are overdue.
	overdueAfter = hour
	// lease is how long an attempt may still run after its reservation. If a leader reserves a notice at 08:00:30 and
	// dies, the next leader leaves the notice alone until 08:01:00.
	lease = attendance.Millis(gateway.Timeout/1e6) + 10*second
)

// window returns the days whose notices can still change: today and the seven days before it. A teacher may change the
// letters of the same days.
func window(today attendance.Day) attendance.DayRange {
	return attendance.DayRange{Since: today - attendance.NoteDaysBack, Until: today + 1}
}

// view judges pupils in one state at one time. It is valid as long as its transaction.
type view struct {
	*store.ReadTx
	settings  Settings
	now       attendance.Millis
	today     attendance.Day
	registers map[attendance.Day]*store.Register
	turnouts  *store.Turnouts
	confirmed uint64 // seq at which a restored copy became the school; 0 for none
}

// newView returns a view at the later of now and the replicated clock, so a leader with a slow clock takes no cut-off
// back. If the log has reached 08:00:05 and this node's clock shows 07:59:50, the view judges at 08:00:05.
func newView(tx *store.ReadTx, settings Settings, now attendance.Millis) *view {
	now = max(now, tx.Meta().Clock)
	today, _ := tx.Params().Zone.Day(now)
	return &view{
		ReadTx: tx, settings: settings, now: now, today: today, registers: make(map[attendance.Day]*store.Register),
		turnouts: tx.Turnouts(today.Only(), now),
	}
}

func (v *view) register(day attendance.Day) (*store.Register, error) {
	if v.registers[day] == nil {
		g, err := v.Register(day.Only())
		if err != nil {
			return nil, err
		}
		v.registers[day] = g
	}
	return v.registers[day], nil
}

// letters are the marks of one person on one day.
type letters struct {
	user  attendance.User
	day   attendance.Day
	facts attendance.JudgeInput
	hours []attendance.Hours
	attendance.Verdict
}

func (v *view) letters(user uint64, day attendance.Day) (l letters, err error) {
	g, err := v.register(day)
	if err != nil {
		return l, err
	}
	if l.user, l.facts, err = g.Read(user); err != nil {
		return l, err
	}
	l.day = day
	if l.Verdict, err = v.turnouts.Judge(l.user, l.facts, day); err != nil {
		return l, err
	}
	if len(l.Marks) > 0 {
		l.hours = l.facts.Sessions(day)
	}
	return l, nil
}

func (l letters) isPupil() bool { return l.user.Active && l.user.Role == attendance.Student }

func (l letters) has(session uint8) bool { return int(session) <= len(l.hours) }

// code returns the letter of a session as a notice has it. All releases read notices, so an unknown one is NotYet.
func (l letters) code(session uint8) attendance.Code {
	if letter := l.mark(session).Letter(); letter != attendance.Unknown {
		return letter
	}
	return attendance.NotYet
}

// isUnknown reports whether the letter of a session is unknown.
func (l letters) isUnknown(session uint8) bool { return l.mark(session).Letter() == attendance.Unknown }

// mark returns the mark of a session; zero for a person without letters on the day.
func (l letters) mark(session uint8) attendance.Mark {
	switch {
	case l.has(session):
		return l.Marks[session-1]
	case len(l.Marks) > 0:
		return attendance.Mark{Code: attendance.NoSchool}
	}
	return attendance.Mark{}
}

// atSchool returns the letters as they would be without the remote check-ins. Only their times may be reported.
func (l letters) atSchool() letters {
	if len(l.facts.RemoteCheckIns()) > 0 {
		l.facts = l.facts.WithoutRemote(attendance.In, attendance.Out)
		l.Verdict = attendance.Judge(l.facts, l.day, 0)
	}
	return l
}

// reported returns the mark of a session as a message may name it: with the time of an arrival at school or with none,
// and as unknown while only a remote check-in shows the pupil.
func (l letters) reported(session uint8) attendance.Mark {
	if l.mark(session).IsUnconfirmed() {
		return attendance.Mark{Code: attendance.Absent, Flags: attendance.NotTaken}
	}
	m := l.mark(session)
	m.ArrivedAt = l.atSchool().mark(session).ArrivedAt
	return m
}

func (l letters) at(m attendance.Minute) attendance.Millis { return l.facts.Zone.At(l.day, m) }

// class returns the pupil's class on the day, and the oldest one if there are several. For a pupil without a class it
// returns a club or a placement.
func (l letters) class() (class uint64) {
	var classes, others []uint64
	for id := range l.facts.Groups {
		switch {
		case !l.facts.InAny(l.day, id):
		case slices.Contains(l.facts.Departments, id):
			others = append(others, id)
		default:
			classes = append(classes, id)
		}
	}
	for _, groups := range [][]uint64{classes, others} {
		if len(groups) > 0 {
			return slices.Min(groups)
		}
	}
	return 0
}

// due returns the time from which the letter of a message can be reported.
//
// An absence is due at the cut-off, 08:00. Approved leave from 07:00 to 10:00 moves that to 11:00. A lateness is due at
// the arrival, such as 07:20, and never before the start of the session.
func (l letters) due(key attendance.NoticeKey) attendance.Millis {
	h := l.hours[key.Session-1]
	if key.About == attendance.Late {
		return max(l.at(h.Start), l.mark(key.Session).ArrivedAt)
	}
	cutOff := l.at(h.AbsentFrom)
	if then := attendance.Judge(l.facts, l.day, cutOff); then.Marks[key.Session-1].Code == attendance.NotYet {
		return then.NextChange // Leave for some hours has moved the cut-off.
	}
	return cutOff
}

// requests returns the undecided requests for leave that would explain a letter. byGuardian selects either the
// requests of guardians or those of all other people.
//
// The request must cover the time at which an absence is due, or for a lateness the start of the session. So a request
// for 07:00 to 09:00 explains the absence of 08:00, and a request for 13:00 to 14:00 does not.
func (l letters) requests(key attendance.NoticeKey, byGuardian bool) (all []attendance.Fact) {
	for _, f := range l.facts.Entered {
		n, ok := f.Content.(attendance.Note)
		if !ok || n.State != attendance.Requested || n.Code == attendance.Late || n.ByGuardian != byGuardian {
			continue
		}
		at := l.at(l.hours[key.Session-1].Start)
		if key.About == attendance.Absent {
			at = l.due(key)
		}
		if l.facts.Spans(n, l.day, key.Session, at) {
			all = append(all, f)
		}
	}
	return all
}

// hasRequest reports whether a person other than a guardian has made one of the requests.
func (l letters) hasRequest(key attendance.NoticeKey) bool { return len(l.requests(key, false)) > 0 }

// phonesOf returns the distinct numbers of a pupil's guardians that can receive a message.
func phonesOf(tx *store.ReadTx, pupil uint64) ([]attendance.PhoneNumber, error) {
	all, err := tx.GuardiansOf(pupil)
	if err != nil {
		return nil, err
	}
	return mobileNumbers(all), nil
}

func mobileNumbers(guardians []attendance.Guardian) (phones []attendance.PhoneNumber) {
	for _, g := range guardians {
		if g.Phone.IsMobile() && !slices.Contains(phones, g.Phone) {
			phones = append(phones, g.Phone)
		}
	}
	return phones
}

// plan compares the letters of a pupil on one day with the notices about them.
type plan struct {
	letters
	now      attendance.Millis
	lateness bool
	phones   []attendance.PhoneNumber
	notices  []store.Notice
	joined   attendance.Millis // when the pupil last entered a group, if that is recent and known
	recent   []recentChange

	bulletins []store.Notice // of all days
	confirmed uint64         // as in view
}

func (v *view) plan(pupil uint64, day attendance.Day) (plan, error) {
	l, err := v.letters(pupil, day)
	if err != nil {
		return plan{}, err
	}
	p := plan{letters: l, now: v.now, lateness: v.settings.Lateness, confirmed: v.confirmed}
	if p.phones, err = phonesOf(v.ReadTx, pupil); err != nil {
		return plan{}, err
	}
	if p.notices, err = v.NoticesOf(pupil, day); err != nil {
		return plan{}, err
	}
	if p.bulletins, err = v.Bulletins(pupil); err != nil {
		return plan{}, err
	}
	return p, nil
}

// find returns the notice with a key; zero for none.
func (p plan) find(key attendance.NoticeKey) store.Notice {
	if i := slices.IndexFunc(p.notices, func(n store.Notice) bool { return n.NoticeKey == key }); i >= 0 {
		return p.notices[i]
	}
	return store.Notice{}
}

// callsFor reports whether the present letter calls for the message with a key.
//
// An absence or a lateness needs a message once it is due, unless a guardian has asked for leave, or a retraction
// stands in its way. An unknown absence needs none. A message needs a retraction if it may have arrived and the letter
// has changed: an absence is reported at 08:00:30, and the pupil arrives at 08:20. If the letter has only become
// unknown, that holds until the session closes: days later, such a retraction would help no one.
//
// A remote check-in at 08:20 calls for nothing until a gate or a teacher has seen the pupil.
func (p plan) callsFor(key attendance.NoticeKey) bool {
	if !slices.Contains(p.phones, key.Phone) { // A number that was removed may be a stranger's.
		return false
	}
	if p.mark(key.Session).IsUnconfirmed() {
		return false
	}

	code := p.code(key.Session)
	if key.Retracts {
		if p.isUnknown(key.Session) && p.now > p.closes(key.Session) {
			return false
		}

		// A running attempt ends first, so that the retraction arrives last.
		original := p.find(key.Original())
		return code != key.About && original.MayHaveArrived() && original.State != attendance.NoticeSending
	}
	return code == key.About && (code == attendance.Absent || p.lateness) && p.now >= p.due(key) &&
		p.isPupil() && !p.isAskedFor(key) && !p.isSettledByHand(key) &&
		!p.find(key.Retraction()).MayHaveArrived() && !p.isCoveredByRetraction(key)
}

// closes returns the time after which a session takes no check-out: 18:00.
func (l letters) closes(session uint8) attendance.Millis {
	h := l.hours[session-1]
	return l.at(h.End + h.Closes)
}

// isCoveredByRetraction reports whether a message is needless, because the retraction of another message names the same
// letter, or will name it.
//
// An absence is reported at 08:00:30, and the pupil arrives at 08:20. The retraction says "late", so the lateness gets
// no message of its own. If the retraction was sent earlier and said "sick", the lateness does get one.
func (p plan) isCoveredByRetraction(key attendance.NoticeKey) bool {
	other := key
	other.About = attendance.Absent
	if key.About == attendance.Absent {
		other.About = attendance.Late
	}
	retraction := p.find(other.Retraction())
	return p.find(other).MayHaveArrived() && (retraction.State != attendance.NoticeSent || retraction.Code == key.About)
}

// expires returns the time from which a message that the letter calls for is too old.
//
// A message expires at the end of its session, but has at least an hour: the absence of 08:00 expires at 14:00, and the
// late arrival of 13:20 at 14:20. A retraction about a Monday expires at the end of the next Monday.
func (p plan) expires(key attendance.NoticeKey) attendance.Millis {
	if key.Retracts {
		return p.facts.Zone.Start(p.day + attendance.NoteDaysBack + 1)
	}
	return max(p.at(p.hours[key.Session-1].End), p.due(key)+hour)
}

// nextDue returns the next time at which a letter may call for a message without an event; 0 for none. At 07:30 that is
// 08:00 for a pupil who is still missing.
func (p plan) nextDue() (next attendance.Millis) {
	for i, h := range p.hours {
		for _, at := range []attendance.Millis{p.at(h.Start), p.at(h.AbsentFrom), p.NextChange, p.Marks[i].ArrivedAt} {
			if at > p.now && (next == 0 || at < next) {
				next = at
			}
		}
	}
	return next
}

// changes returns the notices that must be created or replaced.
func (p plan) changes() (changed []store.Notice) {
	all := slices.Clone(p.notices)
	consider := func(key attendance.NoticeKey) {
		if p.find(key).ID == 0 {
			all = append(all, store.Notice{Notice: attendance.Notice{NoticeKey: key}})
		}
	}
	for _, n := range p.notices {
		consider(n.Retraction())
	}
	for i, m := range p.Marks {
		for _, phone := range p.phones {
			if m.Code == attendance.Absent || m.Code == attendance.Late {
				consider(attendance.NoticeKey{
					UserID: p.user.ID, Day: p.day, Session: uint8(i + 1), About: m.Code, Phone: phone,
				})
			}
		}
	}

	for _, n := range all {
		if next := p.revised(n); next != n {
			changed = append(changed, next)
		}
	}
	return changed
}

// revised returns a notice as it should be now. A notice without a state has not been stored yet.
func (p plan) revised(n store.Notice) store.Notice {
	isLeased := n.State == attendance.NoticeSending && p.now < n.At+lease
	if isLeased || n.State == attendance.NoticeSent || n.State.IsDecided() {
		return n
	}
	// A release that the backup has does not count in the restored school. After that release, the old server may have
	// sent the message, or seen the pupil arrive.
	if n.State.IsOpen() && n.Seq < p.confirmed {
		n.Released = false
	}
	if n.State == attendance.NoticeSending { // The lease has ended without a result.
		return afterAttempt(n, &gateway.Error{Class: gateway.ErrUnknown, Fault: gateway.NoAnswer})
	}

	isCalledFor := p.callsFor(n.NoticeKey)
	switch {
	case isCalledFor && (p.now < p.expires(n.NoticeKey) || p.aroseTooLate(n.NoticeKey)):
		if !n.State.IsOpen() {
			n = p.opened(n)
		}
		n.Code, n.Expires = p.code(n.Session), p.expires(n.NoticeKey)
		if !n.Retracts {
			n.GroupID = p.class()
		}
	case !n.State.IsOpen():
	case isCalledFor:
		n.State = attendance.NoticeExpired
	default:
		n.State = attendance.NoticeWithdrawn
	}
	return n
}

// aroseTooLate reports whether an absence has first called for a message after that message would have expired. Its
// notice is stored and expires at once, so that the matter stays on the pages.
//
// A pupil seems to stay for the session from 13:00 to 16:00. At 19:00 a gate delivers the check-out of 12:05. Or a
// teacher enters Monday's roll on Thursday.
func (p plan) aroseTooLate(key attendance.NoticeKey) bool {
	isKnown := slices.ContainsFunc(p.notices, func(n store.Notice) bool {
		return n.Session == key.Session && n.About == attendance.Absent && n.State != attendance.NoticeWithdrawn
	})
	return key.About == attendance.Absent && !key.Retracts && !isKnown && p.lastChange(key.Session) >= p.expires(key)
}

// opened returns a notice that begins to wait. The release of an earlier wait does not carry over.
//
// A notice is due when its letter arose. If a teacher deletes an excuse at 11:00, the absence is due at 11:00, and is
// sent as usual. If a pupil joins a class at 08:20, after its cut-off, the absence is overdue and waits for a person.
func (p plan) opened(n store.Notice) store.Notice {
	n.State, n.Released = attendance.NoticeFailed, false
	if !hasUsedItsTries(n) { // A reason that ends and returns brings no further tries.
		n.State, n.Fault = attendance.NoticeWaiting, ""
	}

	if n.Retracts {
		n.Due, n.GroupID = p.now, p.find(n.Original()).GroupID
		return n
	}
	n.Due = min(max(p.due(n.NoticeKey), p.lastChange(n.Session)), p.now)
	n.Overdue = p.now-n.Due > overdueAfter || p.joined > p.due(n.NoticeKey)
	return n
}
