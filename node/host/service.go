package host

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"strings"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/local"
)

// Each school on this machine is a systemd service, such as hadir@smp1.service. This file runs systemctl and other
// programs, starts a school, and waits until that school answers.

const (
	// startTime bounds the start of a school, which may include a restore or the backup before an upgrade.
	startTime = 15 * time.Minute
	pollEvery = 200 * time.Millisecond

	// A request to another machine gets maxTries tries. The pause between them starts at firstPause, and doubles.
	maxTries   = 3
	firstPause = time.Second
)

var (
	errStopped  = errors.New("its service has stopped")
	errStarting = errors.New("it is still starting")
)

func unit(school string) string { return "hadir@" + school + ".service" }

func missingProgram(name string) error {
	return fmt.Errorf("%s is not installed: run sudo apt install %s", name, name)
}

// run runs a command, and returns its output. An error includes the last lines of the command's error output.
func run(ctx context.Context, in io.Reader, program string, args ...string) (string, error) {
	var out bytes.Buffer
	if err := runInto(ctx, in, &out, program, args...); err != nil {
		return "", err
	}
	return out.String(), nil
}

// runInto runs a program with its standard input and output. The error wraps an *exec.ExitError if it has failed.
func runInto(ctx context.Context, in io.Reader, out io.Writer, program string, args ...string) error {
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdin = in
	cmd.Stdout, cmd.Stderr = out, &stderr

	err := cmd.Run()
	if errors.Is(err, exec.ErrNotFound) {
		return missingProgram(program)
	} else if err != nil {
		lines := strings.Split(strings.TrimSpace(stderr.String()), "\n")
		return fmt.Errorf("%s %s: %w: %s", program, args[0], err, strings.Join(lines[max(0, len(lines)-2):], " "))
	}
	return nil
}

func systemctl(ctx context.Context, args ...string) error {
	_, err := run(ctx, nil, "systemctl", args...)
	return err
}

// reloadUnits reloads systemd. A command that has enabled or disabled schools calls it last, because systemctl would
// otherwise warn of changed units.
func reloadUnits(ctx context.Context) error { return systemctl(ctx, "daemon-reload") }

// retry calls try until it succeeds, at most maxTries times. It gives up at once if another machine has taken over the
// off-site backups.
func retry(ctx context.Context, c clock.Clock, try func() error) error {
	for tries := 1; ; tries++ {
		err := try()
		if err == nil || isOutranked(err) || tries == maxTries {
			return err
		}
		if stopped := clock.Sleep(ctx, c, firstPause<<(tries-1), nil); stopped != nil {
			return errors.Join(err, stopped)
		}
	}
}

// property returns a property of a unit, such as SubState.
func property(ctx context.Context, unit, name string) (string, error) {
	value, err := run(ctx, nil, "systemctl", "show", "--value", "--property", name, unit)
	if err != nil {
		return "", err
	}
	return strings.TrimSpace(value), nil
}

// await repeats try until it returns nil or errStopped. After the limit it returns the last error.
func (h *Host) await(ctx context.Context, limit time.Duration, try func(context.Context) error) error {
	waiting, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		err := try(ctx)
		if err == nil || errors.Is(err, errStopped) || clock.Sleep(waiting, h.Clock, pollEvery, nil) != nil {
			return err
		}
	}
}

// state is the result of probing a running school.
type state struct {
	local.Status
	link string // the setup link; "" once the setup is complete
}

// probe asks a school for its state. It returns an error if the school does not answer.
func (h *Host) probe(ctx context.Context, school string) (state, error) {
	isNew, err := choices.NeedsSetup(h.dataDir(school))
	if err != nil {
		return state{}, err
	}
	if !isNew {
		status, err := local.ReadStatus(ctx, h.dataDir(school))
		return state{Status: status}, err
	}

	// A school that awaits its setup has no status yet. It is up if its socket accepts a connection.
	conn, err := new(net.Dialer).DialContext(ctx, "unix", h.path(socketParent, school, "http"))
	if err != nil {
		return state{}, err
	}
	defer conn.Close()
	pass, err := choices.LoadPass(h.dataDir(school))
	if err != nil {
		return state{}, err
	}
	links, err := pass.URLs()
	if err != nil {
		return state{}, err
	}
	return state{link: links[0]}, nil
}

// isStarting reports whether the school is only waiting to elect itself as the leader. It looks only at the worst
// finding (health problem), which is the first, because waiting does not fix a worse problem, such as a full disk.
func (s state) isStarting() bool {
	return len(s.Findings) > 0 && (s.Findings[0].Key == "starting" || s.Findings[0].Key == "no_leader")
}

// start runs systemctl with the verb start or restart, and waits until the school answers.
func (h *Host) start(ctx context.Context, verb, school string) (state, error) {
	if err := systemctl(ctx, verb, unit(school)); err != nil {
		return state{}, err
	}

	var found state
	err := h.await(ctx, startTime, func(ctx context.Context) (err error) {
		found, err = h.probe(ctx, school)
		if err == nil && found.isStarting() {
			return errStarting
		} else if err == nil {
			return nil
		}
		// The school does not answer. Keep waiting only while its process runs.
		if sub, _ := property(ctx, unit(school), "SubState"); sub != "" && sub != "running" {
			return errStopped
		}
		return err
	})
	if err != nil {
		return state{}, fmt.Errorf("%s does not start: %w: read journalctl -u %s", school, err, unit(school))
	}
	return found, nil
}
