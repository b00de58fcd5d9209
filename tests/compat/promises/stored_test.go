package promises_test

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// stored is what a school has at the end of the story.
type stored struct {
	at       time.Time      // the clock of the site moves on afterwards
	reads    map[string]any // by path
	backedUp map[string]any // the reads at the time of the backup
	events   []any
	settings object
	pages    []page
	outside  object // states by route
	position position
	tables   map[dialect]map[string]table
	queued   []queuedCheckIn
	machine  *machinetest.Machine
	bundles  []any
	messages int    // at the gateway, and already checked
	backup   string // path
	outbox   string // path
}

// store reads everything that must survive an upgrade, and takes a backup.
func (s *school) store() {
	s.stored.at = s.now()
	s.noteEvents()
	s.used["GET /logs"] = true
	for _, record := range list(s.read(nil, "/attendances"), "items") {
		path := fmt.Sprintf("/attendances/%.0f", number(record, "id"))
		s.keep(path, path+"/logs")
	}
	s.stored.position = s.replay()
	if !s.isRelease() {
		return
	}

	s.await("a snapshot", func() error {
		found, err := filepath.Glob(filepath.Join(s.Nodes[0].Dir, "snapshots", "*", "meta.json"))
		if len(found) == 0 {
			return errors.Join(err, errors.New("none"))
		}
		return nil
	})
	s.awaitComplete()
	s.stored.reads = map[string]any{}
	for _, path := range s.reads {
		s.stored.reads[path] = s.read(nil, path)
		if refused := text(s.stored.reads[path], "refused"); refused != "" {
			s.t.Fatalf("the release refuses GET %s: %s", path, refused)
		}
	}
	s.stored.settings = s.settings()
	s.stored.pages = s.crawl()
	if isPrevious(s.release) {
		s.storeOutside()
	} else { // Only the prints remain comparable, because they show stored data.
		s.stored.pages = slices.DeleteFunc(s.stored.pages, func(p page) bool { return len(p.words) == 0 })
	}

	s.stored.events = s.events()
	s.stored.backup = filepath.Join(s.t.TempDir(), "backup")
	_, err := s.command(s.program, "backup", s.stored.backup)
	s.check(err)
	s.stored.backedUp = maps.Clone(s.stored.reads)
	s.confirmAfterBackup()
	s.stored.tables = s.tables()
	s.checkClassroomIsStored()
}

// awaitComplete waits until no node reports that check-ins may be missing, as it does while a queue drains.
func (s *site) awaitComplete() {
	for _, n := range s.Nodes {
		s.await("complete letters at "+n.ID, func() error {
			reasons := list(s.read(n, fmt.Sprint("/days?user_id=", teacher)), "incomplete")
			if len(reasons) > 0 {
				return fmt.Errorf("incomplete: %v", reasons)
			}
			return nil
		})
	}
}

var digits = regexp.MustCompile(`\d+`)

// compareReads compares the data on every node of a site with that of the release.
func (g *guard) compareReads(when string, at *site, reads object) {
	stored := g.school.stored
	at.awaitComplete()
	for _, n := range at.Nodes {
		for path, was := range reads {
			promise := storage
			if slices.Contains(g.school.signed, path) {
				promise = signatures
			}
			where := when + ": GET " + digits.ReplaceAllString(path, "N")
			g.addAll(promise, where, changed(inCurrentNotation(g.t, was), at.read(n, path), "", everything))
		}
	}
	g.addAll(storage, when+": settings", changed(stored.settings, at.settings(), "", everything))

	events := at.events()
	kept := min(len(events), len(stored.events))
	g.addAll(storage, when+": events", changed(stored.events, events[:kept], "", everything))
	for _, e := range events[kept:] {
		if strings.HasPrefix(text(e, "data", "action"), "retention.") {
			g.add(storage, "%s: a deletion is announced: %s", when, text(e, "data", "subject"))
		}
	}
}

// compareQueued checks that each queued check-in becomes one record, with the time at which it was received.
func (g *guard) compareQueued(when string, at *site) {
	for _, q := range g.school.stored.queued {
		var records []any
		at.await("the decision of a queued check-in", func() error {
			records = list(at.read(nil, fmt.Sprint("/attendances?user_id=", q.body["user_id"])), "items")
			if len(records) == 0 {
				return errors.New("no record")
			}
			return nil
		})

		// The age of a check-in passes through several clocks, each of which rounds.
		const slack = time.Second
		received, err := time.Parse(time.RFC3339, text(records[0], "timestamp"))
		must(g.t, err)
		inTime := received.After(q.from.Add(-slack)) && received.Before(q.until.Add(slack))
		if len(records) != 1 || !inTime || number(records[0], "latitude") != q.body["latitude"] {
			g.add(storage, "%s: a check-in that was queued at %s has become %v", when, q.from.UTC(), records)
		}
	}
}

// compareAccess checks that passwords and tokens work as before, and that each key still has its decision.
func (g *guard) compareAccess(when string, at *site, tokens ...string) {
	s := g.school
	for email, secret := range map[string]string{aniEmail: password, harness.StudentEmail(8): password + "-2"} {
		if r := at.call(newRequest("POST /session", object{"email": email, "password": secret}, as(guest))); !r.ok() {
			g.add(storage, "%s: the password of %s is refused: %s", when, email, r)
		}
	}
	revoked := at.call(newRequest("POST /checkins", object{"type": "in", "user_id": pupil(0)}, as(s.revokedDevice)))
	if revoked.status != http.StatusUnauthorized {
		g.add(storage, "%s: a revoked device gets %s", when, revoked)
	}

	for _, sent := range s.checkIns {
		if !slices.Contains(tokens, sent.request.token) {
			continue
		}
		was, is := sent.response, at.call(sent.request)
		if was.status != is.status || field(was.body, "seq") != field(is.body, "seq") {
			g.add(storage, "%s: the key of %q had the status %d, gets %s", when, sent.label, was.status, is)
		}
	}
}

// compareScript checks the status that the API token of the release gets.
func (g *guard) compareScript(when string, at *site, want int) {
	if g.school.script == "" {
		return
	}
	r := at.call(newRequest("GET /users", nil, as(g.school.script)))
	if r.status != want {
		g.add(storage, "%s: an API token gets %s, want %d", when, r, want)
	}
}

// afterRestore returns the reads as a restore must leave them: it revokes the API tokens.
func afterRestore(reads object) object {
	var tokens []any
	for _, token := range list(reads["/tokens"], "items") {
		if text(token, "scope") == "api" {
			revoked := without(fields(token), "updated_at")
			revoked["revoked"] = true
			token = revoked
		}
		tokens = append(tokens, token)
	}

	page := maps.Clone(fields(reads["/tokens"]))
	page["items"] = tokens
	reads = maps.Clone(reads)
	reads["/tokens"] = page
	return reads
}
