package checkin

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/checkin/area"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file takes one check-in from its request to its decision. The check-in names a user or a badge, which is an
// identifier such as a card number. A kiosk is a browser with a card reader. The evidence of a check-in is what
// supports its place and time, such as a gate code: a short-lived code that a phone scans from a screen at the gate.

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

// Service accepts check-ins. It is safe for concurrent use.
type Service struct {
	Queue Queue
	Log   *slog.Logger
	// Places returns the school's places from this node's state. It needs no quorum.
	Places func() []attendance.Place
	// Activity records when sign-ins were online, which is evidence about offline check-ins.
	Activity *activity.Log
	// Devices tracks which devices are still uploading the check-ins that they stored while offline.
	Devices *activity.Devices
	// Count is called with the status or the problem code of each submitted check-in, for metrics.
	Count func(outcome string, replayed bool)

	// private is the latest version of the authentication data at which the server was found not to be public. It saves
	// most check-ins at school a read.
	private atomic.Pointer[store.Principals]
}

// States of a check-in without a decision.
const (
	Queued   = "queued"    // waits for the cluster
	SetAside = "set_aside" // cannot be decided, and waits for an administrator
)

// Request is a check-in as this node received it.
type Request struct {
	// Body is the check-in. Without a user or a badge, it is the caller's own. A badge without a Kind takes its
	// direction from the holder's schedule.
	Body     attendance.CheckIn
	Key      string    // idempotency key
	Received time.Time // when this node finished reading the request
	Proofs   Proofs    // the gate code and the phone's signature, not verified yet

	Scan   string                // raw text from a kiosk's reader; Body.Badge is zero unless it is a card
	Format attendance.CardFormat // how the reader encodes card numbers

	IsResent bool   // a kiosk is resending a scan that a restore has lost
	Holder   uint64 // with IsResent: the user whom the card belonged to when it was first decided
}

// CheckIn authorizes a check-in, attaches its evidence, and returns the decision or the queued entry. A duplicate or a
// rejection is a decision, not an error.
//
// After any error, it is safe to retry under the same key. Once the command is submitted, every error is a
// [problem.Problem] that contains the key.
func (svc *Service) CheckIn(ctx context.Context, c *access.Caller, req Request) (queue.Answer, error) {
	svc.noteDevice(c, req)
	// A resent scan may need no new command.
	if req.IsResent {
		answer, isAnswered, err := answerResent(ctx, c, req)
		if err != nil {
			return queue.Answer{}, err
		}
		if isAnswered {
			return answer, nil
		}
	}
	if err := resolveScan(ctx, c, &req); err != nil {
		return queue.Answer{}, err
	}

	// Complete the check-in, and check that the caller may make it.
	draft := svc.gatherEvidence(ctx, c, req)
	if draft.body.Subject() == 0 { // It names neither a user nor a badge.
		draft.body.UserID = c.User.ID
	}
	if err := checkSubject(ctx, c, draft.body); err != nil {
		return queue.Answer{}, err
	}
	if err := resolveDirection(ctx, c, &req, &draft.body); err != nil {
		return queue.Answer{}, err
	}

	answer, err := svc.submit(ctx, c, req, draft)
	if err != nil {
		return queue.Answer{}, svc.reportFailure(req.Key, err)
	}
	svc.countAnswer(answer)
	answer.Result.Outcome = shownTo(c, c.Principal(), answer.Result.Outcome)
	return answer, nil
}

// noteDevice records whether a calling device is up to date, or is still uploading old check-ins.
func (svc *Service) noteDevice(c *access.Caller, req Request) {
	if c.Device == nil {
		return
	}
	received, made := attendance.MillisOf(req.Received), req.Body.ClientTime
	if made != 0 && received-made > activity.MaxDelay {
		svc.Devices.NoteBacklog(c.Device.ID, received)
		return
	}
	svc.Devices.NoteFresh(c.Device.ID, received)
}

// resolveScan sets req.Body.Badge to the badge that a kiosk's scan stands for. It leaves other requests unchanged.
func resolveScan(ctx context.Context, c *access.Caller, req *Request) error {
	if req.Scan == "" {
		return nil
	}
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		card, err := inEitherBase(unchecked.Tx(s), *req)
		if err != nil {
			return err
		}
		req.Body.Badge, err = badgeOf(unchecked.Tx(s), req.Scan, card)
		return err
	})
	return err
}

// draftCheckIn is a check-in with its evidence, before it is submitted.
type draftCheckIn struct {
	body attendance.CheckIn
	// gateCodeErr is set if the request contains a gate code that this node was unable to verify.
	gateCodeErr error
}

// gatherEvidence attaches the evidence for the place and the time of a check-in. Most check-ins need none, so evidence
// that cannot be read is logged and omitted.
func (svc *Service) gatherEvidence(ctx context.Context, c *access.Caller, req Request) draftCheckIn {
	var gateCodeErr error
	received := attendance.MillisOf(req.Received)
	body, err := withProofs(ctx, c, received, req.Key, req.Body, req.Proofs)
	if err != nil {
		svc.Log.Warn("cannot verify the proofs of a check-in: it continues without them",
			"request", c.RequestID(), "error", err)
		if req.Proofs.GateCode != "" {
			gateCodeErr = err
		}
	}
	body, err = svc.withClaim(ctx, c, received, body)
	if err != nil {
		svc.Log.Warn("cannot find the session of a claim: it continues without one",
			"request", c.RequestID(), "error", err)
	}

	// A kiosk synchronizes its clock with the cluster. Using its time dates every retry alike, on any node.
	if c.Kind() == access.Kiosk {
		body.ClaimTrusted = body.ClientTime != 0
	}
	body.FromOutside = c.ThroughTunnel()
	return draftCheckIn{body: body, gateCodeErr: gateCodeErr}
}

// resolveDirection sets the direction of a badge that was sent without one. It leaves other check-ins unchanged.
func resolveDirection(ctx context.Context, c *access.Caller, req *Request, body *attendance.CheckIn) error {
	if body.Kind != 0 || !body.ByBadge() {
		return nil
	}
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		return followSchedule(unchecked.Tx(s), c.Principal(), *req, body)
	})
	return err
}

// followSchedule asks the state machine to derive a badge's direction from the holder's schedule, and sets Kind to an
// estimate, which pages show while the check-in is queued.
//
// A retry repeats the direction of the first request. The stored event may have a fixed direction, and a retry with
// another direction would be rejected for reusing the key.
func followSchedule(tx *store.ReadTx, sender attendance.Principal, req Request, b *attendance.CheckIn) error {
	// For a retry, copy the direction of the first request.
	row, known, err := tx.Key(sender, req.Key)
	if err != nil {
		return err
	}
	if known {
		e, err := tx.Event(row.Seq)
		if err != nil {
			return err
		}
		if first, ok := e.CheckIn(); ok {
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
	b.BySchedule = true
	b.Kind, err = tx.Direction(holder, at)
	return err
}

// checkSubject returns an error unless the caller may check in the badge or the user. The user must exist.
func checkSubject(ctx context.Context, c *access.Caller, b attendance.CheckIn) error {
	switch {
	case b.ByBadge():
		return checkCard(ctx, c)
	case c.Kind() == access.Kiosk:
		return problem.InvalidField("card", invalid.Missing)
	case b.UserID == 0:
		return problem.InvalidField("user_id", invalid.Missing)
	case c.IsSelf(b.UserID):
		return nil
	}

	authorize := c.NeedToday
	if b.Offline { // The check-in may belong to an earlier day.
		authorize = c.Need
	}
	err := authorize(ctx, b.UserID)
	if errors.Is(err, store.ErrNotFound) {
		return problem.InvalidField("user_id", invalid.NoUser, b.UserID)
	}
	return err
}

var errNoReader = problem.Forbidden(problem.RuleDevicesOnly, "Only a device checks in cards. Send user_id instead.")

// checkCard returns an error unless the caller is a device. The device's groups are checked later by the
// state machine, which determines the holder.
func checkCard(ctx context.Context, c *access.Caller) error {
	if c.Device == nil {
		return errNoReader
	}
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		s.MarkChecked()
		return nil
	})
	return err
}

// submit determines whether a check-in's location is inside the school. It passes the check-in to the queue if it
// carries the proof of place that the school requires.
func (svc *Service) submit(
	ctx context.Context, c *access.Caller, req Request, draft draftCheckIn,
) (queue.Answer, error) {
	draft.body.Place = area.Locate(draft.body.Location, svc.Places())
	if err := svc.checkPlace(ctx, c, req.Key, draft.body); err != nil {
		if draft.gateCodeErr != nil && problem.IsCode(err, problem.CodeUnprovenPlace) {
			// The gate code may be valid. A client discards a refused check-in, but retries after a server error.
			return queue.Answer{}, draft.gateCodeErr
		}
		return queue.Answer{}, err
	}
	return svc.decide(ctx, c, req, draft.body)
}

// decide passes a check-in to the queue as the caller's command, and returns the decision or the queued entry.
func (svc *Service) decide(
	ctx context.Context, c *access.Caller, req Request, body attendance.CheckIn,
) (queue.Answer, error) {
	command, err := c.Command(req.Key, body)
	if err != nil {
		return queue.Answer{}, err
	}
	answer, err := svc.Queue.CheckIn(ctx, cluster.Request{Command: command, ReceivedAt: req.Received})
	if errors.Is(err, store.ErrKeyReused) {
		// The queue has detected the reuse. Respond as the state machine would.
		rejected := attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.KeyReused}
		return queue.Answer{Result: cluster.Result{Outcome: rejected}}, nil
	}
	if err != nil {
		return queue.Answer{}, access.Uncertain(err)
	}

	if answer.Queued == nil {
		c.Decided(req.Key, answer.Result)
	}
	return answer, nil
}

// reportFailure counts a failed check-in, and returns err as a problem that contains the idempotency key.
func (svc *Service) reportFailure(key string, err error) error {
	failure := *problem.Of(err) // The original may be shared between requests.
	failure.Key = key
	svc.Count(string(failure.Code), false)
	return &failure
}

// countAnswer counts a check-in that was decided or queued.
func (svc *Service) countAnswer(answer queue.Answer) {
	if answer.Queued != nil {
		svc.Count(Queued, false)
		return
	}
	svc.Count(answer.Result.Outcome.Status.String(), answer.Result.Outcome.Replayed)
}

// shownTo returns the outcome of sender's check-in as the caller may see it. A device sees only the coordinates that it
// has sent itself. For example, a card that duplicates a check-in by phone does not reveal where the phone was. Nor
// does a teacher's duplicate, because the front desk may check in pupils whose records she may not read.
func shownTo(c *access.Caller, sender attendance.Principal, outcome attendance.Outcome) attendance.Outcome {
	if outcome.Record == nil {
		return outcome
	}
	record := *outcome.Record
	isTeachersDuplicate := outcome.Status == attendance.DuplicateStatus && c.User.Role == attendance.Teacher &&
		record.UserID != c.User.ID
	if c.Device == nil && !isTeachersDuplicate {
		return outcome
	}
	if outcome.Status == attendance.DuplicateStatus { // The record belongs to the check-in that won.
		sender = record.Evidence.By
	}
	if sender != c.Principal() {
		record.Location = record.Location.Erase()
	}
	outcome.Record = &record
	return outcome
}
