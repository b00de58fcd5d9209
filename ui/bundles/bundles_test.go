package bundles_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/hadir-school/hadir/ui/bundles"
)

// workingNode replaces Node. Its bundle is the first line of the source. It needs only the shell's own commands.
const workingNode = `[ "$1" = --version ] && echo v26.0.0 && exit
read -r line < src/app.ts; echo "$line" > dist/app.js`

// install leaves only node and npm on the PATH, as shell scripts. A program with an empty script is missing.
func install(t *testing.T, node, npm string) {
	t.Helper()
	dir := t.TempDir()
	for name, script := range map[string]string{"node": node, "npm": npm} {
		if script != "" {
			must(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700))
		}
	}
	t.Setenv("PATH", dir)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func cacheOf(dir, source string) bundles.Cache {
	return bundles.Cache{Dir: dir, Sources: fstest.MapFS{"src/app.ts": {Data: []byte(source + "\n")}}}
}

func wantBundle(t *testing.T, c bundles.Cache, want string) {
	t.Helper()
	files, err := c.Open()
	must(t, err)
	got, err := fs.ReadFile(files, "app.js")
	must(t, err)
	if string(got) != want+"\n" {
		t.Errorf("the bundle is %q, want %q", got, want)
	}
}

// entries returns the paths in the cache's directory, and fails the test unless there are count of them.
func entries(t *testing.T, c bundles.Cache, count int) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(c.Dir, "*"))
	must(t, err)
	if len(paths) != count {
		t.Fatalf("the cache contains %q, want %d entries", paths, count)
	}
	return paths
}

func TestEachVersionOfTheSourcesHasItsOwnPrivateBundles(t *testing.T) {
	install(t, workingNode, "exit 0")
	dir := filepath.Join(t.TempDir(), "Jum'at é", "ui")
	older, newer := cacheOf(dir, "older"), cacheOf(dir, "newer")
	must(t, older.Build(t.Context(), io.Discard))
	if _, err := newer.Open(); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("other sources open with %v", err)
	}
	must(t, newer.Build(t.Context(), io.Discard))

	install(t, "", "") // Opening needs neither program.
	wantBundle(t, older, "older")
	wantBundle(t, newer, "newer")
	for _, path := range append(entries(t, older, 2), dir) {
		info, err := os.Stat(path)
		must(t, err)
		if info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has the mode %s", path, info.Mode())
		}
	}
}

func TestFailedBuildNamesTheRemedyAndKeepsEarlierBundles(t *testing.T) {
	const brokenNode = `[ "$1" = --version ] && echo v28.1.0 && exit; echo half > dist/app.js; echo syntax >&2; exit 1`
	for _, c := range []struct{ name, node, npm, err, output string }{
		{"no Node", "", "exit 0", "node is not on the PATH: install Node 26", ""},
		{"no npm", workingNode, "", "npm is not on the PATH: install Node 26", ""},
		{"old Node", "echo v24.19.0", "exit 0", `"v24.19.0": install Node 26`, ""},
		{"another program", "echo hello", "exit 0", `"hello": install Node 26`, ""},
		{"no network", workingNode, "echo ENOTFOUND >&2; exit 1", "check the network", "ENOTFOUND"},
		{"failing bundler", brokenNode, "exit 0", "node build.mjs: exit status 1", "syntax"},
	} {
		t.Run(c.name, func(t *testing.T) {
			cache := cacheOf(t.TempDir(), "whole")
			install(t, workingNode, "exit 0")
			must(t, cache.Build(t.Context(), io.Discard))

			install(t, c.node, c.npm)
			var out strings.Builder
			err := cache.Build(t.Context(), &out)
			if err == nil || !strings.Contains(err.Error(), c.err) || !strings.Contains(out.String(), c.output) {
				t.Errorf("got %v and the output %q, want %q and %q", err, &out, c.err, c.output)
			}
			wantBundle(t, cache, "whole")
			entries(t, cache, 1)
		})
	}
}

// cancelOn cancels a context when a program writes a word.
type cancelOn struct {
	word   string
	cancel context.CancelFunc
}

func (c cancelOn) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte(c.word)) {
		c.cancel()
	}
	return len(p), nil
}

func TestInterruptedBuildLeavesNothing(t *testing.T) {
	install(t, workingNode, "echo fetching >&2; while :; do :; done")
	cache := cacheOf(t.TempDir(), "source")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	if err := cache.Build(ctx, cancelOn{"fetching", cancel}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the cancellation", err)
	}
	entries(t, cache, 0)
}

func TestBuildRemovesOnlyTheDirectoriesOfKilledBuilds(t *testing.T) {
	install(t, workingNode, "exit 0")
	cache := cacheOf(t.TempDir(), "source")
	info, err := os.Stat(cache.Dir)
	must(t, err)
	now := info.ModTime() // by the clock of the file system
	lastWeek := now.AddDate(0, 0, -7)
	for name, at := range map[string]time.Time{"build-killed": lastWeek, "build-runs": now, "other": lastWeek} {
		must(t, os.MkdirAll(filepath.Join(cache.Dir, name, "node_modules"), 0o700))
		must(t, os.Chtimes(filepath.Join(cache.Dir, name), at, at))
	}

	must(t, cache.Build(t.Context(), io.Discard))
	if left := entries(t, cache, 3); slices.Contains(left, filepath.Join(cache.Dir, "build-killed")) {
		t.Errorf("the cache contains %q", left)
	}
}

func TestConcurrentBuildsAllSucceed(t *testing.T) {
	install(t, workingNode, "exit 0")
	cache := cacheOf(filepath.Join(t.TempDir(), "ui"), "source")
	errs := make([]error, 4)
	var builds sync.WaitGroup
	for i := range errs {
		builds.Go(func() { errs[i] = cache.Build(t.Context(), io.Discard) })
	}
	builds.Wait()

	must(t, errors.Join(errs...))
	wantBundle(t, cache, "source")
	entries(t, cache, 1)
}

func TestDamagedBundlesAreRefusedAndRebuilt(t *testing.T) {
	install(t, workingNode, "exit 0")
	for name, damage := range map[string]func([]byte) []byte{
		"truncated": func(b []byte) []byte { return b[:len(b)/2] },
		"changed": func(b []byte) []byte {
			b[bytes.Index(b, []byte("PK\x07\x08"))+4] ^= 1 // the checksum that follows the file
			return b
		},
	} {
		cache := cacheOf(t.TempDir(), "source")
		must(t, cache.Build(t.Context(), io.Discard))
		path := entries(t, cache, 1)[0]
		content, err := os.ReadFile(path)
		must(t, err)
		must(t, os.WriteFile(path, damage(content), 0o600))

		if _, err := cache.Open(); err == nil || !strings.Contains(err.Error(), path+" is damaged") {
			t.Errorf("%s: got %v", name, err)
		}
		must(t, cache.Build(t.Context(), io.Discard))
		wantBundle(t, cache, "source")
	}
}
