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
	"time"
)

// A school may run as a cluster on three hosts (machines that run many schools), each of which has one member. A
// restore creates a new cluster. If the other members still ran, two clusters would accept check-ins for one school.
// The checks in this file prevent that.

const (
	// clusterSize is the number of hosts of a school that runs on more than one.
	clusterSize = 3
	memberTime  = 5 * time.Second // timeout for connecting to a member
)

// errSilentMembers means that no member answers. That proves nothing: a firewall may drop or reject the connections.
var errSilentMembers = errors.New("cannot tell whether the school still runs on its other hosts")

// checkNoOwnMembers calls checkNoMembers with this machine's NAME.env, the file with the school's flags. If this
// machine lacks that file, it uses copiedEnv, the version from the off-site backups.
func (h *Host) checkNoOwnMembers(ctx context.Context, source Source, copiedEnv string) error {
	env, err := os.ReadFile(h.envPath(source.School))
	if errors.Is(err, fs.ErrNotExist) {
		env = []byte(copiedEnv)
	} else if err != nil {
		return err
	}
	return h.checkNoMembers(ctx, source, string(env))
}

// checkNoMembers returns an error if a school may still run on other hosts. env is the content of its NAME.env, which
// lists the members. If no member answers, the operator must still confirm that they are gone.
func (h *Host) checkNoMembers(ctx context.Context, source Source, env string) error {
	// A school without a peer address runs on one host only.
	if envValue(env, "HADIR_PEER_ADDR") == "" {
		return nil
	}

	members := strings.Fields(strings.ReplaceAll(envValue(env, "HADIR_JOIN"), ",", " "))
	members = slices.Compact(slices.Sorted(slices.Values(members)))
	if len(members) < clusterSize {
		return fmt.Errorf("it may have members on other hosts, and a restore would create a second cluster: "+
			"list all three hosts as HADIR_JOIN in %s", h.envPath(source.School))
	}

	for _, addr := range members {
		conn, err := (&net.Dialer{Timeout: memberTime}).DialContext(ctx, "tcp", addr)
		if err == nil {
			return errors.Join(fmt.Errorf("a member still runs at %s, and a restore would create a second cluster: "+
				"see %s", addr, recoveryPage), conn.Close())
		}
		if _, isMalformed := errors.AsType[*net.AddrError](err); isMalformed {
			return fmt.Errorf("HADIR_JOIN in %s: %w", h.envPath(source.School), err)
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if !source.MembersGone {
		return fmt.Errorf("%w, and a restore could create a second cluster: make sure that it stays off at %s, "+
			"and then add --members-gone: see %s",
			errSilentMembers, strings.Join(members, ", "), recoveryPage)
	}
	return nil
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
