// Package promises_test holds this source to the two promises of a release:
//
//  1. A program that was written against the release keeps working.
//  2. What the release has stored opens whole.
//
// The released program and the current one each live through the same story of a school, and their responses are
// compared. Then the current program restores the backup of the release, and starts on its data directories.
// Differences fail the test unless they are in the list of exceptions. make upgrade-test runs it.
//
// The story is the client that was written against the releases. It uses no type of the server, and it only grows:
// a request that has to change is a broken promise. The test fails if the story lacks a route, a type of event or a
// kind of fact that the newest release describes.
package promises_test

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hadir/attendance"
	"hadir/internal/release"
	"hadir/store"
	"hadir/tests/released"
)

func TestReleasesKeepTheirPromises(t *testing.T) {
	releases := released.Chosen(t)
	current := released.Current(t)
	for _, r := range releases {
		t.Run(r.Version, func(t *testing.T) {
			g := guard{t: t, release: r, old: released.Program(t, r.Version), current: current}
			defer func() { g.judge(t, r.Version) }() // also after a step that ends the test
			g.run()
		})
	}
}

// guard compares the current program with one release.
type guard struct {
	findings
	t            *testing.T
	release      release.Release
	old, current string  // paths of the programs
	school       *school // of the release
}

func (g *guard) run() {
	t, services := g.t, startServices(g.t)
	g.compareCommands(commandsOf(t, g.old), commandsOf(t, g.current))

	g.school = newSchool(services.site(t, "released_school", g.old), g.old, nil)
	g.school.live()
	g.checkFormats()
	if g.release == release.Newest() {
		g.school.checkComplete()
	}

	again := newSchool(services.site(t, "current_school", g.current), g.current, g.school.api)
	again.live()
	g.compareDocuments(g.school.api, again.own)
	g.compareStories(g.school, again)

	g.restore()
	g.upgrade()
	g.complete = true
	t.Logf("compared %d routes, %d responses, %d reads, %d events, %d pages, %d metrics and %d SQL tables",
		len(g.school.api.operations), len(g.school.responses), len(g.school.stored.reads), len(g.school.stored.events),
		len(g.school.stored.pages), len(g.school.metrics), len(g.school.stored.tables[sqlite]))
}

// checkFormats checks the line of the release in the list of releases.
func (g *guard) checkFormats() {
	t, s, r := g.t, g.school, g.release
	backup := readFile(t, s.stored.backup)
	header, err := store.ReadHeader(bytes.NewReader(backup))
	must(t, err)
	_, errLog := os.Stat(filepath.Join(s.Nodes[0].Dir, r.Log))
	var migration int
	must(t, s.exports[sqlite].QueryRow("SELECT MAX(version_id) FROM hadir_schema").Scan(&migration))

	for format, ok := range map[string]bool{
		"schema":    int(header.Schema) == r.Schema,
		"level":     number(s.views["hadir inspect"][0], "level") == float64(r.Level),
		"backup":    bytes.HasPrefix(backup, []byte(r.Backup)),
		"log":       errLog == nil,
		"RPC":       bytes.Contains(readFile(t, g.old), []byte(r.RPC)),
		"migration": migration == r.Migration,
	} {
		if !ok {
			t.Errorf("the list of releases has the wrong %s for %s", format, r.Version)
		}
	}
}

// restore restores the backup of the release into a new node. Only Redis has the queued check-ins then.
func (g *guard) restore() {
	s := g.school
	node := s.replacement(g.current)
	defer node.Close()
	node.start(g.current, 0)
	if out, err := node.command(g.current, "restore", s.stored.backup); err != nil {
		g.add(storage, "restore: the backup is refused: %v: %s", err, out)
		return
	}

	node.signIn()
	g.compareQueued("restore", node)
	if out, err := node.command(g.current, "outbox", "import", s.stored.outbox); err != nil {
		g.add(storage, "restore: the exported outbox is refused: %v: %s", err, out)
	}
	awaitUpkeep(node)
	g.compareReads("restore", node, everything)
	g.compareAccess("restore", node, s.device)
}

// upgrade starts the current program on the data directories of the release.
func (g *guard) upgrade() {
	s := g.school
	if out, err := s.command(g.current, "inspect", s.Nodes[0].Dir); err != nil {
		g.add(storage, "hadir inspect refuses the data directory: %v: %s", err, out)
	}
	delivered := len(s.hooks.all())
	s.start(g.current, 0)

	g.compareQueued("upgrade", s.site)
	awaitUpkeep(s.site)
	g.compareReads("upgrade", s.site, everything)
	g.comparePages()
	g.compareStream()
	g.compareScreens()
	g.compareMachine()
	g.compareTables("upgrade")
	g.compareHooks(delivered)
	g.compareAccess("upgrade", s.site, s.device, s.pupilSession, s.teacherSession)

	// A deletion is announced a week before it begins.
	s.stop()
	s.start(g.current, 8*day)
	awaitUpkeep(s.site)
	g.compareReads("a week later", s.site, timeless)
	g.compareTables("a week later")
	g.runCommands()
	s.stop()
}

// awaitUpkeep waits until the current program has raised the command level, and has deleted what it considers due.
// The API does not report the latter, so this looks into a backup.
func awaitUpkeep(s *site) {
	s.await("the command level and the deletions of the day", func() error {
		backup := s.call(request{method: http.MethodGet, path: "/backup?unencrypted=true"})
		path, _, err := store.Receive(s.t.Context(), bytes.NewReader(backup.raw), s.t.TempDir(), store.Options{})
		must(s.t, err)
		state, err := store.OpenState(path, store.Options{})
		must(s.t, err)
		defer state.Close()

		return state.View(func(tx *store.ReadTx) error {
			due, err := tx.PruneDue(tx.DayAt(attendance.MillisOf(s.now())))
			if level := tx.Meta().Level; due || level < attendance.Level {
				return cmp.Or(err, fmt.Errorf("level %d, deletions due: %v", level, due))
			}
			return err
		})
	})
}

func everything(string) bool { return true }

// timeless reports whether a read stays the same as days pass. Letters and open reviews depend on the time.
func timeless(path string) bool {
	return !strings.HasPrefix(path, "/days") && !strings.HasPrefix(path, "/reviews")
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	must(t, err)
	return b
}

func writeFile(t *testing.T, name, content string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), name)
	must(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}
