package slow

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/needs"
)

func TestLinkAffectsOnlyItsPortsUntilClosed(t *testing.T) {
	const childVariable = "HADIR_TEST_LINK_CHILD"
	if os.Getenv(childVariable) == "" { // IsolateNetwork restarts the process, so the test needs its own.
		needs.NotShort(t, "tun")
		needs.Check(t, "tun", exec.Command("unshare", "-rn", "ip", "tuntap", "add", "mode", "tun").Run())
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run="+t.Name())
		child.Env = append(os.Environ(), childVariable+"=1")
		if out, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}
	must(t, IsolateNetwork())
	peer, other := listen(t), listen(t)
	const roundTrip = 100 * time.Millisecond

	link, err := NewLink([]string{peer}, roundTrip, 0)
	must(t, err)
	began := time.Now()
	must(t, connect(peer, time.Minute))
	if took := time.Since(began); took < roundTrip {
		t.Errorf("the handshake took %s, want at least %s", took, roundTrip)
	}
	must(t, link.Close())

	link, err = NewLink([]string{peer}, 0, 1)
	must(t, err)
	err = connect(peer, roundTrip)
	if netErr, ok := errors.AsType[net.Error](err); !ok || !netErr.Timeout() {
		t.Errorf("connecting while all packets are lost: got %v, want a timeout", err)
	}
	must(t, connect(other, time.Minute))
	must(t, link.Close())
	must(t, connect(peer, time.Minute))
}

func listen(t *testing.T) (address string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { must(t, l.Close()) })
	return l.Addr().String()
}

func connect(address string, timeout time.Duration) error {
	conn, err := net.DialTimeout("tcp", address, timeout)
	if err != nil {
		return err
	}
	return conn.Close()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
