package https

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/internal/errno"
	"github.com/hadir-school/hadir/school/site/domain"
)

// The addresses of a machine, all on loopback.
const (
	schoolIP = "127.0.0.2"
	tunnelIP = "127.0.0.3"
	laterIP  = "127.0.0.4"
)

// crowded is a node with a domain that listens on all interfaces, beside other programs.
type crowded struct {
	*school
	*Manager
	present atomic.Pointer[[]netip.Addr]
	logged  strings.Builder
}

func newCrowded(t *testing.T, addresses ...string) *crowded {
	c := &crowded{school: newSchool(t)}
	c.Manager = c.node(schoolIP, t.TempDir())
	c.Addr.IP, c.Log = net.IPv6unspecified, slog.New(slog.NewTextHandler(&c.logged, nil))
	c.local = func() ([]netip.Addr, error) { return *c.present.Load(), nil }
	c.setAddresses(addresses...)
	c.setDomain(name)
	// Port 80 is taken, too, so that the node listens only on loopback.
	c.occupy(tunnelIP, c.Ports.HTTP)
	return c
}

func (c *crowded) setAddresses(addresses ...string) {
	var all []netip.Addr
	for _, a := range addresses {
		all = append(all, netip.MustParseAddr(a))
	}
	c.present.Store(&all)
}

// occupy lets another program listen.
func (c *crowded) occupy(host string, port int) net.Listener {
	l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	c.check(err)
	c.t.Cleanup(func() { l.Close() }) //nolint:errcheck // a test may have closed it
	return l
}

// poll does what two seconds would.
func (c *crowded) poll() {
	if l := c.extra[c.Ports.HTTPS]; l != nil {
		c.check(l.Listener.(*sharedPort).bind())
	}
	c.step(c.Manager)
}

// reach connects to port 443 of a host, and waits until the node has accepted the connection.
func (c *crowded) reach(host string) error {
	conn, err := net.Dial("tcp", net.JoinHostPort(host, strconv.Itoa(c.Ports.HTTPS)))
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err := conn.Write([]byte("G")); err != nil {
		return err
	}
	accepted, err := c.extra[c.Ports.HTTPS].Accept()
	if err != nil {
		return err
	}
	return accepted.Close()
}

func (c *crowded) want(port int, faults ...domain.PortFault) {
	c.t.Helper()
	if got := c.Served(); !slices.Equal(got.Ports, faults) || got.DomainURL != fmt.Sprint("https://", name, ":", port) {
		c.t.Fatalf("%s with the faults %v, want port %d with %v", got.DomainURL, got.Ports, port, faults)
	}
}

func TestPortOfAnotherProgramIsServedOnTheOtherAddresses(t *testing.T) {
	c := newCrowded(t, schoolIP, tunnelIP)
	c.occupy(tunnelIP, c.Ports.HTTPS)
	c.poll()
	c.want(c.Ports.HTTPS)
	c.check(c.reach(schoolIP))

	c.setAddresses(tunnelIP, laterIP)
	c.poll()
	c.check(c.reach(laterIP))
	if err := c.reach(schoolIP); !errors.Is(err, errno.ConnRefused) {
		t.Errorf("an address that is gone: %v", err)
	}

	c.setDomain("")
	c.poll()
	if err := c.reach(laterIP); !errors.Is(err, errno.ConnRefused) {
		t.Errorf("without a domain: %v", err)
	}
}

func TestPortIsLostOnlyWhileTheSchoolsAddressLacksIt(t *testing.T) {
	// Phones expect the school at the first address of the machine, and where the domain leads.
	for _, taken := range []string{schoolIP, laterIP} {
		c := newCrowded(t, schoolIP, tunnelIP, laterIP)
		c.found = []string{laterIP}
		other := c.occupy(taken, c.Ports.HTTPS)
		c.poll()
		c.poll()
		c.want(c.Addr.Port, domain.PortFault{Port: c.Ports.HTTPS, Harm: domain.NoAddress})
		c.check(c.reach(tunnelIP))
		if n := strings.Count(c.logged.String(), `level=ERROR msg="cannot open a port`); n != 1 {
			t.Errorf("%d errors in the log:\n%s", n, &c.logged)
		}

		c.check(other.Close())
		c.poll()
		c.want(c.Ports.HTTPS)
		c.check(c.reach(taken))
	}
}

func TestSchoolThatKeepsItsPortOpensNoOther(t *testing.T) {
	c := newCrowded(t, schoolIP)
	c.occupy(schoolIP, c.Ports.HTTPS)
	settings := domain.Settings{Domain: name, Method: domain.HTTP, KeepsPort: true}
	put, err := domain.SettingsItem(c.system.Keys).Put(settings)
	c.check(err)
	_, err = c.system.Write(t.Context(), put)
	c.check(err)
	c.poll()
	c.want(c.Addr.Port)
	if len(c.extra) != 0 {
		t.Errorf("open ports: %v", c.extra)
	}
}

func TestPortOfThePagesNeedsTheSchoolsAddress(t *testing.T) {
	c := newCrowded(t)
	c.occupy("127.0.0.1", c.Ports.HTTPS)
	_, err := Open(fmt.Sprint(":", c.Ports.HTTPS), []string{"127.0.0.1"}, c.Log)
	if !errors.Is(err, errno.AddrInUse) {
		t.Errorf("with the school's address taken: %v", err)
	}

	l, err := Open(fmt.Sprint(":", c.Ports.HTTP), []string{"127.0.0.1"}, c.Log)
	c.check(err)
	conn, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", c.Ports.HTTP))
	c.check(err)
	c.check(errors.Join(conn.Close(), l.Close()))
}
