// Package compat_test verifies that old data remains readable. It has golden data for the command level of each
// release, and for the current level: a log, the resulting state.db, and the outcomes. Later versions must produce the
// same bytes from that log.
//
// Released golden data is frozen; see release_test.go. To create the directory for a new level, run:
//
//	go test ./tests/compat -update
//
// state-schema1.db.zst contains the same state as state.db.zst, stored in schema 1.
package compat_test

import (
	"bytes"
	"encoding/hex"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/store"
)

var update = flag.Bool("update", false, "write the golden data of the newest command level, which must not exist")

// Few events are collected in memory, so that the golden state.db has rows in every bucket.
var stateOptions = store.Options{NoSync: true, MmapSize: 1 << 24, Collect: 64}

func levelDir(level uint32) string { return fmt.Sprint("level", level) }

// newMachine returns a state machine with the state at path, and the events that it will publish.
func newMachine(t *testing.T, path string) (*fsm.Machine, *[][]byte) {
	t.Helper()
	state, err := store.OpenState(path, stateOptions)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := state.Close(); err != nil {
			t.Error(err)
		}
	})
	m := fsm.New(state, fsm.Options{Halt: func(err error) { t.Fatalf("halted: %v", err) }})
	events := new([][]byte)
	m.Subscribe(func(c fsm.Commit) { *events = append(*events, c.Events...) })
	return m, events
}

func freshMachine(t *testing.T) (*fsm.Machine, *[][]byte) {
	t.Helper()
	return newMachine(t, filepath.Join(t.TempDir(), "state.db"))
}

// replay applies a log in batches and returns one line for each outcome.
func replay(t *testing.T, m *fsm.Machine, log []fsm.Entry, batch int) (outcomes []string) {
	t.Helper()
	for part := range slices.Chunk(log, batch) {
		out, err := m.Apply(part)
		if err != nil {
			t.Fatal(err)
		}
		for i, e := range part {
			for n, o := range out[i] {
				outcomes = append(outcomes, outcomeLine(e.Index, n, o))
			}
		}
	}
	return outcomes
}

func outcomeLine(index uint64, n int, o attendance.Outcome) string {
	line := fmt.Sprintf("outcome %d.%d %s", index, n, o.Status)
	if o.Reason != attendance.NoReason {
		line += " " + o.Reason.String()
	}
	if o.Status == attendance.SkippedStatus {
		return line
	}
	line += fmt.Sprintf(" seq=%d id=%d decided=%d at=%d delta=%d replayed=%v", o.Seq, o.ID, o.DecidedAt, o.At, o.Delta, o.Replayed)
	if r := o.Record; r != nil {
		line += fmt.Sprintf(" record=%d user=%d %s %d first=%d updated=%d", r.ID, r.UserID, r.Kind, r.At, r.FirstSeenAt, r.UpdatedAt)
	}
	return line
}

// stateLines describes the state: the last event, the hashes, and the applied index.
func stateLines(t *testing.T, m *fsm.Machine) []string {
	t.Helper()
	var lines []string
	err := m.State().View(func(tx *store.ReadTx) error {
		hash, err := tx.StateHash()
		meta := tx.Meta()
		lines = []string{
			fmt.Sprint("seq ", meta.Seq), fmt.Sprint("chain ", meta.Chain), fmt.Sprint("state ", hash),
			fmt.Sprintf("applied %d of term %d", meta.Applied, meta.Term),
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

// expectation returns the content of expect.golden: the state, each event with its bytes, and each
// outcome.
func expectation(t *testing.T, m *fsm.Machine, events [][]byte, outcomes []string) []string {
	t.Helper()
	lines := stateLines(t, m)
	for _, b := range events {
		e, err := attendance.DecodeEvent(b)
		if err != nil {
			t.Fatalf("event %x: %v", b, err)
		}
		lines = append(lines, fmt.Sprintf("event %d %s %x", e.Seq, e.Type, b))
	}
	return append(lines, outcomes...)
}

func equalLines(t *testing.T, got, want []string) {
	t.Helper()
	bad := 0
	for i := range max(len(got), len(want)) {
		g, w := "(nothing)", "(nothing)"
		if i < len(got) {
			g = got[i]
		}
		if i < len(want) {
			w = want[i]
		}
		if g != w {
			t.Errorf("line %d:\n got %s\nwant %s", i+1, g, w)
			if bad++; bad == 5 {
				t.Fatal("stopped after 5 differences")
			}
		}
	}
}

// golden is the data of one level.
type golden struct {
	level  uint32
	log    []fsm.Entry
	expect []string
	states map[string][]byte // the same state, as written with each schema of the file
}

func (g golden) outcomes() []string {
	return slices.DeleteFunc(slices.Clone(g.expect), func(s string) bool { return !strings.HasPrefix(s, "outcome ") })
}

// events returns the stored events.
func (g golden) events(t *testing.T) (events [][]byte) {
	t.Helper()
	for _, line := range g.expect {
		if f := strings.Fields(line); f[0] == "event" {
			b, err := hex.DecodeString(f[3])
			if err != nil {
				t.Fatal(err)
			}
			events = append(events, b)
		}
	}
	return events
}

func readGolden(t *testing.T, level uint32) golden {
	t.Helper()
	g := golden{level: level, states: map[string][]byte{}}
	for name, to := range map[string]func([]byte) error{
		"log.golden": func(b []byte) error {
			for line := range strings.Lines(string(b)) {
				var e fsm.Entry
				if _, err := fmt.Sscanf(line, "%d %d %x\n", &e.Index, &e.Term, &e.Data); err != nil {
					return fmt.Errorf("%q: %w", line, err)
				}
				g.log = append(g.log, e)
			}
			return nil
		},
		"expect.golden": func(b []byte) error {
			g.expect = strings.Split(strings.TrimSuffix(string(b), "\n"), "\n")
			return nil
		},
	} {
		b, err := os.ReadFile(filepath.Join(levelDir(level), name))
		if err == nil {
			err = to(b)
		}
		if err != nil {
			t.Fatalf("golden data of level %d: %v: go test ./tests/compat -update writes it", level, err)
		}
	}
	files, err := filepath.Glob(filepath.Join(levelDir(level), "state*.db.zst"))
	if err != nil || len(files) == 0 {
		t.Fatalf("golden states of level %d: %v, %v", level, files, err)
	}
	for _, name := range files {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		z, err := zstd.NewReader(nil)
		if err != nil {
			t.Fatal(err)
		}
		defer z.Close()
		if g.states[filepath.Base(name)], err = z.DecodeAll(b, nil); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	return g
}

// TestUpdate writes golden data for the flag -update, before the other tests read it.
func TestUpdate(t *testing.T) {
	if !*update {
		return
	}
	if err := writeGolden(t, ".", attendance.Level); err != nil {
		t.Fatal(err)
	}
}

// goldenLevels returns the levels that have golden data: those of the releases, and the current one.
func goldenLevels() (levels []uint32) {
	for _, r := range release.All {
		levels = append(levels, r.Level)
	}
	return slices.Compact(append(levels, attendance.Level))
}

func eachLevel(t *testing.T, f func(*testing.T, golden)) {
	t.Helper()
	for _, level := range goldenLevels() {
		t.Run(levelDir(level), func(t *testing.T) { f(t, readGolden(t, level)) })
	}
}

// TestGoldenLogGivesSameState applies the golden log in batches of different sizes, as raft may.
func TestGoldenLogGivesSameState(t *testing.T) {
	eachLevel(t, func(t *testing.T, g golden) {
		for _, batch := range []int{1, 7, 64, len(g.log)} {
			t.Run(fmt.Sprint("batches of ", batch), func(t *testing.T) {
				m, events := freshMachine(t)
				outcomes := replay(t, m, g.log, batch)
				equalLines(t, expectation(t, m, *events, outcomes), g.expect)

				// A second replay changes nothing.
				before := stateLines(t, m)
				for _, line := range replay(t, m, g.log, batch) {
					if !strings.HasSuffix(line, " "+attendance.SkippedStatus.String()) {
						t.Fatalf("replayed log: %s", line)
					}
				}
				equalLines(t, stateLines(t, m), before)
			})
		}
	})
}

// TestScenarioMatchesGoldenLog checks that the scenario still writes the golden log of the current level, so that its
// comments describe the log correctly.
func TestScenarioMatchesGoldenLog(t *testing.T) {
	g := readGolden(t, attendance.Level)
	m, events := freshMachine(t)
	log := scenario(t, m)
	equalLines(t, expectation(t, m, *events, g.outcomes()), g.expect)
	if len(log) != len(g.log) {
		t.Fatalf("%d entries, golden %d", len(log), len(g.log))
	}
	for i, e := range log {
		// The encoding of protobuf is not stable, so the content is compared.
		got, err := attendance.DecodeEntry(e.Data)
		if err != nil {
			t.Fatal(err)
		}
		want, err := attendance.DecodeEntry(g.log[i].Data)
		if err != nil {
			t.Fatal(err)
		}
		if e.Index != g.log[i].Index || e.Term != g.log[i].Term || !reflect.DeepEqual(got, want) {
			t.Fatalf("entry %d:\n got %+v\nwant %+v", e.Index, got, want)
		}
	}
}

// A log that stays below the level of its directory would guard none of that level's rules.
func TestGoldenLogReachesItsLevel(t *testing.T) {
	eachLevel(t, func(t *testing.T, g golden) {
		last, err := attendance.DecodeEntry(g.log[len(g.log)-1].Data)
		if err != nil {
			t.Fatal(err)
		}
		if last.Level != g.level {
			t.Errorf("the last entry has level %d", last.Level)
		}
	})
}

// TestOldStateAcceptsNewEntries opens each golden state.db, as a node does after an upgrade, and
// applies another entry. The result must match a state that was built from the log.
func TestOldStateAcceptsNewEntries(t *testing.T) {
	eachLevel(t, func(t *testing.T, g golden) {
		for name, state := range g.states {
			t.Run(name, func(t *testing.T) { acceptsNewEntries(t, g, state) })
		}
	})
}

func hasCoordinates(e attendance.Event) bool {
	tap, _ := e.Detail.(attendance.Tap)
	return tap.Location.Known
}

func acceptsNewEntries(t *testing.T, g golden, state []byte) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "state.db")
	if err := os.WriteFile(path, state, 0o600); err != nil {
		t.Fatal(err)
	}
	old, _ := newMachine(t, path)
	if err := old.State().Check(); err != nil {
		t.Error(err)
	}
	equalLines(t, stateLines(t, old), g.expect[:4])
	built, _ := freshMachine(t)
	replay(t, built, g.log, 16)

	var meta store.Meta
	var erased []uint64
	var expired []attendance.EventRange
	kept := map[uint64][]byte{}
	if err := old.State().View(func(tx *store.ReadTx) error {
		meta = tx.Meta()
		tx.Events(0, 1<<20, func(seq uint64, b []byte) bool {
			kept[seq] = bytes.Clone(b)
			if e, _ := attendance.DecodeEvent(b); e.Type == attendance.LocationsErased {
				expired = append(expired, e.Detail.(attendance.EventRange))
			}
			return true
		})
		for id := range meta.NextUser {
			if is, err := tx.IsErased(id); err != nil {
				return err
			} else if is {
				erased = append(erased, id)
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	events := g.events(t)
	for seq := meta.FirstSeq; seq <= meta.Seq; seq++ {
		if slices.ContainsFunc(expired, func(r attendance.EventRange) bool { return r.First <= seq && seq <= r.Last }) {
			if e, _ := attendance.DecodeEvent(events[seq-1]); hasCoordinates(e) {
				events[seq-1] = e.Erased(events[seq-1])
			}
		}
		if without, _ := attendance.EraseUsers(events[seq-1], erased, attendance.Event.DataSubject); without != nil {
			events[seq-1] = without
		}
		if !bytes.Equal(kept[seq], events[seq-1]) {
			t.Errorf("event %d is stored as %x, was published as %x", seq, kept[seq], events[seq-1])
		}
	}

	var commands []attendance.Command
	for _, body := range []attendance.Body{
		attendance.Verify{Seq: meta.Seq, Hash: meta.Chain},
		attendance.Verify{Seq: 1_000, Hash: chainAt(events[:1_000])},
		attendance.CheckIn{UserID: 2, Kind: attendance.In},
		attendance.CheckIn{UserID: 2, Kind: attendance.In},
		attendance.PutUser{Name: "Baru", Email: "baru@sekolah.example", Role: attendance.Student, Active: new(true)},
		attendance.PutUser{Name: "Baru", Email: "WANG@sekolah.example", Role: attendance.Student, Active: new(true)},
		attendance.RotateSecret{Name: "secret.a", Value: make([]byte, 32)},
	} {
		commands = append(commands, attendance.Command{
			Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1", Body: body,
		})
	}
	index := meta.Applied + 1
	entry := fsm.Entry{Index: index, Term: meta.Term + 1, Data: encode(t, g.level, index, meta.Clock+3_600_000, commands)}
	out, err := old.Apply([]fsm.Entry{entry})
	if err != nil {
		t.Fatal(err)
	}
	var got []attendance.Status
	for _, o := range out[0] {
		got = append(got, o.Status)
	}
	if want := []attendance.Status{5, 5, 1, 2, 5, 4, 5}; !slices.Equal(got, want) {
		t.Errorf("statuses %v, want %v", got, want)
	}
	replay(t, built, []fsm.Entry{entry}, 1)
	equalLines(t, stateLines(t, old), stateLines(t, built))
}

func chainAt(events [][]byte) (sum attendance.Hash) {
	for _, b := range events {
		sum = attendance.Chain(sum, b)
	}
	return sum
}

func TestOldEventsStayReadable(t *testing.T) {
	eachLevel(t, func(t *testing.T, g golden) {
		events := g.events(t)
		for i, b := range events {
			e, err := attendance.DecodeEvent(b)
			if err != nil {
				t.Errorf("event %d: %v", i+1, err)
				continue
			}
			if e.Seq != uint64(i+1) {
				t.Errorf("event %d at position %d", e.Seq, i+1)
			}
			if again := e.Encode(); !bytes.Equal(again, b) {
				t.Errorf("event %d is\n%x and encodes as\n%x", e.Seq, b, again)
			}
		}
		if got, want := fmt.Sprint("chain ", chainAt(events)), g.expect[1]; got != want {
			t.Errorf("chain hash of the events: %q, want %q", got, want)
		}
	})
}

// uncovered has the values that no golden log can contain, with the reason.
var uncovered = map[string]string{
	"reason photos_full":     "it needs 7 MB of entries; TestPhotoLimitsOfTheStaffAndTheSchool covers it",
	"reason group_not_empty": "it needs a group of over 200 people; TestGroups in package fsm has one",
}

// TestGoldenLogsCoverAllStoredValues checks that each operation, event type, status, reason and
// location error is in some golden log.
func TestGoldenLogsCoverAllStoredValues(t *testing.T) {
	found := map[string]bool{}
	eachLevel(t, func(t *testing.T, g golden) {
		keyed := 0
		for _, e := range g.log {
			entry, err := attendance.DecodeEntry(e.Data)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range entry.Commands {
				found["operation "+c.Body.Op().String()] = true
			}
		}
		for _, b := range g.events(t) {
			e, err := attendance.DecodeEvent(b)
			if err != nil {
				t.Fatal(err)
			}
			found["event "+e.Type.String()] = true
			if e.Key != "" {
				keyed++
			}
			if checkIn, ok := e.Detail.(attendance.Tap); ok {
				found["location error "+checkIn.Location.Error.String()] = true
				for name, ok := range map[string]bool{
					"location": checkIn.Location.Known, "offline": checkIn.Offline, "trust": checkIn.ClaimTrusted, "recorded": checkIn.Recorded,
					"wall clock": checkIn.WallClock, "client time": checkIn.ClientTime != 0, "winner": checkIn.Winner != 0, "note": checkIn.Note != "",
					"claim after decision": checkIn.Claim > checkIn.At, "earlier than the winner": checkIn.Delta < 0,
				} {
					found["check-in with "+name] = found["check-in with "+name] || ok
				}
			}
		}
		for _, line := range g.outcomes() {
			f := strings.Fields(line)
			found["status "+f[2]] = true
			if len(f) > 3 && !strings.Contains(f[3], "=") {
				found["reason "+f[3]] = true
			}
			if strings.Contains(line, "replayed=true") {
				found["a retry with the same key"] = true
			}
		}
		m, _ := freshMachine(t)
		replay(t, m, g.log, 32)
		if err := m.State().View(func(tx *store.ReadTx) error {
			meta := tx.Meta()
			found["dropped events"] = meta.FirstSeq > 1
			if slices.Equal(tx.Open(0, 1), []uint64{meta.FirstSeq}) {
				found["an open review that keeps events"] = true
			}
			found["a permanent checkpoint"] = meta.Seq >= 1_000
			found["a clock that was set back"] = meta.SetBack > 0
			found["a time zone that changes"] = len(tx.Params().Zone.Changes) > 1
			// Most keys have expired at the end. The refused reuse of a key creates an event but no key.
			found["keys that expired"] = tx.Sizes()["keys"].KeyN < keyed/2
			for name, s := range tx.Sizes() {
				found["rows in bucket "+name] = found["rows in bucket "+name] || s.KeyN > 0
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	})
	if t.Failed() {
		return // unreadable data would be reported as missing
	}
	need := []string{
		"a retry with the same key", "dropped events", "an open review that keeps events", "a permanent checkpoint", "a clock that was set back",
		"a time zone that changes", "keys that expired",
	}
	for kind, values := range storedConstants(t) {
		for _, v := range values {
			var name string
			switch kind {
			case "Op":
				name = "operation " + attendance.Op(v).String()
			case "EventType":
				name = "event " + attendance.EventType(v).String()
			case "Status":
				name = "status " + attendance.Status(v).String()
			case "Reason":
				name = "reason " + attendance.Reason(v).String()
			case "LocationError":
				name = "location error " + attendance.LocationError(v).String()
			}
			if name != "reason " { // NoReason is not stored
				need = append(need, name)
			}
		}
	}
	for what := range found {
		if !slices.Contains(need, what) {
			need = append(need, what) // checked above, and perhaps missing
		}
	}
	slices.Sort(need)
	for _, what := range need {
		switch reason, isUncovered := uncovered[what]; {
		case isUncovered && found[what]:
			t.Errorf("%s is in a golden log, although uncovered excludes it (%s)", what, reason)
		case !isUncovered && !found[what]:
			t.Errorf("%s is in no golden log: add it to the scenario of a new level", what)
		}
	}
}

// storedConstants reads the constants of all stored types from the source, so that constants which
// are not used anywhere are found, too.
func storedConstants(t *testing.T) map[string][]uint8 {
	t.Helper()
	values := map[string][]uint8{"Op": nil, "EventType": nil, "Status": nil, "Reason": nil, "LocationError": nil}
	files, err := filepath.Glob("../../attendance/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			spec, ok := n.(*ast.ValueSpec)
			if !ok || len(spec.Values) != 1 {
				return true
			}
			typ, _ := spec.Type.(*ast.Ident)
			literal, isLiteral := spec.Values[0].(*ast.BasicLit)
			if typ == nil || !isLiteral {
				return true
			}
			if known, ok := values[typ.Name]; ok {
				v, err := strconv.ParseUint(literal.Value, 10, 8)
				if err != nil {
					t.Fatalf("%s %s: %v", typ.Name, spec.Names[0], err)
				}
				values[typ.Name] = append(known, uint8(v))
			}
			return true
		})
	}
	for kind, v := range values {
		if len(v) < 4 {
			t.Fatalf("found only %d constants of type %s: has their declaration changed?", len(v), kind)
		}
	}
	return values
}
