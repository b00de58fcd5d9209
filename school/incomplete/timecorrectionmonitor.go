package incomplete

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// Replica is the part of the cluster that a TimeCorrectionMonitor uses. *cluster.Node implements it.
type Replica interface {
	TimeCorrections() []attendance.TimeCorrection
	Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error)
}

// TimeCorrectionMonitor tracks the days whose attendance is unreliable because the cluster's clock was wrong. A shift
// is a pending time correction, such as "move these check-ins back by seven hours"; it is unrelated to a work shift.
// Finding its days needs a scan of the events. TimeCorrectionMonitor does that in the background with a
// [TimeCorrectionIndex], so that no request waits for it.
//
// All exported fields are required.
type TimeCorrectionMonitor struct {
	Node  Replica
	Clock clock.Clock
	Log   *slog.Logger

	index  TimeCorrectionIndex // only Run uses it
	result atomic.Pointer[timeCorrectionResult]
}

// timeCorrectionResult is the outcome of an update: the corrections that were indexed, their days, and the school's
// time zone.
type timeCorrectionResult struct {
	corrections []attendance.TimeCorrection
	days        attendance.DaySet
	zone        attendance.Zone
}

// Run updates the index until ctx ends.
func (m *TimeCorrectionMonitor) Run(ctx context.Context) {
	for {
		m.Update(ctx)
		if clock.AwaitTick(ctx, m.Clock, interval, nil) != nil {
			return
		}
	}
}

// Update updates the index once. It must not be called while Run is running.
func (m *TimeCorrectionMonitor) Update(ctx context.Context) {
	_, err := m.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		if err := m.index.Follow(tx); err != nil {
			return err
		}
		m.result.Store(&timeCorrectionResult{m.index.corrections, m.index.days, tx.Params().Zone})
		return nil
	})
	if err != nil {
		m.result.Store(nil)
		m.Log.Debug("cannot read the days of pending time corrections", "error", err)
	}
}

// Shifted returns the days that pending time corrections affect. Until a new correction is indexed, it affects all
// days. Shifted may be called concurrently.
func (m *TimeCorrectionMonitor) Shifted() Shifted {
	corrections := m.Node.TimeCorrections()
	if len(corrections) == 0 {
		return Shifted{}
	}
	result := m.result.Load()
	if result == nil || !slices.Equal(result.corrections, corrections) {
		return Shifted{Days: attendance.DaySet{attendance.Always()}, HasToday: true}
	}
	today, _ := result.zone.Day(attendance.MillisOf(m.Clock.Now()))
	return Shifted{Days: result.days, HasToday: result.days.Overlaps(today.Only())}
}
