package world

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/csv"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/join"
	"github.com/hadir-school/hadir/cluster/rpc"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/journal"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

var (
	ItemKeys    = items.Keys{bytes.Repeat([]byte{6}, 32)}
	ManagedNode = domain.Served{
		Managed: true, URL: "https://192.168.1.5:8080", Authority: []byte("PEM"), Fingerprint: "AB:CD",
		Name: "hadir K7Q2ZD", Version: 7,
	}
)

// WithOwnHTTPS makes the node one that was set up.
func WithOwnHTTPS(c *httpapi.Config) {
	c.Address = domain.Service{Keys: ItemKeys, Report: func() domain.Served { return ManagedNode }, Changed: func() {}}
	c.Address.Replace = func(ctx context.Context, w items.Writer, version uint64) error {
		if version != ManagedNode.Version {
			return items.ErrChanged
		}
		_, err := w.Write(ctx, attendance.PutItem{Name: "secret/https/authority/1", Value: []byte("new")})
		return err
	}
}

func (n *FakeNode) SetTime(_ context.Context, t attendance.Millis) { n.GivenTime.Store(int64(t)) }

func (s ServerPages) SetStatus(change func(*cluster.Status)) {
	s.Node.Set(func(n *FakeNode) {
		n.EditStatus = func(s *cluster.Status) {
			s.Nodes[2].Reachable, s.MinFree = true, 256<<20
			s.Time.Time = attendance.MillisOf(n.Clock.Now())
			s.Time.Machine = s.Time.Time
			change(s)
		}
	})
}

// Find knows one network, with a host for each result.
func (*FakeNode) Find(_ context.Context, host string) (string, error) {
	switch host {
	case "10.0.0.3", "fd00::3", "pc-3.local":
		return "n3", nil
	case "10.0.0.1":
		return "", errors.Join(rpc.ErrUnreachable, cluster.ErrOwnAddress)
	case "10.0.0.4":
		return "", transport.ErrWrongKey
	case "10.0.0.5":
		return "", transport.ErrWrongCluster
	case "10.0.0.6":
		return "", transport.ErrWrongEpoch
	case "10.0.0.7":
		return "", transport.ErrVersion
	}
	return "", rpc.ErrUnreachable
}

var Smp1 = hosting.Hosting{URL: "https://smp1.absen.example.org", Operator: "Pak Dedi, 0811 222"}

// Hosted returns the school of a world as an operator runs it after a move. Its backups report an error.
func (w *World) Hosted(h hosting.Hosting) *World {
	w.T.Helper()
	keeper := &FakeKeeper{NodeReports: []backup.Report{{
		Node: "n1", Dir: "/srv/smp1/copies", Key: store.Fingerprint{1},
		Result: backup.Result{Good: w.Clock.Now(), SameDisk: true, Fault: backup.ErrFull, Detail: "write /srv/smp1"},
		Files:  []backup.File{{Name: BackupName, At: clocktest.Start, Size: 8, Key: store.Fingerprint{1}}},
		Disks:  []backup.Disk{{Dir: "/media/USB", Free: 16e9}},
	}}}
	w.Node.Set(func(n *FakeNode) { n.EditStatus = KeepOneServer })

	c := w.Config
	c.Hosting, c.Metrics = h, nil
	c.Demo, c.Accounts = nil, nil
	c.Watcher, c.Backups = NewWatch(w.Node), NewBackups(keeper)
	c.Address = domain.Service{Keys: ItemKeys, Report: func() domain.Served { return domain.Served{Proxy: h.URL} }}
	api, err := httpapi.New(c)
	if err != nil {
		w.T.Fatal(err)
	}
	server := httptest.NewServer(api)
	w.T.Cleanup(server.Close)
	w.T.Cleanup(func() { api.Close(context.Background()) })

	moved := *w
	moved.Token = make(map[int]string)
	for user, token := range w.Token { // A hosted school ends the sessions whose passwords were not checked.
		key := bytes.Repeat([]byte{7}, 32)
		if claims, ok := access.OpenToken(token, key); ok {
			if claims.ID, err = access.NewSignInID(c.Rand, access.SignInFlags{}); err != nil {
				w.T.Fatal(err)
			}
			moved.Token[user] = claims.Sign(key)
		}
	}
	moved.API, moved.Config = api, c
	moved.URL, moved.transport = server.URL, server.Client().Transport
	return &moved
}

func (s School) SetIncomplete(r incomplete.Reasons) {
	s.Node.Set(func(n *FakeNode) { n.Incomplete = r })
}

func (s School) LinesOf(file []byte) [][]string {
	s.T.Helper()
	lines, err := csv.NewReader(bytes.NewReader(file)).ReadAll()
	if err != nil {
		s.T.Fatal(err)
	}
	return lines
}

func (n *FakeNode) shiftedDays() incomplete.Shifted {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	return n.Shifted
}

// fakeGuests is the part of a FakeNode that new servers talk to.
type fakeGuests struct {
	Ledger   join.Ledger
	TokenErr error
}

func (n *FakeNode) AcceptTokens(l join.Ledger) { n.Set(func(n *FakeNode) { n.Guests.Ledger = l }) }

func (n *FakeNode) NewToken() (join.Token, error) {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	t := join.Token{Addrs: []string{"127.0.0.1:7401"}}
	rand.Read(t.Secret[:])
	return t, n.Guests.TokenErr
}

// ServerPages is the browser of an administrator, in English.
type ServerPages struct {
	*World
	Admin *http.Client
}

func NewServerPages(t *testing.T) ServerPages {
	t.Helper()
	w := New(t, func(c *httpapi.Config) { c.Demo = nil })
	s := ServerPages{w, w.Browser()}
	PostPage(w, s.Admin, "/sign-in", url.Values{"login": {Emails[AdminID]}, "password": {TestPassword}})
	s.Open("/cluster?lang=en")
	return s
}

func (s ServerPages) Open(path string) string {
	s.T.Helper()
	_, page := GetPage(s.World, s.Admin, path)
	return page
}

func (s ServerPages) Press(path string) string {
	s.T.Helper()
	_, page := PostPage(s.World, s.Admin, path, url.Values{"current_password": {TestPassword}})
	return page
}

var shownToken = regexp.MustCompile(`id="token">([^<]+)<`)

// Request creates a token, and returns the request of a new server with it.
func (s ServerPages) Request(name, addr string) join.Request {
	s.T.Helper()
	page := s.Press("/admin/servers/add")
	token, err := join.Parse(shownToken.FindString(page))
	if err != nil {
		s.T.Fatalf("%v:\n%s", err, page)
	}
	return join.Request{Secret: token.Secret, Claim: rand.Text(), Name: name, PeerAddr: addr}
}

// Redeem does what a member does with a request, and checks the result.
func (s ServerPages) Redeem(r join.Request, wantName string, want error) {
	s.T.Helper()
	var name string
	err := s.Node.Guests.Ledger.Check(s.T.Context(), r)
	if err == nil {
		name, err = s.Node.Guests.Ledger.Use(s.T.Context(), r)
	}
	if !errors.Is(err, want) || want == nil && name != wantName {
		s.T.Errorf("name %q and error %v, want %q and %v", name, err, wantName, want)
	}
}

// SetServers gives the cluster a server for each letter: v votes, c copies, r is a replica, and s is stuck. One in
// upper case is down.
func (s ServerPages) SetServers(letters string, ahead time.Duration) {
	var nodes []cluster.NodeStatus
	var voters, working int
	for i, letter := range letters {
		kind, name := strings.ToLower(string(letter)), fmt.Sprint("n", i+1)
		n := cluster.NodeStatus{
			ID: name + "-id", Name: name, HTTP: fmt.Sprintf("https://10.0.0.%d:8080", i+1), Paired: true,
			Voter: kind == "v" || kind == "s", Replica: kind == "r", Reachable: kind == string(letter),
			State: cluster.Follower,
		}
		if kind == "s" {
			n.Stall = cluster.StallDisk
		}
		if n.Voter {
			voters++
		}
		if letter == 'v' {
			working++
		}
		nodes = append(nodes, n)
	}
	nodes[len(nodes)-1].ClockAhead = ahead
	s.Node.Set(func(n *FakeNode) {
		n.EditStatus = func(s *cluster.Status) {
			s.Nodes, s.Quorum = nodes, voters/2+1
			s.CanLose = max(0, working-s.Quorum)
		}
	})
}

// WithJournal returns a world with the journal of a real node.db.
func WithJournal(t testing.TB) (w *World, j *journal.Journal, own *store.Node) {
	t.Helper()
	own, err := store.OpenNode(filepath.Join(scratch.Dir(t), "node.db"), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := own.Close(); err != nil {
			t.Error(err)
		}
	})
	w = New(t, func(c *httpapi.Config) {
		j = journal.New(own, c.Clock, c.Log)
		c.Journal = j
	})
	t.Cleanup(func() {
		if err := j.Close(); err != nil {
			t.Error(err)
		}
	})
	return w, j, own
}

// lag is how far a FakeNode is behind.
type lag struct {
	Missing  uint64 // entries that the node has acknowledged and never applies
	OnAwait  func() // applies what the node has acknowledged
	OnAsk    func() // applies what other nodes have acknowledged
	OnLeader func() // applies what only a proposal or a strong read meets

	Awaits, CatchUps, proposals, StrongReads int
}

func (n *FakeNode) Acknowledged() uint64 {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	return n.Index + n.Lag.Missing
}

func (n *FakeNode) AwaitAcknowledged(context.Context) uint64 {
	n.arrive(&n.Lag.Awaits, &n.Lag.OnAwait)
	return n.Acknowledged()
}

func (n *FakeNode) CatchUp(ctx context.Context) error {
	n.arrive(&n.Lag.CatchUps, &n.Lag.OnAsk)
	n.Mu.Lock()
	defer n.Mu.Unlock()
	if errors.Is(n.ProposeErr, cluster.ErrNoLeader) {
		return n.ProposeErr
	}
	return ctx.Err()
}

// arrive counts a wait, and runs its function once.
func (n *FakeNode) arrive(count *int, apply *func()) {
	n.Mu.Lock()
	f := *apply
	*apply = nil
	*count++
	n.Mu.Unlock()
	if f != nil {
		f()
	}
}

// SinglePC is a school with one server, on which all is well at first.
type SinglePC struct {
	*World
	Keeper *FakeKeeper
}

func NewSinglePC(t *testing.T) SinglePC {
	t.Helper()
	k := &FakeKeeper{}
	pc := SinglePC{New(t, func(c *httpapi.Config) { c.Demo, c.Backups = nil, NewBackups(k) }), k}
	pc.Set(nil, nil)
	pc.MarkSheetPrinted()
	return pc
}

// KeepOneServer makes the answering node the only member.
func KeepOneServer(s *cluster.Status) {
	s.Nodes, s.Leader = s.Nodes[:1], s.Node
	s.Nodes[0].State, s.Nodes[0].Level = cluster.Leader, attendance.Level
	s.Quorum, s.CanLose = 1, 0
}

// Set makes the PC healthy, but for the changes of its status and of its backups, which may be nil.
func (pc SinglePC) Set(ofStatus func(*cluster.Status), ofBackups func(*backup.Report)) {
	now := pc.Clock.Now()
	r := backup.Report{Node: "n1", Result: backup.Result{Since: now.AddDate(0, -1, 0), Good: now.Add(-4 * time.Hour)}}
	r.Files = []backup.File{{At: r.Good}}
	if ofBackups != nil {
		ofBackups(&r)
	}
	pc.Keeper.Set(nil, r)

	pc.Node.Set(func(n *FakeNode) {
		n.EditStatus = func(s *cluster.Status) {
			KeepOneServer(s)
			s.Nodes[0].DiskFree, s.MinFree = 68e9, 256<<20
			s.Time.Time, s.Time.Trust = attendance.MillisOf(now), siteclock.BySource
			s.Time.Machine = s.Time.Time
			if ofStatus != nil {
				ofStatus(s)
			}
		}
	})
}

func (pc SinglePC) Open(who int, path string) string {
	pc.T.Helper()
	return pc.WantPage(pc.Get(who, path+"?lang=en"), http.StatusOK)
}

var (
	TileTone     = regexp.MustCompile(`class="tile (\w+)"`)
	PageLink     = regexp.MustCompile(`<a [^>]*href="(/[^"#]*)`)
	ForEngineers = regexp.MustCompile(`(?s)<details class="card single">.*</details>`)
	Jargon       = regexp.MustCompile(
		`(?i)\b(leader|follower|term|node|quorum|raft|pemimpin|pengikut|periode|simpul|kuorum|server utama)s?\b`)
)

// HeaderOf returns the part of a page above its content.
func HeaderOf(page string) string {
	_, body, _ := strings.Cut(page, "<header")
	header, _, _ := strings.Cut(body, "</header>")
	return header
}
