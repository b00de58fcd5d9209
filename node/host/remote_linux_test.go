package host

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/needs"
)

// fakeProgram stands for rclone and systemctl, and logs its calls. It fails while the file "down" exists, and the file
// "busy" fails one upload. No school starts, and all uploads fail while the file "full" exists.
const fakeProgram = `#!/bin/sh
cd "${0%/*}"; echo "$*" >>calls
for arg; do case $arg in copies:*) path=${arg#*:} ;; esac; done
[ "$1" != start ] || exit 1
[ -n "$path" ] || exit 0
[ ! -e down ] || exit 1
case $1 in
lsf) [ -e "$path" ] || exit 3; cd "$path"; find . -type f | cut -c3- ;;
cat) [ -e "$path" ] || exit 3; cat "$path" ;;
delete) cd "$path"; for name in $(cat); do rm -f "$name"; done ;;
rcat) [ ! -e full ] || exit 1
	mkdir -p "${path%/*}"; cat >"$path"; [ ! -e busy ] || { rm busy "$path"; exit 1; } ;;
esac
`

var testSettings = Settings{Domain: "absen.example.org", CopyTo: "copies:hadir"}

// provider is a fake remote, with the key of its operator.
type provider struct {
	t        *testing.T
	dir, key string
}

// instantClock skips all pauses.
type instantClock struct{ clock.System }

func (c instantClock) AfterFunc(_ time.Duration, f func()) func() bool {
	return c.System.AfterFunc(0, f)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newProvider(t *testing.T) provider {
	needs.Programs(t, "shell", "sh", "find")
	key, err := transport.GenerateKey(rand.Reader)
	must(t, err)
	p := provider{t: t, dir: t.TempDir(), key: key}
	for _, name := range []string{"rclone", "systemctl"} {
		must(t, os.WriteFile(filepath.Join(p.dir, name), []byte(fakeProgram), 0o700))
	}
	t.Setenv("PATH", p.dir+":"+os.Getenv("PATH"))
	return p
}

// newHost returns a host without a claim, as version 0.5.0 leaves it. Its school smp1 waits for its setup.
func (p provider) newHost() *Host {
	h := &Host{Root: p.t.TempDir(), Clock: instantClock{}, Out: io.Discard, Progress: io.Discard}
	h.Program = filepath.Join(p.dir, "systemctl")
	settings, err := json.Marshal(testSettings)
	must(p.t, err)
	must(p.t, writePublic(h.path(settingsFile), settings))
	must(p.t, writePublic(h.path(keyFile), []byte(p.key)))
	must(p.t, makeDir(h.path("/var/tmp"), 0o700))
	must(p.t, h.link("smp1", "hadir"))
	return h
}

func (p provider) remoteOf(h *Host) *remote {
	r, err := h.remote(testSettings)
	must(p.t, err)
	return r
}

func (p provider) takeOver(h *Host) {
	must(p.t, h.takeOver(p.t.Context(), p.remoteOf(h), testSettings))
}

func (p provider) put(name string) { must(p.t, writePublic(filepath.Join(p.dir, name), []byte("x"))) }

func (p provider) remove(name string) { must(p.t, os.RemoveAll(filepath.Join(p.dir, name))) }

func (p provider) wantCall(text string, want bool) {
	p.t.Helper()
	calls, err := os.ReadFile(filepath.Join(p.dir, "calls"))
	must(p.t, ignoreMissing(err))
	if strings.Contains(string(calls), text) != want {
		p.t.Errorf("want %q among the calls: %v\n%s", text, want, calls)
	}
}

func TestOnlyARestoreStopsTheSchools(t *testing.T) {
	for name, c := range map[string]struct {
		happen func(provider)
		stops  bool
	}{
		"restore":            {func(p provider) { p.takeOver(p.newHost()) }, true},
		"unreachable remote": {func(p provider) { p.put("down") }, false},
		"unreadable claim":   {func(p provider) { p.put("hadir/claims/9-AAAA") }, false},
		"another old host":   {func(p provider) { must(p.t, p.newHost().Copy(p.t.Context())) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProvider(t)
			h := p.newHost()
			c.happen(p)
			p.remove("calls")

			for _, err := range []error{h.Guard(t.Context()), h.Copy(t.Context())} {
				if err == nil || errors.Is(err, errReplaced) != c.stops {
					t.Errorf("error: %v", err)
				}
			}
			p.wantCall("--now hadir@smp1", c.stops)
			p.wantCall("rcat", false)
			if readFailure(h.path(stateDir)) == "" {
				t.Error("the failure is not stored")
			}
		})
	}
}

func TestTakeoverEndsARunningCopyForGood(t *testing.T) {
	p := newProvider(t)
	old, next := p.newHost(), p.newHost()
	err := old.withRemote(t.Context(), func(r *remote, _ map[string][]string) error {
		p.takeOver(next)
		p.remove("calls")
		return errors.Join(r.writeSealed(t.Context(), "a", 1), r.remove(t.Context(), "smp1", []string{"a"}))
	})
	if !errors.Is(err, errReplaced) {
		t.Errorf("during the copy: %v", err)
	}

	p.remove("hadir/claims")
	if err := old.Copy(t.Context()); !errors.Is(err, errReplaced) {
		t.Errorf("after the loss of the claims: %v", err)
	}
	p.wantCall("rcat", false)
	p.wantCall("delete", false)
	must(t, next.Copy(t.Context()))
	p.wantCall("--retries=1 copies:hadir/claims/2-", true)
}

func TestConcurrentRestoresLeaveOneOwner(t *testing.T) {
	p := newProvider(t)
	a, b := p.newHost(), p.newHost()
	claims := filepath.Join(p.dir, "hadir/claims")
	p.takeOver(a)
	must(t, os.Rename(claims, claims+"-unseen"))
	p.takeOver(b)
	must(t, os.CopyFS(claims, os.DirFS(claims+"-unseen")))

	errA, errB := a.Copy(t.Context()), b.Copy(t.Context())
	if (errA == nil) == (errB == nil) || !errors.Is(errors.Join(errA, errB), errReplaced) {
		t.Errorf("the copies end with %v and %v", errA, errB)
	}
}

func TestVersion050ReadsTheSettingsOnlyUntilARestore(t *testing.T) {
	p := newProvider(t)
	h := p.newHost()
	must(t, h.Copy(t.Context()))
	r := p.remoteOf(h)
	must(t, r.readSealed(t.Context(), hostFile, new(Settings)))

	p.takeOver(p.newHost())
	if err := r.readSealed(t.Context(), hostFile, new(Settings)); err == nil || isUnusable(err) {
		t.Errorf("version 0.5.0 would write after the error %v", err)
	}
	if s, err := r.readSettings(t.Context()); err != nil || s != testSettings {
		t.Errorf("settings: %+v, %v", s, err)
	}
}

func TestSchoolWithoutACopyFailsTheCheckAndStopsNoHost(t *testing.T) {
	p := newProvider(t)
	h, other := p.newHost(), p.newHost()
	must(t, writePublic(filepath.Join(h.dataDir("smp1"), "node.db"), nil))
	source := Source{From: testSettings.CopyTo}

	ctx := t.Context()
	for _, err := range []error{h.Copy(ctx), other.Check(ctx, source), other.Restore(ctx, source)} {
		if !strings.Contains(fmt.Sprint(err), "smp1") {
			t.Errorf("the error does not name the school: %v", err)
		}
	}
	must(t, h.Guard(ctx))
}

func TestCopyNamesASchoolThatOnlyTheRemoteHas(t *testing.T) {
	p := newProvider(t)
	h := p.newHost()
	must(t, h.Copy(t.Context()))
	p.put("hadir/schools/smp2/a.backup")
	p.put("hadir/schools/smp2/a.backup.sealed")
	if err := h.Copy(t.Context()); !strings.Contains(fmt.Sprint(err), "smp2 has copies, but is missing") {
		t.Errorf("error: %v", err)
	}
}

func TestUploadIsRepeatedAndDeletionFreesSpace(t *testing.T) {
	p := newProvider(t)
	r := p.remoteOf(p.newHost())
	p.put("busy")
	must(t, r.writeSealed(t.Context(), "a", 1))
	must(t, r.readSealed(t.Context(), "a", new(int)))

	must(t, r.remove(t.Context(), "smp1", []string{"a"}))
	p.wantCall("--drive-use-trash=false --b2-hard-delete", true)
}

func TestRestoreRefusesLiveOrUnknownMembers(t *testing.T) {
	member, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer member.Close()
	const peer = "HADIR_PEER_ADDR=127.0.0.1:7401\n"
	_, port, _ := strings.Cut(member.Addr().String(), ":")
	join := func(third string) string {
		return fmt.Sprintf("%sHADIR_JOIN=\"127.0.0.2:%s, 127.0.0.3:%[2]s,%s\"\n", peer, port, third)
	}

	h := &Host{Root: t.TempDir()}
	for env, want := range map[string]string{
		"# " + peer:               "<nil>",
		peer:                      "list all three",
		join(""):                  "list all three",
		join("third"):             "missing port",
		join("127.0.0.1:" + port): "a member still runs",
		join("127.0.0.4:" + port): "add --members-gone",
	} {
		if got := fmt.Sprint(h.checkNoMembers(t.Context(), Source{School: "smp1"}, env)); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", env, got, want)
		}
		want = strings.Replace(want, "add --members-gone", "<nil>", 1)
		confirmed := Source{School: "smp1", MembersGone: true}
		if got := fmt.Sprint(h.checkNoMembers(t.Context(), confirmed, env)); !strings.Contains(got, want) {
			t.Errorf("%q, confirmed: %s, want %s", env, got, want)
		}
	}
}
