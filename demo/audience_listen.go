package demo

import (
	"errors"
	"fmt"
	"math"
	"net"
	"strconv"

	"github.com/hadir-school/hadir/internal/errno"
	"github.com/hadir-school/hadir/node/choices"
)

// The audience is the people at a presentation of the demo, who check in with their own phones. They get a separate
// listener in the local network, which serves little more than the check-in page.

// audienceOffset is added to the load balancer's port to get the audience's default port: 8080 gives 8200.
const audienceOffset = 120

// listenForAudience opens the audience's listener, and returns the host and port for the link. Without addr, it listens
// only on this machine's address in the local network, at a port derived from frontPort, the load balancer's port.
func listenForAudience(addr string, frontPort int) (net.Listener, string, error) {
	if addr == "" {
		host, err := localHost()
		if err != nil {
			return nil, "", err
		}
		addr = net.JoinHostPort(host, strconv.Itoa(min(frontPort+audienceOffset, math.MaxUint16)))
	}

	l, err := net.Listen("tcp", addr)
	if errors.Is(err, errno.AddrInUse) {
		return nil, "", fmt.Errorf("%s for the audience is taken: give another --audience-addr", addr)
	}
	if err != nil {
		return nil, "", fmt.Errorf("cannot listen for the audience: %w: give another --audience-addr", err)
	}

	// Phones cannot dial a wildcard address, so the link then names this machine's address in the local network.
	bound := l.Addr().(*net.TCPAddr)
	if !bound.IP.IsUnspecified() {
		return l, bound.String(), nil
	}
	host, err := localHost()
	if err != nil {
		return nil, "", errors.Join(err, l.Close())
	}
	return l, net.JoinHostPort(host, strconv.Itoa(bound.Port)), nil
}

// localHost returns this machine's address in the local network.
func localHost() (string, error) {
	hosts, err := choices.Hosts()
	if err != nil {
		return "", err
	}
	if len(hosts) == 0 {
		return "", errors.New(
			"cannot admit an audience: this machine is in no network: connect it to the phones' Wi-Fi")
	}
	return hosts[0], nil
}

// serveAudience starts the audience's listener if Config.Audience is set. site renders the demo's own pages.
func (s *supervisor) serveAudience(site *site) error {
	if !s.cfg.Audience {
		return nil
	}
	l, host, err := listenForAudience(s.cfg.AudienceAddr, s.cfg.Port)
	if err != nil {
		return err
	}
	s.audience = newAudience(host, s.url(), s.school, s.cfg.Log)
	s.servers.start(l, audienceRoutes{s.audience, site}, s.cfg.Log)
	return nil
}
