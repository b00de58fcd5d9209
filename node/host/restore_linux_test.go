package host

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/store"
)

var namedRemote = Source{From: testSettings.CopyTo}

// backUp creates a backup of the school smp1, dated the given day of January 2020, and returns its path. It also
// starts a fake node that responds to backup requests with that path.
func (p provider) backUp(h *Host, day int) string {
	t, dir := p.t, h.dataDir("smp1")
	state, err := store.OpenState(filepath.Join(t.TempDir(), "state.db"), store.Options{})
	must(t, err)
	defer state.Close()
	must(t, state.Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Epoch, m.Clock = uint64(day), attendance.Millis(day) })
		return nil
	}))
	snapshot, err := state.Snapshot()
	must(t, err)
	defer snapshot.Release()
	keys, err := transport.ParseKeys(p.key)
	must(t, err)
	backupKeys, err := keys.BackupKeys()
	must(t, err)
	var content bytes.Buffer
	must(t, snapshot.WriteEncrypted(t.Context(), &content, backupKeys[0]))

	path := backupIn(dir, fmt.Sprintf("hadir-2020-01-%02d-010101-server-aaaaaaaa.backup", day))
	must(t, writePublic(path, content.Bytes()))
	p.serveNode(h, func(w http.ResponseWriter, _ *http.Request) {
		if err := json.NewEncoder(w).Encode(local.Backup{Path: path}); err != nil {
			t.Error(err)
		}
	})
	must(t, writePublic(filepath.Join(dir, "node.db"), nil))
	must(t, choices.SaveKey(dir, p.key))
	return path
}

// serveNode starts a fake node for the school smp1.
func (p provider) serveNode(h *Host, handler http.HandlerFunc) {
	node := httptest.NewServer(handler)
	p.t.Cleanup(node.Close)
	token := filepath.Join(h.dataDir("smp1"), "local.token")
	must(p.t, os.WriteFile(token, []byte(node.Listener.Addr().String()+" token"), 0o600))
}

// newCopiedHost returns a host whose school has a copy of day 1, and the path of that backup.
func (p provider) newCopiedHost() (h *Host, path string) {
	h = p.newHost()
	path = p.backUp(h, 1)
	must(p.t, h.Copy(p.t.Context()))
	return h, path
}

func TestUnconfirmedRestoreLeavesTheCopiesAlone(t *testing.T) {
	p := newProvider(t)
	h, first := p.newCopiedHost()
	state := local.Backup{Path: p.backUp(h, 2), IsCopy: true}
	var mu sync.Mutex
	p.serveNode(h, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		state.IsCopy = state.IsCopy && !strings.HasSuffix(r.URL.Path, "/confirm-restore")
		if err := json.NewEncoder(w).Encode(state); err != nil {
			t.Error(err)
		}
	})
	wantCopies := func(want ...string) {
		t.Helper()
		if got, err := filepath.Glob(p.copyOf("*.backup")); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("copies = %q, %v, want %q", got, err, want)
		}
	}

	wantError(t, h.Copy(t.Context()), "cannot copy smp1")
	wantCopies(p.copyOf(first))

	must(t, h.ConfirmRestore(t.Context(), nil))
	must(t, h.Copy(t.Context()))
	wantCopies(p.copyOf(first), p.copyOf(state.Path))
}

func TestConfirmRestoreOfASchoolWithAnOlderBinary(t *testing.T) {
	p := newProvider(t)
	h := p.newHost()
	p.backUp(h, 1)
	var out strings.Builder
	h.Out = &out
	confirm := func(backup string) error {
		out.Reset()
		p.serveNode(h, func(w http.ResponseWriter, r *http.Request) {
			if backup == "" || !strings.HasSuffix(r.URL.Path, "/backup") {
				http.Error(w, "this version does not know the request", http.StatusConflict)
				return
			}
			fmt.Fprint(w, backup)
		})
		return h.ConfirmRestore(t.Context(), nil)
	}

	must(t, confirm(`{"is_copy": false}`))
	wantError(t, confirm(""), "failed for smp1")
	wantError(t, confirm(`{"is_copy": true}`), "failed for smp1")
	if page := testSettings.url("smp1") + "/admin/restored"; !strings.Contains(out.String(), page) {
		t.Errorf("the output %q lacks %s", out.String(), page)
	}
}

func (p provider) copyOf(path string) string {
	return filepath.Join(p.dir, "hadir/schools/smp1", filepath.Base(path))
}

// restore runs a restore up to the start of the school, which the fake systemctl refuses.
func (p provider) restore(h *Host, source Source) {
	p.t.Helper()
	p.remove("calls")
	wantError(p.t, h.Restore(p.t.Context(), source), "smp1")
	p.wantCall("start hadir@smp1", true)
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Fatalf("error: %v, want %q", err, text)
	}
}

// wantDay checks the backup that a data directory would restore.
func wantDay(t *testing.T, dir string, day attendance.Millis) {
	t.Helper()
	header, err := readHeader(choices.BackupPath(dir))
	if err != nil || header.Clock != day {
		t.Errorf("restored day %d, want %d: %v", header.Clock, day, err)
	}
}

func flipLastByte(t *testing.T, path string) {
	content, err := os.ReadFile(path)
	must(t, err)
	content[len(content)-1] ^= 1
	must(t, os.WriteFile(path, content, 0o600))
}

// silentMembers returns the NAME.env of a school whose members refuse connections.
func silentMembers(t *testing.T) []byte {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { must(t, l.Close()) })
	_, port, _ := strings.Cut(l.Addr().String(), ":")
	return fmt.Appendf(nil, "HADIR_PEER_ADDR=x\nHADIR_JOIN=127.0.0.2:%s,127.0.0.3:%[1]s,127.0.0.4:%[1]s\n", port)
}

func TestRestoreOnACloneTakesOver(t *testing.T) {
	for _, isStale := range []bool{false, true} {
		p := newProvider(t)
		h, _ := p.newCopiedHost()
		must(t, h.setCopied("smp1", h.Clock.Now().Add(-time.Hour)))
		clone := p.newHost()
		clone.Root = t.TempDir()
		must(t, os.CopyFS(clone.Root, os.DirFS(h.Root)))
		if isStale {
			p.backUp(h, 2)
			must(t, h.Copy(t.Context()))
		}

		p.restore(clone, Source{})
		must(t, h.Guard(t.Context()))
		p.restore(clone, namedRemote)
		if err := h.Copy(t.Context()); !errors.Is(err, errReplaced) {
			t.Errorf("copy of the original: %v", err)
		}
		if p.remoteOf(h).claim.id == p.remoteOf(clone).claim.id {
			t.Error("the machines share an id")
		}
		if isStale {
			wantDay(t, clone.dataDir("smp1"), 2)
		} else if len(clone.formerDirs("smp1")) > 0 {
			t.Error("current data is set aside")
		}
	}
}

func TestUnconfirmedRestoreOfAClusterStopsNoHost(t *testing.T) {
	p := newProvider(t)
	old, _ := p.newCopiedHost()
	must(t, writePublic(old.envPath("smp1"), []byte("STALE=1")))
	live := p.newHost()
	p.takeOver(live)
	p.backUp(live, 2)
	must(t, writePublic(live.envPath("smp1"), silentMembers(t)))
	must(t, live.Copy(t.Context()))

	wantError(t, old.Restore(t.Context(), namedRemote), "add --members-gone")
	wantError(t, live.Restore(t.Context(), Source{School: "smp1"}), "add --members-gone")
	must(t, live.Guard(t.Context()))
	p.restore(old, Source{From: testSettings.CopyTo, MembersGone: true})
	wantDay(t, old.dataDir("smp1"), 2)
}

func TestReclaimTakesSchoolsAndSettingsFromTheRemote(t *testing.T) {
	const dropIns = "/etc/systemd/system/hadir@smp1.service.d/"
	p := newProvider(t)
	old, _ := p.newCopiedHost()
	stale := profile{Env: "A=1", DropIns: map[string]string{dropIns + "a.conf": "1", dropIns + "b.conf": "1"}}
	must(t, old.applyProfile("smp1", stale))
	must(t, old.link("smp2", "hadir"))
	must(t, writePublic(filepath.Join(old.dataDir("smp2"), "node.db"), nil))
	next := p.newHost()
	p.takeOver(next)
	p.backUp(next, 2)
	want := profile{IsFounded: true, Env: "A=2", DropIns: map[string]string{dropIns + "a.conf": "2"}}
	must(t, next.applyProfile("smp1", want))
	must(t, next.Copy(t.Context()))

	p.restore(old, namedRemote)
	if got, err := old.inventory(); err != nil || !reflect.DeepEqual(got, inventory{"smp1": want}) {
		t.Errorf("inventory: %+v, %v", got, err)
	}
	if program, err := old.linked("smp1"); err != nil || !old.isKept(program) {
		t.Errorf("program: %s, %v", program, err)
	}
	if len(old.formerDirs("smp2")) != 1 {
		t.Error("the removed school's data is not set aside")
	}
	p.backUp(old, 3)
	must(t, old.Copy(t.Context()))
}

func TestRestoreTakesTheNewestGoodBackupUnlessOneIsNamed(t *testing.T) {
	p := newProvider(t)
	h, first := p.newCopiedHost()
	p.backUp(h, 2)
	p.backUp(h, 3)
	flipLastByte(t, p.backUp(h, 4))
	for name, day := range map[string]attendance.Millis{"": 3, filepath.Base(first): 1} {
		dir := t.TempDir()
		_, err := h.fetchForSchool(t.Context(), Source{School: "smp1", Backup: name}, dir)
		must(t, err)
		wantDay(t, dir, day)
	}
	if compareBackups(store.Header{Seq: 2, Clock: 1}, store.Header{Seq: 1, Clock: 2}) <= 0 {
		t.Error("a wrong clock decides the order within one history")
	}
}

func TestRepeatedRestoreFindsTheFileThatItSetAside(t *testing.T) {
	for _, parent := range []string{dataParent, dataLinks} {
		p := newProvider(t)
		h := p.newHost()
		name := filepath.Base(p.backUp(h, 2))
		_, err := h.setAside("smp1")
		must(t, err)
		p.put("down")

		p.restore(h, Source{School: "smp1", Backup: backupIn(h.path(parent, "smp1"), name)})
		wantDay(t, h.dataDir("smp1"), 2)
	}
}

func TestCopyRepairsAFlippedBitOnlyFromAGoodFile(t *testing.T) {
	p := newProvider(t)
	h, path := p.newCopiedHost()
	flipLastByte(t, p.copyOf(path))
	must(t, h.Copy(t.Context()))
	must(t, h.Check(t.Context(), Source{}))

	flipLastByte(t, path)
	wantError(t, h.Copy(t.Context()), "cannot copy smp1")
	must(t, h.Check(t.Context(), Source{}))
}

func TestLostSchoolStaysLostWithAnotherRemote(t *testing.T) {
	p := newProvider(t)
	h, _ := p.newCopiedHost()
	must(t, os.RemoveAll(h.dataDir("smp1")))
	must(t, h.install(t.Context(), Settings{CopyTo: "copies:other"}, p.key))

	wantError(t, h.Copy(t.Context()), "cannot copy smp1")
	wantError(t, h.Check(t.Context(), Source{}), "failed for smp1")
	if r := h.readRow(t.Context(), "smp1"); !r.copied.IsZero() || !strings.Contains(fmt.Sprint(r.findings), "is gone") {
		t.Errorf("row: %+v", r)
	}
}

func TestFullRemoteLosesItsIncompleteFilesAndNoData(t *testing.T) {
	p := newProvider(t)
	h, first := p.newCopiedHost()
	part := p.copyOf(p.backUp(h, 2))
	must(t, writePublic(part, nil))
	p.backUp(h, 3)
	p.put("full")
	wantError(t, h.Copy(t.Context()), "cannot copy smp1")
	if isFile(part) || !isFile(p.copyOf(first)) {
		t.Error("want only the incomplete file deleted")
	}

	other := p.newHost()
	own := p.backUp(other, 1)
	wantError(t, other.Restore(t.Context(), namedRemote), "full or read-only")
	if !isFile(own) {
		t.Error("the failed restore has set data aside")
	}
}
