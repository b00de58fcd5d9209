package system_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	hostDomain = "absen.example.org"
	hostRemote = "127.0.0.1:8099"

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
	powerOff func()
}

// rentServer boots an empty machine, with the package in the home of root.
func rentServer(t *testing.T, deb string) server {
	t.Helper()
	dir := t.TempDir()
	must(t, call("install", "-D", "-t", filepath.Join(dir, "root/root"), deb))
	args := []string{"--pid", "--mount-proc", "--kill-child", "testdata/container.sh", dir}
	container, err := harness.Start("server", "unshare", args, nil)
	must(t, err)

	s := server{machine: machine{t: t, dir: "/root", patience: 10 * time.Minute}}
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

	must(t, api.Await(within(t, patience), func() error {
		pid, err := exec.Command("pgrep", "-x", "systemd").Output()
		if err != nil {
			return fmt.Errorf("no systemd: %w: %s", err, container.Stderr)
		}
		s.pid = strings.TrimSpace(string(pid))
		_, err = s.try("systemctl is-active multi-user.target nginx >/dev/null && systemctl is-active nginx")
		return err
	}))
	return s
}

// startRemote serves a directory for rclone, and returns it.
func startRemote(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	args := []string{"serve", "webdav", "--addr", hostRemote, "--dir-cache-time", "0", "--config", os.DevNull, dir}
	remote, err := harness.Start("remote", "rclone", args, nil)
	must(t, err)
	t.Cleanup(remote.Kill)
	awaitMatch(t, remote.Stderr, "started")
	return dir
}

// recipe runs commands of the manual.
func (s server) recipe(section, prefix string) string {
	s.t.Helper()
	return s.run(strings.ReplaceAll(recipe(s.t, section, prefix), "amd64", runtime.GOARCH))
}

// refuses runs a command that must fail with some words, and must leave the schools and their files as they are.
func (s server) refuses(command string, words ...string) {
	s.t.Helper()
	const state = `find /etc/hadir /etc/nginx/conf.d /etc/systemd/system /var/lib/hadir-host /var/lib/private \
		-maxdepth 2 2>/dev/null | sort`
	before := s.run(state)
	_, err := s.try(command)
	if err == nil {
		s.t.Fatalf("%s has succeeded", command)
	}
	wantText(s.t, err.Error(), words...)
	if after := s.run(state); after != before {
		s.t.Errorf("%s has changed the files from\n%s\nto\n%s", command, before, after)
	}
}

// hostedSchool is a school of a server, with the browser of its administrator.
type hostedSchool struct {
	*pc
	name   string
	admin  api.Client
	gate   api.Client
	pupils []uint64
}

// visitSchool returns a browser that reaches every host name at nginx.
func visitSchool(t *testing.T, name string) *hostedSchool {
	t.Helper()
	p := newPC(t, nil)
	p.base = "https://" + name + "." + hostDomain
	p.browser.Transport = &http.Transport{
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			_, port, _ := strings.Cut(addr, ":")
			return new(net.Dialer).DialContext(ctx, network, "127.0.0.1:"+port)
		},
	}
	return &hostedSchool{pc: p, name: name}
}

// openLinks opens the link of each school that hadir host add has printed.
func openLinks(t *testing.T, output string) (schools []*hostedSchool) {
	t.Helper()
	for _, m := range hostedLink.FindAllStringSubmatch(output, -1) {
		school := visitSchool(t, m[1])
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
		for _, school := range openLinks(s.t, links) {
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
