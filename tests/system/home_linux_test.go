package system_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	publicName    = "hadir.sekolah.example"
	publicOrigin  = "https://" + publicName
	publicCert    = "/etc/letsencrypt/live/" + publicName + "/fullchain.pem"
	rentedAddress = "203.0.113.10"
	parentAddress = "203.0.113.77"
)

// internet is the script that puts the network of isolate behind a router with NAT. Beyond it are a rented server and a
// parent's phone. The recipes get copies of the folders that they change.
const internet = `cp -a /etc "$1/etc"
mount --bind "$1/etc" /etc
for folder in /run /var/lib /var/log; do mount -t tmpfs -o mode=755 none $folder; done
mkdir /run/sshd /var/lib/nginx /var/log/nginx
echo "` + rentedAddress + ` ` + publicName + `" >/etc/hosts
ssh-keygen -A

for name in router rented parent; do ip netns add $name; ip -n $name link set lo up; done
ip link set switch netns router
ip -n router addr add 192.168.1.1/24 dev switch
ip -n router link set switch up
ip route add default via 192.168.1.1
ip -n rented link add net up type bridge
ip -n rented addr add ` + rentedAddress + `/24 dev net
for peer in router=203.0.113.2 parent=` + parentAddress + `; do
	name=${peer%=*}
	ip -n rented link add $name up master net type veth peer name wan netns $name
	ip -n $name addr add ${peer#*=}/24 dev wan
	ip -n $name link set wan up
done
ip netns exec router sysctl -qw net.ipv4.ip_forward=1
ip netns exec router iptables -t nat -A POSTROUTING -o wan -j MASQUERADE
ip netns exec router iptables -A FORWARD -i wan -m conntrack --ctstate NEW -j DROP`

// standIns replace the programs of a recipe that need the real internet or systemd. The test starts the services.
const standIns = `apt-get() { :; }
systemctl() { :; }
certbot() {
	mkdir -p "/etc/letsencrypt/live/$NAME"
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$NAME" \
		-addext "subjectAltName=DNS:$NAME" -keyout "/etc/letsencrypt/live/$NAME/privkey.pem" -out ` + publicCert + `
}
`

// TestParentReportsASickChildThroughATunnel follows the recipe of the manual, with a real sshd, ssh and nginx.
func TestParentReportsASickChildThroughATunnel(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	needs.Programs(t, "nginx", "nginx", "openssl")
	needs.Programs(t, "ssh", "ssh", "/usr/sbin/sshd")
	if !isolate(t) {
		return
	}
	must(t, call("sh", "-ec", internet, "sh", t.TempDir()))
	key := runTunnelRecipe(t, "apt-get install -y openssh-client", "")
	runTunnelRecipe(t, "apt-get install -y nginx", key)

	admin := newPC(t, []string{"env", "SSL_CERT_FILE=" + publicCert, bin}).openSetup()
	admin.foundSchoolAtNoon()
	teacher, class := admin.addClassWithAGuardian()
	slips := admin.submit(class + "/links")
	admin.want(slips, "Opens only on the school&#39;s Wi-Fi")
	oldSlip := slipAddress(t, slips)

	// The administrator tries the address after each step of the technician.
	admin.want(admin.submit("/admin/home", "way", "tunnel"), "http://127.0.0.1:8480")
	admin.awaitCheck(`data-refused="silent"`)
	startService(t, "ip", "netns", "exec", "rented", "nginx", "-g", "daemon off;")
	admin.awaitCheck(`data-refused="tunnel"`)
	sshd := startService(t, "ip", "netns", "exec", "rented", "/usr/sbin/sshd", "-D", "-e")
	awaitMatch(t, sshd.Stderr, "Server listening")
	wrong := startTunnel(t, "8482", strings.NewReplacer(":8480", ":8080"))
	admin.awaitCheck(`data-refused="exposed"`)
	wrong.Kill()
	tunnel := startTunnel(t, "8481", strings.NewReplacer())
	admin.awaitCheck("The address leads to this school.")

	slips = admin.open(class + "/links")
	slip := slipAddress(t, slips)
	if !strings.HasPrefix(slip, publicOrigin+"/") || strings.Contains(slips, "Wi-Fi") {
		t.Fatalf("the slips are not for use at home:\n%s", slips)
	}
	parent := newParentAtHome(t)
	child := parent.openSlip(slip)
	sheet := parent.open(child + "/report?code=sick")
	day := regexp.MustCompile(`name="(on\.[^"]+)"[^>]* value="([^"]+)" checked`).FindStringSubmatch(sheet)
	if day == nil {
		t.Fatalf("the sheet for sickness proposes no day:\n%s", sheet)
	}
	sent := parent.submit(child+"/report", "form", leave.LeaveSheetID, "code", "sick", "text", "Demam", day[1], day[2])
	parent.want(sent, "Sent to the homeroom teacher.")
	teacher.want(teacher.open(class), "from a parent")
	teacher.want(teacher.open(class), "Demam")

	fathersKey := admin.fatherReportsWithoutASlip()

	closed := regexp.MustCompile(`only on the school|school_only|not_found`)
	for _, path := range []string{"/admin", "/admin/home", "/setup", "/metrics"} {
		if page := parent.open(path); !closed.MatchString(page) {
			t.Errorf("%s is open from outside:\n%s", path, page)
		}
	}
	newPC(t, nil).openSlip(oldSlip)
	wantNoShell(t)

	// The health status distinguishes a tunnel that is down from a school without internet.
	tunnel.Kill()
	admin.awaitCheck(`data-fault="tunnel"`)
	admin.want(admin.open("/admin"), `data-warning="home_down"`)
	parent.want(parent.open(strings.TrimPrefix(slip, publicOrigin)), "The school server is not responding")
	startTunnel(t, "8483", strings.NewReplacer())
	admin.awaitCheck("The address leads to this school.")
	parent.want(parent.open(child), "Demam")
	must(t, ip("-n", "router", "link", "set", "wan", "down"))
	admin.awaitCheck(`data-fault="unchecked"`)
	admin.want(admin.open("/admin"), `data-warning="home_unchecked"`)

	_, slipsKey, _ := strings.Cut(slip, "?k=")
	wantLogsWithoutKeys(t, admin.proc.Stderr.String(), slipsKey, fathersKey)
}

// runTunnelRecipe runs the block of one machine, and returns its output.
func runTunnelRecipe(t *testing.T, prefix, key string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-euc", standIns+recipe(t, "OpenSSH and nginx", prefix))
	cmd.Dir, cmd.Env = "../..", append(os.Environ(), "NAME="+publicName, "KEY="+key)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", prefix, err, out)
	}
	return strings.TrimSpace(string(out))
}

func startService(t *testing.T, words ...string) *harness.Proc {
	t.Helper()
	proc, err := harness.Start(words[0], words[0], words[1:], nil)
	must(t, err)
	t.Cleanup(func() {
		proc.Kill()
		if t.Failed() {
			t.Logf("===== %s\n%s", words, proc.Stderr)
		}
	})
	return proc
}

// startTunnel runs the command of the installed unit as its user, with a port and a change of the command.
func startTunnel(t *testing.T, port string, change *strings.Replacer) *harness.Proc {
	t.Helper()
	unit, err := os.ReadFile("/etc/systemd/system/hadir-tunnel.service")
	must(t, err)
	setting := func(name string) string {
		return regexp.MustCompile(`(?m)^` + name + `=((?:.*\\\n)*.*)`).FindStringSubmatch(string(unit))[1]
	}

	script := fmt.Sprintf(". %s; PORT=%s; exec %s", setting("EnvironmentFile"), port, setting("ExecStart"))
	user := setting("User")
	return startService(t, "setpriv", "--reuid", user, "--regid", user, "--init-groups",
		"sh", "-ec", change.Replace(script))
}

// wantNoShell checks that the key of the tunnel runs no command, and listens on no other port.
func wantNoShell(t *testing.T) {
	t.Helper()
	const ssh = "runuser -u hadir-tunnel -- ssh -i /var/lib/hadir-tunnel/key -o BatchMode=yes hadir-relay@" + publicName
	for args, want := range map[string]string{
		" true": "open failed",
		" -N -o ExitOnForwardFailure=yes -R 127.0.0.1:8484:127.0.0.1:8480": "remote port forwarding failed",
	} {
		out, err := exec.CommandContext(within(t, patience), "sh", "-c", "exec "+ssh+args).CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("ssh%s: %v: %s", args, err, out)
		}
	}
}

// wantLogsWithoutKeys checks the log of the node, and those of nginx.
func wantLogsWithoutKeys(t *testing.T, nodesLog string, keys ...string) {
	t.Helper()
	paths, err := filepath.Glob("/var/log/nginx/*")
	must(t, err)
	logs := []byte(nodesLog)
	for _, path := range paths {
		log, err := os.ReadFile(path)
		must(t, err)
		logs = append(logs, log...)
	}

	hasKey := func(key string) bool { return strings.Contains(string(logs), key) }
	const visit = parentAddress + ` GET "/family" 502`
	if text := string(logs); slices.ContainsFunc(keys, hasKey) || !strings.Contains(text, visit) {
		t.Errorf("the logs must have the visit of the parent, without a key:\n%s", text)
	}
}

// awaitCheck presses "Check and use" until the page has a part.
func (p *pc) awaitCheck(part string) {
	p.t.Helper()
	p.await(func() error {
		if page := p.submit("/admin/home/address", "public_address", publicName); !strings.Contains(page, part) {
			return fmt.Errorf("%q is not on the page:\n%s", part, page)
		}
		return nil
	})
}

func slipAddress(t *testing.T, page string) string {
	t.Helper()
	found := regexp.MustCompile(`class="written">([^<]+)`).FindStringSubmatch(page)
	if found == nil {
		t.Fatalf("the page has no slip:\n%s", page)
	}
	return found[1]
}

// openSlip opens the address of a slip, enters the digits, and returns the path of the child's page.
func (p *pc) openSlip(slip string) string {
	p.t.Helper()
	origin, key, _ := strings.Cut(slip, "/family?k=")
	p.base = origin
	p.want(p.open("/family?k="+key), `name="digits"`)

	page := p.submit("/family", "k", key, "digits", "7890")
	p.want(page, "Student 0")
	return regexp.MustCompile(`/family/\d+`).FindString(page)
}

// newParentAtHome returns a phone beyond the school's router, which checks the certificate.
func newParentAtHome(t *testing.T) *pc {
	t.Helper()
	cert, err := os.ReadFile(publicCert)
	must(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(cert)

	p := newPC(t, nil)
	p.browser.Transport = &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: roots},
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return dialFrom(ctx, "parent", rentedAddress+":443")
		},
	}
	return p
}

// dialFrom connects from a network namespace.
func dialFrom(ctx context.Context, namespace, address string) (conn net.Conn, err error) {
	network, err := os.Open("/run/netns/" + namespace)
	if err != nil {
		return nil, err
	}
	defer network.Close()

	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // The thread stays in the namespace, so it must end with this goroutine.
		if err = unix.Setns(int(network.Fd()), unix.CLONE_NEWNET); err == nil {
			conn, err = new(net.Dialer).DialContext(ctx, "tcp", address)
		}
	}()
	<-done
	return conn, err
}

// addClassWithAGuardian creates a class with one pupil. It returns its teacher's browser, and the path of its page.
func (p *pc) addClassWithAGuardian() (teacher *pc, class string) {
	p.t.Helper()
	const login, password = "wali@sekolah.example", "susu jahe hangat"
	admin := p.signIn()
	pupil := addPupils(p.t, admin, 1)[0]
	homeroom, err := admin.AddUser(p.t.Context(), api.NewKey(),
		api.NewUser{Name: "Wali Kelas", Email: login, Role: "teacher", Password: password})
	must(p.t, err)

	var group struct{ ID uint64 }
	must(p.t, admin.Call(p.t.Context(), "POST", "/api/v1/groups", api.NewKey(), map[string]any{
		"name": "VII A", "kind": "class", "members": []uint64{pupil}, "teachers": []uint64{homeroom.ID},
	}, &group))
	must(p.t, admin.Call(p.t.Context(), "POST", "/api/v1/guardians", api.NewKey(), map[string]any{
		"user_id": pupil, "name": "Ibu", "phone": "+6281234567890",
	}, nil))

	teacher = newPC(p.t, nil)
	teacher.base = p.base
	teacher.submit("/sign-in", "login", login, "password", password)
	const own = "es jeruk tanpa gula"
	teacher.submit("/account/password", "current_password", password, "password", own, "repeated_password", own)
	return teacher, fmt.Sprint("/groups/", group.ID)
}
