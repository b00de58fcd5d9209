package serve

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/gossip/gossiptest"
	"github.com/hadir-school/hadir/node/certs/acme/acmetest"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/store"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, append(gossiptest.IgnoreProbes(),
		// raft forgets its futures when it shuts down.
		goleak.IgnoreTopFunction("github.com/hashicorp/raft.(*deferError).Error"),
		// certmagic's rate limiter never ends.
		goleak.IgnoreAnyFunction("github.com/caddyserver/certmagic.(*RingBufferRateLimiter).loop"),
		// memberlist's metrics sink lives as long as the process.
		goleak.IgnoreTopFunction("github.com/hashicorp/go-metrics.(*InmemSink).createCompatible"))...)
}

func testGenesis() *genesis {
	return &genesis{
		node: "n1", now: func() time.Time { return time.Date(2026, 11, 23, 0, 0, 0, 0, time.UTC) },
		zone: time.FixedZone("Asia/Jakarta", 7*3600),
	}
}

func TestGenesisNeedsAnAdministrator(t *testing.T) {
	t.Parallel()
	if _, err := testGenesis().commands(); !errors.Is(err, errNoAdmin) {
		t.Fatalf("got %v", err)
	}
}

func TestGenesisUsesTheSameKeysEachTime(t *testing.T) {
	t.Parallel()
	g := testGenesis()
	g.email, g.password = "kepala@sekolah.example", "rahasia"
	commands, err := g.commands()
	if err != nil {
		t.Fatal(err)
	}
	keys := map[string]bool{}
	for _, c := range commands {
		if err := c.Check(); err != nil || c.Key == "" || keys[c.Key] || c.Principal.Kind != attendance.SystemPrincipal {
			t.Errorf("%+v: %v", c, err)
		}
		keys[c.Key] = true
	}
	params, ok := commands[0].Body.(attendance.SetParams)
	if !ok || params.Params.Zone.Name != "Asia/Jakarta" {
		t.Errorf("first: %+v", commands[0])
	}
	admin, ok := commands[1].Body.(attendance.PutUser)
	if !ok || admin.Role != attendance.Admin || admin.Active == nil || !*admin.Active {
		t.Errorf("second: %+v", commands[1])
	}
	if ok, err := password.Verify(admin.PasswordHash, "rahasia"); !ok {
		t.Errorf("the hash is not that of the password, %v", err)
	}
	secret, ok := commands[len(commands)-1].Body.(attendance.RotateSecret)
	if !ok || secret.Name != access.SecretName || len(secret.Value) != 32 || bytes.Equal(secret.Value, make([]byte, 32)) {
		t.Errorf("last: %+v", commands[len(commands)-1])
	}
	again, err := g.commands()
	if err != nil || len(again) != len(commands) {
		t.Fatalf("%d and %d commands, %v", len(again), len(commands), err)
	}
	for i := range again {
		if again[i].Key != commands[i].Key {
			t.Errorf("key %d is %q once and %q then", i, commands[i].Key, again[i].Key)
		}
	}
}

func TestGenesisCreatesTheSamplePeople(t *testing.T) {
	t.Parallel()
	g := testGenesis()
	g.sample = &sample.School{
		Users: []sample.Person{
			{Name: "A", Email: "a@x.example", Role: "admin", PasswordHash: "h"},
			{Name: "B", Email: "b@x.example", Role: "teacher"}, {Name: "C", Email: "c@x.example", Role: "student"},
		},
		Groups: []sample.Group{{Name: "X", Members: []uint64{3}, Teachers: []uint64{2}}},
	}
	commands, err := g.commands()
	if err != nil {
		t.Fatal(err)
	}
	var ops []string
	for _, c := range commands {
		ops = append(ops, c.Body.Op().String())
	}
	const want = "set_params put_user put_user put_user put_group put_fact put_fact put_item put_item rotate_secret"
	if got := strings.Join(ops, " "); got != want {
		t.Fatalf("got %s, want %s", got, want)
	}
}

func TestGenesisAcceptsAllZonesOfIndonesia(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"Asia/Jakarta", "Asia/Makassar", "Asia/Jayapura", "Europe/Berlin"} {
		loc, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		g := testGenesis()
		g.zone, g.email = loc, "a@b.example"
		if _, err := g.commands(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestExplainAddsWhatToDo(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		err  error
		want string
	}{
		{fmt.Errorf("--http-addr :80: %w", syscall.EADDRINUSE), "address already in use: stop the program"},
		{errors.New("gossip: listen: address already in use"), "address already in use: stop the program"},
		{fmt.Errorf("x: %w", &os.PathError{Op: "open", Path: "/d/raft.db", Err: syscall.ENOSPC}), "free disk space"},
		{&os.PathError{Op: "open", Path: "/k", Err: syscall.EACCES}, "permission denied: give this user access"},
		{errors.New("two\nlines"), "two lines"},
	} {
		if got := Explain(tc.err); !strings.Contains(got, tc.want) || strings.Contains(got, "\n") {
			t.Errorf("%v: %q, want %q in it", tc.err, got, tc.want)
		}
	}
}

// blockedWriter is a standard error that is never read.
type blockedWriter struct{ release chan struct{} }

func (s blockedWriter) Write(p []byte) (int, error) {
	<-s.release
	return len(p), nil
}

func TestHaltEndsTheProcessIfStandardErrorBlocks(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	code := -1
	newHalt(&out, func(c int) { code = c })(errors.New("disk\nis gone"))
	if got := out.String(); code != 1 || got != "hadir: halted: disk is gone\n" {
		t.Fatalf("code %d, %q", code, got)
	}
	newHalt(io.Discard, func(c int) { code = c })(fmt.Errorf("%w: %w", datadir.ErrRetired, cluster.ErrRemoved))
	if code != ExitRetired {
		t.Fatalf("code %d of a retired node", code)
	}
	s := blockedWriter{make(chan struct{})}
	code = -1
	newHalt(s, func(c int) { code = c })(errors.New("disk is gone"))
	close(s.release)
	if code != 1 {
		t.Fatalf("code %d", code)
	}
}

func TestAdvertisedAddresses(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		addr      string
		loop, any bool
	}{
		{"127.0.0.1:1", true, false}, {"[::1]:1", true, false}, {"localhost:1", true, false}, {"127.9.9.9:1", true, false},
		{":1", false, true}, {"0.0.0.0:1", false, true}, {"[::]:1", false, true},
		{"10.0.0.1:1", false, false}, {"n1.example:1", false, false}, {"[::ffff:127.0.0.1]:1", true, false},
	} {
		if l, a := isLoopback(tc.addr), anyHost(tc.addr); l != tc.loop || a != tc.any {
			t.Errorf("%s: loopback %v, any host %v", tc.addr, l, a)
		}
	}
	for _, tc := range []struct{ given, bound, want string }{
		{"", "[::]:8080", "http://box:8080"}, {"", "127.0.0.1:81", "http://127.0.0.1:81"}, {"https://hadir.example/", ":1", "https://hadir.example"},
	} {
		if got := httpURL(tc.given, tc.bound, "box", false); got != tc.want {
			t.Errorf("%q %q: %q", tc.given, tc.bound, got)
		}
	}
	if got := advertised("", ":7400", "box"); got != "box:7400" {
		t.Errorf("advertised %q", got)
	}
}

// log is the output of a node, safe to read while the node writes.
type log struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

// value returns a field of the line with the given message.
func (l *log) value(message, field string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	for line := range strings.Lines(l.b.String()) {
		var fields map[string]any
		if json.Unmarshal([]byte(line), &fields) == nil && fields[slog.MessageKey] == message {
			return fmt.Sprint(fields[field])
		}
	}
	return ""
}

// plainClient keeps no connection, so none outlives its node.
var plainClient = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// start runs a node until the test ends or stop is called.
func start(t *testing.T, o Options) (url string, stop func() error) {
	t.Helper()
	return startWith(t, o, &log{}, make(chan os.Signal, 2))
}

// startWith starts a node with a given log and given signals.
func startWith(t *testing.T, o Options, out *log, signals chan os.Signal) (url string, stop func() error) {
	t.Helper()
	ended := make(chan error, 1)
	go func() {
		ended <- Run(context.Background(), o, Process{
			Guard:   acmetest.OnlyLoopback,
			Version: "test", Stderr: out, Signals: signals, Exit: func(c int) { panic(fmt.Sprint("exit ", c)) },
		})
	}()
	var once sync.Once
	var err error
	stop = func() error {
		once.Do(func() {
			signals <- syscall.SIGTERM
			err = <-ended
			close(signals)
		})
		return err
	}
	t.Cleanup(func() { stop() }) //nolint:errcheck // test
	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()
	for end := time.Now().Add(60 * time.Second); time.Now().Before(end); <-poll.C {
		select {
		case err = <-ended:
			once.Do(func() { close(signals) })
			t.Fatalf("the node ended: %v", err)
		default:
		}
		if url = out.value("node is up", "url"); url != "" && get(t, url+"/readyz?decide") == http.StatusOK {
			return url, stop
		}
	}
	t.Fatal("the node was not ready in a minute")
	return "", nil
}

func get(t *testing.T, url string) int {
	t.Helper()
	resp, err := plainClient.Get(url)
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	io.Copy(io.Discard, resp.Body) //nolint:errcheck // test
	return resp.StatusCode
}

func TestANodeStartsStopsAndStartsAgain(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	secret := filepath.Join(dir, "password")
	if err := os.WriteFile(secret, []byte("rahasia sekali\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	o := Options{
		NodeID: "n1", DataDir: filepath.Join(dir, "data"), HTTPAddr: "127.0.0.1:0", PeerAddr: "127.0.0.1:0", GossipAddr: "127.0.0.1:0",
		BootstrapExpect: 1, RaftMultiplier: 1, TimeZone: "Asia/Makassar", AdminEmail: "kepala@sekolah.example",
		AdminPasswordFile: secret, LogLevel: "info", LogFormat: "json", DebugAddr: "127.0.0.1:0",
	}
	url, stop := start(t, o)
	signIn(t, url, "rahasia sekali", http.StatusOK)
	signIn(t, url, "something else", http.StatusUnauthorized)
	if _, err := os.Stat(filepath.Join(o.DataDir, "state.db")); err != nil {
		t.Fatal(err)
	}
	started := time.Now()
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	if took := time.Since(started); took > shutdownTime {
		t.Errorf("shutdown took %s", took)
	}
	if get(t, url+"/healthz") != 0 {
		t.Error("the address is still served")
	}
	own, err := store.OpenNode(filepath.Join(o.DataDir, "node.db"), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	// The shutdown has written the refused sign-in to the journal.
	if rows, err := own.Journal(0, 10); err != nil || len(rows) != 1 || rows[0].Why != "sign_in_failed" || rows[0].Tried != o.AdminEmail {
		t.Errorf("journal: %+v %v", rows, err)
	}
	if err := own.Close(); err != nil {
		t.Fatal(err)
	}
	// The same command line, without the password file.
	if err := os.Remove(secret); err != nil {
		t.Fatal(err)
	}
	o.PeerAddr = "127.0.0.1:0"
	url, stop = start(t, o)
	signIn(t, url, "rahasia sekali", http.StatusOK)
	// A second node on the same files.
	o.AdminEmail, o.AdminPasswordFile, o.DebugAddr = "", "", ""
	signals := make(chan os.Signal)
	err = Run(context.Background(), o, Process{Stderr: &log{}, Signals: signals, Exit: func(int) {}})
	close(signals)
	if err == nil || !strings.Contains(Explain(err), "in use by another process") || !strings.Contains(Explain(err), "data directory") {
		t.Errorf("second node: %v", err)
	}
	if err := stop(); err != nil {
		t.Fatal(err)
	}
}

func signIn(t *testing.T, url, password string, want int) {
	t.Helper()
	body := fmt.Sprintf(`{"email":"kepala@sekolah.example","password":%q}`, password)
	resp, err := plainClient.Post(url+"/api/v1/session", "application/json", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if text, _ := io.ReadAll(resp.Body); resp.StatusCode != want {
		t.Fatalf("sign in: %d %s, want %d", resp.StatusCode, text, want)
	}
}

func TestAMissingCertificateIsAnError(t *testing.T) {
	t.Parallel()
	o := Options{TLSCert: "testdata/none.pem", TLSKey: "testdata/none.pem", NodeID: "n", HTTPAddr: ":0", PeerAddr: "127.0.0.1:0",
		GossipAddr: "127.0.0.1:0", TimeZone: "Asia/Jakarta"}
	if _, err := o.resolve("box"); err == nil || !strings.Contains(err.Error(), "--tls-cert") {
		t.Fatalf("missing certificate: %v", err)
	}
}

// A first start that failed early leaves files behind, but no administrator.
func TestAFailedFirstStartStillNeedsThePassword(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"node.db", "state.db"} {
		o := Options{
			NodeID: "n1", DataDir: dir, HTTPAddr: "127.0.0.1:0", PeerAddr: "127.0.0.1:0", GossipAddr: "127.0.0.1:0", BootstrapExpect: 1,
			TimeZone: "Asia/Jakarta", AdminEmail: "a@b.example", AdminPasswordFile: filepath.Join(dir, "none"),
		}
		if _, err := o.resolve("host"); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("before %s: %v", name, err)
		}
		var err error
		if name == "node.db" {
			var own *store.Node
			if own, err = store.OpenNode(filepath.Join(dir, name), rand.Reader); err == nil {
				err = own.Close()
			}
		} else {
			var state *store.State
			if state, err = store.OpenState(filepath.Join(dir, name), store.Options{}); err == nil {
				err = state.Close()
			}
		}
		if err != nil {
			t.Fatal(err)
		}
		if _, err := o.resolve("host"); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("after %s: %v", name, err)
		}
	}
}

func TestValuesOutOfRangeAreWrongUsage(t *testing.T) {
	t.Parallel()
	good := Options{
		NodeID: "n1", DataDir: t.TempDir(), HTTPAddr: "127.0.0.1:0", PeerAddr: "127.0.0.1:0", GossipAddr: "127.0.0.1:0", BootstrapExpect: 1,
		TimeZone: "Asia/Jakarta", LogLevel: "error", LogFormat: "text",
	}
	for name, change := range map[string]func(*Options){
		"node id":          func(o *Options) { o.NodeID = "a b" },
		"bootstrap-expect": func(o *Options) { o.BootstrapExpect = 40 },
		"raft-multiplier":  func(o *Options) { o.RaftMultiplier = 99 },
	} {
		o := good
		change(&o)
		signals := make(chan os.Signal)
		err := Run(context.Background(), o, Process{Stderr: &log{}, Signals: signals, Exit: func(int) {}})
		close(signals)
		var usage *UsageError
		if !errors.As(err, &usage) || !strings.Contains(usage.Text, name) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
