package fsm

import (
	"reflect"

	"github.com/hadir-school/hadir/attendance"
)

// model is the reference implementation of the rule and of idempotency keys, in maps and slices. It
// shares the data types with the state machine, but no code, and was written independently.
//
// It deletes nothing: keys expire by comparison, and every accepted time stays. If deletion in the
// machine changes an outcome, the two differ.
type model struct {
	clock, setBack, keyFloor, floor attendance.Millis
	seq, applied                    uint64
	params                          attendance.Params
	users                           []bool // by id − 1: active
	records                         []*attendance.Record
	keys                            map[modelKey]modelRow
	open                            map[uint64]modelReview // by seq of the event
	watermarks                      map[string]uint64

	level     uint32               // of the present entry
	sender    attendance.Principal // of the present command
	following uint64               // events that follow its own
}

type modelKey struct {
	principal attendance.Principal
	key       string
}

type modelRow struct {
	body    attendance.Body
	decided attendance.Millis // clock + setBack at the decision
	outcome attendance.Outcome
}

// modelReview is a decision that needs a person: a check-in without a record, or the claimed time
// of an offline check-in.
type modelReview struct {
	checkIn attendance.CheckIn
	at      attendance.Millis
	stamped attendance.Millis // time of receipt by the node
	record  *attendance.Record
	ownTime bool
	claim   bool
}

func newModel() *model {
	return &model{
		params: attendance.DefaultParams(), keys: map[modelKey]modelRow{}, open: map[uint64]modelReview{},
		watermarks: map[string]uint64{},
	}
}

// protected returns the part of a body that the idempotency key protects: the fields of the client,
// without those that the receiving node adds (age, trust, a salted hash), which differ in a retry.
func protected(b attendance.Body) attendance.Body {
	switch b := b.(type) {
	case attendance.CheckIn:
		b.Age, b.WallClock, b.ReceivedAt, b.Recorded, b.ClaimTrusted = 0, false, 0, false, false
		b.Session = attendance.Span{}
		return b
	case attendance.PutUser:
		b.PasswordHash = ""
		return b
	}
	return b
}

// advanceClock advances the clock. Keys that have expired stay expired.
func (m *model) advanceClock(proposed attendance.Millis) {
	m.clock = max(m.clock, proposed)
	m.keyFloor = max(m.keyFloor, m.clock+m.setBack-m.params.KeyRetention)
}

func (m *model) apply(index uint64, e attendance.Entry) []attendance.Outcome {
	out := make([]attendance.Outcome, len(e.Commands))
	for i, c := range e.Commands {
		if index <= m.applied {
			out[i].Status = attendance.SkippedStatus
			continue
		}
		m.advanceClock(e.ProposedAt)
		m.level, m.sender = e.Level, c.Principal
		out[i] = m.command(e.ProposedAt, c)
		m.advanceClock(0)
	}
	m.applied = max(m.applied, index)
	return out
}

func (m *model) command(proposed attendance.Millis, c attendance.Command) attendance.Outcome {
	k, now := modelKey{c.Principal, c.Key}, m.clock+m.setBack
	if row, ok := m.keys[k]; ok && c.Key != "" && row.decided > m.keyFloor {
		if reflect.DeepEqual(protected(row.body), protected(c.Body)) {
			row.outcome.Replayed = true
			return row.outcome
		}
		return m.event(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.KeyReused, At: m.decisionTime(proposed, c.Body)})
	}
	o := m.decide(proposed, c.Body)
	if !c.Body.Op().Quiet() {
		o = m.event(o)
		if c.Key != "" {
			m.keys[k] = modelRow{c.Body, now, o}
		}
	}
	return o
}

// event numbers a decision.
func (m *model) event(o attendance.Outcome) attendance.Outcome {
	m.seq++
	o.Seq = m.seq
	m.seq += m.following
	m.following = 0
	if o.Record != nil { // later changes of the record must not change the outcome
		record := *o.Record
		o.Record = &record
	}
	return o
}

// ownTime reports whether a check-in is decided at the client's time.
func (m *model) ownTime(b attendance.CheckIn) bool {
	return b.Offline && m.level >= attendance.SchoolDayLevel
}

func (m *model) decisionTime(proposed attendance.Millis, b attendance.Body) attendance.Millis {
	if checkIn, _ := b.(attendance.CheckIn); m.ownTime(checkIn) {
		return min(checkIn.ClientTime, m.receipt(proposed, b))
	}
	return m.receipt(proposed, b)
}

// receipt returns the time of receipt, but at most the clock.
func (m *model) receipt(proposed attendance.Millis, b attendance.Body) attendance.Millis {
	checkIn, ok := b.(attendance.CheckIn)
	switch {
	case !ok:
		return 0
	case checkIn.WallClock:
		return min(checkIn.ReceivedAt, m.clock)
	}
	return min(proposed-checkIn.Age, m.clock)
}

func refuse(reason attendance.Reason) attendance.Outcome {
	return attendance.Outcome{Status: attendance.RejectedStatus, Reason: reason}
}

func (m *model) decide(proposed attendance.Millis, body attendance.Body) attendance.Outcome {
	done := attendance.Outcome{Status: attendance.DoneStatus}
	switch b := body.(type) {
	case attendance.CheckIn:
		return m.checkIn(proposed, b)
	case attendance.Resolve:
		return m.resolve(b)
	case attendance.PutUser:
		if b.UserID > uint64(len(m.users)) {
			return refuse(attendance.UnknownUser)
		}
		active := b.Active != nil && *b.Active
		if b.UserID == 0 {
			m.users = append(m.users, active)
		} else if b.Active != nil {
			m.users[b.UserID-1] = active
		}
	case attendance.DeactivateUser:
		if b.UserID > uint64(len(m.users)) {
			return refuse(attendance.UnknownUser)
		}
		m.users[b.UserID-1] = false
	case attendance.SetParams:
		m.params = b.Params
	case attendance.SetClock:
		if b.Clock >= m.clock {
			return refuse(attendance.ClockNotBehind)
		}
		m.setBack += m.clock - b.Clock
		m.clock = b.Clock
	case attendance.PutWatermark:
		switch {
		case b.Retired: // its seq is ignored
			delete(m.watermarks, b.Target)
		case b.Seq > m.seq:
			return refuse(attendance.UnknownSeq)
		default:
			m.watermarks[b.Target] = b.Seq
		}
	case attendance.Prune:
		return m.prune(b)
	}
	return done
}

func (m *model) checkIn(proposed attendance.Millis, b attendance.CheckIn) attendance.Outcome {
	t, received, stamped := m.decisionTime(proposed, b), m.receipt(proposed, b), proposed-b.Age
	if b.WallClock {
		stamped = b.ReceivedAt
	}
	var reason attendance.Reason
	status := attendance.RejectedStatus
	own := m.ownTime(b)
	claim := own && m.sender.Kind != attendance.DevicePrincipal
	bounded := claim && m.level >= attendance.ClaimLevel
	switch p := m.params; {
	case bounded && m.expired(b, t, received):
		return attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.ClaimExpired, At: t}
	case !own && b.WallClock && b.ReceivedAt > m.clock+p.Skew, own && (!bounded || b.WallClock) && b.ClientTime > t+p.Window:
		reason, status = attendance.ClockSuspect, attendance.ReviewStatus
	case t < m.clock-p.Deferral || t < m.floor+p.Window || t+m.setBack <= m.keyFloor:
		reason, status = attendance.TooOld, attendance.ReviewStatus
	case b.UserID > uint64(len(m.users)):
		reason = attendance.UnknownUser
	case !m.users[b.UserID-1]:
		reason = attendance.InactiveUser
	case claim && b.Session.From <= t+p.Window && t-p.Window < b.Session.Until:
		reason = attendance.OfflineClaim
		seq, rival := m.lastRival(b, t)
		laterDeparture := b.Kind == attendance.Out && t >= rival.at+p.Window && received < b.Session.Until
		overtaken := b.Kind == attendance.In && t < rival.at && stamped < rival.stamped
		switch {
		case seq == 0:
		case laterDeparture || overtaken:
			delete(m.open, seq)
			m.following++
		case received < t+p.Window:
			return m.applyRule(m.seq+1, received, b, true)
		default:
			return attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.ClaimExists, At: t}
		}
	case claim:
		reason = attendance.OfflineClaim
		if m.claims(b.UserID, t) >= attendance.MaxClaims {
			reason = attendance.TooMany
		}
	default:
		return m.applyRule(m.seq+1, t, b, own)
	}
	if status == attendance.ReviewStatus || b.Recorded || own {
		status = attendance.ReviewStatus
		m.open[m.seq+1] = modelReview{checkIn: b, at: t, stamped: stamped, ownTime: own, claim: reason == attendance.OfflineClaim}
	}
	return attendance.Outcome{Status: status, Reason: reason, At: t}
}

// expired reports whether a claim for t was received too late.
func (m *model) expired(b attendance.CheckIn, t, received attendance.Millis) bool {
	sameDay := m.dayOf(t) == m.dayOf(received) || received < b.Session.Until
	return received-t > 12*3_600_000 || !sameDay && received-t >= m.params.Window
}

func (m *model) dayOf(t attendance.Millis) attendance.Day {
	day, _ := m.params.Zone.Day(t)
	return day
}

// lastRival returns the latest open claim that shares user, kind and session with a claim for t; 0 for none.
func (m *model) lastRival(b attendance.CheckIn, t attendance.Millis) (seq uint64, rival modelReview) {
	for s, r := range m.open {
		shared := b.Session.From <= r.at && r.at < b.Session.Until || max(r.at-t, t-r.at) < m.params.Window
		later := r.at > rival.at || r.at == rival.at && s > seq
		if r.claim && shared && later && r.checkIn.UserID == b.UserID && r.checkIn.Kind == b.Kind {
			seq, rival = s, r
		}
	}
	return seq, rival
}

// claims returns the number of open claims of a user for the day of t.
func (m *model) claims(user uint64, t attendance.Millis) (n int) {
	for _, r := range m.open {
		if r.claim && r.checkIn.UserID == user && m.dayOf(r.at) == m.dayOf(t) {
			n++
		}
	}
	return n
}

// applyRule checks both neighbours.
func (m *model) applyRule(seq uint64, t attendance.Millis, b attendance.CheckIn, ownTime bool) attendance.Outcome {
	var prev, next *attendance.Record
	for _, r := range m.records {
		switch {
		case r.UserID != b.UserID || r.Kind != b.Kind:
		case r.At <= t && (prev == nil || r.At > prev.At):
			prev = r
		case r.At > t && (next == nil || r.At < next.At):
			next = r
		}
	}
	winner := next
	if prev != nil && t-prev.At < m.params.Window {
		winner = prev
	} else if next == nil || next.At-t >= m.params.Window {
		r := &attendance.Record{ID: seq, UserID: b.UserID, Kind: b.Kind, At: t, FirstSeenAt: t}
		m.records = append(m.records, r)
		if b.Offline && !ownTime { // a person decides about the claimed time
			m.open[seq] = modelReview{checkIn: b, at: t, record: r}
		}
		return attendance.Outcome{Status: attendance.AcceptedStatus, At: t, Record: r}
	}
	winner.FirstSeenAt = min(winner.FirstSeenAt, t)
	if b.Offline && !ownTime && b.ClientTime < winner.FirstSeenAt {
		m.open[seq] = modelReview{checkIn: b, at: t, record: winner}
	}
	return attendance.Outcome{Status: attendance.DuplicateStatus, At: t, Delta: t - winner.At, Record: winner}
}

func (m *model) resolve(b attendance.Resolve) attendance.Outcome {
	review, ok := m.open[b.Seq]
	if !ok {
		return refuse(attendance.UnknownReview)
	}
	delete(m.open, b.Seq)
	switch {
	case review.record != nil:
		if b.Accept {
			review.record.FirstSeenAt = min(review.record.FirstSeenAt, review.checkIn.ClientTime)
		}
		return attendance.Outcome{Status: attendance.DoneStatus, At: review.at, Delta: review.at - review.record.At, Record: review.record}
	case !b.Accept:
		return attendance.Outcome{Status: attendance.DoneStatus, At: review.at}
	case review.ownTime && m.sender == attendance.Principal{Kind: attendance.UserPrincipal, ID: review.checkIn.UserID}:
		m.open[b.Seq] = review
		return refuse(attendance.OwnCase)
	case review.checkIn.UserID > uint64(len(m.users)): // a record needs a user; the review stays open
		m.open[b.Seq] = review
		return refuse(attendance.UnknownUser)
	case review.at < m.floor+m.params.Window: // its neighbours may be deleted, so the distance is unknown
		m.open[b.Seq] = review
		return refuse(attendance.TooOld)
	}
	return m.applyRule(m.seq+1, review.at, review.checkIn, review.ownTime)
}

func (m *model) prune(b attendance.Prune) attendance.Outcome {
	reach := m.clock - m.params.Deferral - m.params.Window
	if b.ThroughSeq > 0 {
		reach -= m.params.KeyRetention
	}
	switch {
	case b.Floor < m.floor:
		return refuse(attendance.FloorFalls)
	case b.Floor > reach:
		return refuse(attendance.TooRecent)
	case b.ThroughSeq > m.seq:
		return refuse(attendance.UnknownSeq)
	}
	for _, watermark := range m.watermarks {
		if b.ThroughSeq > 0 && b.ThroughSeq+m.params.ExportMargin > watermark {
			return refuse(attendance.NotExported)
		}
	}
	m.floor = b.Floor
	return attendance.Outcome{Status: attendance.DoneStatus}
}
