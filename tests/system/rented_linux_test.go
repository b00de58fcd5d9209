package system_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	hostDomain = "absen.example.org"
	hostRemote = schoolAddress + ":8099"
	// hostMonitor takes the place of the monitor in the manual's heartbeat URL.
	hostMonitor   = schoolAddress + ":8098"
	sharedAddress = "127.0.0.1"

	// plugScript connects the network namespace of process $0 to the bridge that isolateHosts creates, and assigns it
	// the IP address $1. The process must already have its own network namespace.
	plugScript = `number=${1##*.}; ip link delete host$number 2>/dev/null || true
ip link add host$number master hosts up type veth peer name eth0 address 02:00:00:00:00:0$number netns $0
nsenter --net --target $0 sh -ec "ip link set lo up; ip link set eth0 up; ip addr add $1/24 dev eth0
	ip route add default via 10.0.0.254"`

	// certificateScript and remoteScript stand for certbot and rclone config.
	certificateScript = `dir=/etc/letsencrypt/live/` + hostDomain + `
mkdir -p $dir
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 90 -subj /CN=test \
	-addext 'subjectAltName=DNS:*.` + hostDomain + `' -keyout $dir/privkey.pem -out $dir/fullchain.pem 2>&1`
	remoteScript = `rclone config create copies webdav url=http://` + hostRemote
)

var hostedLink = regexp.MustCompile(`(?m)^([a-z0-9-]+)\t(https://\S+/setup\?key=\w+)$`)

// server is a rented machine with a real systemd, in the network of isolate.
type server struct {
	machine
	address  string // sharedAddress, or its own on the bridge
	disk     string // the directory with all of its files
	cutPower func() // only kills it
	powerOff func() // also prepares the next boot
}

// isolateHosts is isolateWithDist for the package, and adds a bridge for servers with their own addresses.
func isolateHosts(t *testing.T) (deb string) {
	t.Helper()
	needs.Programs(t, "systemd", "apt", "systemd-nspawn", "mkfs.ext4", "rclone", "nginx")
	deb = isolateWithDist(t, "linux/"+runtime.GOARCH, "hadir_*_"+runtime.GOARCH+".deb")
	if deb != "" {
		must(t, call("sh", "-ec", `ip link add hosts address 02:00:00:00:00:fe type bridge
			ip link set hosts addrgenmode none; ip addr add 10.0.0.254/24 dev hosts; ip link set hosts up`))
	}
	return deb
}

// rentServer boots an empty machine at an address, with the package in the home of root.
func rentServer(t *testing.T, deb, address string) server {
	t.Helper()
	s := server{machine: machine{t: t, dir: "/root", patience: 10 * time.Minute}, address: address, disk: t.TempDir()}
	must(t, call("install", "-D", "-t", filepath.Join(s.disk, "root/root"), deb))
	return s.boot()
}

// boot starts a machine that is off.
func (s server) boot() server {
	t, dir := s.t, s.disk
	t.Helper()
	args := []string{"--pid", "--mount-proc", "--kill-child", "testdata/container.sh", dir}
	if s.address != sharedAddress {
		args = slices.Insert(args, 0, "--net", "sh", "-c", `echo unplugged >&2
			until ip route | grep -q default; do sleep 0.05; done; exec unshare "$@"`, "sh")
	}
	container, err := harness.Start("server", "unshare", args, nil)
	must(t, err)
	outer := strconv.Itoa(container.PID())

	s.cutPower = container.Kill
	s.powerOff = sync.OnceFunc(func() {
		if t.Failed() {
			t.Log(s.try("journalctl --no-pager -n 30 -u 'hadir*'; tail /var/log/nginx/error.log"))
		}
		container.Kill()
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		const removeGroups = `for group in $(cat "$0"); do [ ! -e $group ] || find $group -depth -type d -delete; done`
		must(t, api.Await(ctx, func() error { return call("sh", "-ec", removeGroups, filepath.Join(dir, "cgroups")) }))
	})
	t.Cleanup(s.powerOff)
	if s.address != sharedAddress {
		awaitOutput(t, container.Stderr, "unplugged\n")
		must(t, call("sh", "-ec", plugScript, outer, s.address))
	}

	must(t, api.Await(within(t, patience), func() error {
		pid, err := exec.Command("sh", "-c", `pgrep -x systemd -P "$(pgrep -P $0)"`, outer).Output()
		if err != nil {
			return fmt.Errorf("no systemd: %w: %s", err, container.Stderr)
		}
		s.pid = strings.TrimSpace(string(pid))
		_, err = s.try("systemctl is-active multi-user.target nginx >/dev/null && systemctl is-active nginx")
		return err
	}))
	return s
}

// copyServer is the remote of rclone, and the monitor that receives the heartbeats.
type copyServer struct {
	t          *testing.T
	dir        string
	stop       func() // leaves the monitor running
	heartbeats atomic.Int32
}

func startRemote(t *testing.T) *copyServer {
	t.Helper()
	c := &copyServer{t: t, dir: t.TempDir()}
	c.start()

	l, err := net.Listen("tcp", hostMonitor)
	must(t, err)
	count := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { c.heartbeats.Add(1) })
	monitor := &httptest.Server{Listener: l, Config: &http.Server{Handler: count}}
	monitor.Start()
	t.Cleanup(monitor.Close)
	return c
}

func (c *copyServer) start() {
	c.t.Helper()
	args := []string{"serve", "webdav", "--addr", hostRemote, "--dir-cache-time", "0", "--config", os.DevNull, c.dir}
	remote, err := harness.Start("remote", "rclone", args, nil)
	must(c.t, err)
	c.stop = remote.Kill
	c.t.Cleanup(c.stop)
	awaitMatch(c.t, remote.Stderr, "started")
}

func (c *copyServer) wantHeartbeats(want int32) {
	c.t.Helper()
	if got := c.heartbeats.Load(); got != want {
		c.t.Errorf("%d heartbeats, want %d", got, want)
	}
}

// recipe runs commands of the manual. changes has pairs of an example's value and its replacement.
func (s server) recipe(section, prefix string, changes ...string) string {
	s.t.Helper()
	changes = append(changes, "amd64", runtime.GOARCH, "https://monitor.example.org", "http://"+hostMonitor)
	return s.run(strings.NewReplacer(changes...).Replace(recipe(s.t, section, prefix)))
}

// installHost does all that precedes hadir host init or restore.
func (s server) installHost() {
	s.t.Helper()
	s.recipe("Set up a host", "sudo apt")
	s.run(certificateScript + "\n" + remoteScript)
}

// fails runs a command that must fail with some words.
func (s server) fails(command string, words ...string) {
	s.t.Helper()
	out, err := s.try(command)
	if err == nil {
		s.t.Fatalf("%s has succeeded:\n%s", command, out)
	}
	wantText(s.t, err.Error(), words...)
}

// refuses runs a command that must fail with some words, and must leave the schools and their files as they are.
func (s server) refuses(command string, words ...string) {
	s.t.Helper()
	const state = `find /etc/hadir /etc/nginx/conf.d /etc/systemd/system /var/lib/hadir-host /var/lib/private \
		-maxdepth 2 ! -name copy-failure 2>/dev/null | sort`
	before := s.run(state)
	s.fails(command, words...)
	if after := s.run(state); after != before {
		s.t.Errorf("%s has changed the files from\n%s\nto\n%s", command, before, after)
	}
}

// hostedSchool is a school of a server, with the browser of its administrator.
type hostedSchool struct {
	*pc
	name    string
	admin   api.Client
	gate    api.Client
	pupils  []uint64
	address *atomic.Value // of the server that its name resolves to
}

// moveTo points the school's name at a server.
func (s *hostedSchool) moveTo(to server) {
	s.address.Store(to.address)
	s.browser.CloseIdleConnections()
}

// visitSchool returns a browser that reaches every host name at nginx.
func visitSchool(t *testing.T, name string) *hostedSchool {
	t.Helper()
	p := newPC(t, nil)
	p.base = "https://" + name + "." + hostDomain
	address := new(atomic.Value)
	address.Store(sharedAddress)
	p.browser.Transport = &http.Transport{
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			_, port, _ := strings.Cut(addr, ":")
			dialer := net.Dialer{Timeout: 5 * time.Second} // A server that is off does not answer.
			return dialer.DialContext(ctx, network, fmt.Sprint(address.Load(), ":", port))
		},
	}
	return &hostedSchool{pc: p, name: name, address: address}
}

// openLinks opens the link of each school that hadir host add has printed.
func (s server) openLinks(output string) (schools []*hostedSchool) {
	s.t.Helper()
	for _, m := range hostedLink.FindAllStringSubmatch(output, -1) {
		school := visitSchool(s.t, m[1])
		school.moveTo(s)
		school.want(school.open(strings.TrimPrefix(m[2], school.base)), "Yayasan Contoh")
		schools = append(schools, school)
	}
	return schools
}

// found completes the setup, imports pupils, and adds a gate.
func (s *hostedSchool) found(pupils int) {
	t := s.t
	t.Helper()
	s.submit("/setup/new", "school", "Sekolah "+s.name, "zone", "Asia/Jakarta", "name", "Admin",
		"email", pcLogin, "password", pcPassword, "again", pcPassword)
	s.admin = s.signIn()

	file := "nama,nis,kelas\n"
	for i := range pupils {
		file += fmt.Sprintf("Siswa %s %d,%d,Kelas %d\n", s.name, i, 260000+i, 1+i%6)
	}
	job, err := s.admin.StartImport(t.Context(), []byte(file), nil)
	must(t, err)
	must(t, s.admin.AwaitJob(t.Context(), job, new(any), func(int, int) {}))
	users, err := s.admin.Users(t.Context())
	must(t, err)
	for _, u := range users {
		if u.Role == "student" {
			s.pupils = append(s.pupils, u.ID)
		}
	}
	if len(s.pupils) != pupils {
		t.Fatalf("%s has %d pupils, want %d", s.name, len(s.pupils), pupils)
	}

	gate, err := s.admin.AddDevice(t.Context(), "Gerbang")
	must(t, err)
	s.gate = gate.Client
}

// idleScript prints the sums of all schools over some seconds.
const idleScript = `cd /proc; pids=$(pgrep -x hadir)
sum() { for pid in $pids; do cat $pid/$1; done | awk "$2"' END { printf "%%.0f", sum }'; }
cpu() { sum 'task/*/schedstat' '{ sum += $1 }'; }
written() { sum io '/^write_bytes/ { sum += $2 }'; }
cpu=$(cpu) written=$(written); sleep %d
echo $(echo $pids | wc -w) schools: $(($(cpu) - cpu)) ns, $(($(written) - written)) bytes written, \
	$(sum smaps_rollup '/^Pss:/ { sum += $2 }') KiB PSS, $(du -sk /var/lib/private | cut -f1) KiB on disk`

// measureIdle starts 200 schools of 216 pupils, opens three pages of each, and logs what they then cost while idle.
func (s server) measureIdle(idle time.Duration) {
	const count, batch = 200, 20
	const pupils = 216
	s.run("hadir host remove smp1")
	var schools []*hostedSchool
	for first := 1; first <= count; first += batch {
		links := s.run(fmt.Sprintf("hadir host add $(seq -f sd%%g %d %d)", first, first+batch-1))
		for _, school := range s.openLinks(links) {
			school.found(pupils)
			schools = append(schools, school)
		}
		s.run("systemctl stop 'hadir@*'")
	}

	began := time.Now()
	s.run(fmt.Sprintf("systemctl start $(seq -f hadir@sd%%g %d)", count))
	for _, school := range schools {
		school.await(func() error { return school.admin.Ready(s.t.Context()) })
	}
	s.t.Logf("all are ready after %s", time.Since(began).Round(time.Second))
	for _, school := range schools {
		for _, path := range []string{"/dashboard", "/admin", "/recap"} {
			school.open(path)
		}
	}
	time.Sleep(idle) // The measurement leaves out the check of the state, which comes a minute after each start.
	s.t.Logf("in %s: %s", idle, s.run(fmt.Sprintf(idleScript, int(idle.Seconds()))))
}
