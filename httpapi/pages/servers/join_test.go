package servers_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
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
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestServerTokenWorksOnce(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	first := s.Request("pc", "10.0.0.4:7400")
	wrong, second := first, first
	wrong.Secret[0]++
	second.Claim = "of another server"
	s.Redeem(wrong, "", join.ErrUnknown)

	// The second server passes the check before the first one uses the token.
	if err := s.Node.Guests.Ledger.Check(t.Context(), second); err != nil {
		t.Fatal(err)
	}
	s.Redeem(first, "pc", nil)
	if _, err := s.Node.Guests.Ledger.Use(t.Context(), second); !errors.Is(err, join.ErrUsed) {
		t.Errorf("second use: %v", err)
	}
	s.Redeem(second, "", join.ErrUsed)
	s.Redeem(first, "pc", nil) // its response was lost

	var added []string
	if err := s.Node.Machine.State().View(func(tx *store.ReadTx) error {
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
	world.WantParts(t, world.WordsOf(s.Open("/admin/audit")), "Admin added the server pc")
}

func TestServerTokenEnds(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	cancelled := s.Request("pc", "10.0.0.4:7400")
	page := s.Open("/admin/servers/add")
	world.WantParts(t, page, "Unused tokens: 1.")
	world.WantAbsent(t, page, "HADIR1")
	world.WantParts(t, s.Press("/admin/servers/cancel"), "The unused tokens are cancelled.")
	s.Redeem(cancelled, "", join.ErrUnknown)

	restored := s.Request("pc", "10.0.0.4:7400")
	s.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(s *cluster.Status) { s.Epoch++ } })
	s.Redeem(restored, "", join.ErrUnknown)

	expired := s.Request("pc", "10.0.0.4:7400")
	s.Clock.Advance(servers.TokenLife)
	s.Redeem(expired, "", join.ErrExpired)

	orphan := s.Request("pc", "10.0.0.4:7400")
	s.Node.SetUp(t, attendance.PutUser{Name: "B", Email: "b@sekolah.test", Role: attendance.Admin, Active: new(true)})
	s.Node.SetUp(t, attendance.DeactivateUser{UserID: world.AdminID})
	s.Redeem(orphan, "", join.ErrUnknown)
}

func TestNewServerGetsAFreeName(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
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
		s.Redeem(s.Request(tt.wanted, tt.addr), tt.name, nil)
	}
}

func TestServerTokenEndsWithTheSignInsOfItsCreator(t *testing.T) {
	t.Parallel()
	role := func(r attendance.Role) attendance.Body { return attendance.PutUser{UserID: world.AdminID, Role: r} }
	for name, changes := range map[string][]attendance.Body{
		"new password": {attendance.SetPassword{UserID: world.AdminID, PasswordHash: "x"}},
		"own sessions": {attendance.BumpSignInEpoch{UserID: world.AdminID}},
		"all sessions": {attendance.BumpSignInEpoch{}},
		"new secret":   {attendance.RotateSecret{Name: attendance.SignInSecret, Value: make([]byte, 32)}},
		"demoted once": {role(attendance.Teacher), role(attendance.Admin)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := world.NewServerPages(t)
			s.Node.SetUp(t, attendance.PutUser{Name: "B", Email: "b@x.test", Role: attendance.Admin, Active: new(true)})
			r := s.Request("pc", "10.0.0.4:7400")
			s.Clock.Advance(time.Minute)
			for _, change := range changes {
				s.Node.SetUp(t, change)
			}

			s.Redeem(r, "", join.ErrUnknown)
			if _, err := s.Node.Guests.Ledger.Use(t.Context(), r); !errors.Is(err, join.ErrUnknown) {
				t.Errorf("use after an earlier check: %v", err)
			}
		})
	}
}

func TestServerTokenNeedsThePassword(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	for _, typed := range []string{"", "not the password"} {
		_, page := world.PostPage(s.World, s.Admin, "/admin/servers/add", url.Values{"current_password": {typed}})
		world.WantParts(t, page, "The current password is wrong.")
		world.WantAbsent(t, page, "HADIR1", texttest.Phrase(t, "addserver.open", "Unused tokens"))
	}
}

func TestAddServerSaysWhyNot(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	world.WantParts(t, s.Press("/admin/servers/add"), "works only on the same computer")
	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrUnknown })
	world.WantAbsent(t, s.Press("/admin/servers/add"), "HADIR1")
	s.Node.Set(func(n *world.FakeNode) { n.Guests.TokenErr = cluster.ErrNoKey })
	world.WantParts(t, s.Press("/admin/servers/add"), "Create a key with hadir keygen")
}

func TestServersPageSaysWhatAFailureWouldMean(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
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
		s.SetServers(tt.servers, tt.ahead)
		world.WantParts(t, s.Open("/cluster?lang=id"), tt.id)
		world.WantParts(t, s.Open("/admin/servers/list?lang=en"), tt.en)
	}

	s.SetServers("vvv", 2*time.Second)
	world.WantAbsent(t, s.Open("/admin/servers/list?lang=en"), texttest.Phrase(t, "servers.behind", "Its clock"))
	world.WantAbsent(t, s.Open("/admin?lang=en"), `data-warning="server_`)
	s.SetServers("vVv", 2*time.Minute)
	world.WantParts(t, s.Open("/admin?lang=en"), "Server n2 is down or stuck.", "The clock of server n3 is off")
}

func TestServersPageNamesAServerThatCannotBeReached(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.SetStatus(func(s *cluster.Status) {
		s.Nodes[2].Reachable, s.Nodes[2].Blocked = false, true
		s.Refusals = []cluster.Refusal{{Node: "n3", Cause: cluster.BlockedTo}}
	})
	page := s.Open("/cluster?lang=en")
	world.WantParts(t, page, "Server n3 is running, but n1 cannot connect to it.", "Connections to n3 fail")
	world.WantAbsent(t, page, texttest.Phrase(t, "meaning.fragile", "Start")+" n3")
	page = s.Open("/cluster?lang=id")
	world.WantParts(t, page, "Server n3 menyala, tetapi n1", "Server n3 tidak bisa dihubungi")
	world.WantAbsent(t, page, texttest.Phrase(t, "meaning.fragile", "Nyalakan")+" n3")
}

func TestServerIsRemovedOnThePage(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	const path = "/admin/servers/n3-cc/remove"
	world.WantParts(t, s.Open("/cluster"), `href="`+path+`"`)
	world.WantParts(t, s.Open(path), "Remove server n3?", "If it is only off, just start it", "Two servers will remain")
	world.WantParts(t, s.Open("/admin/servers/n2-bb/remove"), "This server is still running.")

	s.Node.Set(func(n *world.FakeNode) { n.ChangeErr = cluster.ErrQuorumAtRisk })
	world.WantParts(t, s.Press(path), "Start or add other servers first.")
	s.Node.Set(func(n *world.FakeNode) { n.ChangeErr, n.Removed = nil, nil })
	world.WantParts(t, s.Press(path), "The server is removed.", "Create a token")
	if !slices.Equal(s.Node.Removed, []string{"n3-cc"}) {
		t.Errorf("removed %q", s.Node.Removed)
	}

	s.SetServers("vvVc", 0)
	page := s.Open("/admin/servers/n3-id/remove")
	world.WantParts(t, page, "Remove server n3?")
	world.WantAbsent(t, page, texttest.Phrase(t, "removeserver.two", "Two servers will remain"))
}

func TestPagesOmitTheAddressesOfNodesBehindALoadBalancer(t *testing.T) {
	t.Parallel()
	w := world.New(t, func(c *httpapi.Config) {
		c.Demo = nil
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	const inner = "http://inner.test:8080"
	w.Node.Set(func(n *world.FakeNode) {
		n.EditStatus = func(s *cluster.Status) {
			for i := range s.Nodes {
				s.Nodes[i].HTTP, s.Nodes[i].Reachable = inner, true
			}
		}
	})
	open := func(path string, header ...string) string {
		r := w.Do(world.AdminID, "GET", path+"?lang=en", "", header...)
		if r.StatusCode != http.StatusOK {
			t.Fatalf("%s: status %d", path, r.StatusCode)
		}
		return string(r.Bytes)
	}

	for path, parts := range map[string][]string{
		"/cluster":            {inner, "Give all addresses"},
		"/cluster/nodes":      {inner},
		"/admin/servers/list": {inner, "Give all addresses"},
		"/admin/servers/add":  {inner, "Give all addresses"},
		"/admin/servers/find": {inner, "give them to the teachers"},
	} {
		world.WantParts(t, open(path), parts...)
		world.WantAbsent(t, open(path, "X-Forwarded-For", "192.0.2.7"), parts...)
	}
	world.WantAbsent(t, open("/cluster"), "data-proxied")
	world.WantParts(t, open("/cluster", "X-Forwarded-For", "192.0.2.7"), "data-proxied")
}
