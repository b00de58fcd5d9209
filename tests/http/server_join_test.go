package http_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/join"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/site/servers"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// fakeGuests is the part of a fakeNode that new servers talk to.
type fakeGuests struct {
	ledger   join.Ledger
	tokenErr error
}

func (n *fakeNode) AcceptTokens(l join.Ledger) { n.set(func(n *fakeNode) { n.guests.ledger = l }) }

func (n *fakeNode) NewToken() (join.Token, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	t := join.Token{Addrs: []string{"127.0.0.1:7401"}}
	rand.Read(t.Secret[:])
	return t, n.guests.tokenErr
}

// serverPages is the browser of an administrator, in English.
type serverPages struct {
	*world
	admin *http.Client
}

func newServerPages(t *testing.T) serverPages {
	t.Helper()
	w := newWorld(t, func(c *httpapi.Config) { c.Demo = nil })
	s := serverPages{w, w.browser()}
	postPage(w, s.admin, "/sign-in", url.Values{"login": {emails[adminID]}, "password": {testPassword}})
	s.open("/cluster?lang=en")
	return s
}

func (s serverPages) open(path string) string {
	s.t.Helper()
	_, page := getPage(s.world, s.admin, path)
	return page
}

func (s serverPages) press(path string) string {
	s.t.Helper()
	_, page := postPage(s.world, s.admin, path, url.Values{"current_password": {testPassword}})
	return page
}

var shownToken = regexp.MustCompile(`id="token">([^<]+)<`)

// request creates a token, and returns the request of a new server with it.
func (s serverPages) request(name, addr string) join.Request {
	s.t.Helper()
	page := s.press("/admin/servers/add")
	token, err := join.Parse(shownToken.FindString(page))
	if err != nil {
		s.t.Fatalf("%v:\n%s", err, page)
	}
	return join.Request{Secret: token.Secret, Claim: rand.Text(), Name: name, PeerAddr: addr}
}

// redeem does what a member does with a request, and checks the result.
func (s serverPages) redeem(r join.Request, wantName string, want error) {
	s.t.Helper()
	var name string
	err := s.node.guests.ledger.Check(s.t.Context(), r)
	if err == nil {
		name, err = s.node.guests.ledger.Use(s.t.Context(), r)
	}
	if !errors.Is(err, want) || want == nil && name != wantName {
		s.t.Errorf("name %q and error %v, want %q and %v", name, err, wantName, want)
	}
}

func TestServerTokenWorksOnce(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	first := s.request("pc", "10.0.0.4:7400")
	wrong, second := first, first
	wrong.Secret[0]++
	second.Claim = "of another server"
	s.redeem(wrong, "", join.ErrUnknown)

	// The second server passes the check before the first one uses the token.
	if err := s.node.guests.ledger.Check(t.Context(), second); err != nil {
		t.Fatal(err)
	}
	s.redeem(first, "pc", nil)
	if _, err := s.node.guests.ledger.Use(t.Context(), second); !errors.Is(err, join.ErrUsed) {
		t.Errorf("second use: %v", err)
	}
	s.redeem(second, "", join.ErrUsed)
	s.redeem(first, "pc", nil) // its response was lost

	var added []string
	if err := s.node.machine.State().View(func(tx *store.ReadTx) error {
		for seq := uint64(1); seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			if note, ok := e.Detail.(attendance.AuditNote); ok && note.Action == servers.AddedAction {
				added = append(added, fmt.Sprint(e.Principal.ID, " ", note.Subject, " ", note.Note))
			}
		}
		return nil
	}); err != nil || !slices.Equal(added, []string{"1 pc 10.0.0.4:7400"}) {
		t.Errorf("audit trail %q, error %v", added, err)
	}
	wantParts(t, wordsOf(s.open("/admin/audit")), "Admin added the server pc")
}

func TestServerTokenEnds(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	cancelled := s.request("pc", "10.0.0.4:7400")
	page := s.open("/admin/servers/add")
	wantParts(t, page, "Unused tokens: 1.")
	wantAbsent(t, page, "HADIR1")
	wantParts(t, s.press("/admin/servers/cancel"), "The unused tokens are cancelled.")
	s.redeem(cancelled, "", join.ErrUnknown)

	restored := s.request("pc", "10.0.0.4:7400")
	s.node.set(func(n *fakeNode) { n.status = func(s *cluster.Status) { s.Epoch++ } })
	s.redeem(restored, "", join.ErrUnknown)

	expired := s.request("pc", "10.0.0.4:7400")
	s.clock.Advance(servers.TokenLife)
	s.redeem(expired, "", join.ErrExpired)

	orphan := s.request("pc", "10.0.0.4:7400")
	s.node.setUp(t, attendance.PutUser{Name: "B", Email: "b@sekolah.test", Role: attendance.Admin, Active: new(true)})
	s.node.setUp(t, attendance.DeactivateUser{UserID: adminID})
	s.redeem(orphan, "", join.ErrUnknown)
}

func TestNewServerGetsAFreeName(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	long := strings.Repeat("x", cluster.MaxName)
	for i, tt := range []struct{ wanted, addr, name string }{
		{wanted: "N2", name: "N2-2"},
		{wanted: "n2", name: "n2-3"},
		{wanted: "n3", name: "n3-2"}, // n3 is down, and may only be off
		{wanted: "pc", addr: "127.0.0.1:7403", name: "n3"},
		{wanted: "pc guru", name: "server"},
		{wanted: long, name: long},
		{wanted: long, name: long[2:] + "-2"},
	} {
		if tt.addr == "" {
			tt.addr = fmt.Sprintf("10.0.0.%d:7400", i)
		}
		s.redeem(s.request(tt.wanted, tt.addr), tt.name, nil)
	}
}

func TestServerTokenEndsWithTheSignInsOfItsCreator(t *testing.T) {
	t.Parallel()
	role := func(r attendance.Role) attendance.Body { return attendance.PutUser{UserID: adminID, Role: r} }
	for name, changes := range map[string][]attendance.Body{
		"new password": {attendance.SetPassword{UserID: adminID, PasswordHash: "x"}},
		"own sessions": {attendance.BumpSignInEpoch{UserID: adminID}},
		"all sessions": {attendance.BumpSignInEpoch{}},
		"new secret":   {attendance.RotateSecret{Name: attendance.SignInSecret, Value: make([]byte, 32)}},
		"demoted once": {role(attendance.Teacher), role(attendance.Admin)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newServerPages(t)
			s.node.setUp(t, attendance.PutUser{Name: "B", Email: "b@x.test", Role: attendance.Admin, Active: new(true)})
			r := s.request("pc", "10.0.0.4:7400")
			s.clock.Advance(time.Minute)
			for _, change := range changes {
				s.node.setUp(t, change)
			}

			s.redeem(r, "", join.ErrUnknown)
			if _, err := s.node.guests.ledger.Use(t.Context(), r); !errors.Is(err, join.ErrUnknown) {
				t.Errorf("use after an earlier check: %v", err)
			}
		})
	}
}

func TestServerTokenNeedsThePassword(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	for _, typed := range []string{"", "not the password"} {
		_, page := postPage(s.world, s.admin, "/admin/servers/add", url.Values{"current_password": {typed}})
		wantParts(t, page, "The current password is wrong.")
		wantAbsent(t, page, "HADIR1", texttest.Phrase(t, "addserver.open", "Unused tokens"))
	}
}

func TestAddServerSaysWhyNot(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	wantParts(t, s.press("/admin/servers/add"), "works only on the same computer")
	s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrUnknown })
	wantAbsent(t, s.press("/admin/servers/add"), "HADIR1")
	s.node.set(func(n *fakeNode) { n.guests.tokenErr = cluster.ErrNoKey })
	wantParts(t, s.press("/admin/servers/add"), "Create a key with hadir keygen")
}

// setServers gives the cluster a server for each letter: v votes, c copies, r is a replica, and s is stuck. One in
// upper case is down.
func (s serverPages) setServers(letters string, ahead time.Duration) {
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
	s.node.set(func(n *fakeNode) {
		n.status = func(s *cluster.Status) {
			s.Nodes, s.Quorum = nodes, voters/2+1
			s.CanLose = max(0, working-s.Quorum)
		}
	})
}

func TestServersPageSaysWhatAFailureWouldMean(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	for _, tt := range []struct {
		servers string
		ahead   time.Duration
		id, en  string
	}{
		{"v", 0, "sejak cadangan terakhir hilang", "everything since the last backup is lost"},
		{"vC", 0, "Hanya satu server", "Only one server is running."},
		{"vc", 0, "tidak bisa mengambil alih sendiri", "cannot take over automatically"},
		{"vcr", 0, "yang lain menyalin", "another keeps a copy"},
		{"vcc", 0, "sedang menyalin data", "are copying the data"},
		{"cV", 0, "Nyalakan n2.", "Start n2."},
		{"vv", 0, "keduanya harus menyala", "both must run"},
		{"vvv", 0, "Satu server mana pun boleh mati.", "Any one server may fail."},
		{"vvv", 0, "buka alamat lain", `href="https://10.0.0.3:8080">https://10.0.0.3:8080<`},
		{"vvV", 0, "Absen berjalan tanpa n3.", "If one more fails, check-ins have to wait. Start n3."},
		{"vsv", 0, "macet", "Check-ins work without n2."},
		{"vVV", 0, "Terlalu sedikit server", "Start n2, n3."},
		{"vvvc", 0, "Menyimpan salinan lengkap", "or when a dead one is removed"},
		{"vvvvv", 0, "2 server mana pun", "Any 2 servers may fail."},
		{"vvv", 5 * time.Second, "Jamnya 5 detik lebih cepat", "Its clock is 5 seconds ahead"},
		{"vcc", -7 * time.Hour, "Jamnya 7 jam lebih lambat", "Until then it only copies."},
	} {
		s.setServers(tt.servers, tt.ahead)
		wantParts(t, s.open("/cluster?lang=id"), tt.id)
		wantParts(t, s.open("/admin/servers/list?lang=en"), tt.en)
	}

	s.setServers("vvv", 2*time.Second)
	wantAbsent(t, s.open("/admin/servers/list?lang=en"), texttest.Phrase(t, "servers.behind", "Its clock"))
	wantAbsent(t, s.open("/admin?lang=en"), `data-warning="server_`)
	s.setServers("vVv", 2*time.Minute)
	wantParts(t, s.open("/admin?lang=en"), "Server n2 is down or stuck.", "The clock of server n3 is off")
}

func TestServersPageNamesAServerThatCannotBeReached(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.setStatus(func(s *cluster.Status) {
		s.Nodes[2].Reachable, s.Nodes[2].Blocked = false, true
		s.Refusals = []cluster.Refusal{{Node: "n3", Cause: cluster.BlockedTo}}
	})
	page := s.open("/cluster?lang=en")
	wantParts(t, page, "Server n3 is running, but n1 cannot connect to it.", "Connections to n3 fail")
	wantAbsent(t, page, texttest.Phrase(t, "meaning.fragile", "Start")+" n3")
	page = s.open("/cluster?lang=id")
	wantParts(t, page, "Server n3 menyala, tetapi n1", "Server n3 tidak bisa dihubungi")
	wantAbsent(t, page, texttest.Phrase(t, "meaning.fragile", "Nyalakan")+" n3")
}

func TestServerIsRemovedOnThePage(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	const path = "/admin/servers/n3-cc/remove"
	wantParts(t, s.open("/cluster"), `href="`+path+`"`)
	wantParts(t, s.open(path), "Remove server n3?", "If it is only off, just start it", "Two servers will remain")
	wantParts(t, s.open("/admin/servers/n2-bb/remove"), "This server is still running.")

	s.node.set(func(n *fakeNode) { n.changeErr = cluster.ErrQuorumAtRisk })
	wantParts(t, s.press(path), "Start or add other servers first.")
	s.node.set(func(n *fakeNode) { n.changeErr, n.removed = nil, nil })
	wantParts(t, s.press(path), "The server is removed.", "Create a token")
	if !slices.Equal(s.node.removed, []string{"n3-cc"}) {
		t.Errorf("removed %q", s.node.removed)
	}

	s.setServers("vvVc", 0)
	page := s.open("/admin/servers/n3-id/remove")
	wantParts(t, page, "Remove server n3?")
	wantAbsent(t, page, texttest.Phrase(t, "removeserver.two", "Two servers will remain"))
}

func TestPagesOmitTheAddressesOfNodesBehindALoadBalancer(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) {
		c.Demo = nil
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	const inner = "http://inner.test:8080"
	w.node.set(func(n *fakeNode) {
		n.status = func(s *cluster.Status) {
			for i := range s.Nodes {
				s.Nodes[i].HTTP, s.Nodes[i].Reachable = inner, true
			}
		}
	})
	open := func(path string, header ...string) string {
		r := w.do(adminID, "GET", path+"?lang=en", "", header...)
		if r.StatusCode != http.StatusOK {
			t.Fatalf("%s: status %d", path, r.StatusCode)
		}
		return string(r.body)
	}

	for path, parts := range map[string][]string{
		"/cluster":            {inner, "Give all addresses"},
		"/cluster/nodes":      {inner},
		"/admin/servers/list": {inner, "Give all addresses"},
		"/admin/servers/add":  {inner, "Give all addresses"},
		"/admin/servers/find": {inner, "give them to the teachers"},
	} {
		wantParts(t, open(path), parts...)
		wantAbsent(t, open(path, "X-Forwarded-For", "192.0.2.7"), parts...)
	}
	wantAbsent(t, open("/cluster"), "data-proxied")
	wantParts(t, open("/cluster", "X-Forwarded-For", "192.0.2.7"), "data-proxied")
}
