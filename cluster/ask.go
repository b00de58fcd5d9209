package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
)

// Answerer answers a question of another member. ctx ends when that member gives up. It gets
// the text of the error.
type Answerer func(ctx context.Context, question []byte) ([]byte, error)

// answerers has the answerer of each question.
type answerers struct {
	mu sync.RWMutex
	by map[string]Answerer
}

// Answer makes f answer a question from now on. Before that, the question is refused.
func (n *Node) Answer(question string, f Answerer) {
	n.answerers.mu.Lock()
	defer n.answerers.mu.Unlock()
	if n.answerers.by == nil {
		n.answerers.by = make(map[string]Answerer)
	}
	n.answerers.by[question] = f
}

// Ask sends a question to another member, by its name, and waits for the answer until ctx ends.
// It sends the question at most once.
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

// Asker is the method Ask of a Node.
type Asker func(ctx context.Context, member, question string, body []byte) ([]byte, error)

// Gather sends a question to every other member that is reachable, and returns their JSON answers in any order. The error
// names the members whose answer is missing; the other answers are valid.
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
