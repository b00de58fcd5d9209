package transport

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

func TestDeadlineAdvancesWithProgress(t *testing.T) {
	const size, perSecond = 4 << 20, 32 << 10
	for name, c := range map[string]struct {
		seconds int // after which the peer stops reading
		took    time.Duration
		err     error
	}{
		"thin link":    {size / perSecond, size / perSecond * time.Second, nil},
		"peer stops":   {60, time.Minute + raftTimeout + maxDrain, os.ErrDeadlineExceeded},
		"peer is gone": {0, raftTimeout, os.ErrDeadlineExceeded},
	} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			go func() {
				for range c.seconds {
					time.Sleep(time.Second) // This sets the link's rate, in virtual time.
					if _, err := io.CopyN(io.Discard, far, perSecond); err != nil {
						t.Error(err)
					}
				}
			}()

			start := time.Now()
			conn := &progressConn{Conn: near, clock: clock.System{}, slack: func() time.Duration { return 0 }}
			if err := conn.SetDeadline(start.Add(raftTimeout)); err != nil {
				t.Fatal(err)
			}
			if _, err := conn.Write(make([]byte, size)); !errors.Is(err, c.err) || time.Since(start) != c.took {
				t.Errorf("%s: %v after %s, want %v after %s", name, err, time.Since(start), c.err, c.took)
			}
		})
	}
}
