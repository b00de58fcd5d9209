package world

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

// FakeNode is a node without a cluster. It applies each proposal as one entry to a real state machine.
type FakeNode struct {
	Answerers sync.Map     // by question
	Peers     sync.Map     // the *FakeNode that answers for a member, by name
	GivenTime atomic.Int64 // by SetTime

	Machine *fsm.Machine
	Clock   *clocktest.Clock

	Mu          sync.Mutex
	Level       uint32 // of proposals
	Index       uint64
	Proposed    int   // by the API, after the set-up
	ProposeErr  error // returned for every proposal
	ReadErr     error // returned for every read
	IsStale     bool  // reported by every read
	EditStatus  func(*cluster.Status)
	Transferred int      // leadership transfers
	Removed     []string // servers that were removed
	ChangeErr   error
	Compared    []cluster.Comparison
	// ListSignIns applies ListSignIn, which arrives in the background and so moves the index at any time.
	ListSignIns bool
	// OnPropose, if set, is called before each proposal is applied. It may apply others, and an error
	// rejects the proposal.
	OnPropose func(cluster.Request) error
	// rewrite, if set, replaces the body of each command, so that the node stores what an earlier release did.
	rewrite func(attendance.Body) attendance.Body
	// OnRead, if set, is called before each read of an HTTP request. It is not called for reads of the
	// stream, because a change by it would wake the stream again.
	OnRead func()
	Lag    lag
	Guests fakeGuests

	Incomplete incomplete.Reasons
	Shifted    incomplete.Shifted
}

func (n *FakeNode) reasons() incomplete.Reasons {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	return n.Incomplete
}

func (n *FakeNode) Name() string { return "n1" }

func (n *FakeNode) Applied() uint64 {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	return n.Index
}

func (n *FakeNode) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	note, _ := req.Command.Body.(attendance.Audit)
	isSignIn := req.Command.Body.Op() == attendance.OpListSignIn || note.Action == access.SignInAction
	if !isSignIn {
		n.arrive(&n.Lag.proposals, &n.Lag.OnLeader)
	}
	n.Mu.Lock()
	defer n.Mu.Unlock()
	if isSignIn && !n.ListSignIns {
		return cluster.Result{}, nil
	}
	n.Proposed++
	if n.ProposeErr != nil {
		return cluster.Result{}, n.ProposeErr
	}
	if n.OnPropose != nil {
		if err := n.OnPropose(req); err != nil {
			return cluster.Result{}, err
		}
	}
	return n.Apply(req)
}

func (n *FakeNode) Apply(req cluster.Request) (cluster.Result, error) {
	now := n.Clock.Now()
	if b, ok := req.Command.Body.(attendance.CheckIn); ok {
		b.Age = attendance.Millis(max(0, now.Sub(req.ReceivedAt).Milliseconds()))
		req.Command.Body = b
	}
	if n.rewrite != nil {
		req.Command.Body = n.rewrite(req.Command.Body)
	}
	data, err := attendance.EncodeEntry(attendance.Entry{
		Level: n.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1, 2, 3}, ProposedAt: attendance.MillisOf(now),
		Commands: []attendance.Command{req.Command},
	})
	if err != nil {
		return cluster.Result{}, fmt.Errorf("%w: %w", cluster.ErrInvalid, err)
	}
	out, err := n.Machine.Apply([]fsm.Entry{{Index: n.Index + 1, Term: 3, Data: data}})
	if err != nil {
		return cluster.Result{}, err
	}
	n.Index++
	return cluster.Result{
		Outcome: out[0][0], Leader: "n2", Term: 3, Index: n.Index, Forwarded: true, Forward: 600 * time.Microsecond,
		Commit: 2900 * time.Microsecond,
	}, nil
}

func (n *FakeNode) Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	if how.Consistency == cluster.Strong {
		n.arrive(&n.Lag.StrongReads, &n.Lag.OnLeader)
	}
	n.Mu.Lock()
	reading := n.OnRead
	n.Mu.Unlock()
	if reading != nil && ctx.Value(http.ServerContextKey) != nil {
		reading()
	}
	n.Mu.Lock()
	unread, applied := n.ReadErr, n.Index
	isStale := n.IsStale
	if how.Consistency == cluster.Strong && errors.Is(n.ProposeErr, cluster.ErrNoLeader) {
		unread = n.ProposeErr // strong reads need a leader, too
	}
	n.Mu.Unlock()
	fresh := cluster.Freshness{Index: applied, AsOf: n.Clock.Now(), Stale: isStale}
	if unread != nil {
		return fresh, unread
	}
	if how.MinIndex > applied {
		return fresh, fmt.Errorf("%w: entry %d", cluster.ErrBehind, how.MinIndex)
	}
	return fresh, n.Machine.State().View(func(tx *store.ReadTx) error {
		tx.SetNow(attendance.MillisOf(n.Clock.Now()))
		return f(tx)
	})
}

// Ask implements machines.Peers: the other nodes have no answers.
func (n *FakeNode) Ask(ctx context.Context, member, question string, body []byte) ([]byte, error) {
	peer, ok := n.Peers.Load(member)
	if !ok {
		return nil, cluster.ErrUnknownServer
	}
	answer, ok := peer.(*FakeNode).Answerers.Load(question)
	if !ok {
		return nil, errors.New("unknown question")
	}
	return answer.(cluster.Answerer)(ctx, body)
}

func (n *FakeNode) Answer(question string, f cluster.Answerer) { n.Answerers.Store(question, f) }

func (n *FakeNode) Principals() *store.Principals { return n.Machine.State().Principals() }

func (n *FakeNode) Places() []attendance.Place { return n.Machine.State().Places() }

func (n *FakeNode) Status() cluster.Status {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	s := cluster.Status{
		Node: "n1", Cluster: attendance.ClusterID{1, 2, 3}, Epoch: 1, Leader: "n2", Term: 3, Quorum: 2, CanLose: 1,
		Nodes: []cluster.NodeStatus{
			{
				ID: "n1-aa", Name: "n1", Address: "127.0.0.1:7401", State: cluster.Follower, Voter: true,
				Reachable: true, Applied: n.Index, Commit: n.Index, Version: "dev", Level: 1, StartedAt: n.Clock.Now(),
			},
			{
				ID: "n2-bb", Name: "n2", Address: "127.0.0.1:7402", State: cluster.Leader, Voter: true, Reachable: true,
				Applied: n.Index, Commit: n.Index,
			},
			{ID: "n3-cc", Name: "n3", Address: "127.0.0.1:7403", State: cluster.Down, Voter: true, LastContact: -1},
		},
		Elections: []cluster.Election{{Term: 3, Leader: "n2", At: n.Clock.Now(), Leaderless: time.Second}},
		Fresh:     cluster.Freshness{Index: n.Index, AsOf: n.Clock.Now()},
	}
	if n.EditStatus != nil {
		n.EditStatus(&s)
	}
	return s
}

func (n *FakeNode) TransferLeadership(context.Context) error {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	n.Transferred++
	return n.ChangeErr
}

func (n *FakeNode) Remove(_ context.Context, who string) error {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	n.Removed = append(n.Removed, who)
	return n.ChangeErr
}

func (n *FakeNode) Compare(context.Context) ([]cluster.Comparison, error) {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	return n.Compared, nil
}

// Set changes fields of the node.
func (n *FakeNode) Set(f func(*FakeNode)) {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	f(n)
}

func (n *FakeNode) Proposals() int {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	return n.Proposed
}

func (n *FakeNode) Transfers() int {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	return n.Transferred
}

// The sample school.
const (
	AdminID, TeacherID, AniID, BudiID, CitraID, GoneID = 1, 2, 3, 4, 5, 6

	TestPassword = "rahasia"
)

var Emails = map[int]string{
	AdminID: "admin@sekolah.test", TeacherID: "guru@sekolah.test", AniID: "ani@sekolah.test", BudiID: "budi@sekolah.test",
	CitraID: "citra@sekolah.test", GoneID: "gone@sekolah.test",
}

// World is the API of a fake node with a sample school. The teacher is responsible for Ani and Budi,
// but not for Citra.
type World struct {
	T          testing.TB
	Node       *FakeNode
	Clock      *clocktest.Clock
	API        *httpapi.API
	URL        string
	transport  http.RoundTripper // its own, because each test server that closes also resets the default one
	Demo       *fakeDemo
	Watch      *FakeWatch
	Queue      *FakeQueue
	Config     httpapi.Config
	Token      map[int]string
	Violations *violations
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

// Take returns the errors since the last call.
func (b *violations) Take() []error {
	b.mu.Lock()
	defer b.mu.Unlock()
	out := b.errs
	b.errs = nil
	return out
}

type fakeDemo struct{ Actions []string }

func (d *fakeDemo) Act(_ context.Context, node, act string) error {
	if node == "n9" {
		return fmt.Errorf("%w: n9", admin.ErrUnknownNode)
	}
	if node == "n8" {
		return io.ErrUnexpectedEOF
	}
	d.Actions = append(d.Actions, act+" "+node)
	return nil
}

// TestCost is the cost of passwords in tests. With the race detector the default takes seconds.
var TestCost = password.Cost{MemoryKiB: 64, Passes: 1}

var HashPassword = sync.OnceValues(func() (string, error) { return TestCost.Hash(rand.Reader, TestPassword) })

func NewNode(t testing.TB, clock *clocktest.Clock) *FakeNode {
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
	n := &FakeNode{Clock: clock, Level: attendance.Level}
	n.Machine = fsm.New(state, fsm.Options{Halt: func(reason error) { t.Errorf("the state machine halted: %v", reason) }})
	return n
}

func (n *FakeNode) SetUp(t testing.TB, body attendance.Body) {
	t.Helper()
	n.Mu.Lock()
	defer n.Mu.Unlock()
	result, err := n.Apply(cluster.Request{Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1", Body: body,
	}})
	if err != nil || result.Outcome.Status != attendance.DoneStatus {
		t.Fatalf("set-up: %+v %v", result.Outcome, err)
	}
}

// SetUpAll applies several commands in one entry.
func (n *FakeNode) SetUpAll(t testing.TB, bodies ...attendance.Body) {
	t.Helper()
	n.Mu.Lock()
	defer n.Mu.Unlock()
	entry := attendance.Entry{Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1, 2, 3}, ProposedAt: attendance.MillisOf(n.Clock.Now())}
	for _, body := range bodies {
		entry.Commands = append(entry.Commands, attendance.Command{
			Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1", Body: body,
		})
	}
	data, err := attendance.EncodeEntry(entry)
	if err != nil {
		t.Fatal(err)
	}
	outcomes, err := n.Machine.Apply([]fsm.Entry{{Index: n.Index + 1, Term: 3, Data: data}})
	if err != nil {
		t.Fatal(err)
	}
	n.Index++
	for _, o := range outcomes[0] {
		if o.Status == attendance.RejectedStatus || o.Status == attendance.ReviewStatus {
			t.Fatalf("set-up: %+v", o)
		}
	}
}

// ReplaceState replaces the state with an empty one, as a snapshot does.
func (n *FakeNode) ReplaceState(t testing.TB) {
	t.Helper()
	state := n.Machine.State()
	path := state.Path() + ".new"
	empty, err := store.OpenState(path, state.Options())
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(empty.Close(), state.Replace(path)); err != nil {
		t.Fatal(err)
	}
}

// SignToken returns the token of a session that was opened with a sound password.
func SignToken(secret []byte, user, epoch, global uint64, until time.Time) string {
	id, err := access.NewSignInID(bytes.NewReader(binary.LittleEndian.AppendUint64(nil, user)), access.SignInFlags{})
	if err != nil {
		panic(err)
	}
	issued, expires := attendance.MillisOf(until.Add(-time.Hour)), attendance.MillisOf(until)
	claims := access.Claims{User: user, ID: id, Epoch: epoch, Global: global, Issued: issued, Expires: expires}
	return claims.Sign(secret)
}

// New returns a world. Options change the configuration.
func New(t testing.TB, options ...func(*httpapi.Config)) *World {
	t.Helper()
	clock := clocktest.Running()
	w := &World{T: t, Clock: clock, Node: NewNode(t, clock), Demo: &fakeDemo{}, Token: make(map[int]string)}
	w.Watch = NewWatch(w.Node)
	w.Queue = &FakeQueue{Node: w.Node, Entries: make(map[string]store.OutboxEntry)}
	hash, err := HashPassword()
	if err != nil {
		t.Fatal(err)
	}
	w.Node.SetUp(t, attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{7}, 32)})
	for _, u := range []attendance.PutUser{
		{Name: "Admin", Role: attendance.Admin}, {Name: "Guru", Role: attendance.Teacher}, {Name: "Ani", Role: attendance.Student},
		{Name: "Budi", Role: attendance.Student}, {Name: "Citra", Role: attendance.Student}, {Name: "Gone", Role: attendance.Student},
	} {
		u.Email, u.Active, u.PasswordHash = strings.ToLower(u.Name)+"@sekolah.test", new(true), hash
		w.Node.SetUp(t, u)
	}
	w.Node.SetUp(t, attendance.PutGroup{Name: "X-1", Kind: attendance.Class, AddMembers: []uint64{AniID, BudiID}, AddTeachers: []uint64{TeacherID}})
	w.Node.SetUp(t, attendance.PutGroup{Name: "X-2", Kind: attendance.Class, AddMembers: []uint64{CitraID}})
	w.Node.SetUp(t, attendance.DeactivateUser{UserID: GoneID})
	c := httpapi.Config{
		Node: w.Node, Clock: clock, Rand: rand.Reader, Log: slog.New(slog.DiscardHandler), Hashers: 1, PasswordCost: TestCost, BodyTimeout: time.Minute,
		SelfCheck: withoutInternet,
		Queue:     w.Queue, Backlog: &FakeBacklog{}, Jobs: &FakeJobs{}, Webhooks: noHooks{}, Exports: noExports{}, Archive: noArchive{},
		BackupKey: bytes.Repeat([]byte{5}, 32), Watcher: w.Watch, Demo: w.Demo, Accounts: []admin.Account{
			{Name: "Admin", Email: Emails[AdminID], Password: TestPassword, Role: "admin"},
			{Name: "Ani", Email: Emails[AniID], Password: TestPassword, Role: "student"},
		},
		Incomplete: w.Node.reasons, Shifted: w.Node.shiftedDays,
		ItemKeys: ItemKeys,
		Backups:  NewBackups(&FakeKeeper{}),
	}
	for _, option := range options {
		option(&c)
	}
	w.Config = c // It lacks the trace, so an API that a test builds from it records nothing in the ledger.
	l, err := Contract()
	if err != nil {
		t.Fatal(err)
	}
	taken := &violations{}
	w.Violations = taken
	c.Trace = TraceTo(func(c TracedRequest) {
		if err := l.record(c); err != nil {
			taken.add(err)
		}
	})
	if w.API, err = httpapi.New(c); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for _, err := range taken.Take() {
			t.Errorf("contract: %v", err)
		}
	})
	server := httptest.NewUnstartedServer(w.API)
	server.Config = httpapi.NewServer(w.API, c.Log)
	server.Start()
	t.Cleanup(server.Close)
	t.Cleanup(func() { w.API.Close(context.Background()) })
	w.URL, w.transport = server.URL, server.Client().Transport
	return w
}

// Reply is a response with its body.
type Reply struct {
	*http.Response
	Bytes []byte
	Doc   map[string]any // nil unless the body is an object
}

func (r Reply) Code() string { s, _ := r.Doc["code"].(string); return s }

// At returns the value at a path of the document.
func (r Reply) At(path string) any {
	var v any = r.Doc
	for name := range strings.SplitSeq(path, ".") {
		m, ok := v.(map[string]any)
		if !ok {
			return nil
		}
		v = m[name]
	}
	return v
}

func Read(t testing.TB, response *http.Response, err error) Reply {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	r := Reply{Response: response, Bytes: body}
	in := json.NewDecoder(bytes.NewReader(body))
	in.UseNumber()
	if err := in.Decode(&r.Doc); err != nil {
		r.Doc = nil
	}
	for _, h := range []string{"X-Request-Id", "X-Hadir-Node", "X-Hadir-Index"} {
		if response.Header.Get(h) == "" {
			t.Errorf("%s %s: no %s", response.Request.Method, response.Request.URL, h)
		}
	}
	if text := genericRefusal(body); text != "" {
		t.Errorf("%s %s: the page names no cause: %s", response.Request.Method, response.Request.URL, text)
	}
	l, err := Contract()
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Check(response.Request, response.StatusCode, response.Header, body); err != nil {
		t.Errorf("contract: %v", err)
	}
	return r
}

// Do sends a request as a user, 0 for a guest. header has names and values in turn.
func (w *World) Do(user int, method, path, body string, header ...string) Reply {
	w.T.Helper()
	r, err := http.NewRequestWithContext(w.T.Context(), method, w.URL+path, strings.NewReader(body))
	if err != nil {
		w.T.Fatal(err)
	}
	if user != 0 {
		r.Header.Set("Authorization", "Bearer "+w.TokenOf(user))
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
	return Read(w.T, response, err)
}

func (w *World) Get(user int, path string) Reply { w.T.Helper(); return w.Do(user, "GET", path, "") }

// TokenOf returns the sign-in token of a user.
func (w *World) TokenOf(user int) string {
	w.T.Helper()
	if w.Token[user] == "" {
		r := w.SignIn(Emails[user], TestPassword)
		token, _ := r.Doc["token"].(string)
		if r.StatusCode != http.StatusOK || token == "" {
			w.T.Fatalf("sign-in of %d: %d %s", user, r.StatusCode, r.Bytes)
		}
		w.Token[user] = token
	}
	return w.Token[user]
}

func (w *World) SignIn(login, password string, header ...string) Reply {
	w.T.Helper()
	body, err := json.Marshal(map[string]string{"login": login, "password": password})
	if err != nil {
		w.T.Fatal(err)
	}
	return w.Do(0, "POST", "/api/v1/session", string(body), header...)
}

// Want checks a status and, for a problem, its code.
func (w *World) Want(r Reply, status int, code string) {
	w.T.Helper()
	if r.StatusCode != status || (code != "" && r.Code() != code) {
		w.T.Fatalf("%s %s: %d %q, want %d %q: %s", r.Request.Method, r.Request.URL.Path, r.StatusCode, r.Code(), status,
			code, r.Bytes)
	}
	if code != "" && status != http.StatusUnprocessableEntity {
		if got := r.Header.Get("Content-Type"); got != "application/problem+json" {
			w.T.Errorf("%s %s: content type %q", r.Request.Method, r.Request.URL.Path, got)
		}
	}
}

// Browser returns a client with cookies.
func (w *World) Browser() *http.Client {
	jar, err := cookiejar.New(nil)
	if err != nil {
		w.T.Fatal(err)
	}
	return &http.Client{Transport: w.transport, Jar: jar}
}
