package http_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

// fakeNode is a node without a cluster. It applies each proposal as one entry to a real state machine.
type fakeNode struct {
	answerers sync.Map     // by question
	peers     sync.Map     // the *fakeNode that answers for a member, by name
	givenTime atomic.Int64 // by SetTime

	machine *fsm.Machine
	clock   *clocktest.Clock

	mu          sync.Mutex
	level       uint32 // of proposals
	applied     uint64
	proposed    int   // by the API, after the set-up
	proposeErr  error // returned for every proposal
	readErr     error // returned for every read
	isStale     bool  // reported by every read
	status      func(*cluster.Status)
	transferred int      // leadership transfers
	removed     []string // servers that were removed
	changeErr   error
	compared    []cluster.Comparison
	// listSignIns applies ListSignIn, which arrives in the background and so moves the index at any time.
	listSignIns bool
	// onPropose, if set, is called before each proposal is applied. It may apply others, and an error
	// rejects the proposal.
	onPropose func(cluster.Request) error
	// rewrite, if set, replaces the body of each command, so that the node stores what an earlier release did.
	rewrite func(attendance.Body) attendance.Body
	// onRead, if set, is called before each read of an HTTP request. It is not called for reads of the
	// stream, because a change by it would wake the stream again.
	onRead func()
	lag    lag
	guests fakeGuests

	incomplete incomplete.Reasons
	shifted    incomplete.Shifted
}

func (n *fakeNode) reasons() incomplete.Reasons {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.incomplete
}

func (n *fakeNode) Name() string { return "n1" }

func (n *fakeNode) Applied() uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.applied
}

func (n *fakeNode) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	note, _ := req.Command.Body.(attendance.Audit)
	isSignIn := req.Command.Body.Op() == attendance.OpListSignIn || note.Action == access.SignInAction
	if !isSignIn {
		n.arrive(&n.lag.proposals, &n.lag.onLeader)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if isSignIn && !n.listSignIns {
		return cluster.Result{}, nil
	}
	n.proposed++
	if n.proposeErr != nil {
		return cluster.Result{}, n.proposeErr
	}
	if n.onPropose != nil {
		if err := n.onPropose(req); err != nil {
			return cluster.Result{}, err
		}
	}
	return n.apply(req)
}

func (n *fakeNode) apply(req cluster.Request) (cluster.Result, error) {
	now := n.clock.Now()
	if b, ok := req.Command.Body.(attendance.CheckIn); ok {
		b.Age = attendance.Millis(max(0, now.Sub(req.ReceivedAt).Milliseconds()))
		req.Command.Body = b
	}
	if n.rewrite != nil {
		req.Command.Body = n.rewrite(req.Command.Body)
	}
	data, err := attendance.EncodeEntry(attendance.Entry{
		Level: n.level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1, 2, 3}, ProposedAt: attendance.MillisOf(now),
		Commands: []attendance.Command{req.Command},
	})
	if err != nil {
		return cluster.Result{}, fmt.Errorf("%w: %w", cluster.ErrInvalid, err)
	}
	out, err := n.machine.Apply([]fsm.Entry{{Index: n.applied + 1, Term: 3, Data: data}})
	if err != nil {
		return cluster.Result{}, err
	}
	n.applied++
	return cluster.Result{
		Outcome: out[0][0], Leader: "n2", Term: 3, Index: n.applied, Forwarded: true, Forward: 600 * time.Microsecond,
		Commit: 2900 * time.Microsecond,
	}, nil
}

func (n *fakeNode) Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	if how.Consistency == cluster.Strong {
		n.arrive(&n.lag.strongReads, &n.lag.onLeader)
	}
	n.mu.Lock()
	reading := n.onRead
	n.mu.Unlock()
	if reading != nil && ctx.Value(http.ServerContextKey) != nil {
		reading()
	}
	n.mu.Lock()
	unread, applied := n.readErr, n.applied
	isStale := n.isStale
	if how.Consistency == cluster.Strong && errors.Is(n.proposeErr, cluster.ErrNoLeader) {
		unread = n.proposeErr // strong reads need a leader, too
	}
	n.mu.Unlock()
	fresh := cluster.Freshness{Index: applied, AsOf: n.clock.Now(), Stale: isStale}
	if unread != nil {
		return fresh, unread
	}
	if how.MinIndex > applied {
		return fresh, fmt.Errorf("%w: entry %d", cluster.ErrBehind, how.MinIndex)
	}
	return fresh, n.machine.State().View(func(tx *store.ReadTx) error {
		tx.SetNow(attendance.MillisOf(n.clock.Now()))
		return f(tx)
	})
}

// Ask implements machines.Peers: the other nodes have no answers.
func (n *fakeNode) Ask(ctx context.Context, member, question string, body []byte) ([]byte, error) {
	peer, ok := n.peers.Load(member)
	if !ok {
		return nil, cluster.ErrUnknownServer
	}
	answer, ok := peer.(*fakeNode).answerers.Load(question)
	if !ok {
		return nil, errors.New("unknown question")
	}
	return answer.(cluster.Answerer)(ctx, body)
}

func (n *fakeNode) Answer(question string, f cluster.Answerer) { n.answerers.Store(question, f) }

func (n *fakeNode) Principals() *store.Principals { return n.machine.State().Principals() }

func (n *fakeNode) Places() []attendance.Place { return n.machine.State().Places() }

func (n *fakeNode) Status() cluster.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := cluster.Status{
		Node: "n1", Cluster: attendance.ClusterID{1, 2, 3}, Epoch: 1, Leader: "n2", Term: 3, Quorum: 2, CanLose: 1,
		Nodes: []cluster.NodeStatus{
			{ID: "n1-aa", Name: "n1", Address: "127.0.0.1:7401", State: cluster.Follower, Voter: true, Reachable: true, Applied: n.applied, Commit: n.applied, Version: "dev", Level: 1, StartedAt: n.clock.Now()},
			{ID: "n2-bb", Name: "n2", Address: "127.0.0.1:7402", State: cluster.Leader, Voter: true, Reachable: true, Applied: n.applied, Commit: n.applied},
			{ID: "n3-cc", Name: "n3", Address: "127.0.0.1:7403", State: cluster.Down, Voter: true, LastContact: -1},
		},
		Elections: []cluster.Election{{Term: 3, Leader: "n2", At: n.clock.Now(), Leaderless: time.Second}},
		Fresh:     cluster.Freshness{Index: n.applied, AsOf: n.clock.Now()},
	}
	if n.status != nil {
		n.status(&s)
	}
	return s
}

func (n *fakeNode) TransferLeadership(context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.transferred++
	return n.changeErr
}

func (n *fakeNode) Remove(_ context.Context, who string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.removed = append(n.removed, who)
	return n.changeErr
}

func (n *fakeNode) Compare(context.Context) ([]cluster.Comparison, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.compared, nil
}

// set changes fields of the node.
func (n *fakeNode) set(f func(*fakeNode)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f(n)
}

func (n *fakeNode) proposals() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.proposed
}

func (n *fakeNode) transfers() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.transferred
}

// The sample school.
const (
	adminID, teacherID, aniID, budiID, citraID, goneID = 1, 2, 3, 4, 5, 6

	testPassword = "rahasia"
)

var emails = map[int]string{
	adminID: "admin@sekolah.test", teacherID: "guru@sekolah.test", aniID: "ani@sekolah.test", budiID: "budi@sekolah.test",
	citraID: "citra@sekolah.test", goneID: "gone@sekolah.test",
}

// world is the API of a fake node with a sample school. The teacher is responsible for Ani and Budi,
// but not for Citra.
type world struct {
	t          testing.TB
	node       *fakeNode
	clock      *clocktest.Clock
	api        *httpapi.API
	url        string
	transport  http.RoundTripper // its own, because each test server that closes also resets the default one
	demo       *fakeDemo
	watch      *fakeWatch
	queue      *fakeQueue
	config     httpapi.Config
	token      map[int]string
	violations *violations
}

// violations are errors of handlers against the contract.
type violations struct {
	mu   sync.Mutex
	errs []error
}

func (b *violations) add(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.errs = append(b.errs, err)
}

// take returns the errors since the last call.
func (b *violations) take() []error {
	b.mu.Lock()
	defer b.mu.Unlock()
	out := b.errs
	b.errs = nil
	return out
}

type fakeDemo struct{ actions []string }

func (d *fakeDemo) Act(_ context.Context, node, act string) error {
	if node == "n9" {
		return fmt.Errorf("%w: n9", admin.ErrUnknownNode)
	}
	if node == "n8" {
		return io.ErrUnexpectedEOF
	}
	d.actions = append(d.actions, act+" "+node)
	return nil
}

// testCost is the cost of passwords in tests. With the race detector the default takes seconds.
var testCost = password.Cost{MemoryKiB: 64, Passes: 1}

var hashPassword = sync.OnceValues(func() (string, error) { return testCost.Hash(rand.Reader, testPassword) })

func newNode(t testing.TB, clock *clocktest.Clock) *fakeNode {
	t.Helper()
	state, err := store.OpenState(filepath.Join(scratch.Dir(t), "state.db"), store.Options{NoSync: true, MmapSize: 1 << 24})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := state.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := state.Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Level = attendance.Level })
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	n := &fakeNode{clock: clock, level: attendance.Level}
	n.machine = fsm.New(state, fsm.Options{Halt: func(reason error) { t.Errorf("the state machine halted: %v", reason) }})
	return n
}

func (n *fakeNode) setUp(t testing.TB, body attendance.Body) {
	t.Helper()
	n.mu.Lock()
	defer n.mu.Unlock()
	result, err := n.apply(cluster.Request{Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1", Body: body,
	}})
	if err != nil || result.Outcome.Status != attendance.DoneStatus {
		t.Fatalf("set-up: %+v %v", result.Outcome, err)
	}
}

// setUpAll applies several commands in one entry.
func (n *fakeNode) setUpAll(t testing.TB, bodies ...attendance.Body) {
	t.Helper()
	n.mu.Lock()
	defer n.mu.Unlock()
	entry := attendance.Entry{Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1, 2, 3}, ProposedAt: attendance.MillisOf(n.clock.Now())}
	for _, body := range bodies {
		entry.Commands = append(entry.Commands, attendance.Command{
			Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1", Body: body,
		})
	}
	data, err := attendance.EncodeEntry(entry)
	if err != nil {
		t.Fatal(err)
	}
	outcomes, err := n.machine.Apply([]fsm.Entry{{Index: n.applied + 1, Term: 3, Data: data}})
	if err != nil {
		t.Fatal(err)
	}
	n.applied++
	for _, o := range outcomes[0] {
		if o.Status == attendance.RejectedStatus || o.Status == attendance.ReviewStatus {
			t.Fatalf("set-up: %+v", o)
		}
	}
}

// replaceState replaces the state with an empty one, as a snapshot does.
func (n *fakeNode) replaceState(t testing.TB) {
	t.Helper()
	state := n.machine.State()
	path := state.Path() + ".new"
	empty, err := store.OpenState(path, state.Options())
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(empty.Close(), state.Replace(path)); err != nil {
		t.Fatal(err)
	}
}

// signToken returns the token of a session that was opened with a sound password.
func signToken(secret []byte, user, epoch, global uint64, until time.Time) string {
	id, err := access.NewSignInID(bytes.NewReader(binary.LittleEndian.AppendUint64(nil, user)), access.SignInFlags{})
	if err != nil {
		panic(err)
	}
	issued, expires := attendance.MillisOf(until.Add(-time.Hour)), attendance.MillisOf(until)
	claims := access.Claims{User: user, ID: id, Epoch: epoch, Global: global, Issued: issued, Expires: expires}
	return claims.Sign(secret)
}

// newWorld returns a world. Options change the configuration.
func newWorld(t testing.TB, options ...func(*httpapi.Config)) *world {
	t.Helper()
	clock := clocktest.Running()
	w := &world{t: t, clock: clock, node: newNode(t, clock), demo: &fakeDemo{}, token: make(map[int]string)}
	w.watch = newWatch(w.node)
	w.queue = &fakeQueue{node: w.node, entries: make(map[string]store.OutboxEntry)}
	hash, err := hashPassword()
	if err != nil {
		t.Fatal(err)
	}
	w.node.setUp(t, attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{7}, 32)})
	for _, u := range []attendance.PutUser{
		{Name: "Admin", Role: attendance.Admin}, {Name: "Guru", Role: attendance.Teacher}, {Name: "Ani", Role: attendance.Student},
		{Name: "Budi", Role: attendance.Student}, {Name: "Citra", Role: attendance.Student}, {Name: "Gone", Role: attendance.Student},
	} {
		u.Email, u.Active, u.PasswordHash = strings.ToLower(u.Name)+"@sekolah.test", new(true), hash
		w.node.setUp(t, u)
	}
	w.node.setUp(t, attendance.PutGroup{Name: "X-1", Kind: attendance.Class, AddMembers: []uint64{aniID, budiID}, AddTeachers: []uint64{teacherID}})
	w.node.setUp(t, attendance.PutGroup{Name: "X-2", Kind: attendance.Class, AddMembers: []uint64{citraID}})
	w.node.setUp(t, attendance.DeactivateUser{UserID: goneID})
	c := httpapi.Config{
		Node: w.node, Clock: clock, Rand: rand.Reader, Log: slog.New(slog.DiscardHandler), Hashers: 1, PasswordCost: testCost, BodyTimeout: time.Minute,
		SelfCheck: withoutInternet,
		Queue:     w.queue, Backlog: &fakeBacklog{}, Jobs: &fakeJobs{}, Webhooks: noHooks{}, Exports: noExports{}, Archive: noArchive{},
		BackupKey: bytes.Repeat([]byte{5}, 32), Watcher: w.watch, Demo: w.demo, Accounts: []admin.Account{
			{Name: "Admin", Email: emails[adminID], Password: testPassword, Role: "admin"},
			{Name: "Ani", Email: emails[aniID], Password: testPassword, Role: "student"},
		},
		Incomplete: w.node.reasons, Shifted: w.node.shiftedDays,
		ItemKeys: itemKeys,
		Backups:  newBackups(&fakeKeeper{}),
	}
	for _, option := range options {
		option(&c)
	}
	w.config = c // It lacks the trace, so an API that a test builds from it records nothing in the ledger.
	l, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	taken := &violations{}
	w.violations = taken
	c.Trace = traceTo(func(c tracedRequest) {
		if err := l.record(c); err != nil {
			taken.add(err)
		}
	})
	if w.api, err = httpapi.New(c); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for _, err := range taken.take() {
			t.Errorf("contract: %v", err)
		}
	})
	server := httptest.NewUnstartedServer(w.api)
	server.Config = httpapi.NewServer(w.api, c.Log)
	server.Start()
	t.Cleanup(server.Close)
	t.Cleanup(func() { w.api.Close(context.Background()) })
	w.url, w.transport = server.URL, server.Client().Transport
	return w
}

// reply is a response with its body.
type reply struct {
	*http.Response
	body []byte
	doc  map[string]any // nil unless the body is an object
}

func (r reply) code() string { s, _ := r.doc["code"].(string); return s }

// at returns the value at a path of the document.
func (r reply) at(path string) any {
	var v any = r.doc
	for name := range strings.SplitSeq(path, ".") {
		m, ok := v.(map[string]any)
		if !ok {
			return nil
		}
		v = m[name]
	}
	return v
}

func read(t testing.TB, response *http.Response, err error) reply {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	r := reply{Response: response, body: body}
	in := json.NewDecoder(bytes.NewReader(body))
	in.UseNumber()
	if err := in.Decode(&r.doc); err != nil {
		r.doc = nil
	}
	for _, h := range []string{"X-Request-Id", "X-Hadir-Node", "X-Hadir-Index"} {
		if response.Header.Get(h) == "" {
			t.Errorf("%s %s: no %s", response.Request.Method, response.Request.URL, h)
		}
	}
	if text := genericRefusal(body); text != "" {
		t.Errorf("%s %s: the page names no cause: %s", response.Request.Method, response.Request.URL, text)
	}
	l, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	if err := l.check(response.Request, response.StatusCode, response.Header, body); err != nil {
		t.Errorf("contract: %v", err)
	}
	return r
}

// do sends a request as a user, 0 for a guest. header has names and values in turn.
func (w *world) do(user int, method, path, body string, header ...string) reply {
	w.t.Helper()
	r, err := http.NewRequestWithContext(w.t.Context(), method, w.url+path, strings.NewReader(body))
	if err != nil {
		w.t.Fatal(err)
	}
	if user != 0 {
		r.Header.Set("Authorization", "Bearer "+w.tokenOf(user))
	}
	if body != "" {
		r.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i < len(header); i += 2 {
		if r.Header.Del(header[i]); header[i+1] != "" {
			r.Header.Set(header[i], header[i+1])
		}
	}
	client := &http.Client{
		Transport:     w.transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Do(r)
	return read(w.t, response, err)
}

func (w *world) get(user int, path string) reply { w.t.Helper(); return w.do(user, "GET", path, "") }

// tokenOf returns the sign-in token of a user.
func (w *world) tokenOf(user int) string {
	w.t.Helper()
	if w.token[user] == "" {
		r := w.signIn(emails[user], testPassword)
		token, _ := r.doc["token"].(string)
		if r.StatusCode != http.StatusOK || token == "" {
			w.t.Fatalf("sign-in of %d: %d %s", user, r.StatusCode, r.body)
		}
		w.token[user] = token
	}
	return w.token[user]
}

func (w *world) signIn(login, password string, header ...string) reply {
	w.t.Helper()
	body, err := json.Marshal(map[string]string{"login": login, "password": password})
	if err != nil {
		w.t.Fatal(err)
	}
	return w.do(0, "POST", "/api/v1/session", string(body), header...)
}

// want checks a status and, for a problem, its code.
func (w *world) want(r reply, status int, code string) {
	w.t.Helper()
	if r.StatusCode != status || (code != "" && r.code() != code) {
		w.t.Fatalf("%s %s: %d %q, want %d %q: %s", r.Request.Method, r.Request.URL.Path, r.StatusCode, r.code(), status, code, r.body)
	}
	if code != "" && status != http.StatusUnprocessableEntity {
		if got := r.Header.Get("Content-Type"); got != "application/problem+json" {
			w.t.Errorf("%s %s: content type %q", r.Request.Method, r.Request.URL.Path, got)
		}
	}
}

// browser returns a client with cookies.
func (w *world) browser() *http.Client {
	jar, err := cookiejar.New(nil)
	if err != nil {
		w.t.Fatal(err)
	}
	return &http.Client{Transport: w.transport, Jar: jar}
}
