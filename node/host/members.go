package host

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"
)

const (
	// clusterSize is the number of hosts of a school that runs on more than one.
	clusterSize = 3
	memberTime  = 5 * time.Second
)

// errSilentMember means that a member's machine gives no answer. It may be lost, or run behind a firewall.
var errSilentMember = errors.New("cannot tell whether the school still runs")

// checkNoMembers returns nil if a restore of a school would found its only cluster. It reads the members from NAME.env,
// or from the copied content of that file if this machine lacks it. The error is errSilentMember only if no member is
// known to run.
func (h *Host) checkNoMembers(ctx context.Context, school, copiedEnv string) error {
	env, err := os.ReadFile(h.envPath(school))
	if errors.Is(err, fs.ErrNotExist) {
		env = []byte(copiedEnv)
	} else if err != nil {
		return err
	}
	if envValue(string(env), "HADIR_PEER_ADDR") == "" {
		return nil
	}

	members := strings.Fields(strings.ReplaceAll(envValue(string(env), "HADIR_JOIN"), ",", " "))
	members = slices.Compact(slices.Sorted(slices.Values(members)))
	if len(members) < clusterSize {
		return fmt.Errorf("it may have members on other hosts, and a restore would found a second cluster: "+
			"list all three hosts as HADIR_JOIN in %s", h.envPath(school))
	}

	var silence error
	for _, addr := range members {
		conn, err := (&net.Dialer{Timeout: memberTime}).DialContext(ctx, "tcp", addr)
		if err == nil {
			return errors.Join(fmt.Errorf("a member still runs at %s, and a restore would found a second cluster: "+
				"see docs/operate/three-hosts.md", addr), conn.Close())
		}
		if _, isMalformed := errors.AsType[*net.AddrError](err); isMalformed {
			return fmt.Errorf("HADIR_JOIN in %s: %w", h.envPath(school), err)
		}
		if !errors.Is(err, syscall.ECONNREFUSED) {
			silence = fmt.Errorf("%w at %s: if all of its hosts are lost, run %s",
				errSilentMember, addr, restoreCommand(school))
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return silence
}

// envValue returns the last value of a variable in an EnvironmentFile of systemd, without its quotes.
func envValue(env, variable string) (value string) {
	for line := range strings.Lines(strings.ReplaceAll(env, "\\\n", "")) {
		name, text, _ := strings.Cut(line, "=")
		if strings.TrimSpace(name) == variable {
			value = strings.Trim(strings.TrimSpace(text), `"'`)
		}
	}
	return value
}
