package serve

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"
	_ "time/tzdata" // a school's server or a container may have no time zones

	"github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/export"
	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/node/certs/https"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/node/setup"
	"github.com/hadir-school/hadir/node/textfile"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/store"
)

// RedisHelp is the help text of --redis-url. The parser needs it as the variable redis_help.
const RedisHelp = "Redis for second copies of queued check-ins, for jobs, and for cached downloads: " +
	"redis://user:password@host:6379/0. Other users of this machine can see the password: prefer --redis-url-file."

// Options are the flags of hadir serve.
type Options struct {
	NodeID            string        `help:"Name of this node, unique in the cluster." default:"${hostname}"`
	DataDir           string        `help:"Directory for the data of this node." default:"./data"`
	BackupDir         string        `help:"Default folder for backups. Default: in --data-dir." placeholder:"DIR"`
	HTTPAddr          string        `help:"Address of the pages and the API. Hosted: or unix:PATH." default:":8080"`
	HTTPAdvertise     string        `help:"URL at which people reach this node. Default: --http-addr with the host name." placeholder:"URL"`
	MachineAddr       string        `help:"Address for attendance machines (ZKTeco ADMS), such as :8090. It is plain HTTP without a secret: let only the machines reach it. Default: none." placeholder:"HOST:PORT"`
	MachinesFrom      []string      `help:"With --hosted: networks of the attendance machines." placeholder:"CIDR"`
	Hosted            string        `help:"URL of a school that hadir host runs behind a proxy." placeholder:"URL"`
	Operator          string        `help:"Whom a hosted school calls: a name and a number." placeholder:"TEXT"`
	PrivateGateway    bool          `help:"Let a hosted school use a gateway at a private address."`
	OutsideAddr       string        `help:"Loopback address for the tunnel of From home." default:"127.0.0.1:8480"`
	PeerAddr          string        `help:"Address for the other nodes (raft and node RPC)." default:":7400"`
	PeerAdvertise     string        `help:"Address at which the other nodes reach --peer-addr." placeholder:"HOST:PORT"`
	GossipAddr        string        `help:"Address for discovering the other nodes, TCP and UDP." default:":7946"`
	GossipAdvertise   string        `help:"Address at which the other nodes reach --gossip-addr." placeholder:"HOST:PORT"`
	Join              []string      `help:"Gossip addresses of the nodes, separated by commas. This node may be among them." placeholder:"HOST:PORT"`
	BootstrapExpect   int           `help:"Number of new nodes that found a cluster together, the same on each. 0: join an existing cluster." default:"0"`
	NonVoter          bool          `help:"Start a new node as a permanent read replica: it serves reads and streams, and has no vote."`
	MinFreeMiB        uint32        `name:"min-free-mib" help:"Minimum free disk space for the data directory, in MiB. With less, the node accepts no changes." default:"256"`
	LogStore          string        `help:"Where the raft log is: wal (segment files, one flush for each write) or boltdb (raft.db, two). A log in the other place is moved." enum:"wal,boltdb" default:"wal"`
	ClusterKey        string        `help:"Cluster key from hadir keygen. Other users of this machine can see it: prefer --cluster-key-file." placeholder:"KEY" xor:"key"`
	ClusterKeyFile    string        `help:"File with the cluster key. It has several lines while the key is changed." placeholder:"FILE" xor:"key"`
	ExportURL         []string      `help:"Database to export events to: mysql://user:password@host:3306/database, or sqlite:///path, where {node} stands for the name of this node. Repeatable. Other users of this machine can see the password: prefer --export-url-file." placeholder:"URL" sep:" "`
	ExportURLFile     string        `help:"File with export URLs, one per line." placeholder:"FILE"`
	RedisURL          string        `name:"redis-url" help:"${redis_help}" placeholder:"URL" xor:"redis"`
	RedisURLFile      string        `name:"redis-url-file" help:"File with the Redis URL." placeholder:"FILE" xor:"redis"`
	WebhookFile       string        `help:"File with webhooks, one per line: name, URL, secret, event kinds or all, and private to allow private addresses. The same on every node." placeholder:"FILE"`
	TimeZone          string        `help:"Time zone of the school, for a new cluster." default:"Asia/Jakarta"`
	TrustClock        bool          `help:"Accept a clock up to 720 days after the last stored time, instead of 100."`
	RaftMultiplier    int           `help:"Factor for the timeouts of raft and of the disk, for slow machines, 1 … 20." default:"1"`
	AdminEmail        string        `help:"Email address of the first administrator, for a new cluster." placeholder:"EMAIL"`
	AdminPasswordFile string        `help:"File with the password of the first administrator." placeholder:"FILE"`
	TLSCert           string        `name:"tls-cert" help:"Certificate file for HTTPS (PEM). SIGHUP reads it and its key again." placeholder:"FILE"`
	TLSKey            string        `name:"tls-key" help:"Key file of the certificate (PEM)." placeholder:"FILE"`
	TrustedProxies    []string      `help:"Networks of trusted HTTPS proxies, separated by commas." placeholder:"CIDR"`
	MetricsAllow      []string      `help:"Networks that read /metrics without the token of an administrator, separated by commas. Requests through a proxy always need one." default:"127.0.0.0/8,::1"`
	StreamPerPerson   uint16        `help:"Maximum number of stream connections of one person to this node." default:"5"`
	StreamClients     uint16        `help:"Maximum number of stream connections to this node." default:"5000"`
	LogLevel          string        `help:"Minimum log level: debug, info, warn or error." enum:"debug,info,warn,error" default:"info"`
	LogFormat         string        `help:"Log format: text or json." enum:"text,json" default:"text"`
	DebugAddr         string        `help:"Address for /debug/pprof. Default: none." placeholder:"HOST:PORT"`
	Demo              bool          `help:"Show demo controls on the cluster page to administrators."`
	SnapshotKiB       uint32        `name:"snapshot-kib" hidden:"" help:"Log growth in KiB after which a snapshot is taken, independent of the size of the state. 0: default."`
	Stabilization     time.Duration `hidden:"" help:"How long a new node must keep up before it gets a vote. 0: default."`
	TrailingLogs      uint32        `hidden:"" help:"Number of log entries to keep after a snapshot. 0: default."`
	DemoPeopleFile    string        `hidden:"" help:"Sample people for a new cluster, from hadir demo." placeholder:"FILE"`

	// TimeZoneGiven distinguishes a chosen TimeZone from the default.
	TimeZoneGiven bool `kong:"-"`
	// Given names the flags that the command line or a variable has set. They win over the stored choices.
	Given []string `kong:"-"`
	// Chosen is what /setup or hadir join has stored; nil for a node that runs by flags alone. Run sets it.
	Chosen *choices.Choices `kong:"-"`

	webPorts  https.Ports // replace 80 and 443 in tests
	awaitsKey bool        // the setup has yet to create the cluster key
}

// settings are the validated options and the content of their files.
type settings struct {
	Options
	setup           setup.Result // zero unless this process has served the setup
	host            string       // name or address under which this machine announces itself at the start
	password        string       // the first administrator's password
	keys            transport.Keys
	zone            *time.Location
	sample          *sample.School // nil without --demo-people-file
	tls             *tls.Config
	cert            atomic.Pointer[tls.Certificate] // replaced by SIGHUP
	proxies         []netip.Prefix
	scrapers        []netip.Prefix  // networks that may read /metrics without a token
	machineNetworks []netip.Prefix  // networks of the attendance machines
	redis           *redis.Options  // nil without Redis
	targets         []export.Target // databases to which events are exported
	hooks           []webhook.Hook
}

// snapshotPolicy returns the default policy with the changes of the hidden flags.
func (o *Options) snapshotPolicy() cluster.SnapshotPolicy {
	p := cluster.SnapshotPolicy{Trailing: uint64(o.TrailingLogs)}
	if o.SnapshotKiB > 0 {
		// A share of almost zero makes the state's size irrelevant. Zero would select the default.
		p.MinGrowth, p.Share = int64(o.SnapshotKiB)<<10, 1e-9
	}
	return p
}

// resolve validates the options and reads their files, before anything is opened or bound.
func (o Options) resolve(hostname string) (*settings, error) {
	p := &settings{Options: o}
	if err := errors.Join(p.checkAddrs(), p.readKey(), p.readRedis()); err != nil {
		return nil, err
	}
	if o.BackupDir != "" && o.Hosted != "" {
		return nil, &UsageError{"--backup-dir does not work with --hosted: hadir host copies backups from --data-dir"}
	}
	var err error
	if p.host, err = o.ownHost(hostname); err != nil {
		return nil, err
	}
	if p.zone, err = time.LoadLocation(o.TimeZone); err != nil || o.TimeZone == "" || o.TimeZone == "Local" {
		return nil, &UsageError{fmt.Sprintf("--time-zone %q is unknown: give a name such as Asia/Jakarta, Asia/Makassar or Asia/Jayapura", o.TimeZone)}
	}
	if p.proxies, err = parseNetworks("--trusted-proxies", o.TrustedProxies); err != nil {
		return nil, err
	}
	if p.scrapers, err = parseNetworks("--metrics-allow", o.MetricsAllow); err != nil {
		return nil, err
	}
	if p.machineNetworks, err = parseNetworks("--machines-from", o.MachinesFrom); err != nil {
		return nil, err
	}
	if err := errors.Join(p.readAdmin(), p.readCertificate(), p.readExports(), p.readWebhooks()); err != nil {
		return nil, err
	}
	if o.DemoPeopleFile != "" {
		if p.sample, err = sample.Read(o.DemoPeopleFile); err != nil {
			return nil, fmt.Errorf("--demo-people-file: %w", err)
		}
	}
	return p, nil
}

func parseNetworks(flag string, list []string) (networks []netip.Prefix, err error) {
	for _, s := range list {
		prefix, err := parsePrefix(s)
		if err != nil {
			return nil, &UsageError{fmt.Sprintf("%s: %q is not a network: give it as 10.0.0.0/8 or as one address", flag, s)}
		}
		networks = append(networks, prefix)
	}
	return networks, nil
}

func parsePrefix(s string) (netip.Prefix, error) {
	if ip, err := netip.ParseAddr(s); err == nil {
		return netip.PrefixFrom(ip, ip.BitLen()), nil
	}
	prefix, err := netip.ParsePrefix(s)
	if err != nil {
		return netip.Prefix{}, err
	}
	return prefix.Masked(), nil
}

func (p *settings) checkAddrs() error {
	if p.NodeID == "" {
		return &UsageError{"--node-id is empty: give this node a name"}
	}
	for _, a := range []struct {
		flag, addr string
		optional   bool
	}{
		{"--http-addr", p.HTTPAddr, false}, {"--peer-addr", p.PeerAddr, false}, {"--gossip-addr", p.GossipAddr, false},
		{"--peer-advertise", p.PeerAdvertise, true}, {"--gossip-advertise", p.GossipAdvertise, true},
		{"--debug-addr", p.DebugAddr, true}, {"--machine-addr", p.MachineAddr, true},
	} {
		if a.addr == "" && a.optional {
			continue
		}
		if err := checkAddr(a.flag, a.addr); err != nil {
			return err
		}
	}
	p.OutsideAddr = cmp.Or(p.OutsideAddr, defaultOutsideAddr)
	if err := checkOutsideAddr(p.OutsideAddr); err != nil {
		return err
	}
	if p.HTTPAdvertise != "" {
		return checkURL("--http-advertise", p.HTTPAdvertise)
	}
	return nil
}

// readKey reads the cluster key. Without a key, the node uses the development key, which is not secret. All its peer
// and gossip addresses must then be loopback addresses.
func (p *settings) readKey() error {
	text, from := p.ClusterKey, "--cluster-key"
	if p.ClusterKeyFile != "" {
		keys, err := textfile.ReadValues(p.ClusterKeyFile)
		if errors.Is(err, textfile.ErrUnclear) {
			return fmt.Errorf("--cluster-key-file: %w; for a new cluster, create a key with hadir keygen", err)
		} else if err != nil {
			return fmt.Errorf("--cluster-key-file: %w", err)
		}
		text, from = keys, "--cluster-key-file "+p.ClusterKeyFile
	}
	if text != "" || p.ClusterKeyFile != "" {
		var err error
		if p.keys, err = transport.ParseKeys(text); err != nil {
			return fmt.Errorf("%s: %s: create a key with hadir keygen", from, strings.TrimPrefix(err.Error(), "transport: "))
		}
		return nil
	}
	if p.awaitsKey {
		return nil
	}
	// No key was given, so check that no other machine can reach this node.
	p.keys = transport.DevelopmentKeys()
	type named struct{ flag, addr string }
	all := []named{
		{"--peer-addr", p.PeerAddr}, {"--peer-advertise", p.PeerAdvertise},
		{"--gossip-addr", p.GossipAddr}, {"--gossip-advertise", p.GossipAdvertise},
	}
	for _, seed := range p.Join {
		all = append(all, named{"--join", seed})
	}
	for _, a := range all {
		if a.addr != "" && !isLoopback(a.addr) {
			return &UsageError{fmt.Sprintf("%s %s is reachable from other machines, which needs a cluster key: run hadir keygen cluster.key and use "+
				"--cluster-key-file cluster.key on every node, or use 127.0.0.1:PORT", a.flag, a.addr)}
		}
	}
	return nil
}

// readAdmin reads the first administrator's password. Only a new cluster uses it, so a node that is already a member
// tolerates a missing file, and an unclear or weak password.
func (p *settings) readAdmin() error {
	if (p.AdminEmail == "") != (p.AdminPasswordFile == "") {
		return &UsageError{"--admin-email and --admin-password-file must be used together"}
	}
	if p.AdminPasswordFile == "" {
		return nil
	}
	text, err := textfile.ReadNewPassword(p.AdminPasswordFile)
	switch {
	case errors.Is(err, fs.ErrNotExist) && p.wasMember():
		// The same command line as at the first start, but the secret has been removed.
		p.AdminEmail = ""
		return nil
	case errors.Is(err, textfile.ErrUnclear) && p.wasMember():
		return nil // the cluster has its administrator, so the password is not used
	case err != nil:
		return fmt.Errorf("--admin-password-file: %w", err)
	}
	if err := password.Check(text); err != nil && !p.wasMember() {
		return &UsageError{fmt.Sprintf("--admin-password-file: %s: choose another one", err)}
	}
	p.password = text
	return nil
}

// wasMember reports whether this node has been a member of a cluster, which then has an administrator.
// Files alone prove nothing: a first start that failed leaves some.
func (p *settings) wasMember() bool {
	info, err := store.InspectNode(filepath.Join(p.DataDir, "node.db"))
	if errors.Is(err, fs.ErrNotExist) {
		return false
	}
	return err != nil || info.Member // An unreadable file counts as a member's; the start reports the error.
}
