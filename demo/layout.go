package demo

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net"
	"os"
	"path/filepath"
	"strconv"

	"github.com/hadir-school/hadir/internal/errno"
)

// layout has the ports and directories of the nodes. It is stored in the demo's directory.
type layout struct {
	dir   string
	front int          // port of the load balancer
	Nodes []nodeLayout `json:"nodes"`
}

// nodeLayout contains the ports of one node. The HTTP port is not stored: it is derived from the load balancer's port.
type nodeLayout struct {
	ID     string `json:"id"`
	Peer   int    `json:"peer_port"`
	Gossip int    `json:"gossip_port"`
}

const (
	layoutFile   = "demo.json"
	faultsSuffix = ".faults.json" // follows the name of a node
)

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

func (l *layout) http(i int) string     { return loopback(l.front + i + 1) }
func (l *layout) url(i int) string      { return "http://" + l.http(i) }
func (l *layout) data(id string) string { return filepath.Join(l.dir, id) }
func (l *layout) log(id string) string  { return filepath.Join(l.dir, id+".log") }

// faults returns the file with the faults of a node.
func (l *layout) faults(id string) string { return filepath.Join(l.dir, id+faultsSuffix) }

// sqlite returns the SQL copy of a node.
func (l *layout) sqlite(id string) string { return filepath.Join(l.dir, "sql", id+".db") }

// lastPort returns the highest port of the nodes, without those for tunnels.
func (l *layout) lastPort() int {
	last := l.front + len(l.Nodes)
	for _, n := range l.Nodes {
		last = max(last, n.Peer, n.Gossip)
	}
	return last
}

// openLog opens a log file, to which a process appends.
func openLog(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
}

// loadLayout reads the layout of a directory, or creates one for a new directory. It returns an
// error if a port is taken.
func loadLayout(dir string, nodes, port int) (*layout, error) {
	l := &layout{dir: dir, front: port}
	b, err := os.ReadFile(filepath.Join(dir, layoutFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		last := port + nodes
		for i := range nodes {
			n := nodeLayout{ID: fmt.Sprintf("n%d", i+1)}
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
		if len(l.Nodes) != nodes {
			return nil, fmt.Errorf("%s contains a demo of %d nodes: give --nodes %d, or another --dir", dir, len(l.Nodes), len(l.Nodes))
		}
	}
	return l, l.checkPorts()
}

// outside returns the address of a node's listener for a tunnel. With the usual port of the load balancer, the first
// node has the default of hadir serve. The port is bound only after the page From home has opened the way in.
func (l *layout) outside(i int) string { return loopback(min(l.front+400+i, math.MaxUint16)) }

// checkPorts returns an error if a port is taken, before any node starts. The nodes themselves
// would report it only in their logs.
func (l *layout) checkPorts() error {
	for i, n := range l.Nodes {
		for _, p := range []struct {
			port       int
			udp        bool
			dir, other string
		}{
			{l.front + i + 1, false, "", "--port"},
			{n.Peer, false, " in " + l.dir, "--dir"},
			{n.Gossip, true, " in " + l.dir, "--dir"},
		} {
			err := tryPort(p.port, p.udp)
			if errors.Is(err, errno.AddrInUse) {
				return fmt.Errorf("port %d for node %s of the demo%s is taken: stop the program that uses it, or give another %s",
					p.port, n.ID, p.dir, p.other)
			} else if err != nil {
				return fmt.Errorf("port %d for node %s of the demo%s: %w", p.port, n.ID, p.dir, err)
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

const portTries = 1000

// freePort returns the first port, starting at from, that is free for TCP and UDP. Ports near the load balancer's port
// are outside the range for outgoing connections, so a dead node finds its port free when it starts again.
func freePort(from int) (int, error) {
	for port := from; port < from+portTries; port++ {
		if tryPort(port, true) == nil {
			return port, nil
		}
	}
	return 0, fmt.Errorf("none of the ports %d … %d is free: give another --port", from, from+portTries-1)
}
