package world

import (
	"bytes"
	"fmt"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/httpapi/live"
)

// FakeWatch holds the states that this node and its peers have published. At first every user has one
// connection to n2.
type FakeWatch struct {
	node *FakeNode

	Mu      sync.Mutex
	own     map[string][]byte
	Peers   map[string][]cluster.PeerState
	Err     error
	changed chan struct{}
}

func NewWatch(node *FakeNode) *FakeWatch {
	return &FakeWatch{
		node: node, own: make(map[string][]byte), changed: make(chan struct{}),
		Peers: map[string][]cluster.PeerState{"people": {{Node: "n2", ID: "n2-bb", Body: live.EncodePeople(map[uint64]int{
			AdminID: 1, TeacherID: 1, AniID: 1, BudiID: 1, CitraID: 1,
		})}}},
	}
}

func (w *FakeWatch) Subscribe(f func(fsm.Commit)) { w.node.Machine.Subscribe(f) }

func (*FakeWatch) Watched(bool) {}

func (w *FakeWatch) Publish(topic string, body []byte) error {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	if w.Err != nil {
		return w.Err
	}
	w.own[topic] = bytes.Clone(body)
	return nil
}

func (w *FakeWatch) PeerStates(topic string) []cluster.PeerState {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	return slices.Clone(w.Peers[topic])
}

func (w *FakeWatch) Changed() <-chan struct{} {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	return w.changed
}

// PublishAs publishes a state of another node.
func (w *FakeWatch) PublishAs(topic, node string, body []byte) {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	w.Peers[topic] = slices.DeleteFunc(slices.Clone(w.Peers[topic]), func(n cluster.PeerState) bool { return n.Node == node })
	w.Peers[topic] = append(w.Peers[topic], cluster.PeerState{Node: node, ID: node + "-xx", Body: body})
	close(w.changed)
	w.changed = make(chan struct{})
}

// Signal signals a change.
func (w *FakeWatch) Signal() {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	close(w.changed)
	w.changed = make(chan struct{})
}

// Published returns a state that this node has published.
func (w *FakeWatch) Published(topic string) []byte {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	return w.own[topic]
}

// PublishedPeople returns the published connections by user.
func (w *FakeWatch) PublishedPeople() string {
	people, err := live.DecodePeople(w.Published("people"))
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(people)
}
