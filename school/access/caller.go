package access

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/access/namesakes"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Node is this node of the cluster. *cluster.Node implements it. Its methods may be called concurrently, and the errors
// named below belong to package cluster.
type Node interface {
	// Name returns the name of this node.
	Name() string

	// Applied returns the highest raft index that this node has applied to its state.
	Applied() uint64

	// Acknowledged returns the highest raft index that Propose has returned on this node.
	Acknowledged() uint64

	// AwaitAcknowledged waits until Applied has reached Acknowledged, for at most 250 ms. It returns the index that it
	// waited for, also after a timeout. A state before that index is stale.
	AwaitAcknowledged(ctx context.Context) (index uint64)

	// CatchUp waits until the state has every decision that any node returned before the call, for at most 250 ms.
	// It returns ErrNoLeader if no leader responds, and ErrBehind if the state is still older after that time.
	CatchUp(ctx context.Context) error

	// Status returns what this node knows of the cluster. It needs no leader, and waits for no other node.
	Status() cluster.Status

	// Propose submits a command to the leader, and waits for the decision or the end of ctx. A refusal is a result.
	// After ErrUnknown the command may have been decided, or may be decided later. After any other error, such as
	// ErrNoLeader, ErrOverloaded or ErrInvalid, the command is never decided.
	Propose(ctx context.Context, req cluster.Request) (cluster.Result, error)

	// Read runs f on a consistent state that is as fresh as how demands, and returns the freshness of that state.
	// It returns ErrBehind if the state is not fresh enough before ctx ends, and ErrNoLeader if a strong read finds
	// no leader. f has not run after either. An error of f is returned unchanged.
	Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error)

	// Principals returns the version of the users, tokens, secrets and ended sign-ins, without a transaction. The
	// pointer stays the same until one of them changes. It is nil after the state is closed.
	Principals() *store.Principals
}

// Cluster gives callers access to the cluster through this node.
type Cluster struct {
	Node  Node
	Clock clock.Clock
	Rand  io.Reader
	// Budget is the timeout of each read and each proposal.
	Budget time.Duration
	// Incomplete returns why check-ins may be missing on any day; see incomplete.Monitor.Reasons. [Cluster.Doubts] adds
	// the reasons that apply to single days.
	Incomplete func() incomplete.Reasons
	// Shifted returns the days whose check-ins were dated by a wrong clock, and still await their time correction. See
	// incomplete.TimeCorrectionMonitor.Shifted. Optional.
	Shifted func() incomplete.Shifted
	// Hosting is zero unless a hosting provider runs the school's server.
	Hosting hosting.Hosting
}

// Caller is the person or device for whom a request or a job acts. A handler reads the state and proposes commands
// through its Caller, so that each read has the caller's permissions, and each command carries the caller's identity. A
// read receives a [Scope], which is a view of the state together with those permissions. The errors called problems can
// be shown to the caller; see package problem.
//
// Read, Propose, Change and Step may be called concurrently.
type Caller struct {
	identity

	// Confirmation contains the changes to past days that the user has accepted on a form. A use case refuses any other
	// change to past days with a [classlist.UnconfirmedError]. If it is nil, as for the API, every change is saved
	// without a question.
	Confirmation *classlist.Confirmation

	// Progress receives the number of finished steps of a [Batch]. Optional.
	Progress func(done, of int)

	cluster *Cluster
	token   string      // secret that the caller has presented
	access  Access      // permissions of the route
	route   string      // name of the route, for error messages
	request string      // id of the request
	scoped  atomic.Bool // the handler has consulted the scope

	namesakes *namesakes.Index // finds pupils who share a name; nil unless the caller is from [Callers.ByToken]

	isOutside bool      // the request has come from the internet, through a tunnel
	checksIn  bool      // the request takes check-ins, so its reads never wait for earlier writes
	awaited   sync.Once // makes awaitOwnWrites wait only once
	ownIndex  uint64    // a state below this index lacks a write that this node has acknowledged

	mu    sync.Mutex
	trace Trace
	step  uuid.UUID          // key of the latest step; zero before the first
	act   attendance.ActName // see BeginAct
}

// Trace records a caller's reads and decisions, for response headers and the journal of refused requests.
type Trace struct {
	Index    uint64 // highest raft index that was seen
	Key      string // idempotency key of the latest decision under the request's key
	Replayed bool   // that decision was made for an earlier request with the same key
	Decided  bool   // there was a decision, perhaps a refusal
	Audit    bool   // the decision is an audit record; the handler performs its action again on each retry
	Scoped   bool   // the handler consulted its scope
}

// Trace returns the caller's reads and decisions so far.
func (c *Caller) Trace() Trace {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.trace
	t.Scoped = c.scoped.Load()
	return t
}

// Saw records that the response reflects the state up to a raft index.
func (c *Caller) Saw(index uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.trace.Index = max(c.trace.Index, index)
}

// Decided records a decision under the request's idempotency key.
func (c *Caller) Decided(key string, r cluster.Result) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.trace = Trace{Index: max(c.trace.Index, r.Index), Key: key, Replayed: r.Outcome.Replayed, Decided: true}
}

// Replayed records that an earlier decision under the request's key is the response.
func (c *Caller) Replayed(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.trace.Key, c.trace.Replayed, c.trace.Decided = key, true, true
}

// Principal returns the identity that the caller's commands carry. A guardian is identified by the id of the child.
func (c *Caller) Principal() attendance.Principal {
	if c.Child != 0 {
		return attendance.Principal{Kind: attendance.GuardianPrincipal, ID: c.Child}
	}
	if c.Device != nil {
		return attendance.Principal{Kind: attendance.DevicePrincipal, ID: c.Device.ID}
	}
	return attendance.Principal{Kind: attendance.UserPrincipal, ID: c.User.ID}
}

// SignIn returns the sign-in of a user.
func (c *Caller) SignIn() activity.SignIn {
	return activity.SignIn{User: c.User.ID, ID: c.claims.ID, Issued: c.claims.Issued}
}

// IsSelf reports whether the caller is the given user. Users may always access their own data, so a true result also
// counts as a permission check; see [Caller.Cleared].
func (c *Caller) IsSelf(user uint64) bool {
	if c.Device != nil || c.User.ID != user {
		return false
	}
	c.scoped.Store(true)
	return true
}

// maxAhead is how far a client's Raft index may exceed all indexes that this node knows. The client may have got it
// from a node that is ahead, but a greater distance is implausible.
const maxAhead = 1 << 20

// CheckIndex returns a problem if a Raft index from a client is so high that no node can have reached it.
func (n *Cluster) CheckIndex(index uint64) error {
	if index <= n.Node.Applied()+maxAhead {
		return nil
	}
	newest := uint64(0)
	for _, node := range n.Node.Status().Nodes {
		newest = max(newest, node.Commit, node.Applied)
	}
	if index > newest+maxAhead {
		return problem.InvalidQuery(invalid.New("min_index", invalid.Future))
	}
	return nil
}

// ReadStructure runs f on a consistent state, for a response that has no caller or shows no personal data.
func (n *Cluster) ReadStructure(ctx context.Context, how cluster.Read, f func(structure.Reader) error) error {
	_, err := n.Node.Read(ctx, how, func(tx *store.ReadTx) error { return f(unchecked.ViewOf(tx)) })
	return err
}

// Read runs f on a consistent state with the caller's permissions. A strong read also checks the sign-in again.
func (c *Caller) Read(ctx context.Context, how cluster.Read, f func(*Scope) error) (cluster.Freshness, error) {
	if err := c.cluster.CheckIndex(how.MinIndex); err != nil {
		return cluster.Freshness{}, err
	}
	return c.read(ctx, how, func(tx *store.ReadTx) error {
		if how.Consistency == cluster.Strong && !c.checksIn {
			if err := c.checkSignIn(tx); err != nil {
				return err
			}
		}
		s, err := c.scope(tx)
		if err != nil {
			return err
		}
		if err := f(s); err != nil {
			return err
		}
		return s.nameErr
	})
}

// awaitOwnWrites waits until the state contains the writes that this node has acknowledged. It waits only once for all
// reads of a request or a job.
func (c *Caller) awaitOwnWrites(ctx context.Context) {
	if !c.checksIn {
		c.awaited.Do(func() { c.ownIndex = c.cluster.Node.AwaitAcknowledged(ctx) })
	}
}

// CatchUp waits until this node has all earlier decisions. It fails at once if the state still lacks the writes for
// which this request has already waited. Call it before responding that something does not exist.
func (c *Caller) CatchUp(ctx context.Context) error {
	if c.cluster.Node.Applied() < c.ownIndex {
		return cluster.ErrBehind
	}
	return c.cluster.Node.CatchUp(ctx)
}

// read runs f on a consistent state, within Cluster.Budget. If that state lacks a write that this node has
// acknowledged, the result is marked as stale.
func (c *Caller) read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	c.awaitOwnWrites(ctx)
	if how != (cluster.Read{}) { // A plain read never waits, and needs no timeout.
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, c.cluster.Budget)
		defer cancel()
	}
	// Valid with an error: a page that refuses its query still shows how fresh the state is.
	fresh, err := c.cluster.Node.Read(ctx, how, f)
	fresh.Stale = fresh.Stale || fresh.Index < c.ownIndex
	if err == nil {
		c.Saw(fresh.Index)
	}
	return fresh, err
}

// Doubts returns the reasons why check-ins may be missing from a read that begins now, such as check-ins that are still
// queued. Pages show them as a warning.
func (n *Cluster) Doubts() incomplete.Doubts {
	doubts := incomplete.Doubts{AllDays: n.Incomplete()}
	if n.Shifted != nil {
		doubts.Shifted = n.Shifted()
	}
	return doubts
}

// Incomplete returns why check-ins may be missing from a read that begins now.
func (c *Caller) Incomplete() incomplete.Doubts { return c.cluster.Doubts() }

// Strong makes a read reflect all earlier decisions.
var Strong = cluster.Read{Consistency: cluster.Strong}

// Find runs f on this node's state. If f returns store.ErrNotFound, Find runs it again with a strong read, because a
// new user or group may not have reached this node yet.
func (c *Caller) Find(ctx context.Context, f func(*Scope) error) error {
	_, err := c.Read(ctx, cluster.Read{}, f)
	if errors.Is(err, store.ErrNotFound) {
		_, err = c.Read(ctx, Strong, f)
	}
	return err
}

// Need returns an error unless a user exists and the caller may act on them.
func (c *Caller) Need(ctx context.Context, user uint64) error {
	return c.need(ctx, user, func(s *Scope) error { return s.Need(user) })
}

// NeedToday returns an error unless a user exists and the caller may act on their current school hours, as with a
// check-in. See [Scope.NeedNow].
func (c *Caller) NeedToday(ctx context.Context, user uint64) error {
	return c.need(ctx, user, func(s *Scope) error { return s.NeedNow(user) })
}

// need returns an error unless a user exists and check accepts the caller. It skips the read for a caller who may act
// on everyone.
func (c *Caller) need(ctx context.Context, user uint64, check func(*Scope) error) error {
	if c.reaches(user) {
		c.scoped.Store(true)
		return nil
	}
	return c.Find(ctx, func(s *Scope) error {
		if err := check(s); err != nil {
			return err
		}
		if user >= s.Meta().NextUser { // users are never deleted
			return store.ErrNotFound
		}
		return nil
	})
}

// BeginAct makes all later commands of the caller one act, which one undo reverts. The same sender continues that act
// by using the same kind and name again, so derive name from the request's idempotency key or the job's id.
func (c *Caller) BeginAct(kind attendance.ActKind, name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.act = attendance.NameAct(kind, name)
}

// Command returns a valid command of the caller, or cluster.ErrInvalid.
func (c *Caller) Command(key string, body attendance.Body) (attendance.Command, error) {
	command := attendance.Command{
		Principal: c.Principal(), APIToken: c.APIToken, Key: key, Node: c.cluster.Node.Name(), Body: body,
	}
	c.mu.Lock()
	command.Act = c.act
	c.mu.Unlock()
	if c.Child != 0 { // The caller is a guardian, whose command is valid only with the sign-in.
		command.Sender = c.Sender()
	}
	if err := c.Cleared(); err != nil {
		return command, err
	}
	// The state machine makes the same check and halts if it fails.
	if err := command.Check(); err != nil {
		return command, fmt.Errorf("%w: %w", cluster.ErrInvalid, err)
	}
	return command, nil
}

// View runs f on the state, within n.Budget. It checks no permissions.
func (n *Cluster) View(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) error {
	ctx, cancel := context.WithTimeout(ctx, n.Budget)
	defer cancel()
	_, err := n.Node.Read(ctx, how, f)
	return err
}

// Submit proposes a command and waits for the decision within the budget.
func (n *Cluster) Submit(ctx context.Context, command attendance.Command) (cluster.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, n.Budget)
	defer cancel()
	return n.Node.Propose(ctx, cluster.Request{Command: command, ReceivedAt: n.Clock.Now()})
}

// propose submits a change and waits for the decision. A refusal is a result, except that it is an error if the
// caller's sign-in, token or role has been revoked.
func (c *Caller) propose(
	ctx context.Context, key string, body attendance.Body, basis *attendance.Basis,
) (cluster.Result, error) {
	command, err := c.Command(key, body)
	if err != nil {
		return cluster.Result{}, err
	}
	command.Sender, command.Basis = c.senderOf(body), basis
	return c.decide(ctx, command)
}

// decide submits a complete command, and records its decision in the caller's trace.
func (c *Caller) decide(ctx context.Context, command attendance.Command) (cluster.Result, error) {
	result, err := c.cluster.Submit(ctx, command)
	if err != nil {
		return cluster.Result{}, Uncertain(err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.trace.Index = max(c.trace.Index, result.Index)
	c.trace.Decided = true
	if reason := result.Outcome.Reason; reason.IsRevocation() {
		return cluster.Result{}, problemOf(reason)
	}
	return result, nil
}

// definite lists the errors after which a command is certain never to be decided.
var definite = []error{
	cluster.ErrNoLeader, cluster.ErrOverloaded, cluster.ErrInvalid, cluster.ErrClosing, cluster.ErrNotMember, cluster.ErrDiskLow,
	cluster.ErrUpgrading, store.ErrOutboxFull, store.ErrOutboxBroken, store.ErrClosed,
}

// Uncertain wraps the error of a proposal in cluster.ErrUnknown, because the command may still be decided. It returns
// err unchanged if err proves that the command will never be decided.
func Uncertain(err error) error {
	if slices.ContainsFunc(definite, func(e error) bool { return errors.Is(err, e) }) {
		return err
	}
	return fmt.Errorf("%w: %w", cluster.ErrUnknown, err)
}

// Propose submits a command under the request's idempotency key, or without one, and waits
// for the decision, which may be a refusal.
func (c *Caller) Propose(ctx context.Context, key string, body attendance.Body) (cluster.Result, error) {
	result, err := c.propose(ctx, key, body, nil)
	if err == nil {
		c.Decided(key, result)
	}
	return result, err
}

// Audit records an action in the audit trail, before the handler performs that action. If the request is repeated, the
// handler performs the action again, so Audit then checks the caller's permissions again.
func (c *Caller) Audit(ctx context.Context, key string, a attendance.Audit) (cluster.Result, error) {
	result, err := c.Propose(ctx, key, a)
	if err == nil && (result.Outcome.Replayed || result.Outcome.Reason == attendance.KeyReused) {
		err = c.Confirm(ctx) // the outcome under a used key says nothing about the current permissions
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.trace.Audit = true
	return result, err
}

// Change proposes a change, and returns its refusal as an error. Each error is a problem that contains the key, so that
// the client can retry.
func (c *Caller) Change(ctx context.Context, key string, body attendance.Body) (cluster.Result, error) {
	result, err := c.Propose(ctx, key, body)
	return requireDone(key, result, err)
}

// AuditChange is like [Caller.Audit], but returns errors and refusals as [Caller.Change] does.
func (c *Caller) AuditChange(ctx context.Context, key string, a attendance.Audit) (cluster.Result, error) {
	result, err := c.Audit(ctx, key, a)
	return requireDone(key, result, err)
}

// requireDone turns an error or a refusal into a problem that contains the idempotency key.
func requireDone(key string, result cluster.Result, err error) (cluster.Result, error) {
	if err == nil {
		err = Refusal(result.Outcome)
	}
	if err != nil {
		return cluster.Result{}, problem.NotDone(key, err)
	}
	return result, nil
}

// Step proposes one part of a larger change, such as one user of an import, under a new idempotency key. A refusal is
// returned as an error, together with the result that contains its outcome.
func (c *Caller) Step(ctx context.Context, body attendance.Body) (cluster.Result, error) {
	key, err := c.nextStepKey()
	if err != nil {
		return cluster.Result{}, err
	}
	return c.StepUnder(ctx, key, body)
}

// StepUnder proposes a part of a larger change under a given key. Its results are those of [Caller.Step].
func (c *Caller) StepUnder(ctx context.Context, key string, body attendance.Body) (cluster.Result, error) {
	result, err := c.propose(ctx, key, body, nil)
	if err == nil {
		err = Refusal(result.Outcome)
	}
	return result, err
}

// Event returns the event of the caller's own decision, even if that decision revoked the caller's permissions.
func (c *Caller) Event(ctx context.Context, r cluster.Result) (e attendance.Event, err error) {
	_, err = c.read(ctx, cluster.Read{MinIndex: r.Index}, func(tx *store.ReadTx) (err error) {
		e, err = tx.Event(r.Outcome.Seq)
		return err
	})
	return e, err
}

// DetailOf returns the detail of the event of a change.
func DetailOf[D attendance.Detail](ctx context.Context, c *Caller, key string, r cluster.Result) (detail D, err error) {
	e, err := c.Event(ctx, r)
	if err != nil {
		// The change was decided, and a request under the same key returns it.
		return detail, problem.NotDone(key, fmt.Errorf("%w: %w", cluster.ErrUnknown, err))
	}
	detail, _ = e.Detail.(D)
	return detail, nil
}

// Refusal returns the problem of a refused change, or nil for all other outcomes. The problem's code is usually the
// name of o.Reason.
func Refusal(o attendance.Outcome) error {
	if o.Status != attendance.RejectedStatus {
		return nil
	}
	if o.Reason == attendance.LessonExists {
		p := problem.New(problem.CodeLessonExists, "The teacher has one with this group at that time. Change that one.")
		p.Lesson = o.ID
		return p
	}
	return problemOf(o.Reason)
}

// problemOf returns the problem of a reason to refuse a change.
func problemOf(reason attendance.Reason) error {
	switch reason {
	case attendance.RevokedToken, attendance.SignInEnded:
		return ErrNoSignIn
	case attendance.RoleChanged:
		return wrongRole(problem.RuleRoleChanged)
	case attendance.NeedsSignIn:
		return ErrNeedsSignIn
	}
	r, known := refusals[reason]
	if !known {
		return fmt.Errorf("change was refused: %s", reason)
	}
	p := problem.New(problem.Code(reason.String()), r.detail)
	if r.field.Code != "" {
		p.Fields = []invalid.Field{r.field}
	}
	return p
}

// refusals contains the advice for the caller about each reason for which the state machine refuses a change.
var refusals = map[attendance.Reason]struct {
	detail string
	field  invalid.Field // the input field that causes the refusal; zero if no single field does
}{
	attendance.EmailTaken: {
		"Another user has this email address, perhaps a deactivated one. Change or reactivate that user.", invalid.New("email", invalid.Taken),
	},
	attendance.NotATeacher: {
		"A student cannot have a duty or be responsible for a group. Change the role, or remove the responsibility first.", invalid.New("role", invalid.Teaches),
	},
	attendance.LastAdmin: {
		"One administrator must have no last day. Make another user an administrator first.",
		invalid.New("", invalid.LastAdmin),
	},
	attendance.GroupFull: {
		detail: fmt.Sprintf("A group has at most %d members and %d teachers.", attendance.MaxGroupMembers, attendance.MaxGroupTeachers),
	},
	attendance.IdentifierTaken: {detail: "Another user has it, perhaps a deactivated one. Remove it there first."},
	attendance.NoMembers:       {detail: "Those who enter on that day or just moved up stay. Check on and except."},
	attendance.NoPromotion:     {detail: "Only the last promotion of a class can be undone, and only once."},
	attendance.ActiveUser:      {detail: "Deactivate the user first."},
	attendance.ErasedUser:      {detail: "Create a new user instead."},
	attendance.GroupNotEmpty:   {detail: "People were added at the same time. Try again."},
	attendance.UnknownUser:     {detail: "Check the list of users."},
	attendance.UnknownGroup:    {detail: "Check the list of groups, and their kinds."},
	attendance.UnknownToken:    {detail: "Check the list of tokens."},
	attendance.TokenTaken:      {detail: "Try again. The server will create another secret."},
	attendance.UnknownFact:     {detail: "It may have been deleted."},
	attendance.FactChanged:     {detail: "Read it again, and send the change under a new key."},
	attendance.UnknownSchedule: {detail: "Check the list of schedules."},
	attendance.ScheduleInUse:   {detail: "Past days need it, too. End its assignments instead, or delete them first."},
	attendance.OwnCase:         {detail: "Ask another teacher or administrator."},
	attendance.TooMany:         {detail: "Ask a teacher or an administrator to delete some."},
	attendance.KeyReused:       {detail: "Use a new key for a new change."},
	attendance.PhotoExists:     {detail: "The note is stored. Remove its photo before you send another."},
	attendance.PhotoTooLate:    {detail: "The note is stored. Its photo would already have been deleted."},
	attendance.TooManyPhotos:   {detail: "The note is stored. Hand in the letter on paper."},
	attendance.PhotosFull:      {detail: "The note is stored. Hand in the letter on paper."},
}

// NewKey returns a new idempotency key: a UUID of version 7.
func NewKey(rand io.Reader) (string, error) {
	id, err := uuid.NewV7FromReader(rand)
	if err != nil {
		return "", err
	}
	return id.String(), nil
}
