package cluster

import (
	"fmt"
	"net"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/transport"
)

// unconditional is the prevIndex argument that makes Raft apply a configuration change to whatever configuration is
// current. Raft (v1.8.0) does not reveal the index of its current configuration, so a real index is known only after a
// change.
const unconditional = 0

// configuration is the servers of the Raft group at one moment.
type configuration struct {
	servers []raft.Server
}

func (c configuration) find(id string) (raft.Server, bool) {
	for _, s := range c.servers {
		if string(s.ID) == id {
			return s, true
		}
	}
	return raft.Server{}, false
}

// named finds a server by id or name. The error is ErrUnknownServer.
func (c configuration) named(who string) (raft.Server, error) {
	if s, ok := c.find(who); ok {
		return s, nil
	}
	for _, s := range c.servers {
		if transport.NodeName(string(s.ID)) == who {
			return s, nil
		}
	}
	return raft.Server{}, fmt.Errorf("%w: %q", ErrUnknownServer, who)
}

// predecessor returns the server with the same node name as id, but with another id. A node gets a new id when it
// returns with an empty disk.
func (c configuration) predecessor(id string) (raft.Server, bool) {
	for _, s := range c.servers {
		if string(s.ID) != id && transport.NodeName(string(s.ID)) == transport.NodeName(id) {
			return s, true
		}
	}
	return raft.Server{}, false
}

// distinctAddress returns the address under which a server can be added, replacing its predecessor if it has one. Raft
// refuses two servers with the same address string, but a router may reassign the IP address of a server that is off or
// has moved. Leading zeros in the port make the string unique, and every version still dials the same port.
func (c configuration) distinctAddress(id, addr string) (raft.ServerAddress, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return "", fmt.Errorf("check --peer-advertise: %w", err)
	}
	hasAddr := func(s raft.Server) bool {
		return string(s.Address) == addr && transport.NodeName(string(s.ID)) != transport.NodeName(id)
	}
	for slices.ContainsFunc(c.servers, hasAddr) {
		port = "0" + port
		addr = net.JoinHostPort(host, port)
	}
	return raft.ServerAddress(addr), nil
}

func (c configuration) voters() int {
	voters := 0
	for _, s := range c.servers {
		if s.Suffrage == raft.Voter {
			voters++
		}
	}
	return voters
}

// checkRemoval returns ErrQuorumAtRisk unless a majority of the remaining voters is reachable. Without that majority,
// the cluster could commit nothing after the removal, not even a change that adds the server again.
func (c configuration) checkRemoval(id string, answers func(id string) bool) error {
	leaving, known := c.find(id)
	if !known {
		return fmt.Errorf("%w: %s", ErrUnknownServer, id)
	}
	if leaving.Suffrage != raft.Voter {
		return nil
	}
	remaining, alive := 0, 0
	for _, s := range c.servers {
		if s.Suffrage != raft.Voter || s.ID == leaving.ID {
			continue
		}
		remaining++
		if answers(string(s.ID)) {
			alive++
		}
	}
	name := transport.NodeName(id)
	switch {
	case remaining == 0:
		return fmt.Errorf("%w: %s is the only voter", ErrQuorumAtRisk, name)
	case alive < remaining/2+1:
		return fmt.Errorf("%w: without %s there are %d voters, of which %d answer", ErrQuorumAtRisk, name, remaining, alive)
	}
	return nil
}
