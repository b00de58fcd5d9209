package system_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/judge"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// lastSeq matches the number of the last event in the output of hadir backup and restore.
var lastSeq = regexp.MustCompile(`events up to (\d+)`)

func parseSeq(t *testing.T, out string) uint64 {
	t.Helper()
	m := lastSeq.FindStringSubmatch(out)
	if m == nil {
		t.Fatalf("no last event in %q", out)
	}
	seq, err := strconv.ParseUint(m[1], 10, 64)
	must(t, err)
	return seq
}

// decidedUpTo returns the operations that were decided up to event seq.
func decidedUpTo(ops []*load.Op, seq uint64) []*load.Op {
	return slices.DeleteFunc(slices.Clone(ops), func(op *load.Op) bool { return !op.Final() || op.Answer.Sync.Seq > seq })
}

// startCluster starts a cluster for one test.
func startCluster(t *testing.T, o harness.Options) *harness.Cluster {
	t.Helper()
	c := newCluster(t, o)
	must(t, c.Up(within(t, 40*time.Second)))
	return c
}

type clusterEpoch struct {
	Epoch string `json:"epoch"`
}

// TestBackupTakenUnderLoadIsRestored restores a backup into another cluster. Every node of it must
// have every check-in up to the last event of the backup.
func TestBackupTakenUnderLoadIsRestored(t *testing.T) {
	needs.Programs(t, "shell", "sh")
	t.Parallel()
	c := cluster(t)
	_, others, err := c.Leader(within(t, 10*time.Second), "")
	must(t, err)
	running := c.Load(load.Config{Rate: rate})
	t.Cleanup(func() { running.Stop() })
	must(t, running.Progress(within(t, 20*time.Second), 2*rate))
	dir := t.TempDir()
	file := filepath.Join(dir, "monday.backup")
	backup := func() (string, error) { return runSection(t, "Take a backup", "", dir, "", c.At(others[0])) }
	out, err := backup()
	if err != nil {
		t.Fatalf("hadir backup: %v", err)
	}
	must(t, running.Progress(within(t, 20*time.Second), rate)) // not in the backup
	ops := running.Stop()
	seq := parseSeq(t, out)
	info, err := os.Stat(file)
	must(t, err)
	if info.Mode().Perm() != 0o600 {
		t.Errorf("mode of the backup: %v", info.Mode())
	}
	good, err := os.ReadFile(file)
	must(t, err)
	if out, err := backup(); err == nil || !strings.Contains(out, "--force") {
		t.Errorf("backup over an existing file: %v\n%s", err, out)
	}
	if again, err := os.ReadFile(file); err != nil || !bytes.Equal(again, good) {
		t.Errorf("the existing file was changed: %v", err)
	}
	if names, err := os.ReadDir(filepath.Dir(file)); err != nil || len(names) != 1 {
		t.Errorf("left behind: %v, %v", names, err)
	}

	to := startCluster(t, harness.Options{Prefix: "r", Students: 5})
	_, followers, err := to.Leader(within(t, 10*time.Second), "")
	must(t, err)
	restore := func(file string) (string, error) {
		return command(t, "restore", file, "--url", followers[0].URL, "--token", to.Admin.Token)
	}
	download, err := to.Admin.Backup(within(t, 20*time.Second), false)
	must(t, err)
	own, err := io.ReadAll(download) // with a key that the nodes have
	must(t, errors.Join(err, download.Close()))
	before := clusterEpoch{}
	must(t, to.Admin.Get(within(t, 10*time.Second), "/api/v1/cluster", &before))
	for name, change := range map[string]func([]byte) []byte{
		"flipped":   func(b []byte) []byte { b[len(b)/3] ^= 4; return b },
		"truncated": func(b []byte) []byte { return b[:len(b)-5] },
	} {
		bad := change(bytes.Clone(good))
		path := filepath.Join(t.TempDir(), name)
		must(t, os.WriteFile(path, bad, 0o600))
		if out, err := restore(path); err == nil || !strings.Contains(out, "backup is damaged") {
			t.Errorf("a %s backup: %v\n%s", name, err, out)
		}
		bad = change(bytes.Clone(own))
		var problem *api.Problem
		if _, err := to.At(followers[0]).Restore(t.Context(), bytes.NewReader(bad), int64(len(bad))); !errors.As(err, &problem) || problem.Code != "invalid_backup" {
			t.Errorf("a %s backup, sent without a check by the client: %v", name, err)
		}
	}
	if out, err := restore(file); err == nil || !strings.Contains(out, "encrypted with another cluster key") {
		t.Errorf("restore without the key: %v\n%s", err, out)
	}
	must(t, os.Symlink(c.KeyFile, filepath.Join(dir, "old.key")))
	after := clusterEpoch{}
	must(t, to.Admin.Get(within(t, 10*time.Second), "/api/v1/cluster", &after))
	if after != before {
		t.Errorf("a damaged backup changed the epoch from %v to %v", before, after)
	}

	start := time.Now()
	if _, err = runSection(t, "Restore a backup", "", dir, "", to.At(followers[0])); err != nil {
		t.Fatalf("hadir restore: %v", err)
	}
	t.Logf("restored in %s", time.Since(start).Round(time.Millisecond))
	for _, n := range to.Nodes {
		for what, token := range map[string]string{"new": to.Admin.Token, "old": c.Admin.Token} {
			client := to.At(n)
			client.Token = token
			if resp := do(t, client, "GET", "/api/v1/session", "", nil); resp.Status != 401 {
				t.Errorf("a session of the %s cluster at %s: %s", what, n.ID, resp)
			}
		}
	}
	to.Admin.Token = ""
	must(t, to.Healthy(within(t, 40*time.Second))) // signs in with the password from the backup
	must(t, to.Admin.Get(within(t, 10*time.Second), "/api/v1/cluster", &after))
	if after == before || !strings.HasSuffix(after.Epoch, "-2") {
		t.Errorf("epoch %v after the restore, %v before", after, before)
	}
	kept := decidedUpTo(ops, seq)
	if len(kept) < rate {
		t.Fatalf("only %d of %d operations are in the backup", len(kept), len(ops))
	}
	check(t, to, kept)
	t.Logf("%d of %d operations were in the backup", len(kept), len(ops))
	user, kind := c.Fresh()
	checkIn(t, to.At(to.Nodes[2]), "", api.CheckIn{UserID: user, Type: kind})
	if out, err := restore(file); err == nil {
		t.Errorf("second restore while signed out: %s", out)
	}
	out, err = command(t, "restore", file, "--url", followers[0].URL, "--token", to.Admin.Token)
	if err == nil || !strings.Contains(out, "not_empty") {
		t.Errorf("second restore: %v\n%s", err, out)
	}
	check(t, to, kept)
}

// fileDigests returns the SHA-256 digest of every file below a directory.
func fileDigests(t *testing.T, dir string) map[string][32]byte {
	t.Helper()
	out := map[string][32]byte{}
	must(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		out[path] = sha256.Sum256(b)
		return err
	}))
	return out
}

// TestLastSurvivorOfThreeIsRecovered recovers a cluster from one node after the loss of the other
// two.
func TestLastSurvivorOfThreeIsRecovered(t *testing.T) {
	needs.Programs(t, "shell", "sh")
	t.Parallel()
	c := startCluster(t, harness.Options{Prefix: "v", Students: 100})
	running := c.Load(load.Config{Rate: rate})
	t.Cleanup(func() { running.Stop() })
	must(t, running.Progress(within(t, 20*time.Second), rate))
	ops := running.Stop()
	survivor, lost, err := c.Leader(within(t, 10*time.Second), "") // the leader has everything that was acknowledged
	must(t, err)
	if out, err := command(t, "recover", survivor.Dir, "--yes-i-understand", "recover "+survivor.ID); err == nil || !strings.Contains(out, "in use") {
		t.Errorf("recover a running node: %v\n%s", err, out)
	}
	for _, n := range c.Nodes {
		n.Kill()
	}
	before := fileDigests(t, survivor.Dir)
	out, err := command(t, "inspect", survivor.Dir, "--json")
	var inspected struct {
		Name    string `json:"name"`
		Records int    `json:"records"`
		Epoch   int    `json:"epoch"`
		Servers []any  `json:"servers"`
		Events  []any  `json:"events"`
	}
	if err != nil || json.Unmarshal([]byte(out), &inspected) != nil || inspected.Name != survivor.ID || inspected.Records < rate/2 ||
		inspected.Epoch != 1 || len(inspected.Servers) != 3 || len(inspected.Events) != 10 {
		t.Errorf("hadir inspect: %v\n%s", err, out)
	}
	if out, err := command(t, "recover", survivor.Dir, "--yes-i-understand", "recover it"); err == nil || !strings.Contains(out, "nothing was changed") {
		t.Errorf("recover with a wrong phrase: %v\n%s", err, out)
	}
	if got := fileDigests(t, survivor.Dir); fmt.Sprint(got) != fmt.Sprint(before) {
		t.Error("inspect or a refused recover changed files")
	}
	dir := t.TempDir()
	must(t, os.Symlink(survivor.Dir, filepath.Join(dir, "data")))
	if _, err := runSection(t, "Look at a stopped node", "", dir, "", api.Client{}); err != nil {
		t.Errorf("hadir inspect: %v", err)
	}
	if _, err := runSection(t, "Recover the last survivor", "hadir", dir, "recover "+survivor.ID+"\n", api.Client{}); err != nil {
		t.Fatalf("hadir recover: %v", err)
	}
	must(t, survivor.Start())
	must(t, c.Ready(within(t, 40*time.Second)))
	alone := map[string]api.Client{survivor.ID: c.At(survivor)}
	v, err := judge.Nodes(within(t, 60*time.Second), alone, ops)
	must(t, err)
	if len(v.Faults) > 0 {
		t.Errorf("faults: %s", v)
	}

	// A node with data from before the recovery is refused.
	must(t, lost[0].Start())
	must(t, api.Await(within(t, 20*time.Second), func() error {
		if !strings.Contains(lost[0].Log(), "left behind by a recovery") {
			return fmt.Errorf("%s does not log that it was left behind", lost[0].ID)
		}
		return nil
	}))
	view, err := c.At(survivor).Cluster(within(t, 10*time.Second))
	if err != nil || len(view.Nodes) != 1 || view.Quorum != 1 {
		t.Errorf("recovered cluster: %+v, %v", view, err)
	}
	lost[0].Kill()

	// With empty disks both nodes join again.
	for _, n := range lost {
		there := t.TempDir()
		must(t, os.Rename(n.Dir, filepath.Join(there, "data")))
		if _, err := runSection(t, "Recover the last survivor", "mv", there, "", api.Client{}); err != nil {
			t.Fatal(err)
		}
		must(t, n.Start())
	}
	must(t, api.Await(within(t, 40*time.Second), func() error {
		view, err := c.At(survivor).Cluster(within(t, 5*time.Second))
		if err == nil && view.Quorum != 2 {
			err = fmt.Errorf("%d nodes, quorum %d", len(view.Nodes), view.Quorum)
		}
		return err
	}))
	check(t, c, ops)
}
