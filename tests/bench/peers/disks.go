package main

import (
	"errors"
	"time"

	"github.com/hadir-school/hadir/tests/bench/slow"
)

// disks contains a slow disk for each node. It is nil on fast hardware, because intercepting a sync takes time.
type disks []*slow.Disk

func newDisks() (disks, error) {
	var all disks
	for range allNodes {
		d, err := slow.NewDisk()
		if err != nil {
			return nil, errors.Join(err, all.close())
		}
		all = append(all, d)
	}
	return all, nil
}

// wrapper returns the prefix of a node's command line.
func (ds disks) wrapper(node int) []string {
	if ds == nil {
		return nil
	}
	return ds[node].Wrapper()
}

func (ds disks) setDelay(delay time.Duration) {
	for _, d := range ds {
		d.SetDelay(delay)
	}
}

// meanSyncs returns the number of syncs per node so far.
func (ds disks) meanSyncs() float64 {
	var sum int64
	for _, d := range ds {
		sum += d.Syncs()
	}
	return float64(sum) / float64(len(ds))
}

func (ds disks) close() (err error) {
	for _, d := range ds {
		err = errors.Join(err, d.Close())
	}
	return err
}
