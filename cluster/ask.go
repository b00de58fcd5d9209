package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
)

// This file lets other packages add their own RPCs between the members. For example, a package registers a handler with
// Node.Answer on every node, and one node collects all their responses with Gather. A question is the name of such an
// RPC.

// Answerer handles a request that another member sent with [Node.Ask]. question is the request body. ctx is cancelled
// when the sender stops waiting. If the handler returns an error, the sender receives only its text.
type Answerer func(ctx context.Context, question []byte) ([]byte, error)

// answerers maps the name of each RPC to its handler.
type answerers struct {
	mu sync.RWMutex
	by map[string]Answerer
}

// Answer registers f as the handler of the RPC named question. Requests that arrive before the registration fail.
func (n *Node) Answer(question string, f Answerer) {
	n.answerers.mu.Lock()
	defer n.answerers.mu.Unlock()
	if n.answerers.by == nil {
		n.answerers.by = make(map[string]Answerer)
	}
	n.answerers.by[question] = f
}

// Ask calls the RPC named question on another member, and waits for the response until ctx is done. It returns
// [ErrUnknownServer] if no other member has the given name. The request is sent at most once. After a timeout or a
// broken connection, the handler may or may not have run.
func (n *Node) Ask(ctx context.Context, member, question string, body []byte) ([]byte, error) {
	for _, s := range n.servers() {
		if !s.self && s.name() == member {
			return n.askServer(ctx, s, question, body)
		}
	}
	return nil, fmt.Errorf("%w: %s", ErrUnknownServer, member)
}

// EachPeer calls f concurrently with the name of every other member that is reachable, and waits for all calls.
func (s Status) EachPeer(f func(name string)) {
	var wg sync.WaitGroup
	for _, n := range s.Nodes {
		if n.Name != s.Node && n.Reachable {
			wg.Go(func() { f(n.Name) })
		}
	}
	wg.Wait()
}

// Asker is a function with the signature of [Node.Ask].
type Asker func(ctx context.Context, member, question string, body []byte) ([]byte, error)

// Gather calls the RPC named question on all other reachable members, and returns their decoded JSON responses in no
// particular order. If some calls fail, it returns the successful responses and an error that names the failed members.
// Members that s lists as unreachable are skipped without an error.
func Gather[T any](ctx context.Context, s Status, ask Asker, question string, body []byte) (answers []T, failed error) {
	var mu sync.Mutex
	s.EachPeer(func(name string) {
		var answer T
		raw, err := ask(ctx, name, question, body)
		if err == nil {
			err = json.Unmarshal(raw, &answer)
		}
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", name, err))
			return
		}
		answers = append(answers, answer)
	})
	return answers, failed
}

func (n *Node) askServer(ctx context.Context, s server, question string, body []byte) ([]byte, error) {
	return n.call(ctx, s.target, methodAsk+question, body)
}

func (n *Node) serveAsk(ctx context.Context, question string, body []byte) ([]byte, error) {
	n.answerers.mu.RLock()
	f := n.answerers.by[question]
	n.answerers.mu.RUnlock()
	if f == nil {
		return nil, errors.New("unknown question")
	}
	return f(ctx, body)
}
