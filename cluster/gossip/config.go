package gossip

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
)

var (
	// ErrKeyRequired means that an address other than loopback needs a cluster key.
	ErrKeyRequired = errors.New("gossip: a cluster key is required for addresses other than loopback")
	// ErrClosed is returned by calls after Close or Leave.
	ErrClosed = errors.New("gossip: closed")
)

// Config configures a Gossip. Fields without "optional" are required.
type Config struct {
	// Bind is the host:port to listen on, for both TCP and UDP. An empty host means all interfaces, and port 0 selects
	// a free port.
	Bind string
	// Advertise is the host:port that other nodes dial. A host name is resolved once, and port 0 means the bound port.
	// Optional if Bind names a specific address.
	Advertise string
	// Seeds lists the host:port addresses of up to 64 nodes to join. A missing port defaults to the advertised port.
	// This node's own address is skipped. Optional.
	Seeds []string
	// Keys are the cluster keys.
	Keys transport.Keys
	// Meta describes this node. UpdateMeta changes it.
	Meta Meta
	// Clock schedules the periodic rejoining of the seeds.
	Clock clock.Clock
	// Rand is the source of the jitter. It need not be cryptographic.
	Rand io.Reader
	// Logger receives memberlist's log and warnings about refused nodes. Each warning is logged at most once a minute.
	Logger *slog.Logger

	// Only tests set the remaining fields. resolve replaces the resolver of the standard library, and tune modifies the
	// configuration of memberlist.
	resolve func(ctx context.Context, network, host string) ([]netip.Addr, error)
	tune    func(*memberlist.Config)
	rejoin  time.Duration // time between two joins of the seeds, plus or minus a quarter
}

const (
	maxSeeds = 64

	rejoinEvery = 15 * time.Second
	// reclaimAfter is how long a node must be dead before it may return under a new address. It is
	// short because server ids are never reused.
	reclaimAfter = time.Second
	// streamTimeout limits connecting and each exchange of state. Close waits for it in the worst
	// case.
	streamTimeout = 2 * time.Second

	// label distinguishes packets from those of other programs that use memberlist. It is the same
	// for all clusters, which have different keys. A label derived from a key would separate the
	// nodes of a cluster during a key rotation.
	label = "hadir/1"
)

// check validates the configuration and fills in the defaults.
func (c *Config) check() error {
	if c.Clock == nil || c.Rand == nil || c.Logger == nil {
		return errors.New("gossip: Clock, Rand and Logger are required")
	}
	if len(c.Seeds) > maxSeeds {
		return fmt.Errorf("gossip: %d seeds, the limit is %d", len(c.Seeds), maxSeeds)
	}
	for _, seed := range c.Seeds {
		if _, _, err := splitHostPort(seed, 1); err != nil {
			return fmt.Errorf("gossip: seed %q: %w", seed, err)
		}
	}
	if c.resolve == nil {
		c.resolve = net.DefaultResolver.LookupNetIP
	}
	c.rejoin = cmp.Or(c.rejoin, rejoinEvery)
	return nil
}

// splitHostPort splits an address into host and port. It returns the given port if the address has none.
func splitHostPort(s string, port int) (string, int, error) {
	if hasNoPort(s) {
		return s, port, nil
	}
	host, p, err := net.SplitHostPort(s)
	if err != nil {
		return "", 0, err
	}
	n, err := strconv.ParseUint(p, 10, 16)
	if err != nil {
		return "", 0, fmt.Errorf("port %q", p)
	}
	return host, int(n), nil
}

// hasNoPort reports whether an address has no port. The colons of a plain IPv6 address do not
// count.
func hasNoPort(s string) bool {
	_, err := netip.ParseAddr(s)
	return err == nil || !strings.Contains(s, ":")
}

// lookup returns the addresses of a host name or an address.
func (c *Config) lookup(ctx context.Context, host string) ([]netip.Addr, error) {
	if ip, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{ip.Unmap()}, nil
	}
	addrs, err := c.resolve(ctx, "ip", host)
	if err != nil {
		return nil, fmt.Errorf("gossip: cannot resolve %q: %w", host, err)
	}
	for i := range addrs {
		addrs[i] = addrs[i].Unmap()
	}
	return addrs, nil
}

// lookupOne returns the first address of a host. memberlist must not get a host name: it listens on
// all interfaces when it cannot parse one, such as "localhost".
func (c *Config) lookupOne(ctx context.Context, host string) (netip.Addr, error) {
	addrs, err := c.lookup(ctx, host)
	if err != nil {
		return netip.Addr{}, err
	}
	if len(addrs) == 0 {
		return netip.Addr{}, fmt.Errorf("gossip: %q has no address", host)
	}
	return addrs[0], nil
}

// memberlist returns the configuration of memberlist.
func (c *Config) memberlist(ctx context.Context) (*memberlist.Config, error) {
	out := memberlist.DefaultLANConfig()
	out.Name = c.Meta.ID
	if err := c.addresses(ctx, out); err != nil {
		return nil, err
	}
	keys, err := c.Keys.GossipKeys()
	if err != nil {
		return nil, fmt.Errorf("gossip: keys: %w", err)
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("gossip: no key: %w", ErrKeyRequired)
	}
	if out.Keyring, err = memberlist.NewKeyring(keys, keys[0]); err != nil {
		return nil, fmt.Errorf("gossip: keys: %w", err)
	}
	out.Label = label
	out.GossipVerifyIncoming = true
	out.GossipVerifyOutgoing = true
	out.MsgpackUseNewTimeFormat = true
	out.DeadNodeReclaimTime = reclaimAfter
	out.TCPTimeout = streamTimeout
	if c.tune != nil {
		c.tune(out)
	}
	return out, nil
}

// addresses resolves Bind and Advertise, and stores them in out.
func (c *Config) addresses(ctx context.Context, out *memberlist.Config) error {
	host, port, err := net.SplitHostPort(c.Bind)
	if err != nil {
		return fmt.Errorf("gossip: bind %q: %w", c.Bind, err)
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return fmt.Errorf("gossip: bind %q: port", c.Bind)
	}
	bind := netip.IPv6Unspecified()
	out.BindAddr, out.BindPort = "", int(n) // empty: all interfaces, both families
	if host != "" {
		if bind, err = c.lookupOne(ctx, host); err != nil {
			return err
		}
		out.BindAddr = bind.String()
	}

	// The advertised host and port default to the bound host and port.
	advertise := bind
	out.AdvertisePort = out.BindPort
	if c.Advertise != "" {
		host, port, err := splitHostPort(c.Advertise, 0)
		if err != nil {
			return fmt.Errorf("gossip: advertise %q: %w", c.Advertise, err)
		}
		if advertise, err = c.lookupOne(ctx, host); err != nil {
			return err
		}
		if port != 0 {
			out.AdvertisePort = port
		}
	}

	// Other nodes cannot dial a wildcard address, and the public development key is safe only on loopback.
	if advertise.IsUnspecified() {
		return fmt.Errorf("gossip: an address to advertise is required when binding to %q", c.Bind)
	}
	if c.Keys.Insecure() && !(bind.IsLoopback() && advertise.IsLoopback()) {
		return fmt.Errorf("%w (bind %s, advertise %s)", ErrKeyRequired, bind, advertise)
	}
	out.AdvertiseAddr = advertise.String()
	return nil
}
