package live

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// This file tracks which users have a WebSocket connection open, on any node. It does not concern attendance at school.
// Each node shares its own list with the other nodes, and a subscriber sees only the people whom it has permission to
// see.

// presence lists the users who are connected to each node. It is immutable.
type presence []nodePresence

type nodePresence struct {
	node   string
	people map[uint64]int // number of connections by user id
}

func (a nodePresence) equal(b nodePresence) bool {
	return a.node == b.node && maps.Equal(a.people, b.people)
}

// EncodePeople encodes the number of connections by user id, to publish it to other nodes. It writes each id as a
// varint of the difference from the previous id, so that 5,000 people fit within the size limit of a published state.
func EncodePeople(people map[uint64]int) []byte {
	var b []byte
	last := uint64(0)
	for _, user := range slices.Sorted(maps.Keys(people)) {
		b = binary.AppendUvarint(b, user-last)
		b = binary.AppendUvarint(b, uint64(people[user]))
		last = user
	}
	return b
}

var errPeople = errors.New("state of connected people is not valid")

// DecodePeople is the inverse of EncodePeople.
func DecodePeople(b []byte) (map[uint64]int, error) {
	people := make(map[uint64]int)
	last := uint64(0)
	for len(b) > 0 {
		step, n := binary.Uvarint(b)
		// Ids must rise strictly, without overflow, and each count must be a positive 32-bit number.
		if n <= 0 || step == 0 || last+step < last {
			return nil, errPeople
		}
		count, m := binary.Uvarint(b[n:])
		if m <= 0 || count == 0 || count > 1<<31-1 {
			return nil, errPeople
		}
		last += step
		people[last] = int(count)
		b = b[n+m:]
	}
	return people, nil
}

// presence returns who is connected to any node, as far as this one knows.
func (l *Live) presence() presence {
	out := presence{{l.Node.Name(), l.hub.People()}}
	for _, peer := range l.Watcher.PeerStates(peopleTopic) {
		people, err := DecodePeople(peer.Body)
		if err != nil {
			l.Log.Debug("cannot read state of another node", "from", peer.Node, "error", err)
			continue
		}
		out = append(out, nodePresence{peer.Node, people})
	}
	slices.SortFunc(out, func(a, b nodePresence) int { return strings.Compare(a.node, b.node) })
	return out
}

// sendPresence sends who is connected here to the other nodes, and who is connected anywhere
// to the subscribers.
func (l *Live) sendPresence(now time.Time) {
	if now.Sub(l.presentAt) < presenceInterval {
		return
	}
	l.presentAt = now
	err := l.Watcher.Publish(peopleTopic, EncodePeople(l.hub.People()))
	if rejected := err != nil; rejected != l.stateRejected {
		l.stateRejected = rejected
		if rejected {
			l.Log.Warn("presence is not shared with other nodes", "error", err)
		} else {
			l.Log.Info("presence is shared with other nodes again")
		}
	}
	if l.hub.DropUnused(stream.Presence) {
		l.present = nil
		return
	}
	present := l.presence()
	if slices.EqualFunc(present, l.present, nodePresence.equal) {
		return
	}
	l.present = present
	l.hub.Show(stream.Presence, present.frame)
}

type presenceFrame struct {
	People      int                 `json:"people"`
	Connections int                 `json:"connections"`
	Nodes       []nodePresenceFrame `json:"nodes"`
}

type nodePresenceFrame struct {
	NodeID  string   `json:"node_id"`
	UserIDs []uint64 `json:"user_ids"`
}

// frame returns the JSON of the topic "presence", limited to the people whom a subscriber (the audience) may see.
func (p presence) frame(a *stream.Audience) []byte {
	out := presenceFrame{Nodes: []nodePresenceFrame{}}
	people := make(map[uint64]struct{})
	for _, n := range p {
		node := nodePresenceFrame{n.node, []uint64{}}
		for _, user := range slices.Sorted(maps.Keys(n.people)) {
			if a.Sees(user) {
				node.UserIDs = append(node.UserIDs, user)
				people[user] = struct{}{}
				out.Connections += n.people[user]
			}
		}
		out.Nodes = append(out.Nodes, node)
	}
	out.People = len(people)
	data, err := json.Marshal(out)
	if err != nil {
		return []byte("null") // never happens with numbers and names
	}
	return data
}

// Person is a person who is connected to the stream.
type Person struct {
	UserID      uint64   `json:"user_id"`
	Name        string   `json:"name"`
	Connections int      `json:"connections"`
	Nodes       []string `json:"nodes"`
}

// Present returns up to limit connected people whom the caller may see, ordered by id, starting after the id after.
// next is the value of after for the next page, or 0.
func (l *Live) Present(r *auth.Request, how cluster.Read, after uint64, limit int) (
	page []Person, next uint64, fresh cluster.Freshness, err error,
) {
	found := make(map[uint64]*Person)
	for _, n := range l.presence() {
		for user, count := range n.people {
			if user <= after {
				continue
			}
			if found[user] == nil {
				found[user] = &Person{UserID: user}
			}
			found[user].Connections += count
			found[user].Nodes = append(found[user].Nodes, n.node)
		}
	}
	fresh, err = r.Read(how, func(s *access.Scope) error {
		page, next = nil, 0
		s.MarkChecked() // Every read must check permissions. Sees does so below, but found may be empty.
		for _, id := range slices.Sorted(maps.Keys(found)) {
			if !s.Sees(id) {
				continue
			}
			if len(page) == limit {
				next = page[limit-1].UserID
				return nil
			}
			user, err := s.Profile(id)
			switch {
			case errors.Is(err, store.ErrNotFound):
				continue // This node has not applied the user's creation yet.
			case err != nil:
				return err
			}
			found[id].Name = user.Name
			page = append(page, *found[id])
		}
		return nil
	})
	return page, next, fresh, err
}
