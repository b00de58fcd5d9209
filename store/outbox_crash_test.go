package store

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/scratch"
)

// The crash tests run this binary as a child that records and decides check-ins and logs each result
// to a file. It exits at a failpoint or is killed, and is started again until it finishes. After each
// run the outbox must have all logged results.

const (
	outboxCrashDir      = "HADIR_OUTBOX_CRASH_DIR"
	outboxCrashPoint    = "HADIR_OUTBOX_CRASH_POINT" // name:n, exit at the nth call
	outboxCrashExit     = 7
	outboxCrashCheckIns = 60
)

// TestOutboxCrashChild is the child process. It does nothing in the parent.
func TestOutboxCrashChild(t *testing.T) {
	dir := os.Getenv(outboxCrashDir)
	if dir == "" {
		return
	}
	point, at, _ := strings.Cut(os.Getenv(outboxCrashPoint), ":")
	hits := map[string]int{}
	results, err := os.OpenFile(filepath.Join(dir, "results"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	log := func(format string, args ...any) {
		if _, err := fmt.Fprintf(results, format+"\n", args...); err != nil {
			t.Fatal(err)
		}
	}
	o, closeFile := openOutbox(t, filepath.Join(dir, "node.db"), OutboxOptions{Failpoint: func(name string) {
		if hits[name]++; name == point && strconv.Itoa(hits[name]) == at {
			os.Exit(outboxCrashExit)
		}
	}})
	for i := range outboxCrashCheckIns {
		key := fmt.Sprint("k", i)
		e := mustPut(t, o, checkIn(uint64(i%7+1), key))
		log("recorded %s %d", key, e.N)
		if e.State == OutboxDecided || i%3 == 0 {
			continue
		}
		// An earlier run may have decided this entry with another outcome. The first one counts.
		if err := o.Decide(OutboxDecision{N: e.N, Outcome: decided(uint64(os.Getpid())), At: testClock}); err != nil {
			t.Fatal(err)
		}
		got, err := o.Find(e.Command.Principal, key)
		if err != nil {
			t.Fatal(err)
		}
		log("decided %s %d", key, got.Outcome.Seq)
	}
	log("end")
	closeFile()
}

// runOutboxChild runs the child once, and kills it after the given time unless that is zero.
func runOutboxChild(t *testing.T, dir, point string, kill time.Duration) {
	t.Helper()
	cmd := exec.Command(os.Args[0], "-test.run=^TestOutboxCrashChild$", "-test.count=1")
	cmd.Env = append(os.Environ(), outboxCrashDir+"="+dir, outboxCrashPoint+"="+point)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if kill > 0 {
		timer := time.AfterFunc(kill, func() { _ = cmd.Process.Kill() }) // it may have ended already
		defer timer.Stop()
	}
	err := cmd.Wait()
	var exit *exec.ExitError
	if err != nil && !(errors.As(err, &exit) && (exit.ExitCode() == outboxCrashExit || exit.ExitCode() == -1)) {
		t.Fatalf("child: %v\n%s", err, out.String())
	}
}

// checkResults compares the outbox with the logged results, and reports whether a child finished.
func checkResults(t *testing.T, dir string) (ended bool) {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(dir, "results"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	positions, outcomes := map[string]string{}, map[string]string{}
	for line := range strings.Lines(string(raw)) {
		f := strings.Fields(line)
		switch {
		case len(f) == 1 && f[0] == "end":
			ended = true
		case len(f) == 3 && strings.HasSuffix(line, "\n"):
			logged := positions
			if f[0] == "decided" {
				logged = outcomes
			}
			if logged[f[1]] != "" && logged[f[1]] != f[2] {
				t.Errorf("%s: result %s changed to %s", f[1], logged[f[1]], f[2])
			}
			logged[f[1]] = f[2]
		}
	}
	path := filepath.Join(dir, "node.db")
	if _, err := os.Stat(path); err != nil {
		return ended // killed before it created the file
	}
	n, err := OpenNode(path, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	o, err := n.Outbox(OutboxOptions{})
	if err != nil {
		t.Fatal(err)
	}
	for i := range outboxCrashCheckIns {
		key := fmt.Sprint("k", i)
		e, err := o.Find(attendance.Principal{Kind: attendance.UserPrincipal, ID: uint64(i%7 + 1)}, key)
		switch {
		case positions[key] != "" && (err != nil || fmt.Sprint(e.N) != positions[key]):
			t.Errorf("%s was recorded at %s and is %+v, %v", key, positions[key], e, err)
		case outcomes[key] != "" && (e.State != OutboxDecided || fmt.Sprint(e.Outcome.Seq) != outcomes[key]):
			t.Errorf("%s was decided as %s and is %+v", key, outcomes[key], e)
		}
	}
	// The indexes and counters match the rows.
	if err := n.db.View(func(tx *bbolt.Tx) error {
		var first error
		for err := range tx.Check() {
			first = errors.Join(first, err)
		}
		rows := func(name []byte) int { return tx.Bucket(name).Stats().KeyN }
		c, err := readCounters(tx)
		if rows(bucketOutbox) != int(c.Waiting) || rows(bucketOutboxUsers) != int(c.Waiting) ||
			rows(bucketOutboxDecided) != int(c.Decided) || rows(bucketOutboxKeys) != int(c.Waiting+c.Decided) {
			err = errors.Join(err, fmt.Errorf("counters %+v do not match the rows", c))
		}
		return errors.Join(first, err)
	}); err != nil {
		t.Error(err)
	}
	return ended
}

func TestOutboxSurvivesCrashes(t *testing.T) {
	for _, point := range []string{"outbox.before", "outbox.after"} {
		for _, nth := range []int{1, 2, 3, 17, 50, 99} {
			t.Run(fmt.Sprintf("%s:%d", point, nth), func(t *testing.T) {
				t.Parallel()
				dir := scratch.Dir(t)
				runOutboxChild(t, dir, fmt.Sprintf("%s:%d", point, nth), 0)
				if checkResults(t, dir) {
					t.Fatal("the failpoint was not reached")
				}
				if runOutboxChild(t, dir, "", 0); !checkResults(t, dir) {
					t.Error("the second run did not finish")
				}
			})
		}
	}
	for i := range 6 {
		t.Run(fmt.Sprint("kill-", i), func(t *testing.T) {
			t.Parallel()
			dir := scratch.Dir(t)
			kill := time.Duration(10+7*i) * time.Millisecond
			for range 50 {
				if runOutboxChild(t, dir, "", kill); checkResults(t, dir) {
					return
				}
				kill += kill/4 + 5*time.Millisecond // each run gets further, also on a slow machine
			}
			t.Fatal("the child never finished")
		})
	}
}
