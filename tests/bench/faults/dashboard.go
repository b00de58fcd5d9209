package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// sample is what the dashboard shows at one moment.
type sample struct {
	At    int64  `json:"at"`    // in Unix milliseconds
	Seq   uint64 `json:"seq"`   // of the last event that it includes
	Warns bool   `json:"warns"` // that it may be out of date
}

const recordSamples = `window.samples = [];
setInterval(() => samples.push({
	at: Date.now(),
	seq: Number(document.querySelector(".board [data-seq]").dataset.seq),
	warns: document.querySelector(".board.lost, .board .alert[data-seq], #sync[aria-live=polite]") !== null,
}), 50);
true`

// openDashboard opens the dashboard through nginx until a node serves its stream, and starts to record samples.
func (s *site) openDashboard(ctx context.Context, b *chromium.Browser, node string) (*chromium.Page, error) {
	device, err := b.Device(chromium.Desktop)
	if err != nil {
		return nil, err
	}
	s.stops = append(s.stops, device.Close)
	p, err := device.Page()
	if err != nil {
		return nil, err
	}
	if _, err := p.Open(s.nginx.URL + "/"); err != nil {
		return nil, err
	}
	setCookie := fmt.Sprintf("document.cookie = %q", "hadir_session="+s.admin.Token)
	if _, err := chromium.Eval[string](p, setCookie); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	err = api.Await(ctx, func() error {
		if _, err := p.Open(s.nginx.URL + "/dashboard"); err != nil {
			return err
		}
		if err := p.Await(ctx, `document.querySelector("#sync[data-state=live]")`); err != nil {
			return err
		}
		if p.Stream() != node {
			return errors.Join(errors.New("another node serves the stream"), s.skipTurns(ctx))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	_, err = chromium.Eval[bool](p, recordSamples)
	return p, err
}

// skipTurns advances the round robin of nginx at random. Otherwise each reload could get its stream from the same node.
func (s *site) skipTurns(ctx context.Context) error {
	for range rand.IntN(len(s.Nodes)) {
		if err := s.admin.Ready(ctx); err != nil {
			return err
		}
	}
	return nil
}

// lag is the age, at one moment, of the oldest accepted check-in that the dashboard does not show.
type lag struct {
	at    time.Time
	age   time.Duration
	warns bool
}

// readDashboard returns the lag at each sample.
func readDashboard(p *chromium.Page, checkIns []*load.Op) ([]lag, error) {
	samples, err := chromium.Eval[[]sample](p, "samples")
	if err != nil {
		return nil, err
	}
	if faults := p.Faults(); len(faults) > 0 {
		return nil, fmt.Errorf("the dashboard has errors: %q", faults)
	}

	var all []lag
	for _, s := range samples {
		l := lag{at: time.UnixMilli(s.At), warns: s.Warns}
		for _, op := range checkIns {
			if op.Status == load.Accepted && op.Answer.Seq > s.Seq {
				l.age = max(l.age, l.at.Sub(op.End))
			}
		}
		all = append(all, l)
	}
	return all, nil
}
