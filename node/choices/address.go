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

// A school sets up a node without typing any address. This file picks a node name and free ports for it, and finds the
// IP address at which other machines can reach it. The name and the ports are stored as the node's Choices.

const (
	loopback = "127.0.0.1"

	httpPort, peerPort, gossipPort = 8080, 7400, 7946
	// portTries is how many consecutive ports are tried.
	portTries = 20
	// portSpan limits how far the peer and gossip ports are from their defaults; see Propose.
	portSpan = 500
)

// Propose returns the choices for a new node in a data directory. It keeps the given values, and fills in a name and
// addresses that are currently free. If the setup pages are being served for this directory, the node reuses their HTTP
// address, which is stored in the Pass.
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
	// The peer and gossip ports are as far from their defaults as the HTTP port is: 8081 leads to 7401 and 7947. Nodes
	// on one machine have different HTTP ports, so a new node avoids the ports of a node that is stopped.
	offset := ((port-httpPort)%portSpan + portSpan) % portSpan
	if c.PeerAddr, err = givenOrFree(c.PeerAddr, host, peerPort+offset); err != nil {
		return c, err
	}
	c.GossipAddr, err = givenOrFree(c.GossipAddr, host, gossipPort+offset)
	return c, err
}

// FreeHTTPAddr returns an HTTP address on all interfaces, with port 8080 or the next free port.
func FreeHTTPAddr() (string, error) { return givenOrFree("", "", httpPort) }

// givenOrFree returns the given address, with an error unless it is free. If given is empty, it returns the first free
// address on host, starting at the port first.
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

// nodeName returns a valid node name, such as "lab-pc-k3xq". The random suffix is needed because PCs often share a host
// name, and a cluster treats a new node with a known name as the replacement of that node.
func nodeName(hostname, random string) string {
	const maxHost, randomLen = 20, 4
	name, _, _ := strings.Cut(strings.ToLower(hostname), ".")
	name = notInName.ReplaceAllString(name, "")
	return cmp.Or(name[:min(len(name), maxHost)], "server") + "-" + strings.ToLower(random[:randomLen])
}

// Advertise returns the address that other machines should currently use to reach a listener at bound. If bound means
// all interfaces, the host is the first of these that exists:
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
	physical, virtual, err := interfaceAddrs()
	if err != nil {
		return "", err
	}
	return net.JoinHostPort(chooseHost(c.Host, physical, virtual), port), nil
}

// chooseHost implements the list in the comment of Advertise. stored is Choices.Host.
func chooseHost(stored string, physical, virtual []*net.IPNet) string {
	ip := net.ParseIP(stored)
	isStored := func(addr *net.IPNet) bool { return addr.IP.Equal(ip) }
	candidates := orVirtual(physical, virtual)
	if len(candidates) == 0 || slices.ContainsFunc(slices.Concat(physical, virtual), isStored) {
		return cmp.Or(stored, loopback)
	}

	for _, addr := range candidates {
		if addr.Contains(ip) {
			return addr.IP.String()
		}
	}
	return candidates[0].IP.String()
}

// Hosts returns the IPv4 addresses at which other computers may reach this machine, the likeliest first.
func Hosts() ([]string, error) {
	physical, virtual, err := interfaceAddrs()
	if err != nil {
		return nil, err
	}
	var hosts []string
	for _, addr := range orVirtual(physical, virtual) {
		hosts = append(hosts, addr.IP.String())
	}
	return hosts, nil
}

// orVirtual returns the physical addresses, or the virtual addresses if there are no physical ones.
func orVirtual(physical, virtual []*net.IPNet) []*net.IPNet {
	if len(physical) == 0 {
		return virtual
	}
	return physical
}

// virtualName matches the interfaces of containers, virtual machines and VPNs.
var virtualName = regexp.MustCompile(`(?i)^(docker|br-|virbr|vboxnet|virtualbox|vmnet|vmware|vethernet|lx[cd]br|cni|` +
	`podman|u?tun|wg|tailscale|zt)`)

// interfaceAddrs returns the IPv4 addresses of the connected interfaces, with their subnet masks. Among the physical
// addresses, the private ones come first, and among those the address of the default route.
func interfaceAddrs() (physical, virtual []*net.IPNet, err error) {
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
			case virtualName.MatchString(in.Name), in.Flags&net.FlagLoopback != 0:
				virtual = append(virtual, network)
			case network.IP.IsPrivate():
				physical = append(physical, network)
			default:
				public = append(public, network)
			}
		}
	}
	return append(withFirst(physical, defaultSource()), public...), virtual, nil
}

// withFirst moves the address first to the front of addrs, if it is among them.
func withFirst(addrs []*net.IPNet, first net.IP) []*net.IPNet {
	i := slices.IndexFunc(addrs, func(addr *net.IPNet) bool { return addr.IP.Equal(first) })
	if i < 0 {
		return addrs
	}
	return slices.Concat(addrs[i:i+1], addrs[:i], addrs[i+1:])
}

// defaultSource returns this machine's address on its default route, or nil if it has no such route. The route tells a
// real adapter from a virtual one with an ordinary name, such as VirtualBox's "Ethernet 2" on Windows.
//
// Connecting a UDP socket only looks up the route, and sends nothing. The destination is reserved for documentation
// (RFC 5737), so no network has a route of its own to it.
func defaultSource() net.IP {
	conn, err := net.DialUDP("udp4", nil, &net.UDPAddr{IP: net.IPv4(198, 51, 100, 1), Port: 9})
	if err != nil {
		return nil
	}
	defer conn.Close()
	return conn.LocalAddr().(*net.UDPAddr).IP
}

// isAnyHost reports whether the host of an address means all interfaces.
func isAnyHost(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "" || err == nil && ip.IsUnspecified()
}
