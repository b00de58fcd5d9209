package transport

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/cluster/rpc"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
)

// serveRPC serves requests until the node is closed.
func serveRPC(n *testNode, handler func(Peer) rpc.Handler) { go n.ServeRPC(handler) }

// whoami responds with the caller's ids.
func whoami(p Peer) rpc.Handler {
	return func(context.Context, string, []byte) ([]byte, error) { return []byte(p.ID + " " + p.ClusterID), nil }
}

func get(n *testNode, target Target) (string, error) {
	b, err := n.Call(context.Background(), target, "who", nil)
	return string(b), err
}

func TestRPCsShareOneConnection(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	server, client := startNode(t, keys, "n2"), startNode(t, keys, "n1")
	serveRPC(server, whoami)
	var wg sync.WaitGroup
	for range 50 {
		wg.Go(func() {
			if got, err := get(client, server.target()); err != nil || got != "n1 c1" {
				t.Errorf("%q %v", got, err)
			}
		})
	}
	wg.Wait()
	for range 10 {
		if _, err := get(client, server.target()); err != nil {
			t.Error(err)
		}
	}
	if got := server.id.count(); got != 1 {
		t.Errorf("%d connections for one target", got)
	}
}

func TestCallsToAnAbsentServerSpareTheOneAtItsAddress(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	server, client := startNode(t, keys, "n2"), startNode(t, keys, "n1")
	serveRPC(server, whoami)
	if _, err := get(client, server.target()); err != nil {
		t.Fatal(err)
	}
	before := client.client(server.target())

	if _, err := get(client, Target{ID: "n3", Addr: server.target().Addr}); !errors.Is(err, ErrWrongServer) {
		t.Fatalf("call to the absent server: %v", err)
	}
	if client.client(server.target()) != before {
		t.Error("the connection to the present server was replaced")
	}
}

// TestRPCSurvivesLostConnections closes the connection repeatedly under load. Requests may fail
// meanwhile, but afterwards at most one more may.
func TestRPCSurvivesLostConnections(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	server, client := startNode(t, keys, "n2"), startNode(t, keys, "n1")
	serveRPC(server, whoami)
	stop := make(chan struct{})
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
					get(client, server.target()) //nolint:errcheck // failures are expected here
				}
			}
		})
	}
	for i := range 30 {
		who := []*testNode{server, client}[i%2]
		eventually(t, "a connection to close", func() bool {
			return who.Drop(func(Peer) bool { return true }) > 0
		})
	}
	close(stop)
	wg.Wait()
	if got, err := get(client, server.target()); err != nil || got != "n1 c1" {
		// The client may not have noticed the end of the last connection.
		if got, err = get(client, server.target()); err != nil || got != "n1 c1" {
			t.Errorf("%q %v", got, err)
		}
	}
}

// TestRPCDialFailureIsShared checks that all requests that wait for a failing dial fail with it,
// instead of dialling one after the other.
func TestRPCDialFailureIsShared(t *testing.T) {
	fake := clocktest.New()
	n := startNode(t, mustKeys(t, testKeys(t, 1)...), "n1", func(c *Config) { c.Clock = fake })
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close() //nolint:errcheck // test
	target := Target{ID: "n2", Addr: silent.Addr().String()}
	const requests = 20
	errs := make(chan error, requests)
	for range requests {
		go func() {
			_, err := get(n, target)
			errs <- err
		}()
	}
	waitTimers(t, fake, 1)
	fake.Advance(rpcDialTimeout) // once: a second dial would never time out
	for range requests {
		if err := <-errs; !errors.Is(err, ErrHandshakeTimeout) || !errors.Is(err, rpc.ErrUnreachable) {
			t.Errorf("%v", err)
		}
	}
}

func TestRPCErrorsKeepTheirSentinel(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	server, client := startNode(t, keys, "n2.new"), startNode(t, keys, "n1")
	serveRPC(server, whoami)
	_, err := get(client, Target{ID: "n2.old", Addr: server.Addr().String()})
	var refused *RefusedError
	if !errors.Is(err, rpc.ErrUnreachable) || !errors.Is(err, ErrWrongServer) || !errors.As(err, &refused) || refused.Peer.ID != "n2.new" {
		t.Errorf("%v", err)
	}
	if got, err := get(client, Target{Addr: server.Addr().String()}); err != nil || got != "n1 c1" {
		t.Errorf("%q %v", got, err)
	}
	if n := len(client.clients); n != 1 {
		t.Errorf("%d connections for one address", n)
	}
}

// TestCloseEndsCalls closes each side while a request is in progress.
func TestCloseEndsCalls(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	for i, name := range []string{"by the server", "by the client"} {
		t.Run(name, func(t *testing.T) {
			server, client := startNode(t, keys, "n2"), startNode(t, keys, "n1")
			entered, left := make(chan struct{}), make(chan struct{})
			serveRPC(server, func(Peer) rpc.Handler {
				return func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
					close(entered)
					<-ctx.Done()
					close(left)
					return nil, ctx.Err()
				}
			})
			failed := make(chan error)
			go func() {
				_, err := get(client, server.target())
				failed <- err
			}()
			<-entered
			if err := []*testNode{server, client}[i].Close(); err != nil {
				t.Error(err)
			}
			if err := <-failed; err == nil || errors.Is(err, rpc.ErrUnreachable) {
				t.Errorf("a request that was sent: %v", err)
			}
			<-left
			if _, err := get(client, server.target()); !errors.Is(err, rpc.ErrUnreachable) {
				t.Errorf("a request after that: %v", err)
			}
		})
	}
}

// TestNodesWithoutACommonProtocolSaySo connects with the protocol of an earlier version.
func TestNodesWithoutACommonProtocolSaySo(t *testing.T) {
	keys := mustKeys(t, testKeys(t, 1)...)
	server, client := startNode(t, keys, "n2"), startNode(t, keys, "n1")
	if _, err := client.dial("hadir-rpc/1", server.target()); !errors.Is(err, ErrVersion) {
		t.Errorf("the older node: %v", err)
	}
	eventually(t, "the newer node logs it", func() bool { return strings.Contains(server.log.String(), ErrVersion.Error()) })
}
