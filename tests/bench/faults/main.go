// Command faults measures what users experience while one component of a deployment fails. It requires Linux and
// root, and runs in its own network and mount namespaces.
//
// Each fault is injected into a fresh deployment: three nodes behind nginx (configured from deploy/nginx), Redis,
// MariaDB, and a dashboard in Chromium. Simulated users continuously check in, sign in, load a page and save roll
// calls. The command fails if any data is lost or duplicated.
//
// "Inbound dropped" blocks the connections that other nodes open to the faulty node, and "outbound dropped" blocks
// those that it opens to them. nginx still reaches the node. A hung disk is a frozen file system.
//
// The command prints a Markdown table in seconds, which docs/develop/performance.md summarizes. An action lasts until
// it succeeds, including retries, and a check-in that is only queued counts as failed. Most columns cover the period
// from 15 s after the fault began: the 95th percentile of each action, the slowest action, the number of failed
// actions, and the dashboard's largest delay. The last two show the slowest action before that period, and the
// dashboard's largest delay without a warning during the whole run.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"syscall"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

const (
	warmUp   = 3 * time.Second  // of the users, before the fault
	settling = 15 * time.Second // after which the fault must no longer disturb users
	observed = 45 * time.Second // from the fault to the last action
	// rowTimeout bounds one fault with the start of its deployment.
	rowTimeout = 6 * time.Minute
)

// options are the flags.
type options struct {
	program, nginxDir string
	only              regexp.Regexp
	verbose           bool
}

func main() {
	var o options
	flag.StringVar(&o.program, "hadir", "bin/hadir", "binary")
	flag.StringVar(&o.nginxDir, "nginx", "", "directory with another configuration than that of deploy/nginx")
	flag.TextVar(&o.only, "only", regexp.MustCompile(""), "regular expression that selects faults by name")
	flag.BoolVar(&o.verbose, "v", false, "print each failed request, and the logs of the nodes and of nginx")
	flag.Parse()
	if err := enterNamespaces(); err != nil {
		log.Fatal(err)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	err := run(ctx, &o)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

// enterNamespaces starts this binary again in new namespaces, unless it runs in them. Its firewall rules and mounts
// then affect no other process.
func enterNamespaces() error {
	const marker = "HADIR_BENCH_ISOLATED"
	if os.Getenv(marker) != "" {
		return command("ip", "link", "set", "lo", "up")
	}
	unshare, err := exec.LookPath("unshare")
	if err != nil {
		return err
	}
	args := append([]string{unshare, "--net", "--mount"}, os.Args...)
	return syscall.Exec(unshare, args, append(os.Environ(), marker+"=1"))
}

// command runs a program. It takes no context, because it must undo faults after an interrupt.
func command(program string, args ...string) error {
	if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %q: %w: %s", program, args, err, out)
	}
	return nil
}

func run(ctx context.Context, o *options) error {
	browser, err := chromium.Start(chromedp.IgnoreCertErrors)
	if err != nil {
		return err
	}
	defer browser.Close()

	printHeader()
	var failures []error
	for _, f := range allFaults() {
		if !o.only.MatchString(f.name) || ctx.Err() != nil {
			continue
		}
		if err := measure(ctx, o, browser, f); err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", f.name, err))
		}
	}
	return errors.Join(failures...)
}

// measure prints the row of one fault, and checks the stored data after the fault has ended.
func measure(ctx context.Context, o *options, browser *chromium.Browser, f fault) (err error) {
	ctx, cancel := context.WithTimeout(ctx, rowTimeout)
	defer cancel()
	s := &site{options: o}
	defer func() { err = errors.Join(err, s.close()) }()
	if err := s.start(ctx); err != nil {
		return err
	}
	victim, err := s.victim(ctx, f.onLeader)
	if err != nil {
		return err
	}
	dashboard, err := s.openDashboard(ctx, browser, victim.ID)
	if err != nil {
		return err
	}

	u := startUsers(ctx, s)
	defer u.checkIns.Abort()
	r, err := s.endure(ctx, f, victim, u)
	if err != nil {
		return err
	}
	if err := s.heal(ctx); err != nil {
		return err
	}

	checkIns := u.checkIns.Stop()
	if r.dashboard, err = readDashboard(dashboard, checkIns); err != nil {
		return err
	}
	r.checkIns = actionsOf(checkIns)
	r.print(f.name)
	return s.verify(ctx, checkIns, len(r.rollCalls))
}

func sleep(ctx context.Context, d time.Duration) error {
	return clock.Sleep(ctx, clock.System{}, d, nil)
}
