package setup

import (
	"net"
	"testing"
	"time"
)

// An Accept that has begun before Close must not take the browser's next connection from the node.
func TestConnectionAfterCloseWaitsForTheNextServer(t *testing.T) {
	port, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer port.Close()
	l := &keptOpen{Port: port}

	for round := range 300 {
		begun, taken := make(chan struct{}), make(chan bool)
		go func() {
			close(begun)
			conn, err := l.Accept()
			taken <- err == nil && conn.Close() == nil
		}()
		<-begun

		errClose := l.Close()
		client, errDial := net.Dial("tcp", port.Addr().String())
		if wasTaken := <-taken; wasTaken || errClose != nil || errDial != nil {
			t.Fatalf("round %d: taken: %t, errors: %v, %v", round, wasTaken, errClose, errDial)
		}

		errDeadline := port.SetDeadline(time.Time{})
		next, err := port.Accept()
		if err != nil || errDeadline != nil || next.Close() != nil || client.Close() != nil {
			t.Fatalf("round %d: the next server: %v, %v", round, err, errDeadline)
		}
	}
}
