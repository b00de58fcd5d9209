package simulation

import (
	"context"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/cluster"
)

const newNetworkPrefix = "new."

// leases has the address of each host that has moved. The address of any other host is its name. The mutex of the
// network guards it.
type leases map[string]string

func (l leases) of(host string) string {
	if addr, moved := l[host]; moved {
		return addr
	}
	return host
}

// hostAt returns the host that has an address now. An unused address is silent.
func (l leases) hostAt(addr string) (host string, used bool) {
	for host, leased := range l {
		if leased == addr {
			return host, true
		}
	}
	return addr, l.of(addr) == addr && !strings.HasPrefix(addr, newNetworkPrefix)
}

// address returns the present address of the machine.
func (m *machine) address() address {
	n := m.world.network
	n.mu.Lock()
	defer n.mu.Unlock()
	return address(n.leases.of(m.name))
}

// lease sets the address of the machine, which ends its connections.
func (m *machine) lease(addr string) {
	n := m.world.network
	n.mu.Lock()
	n.leases[m.name] = addr
	n.mu.Unlock()
	n.resetAll(m.name)
	m.world.log.Info("FAULT", "node", m.name, "address", addr)
}

// restartAt stops the machines, and starts each at the address that a function returns for it.
func (w *world) restartAt(machines []*machine, addr func(*machine) string) {
	for _, m := range machines {
		m.stop()
	}
	for _, m := range machines {
		m.lease(addr(m))
		m.start()
	}
}

func newAddress(m *machine) string     { return newNetworkPrefix + m.name }
func firstAddress(m *machine) string   { return m.name }
func presentAddress(m *machine) string { return string(m.address()) }

// checkNewAddresses demands decisions on all machines, also after a further restart. Then all return to their first
// addresses, which the seeds of later machines name.
func (w *world) checkNewAddresses() error {
	if err := w.checkProgress(w.all()); err != nil {
		return err
	}
	w.restartAt(w.all(), presentAddress)
	if err := w.checkProgress(w.all()); err != nil {
		return fmt.Errorf("%w, after a restart", err)
	}
	w.restartAt(w.all(), firstAddress)
	return nil
}

// newLeases moves one machine while it runs, and then restarts all with another one moved.
func newLeases(w *world, machines []*machine) error {
	m := oneOf(w.rand, machines)
	m.lease(newAddress(m))
	if err := w.awaitEach([]*machine{m}, "the node has moved", func(p *process) bool {
		return p.node.Move(cluster.Addresses{Peer: m.address().String()}) == nil
	}); err != nil {
		return err
	}
	if err := w.checkProgress(machines); err != nil {
		return err
	}

	next := oneOf(w.rand, w.all(m))
	w.restartAt(machines, func(m *machine) string {
		if m == next {
			return newAddress(m)
		}
		return presentAddress(m)
	})
	return w.checkNewAddresses()
}

// newRouter moves all machines. An administrator enters the addresses of the others on one of them.
func newRouter(w *world, machines []*machine) error {
	w.restartAt(machines, newAddress)
	desk := oneOf(w.rand, machines)
	for _, m := range w.all(desk) {
		if err := w.awaitEach([]*machine{desk}, m.name+" is found", func(p *process) bool {
			ctx, cancel := context.WithTimeout(p.life, requestTimeout)
			defer cancel()
			name, err := p.node.Find(ctx, presentAddress(m))
			return err == nil && name == m.name
		}); err != nil {
			return err
		}
	}
	return w.checkNewAddresses()
}
