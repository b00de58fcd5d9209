package notices

import (
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/store"
)

// A message about an absence may stay unsent: it has failed, it is held because a check-in may be missing, or the
// school has no phone number. Staff then see an open item for the pupil's session. This file applies their answer: send
// the message anyway, discard it, or record that they have told the parents themselves. A notice is the stored state of
// one message to one phone.

// Act is the action that a person takes on the unsent messages about a pupil's session. The values appear in the API.
type Act string

// The acts.
const (
	Send    Act = "send"    // despite the hold, or again after a failure
	Discard Act = "discard" // the parents get no message
	Told    Act = "told"    // the person has told the parents, so they get no message
)

// auditActions has the name of each act in the audit trail.
var auditActions = map[Act]string{Send: "notices.released", Discard: "notices.discarded", Told: "notices.told"}

// Answer is a person's decision about all unsent messages of a pupil's session.
type Answer struct {
	PupilSession
	Act Act
}

// ReadAnswer reads an answer from the body of a request.
func ReadAnswer(in *input.Body) (Answer, error) {
	a := Answer{
		PupilSession: PupilSession{UserID: in.ID("user_id"), Session: 1}, Act: Act(in.RequiredText("act", maxField)),
	}
	in.Require("user_id", a.UserID != 0 || in.IsWrong("user_id"))

	day, hasDay := in.Day("date")
	in.Require("date", hasDay || in.IsWrong("date"))
	a.Day = day
	if session, ok := in.Int("session", 1, attendance.MaxSessions); ok {
		a.Session = uint8(session)
	}
	return a, in.Done()
}

func (a Answer) check() error {
	switch {
	case auditActions[a.Act] == "":
		return invalid.New("act", invalid.Choice, "send, discard, told")
	case a.Session < 1 || a.Session > attendance.MaxSessions:
		return invalid.New("session", invalid.Range, 1, attendance.MaxSessions)
	}
	return nil
}

// Answer records a person's decision in the audit trail, applies it, and returns the number of notices that it has
// changed. It changes nothing if no message is needed any more, as when the pupil has come meanwhile.
func (s *Sender) Answer(ctx context.Context, c *access.Caller, key string, a Answer) (changed int, err error) {
	if err := a.check(); err != nil {
		return 0, err
	}

	note := attendance.Audit{
		Action: auditActions[a.Act], Subject: "1", // The subject is a count, as in Decide.
		Note: fmt.Sprintf("user %d, %s, session %d", a.UserID, a.Day, a.Session),
	}
	return decide(ctx, c, key, note, func(tx *access.Scope) ([]store.Notice, error) {
		v, err := readersView(tx, s.cfg.Keys)
		if err != nil {
			return nil, err
		}
		return a.changes(tx, v)
	})
}

var errNotKept = problem.Forbidden(problem.RuleCurrentMessages,
	"Only today's messages and the open ones can be decided.")

// changes returns the notices that the answer changes, with the change applied.
func (a Answer) changes(s *access.Scope, v *view) (changed []store.Notice, err error) {
	if err := s.NeedToTellParentsOf(a.UserID); err != nil {
		return nil, err
	}
	if a.Act == Send { // A restored copy must send nothing while the original server may be running.
		if err := backups.RefuseCopy(unchecked.Tx(s)); err != nil {
			return nil, err
		}
	}

	// Staff may decide about today, about a night session that is still running, and about a day with a recent notice.
	p, err := v.plan(a.UserID, a.Day)
	if err != nil {
		return nil, err
	}
	isRunning, err := s.IsRunning(a.Day, a.UserID)
	if err != nil {
		return nil, err
	}
	isKept, err := keptFilter(s)
	if err != nil {
		return nil, err
	}
	if a.Day != s.Today() && !isRunning && !slices.ContainsFunc(p.notices, isKept) {
		return nil, errNotKept
	}

	t := p.contactStatus(a.Session, v.settings.Enabled)
	if a.Act == Send {
		return Decision{}.changes(t.Unsent), nil
	}
	return a.settle(p, t), nil
}

// isSettledByHand reports whether a person has discarded the messages about an absence, or has told the parents. That
// also holds for numbers that are added later.
func (p plan) isSettledByHand(key attendance.NoticeKey) bool {
	// A notice without a phone exists only to record such a decision; see settle.
	key.Phone = ""
	return p.find(key).ID != 0
}

// settle returns the unsent notices of a session, marked as discarded or told. An open item may have no unsent message,
// for example if the pupil's guardians have no phone number. settle then returns a notice without a number, which only
// records the decision.
func (a Answer) settle(p plan, t ContactStatus) (changed []store.Notice) {
	state := attendance.NoticeDiscarded
	if a.Act == Told {
		state = attendance.NoticeTold
	}

	for _, n := range t.Unsent {
		if n.State != attendance.NoticeSending {
			n.State = state
			changed = append(changed, n)
		}
	}
	if len(t.Unsent) == 0 && t.Status.IsOpen() {
		about := t.Message()
		n := p.find(about.NoticeKey)
		n.Notice = attendance.Notice{
			NoticeKey: about.NoticeKey, GroupID: t.GroupID, Code: about.Code, State: state,
			Due: p.now, Expires: p.now,
		}
		changed = append(changed, n)
	}
	return changed
}
