package serve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/advice"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/node/setup"
	"github.com/hadir-school/hadir/node/textfile"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/school/site/hosting"
)

// A hosted school is one of many that hadir host runs on one machine, behind a shared proxy; see package host. The
// operator is the person who runs that machine. This file contains what differs for a node that runs with --hosted.

// applyHosting validates --hosted, and sets the defaults that follow from it. By default, raft and gossip take
// any free ports on the loopback address, and the node's name does not reveal the machine's.
func (o *Options) applyHosting() error {
	if o.Hosted == "" {
		if len(o.MachinesFrom) > 0 {
			return &UsageError{"--machines-from needs --hosted: remove it, as each machine has a confirmed address"}
		}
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
	if o.foundsCluster() || o.NonVoter || o.TLSCert != "" {
		return &UsageError{"--hosted runs behind a proxy, and creates its school in the setup: remove the flags for " +
			"a new cluster, a replica, the first administrator and the certificate"}
	}
	// The remaining cluster flags are for a school with nodes on several machines.
	if o.hasClusterFlags() && (len(o.Join) == 0 || !o.isGiven("peer-addr") || !o.isGiven("gossip-addr")) {
		return &UsageError{"a hosted school on several machines needs --join, --peer-addr and --gossip-addr"}
	}

	// Set the defaults. The proxy connects from this machine. Attendance machines, such as fingerprint readers, are
	// served only if the operator has listed their networks.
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

// storeHostedJoin stores a hosted node's --join addresses and cluster key in its data directory, as hadir join does.
// hadir host reads the key from there when it uploads the school's backups.
func (o *Options) storeHostedJoin() error {
	if o.Hosted == "" || len(o.Join) == 0 {
		return nil
	}
	c, err := choices.Load(o.DataDir)
	if err != nil && !errors.Is(err, choices.ErrNone) {
		return err
	}
	if c.Founding != nil { // A restore founds a cluster, with the key of its backup.
		o.Join = nil
		o.ClusterKey, o.ClusterKeyFile = "", ""
		return nil
	}

	key := o.ClusterKey
	if key == "" {
		key, err = textfile.ReadValues(cmp.Or(o.ClusterKeyFile, choices.KeyPath(o.DataDir)))
		if err != nil {
			return fmt.Errorf("--join needs the school's key in --cluster-key or --cluster-key-file: %w", err)
		}
	}
	if _, err := transport.ParseKeys(key); err != nil {
		return &UsageError{fmt.Sprintf("cannot read the school's key: %s: copy it from the first host", err)}
	}

	err = choices.Create(o.DataDir, choices.Choices{Node: o.NodeID, Join: o.Join}, key)
	if errors.Is(err, choices.ErrSetUp) {
		return choices.SaveKey(o.DataDir, key)
	}
	return err
}

// advisedError wraps an error, and replaces its text.
type advisedError struct {
	error
	text string
}

func (e advisedError) Error() string { return e.text }

func (e advisedError) Unwrap() error { return e.error }

// adviseOperator extends an error that stops a hosted node with the command that restores the school. It leaves errors
// with another known remedy unchanged. It replaces the advice to move the data directory away, because on a host that
// path is only a symbolic link.
func (o *Options) adviseOperator(err error) error {
	if o.Hosted == "" || ExitCode(err) == ExitUsage {
		return err
	}
	remedy := "run hadir host restore --school " + o.hosting().Name()
	if text := err.Error(); strings.Contains(text, advice.NewNode) {
		return advisedError{err, strings.ReplaceAll(text, advice.NewNode, remedy)}
	}
	if hintFor(err) != "" {
		return err
	}
	return fmt.Errorf("%w; if the school's data stays unusable, %s", err, remedy)
}

// setDefault sets the value of a flag that was not given. It marks the flag as given, so that the value takes
// precedence over the stored choices.
func (o *Options) setDefault(flag string, field *string, value string) {
	if !o.isGiven(flag) {
		*field, o.Given = value, append(o.Given, flag)
	}
}

// hosting describes how the node is hosted. It returns the zero value for a node that is not hosted.
func (o *Options) hosting() hosting.Hosting {
	if o.Hosted == "" {
		return hosting.Hosting{}
	}
	return hosting.Hosting{
		URL: o.Hosted, Operator: o.Operator, AllowsPrivateGateway: o.PrivateGateway, HasMachines: o.MachineAddr != "",
	}
}

// backupOffset returns how far the nightly backup is moved from its usual time, 02:00. A hash of the school's URL
// spreads the backups of hosted schools from 00:00 to 04:00.
func (o *Options) backupOffset() time.Duration {
	if o.Hosted == "" {
		return 0
	}
	const minutes = 2 * backup.Hour * 60
	return time.Duration(crc32.ChecksumIEEE([]byte(o.Hosted))%minutes)*time.Minute - backup.Hour*time.Hour
}

// upkeep returns the maintenance functions that package local offers to the machine's operator.
func (n *running) upkeep() local.Upkeep {
	return local.Upkeep{
		Version: n.proc.Version, IsHosted: n.Hosted != "", Time: n.node, Backup: n.keeper.Current,
		Confirm: func(ctx context.Context) error { return backups.ConfirmAsSystem(ctx, n.items) },
		Findings: func(ctx context.Context) []local.Finding {
			found, err := n.api.OperatorFindings(ctx)
			if err != nil { // The findings (health problems) then report the unreadable part, too.
				n.log.Warn("cannot compute part of the health status", "error", err)
			}
			all := make([]local.Finding, len(found))
			for i, f := range found {
				all[i] = local.Finding(f)
			}
			return slices.Concat(all, n.voteFindings(), n.refused.findings(time.Now()))
		},
	}
}

// voteFindings warns the operator while a school that should run on three hosts would not survive the loss of one.
func (n *running) voteFindings() []local.Finding {
	const minVoters = 3
	var voters int
	for _, node := range n.node.Status().Nodes {
		if node.Voter {
			voters++
		}
	}
	// Only a school on several hosts runs with --join.
	if !n.isGiven("join") || voters >= minVoters {
		return nil
	}
	const text = "Fewer than three of its nodes have a vote, so it would not survive the loss of a host."
	return []local.Finding{{Key: "few_voters", Level: health.Warning, Text: text}}
}
