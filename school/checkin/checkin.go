package checkin

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/checkin/area"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Queue decides check-ins, or queues those that cannot be decided now; *queue.Queue
// implements it and documents the methods.
type Queue interface {
	CheckIn(ctx context.Context, req cluster.Request) (queue.Answer, error)
	FindAnywhere(ctx context.Context, p attendance.Principal, key string) (queue.Found, error)
	Usable() error
	Depth() store.OutboxDepth
	Received() uint64
	Waiting(after uint64, limit int) ([]store.OutboxEntry, error)
}

// Service takes check-ins.
type Service struct {
	Queue Queue
	Log   *slog.Logger
	// Places returns the places that this node knows, also without a quorum.
	Places func() []attendance.Place
	// Activity has the recent requests of sessions.
	Activity *activity.Log
	// Devices learns which devices are catching up.
	Devices *activity.Devices
	// Count receives the outcome of each check-in, or the code of its problem.
	Count func(outcome string, replayed bool)
}

// States of a check-in without a decision.
const (
	Queued   = "queued"
	SetAside = "set_aside" // for an administrator
)

// Request is a check-in as this node received it.
type Request struct {
	// Body is the caller's own check-in if it has neither a user nor a badge. A badge without a Kind follows the
	// schedule of its holder.
	Body     attendance.CheckIn
	Scan     string                // the text that a kiosk has read; Body has no badge if that is no card
	Format   attendance.CardFormat // of Scan
	Key      string
	Received time.Time
	Proofs   Proofs

	IsResent bool   // a kiosk repeats a card that a restore has lost
	Holder   uint64 // from the Receipt of that card
}

// CheckIn adds the evidence to a check-in, and decides or queues it. Errors name the key.
func (svc *Service) CheckIn(ctx context.Context, c *access.Caller, req Request) (queue.Answer, error) {
	switch received, made := attendance.MillisOf(req.Received), req.Body.ClientTime; {
	case c.Device == nil:
	case made != 0 && received-made > activity.MaxDelay:
		svc.Devices.NoteBacklog(c.Device.ID, received)
	default:
		svc.Devices.NoteFresh(c.Device.ID, received)
	}
	if req.IsResent {
		if answer, ok, err := answerResent(ctx, c, req); ok || err != nil {
			return answer, err
		}
	}
	if req.Scan != "" {
		if _, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
			card, err := inEitherBase(s.ReadTx, req)
			if err != nil {
				return err
			}
			req.Body.Badge, err = badgeOf(s.ReadTx, req.Scan, card)
			return err
		}); err != nil {
			return queue.Answer{}, err
		}
	}
	// Valid with an error: most check-ins need no proof.
	b, proofErr := svc.withEvidence(ctx, c, req)
	b.FromOutside = c.ThroughTunnel()
	if b.Subject() == 0 {
		b.UserID = c.User.ID
	}
	if err := checkSubject(ctx, c, b); err != nil {
		return queue.Answer{}, err
	}
	if b.Kind == 0 && b.ByBadge() {
		if _, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
			return followSchedule(s.ReadTx, c.Principal(), req, &b)
		}); err != nil {
			return queue.Answer{}, err
		}
	}
	b.Place = area.Locate(b.Location, svc.Places())
	answer, err := svc.decide(ctx, c, req.Received, req.Key, b)
	if err != nil {
		// A client discards a refused check-in. This gate code may be valid, so the client must retry.
		if proofErr != nil && req.Proofs.GateCode != "" && problem.IsCode(err, problem.CodeUnprovenPlace) {
			err = proofErr
		}
		p := *problem.Of(err)
		p.Key = req.Key
		svc.Count(string(p.Code), false)
		return queue.Answer{}, &p
	}
	if answer.Queued != nil {
		svc.Count(Queued, false)
	} else {
		svc.Count(answer.Result.Outcome.Status.String(), answer.Result.Outcome.Replayed)
	}
	answer.Result.Outcome = shownTo(c, c.Principal(), answer.Result.Outcome)
	return answer, nil
}

// shownTo returns the outcome of a sender's check-in as the caller may see it. A device gets only the coordinates that
// it has sent itself.
func shownTo(c *access.Caller, sender attendance.Principal, out attendance.Outcome) attendance.Outcome {
	if c.Device == nil || out.Record == nil {
		return out
	}
	record := *out.Record
	if out.Status == attendance.DuplicateStatus { // The record is that of another check-in.
		sender = record.Evidence.By
	}
	if sender != c.Principal() {
		record.Location = record.Location.Erase()
	}
	out.Record = &record
	return out
}

// withEvidence returns the check-in of a request with what supports its place and its time. Evidence that cannot be
// read is left out. An error means that the proofs could not be verified; the check-in is valid without them.
func (svc *Service) withEvidence(ctx context.Context, c *access.Caller, req Request) (attendance.CheckIn, error) {
	received := attendance.MillisOf(req.Received)
	b, proofErr := withProofs(ctx, c, received, req.Key, req.Body, req.Proofs)
	if proofErr != nil {
		svc.Log.Warn("cannot verify the proofs of a check-in: it continues without them",
			"request", c.RequestID(), "error", proofErr)
	}
	b, err := svc.withClaim(ctx, c, received, b)
	if err != nil {
		svc.Log.Warn("cannot find the session of a claim: it continues without one",
			"request", c.RequestID(), "error", err)
	}

	// A kiosk follows the clock of the nodes. So every attempt has the same time, whichever node has it decided.
	if c.Kind() == access.Kiosk {
		b.ClaimTrusted = b.ClientTime != 0
	}
	return b, proofErr
}

// followSchedule leaves the direction of a badge to the state machine, and adds an estimate for the lists of queued
// check-ins. Below attendance.DirectionLevel the estimate counts, so a retry repeats the one that was decided.
func followSchedule(tx *store.ReadTx, sender attendance.Principal, req Request, b *attendance.CheckIn) error {
	row, known, err := tx.Key(sender, req.Key)
	if err != nil {
		return err
	}
	if known {
		e, err := tx.Event(row.Seq)
		if err != nil {
			return err
		}
		if first, is := e.CheckIn(); is {
			b.Kind, b.BySchedule = first.Kind, first.BySchedule
			return nil
		}
	}

	at := attendance.MillisOf(req.Received)
	if b.HasOwnTime() {
		at = b.ClientTime
	}
	holder, err := tx.HolderID(b.Badge)
	if err != nil {
		return err
	}
	b.BySchedule = tx.Meta().Level >= attendance.DirectionLevel
	b.Kind, err = tx.Direction(holder, at)
	return err
}

// checkSubject returns an error unless the caller may check in a badge, or a person who exists.
func checkSubject(ctx context.Context, c *access.Caller, b attendance.CheckIn) error {
	switch {
	case b.ByBadge():
		return checkCard(ctx, c, b.Badge)
	case c.Kind() == access.Kiosk:
		return problem.InvalidField("card", invalid.Missing)
	case b.UserID == 0:
		return problem.InvalidField("user_id", invalid.Missing)
	case c.IsSelf(b.UserID):
		return nil
	}
	need := c.NeedToday
	if b.Offline { // it may be for an earlier day
		need = c.Need
	}
	err := need(ctx, b.UserID)
	if errors.Is(err, store.ErrNotFound) {
		return problem.InvalidField("user_id", invalid.NoUser, b.UserID)
	}
	return err
}

var errNoReader = problem.Forbidden("Only a device checks in cards. Send user_id instead.")

// checkCard returns an error unless the caller may check in cards. The state machine applies the groups of the device.
func checkCard(ctx context.Context, c *access.Caller, badge attendance.Identifier) error {
	if c.Device == nil {
		return errNoReader
	}
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		s.MarkChecked()
		if s.Meta().Level < attendance.CardLevel { // an older node could not read the copy of a queued one
			return cluster.ErrUpgrading
		}
		// A device repeats a request after ErrUpgrading, so this card would block all later ones.
		if badge.IsLongCard() && s.Meta().Level < attendance.LongCardLevel {
			return problem.InvalidField("card", invalid.LongCard)
		}
		if badge.Kind.IsScanned() && s.Meta().Level < attendance.PrintedLevel {
			return problem.InvalidField("card", invalid.NotCard)
		}
		return nil
	})
	return err
}

func (svc *Service) decide(ctx context.Context, c *access.Caller, received time.Time, key string, b attendance.CheckIn) (queue.Answer, error) {
	if err := svc.checkPlace(ctx, c, key, b); err != nil {
		return queue.Answer{}, err
	}
	command, err := c.Command(key, b)
	if err != nil {
		return queue.Answer{}, err
	}
	answer, err := svc.Queue.CheckIn(ctx, cluster.Request{Command: command, ReceivedAt: received})
	if errors.Is(err, store.ErrKeyReused) {
		// The state machine decides the same.
		rejected := attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.KeyReused}
		return queue.Answer{Result: cluster.Result{Outcome: rejected}}, nil
	}
	if err != nil {
		return answer, access.Uncertain(err)
	}
	if answer.Queued == nil {
		c.Decided(key, answer.Result)
	}
	return answer, nil
}
