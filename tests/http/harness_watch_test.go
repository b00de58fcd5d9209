package http_test

import (
	"bytes"
	"fmt"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/httpapi/live"
)

// fakeWatch holds the states that this node and its peers have published. At first every user has one
// connection to n2.
type fakeWatch struct {
	node *fakeNode

	mu      sync.Mutex
	own     map[string][]byte
	peers   map[string][]cluster.PeerState
	err     error
	changed chan struct{}
}

var _ live.Watcher = (*cluster.Node)(nil)

func newWatch(node *fakeNode) *fakeWatch {
	return &fakeWatch{
		node: node, own: make(map[string][]byte), changed: make(chan struct{}),
		peers: map[string][]cluster.PeerState{"people": {{Node: "n2", ID: "n2-bb", Body: live.EncodePeople(map[uint64]int{
			adminID: 1, teacherID: 1, aniID: 1, budiID: 1, citraID: 1,
		})}}},
	}
}

func (w *fakeWatch) Subscribe(f func(fsm.Commit)) { w.node.machine.Subscribe(f) }

func (*fakeWatch) Watched(bool) {}

func (w *fakeWatch) Publish(topic string, body []byte) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err != nil {
		return w.err
	}
	w.own[topic] = bytes.Clone(body)
	return nil
}

func (w *fakeWatch) PeerStates(topic string) []cluster.PeerState {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.peers[topic])
}

func (w *fakeWatch) Changed() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.changed
}

// publishAs publishes a state of another node.
func (w *fakeWatch) publishAs(topic, node string, body []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.peers[topic] = slices.DeleteFunc(slices.Clone(w.peers[topic]), func(n cluster.PeerState) bool { return n.Node == node })
	w.peers[topic] = append(w.peers[topic], cluster.PeerState{Node: node, ID: node + "-xx", Body: body})
	close(w.changed)
	w.changed = make(chan struct{})
}

// signal signals a change.
func (w *fakeWatch) signal() {
	w.mu.Lock()
	defer w.mu.Unlock()
	close(w.changed)
	w.changed = make(chan struct{})
}

// published returns a state that this node has published.
func (w *fakeWatch) published(topic string) []byte {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.own[topic]
}

// publishedPeople returns the published connections by user.
func (w *fakeWatch) publishedPeople() string {
	people, err := live.DecodePeople(w.published("people"))
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(people)
}
