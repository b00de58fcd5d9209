package main

import (
	"context"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

const (
	countedTime   = time.Minute
	countedPhones = 10
	loadDevices   = 16 // one may send only 100 check-ins per second to a node
)

// healthyLoad is one row of the second table.
type healthyLoad struct {
	name      string
	rate      int // of the check-ins of other clients, per second
	isProxied bool
}

func allLoads() (all []healthyLoad) {
	for _, isProxied := range []bool{false, true} {
		route := routeNames[isProxied]
		all = append(all,
			healthyLoad{route + ", quiet", 1, isProxied},
			healthyLoad{route + ", loaded", 1500, isProxied})
	}
	return all
}

const recordRequests = `window.requests = [], new PerformanceObserver((list) => {
	requests.push(...list.getEntries().map(({name}) => name));
}).observe({type: "resource"}), true`

// countRequests returns the number of all requests, and that of the probes, the copies and those to another server.
const countRequests = `[requests.length, requests.filter((url) => /readyz|failover=/.test(url)).length +
	requests.filter((url) => url.endsWith("/checkins")).slice(1).length]`

// count counts the requests of a dashboard and of phones that press in turn, and returns the cells of the row.
func (b *bench) count(ctx context.Context, program string, c healthyLoad) (string, error) {
	s := &site{browser: b.browser, pupils: 1500}
	defer s.close()
	if err := s.start(ctx, program, c.isProxied); err != nil {
		return "", err
	}
	dashboard, phones, err := s.openPages(ctx, s.Nodes[0], countedPhones)
	if err != nil {
		return "", err
	}
	background, err := s.loadByDevices(ctx, c.rate)
	if err != nil {
		return "", err
	}
	pages := append([]*chromium.Page{dashboard}, phones...)
	for i, p := range pages {
		script := recordRequests
		if p != dashboard {
			at := time.Now().Add(countedTime * time.Duration(i) / time.Duration(len(pages)))
			script += "," + fmt.Sprintf(pressAt, at.UnixMilli(), giveUpAfter.Milliseconds())
		}
		if _, err := chromium.Eval[bool](p, script); err != nil {
			return "", err
		}
	}

	others := s.Load(background)
	err = clock.Sleep(ctx, clock.System{}, countedTime, nil)
	ops := others.Stop()
	if err != nil {
		return "", err
	}
	var all, extra int
	for _, p := range pages {
		counts, err := chromium.Eval[[2]int](p, countRequests)
		if err != nil {
			return "", err
		}
		all, extra = all+counts[0], extra+counts[1]
	}
	return fmt.Sprintf("%.0f | %d | %d", float64(len(ops))/countedTime.Seconds(), all, extra), nil
}

// loadByDevices returns a load that several new devices share, so that no rate limit refuses a check-in.
func (s *site) loadByDevices(ctx context.Context, rate int) (load.Config, error) {
	senders := make([]api.Client, loadDevices)
	for i := range senders {
		device, err := s.Admin.AddDevice(ctx, fmt.Sprint("gate ", i))
		if err != nil {
			return load.Config{}, err
		}
		senders[i] = device.Client
	}

	prepare := func(_ context.Context, op *load.Op) (api.Client, api.CheckIn) {
		return senders[op.User%loadDevices], api.CheckIn{Type: op.Type, UserID: op.User}
	}
	return load.Config{Rate: rate, MaxOpen: 256, Prepare: prepare}, nil
}
