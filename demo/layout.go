package demo

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hadir-school/hadir/internal/errno"
)

// layout contains the ports and directories of the nodes. It is stored in the demo's directory, because Raft remembers
// the addresses of its members, so a restarted demo must use the same ports. Its methods may be called concurrently.
type layout struct {
	dir      string
	balancer int // port of the load balancer

	// Founders is the number of nodes with which the demo was created. Those nodes, the founders, bootstrap the
	// cluster.
	Founders int `json:"founders"`

	mu    sync.Mutex
	Nodes []nodeLayout `json:"nodes"`
	// Last is the highest number that a node has had, such as 4 for n4. A number is never reused, because the cluster's
	// history refers to nodes by name.
	Last int `json:"last_node"`
}

// nodeLayout contains the ports of one node, and records whether it is still joining or leaving the cluster.
type nodeLayout struct {
	ID string `json:"id"`
	// HTTP is 0 for a founder, whose port is the load balancer's port plus the node's number: 8082 for n2 behind 8080.
	HTTP    int  `json:"http_port,omitempty"`
	Peer    int  `json:"peer_port"`
	Gossip  int  `json:"gossip_port"`
	Joining bool `json:"joining,omitempty"` // the node was added, and has never been serving
	Leaving bool `json:"leaving,omitempty"`
}

func (n nodeLayout) state() ServerState {
	switch {
	case n.Leaving:
		return Leaving
	case n.Joining:
		return Joining
	}
	return Serving
}

func (n nodeLayout) isFounder() bool { return n.HTTP == 0 }

// number returns 4 for the node n4.
func (n nodeLayout) number() int {
	number, _ := strconv.Atoi(strings.TrimPrefix(n.ID, "n")) // Only nodeName creates names.
	return number
}

func nodeName(number int) string { return "n" + strconv.Itoa(number) }

const (
	layoutFile   = "demo.json"
	faultsSuffix = ".faults.json" // follows the name of a node
)

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

func (l *layout) httpPort(n nodeLayout) int { return cmp.Or(n.HTTP, l.balancer+n.number()) }
func (l *layout) http(n nodeLayout) string  { return loopback(l.httpPort(n)) }
func (l *layout) url(n nodeLayout) string   { return "http://" + l.http(n) }
func (l *layout) data(id string) string     { return filepath.Join(l.dir, id) }
func (l *layout) log(id string) string      { return filepath.Join(l.dir, id+".log") }

// faults returns the file with the faults of a node.
func (l *layout) faults(id string) string { return filepath.Join(l.dir, id+faultsSuffix) }

// sqlite returns the SQL copy of a node.
func (l *layout) sqlite(id string) string { return filepath.Join(l.dir, "sql", id+".db") }

// list returns the current nodes, oldest first.
func (l *layout) list() []nodeLayout {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.Nodes)
}

// node returns the node with a name, or the zero value.
func (l *layout) node(id string) nodeLayout {
	nodes := l.list()
	i := slices.IndexFunc(nodes, func(n nodeLayout) bool { return n.ID == id })
	if i < 0 {
		return nodeLayout{}
	}
	return nodes[i]
}

// info describes the current nodes, without their process ids.
func (l *layout) info() (nodes []InfoNode) {
	for _, n := range l.list() {
		nodes = append(nodes, InfoNode{
			ID: n.ID, State: n.state(), URL: l.url(n), DataDir: l.data(n.ID), Faults: l.faults(n.ID),
		})
	}
	return nodes
}

// ports returns the HTTP, peer and gossip ports of the nodes. It omits the ports for remote access; see
// [layout.outside].
func (l *layout) ports(nodes []nodeLayout) (ports []int) {
	for _, n := range nodes {
		ports = append(ports, l.httpPort(n), n.Peer, n.Gossip)
	}
	return ports
}

// lastPort returns the highest HTTP, peer or gossip port of the current nodes.
func (l *layout) lastPort() int { return slices.Max(l.ports(l.list())) }

// add stores a new node, which is joining. Its ports are free, and also differ from the ports of nodes that are down.
// members contains the names of the cluster's members, which may include a node that was added by hand. The new name
// differs from all of them.
func (l *layout) add(members ...string) (n nodeLayout, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	number := l.Last + 1
	for slices.Contains(members, nodeName(number)) {
		number++
	}
	n = nodeLayout{ID: nodeName(number), Joining: true}

	taken := l.ports(l.Nodes)
	for _, port := range []*int{&n.HTTP, &n.Peer, &n.Gossip} {
		// The search begins after the founders' HTTP ports.
		if *port, err = freePort(l.balancer+l.Founders+1, taken...); err != nil {
			return n, err
		}
		taken = append(taken, *port)
	}
	l.Last = number
	return n, l.save(append(slices.Clone(l.Nodes), n))
}

// update replaces the node of the same name.
func (l *layout) update(n nodeLayout) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	nodes := slices.Clone(l.Nodes)
	for i := range nodes {
		if nodes[i].ID == n.ID {
			nodes[i] = n
		}
	}
	return l.save(nodes)
}

// remove deletes a node from the layout. The node's files stay.
func (l *layout) remove(id string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.save(slices.DeleteFunc(slices.Clone(l.Nodes), func(n nodeLayout) bool { return n.ID == id }))
}

// save replaces l.Nodes and writes the layout to its file. After an error, it keeps the old nodes. The caller holds the
// lock.
func (l *layout) save(nodes []nodeLayout) error {
	old := l.Nodes
	l.Nodes = nodes
	if err := writeFile(filepath.Join(l.dir, layoutFile), l); err != nil {
		l.Nodes = old
		return fmt.Errorf("cannot save the list of nodes: %w", err)
	}
	return nil
}

// openLog opens a log file, to which a process appends.
func openLog(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
}

// loadLayout reads the layout of a directory, or creates one for a new directory. It returns an error if a port is
// taken. For an existing directory, nodes must be the number of founders or the current number of nodes.
func loadLayout(dir string, nodes, port int) (*layout, error) {
	l := &layout{dir: dir, balancer: port}
	b, err := os.ReadFile(filepath.Join(dir, layoutFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		// The directory is new. With three nodes behind 8080, their HTTP ports are 8081 to 8083, and the peer and
		// gossip ports are the next free ports.
		l.Founders, l.Last = nodes, nodes
		last := port + nodes
		for i := range nodes {
			n := nodeLayout{ID: nodeName(i + 1)}
			for _, port := range []*int{&n.Peer, &n.Gossip} {
				if last, err = freePort(last + 1); err != nil {
					return nil, err
				}
				*port = last
			}
			l.Nodes = append(l.Nodes, n)
		}
	case err != nil:
		return nil, err
	default:
		if err := json.Unmarshal(b, l); err != nil {
			return nil, fmt.Errorf("cannot read %s: %w: remove it, or give another --dir", filepath.Join(dir, layoutFile), err)
		}
		if l.Founders == 0 { // Releases up to 0.7.0 stored only the nodes.
			l.Founders, l.Last = len(l.Nodes), len(l.Nodes)
		}
		if nodes != l.Founders && nodes != len(l.Nodes) {
			return nil, fmt.Errorf("%s contains a demo of %d nodes: give --nodes %d, or another --dir",
				dir, len(l.Nodes), len(l.Nodes))
		}
	}
	return l, l.checkPorts()
}

// outside returns the address at which a node listens for a tunnel from the internet (--outside-addr). If the load
// balancer has its default port, n1 gets the default of hadir serve. The node binds the port only after an
// administrator has enabled remote access on the page "From home".
func (l *layout) outside(n nodeLayout) string {
	// Behind port 8080, n1 gets 8480 and n2 gets 8481.
	return loopback(min(l.balancer+400+n.number()-1, math.MaxUint16))
}

// checkPorts returns an error if a port is taken, before any node starts. The nodes themselves
// would report it only in their logs.
func (l *layout) checkPorts() error {
	for _, n := range l.list() {
		for _, port := range []int{l.httpPort(n), n.Peer, n.Gossip} {
			// A founder's HTTP port follows from --port. All other ports are stored in the directory.
			dir, flag := " in "+l.dir, "--dir"
			if n.isFounder() && port == l.httpPort(n) {
				dir, flag = "", "--port"
			}
			what := fmt.Sprintf("port %d for node %s of the demo%s", port, n.ID, dir)

			err := tryPort(port, port == n.Gossip)
			if errors.Is(err, errno.AddrInUse) {
				return fmt.Errorf("%s is taken: stop the program that uses it, or give another %s", what, flag)
			} else if err != nil {
				return fmt.Errorf("%s: %w", what, err)
			}
		}
	}
	return nil
}

// tryPort binds a port and releases it.
func tryPort(port int, udp bool) error {
	tcp, err := net.Listen("tcp", loopback(port))
	if err != nil {
		return err
	}
	defer tcp.Close()
	if !udp {
		return nil
	}
	packets, err := net.ListenPacket("udp", loopback(port))
	if err != nil {
		return err
	}
	return packets.Close()
}

// portTries is the number of ports that freePort tries.
const portTries = 1000

// freePort returns the first port, starting at from, that is free for TCP and UDP and is not reserved. Ports near the
// load balancer's port are outside the range for outgoing connections, so a dead node finds its port free when it
// starts again.
func freePort(from int, reserved ...int) (int, error) {
	for port := from; port < from+portTries; port++ {
		if !slices.Contains(reserved, port) && tryPort(port, true) == nil {
			return port, nil
		}
	}
	return 0, fmt.Errorf("none of the ports %d … %d is free: give another --port", from, from+portTries-1)
}
