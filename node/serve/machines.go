package serve

import (
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/school/site/health"
)

// Attendance machines speak plain HTTP and send no secret, so they get a port of their own. A host limits that port to
// the networks in --machines-from. This file also remembers the requests from other networks, so that the operator is
// warned.

// startMachines serves attendance machines, such as fingerprint readers, at --machine-addr.
func (n *running) startMachines() error {
	if n.MachineAddr == "" {
		return nil
	}
	l, err := n.open(n.MachineAddr)
	if err != nil {
		return fmt.Errorf("--machine-addr %s: %w", n.MachineAddr, err)
	}
	n.machines = httpapi.NewServer(http.HandlerFunc(n.serveMachine), n.log)
	go n.serve("HTTP server for machines", n.machines, l)
	return nil
}

// serveMachine serves an attendance machine, unless it calls from outside of --machines-from.
func (n *running) serveMachine(w http.ResponseWriter, r *http.Request) {
	from := web.Proxies(n.proxies).Client(r)
	containsClient := func(p netip.Prefix) bool { return p.Contains(from) }
	if len(n.machineNetworks) > 0 && !slices.ContainsFunc(n.machineNetworks, containsClient) {
		// Attendance machines send their serial number as SN. Other clients are not worth reporting.
		if r.URL.Query().Has("SN") && n.refused.add(from, time.Now()) {
			n.log.Warn("refused an attendance machine: its address is not in --machines-from", "addr", from)
		}
		http.Error(w, "machines may not call from "+from.String(), http.StatusForbidden)
		return
	}
	n.api.ServeMachine(w, r)
}

const (
	// refusalTime is how long a refused address is reported. It covers a machine that is switched off for the night.
	refusalTime = 24 * time.Hour
	maxRefused  = 5
)

// refusedMachines contains the addresses from which machines were refused recently. The zero value is empty.
type refusedMachines struct {
	mu       sync.Mutex
	last     map[netip.Addr]time.Time
	loggedAt time.Time
}

// add records a refusal, and drops the oldest one if there are more than maxRefused. It reports whether to log the
// refusal, which is true at most once an hour.
func (m *refusedMachines) add(from netip.Addr, now time.Time) (shouldLog bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.last == nil {
		m.last = make(map[netip.Addr]time.Time)
	}
	m.last[from] = now
	if len(m.last) > maxRefused {
		byTime := func(a, b netip.Addr) int { return m.last[a].Compare(m.last[b]) }
		delete(m.last, slices.MinFunc(slices.Collect(maps.Keys(m.last)), byTime))
	}

	if now.Sub(m.loggedAt) < time.Hour {
		return false
	}
	m.loggedAt = now
	return true
}

// findings returns a warning to the operator for each address that was refused within refusalTime.
func (m *refusedMachines) findings(now time.Time) (all []local.Finding) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, from := range slices.SortedFunc(maps.Keys(m.last), netip.Addr.Compare) {
		if now.Sub(m.last[from]) >= refusalTime {
			continue
		}
		text := fmt.Sprintf("An attendance machine at %s was refused. If the school confirms that address, "+
			"add it to HADIR_MACHINES_FROM, and restart the school.", from)
		all = append(all, local.Finding{Key: "machine_refused", Level: health.Warning, Text: text})
	}
	return all
}
