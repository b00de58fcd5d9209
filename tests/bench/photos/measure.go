package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/bench"
	"github.com/hadir-school/hadir/tests/bench/slow"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const mib = 1 << 20

// sendersFor returns how many pupils send n photos together. A pupil's uploads must not overlap.
func sendersFor(n int) int { return max(min(n, 20), n/attendance.MaxFamilyPhotos+1) }

func measureSize(ctx context.Context, c config, dir string) error {
	s, err := startSite(ctx, c, dir, 3)
	if err != nil {
		return err
	}
	defer s.Close()
	if err := s.addNotes(ctx, sendersFor(c.photos), c.photos); err != nil {
		return err
	}
	if err := s.printSize(ctx, fmt.Sprintf("%d pupils without photos", c.people)); err != nil {
		return err
	}

	stored := 0
	for i, n := range s.notes {
		file, err := letter(false, i)
		if err != nil {
			return err
		}
		if err := n.addPhoto(ctx, file); err != nil {
			return err
		}
		image, err := n.sender.Photo(ctx, n.id)
		if err != nil {
			return err
		}
		stored += len(image)
	}
	return s.printSize(ctx, fmt.Sprintf("with %d photos of %.1f MiB together", c.photos, float64(stored)/mib))
}

// printSize prints the sizes of the first node's state and of its backup. bbolt grows its file in large steps
// without writing them, so the size of the state is that of its blocks.
func (s *site) printSize(ctx context.Context, row string) error {
	if err := s.Healthy(ctx); err != nil {
		return err
	}
	var state syscall.Stat_t
	if err := syscall.Stat(filepath.Join(s.Nodes[0].Dir, "state.db"), &state); err != nil {
		return err
	}
	backup, err := s.Admin.Backup(ctx, false)
	if err != nil {
		return err
	}
	defer backup.Close()
	size, err := io.Copy(io.Discard, backup)
	if err != nil {
		return err
	}
	fmt.Printf("size: %s: state.db %.1f MiB, backup %.2f MiB\n", row, float64(512*state.Blocks)/mib, float64(size)/mib)
	return nil
}

// morning is a site with a gate, and the file of the photos that arrive during one load.
type morning struct {
	*site
	config
	checkIn func(ctx context.Context, node int) (status int, err error)
	file    []byte
}

func startMorning(ctx context.Context, c config, dir string) (*morning, error) {
	file, err := letter(c.isUnscaled, 1)
	if err != nil {
		return nil, err
	}
	s, err := startSite(ctx, c, dir, 3)
	if err != nil {
		return nil, err
	}
	photos := max(len(s.Nodes), int(c.duration.Minutes()*float64(c.perMinute)))
	gate, errGate := s.Admin.AddDevice(ctx, "gate")
	people, errPeople := s.Admin.People(ctx)
	if err := errors.Join(errGate, errPeople, s.addNotes(ctx, sendersFor(photos), photos)); err != nil {
		s.Close()
		return nil, err
	}
	gates := slices.Repeat([]api.Client{gate.Client}, len(s.Nodes))
	return &morning{s, c, bench.CheckIns(gates, s.URLs(), bench.Everyone(people)), file}, nil
}

// load sends check-ins to all nodes in turn, and prints their latency. Meanwhile it sends the photos of some notes, in
// evenly spaced bursts of atOnce.
func (m *morning) load(ctx context.Context, row string, notes []note, atOnce int) error {
	before, err := m.term(ctx)
	if err != nil {
		return err
	}

	var uploads errgroup.Group
	uploadTimes := make([]time.Duration, len(notes))
	for i, n := range notes {
		uploads.Go(func() error {
			// The uploads follow a fixed schedule, because their rate is the load under measurement.
			time.Sleep(m.duration * time.Duration(i-i%atOnce) / time.Duration(len(notes)))
			begun := time.Now()
			defer func() { uploadTimes[i] = time.Since(begun) }()
			return n.addPhoto(ctx, m.file)
		})
	}
	var undecided atomic.Int64
	took, errLoad := harness.OpenLoop(m.rate, max(1, m.rate*int(m.duration.Seconds())), func(i int) error {
		status, err := m.checkIn(ctx, i%len(m.Nodes))
		if err != nil {
			return err
		}
		if status != http.StatusCreated && status != http.StatusConflict {
			undecided.Add(1)
		}
		return nil
	})
	errUploads := uploads.Wait()
	after, err := m.term(ctx)
	if err := errors.Join(errLoad, err); err != nil {
		return err
	}

	fmt.Printf("%s: %d check-ins, %d not decided at once; p50 %.0f ms, p99 %.0f ms; %d elections; %d photos",
		row, len(took), undecided.Load(), harness.Millis(took[len(took)/2]), harness.Millis(took[len(took)*99/100]),
		after-before, len(notes))
	if len(notes) > 0 {
		fmt.Printf(", the slowest in %.1f s", slices.Max(uploadTimes).Seconds())
	}
	fmt.Println()
	return errUploads
}

func measureCheckIns(ctx context.Context, c config, dir string) error {
	m, err := startMorning(ctx, c, dir)
	if err != nil {
		return err
	}
	defer m.Close()
	return errors.Join(m.load(ctx, "checkins", nil, 1), m.load(ctx, "checkins", m.notes, 1))
}

// measureLink sends a photo to each node at the same moment, which is the worst case for the link.
func measureLink(ctx context.Context, c config, dir string) error {
	m, err := startMorning(ctx, c, dir)
	if err != nil {
		return err
	}
	defer m.Close()

	var addresses []string
	for _, n := range m.Nodes {
		addresses = append(addresses, n.Peer, n.Gossip)
	}
	link, err := slow.NewThinLink(addresses, 1000*c.kbit)
	if err != nil {
		return err
	}
	return errors.Join(m.load(ctx, fmt.Sprintf("link of %d kbit/s", c.kbit), m.notes, len(m.Nodes)), link.Close())
}

// hostedEnv is the environment that deploy/host/hadir@.service gives a school.
var hostedEnv = []string{"GOMEMLIMIT=400MiB", "GOMAXPROCS=1", "GOGC=50"}

func measureMemory(ctx context.Context, c config, dir string) error {
	file, err := letter(true, 1)
	if err != nil {
		return err
	}
	s, err := startSite(ctx, c, dir, 1, hostedEnv...)
	if err != nil {
		return err
	}
	defer s.Close()
	// The restart returns the memory of the sign-ins.
	if err := errors.Join(s.addNotes(ctx, c.atOnce, c.atOnce), s.Reopen(ctx)); err != nil {
		return err
	}
	idle, _, err := s.Nodes[0].Proc().Memory()
	if err != nil {
		return err
	}

	var uploads errgroup.Group
	for _, n := range s.notes {
		uploads.Go(func() error { return n.addPhoto(ctx, file) })
	}
	result := make(chan error, 1)
	go func() { result <- uploads.Wait() }()
	var peak float64
	for len(result) == 0 {
		own, _, err := s.Nodes[0].Proc().Memory()
		if err != nil {
			return err
		}
		peak = max(peak, own)
		time.Sleep(2 * time.Millisecond) // the interval between two samples of the memory
	}
	fmt.Printf("memory: %d uploads of %.1f MiB at once: %.0f MiB before, at most %.0f MiB, without mapped files\n",
		c.atOnce, float64(len(file))/mib, idle, peak)
	return <-result
}
