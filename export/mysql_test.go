package export

import (
	"errors"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/export/report"
)

// serveGreeting starts a server that sends a greeting to each client and disconnects. It returns the address.
func serveGreeting(t *testing.T, greeting string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	var serving sync.WaitGroup
	t.Cleanup(func() {
		must(t, listener.Close())
		serving.Wait()
	})

	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return // The test has ended.
			}
			_, err = conn.Write([]byte(greeting))
			if err := errors.Join(err, conn.Close()); err != nil {
				t.Error(err)
			}
		}
	})
	return listener.Addr().String()
}

func TestWrongMySQLPortIsUnreachable(t *testing.T) {
	for service, greeting := range map[string]string{
		"X Protocol":         "\x05\x00\x00\x00\x0b\x08\x05\x1a\x00", // MySQL's second port, 33060
		"truncated greeting": "\x07\x00\x00\x00\x0a8.4.0\x00",
		"SSH":                "SSH-2.0-server\r\n",
	} {
		t.Run(service, func(t *testing.T) {
			target, err := ParseTarget("mysql://hadir@"+serveGreeting(t, greeting)+"/hadir", "n1")
			must(t, err)
			cfg := Config{Cluster: newSchool(t, 1), Clock: newClock(), Log: slog.New(slog.DiscardHandler)}

			for isLeader, want := range map[bool]report.State{true: report.Down, false: report.Standby} {
				r := newRunner(cfg, target)
				r.term = func() (uint64, bool) { return 1, isLeader }
				r.step(t.Context())

				s := r.status()
				if s.State != want || s.Connected || s.LastError == nil || s.LastError.Reason != report.Unreachable {
					t.Fatalf("status %+v (%+v), want %s and unreachable", s, s.LastError, want)
				}
				if strings.Contains(s.LastError.Detail, "panic") {
					t.Errorf("the driver does not handle the greeting: %s", s.LastError.Detail)
				}
			}
		})
	}
}
