package https

import (
	"errors"
	"net"
	"os"
	"slices"

	"github.com/hadir-school/hadir/school/site/domain"
)

// A domain should work without a port number, so a node with a domain also listens on ports 80 and 443. Another program
// may use those ports, or the node may lack the permission to bind them. Neither stops the node: it reports a
// domain.PortFault, and stays reachable on its main port.

// refreshPorts opens or closes ports 80 and 443 as the settings require. It stores the HTTPS port to advertise and the
// failures in s, and logs each failure once.
func (m *Manager) refreshPorts(settings domain.Settings, s *state) {
	isNeeded := settings.Domain != "" && !settings.KeepsPort
	faults := m.setPorts(isNeeded, m.schoolAddresses(s))

	s.port = m.Addr.Port
	// Advertise port 443 only if it is open without a fault.
	if m.extra[m.Ports.HTTPS] != nil {
		s.port = m.Ports.HTTPS
	}
	for i, f := range faults {
		if f.Port == m.Ports.HTTPS {
			s.port = m.Addr.Port
		}
		faults[i].Harm = m.harmOf(f, settings)
		if !slices.Contains(s.Ports, faults[i]) {
			m.logFault(faults[i])
		}
	}
	if isNeeded && len(faults) < len(s.Ports) {
		m.Log.Info("a port of the domain is open again")
	}
	s.Ports = faults
}

// schoolAddresses returns the IP addresses to which phones connect: the first address of this machine, and the
// addresses to which the domain resolves.
func (m *Manager) schoolAddresses(s *state) (all []string) {
	if i := slices.IndexFunc(s.hosts, func(host string) bool { return net.ParseIP(host) != nil }); i >= 0 {
		all = append(all, s.hosts[i])
	}
	if f := m.lastCheck.Load(); f != nil {
		all = append(all, f.found...)
	}
	return all
}

// harmOf returns the consequence for the school of a port that cannot be opened.
func (m *Manager) harmOf(f domain.PortFault, s domain.Settings) domain.Harm {
	switch {
	case m.Proxy != "": // Browsers connect to a reverse proxy, not to this port.
		return domain.Harmless
	case f.Port == m.Ports.HTTPS && f.Denied:
		return domain.NoPermission
	case f.Port == m.Ports.HTTPS:
		return domain.NoAddress
	case s.Method == domain.HTTP: // The CA validates the domain on port 80.
		return domain.NoRenewal
	}
	return domain.Harmless
}

func (m *Manager) logFault(f domain.PortFault) {
	log, cause := m.Log.Error, "another program has it"
	if f.Denied {
		log, cause = m.Log.Warn, "permission denied"
	}
	if f.Harm == domain.Harmless {
		log = m.Log.Info
	}
	log("cannot open a port of the domain: see the page /admin/address", "port", f.Port, "error", cause)
}

// setPorts opens or closes ports 80 and 443. It returns a fault for each port that it cannot open at all, or cannot
// open on one of the addresses in school.
func (m *Manager) setPorts(open bool, school []string) (faults []domain.PortFault) {
	for _, port := range []int{m.Ports.HTTP, m.Ports.HTTPS} {
		if l := m.extra[port]; l != nil && !open {
			l.Close() //nolint:errcheck // the server closes it at a shutdown, too
			delete(m.extra, port)
		}
		if !open || port == m.Addr.Port {
			continue
		}
		if err := m.servePort(port, school); err != nil {
			faults = append(faults, domain.PortFault{Port: port, Denied: errors.Is(err, os.ErrPermission)})
		}
	}
	return faults
}

// servePort serves a port on all addresses on which it is free. It returns an error if it cannot open the port at all,
// or on one of the addresses in school.
func (m *Manager) servePort(port int, school []string) error {
	if m.extra[port] == nil {
		l, err := openPort(&net.TCPAddr{IP: m.Addr.IP, Port: port}, m.local, m.Log)
		if err != nil {
			return err
		}
		secure := newListener(l, m.TLS())
		m.extra[port] = secure
		go m.Serve(secure)
	}
	return bindErrorAt(m.extra[port].Listener, school)
}
