package serve

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/httpapi/metrics"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/store"
)

// This file connects the node to package backup, which writes the nightly backups of the school's data. It also makes a
// backup before an upgrade, and exports the metrics of backups.

// backupStopTime bounds the wait for a backup at a shutdown, so that a slow USB disk does not prevent the transfer of
// leadership.
const backupStopTime = 300 * time.Millisecond

func (n *running) backupConfig(c clock.Clock, key []byte) backup.Config {
	return backup.Config{
		Clock: c, Rand: rand.Reader, Log: n.log, DataDir: n.DataDir, Version: n.proc.Version, Key: key,
		MinFree: uint64(n.MinFreeMiB) << 20, Free: datadir.Free, Dir: n.BackupDir, IsLive: isLive,
	}
}

// isLive implements backup.Config.IsLive. A new cluster that awaits a restore is not live, and neither is a restored
// copy that awaits confirmation. Their backups would have new dates, and be mistaken for the school's newest.
func isLive(tx *store.ReadTx) (bool, error) {
	if err := cluster.CheckEmpty(tx); !errors.Is(err, cluster.ErrNotEmpty) {
		return false, err
	}
	isCopy, err := backups.IsCopy(tx)
	if err != nil {
		return false, err
	}
	return !isCopy && founded(tx), nil
}

// backUpBeforeUpgrade backs up the state if this start upgrades the node. It only logs a failure, because accepting
// check-ins matters more than this backup.
func (n *running) backUpBeforeUpgrade(ctx context.Context) {
	keys, err := n.keys.BackupKeys()
	if err == nil {
		err = backup.BeforeUpgrade(ctx, n.backupConfig(n.machine, keys[0]), n.NodeID)
	}
	if err != nil {
		n.log.Error("cannot make a backup before the upgrade: a rollback needs the last nightly backup", "error", err)
	}
}

// newBackups creates n.keeper, which makes this node's backups, and returns the backup service for the HTTP API.
func (n *running) newBackups(keys [][]byte, measure *metrics.Metrics) (*backups.Backups, error) {
	b := &backups.Backups{Log: n.log, IsSample: n.Demo || n.sample != nil}
	// Offer each cluster key for the printed recovery sheet, unless the node uses the public development key.
	if !n.keys.Insecure() {
		for i, groups := range n.keys.Paper() {
			key := backups.Key{ID: store.FingerprintOf(keys[i]), Groups: func() []string { return groups }}
			b.Keys = append(b.Keys, key)
		}
	}

	config := n.backupConfig(n.clock, keys[0])
	config.Cluster, config.Offset = n.node, n.backupOffset()
	var err error
	n.keeper, err = backup.New(config)
	if err != nil {
		return nil, err
	}
	b.Keeper = n.keeper
	return b, measure.Register(n.backupCollector())
}

// runBackups makes backups until ctx ends.
func (n *running) runBackups(ctx context.Context) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		n.keeper.Run(ctx)
	}()
	<-ctx.Done()
	select {
	case <-done:
	case <-time.After(backupStopTime):
		n.log.Warn("timed out stopping a backup: the next start repeats it")
	}
}

// backupCollector exports the result of this node's nightly backups.
func (n *running) backupCollector() collector {
	return func(to chan<- prometheus.Metric) {
		send := func(name, help string, value float64) {
			desc := prometheus.NewDesc("hadir_backup_"+name, help, nil, nil)
			to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value)
		}
		r := n.keeper.Result()
		send("nightly", "0 while the school is empty or a restored copy, else 1.", gaugeOf(!r.Since.IsZero()))
		send("age_seconds", "Time without a backup on this node while nightly backups were due.",
			r.Age(n.clock.Now()).Seconds())
		send("failed", "1 if the last backup of this node failed.", gaugeOf(r.Fault != ""))
	}
}
