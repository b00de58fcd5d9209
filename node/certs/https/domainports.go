package https

import (
	"errors"
	"net"
	"os"
	"slices"

	"github.com/hadir-school/hadir/school/site/domain"
)

// refreshPorts opens the ports that the settings need, and logs each change of their errors.
func (m *Manager) refreshPorts(settings domain.Settings, s *state) {
	isNeeded := settings.Domain != "" && !settings.KeepsPort
	faults := m.setPorts(isNeeded, m.schoolAddresses(s))

	s.port = m.Addr.Port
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

// schoolAddresses returns where phones expect the school: at the first address of this machine, and where the domain
// leads.
func (m *Manager) schoolAddresses(s *state) (all []string) {
	if i := slices.IndexFunc(s.hosts, func(host string) bool { return net.ParseIP(host) != nil }); i >= 0 {
		all = append(all, s.hosts[i])
	}
	if f := m.astray.Load(); f != nil {
		all = append(all, f.found...)
	}
	return all
}

func (m *Manager) harmOf(f domain.PortFault, s domain.Settings) domain.Harm {
	switch {
	case m.Proxy != "":
		return domain.Harmless
	case f.Port == m.Ports.HTTPS && f.Denied:
		return domain.NoPermission
	case f.Port == m.Ports.HTTPS:
		return domain.NoAddress
	case s.Method == domain.HTTP:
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

// setPorts opens or closes the ports of a domain, and returns those that the school's addresses lack.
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

// servePort serves a port wherever it is free. The error is why one of the school's addresses lacks it.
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
	return refusalAt(m.extra[port].Listener, school)
}
