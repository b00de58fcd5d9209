package system_test

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/needs"
)

// schoolAddress is the address of this machine in the network of isolate.
const schoolAddress = "192.168.1.11"

// requireNamespaces ends a test unless it may create namespaces, and filter packets in them.
func requireNamespaces(t *testing.T) {
	t.Helper()
	needs.Programs(t, "netns", "ip", "iptables")
	needs.Check(t, "netns", call("unshare", "--net", "--pid", "--mount-proc", "--fork", "ip", "link"))
}

// isolate runs a test again, with more variables, in a process that has its own network and mounts. It reports whether
// this is that process. The usual ports are free there, and other tests see no new interface, for which Chromium would
// cancel its requests.
func isolate(t *testing.T, env ...string) bool {
	t.Helper()
	const inner = "HADIR_TEST_ISOLATED"
	if os.Getenv(inner) != "" {
		must(t, call("sh", "-ec", schoolNetwork))
		return true
	}
	requireNamespaces(t)

	// The end of the first process in the namespace ends all others.
	cmd := exec.CommandContext(within(t, 30*time.Minute), "unshare", "--net", "--pid", "--mount-proc", "--kill-child",
		"sh", "-c", `"$@"; exit`, "sh", os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = slices.Concat(os.Environ(), env, []string{inner + "=1", "HADIR_BIN=" + bin})
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	must(t, err)
	if !strings.Contains(string(out), "--- PASS: "+t.Name()+" ") {
		t.Fatal("the test did not run in its namespace")
	}
	return false
}

// schoolNetwork is the script that creates the network of an isolated test. Chromium aborts a request when the network
// changes. So the links get no IPv6 addresses, which would appear a second later, and the script waits
// until they are up.
const schoolNetwork = `ip link set lo up
ip link add eth0 type veth peer name switch
ip link set eth0 addrgenmode none
ip link set switch addrgenmode none
ip addr add ` + schoolAddress + `/24 dev eth0
ip link set eth0 up
ip link set switch up
until [ "$(ip -oneline link | grep -c "state UP")" = 2 ]; do sleep 0.05; done`
