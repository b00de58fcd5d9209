package system_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// wineScript creates a Windows whose browser only notes its address. Go needs ProcessPrng, which Wine 8 lacks:
// it gets a library that forwards to the function's predecessor.
const wineScript = `
wine wineboot --init
library=$WINEPREFIX/drive_c/windows/system32/bcryptprimitives.dll
if [ ! -e "$library" ]; then
	printf 'EXPORTS\nProcessPrng = advapi32.SystemFunction036\n' > prng.def
	as -o prng.o /dev/null
	objcopy -O pe-x86-64 prng.o
	ld -m i386pep --shared -e 0 -o "$library" prng.def prng.o
fi
printf '#!/bin/sh\necho "$1" >> %s/browsed\n' "$PWD" > xdg-open
chmod +x xdg-open
touch browsed`

// wineShutdown ends the programs of the Wine in WINEPREFIX.
const wineShutdown = "wineserver --kill; wineserver --wait"

// windows is a Wine with hadir.exe in the current directory, which is C:\school.
type windows struct {
	t *testing.T
}

// bootWindows returns a new Windows, or false outside of isolate.
func bootWindows(t *testing.T) (windows, bool) {
	t.Helper()
	longtest.Only(t)
	needs.Programs(t, "wine", "wine")
	program := isolateWithDist(t, "windows/amd64", "hadir_*_windows_amd64.exe")
	if program == "" {
		return windows{}, false
	}

	prefix := t.TempDir()
	dir := filepath.Join(prefix, "drive_c/school")
	must(t, os.MkdirAll(dir, 0o700))
	must(t, os.WriteFile(filepath.Join(dir, "hadir.exe"), adaptToWine(t, program), 0o700))
	t.Chdir(dir)
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	t.Setenv("WINEPREFIX", prefix)
	t.Setenv("WINEDEBUG", "-all")
	t.Setenv("WINEDLLOVERRIDES", "mscoree,mshtml=") // no offer to download them
	t.Cleanup(func() { must(t, call("sh", "-c", wineShutdown)) })

	w := windows{t}
	w.restart()
	w.wait(w.start("sh", "-euc", wineScript), 0)
	return w, true
}

// adaptToWine returns a binary in which two bytes of Go's standard library differ. Each replaces a request that Wine 8
// lacks by an older one.
func adaptToWine(t *testing.T, path string) []byte {
	t.Helper()
	program, err := os.ReadFile(path)
	must(t, err)
	for _, change := range []struct{ name, from, to string }{
		// MOVL $code, BX. Each UDP socket gets SIO_UDP_CONNRESET twice.
		{"SIO_UDP_NETRESET", "\xbb\x0f\x00\x00\x98", "\xbb\x0c\x00\x00\x98"},
		// MOVL $4, DI; MOVL $class, SI. os.RemoveAll uses FileDispositionInformation, as it does on FAT.
		{"FileDispositionInformationEx",
			"\xbf\x04\x00\x00\x00\xbe\x40\x00\x00\x00\xe8", "\xbf\x04\x00\x00\x00\xbe\x0d\x00\x00\x00\xe8"},
	} {
		if n := bytes.Count(program, []byte(change.from)); n != 1 {
			t.Fatalf("the instructions for %s occur %d times, want once", change.name, n)
		}
		program = bytes.Replace(program, []byte(change.from), []byte(change.to), 1)
	}
	return program
}

// restart ends all programs, as a restart of the PC does.
func (w windows) restart() {
	w.t.Helper()
	must(w.t, exec.Command("sh", "-c", wineShutdown+"; wineserver --persistent").Run())
}

func (w windows) start(program string, args ...string) *harness.Proc {
	w.t.Helper()
	p, err := harness.Start(program, program, args, nil)
	must(w.t, err)
	w.t.Cleanup(func() {
		p.Kill()
		if w.t.Failed() {
			w.t.Logf("%q:\n%s%s", args, p.Stdout, p.Stderr)
		}
	})
	return p
}

// hadir starts hadir.exe with arguments that are separated by spaces.
func (w windows) hadir(args string) *harness.Proc {
	w.t.Helper()
	return w.start("wine", append([]string{"hadir.exe"}, strings.Fields(args)...)...)
}

// wait returns the output of a process, which must end with a code.
func (w windows) wait(p *harness.Proc, want int) string {
	w.t.Helper()
	if code, err := p.Wait(within(w.t, 10*time.Minute)); err != nil || code != want {
		w.t.Fatalf("exit code %d, want %d: %v\n%s%s", code, want, err, p.Stdout, p.Stderr)
	}
	return p.Stdout.String() + p.Stderr.String()
}

// await repeats a script of the host until it succeeds.
func (w windows) await(script string) {
	w.t.Helper()
	must(w.t, api.Await(within(w.t, 3*time.Minute), func() error { return call("sh", "-euc", script) }))
}

// signIn waits for the node on port 8080, and returns a client of its administrator.
func (w windows) signIn() api.Client { return awaitAdmin(w.t, "127.0.0.1:8080") }

// checkInNew adds pupils and checks each in. Like any client, it retries under the same key.
func checkInNew(t *testing.T, admin api.Client, from, to int) {
	t.Helper()
	ctx := within(t, 5*time.Minute)
	for i := from; i < to; i++ {
		pupil := api.NewUser{Name: fmt.Sprint("Siswa ", i), Email: fmt.Sprint(i, "@sma.example"), Role: "student"}
		userKey, checkInKey := api.NewKey(), api.NewKey()
		must(t, api.Await(ctx, func() error {
			user, err := admin.AddUser(ctx, userKey, pupil)
			if err != nil {
				return err
			}
			body := api.CheckIn{Type: "in", UserID: user.ID}
			return admin.Call(ctx, http.MethodPost, "/api/v1/checkins", checkInKey, body, new(api.Decision))
		}))
	}
}

func awaitRecords(t *testing.T, admin api.Client, want int) {
	t.Helper()
	ctx := within(t, time.Minute)
	must(t, api.Await(ctx, func() error {
		records, err := admin.List(ctx, "/api/v1/attendances", map[string][]string{"consistency": {"strong"}})
		if err == nil && len(records) != want {
			err = fmt.Errorf("%d records, want %d", len(records), want)
		}
		return err
	}))
}

func TestWindowsKeepsCheckInsThroughKillsAndARestore(t *testing.T) {
	w, ok := bootWindows(t)
	if !ok {
		return
	}
	const (
		access = " --email " + firstAdmin + " --password-file password"
		serve  = "serve --node-id pc --bootstrap-expect 1 --cluster-key-file cluster.key --time-zone Asia/Jayapura " +
			"--admin-email " + firstAdmin + " --admin-password-file password --snapshot-kib 4 --trailing-logs 8 " +
			"--peer-addr 127.0.0.1:7400 --gossip-addr 127.0.0.1:7946 --raft-multiplier 5 --data-dir "
		export = " --export-url sqlite:///C:/school/export.db"
	)
	must(t, os.WriteFile("password", []byte(firstPassword+"\r\n"), 0o600))
	w.wait(w.hadir("keygen cluster.key"), 0)
	wantText(t, w.wait(w.hadir("demo"), 1), "does not run on Windows")

	node := w.hadir(serve + "first" + export)
	checkInNew(t, w.signIn(), 0, 30)
	w.await("ls first/snapshots/*[0-9]/state.bin")
	wantText(t, w.wait(w.hadir(serve+"unused"), 1), "stop the program that uses this address")
	wantText(t, w.wait(w.hadir(serve+"first --http-addr :8081"), 1), "stop the other hadir")
	checkInNew(t, w.signIn(), 30, 35)
	node.Kill()
	if log := node.Stderr.String(); strings.Contains(log, "cannot take a snapshot") {
		t.Error(log)
	}
	w.await(`test ! -e first/raft.wal; test "$(stat -c %s first/state.db)" -le 268435456`)

	node = w.hadir(serve + "first" + export)
	awaitRecords(t, w.signIn(), 35)
	w.await("test -s export.db")
	w.wait(w.hadir("backup monday.backup"+access), 0)
	node.Kill()
	w.wait(w.hadir("inspect first"), 0)

	// A restore replaces the state while it is open and mapped.
	node = w.hadir(serve + "second")
	awaitRecords(t, w.signIn(), 0)
	w.wait(w.hadir("restore monday.backup"+access), 0)
	awaitRecords(t, w.signIn(), 35)
	wantText(t, w.wait(w.hadir("confirm-restore"+access), 0), "this is the real school")
	checkInNew(t, w.signIn(), 35, 40)
	w.await(`test "$(ls second/state*)" = second/state.db`)
	node.Kill()
	w.wait(w.start("wine", "hadir.exe", "recover", "second", "--yes-i-understand", "recover pc"), 0)

	// Without state.db, the node must have everything in its snapshot and its log.
	must(t, os.Remove("second/state.db"))
	w.hadir(serve + "second")
	awaitRecords(t, w.signIn(), 40)
}

func TestWindowsOpensTheSetupAndContinuesAsAService(t *testing.T) {
	w, ok := bootWindows(t)
	if !ok {
		return
	}
	// The command script gives the binary its own console, as a double click does.
	doubleClick := func(env string) *harness.Proc {
		return w.start("sh", "-c", "sleep infinity | "+env+" script -qefc 'wine hadir.exe' window")
	}
	browsed := func(line int) string {
		w.await(fmt.Sprintf(`test "$(wc -l < browsed)" = %d`, line))
		text, err := os.ReadFile("browsed")
		must(t, err)
		return strings.Fields(string(text))[line-1]
	}

	window := doubleClick("HADIR_LOG_LEVEL=loud")
	w.await("grep -q log-level window; grep -q 'close' window")
	if window.Ended() {
		t.Error("the window has closed with its error")
	}
	window.Kill()

	doubleClick("")
	link := browsed(1)
	wantText(t, w.wait(w.hadir("setup-link"), 0), link, "/setup?key=")
	foundSchool(t, link)
	w.signIn()
	w.wait(w.hadir("open"), 0)
	wantText(t, browsed(2)+"\n", schoolAddress+":8080/\n")
	wantText(t, w.wait(w.hadir("service install"), 1), "already runs in another window")
	w.restart()

	wantText(t, w.wait(w.hadir("service install -- --log-format yaml"), 2), "--log-format")
	wantText(t, w.wait(w.hadir("service install -- --log-format json"), 0), `C:\ProgramData\hadir`, ":8080/")
	w.signIn()
	w.wait(w.hadir("service install"), 0) // an upgrade
	w.signIn()
	wantText(t, w.wait(w.hadir("service uninstall"), 0), `stays in C:\ProgramData\hadir`)
	log := w.wait(w.hadir("service log"), 0)
	if strings.Count(log, `"msg":"node is up"`) != 2 || strings.Count(log, `"msg":"stopped"`) != 2 {
		t.Errorf("the service did not start and stop twice, with its flags:\n%s", log)
	}
	w.await(`test -s ../ProgramData/hadir/state.db; test -z "$(ss -Hlt)"`)
}
