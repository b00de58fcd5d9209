package main

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

const (
	daysAYear = 200
	daysAWeek = 5
)

// school stores the check-ins of its days. It has no holidays, and its last day is yesterday.
type school struct {
	dir    string
	pupils int

	first time.Time     // of the first day
	day   int           // how many are stored
	ago   time.Duration // how far the node's clock is behind
}

func (s *school) perDay() int { return 2 * s.pupils }

// sinceFirst returns the time from the first day to another.
func sinceFirst(day int) time.Duration {
	return time.Duration(day/daysAWeek*7+day%daysAWeek) * 24 * time.Hour
}

// begin dates the first of so many days.
func (s *school) begin(days int) { s.first = time.Now().Add(-sinceFirst(days-1) - 24*time.Hour) }

// checkIns returns the arrivals and the departures of a day.
func (s *school) checkIns(day int) (all []attendance.Command) {
	for _, kind := range []attendance.Kind{attendance.In, attendance.Out} {
		for id := uint64(1); id <= uint64(s.pupils); id++ {
			all = append(all, attendance.Command{
				Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: id}, Node: "n1",
				Key: fmt.Sprintf("%016d-%d-%016d", day, kind, id), Body: attendance.CheckIn{UserID: id, Kind: kind},
			})
		}
	}
	return all
}

// storeInBatches stores the first days as the setup of the cluster, whose commands may have past times. To bound the
// memory, each run of the node gets one year. The setup never ends, so nothing gets the present time.
func (s *school) storeInBatches(days int) error {
	for s.day < days {
		until := min(days, s.day+daysAYear)
		cfg := s.withoutSnapshots()
		cfg.Founded = func(*store.ReadTx) bool { return false }
		cfg.Genesis = func() ([]cluster.Dated, error) { return s.dated(until), nil }
		err := withNode(cfg, func(ctx context.Context, n *cluster.Node) error {
			return awaitRecords(ctx, n, uint64(until*s.perDay()))
		})
		if err != nil {
			return err
		}
		s.day = until
		fmt.Printf("%d days are stored\n", s.day)
	}
	s.ago = time.Since(s.first.Add(sinceFirst(s.day - 1)))
	return nil
}

// dated returns the commands of the next days, and before the first day those that enrol the pupils.
func (s *school) dated(until int) (all []cluster.Dated) {
	for i := 0; s.day == 0 && i < s.pupils; i++ {
		email := fmt.Sprintf("pupil%d@example.test", i)
		put := attendance.PutUser{Name: "Pupil", Email: email, Role: attendance.Student, Active: new(true)}
		enrol := attendance.SystemCommand("", email, put)
		all = append(all, cluster.Dated{At: attendance.MillisOf(s.first), Command: enrol})
	}
	for day := s.day; day < until; day++ {
		for _, c := range s.checkIns(day) {
			all = append(all, cluster.Dated{At: attendance.MillisOf(s.first.Add(sinceFirst(day))), Command: c})
		}
	}
	return all
}

func awaitRecords(ctx context.Context, n *cluster.Node, want uint64) error {
	for {
		var records uint64
		_, err := n.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
			records = tx.Meta().Records
			return nil
		})
		if err != nil || records >= want {
			return err
		}
		if err := clock.Sleep(ctx, clock.System{}, 100*time.Millisecond, nil); err != nil {
			return fmt.Errorf("%d of %d records: %w", records, want, err)
		}
	}
}

// passGate stores the next days with one check-in in each entry. The node is started for each day.
func (s *school) passGate(days int) error {
	for range days {
		s.ago = time.Since(s.first.Add(sinceFirst(s.day)))
		err := withNode(s.withoutSnapshots(), func(ctx context.Context, n *cluster.Node) error {
			for _, c := range s.checkIns(s.day) {
				r, err := propose(ctx, n, c)
				if err != nil {
					return err
				}
				if r.Outcome.Status != attendance.AcceptedStatus {
					return fmt.Errorf("check-in was %s (%s)", r.Outcome.Status, r.Outcome.Reason)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		s.day++
	}
	return nil
}

// withoutSnapshots returns the configuration of a node that does not count the entries of its log.
func (s *school) withoutSnapshots() cluster.Config {
	cfg := s.config()
	cfg.Snapshots.Entries = math.MaxUint64
	return cfg
}

// snapshot runs the node until it has taken a snapshot, as it would have done during its years.
func (s *school) snapshot() error {
	cfg := s.config()
	cfg.Snapshots.Entries = 1
	return withNode(cfg, func(ctx context.Context, _ *cluster.Node) error {
		for {
			// The name of a finished snapshot ends with a digit.
			taken, err := filepath.Glob(filepath.Join(s.dir, datadir.Snapshots, "*[0-9]"))
			if err != nil || len(taken) > 0 {
				return err
			}
			if err := clock.Sleep(ctx, clock.System{}, 100*time.Millisecond, nil); err != nil {
				return fmt.Errorf("no snapshot: %w", err)
			}
		}
	})
}
