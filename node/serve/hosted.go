package serve

import (
	"context"
	"fmt"
	"hash/crc32"
	"net/url"
	"strings"
	"time"

	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/node/setup"
	"github.com/hadir-school/hadir/school/site/hosting"
)

// applyHosting validates --hosted, and sets the defaults that follow from it. A hosted node is alone, so raft and
// gossip take any free ports on the loopback address. Its name does not reveal the machine's.
func (o *Options) applyHosting() error {
	if o.Hosted == "" {
		if setup.IsSocket(o.HTTPAddr) || setup.IsSocket(o.MachineAddr) || o.Operator != "" || o.PrivateGateway {
			return &UsageError{"unix: addresses, --operator and --private-gateway need --hosted"}
		}
		return nil
	}

	u, err := url.Parse(o.Hosted)
	if err != nil || u.Hostname() == "" || !strings.EqualFold("https://"+u.Host, strings.TrimSuffix(o.Hosted, "/")) {
		return &UsageError{fmt.Sprintf("--hosted %q is not an address with HTTPS: give it as https://NAME", o.Hosted)}
	}
	if strings.TrimSpace(o.Operator) == "" {
		return &UsageError{"--hosted needs --operator: give the name and the number that the school calls"}
	}
	if o.namesCluster() || o.TLSCert != "" {
		return &UsageError{"--hosted runs one server behind a proxy: remove the flags for a cluster, " +
			"its first administrator and its certificate"}
	}

	o.Hosted = "https://" + strings.ToLower(u.Host)
	o.HTTPAdvertise = o.Hosted
	o.setDefault("node-id", &o.NodeID, "server")
	o.setDefault("peer-addr", &o.PeerAddr, "127.0.0.1:0")
	o.setDefault("gossip-addr", &o.GossipAddr, "127.0.0.1:0")
	if len(o.TrustedProxies) == 0 {
		o.TrustedProxies = []string{"127.0.0.0/8", "::1"}
	}
	if len(o.MachinesFrom) == 0 {
		o.MachineAddr = ""
	}
	return nil
}

// setDefault sets a flag that was not given, which then wins over the stored choices.
func (o *Options) setDefault(flag string, field *string, value string) {
	if !o.isGiven(flag) {
		*field, o.Given = value, append(o.Given, flag)
	}
}

// hosting returns the zero value for a node that is not hosted.
func (o *Options) hosting() hosting.Hosting {
	if o.Hosted == "" {
		return hosting.Hosting{}
	}
	return hosting.Hosting{
		URL: o.Hosted, Operator: o.Operator, AllowsPrivateGateway: o.PrivateGateway, HasMachines: o.MachineAddr != "",
	}
}

// backupOffset spreads the nightly backups of hosted schools from 00:00 to 04:00, by their addresses.
func (o *Options) backupOffset() time.Duration {
	if o.Hosted == "" {
		return 0
	}
	const minutes = 2 * backup.Hour * 60
	return time.Duration(crc32.ChecksumIEEE([]byte(o.Hosted))%minutes)*time.Minute - backup.Hour*time.Hour
}

// upkeep returns what the operator of this machine may ask of the node.
func (n *running) upkeep() local.Upkeep {
	return local.Upkeep{
		Version: n.proc.Version, IsHosted: n.Hosted != "", Time: n.node, Backup: n.keeper.Current,
		Findings: func(ctx context.Context) []local.Finding {
			found, err := n.api.OperatorFindings(ctx)
			if err != nil { // The findings then include that a part is unreadable.
				n.log.Warn("cannot read a part of the verdict", "error", err)
			}
			all := make([]local.Finding, len(found))
			for i, f := range found {
				all[i] = local.Finding(f)
			}
			return all
		},
	}
}
