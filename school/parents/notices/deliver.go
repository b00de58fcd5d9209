package notices

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/panics"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// This file sends one message through the school's WhatsApp or SMS gateway, and stores the result. A notice is the
// stored state of one message to one phone. Most notices report a pupil's absence or lateness in a session. The others
// are bulletins, such as an arrival or departure (a passage) or a one-time sign-in link (a key).

const (
	// maxUnsure is the number of lost or unclear responses after which a notice waits for a person. Each of those
	// attempts may have put the message on the phone.
	maxUnsure = 3
	// stopTimeout is how long a running attempt may continue when the node stops.
	stopTimeout = time.Second
)

// attempt is an attempt to send a notice, kept in memory until its result is stored.
type attempt struct {
	reservation uint64 // sequence number of the event that stored the state "sending"
	result      store.Notice
}

// deliver sends one notice. It first reserves the notice by storing the state "sending", so that no other leader sends
// it. It then makes one attempt if the message is still needed, and records the result.
func (s *Sender) deliver(running context.Context, n store.Notice) error {
	// When the node stops, give the attempt stopTimeout to finish.
	ctx, cancel := context.WithCancel(context.WithoutCancel(running))
	defer cancel()
	defer context.AfterFunc(running, func() {
		_ = clock.Sleep(ctx, s.cfg.Clock, stopTimeout, nil) // the attempt may end first
		cancel()
	})()

	reserved := n
	reserved.State = attendance.NoticeSending
	result, err := put(ctx, &s.cfg.Cluster, reserved)
	if err != nil || isRefused(result) {
		s.leading.dirty[n.UserID] = true // The next step evaluates the pupil again.
		return err
	}
	n.ID = result.Outcome.ID // The reservation of a bulletin may have created it.
	reserved.ID, reserved.Seq = n.ID, result.Outcome.Seq
	// If no attempt follows, record stores n as it was, which gives up the reservation.
	s.unrecorded = &attempt{reserved.Seq, n}

	message, err := s.compose(ctx, reserved)
	if err != nil {
		return err
	}
	// Send only a message that is still right, and only while this node leads in the same term.
	if term, leads := s.leads(); message.Text != "" && leads && term == s.leading.term {
		failure := s.send(ctx, n, message)
		s.unrecorded.result = afterAttempt(n, failure)
	}
	return s.record(ctx)
}

// compose checks with a strong read that a reserved notice is still right, and returns its message. The message has no
// text if it would be wrong now.
func (s *Sender) compose(ctx context.Context, reserved store.Notice) (m gateway.Message, err error) {
	err = s.cfg.View(ctx, access.Strong, func(tx *store.ReadTx) error {
		v := s.view(tx)
		p, err := v.plan(reserved.UserID, reserved.Day)
		// If the settings have changed since the notice was chosen, the message stays empty.
		if err != nil || tx.ItemVersion(SettingsItem(s.cfg.Keys).Name()) != s.leading.version {
			return err
		}

		if reserved.Topic == attendance.KeyTopic {
			m, err = s.keyMessage(v, reserved)
			return err
		}
		isRight, err := v.isRight(p, reserved)
		if err != nil || !isRight {
			return err
		}
		c, err := s.caseOf(v, p, reserved)
		if err != nil {
			return err
		}
		m = v.settings.Message(kindOf(reserved.NoticeKey), c)
		return nil
	})
	m.ID, m.Phone = messageID(reserved.NoticeKey), string(reserved.Phone)
	return m, err
}

// isRight reports whether the message of a reserved notice would still be right.
func (v *view) isRight(p plan, reserved store.Notice) (bool, error) {
	if reserved.IsBulletin() {
		return v.isBulletinRight(p, reserved)
	}
	// The reservation must be the notice's last change, and the attendance code must be the same.
	isCurrent := p.find(reserved.NoticeKey).Seq == reserved.Seq && p.code(reserved.Session) == reserved.Code
	return isCurrent && p.callsFor(reserved.NoticeKey) && v.now < p.expires(reserved.NoticeKey), nil
}

// caseOf returns the values for the text of a notice.
func (s *Sender) caseOf(v *view, p plan, n store.Notice) (c Case, err error) {
	c = Case{Name: p.user.Name, School: v.Params().School, Day: n.Day, Zone: p.facts.Zone, Now: n.Due}
	c.IsRemoved = p.user.Removed
	if c.Class, err = className(v.ReadTx, n.GroupID); err != nil {
		return c, err
	}

	switch {
	case n.Topic == attendance.SentHomeTopic:
		c.Now = p.facts.SentHomeIll(p.day, p.Marks).At
	case n.Topic == attendance.RequestTopic:
		f, err := v.Fact(attendance.NoteFact, n.Number)
		if err != nil {
			return c, err
		}
		c.Request, _ = f.Content.(attendance.Note)
	case !isPassage(n) || retractsPassage(n.NoticeKey):
		// The message reports an attendance code, in a text that the school may have written.
		session := p.sessionOf(n)
		c.Mark, c.Now = p.reported(session), v.now
		// The text names the session only on a day with several.
		if len(p.hours) > 1 || session > 1 {
			c.Session = session
		}
		if c.Absences, err = v.absences(n.UserID, n.Day); err != nil {
			return c, err
		}
		c.Page, err = s.childPage(v.ReadTx, n.UserID)
	}
	return c, err
}

// childPage returns the address at which guardians see a pupil from home, or "". It omits the secret of the link:
// the last digits of a guardian's number open that link, and the gateway knows the number.
func (s *Sender) childPage(tx *store.ReadTx, pupil uint64) (string, error) {
	way, err := home.Read(tx, s.cfg.Hosting)
	if err != nil || way.Origin() == "" {
		return "", err
	}

	offersKeys, err := OffersKeys(tx, s.cfg.Keys, s.cfg.Hosting)
	if err != nil {
		return "", err
	}
	link, _, err := tx.Link(pupil)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return "", err
	}
	// Without a printed link or one-time keys, no guardian could open the page.
	if !link.IsIssued() && !offersKeys {
		return "", nil
	}
	return way.Origin() + s.cfg.ChildPath(pupil), nil
}

// className returns the name of a group; "" if it was deleted without a history.
func className(tx *store.ReadTx, id uint64) (string, error) {
	g, err := tx.AnyGroup(id)
	if errors.Is(err, store.ErrNotFound) {
		return "", nil
	}
	return g.Name, err
}

// messageID returns the id of a message for the gateway, which depends only on the key. The id of the notice is
// unsuitable: after a restore, another notice may get the same id.
func messageID(k attendance.NoticeKey) string {
	key := fmt.Appendf(nil, "%d %d %d %d %t %s", k.UserID, k.Day, k.Session, k.About, k.Retracts, k.Phone)
	if k.IsBulletin() {
		key = fmt.Appendf(key, " %d %d", k.Topic, k.Number)
	}
	sum := sha256.Sum256(key)
	return fmt.Sprintf("hadir-%x", sum[:12])
}

// send makes the attempt, and sets the time of the next one. It returns nil for a success.
func (s *Sender) send(ctx context.Context, n store.Notice, m gateway.Message) *gateway.Error {
	t := s.leading
	err := panics.Catch(s.cfg.Log, "gateway client", func() error {
		return s.cfg.Send(ctx, t.settings.endpoint(s.cfg.Hosting), m)
	})
	failure, isClassified := errors.AsType[*gateway.Error](err)
	if err != nil && !isClassified {
		failure = &gateway.Error{Class: gateway.ErrUnknown, Fault: gateway.Unclear}
	}

	now := s.cfg.Clock.Now()
	t.pace.note(n, failure, now)
	t.pace.pause(n, s.varied(t.settings.Pause), failure, now)
	failure = t.pace.blame(n, failure, now)
	if failure == nil {
		s.outage.End()
		return nil
	}
	if s.outage.IsNew(fmt.Sprint(failure.Fault, failure.Status)) {
		s.cfg.Log.Warn("cannot send a notice", "notice", n.ID, "error", failure.Class, "fault", failure.Fault,
			"status", failure.Status)
	}
	return failure
}

// afterAttempt returns a notice with the result of an attempt; failure is nil for a success.
func afterAttempt(n store.Notice, failure *gateway.Error) store.Notice {
	if failure == nil {
		n.State, n.Fault = attendance.NoticeSent, ""
		return n
	}
	n.State, n.Fault = attendance.NoticeWaiting, string(failure.Fault)
	n.Tries++
	isUnsure := errors.Is(failure, gateway.ErrUnknown)
	if isUnsure {
		n.Unsure++
	}
	// Passages and keys are never repeated after an unclear response.
	isSentOnce := isPassage(n) || n.Topic == attendance.KeyTopic
	if errors.Is(failure, gateway.ErrRefused) || (isUnsure && (hasUsedItsTries(n) || isSentOnce)) {
		n.State = attendance.NoticeFailed
	}
	return n
}

// hasUsedItsTries reports whether automatic retries must stop, so that only a person can start another attempt. They
// stop after maxUnsure unclear responses. They also stop once the gateway has accepted the request without confirming
// success, because it has then probably sent the message.
func hasUsedItsTries(n store.Notice) bool {
	return n.Unsure >= maxUnsure || gateway.Fault(n.Fault).IsAccepted()
}

// record stores the result of the last attempt, also if this node no longer leads.
//
// A failure is stored only while the notice still has this node's reservation. A success is stored in any case. If the
// gateway took a message at 08:00:31 and the next leader has given up waiting for the result at 08:01:00, the notice
// still becomes sent.
func (s *Sender) record(ctx context.Context) error {
	for s.unrecorded != nil {
		last := s.unrecorded
		var stored store.Notice
		err := s.cfg.View(ctx, access.Strong, func(tx *store.ReadTx) (err error) {
			stored, err = tx.Notice(last.result.ID)
			return err
		})
		if err != nil && !errors.Is(err, store.ErrNotFound) { // the pupil may have been erased
			return err
		}

		next := last.result
		next.Seq = stored.Seq
		isLateSuccess := next.State == attendance.NoticeSent && stored.MayBecome(next.State)
		if stored.NoticeKey == next.NoticeKey && (stored.Seq == last.reservation || isLateSuccess) {
			result, err := put(ctx, &s.cfg.Cluster, next)
			if err != nil {
				return err
			}
			// The notice has changed since it was read, so read it again.
			if result.Outcome.Reason == attendance.FactChanged {
				continue
			}
		}
		s.unrecorded = nil
	}
	return nil
}
