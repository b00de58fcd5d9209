// Package promises_test verifies the two compatibility guarantees:
//
//  1. A client written for the previous release keeps working.
//  2. All data that any release has stored remains readable.
//
// The tests run a scenario, called the story, against a released binary. The current binary then restores the release's
// backup, and starts on the release's data directories. Further tests upgrade a school that was set up in the browser,
// restore it from its nightly backup, upgrade a hosted school that has sent one-time keys to a guardian, and upgrade a
// school after a time correction and after a restore. HADIR_UPGRADE_FROM selects the releases.
//
// For the previous release, the tests also run the story against the current binary, and compare the responses. They
// compare the commands, flags, metrics, pages, stream, webhook headers and SQL columns. Lists of people that the
// release has imported must change nothing when the current binary imports them again.
//
// A guardian's link and a printed card must work after the upgrade and after the restore, and a sent message must not
// be sent again. An API token must work after the upgrade, and is revoked by the restore. The story asserts the results
// that the release must report, so that a comparison cannot pass on empty data. A restore makes the absences of the
// lost session unknown, so open months are compared with the release's own restore.
//
// Any difference fails the test unless it is a listed exception. Closed months allow no exceptions. In an open month,
// attendance codes may differ only between absent (A) and unknown (?). Stored data is compared in the current notation
// for "?"; see unknown_test.go.
//
// The story represents a client written for the releases. It uses no server types, and may only be extended: if a
// request must change, compatibility is broken. The test fails if the story omits a route, event type or fact kind
// that the previous release documents.
package promises_test

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/released"
)

func TestReleasesKeepTheirPromises(t *testing.T) {
	releases := released.Chosen(t)
	services := startServices(t)
	current := released.Current(t)
	for _, r := range releases {
		t.Run(r.Version, func(t *testing.T) {
			g := guard{findings: &findings{}, t: t, release: r, old: released.Program(t, r.Version), current: current}
			defer g.judge(t, r.Version) // also after a step that ends the test
			g.run(services)
		})
	}
}

// guard runs the compatibility tests that compare the current binary with one release.
type guard struct {
	*findings
	t            *testing.T
	release      release.Release
	old, current string  // paths of the binaries
	school       *school // of the release
}

// since reports whether a release is that of a version or a later one.
func since(r release.Release, version string) bool {
	first := slices.IndexFunc(release.Earlier(), func(r release.Release) bool { return r.Version == version })
	return slices.Contains(release.Earlier()[first:], r)
}

// isPrevious reports whether r is the previous release. Only its clients are promised to keep working.
func isPrevious(r release.Release) bool { return r == release.Previous() }

// run runs the independent parts at the same time, because each of them mostly waits. Then it compares the stories.
func (g *guard) run(sv services) {
	var old, again *school // nil unless the story has come to its end
	described := make(chan *document, 1)
	parts := map[string]func(*guard){
		"released": func(g *guard) {
			g.liveWithRelease(sv, described)
			old = g.school
			restored, reference := g.restore(), g.restoreWithRelease()
			g.upgrade() // meanwhile the restored nodes wait for the nodes that have queued check-ins
			if restored != nil {
				g.compareRestored(restored, g.expectedAfterRestore(reference))
			}
		},
	}
	if isPrevious(g.release) {
		parts["commands"] = func(g *guard) { g.compareCommands(commandsOf(g.t, g.old), commandsOf(g.t, g.current)) }
		parts["current"] = func(g *guard) { again = g.liveAgain(sv, described) }
		parts["lists"] = func(g *guard) { g.followLists(sv) }
	}
	if since(g.release, "0.3.0") {
		parts["setup"] = func(g *guard) { g.followSetup(sv.zone) }
	}
	if since(g.release, "0.5.0") {
		parts["hosted"] = func(g *guard) { g.followKeys(sv.zone) }
	}
	if since(g.release, "0.7.0") {
		parts["lost time"] = func(g *guard) { g.followLostTime(sv) }
	}

	var running sync.WaitGroup
	var finished atomic.Int32
	for name, part := range parts {
		running.Go(func() {
			g.t.Run(name, func(t *testing.T) {
				own := *g
				own.t = t
				part(&own)
				finished.Add(1)
			})
			if name == "released" {
				close(described) // the other story must not wait for one that has ended
			}
		})
	}
	running.Wait()
	if old == nil {
		return
	}
	g.t.Logf("compared %d reads, %d events and %d SQL tables",
		len(old.stored.reads), len(old.stored.events), len(old.stored.tables[sqlite]))

	if again != nil {
		g.compareDocuments(old.api, again.own)
		g.compareStories(old, again)
		g.t.Logf("compared %d routes, %d responses, %d pages and %d metrics",
			len(old.api.operations), len(old.responses), len(old.stored.pages), len(old.metrics))
	}
	g.complete = int(finished.Load()) == len(parts)
}

// liveWithRelease plays the story against the released binary. It sends that binary's OpenAPI document as soon as it is
// known.
func (g *guard) liveWithRelease(sv services, described chan<- *document) {
	site := sv.site(g.t, "released_"+digitsOf(g.release), g.old)
	g.school = newSchool(site, g.old, g.release, func(own *document) *document {
		described <- own
		return own
	})
	g.school.live()
	g.checkFormats()
	if isPrevious(g.release) {
		g.school.checkComplete()
	}
}

// liveAgain plays the story against the current binary, with the requests that the release describes.
func (g *guard) liveAgain(sv services, described <-chan *document) *school {
	site := sv.site(g.t, "current_"+digitsOf(g.release), g.current)
	again := newSchool(site, g.current, g.release, func(*document) *document {
		api, ok := <-described
		if !ok {
			g.t.Skip("the story of the release has not begun")
		}
		return api
	})
	again.live()
	return again
}

func digitsOf(r release.Release) string { return strings.ReplaceAll(r.Version, ".", "") }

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

// restore restores the backup of the release into a new node, and returns that; nil if the backup is refused.
func (g *guard) restore() *site {
	s := g.school
	node := s.replacement(g.current)
	node.start(g.current, 0)
	out, err := node.command(g.current, "restore", s.stored.backup)
	if err != nil {
		g.add(storage, "restore: the backup is refused: %v: %s", err, out)
		return nil
	}
	_, err = node.command(g.current, "confirm-restore")
	node.check(err)
	return node
}

// restoreWithRelease lets the release restore its own backup into a new node. It returns nil before 0.7.0, the first
// release whose restore makes an absence in a lost session unknown.
func (g *guard) restoreWithRelease() *site {
	if !since(g.release, "0.7.0") {
		return nil
	}
	node := g.school.replacement(g.old)
	node.start(g.old, 0)
	_, err := node.command(g.old, "restore", g.school.stored.backup)
	node.check(err)
	if since(g.release, "0.9.0") {
		_, err = node.command(g.old, "confirm-restore")
		node.check(err)
	}
	return node
}

// expectedAfterRestore returns the reads that a restore must produce. The days and lessons that include the lost
// session come from reference, the release's own restore, unless that is nil. Closed months never come from there.
func (g *guard) expectedAfterRestore(reference *site) object {
	s := g.school
	reads := afterRestore(s.stored.backedUp)
	if reference == nil {
		return reads
	}

	reference.signIn()
	g.compareQueued("restore by the release", reference)
	reference.awaitComplete()
	for path := range reads {
		hasAbsences := strings.HasPrefix(path, "/days?") || strings.HasPrefix(path, "/lessons?")
		if !hasAbsences || slices.Contains(s.signed, path) {
			continue
		}
		reads[path] = reference.read(nil, path)
		if refused := text(reads[path], "refused"); refused != "" {
			g.t.Fatalf("the release refuses GET %s after its restore: %s", path, refused)
		}
	}
	reference.stop()
	return reads
}

// compareRestored compares a restored node with the expected reads. Only Redis has given it the queued check-ins.
func (g *guard) compareRestored(node *site, reads object) {
	s := g.school
	node.signIn()
	g.compareQueued("restore", node)
	if out, err := node.command(g.current, "outbox", "import", s.stored.outbox); err != nil {
		g.add(storage, "restore: the exported outbox is refused: %v: %s", err, out)
	}
	awaitUpkeep(node)
	g.compareReads("restore", node, reads)
	g.compareOpenMonth("restore", node)
	g.compareFirstCounted("restore", node)
	g.compareAccess("restore", node, s.device)
	g.compareScript("restore", node, http.StatusUnauthorized)
	g.confirmAbsence(node)
	g.compareFamilies("restore", node)
	g.compareOutside("restore", node)
	g.compareStandIn("restore", node, accessOnDuty)
	g.comparePhoto("restore", node)
	g.compareObservations("restore", node)
	g.compareConfirmedEntries("restore", node, codesAfterRestore)
	g.compareQueuedForm("restore", node)
}

// upgrade starts the current binary on the data directories of the release.
func (g *guard) upgrade() {
	s := g.school
	if out, err := s.command(g.current, "inspect", s.Nodes[0].Dir); err != nil {
		g.add(storage, "hadir inspect refuses the data directory: %v: %s", err, out)
	}
	delivered := len(s.hooks.all())
	s.start(g.current, 0)

	g.compareQueued("upgrade", s.site)
	awaitUpkeep(s.site)
	g.compareReads("upgrade", s.site, s.stored.reads)
	g.compareOpenMonth("upgrade", s.site)
	g.compareFirstCounted("upgrade", s.site)
	g.comparePages()
	if isPrevious(g.release) {
		g.compareStream()
	}
	g.compareBrowsers()
	g.compareScreens()
	g.compareMachine()
	g.compareTables("upgrade")
	g.compareDeliveries()
	if isPrevious(g.release) {
		g.compareHookHeaders(delivered)
	}
	g.compareAccess("upgrade", s.site, s.device, s.pupilSignIn, s.teacherSignIn, s.script)
	g.compareScript("upgrade", s.site, http.StatusOK)
	g.compareGuardiansPhone()
	g.compareFamilies("upgrade", s.site)
	g.compareOutside("upgrade", s.site)
	g.compareStandIn("upgrade", s.site, accessOnDuty)
	g.comparePhoto("upgrade", s.site)
	g.compareConfirmedEntries("upgrade", s.site, codesWithKeptEntries)

	// A deletion is announced a week before it begins.
	s.stop()
	s.start(g.current, 8*day)
	awaitUpkeep(s.site)
	g.compareReads("a week later", s.site, timeless(s.stored.reads))
	g.compareTables("a week later")
	g.compareStandIn("a week later", s.site, accessOffDuty)
	g.compareObservations("a week later", s.site)
	g.compareQueuedForm("a week later", s.site)
	g.verifyCopies()
	if isPrevious(g.release) {
		g.runReleasedCommands()
	}
	s.stop()
}

// awaitUpkeep waits until the current binary has raised the command level, and has deleted what it considers due. The
// API does not report the latter, so this looks into a backup.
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

// timeless returns the reads that stay the same as days pass. Attendance codes and open reviews depend on the time.
func timeless(reads object) object {
	reads = maps.Clone(reads)
	maps.DeleteFunc(reads, func(path string, _ any) bool {
		return strings.HasPrefix(path, "/days") || strings.HasPrefix(path, "/reviews")
	})
	return reads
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
