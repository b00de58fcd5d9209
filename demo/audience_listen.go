package demo

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net"
	"os"
	"os/exec"
	"strconv"

	"github.com/hadir-school/hadir/internal/errno"
	"github.com/hadir-school/hadir/node/choices"
)

// The audience is the people at a presentation of the demo, who check in with their own phones. They get a separate
// listener in the local network, which serves little more than the check-in page.

// audienceOffset is added to the load balancer's port to get the audience's default port: 8080 gives 8200.
const audienceOffset = 120

// listenForAudience opens the audience's listener, and returns the host and port for the link. Without addr, it listens
// only on this machine's address in the local network, at a port derived from balancerPort, the load balancer's port.
func listenForAudience(addr string, balancerPort int) (net.Listener, string, error) {
	if addr == "" {
		host, err := localHost()
		if err != nil {
			return nil, "", err
		}
		addr = net.JoinHostPort(host, strconv.Itoa(min(balancerPort+audienceOffset, math.MaxUint16)))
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
	if isBehindWSL(os.DirFS("/"), wslNetworkingMode) {
		return "", errors.New("cannot admit an audience: phones cannot reach WSL 2 behind its NAT: " +
			"set networkingMode=mirrored under [wsl2] in .wslconfig, or run the demo in Docker Desktop")
	}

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

// isBehindWSL reports whether this machine is a WSL 2 system whose address only its Windows host can reach. root is the
// file system, and mode returns the output of wslinfo.
func isBehindWSL(root fs.FS, mode func() ([]byte, error)) bool {
	kernel, err := fs.ReadFile(root, "proc/sys/kernel/osrelease")
	if err != nil || !bytes.Contains(kernel, []byte("WSL2")) {
		return false
	}
	name, err := mode()
	return err != nil || string(bytes.TrimSpace(name)) == "nat" // A version without wslinfo has only NAT.
}

func wslNetworkingMode() ([]byte, error) {
	return exec.Command("wslinfo", "--networking-mode").Output()
}

// otherAddrs returns this machine's other addresses at which the audience could listen.
func (a *audience) otherAddrs() []string {
	own, port, errOwn := net.SplitHostPort(a.host)
	hosts, errHosts := choices.Hosts()
	if err := cmp.Or(errOwn, errHosts); err != nil {
		a.log.Debug("cannot list the other addresses for the audience", "error", err)
		return nil
	}

	var others []string
	for _, host := range hosts {
		if host != own {
			others = append(others, net.JoinHostPort(host, port))
		}
	}
	return others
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
