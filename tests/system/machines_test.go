package system_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// bootScript keeps changes to the system directories of a machine in memory. It replaces the
// programs that need the internet, set the clock of the host, or need systemd.
const bootScript = `
for dir in /run /usr/local/bin /var/lib /var/log; do mount -t tmpfs -o mode=755 none $dir; done
mkdir /var/lib/nginx /var/log/nginx
cp -a /etc /run/etc
mount --bind /run/etc /etc
install testdata/systemctl /usr/local/bin/
ln -sf /bin/true /usr/local/bin/apt-get
ln -sf /bin/true /usr/local/bin/timedatectl
install -D /dev/null /run/systemd/timesync/synchronized
touch -d yesterday /run/systemd/timesync/synchronized
rm /etc/hosts
printf '127.0.0.1 localhost\n192.168.1.11 absen.lan\n192.168.1.12 absen.lan\n192.168.1.13 absen.lan\n' > /etc/hosts
ip link set lo up
echo booted >&2
exec sleep infinity`

// machine has its own network, processes and system directories. All of them end with the test.
type machine struct {
	t   *testing.T
	pid string
	dir string // in which scripts run

	patience time.Duration // bounds a script; a minute by default
}

func bootMachine(t *testing.T, dir string) machine {
	t.Helper()
	return boot(t, dir, bootScript, "--net")
}

// boot runs a script in new namespaces for processes, mounts and whatever the options of unshare add.
func boot(t *testing.T, dir, script string, options ...string) machine {
	t.Helper()
	args := slices.Concat(options, []string{"--pid", "--mount-proc", "--kill-child", "sh", "-euc", script})
	p, err := harness.Start("machine", "unshare", args, nil)
	must(t, err)
	t.Cleanup(p.Kill)
	awaitOutput(t, p.Stderr, "booted\n")
	return machine{t: t, pid: strconv.Itoa(p.PID()), dir: dir}
}

// try runs a script on the machine and returns its output.
func (m machine) try(script string) (string, error) {
	ctx := within(m.t, cmp.Or(m.patience, time.Minute))
	cmd := exec.CommandContext(ctx, "nsenter", "--target", m.pid, "--net", "--mount",
		"--pid=/proc/"+m.pid+"/ns/pid_for_children", "env", "--chdir", m.dir, "sh", "-euc", script)
	cmd.Env = []string{"PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "GORACE=atexit_sleep_ms=0"}
	cmd.WaitDelay = 5 * time.Second // after a timeout, the script may still hold the pipe
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s\n%w: %s", script, err, out)
	}
	return string(out), nil
}

func (m machine) run(script string) string {
	m.t.Helper()
	out, err := m.try(script)
	must(m.t, err)
	return out
}

// await repeats a script until it succeeds.
func (m machine) await(script string) {
	m.t.Helper()
	must(m.t, api.Await(within(m.t, 30*time.Second), func() error {
		_, err := m.try(script)
		return err
	}))
}

// bootSchool returns the computer of an operator, with the binary and deploy/, and three servers in its network. Their
// directory is site/ of that computer.
func bootSchool(t *testing.T) (computer machine, servers []machine) {
	t.Helper()
	needs.Programs(t, "nginx", "nginx")
	requireNamespaces(t)
	dir := t.TempDir()
	must(t, os.CopyFS(filepath.Join(dir, "deploy"), os.DirFS("../../deploy")))
	must(t, call("install", "-D", bin, filepath.Join(dir, "bin/hadir")))
	computer = bootMachine(t, dir)
	computer.run("ip link add lan up type bridge; ip addr add 192.168.1.2/24 dev lan")
	for i := 1; i <= 3; i++ {
		m, cable := bootMachine(t, dir), fmt.Sprint("cable", i)
		must(t, ip("link", "add", cable, "netns", computer.pid, "type", "veth", "peer", "name", "eth0", "netns", m.pid))
		computer.run("ip link set " + cable + " master lan up")
		m.run(fmt.Sprintf("ip addr add 192.168.1.1%d/24 dev eth0; ip link set eth0 up", i))
		m.dir = filepath.Join(dir, "site")
		servers = append(servers, m)
	}
	return computer, servers
}

// The scripts add an attendance machine, give the second user a PIN, and send one line through nginx.
const (
	apiFunction = `
api() { curl -sSf --cacert certs/ca.crt -b jar -c jar -H 'Origin: https://absen.lan' "https://absen.lan/api/v1$@"; }`
	addMachine = apiFunction + `
api /session --json "{\"login\":\"admin@school.example\",\"password\":\"$(cat site/admin.password)\"}"
api /tokens --json '{"name":"Lobby","scope":"machine","serial":"NEW1"}'
api /users/2/identifiers/machine_pin -X PUT --json '{"value":"17"}'
printf '17\t%s\t0\t1\n' "$(TZ=Asia/Jakarta date '+%F %T')" >line`
	uploadLine = apiFunction + `
curl -sSf --data-binary @line 'http://absen.lan:8090/iclock/cdata?SN=NEW1&table=ATTLOG' | grep 'OK: 1'
api '/attendances?consistency=strong' | grep '"user_id":2,'`
)

func TestThreeMachinesServeHTTPSAndRenewTheirCertificate(t *testing.T) {
	t.Parallel()
	step := func(prefix string) string { return recipe(t, "Start a cluster", prefix) }
	prepare, certify := step("mkdir"), step("bin/hadir dev-cert")
	install, status, renew := step("apt-get"), step("export"), step("install")
	if prepare+certify+install+status+renew != step("") {
		t.Fatal("the recipe has other steps than this test")
	}
	computer, servers := bootSchool(t)
	computer.run(prepare + certify)
	computer.run("sed -i 's/^#HADIR_MACHINE_ADDR/HADIR_MACHINE_ADDR/' site/hadir.env.example")
	for i, m := range servers {
		m.run(fmt.Sprintf("node=node-%d address=192.168.1.1%[1]d\n", i+1) + install)
		t.Cleanup(func() {
			log := m.run("cat /run/hadir.log; tail /var/log/nginx/error.log")
			checkRaces(t, log)
			if t.Failed() || strings.Contains(log, "applies only") {
				t.Errorf("log of node-%d:\n%s", i+1, log)
			}
		})
	}
	const (
		servesCertificate = `for port in 443 8080; do served=$(openssl s_client -connect localhost:$port |
			openssl x509); test "$served" = "$(openssl x509 -in server.crt)"; done`
		throughNginx = " --url https://absen.lan --ca certs/ca.crt --email admin@school.example --password-file site/admin.password"
	)
	for _, m := range servers {
		m.run(status + servesCertificate)
	}
	computer.run("bin/hadir user add nis:1 Ani --no-password" + throughNginx)
	// The request of an attendance machine passes nginx, and a node answers it.
	out := computer.run("curl -sS 'http://absen.lan:8090/iclock/cdata?SN=NEW1'")
	if !strings.Contains(out, "is unknown") {
		t.Errorf("response to a new machine: %s", out)
	}
	computer.run(addMachine)
	computer.await(uploadLine) // the node that gets it may not know the machine yet

	computer.run(certify)
	for _, m := range servers {
		m.run(renew)
		m.await(servesCertificate)
	}

	servers[0].run("kill $(cat /run/hadir.pid /run/nginx.pid)")
	servers[0].await(`test -z "$(ss -Hlt)"`)
	computer.run("bin/hadir user add nis:2 Budi --no-password" + throughNginx)
}
