package export

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// Verify, Retry and Reset open a second handle while the runner's handle is open. If that released the runner's lock,
// another program could take itself for the last user of the file, and delete the write-ahead log.
func TestSecondHandleKeepsSQLiteLock(t *testing.T) {
	d := sqliteDialect{&driverGuard{log: slog.New(slog.DiscardHandler)}}
	target := Target{path: filepath.Join(t.TempDir(), "export.db")}
	first, err := d.open(target, false)
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	if _, err := first.ExecContext(t.Context(), `CREATE TABLE t (id INTEGER)`); err != nil {
		t.Fatal(err)
	}

	file, err := os.Open(target.path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	isLocked := func() bool {
		lock := unix.Flock_t{Type: unix.F_WRLCK} // F_OFD_GETLK also reports the locks of this process.
		if err := unix.FcntlFlock(file.Fd(), unix.F_OFD_GETLK, &lock); err != nil {
			t.Fatal(err)
		}
		return lock.Type != unix.F_UNLCK
	}
	if !isLocked() {
		t.Fatal("the first handle holds no lock")
	}

	second, err := d.open(target, false)
	if err != nil {
		t.Fatal(err)
	}
	if err := second.PingContext(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := second.Close(); err != nil {
		t.Fatal(err)
	}
	if !isLocked() {
		t.Error("the second handle has released the lock of the first")
	}
}
