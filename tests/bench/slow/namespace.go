package slow

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
)

// isolatedVariable contains the ID of the process that has entered its own network namespace.
const isolatedVariable = "HADIR_BENCH_ISOLATED_PID"

func isIsolated() bool { return os.Getenv(isolatedVariable) == strconv.Itoa(os.Getpid()) }

// IsolateNetwork restarts this binary in its own network namespace, and returns when the restarted process calls it. It
// requires unshare, ip, and either root or user namespaces.
func IsolateNetwork() error {
	if isIsolated() {
		// The rule for local addresses moves back, so that the rules of a Link can precede it.
		return ip("link set lo up", "rule add priority 100 table local", "rule delete priority 0 table local")
	}

	unshare, err := exec.LookPath("unshare")
	if err != nil {
		return fmt.Errorf("cannot create a network namespace: %w", err)
	}
	args := []string{unshare, "--net"}
	if os.Geteuid() != 0 {
		args = append(args, "--map-root-user")
	}
	env := append(os.Environ(), fmt.Sprintf("%s=%d", isolatedVariable, os.Getpid()))
	return os.NewSyscallError("exec", syscall.Exec(unshare, append(args, os.Args...), env))
}

// ip runs commands of ip(8), and stops at the first error.
func ip(commands ...string) error {
	for _, command := range commands {
		if out, err := exec.Command("ip", strings.Fields(command)...).CombinedOutput(); err != nil {
			return fmt.Errorf("ip %s: %w: %s", command, err, out)
		}
	}
	return nil
}
