package choices

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	loopback = "127.0.0.1"

	httpPort, peerPort, gossipPort = 8080, 7400, 7946
	// portTries is how many ports are tried, from the usual one upwards.
	portTries = 20
	// portSpan is the size of the ranges in which the ports of several nodes on one machine lie.
	portSpan = 500
)

// Propose returns the choices for a new node in a data directory. It keeps the given values, and fills in a name and
// addresses that are currently free. If a setup is waiting, the node reuses its HTTP address.
func Propose(dir string, given Choices) (Choices, error) {
	c := given
	if c.Node == "" {
		hostname, err := os.Hostname()
		if err != nil {
			return c, fmt.Errorf("cannot read the host name: %w", err)
		}
		c.Node = nodeName(hostname, rand.Text())
	}
	if c.HTTPAddr == "" {
		pass, err := LoadPass(dir)
		if errors.Is(err, ErrNoPass) {
			pass.Addr, err = FreeHTTPAddr()
		}
		if err != nil {
			return c, err
		}
		c.HTTPAddr = pass.Addr
	}
	if c.PeerAddr != "" && c.GossipAddr != "" {
		return c, cmp.Or(checkFree(c.PeerAddr), checkFree(c.GossipAddr))
	}

	host, portText, err := net.SplitHostPort(c.HTTPAddr)
	if err != nil {
		return c, err
	}
	port, err := net.LookupPort("tcp", portText)
	if err != nil {
		return c, err
	}
	// Nodes on one machine differ in the port of their pages. That keeps their other ports apart, also while one is
	// stopped.
	shift := ((port-httpPort)%portSpan + portSpan) % portSpan
	if c.PeerAddr, err = givenOrFree(c.PeerAddr, host, peerPort+shift); err != nil {
		return c, err
	}
	c.GossipAddr, err = givenOrFree(c.GossipAddr, host, gossipPort+shift)
	return c, err
}

// FreeHTTPAddr returns an address for the pages on all interfaces: the usual one, or the next that is free.
func FreeHTTPAddr() (string, error) { return givenOrFree("", "", httpPort) }

// givenOrFree returns the given address if it is free. Without one, it returns the first free one from a port upwards.
func givenOrFree(given, host string, first int) (addr string, err error) {
	if given != "" {
		return given, checkFree(given)
	}
	for port := first; port < first+portTries; port++ {
		addr = net.JoinHostPort(host, strconv.Itoa(port))
		if err = checkFree(addr); err == nil {
			return addr, nil
		}
	}
	return "", err
}

// PortError means that an address cannot be bound.
type PortError struct {
	Addr string
	Err  error
}

// Error implements error.
func (e *PortError) Error() string { return e.Err.Error() }

// Unwrap returns the error of the operating system.
func (e *PortError) Unwrap() error { return e.Err }

// checkFree returns a *PortError unless an address is free for TCP and UDP.
func checkFree(addr string) error {
	tcp, err := net.Listen("tcp", addr)
	if err != nil {
		return &PortError{addr, err}
	}
	defer tcp.Close()
	udp, err := net.ListenPacket("udp", addr)
	if err != nil {
		return &PortError{addr, err}
	}
	return udp.Close()
}

var notInName = regexp.MustCompile(`[^a-z0-9_-]+`)

// nodeName returns a valid name. It has a random part, because PCs often share a host name, and a cluster takes a new
// node with a known name for the replacement of that node.
func nodeName(hostname, random string) string {
	const maxHost, randomLen = 20, 4
	name, _, _ := strings.Cut(strings.ToLower(hostname), ".")
	name = notInName.ReplaceAllString(name, "")
	return cmp.Or(name[:min(len(name), maxHost)], "server") + "-" + strings.ToLower(random[:randomLen])
}

// Advertise returns the address at which others reach a bound address of this machine now. For an address on all
// interfaces, the host is the first of these that exists:
//
//  1. Host, if the machine has that address.
//  2. The machine's address in the subnet of Host, as after a new DHCP lease.
//  3. The first of [Hosts].
//  4. Host, which is the address that is most likely to return.
//  5. The loopback address.
//
// The result must never be stored. After a power cut, a machine may start before the school's switch, and then has
// only the address of another network, such as a virtual machine's NAT adapter.
func (c Choices) Advertise(bound string) (string, error) {
	host, port, err := net.SplitHostPort(bound)
	if err != nil || !isAnyHost(host) {
		return bound, err
	}
	usual, virtual, err := interfaceAddrs()
	if err != nil {
		return "", err
	}
	return net.JoinHostPort(chooseHost(c.Host, usual, virtual), port), nil
}

func chooseHost(stored string, usual, virtual []*net.IPNet) string {
	ip := net.ParseIP(stored)
	isStored := func(addr *net.IPNet) bool { return addr.IP.Equal(ip) }
	present := orVirtual(usual, virtual)
	if len(present) == 0 || slices.ContainsFunc(slices.Concat(usual, virtual), isStored) {
		return cmp.Or(stored, loopback)
	}

	for _, addr := range present {
		if addr.Contains(ip) {
			return addr.IP.String()
		}
	}
	return present[0].IP.String()
}

// Hosts returns the IPv4 addresses at which other computers may reach this machine, private ones first.
func Hosts() ([]string, error) {
	usual, virtual, err := interfaceAddrs()
	if err != nil {
		return nil, err
	}
	var hosts []string
	for _, addr := range orVirtual(usual, virtual) {
		hosts = append(hosts, addr.IP.String())
	}
	return hosts, nil
}

// orVirtual returns the usual addresses, or the virtual ones if no others exist.
func orVirtual(usual, virtual []*net.IPNet) []*net.IPNet {
	if len(usual) == 0 {
		return virtual
	}
	return usual
}

// virtualName matches the interfaces of containers, virtual machines and VPNs.
var virtualName = regexp.MustCompile(`(?i)^(docker|br-|virbr|vboxnet|virtualbox|vmnet|vmware|vethernet|lx[cd]br|cni|` +
	`podman|u?tun|wg|tailscale|zt)`)

// interfaceAddrs returns the IPv4 addresses of the connected interfaces, with their subnet masks.
func interfaceAddrs() (usual, virtual []*net.IPNet, err error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return nil, nil, fmt.Errorf("cannot list the network interfaces: %w", err)
	}
	var public []*net.IPNet
	for _, in := range interfaces {
		if in.Flags&net.FlagRunning == 0 {
			continue
		}
		addrs, err := in.Addrs()
		if err != nil {
			return nil, nil, fmt.Errorf("cannot list the addresses of %s: %w", in.Name, err)
		}
		for _, addr := range addrs {
			network, ok := addr.(*net.IPNet)
			if !ok || network.IP.To4() == nil || !network.IP.IsGlobalUnicast() {
				continue
			}
			switch {
			case virtualName.MatchString(in.Name):
				virtual = append(virtual, network)
			case network.IP.IsPrivate():
				usual = append(usual, network)
			default:
				public = append(public, network)
			}
		}
	}
	return append(usual, public...), virtual, nil
}

// isAnyHost reports whether the host of an address means all interfaces.
func isAnyHost(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "" || err == nil && ip.IsUnspecified()
}
