package live

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// This file opens the stream, the WebSocket on which a client receives events and status updates by topic. It checks
// the request, and hands the connection to the hub (package stream). It also supplies the hub with this node's events,
// and with each subscriber's audience: the people whose events that subscriber may see.

// topicAccess is who may subscribe to a topic. All users may subscribe to the others.
var topicAccess = map[stream.Topic]access.Access{
	stream.Cluster: access.Staff, stream.Presence: access.Staff, stream.Facts: access.Staff, stream.Queue: access.Admins,
}

// StreamParams are the parameters of the stream.
var StreamParams = []string{"topics", "epoch", "after", "ticket"}

// ReadSubscription reads the topics and the position to resume from, which may be nil.
func ReadSubscription(q *input.Query) (topics stream.Topics, from *stream.Position) {
	if names := q.Text("topics"); names == "" {
		topics = topics.With(stream.Attendance)
	} else {
		for name := range strings.SplitSeq(names, ",") {
			topic, known := stream.ParseTopic(name)
			if !known {
				q.Wrong("topics", invalid.Choice, "attendance, totals, cluster, presence, queue, pending, progress, facts")
				break
			}
			topics = topics.With(topic)
		}
	}
	// To resume, a client sends the sequence number of its last event ("after") and the epoch of that event's history.
	// The epoch changes when a backup is restored.
	hasEpoch, hasAfter := q.Has("epoch"), q.Has("after")
	switch {
	case hasEpoch != hasAfter:
		q.Wrong("after", invalid.Requires, "epoch")
	case hasAfter && !topics.Has(stream.Attendance):
		q.Wrong("after", invalid.Requires, "the topic attendance")
	case hasAfter && q.Text("after") == "":
		q.Wrong("after", invalid.Missing)
	case hasAfter:
		from = &stream.Position{Epoch: q.Text("epoch"), After: q.Number("after", 0, input.MaxID, 0)}
	}
	return topics, from
}

// Subscribe upgrades a request to a WebSocket and serves the stream on it.
func (l *Live) Subscribe(r *auth.Request) error {
	q := r.Query(StreamParams...)
	topics, from := ReadSubscription(q)
	if err := q.Done(); err != nil {
		return err
	}
	if err := checkOrigin(r.Request); err != nil {
		return err
	}
	// Refuse the topics that the caller's role may not see, and drop the topics that are not available here.
	kind := r.Kind()
	for topic, permissions := range topicAccess {
		if topics.Has(topic) && permissions.Reach[kind] == access.None {
			return problem.Forbidden(problem.RuleStaffOnly, "The topic "+topic.String()+" needs another role.")
		}
	}
	if r.IsOutside { // The internet must not see the servers. The client keeps its other topics.
		topics = topics.Without(stream.Cluster)
	}
	if l.Hosting.IsOn() { // These topics describe the operator's machine.
		topics = topics.Without(stream.Cluster).Without(stream.Queue).Without(stream.Presence)
	}
	if topics.Has(stream.Attendance) && kind != access.Admin {
		topics = topics.With(stream.Totals) // administrators see all events and can count
	}
	if r.HTTP.Method != http.MethodGet || !websocket.IsWebSocketUpgrade(r.HTTP) {
		r.Header().Set("Upgrade", "websocket")
		return problem.New(problem.CodeUpgrade, "This is a WebSocket.")
	}
	sub := stream.Subscriber{Topics: topics, Position: from, Until: r.Ends().Time(), Recheck: l.recheck(r.Caller)}
	var err error
	if sub.Audience, err = sub.Recheck(r.Context()); err != nil {
		if errors.Is(err, stream.ErrForbidden) {
			return access.ErrNoSignIn // the session has just ended
		}
		return err
	}
	if r.IsOutside {
		return l.upgradeOutside(r, sub)
	}
	return l.upgrade(r, sub)
}

// maxOutside bounds the streams through the outside listener, which serves the internet. They are also limited to a
// tenth of the connections that the node allows.
const maxOutside = 500

// upgradeOutside opens a stream for a client from outside, if the outside's share of the connections allows it.
func (l *Live) upgradeOutside(r *auth.Request, sub stream.Subscriber) error {
	share := min(maxOutside, max(1, l.hub.Limits().PerNode/10))
	sub.Ended = func() { l.outside.Add(-1) }
	defer func() {
		if r.Status() != http.StatusSwitchingProtocols {
			sub.Ended()
		}
	}()

	if l.outside.Add(1) > int64(share) {
		return l.limitProblem(stream.ErrFull)
	}
	return l.upgrade(r, sub)
}

// upgrade hands the connection over to the hub.
func (l *Live) upgrade(r *auth.Request, sub stream.Subscriber) error {
	slot, err := l.hub.Reserve(r.User.ID)
	if err != nil {
		return l.limitProblem(err)
	}
	var refused error
	upgrader := stream.Upgrader()
	upgrader.CheckOrigin = func(*http.Request) bool { return true } // Subscribe has checked it.
	upgrader.Error = func(_ http.ResponseWriter, _ *http.Request, status int, reason error) {
		if status >= http.StatusInternalServerError {
			refused = reason
			return
		}
		refused = problem.New(problem.CodeHandshake, strings.TrimPrefix(reason.Error(), "websocket: "))
	}
	header := make(http.Header)
	for _, name := range []string{"X-Request-Id", "X-Hadir-Node"} {
		header.Set(name, r.Header().Get(name))
	}
	header.Set("X-Hadir-Index", fmt.Sprint(l.Node.Applied()))
	if r.IsFailover() { // A browser that has offered subprotocols needs one in the response.
		header.Set("Sec-WebSocket-Protocol", auth.FailoverProtocol)
	}
	conn, err := upgrader.Upgrade(r.Hijacker(), r.HTTP, header)
	switch {
	case refused != nil:
		slot.Release()
		return refused
	case err != nil: // the client has disconnected
		slot.Release()
		l.Log.Debug("cannot upgrade connection", "request", r.ID, "error", err)
		return nil
	}
	r.Switched()
	slot.Serve(conn, sub)
	return nil
}

// limitProblem returns the problem of a connection that the hub refuses.
func (l *Live) limitProblem(err error) error {
	switch {
	case errors.Is(err, stream.ErrTooMany):
		p := problem.New(problem.CodeRateLimited, fmt.Sprintf("A user may have %d connections to a node. Close one, or use another node.",
			l.hub.Limits().PerPerson))
		p.Retry = 5 * time.Second
		return p
	case errors.Is(err, stream.ErrFull):
		return problem.New(problem.CodeOverloaded, "This node has no free connections. Use another node.")
	case errors.Is(err, stream.ErrClosing):
		return problem.New(problem.CodeClosing, "Use another node.")
	}
	return err
}

// checkOrigin refuses pages of other sites: browsers send cookies with every WebSocket, and
// the origin of the page. Other clients send no origin.
func checkOrigin(r *web.Request) error {
	origin, ok := r.HTTP.Header["Origin"]
	if !ok || r.IsFailover() {
		return nil
	}
	u, err := url.Parse(origin[0])
	if err != nil || len(origin) > 1 || u.Host == "" || !r.ServesHost(u.Host) {
		return problem.New(problem.CodeCrossOrigin, "")
	}
	return nil
}

// recheck returns a function that reads the caller's current permissions, as the people whose events the caller may
// see.
func (l *Live) recheck(c *access.Caller) func(context.Context) (stream.Audience, error) {
	return func(ctx context.Context) (out stream.Audience, err error) {
		err = c.Recheck(ctx, func(s *access.Scope) error {
			if err := checkWayIn(c, s); err != nil {
				return err
			}
			out, err = audience(s)
			return err
		})
		if errors.Is(err, access.ErrNoSignIn) {
			err = stream.ErrForbidden
		}
		return out, err
	}
}

// checkWayIn returns access.ErrNoSignIn for a caller from the internet whom the school no longer admits.
func checkWayIn(c *access.Caller, s *access.Scope) error {
	if err := home.CheckSignIn(s, c); err != nil || !c.ThroughTunnel() {
		return err
	}
	way, err := home.Read(s, s.Hosting())
	if err == nil && !way.IsOpenToMembers() {
		return access.ErrNoSignIn
	}
	return err
}

// audience copies the permissions of a scope, the caller's view of the state, into a value that stays valid after the
// scope's transaction has ended.
func audience(s *access.Scope) (a stream.Audience, err error) {
	m := s.Meta()
	a = stream.Audience{All: s.Everyone(), Self: s.Viewer.ID, Epoch: m.History(), AsOf: m.Seq}
	if s.Reach() != access.Group { // Only a caller who sees their own groups needs a list of people.
		return a, nil
	}
	a.People = make(map[uint64]struct{})
	for _, g := range s.OwnGroups() {
		for _, id := range s.PeopleOf(g, store.Member) {
			if !s.KnowsOnlyFromClub(g, id) {
				a.People[id] = struct{}{}
			}
		}
	}
	a.Days, err = s.DaysDuring(attendance.Always())
	return a, err
}

// source implements [stream.Source]. It reads this node's events for the hub.
type source struct{ node access.Node }

// Current implements stream.Source.
func (s source) Current(at time.Time) bool { return !s.node.Status().Fresh.AsOf.Before(at) }

const eventPrefix = `{"t":"event"`

// Events implements stream.Source.
func (s source) Events(ctx context.Context, after uint64, limit int, f func(stream.Event) bool) (now stream.Snapshot, err error) {
	var text []byte
	_, err = s.node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		m := tx.Meta()
		now = stream.Snapshot{Epoch: m.History(), Oldest: m.FirstSeq, Newest: m.Seq}
		var broken error
		tx.Events(after, limit, func(seq uint64, stored []byte) bool {
			e, err := attendance.DecodeEvent(stored)
			if err != nil {
				broken = fmt.Errorf("%w: event %d: %w", store.ErrCorrupt, seq, err)
				return false
			}
			// Insert "t":"event" as the first field: append the event's JSON object to the prefix, and replace its
			// opening brace with a comma.
			text = eventjson.Append(append(text[:0], eventPrefix...), e)
			text[len(eventPrefix)] = ','
			out := stream.Event{Seq: seq, Text: text, Permissions: permissions(e)}
			out.User, out.Days = owner(e)
			// Erases means that earlier events have lost personal data, so copies of them are out of date.
			out.Erases = e.Type == attendance.UserErased || e.Type == attendance.LocationsErased
			if out.Fact, broken = factChange(tx, e); broken != nil {
				return false
			}
			return f(out)
		})
		return broken
	})
	return now, err
}

// owner returns the user that an event is about: the one who checked in, or the subject of a personal fact such as a
// leave note. days are the days that the event is about. For all other events it returns 0, and only administrators see
// them.
func owner(e attendance.Event) (user uint64, days attendance.DayRange) {
	switch d := e.Detail.(type) {
	case attendance.Tap:
		return d.UserID, d.Day.Only()
	case attendance.Fact:
		if d.Kind().IsPersonal() {
			return d.Subject(), d.Days()
		}
	}
	return 0, days
}

// permissions returns the users whose permissions an event may have changed.
func permissions(e attendance.Event) stream.Permissions {
	switch d := e.Detail.(type) {
	case attendance.UserChange:
		if e.Type != attendance.UserCreated {
			return stream.Permissions{Users: []uint64{d.User.ID}}
		}
	case attendance.SignInsChange:
		if d.UserID == 0 {
			return stream.Permissions{Everyone: true}
		}
		return stream.Permissions{Users: []uint64{d.UserID}}
	case attendance.SignInEnd:
		return stream.Permissions{Users: []uint64{d.UserID}}
	case attendance.TokenChange:
		if d.Owner != 0 {
			return stream.Permissions{Users: []uint64{d.Owner}}
		}
	case attendance.AuditNote:
		return stream.Permissions{Everyone: d.Subject == home.Item.Name()}
	case attendance.SecretChange:
		return stream.Permissions{Everyone: d.Name == access.SecretName}
	case attendance.GroupChange, attendance.MembershipChange, attendance.Promotion:
		return stream.Permissions{Groups: true}
	case attendance.Fact: // A department that begins or ceases to set its pupils' hours is no club, or becomes one.
		hours := []attendance.FactKind{attendance.AssignmentFact, attendance.ScheduleFact, attendance.SpecialDayFact}
		return stream.Permissions{Groups: slices.Contains(hours, d.Kind())}
	}
	return stream.Permissions{}
}
