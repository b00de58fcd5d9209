package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// The times of ui/src/more.ts and of the templates.
const (
	gather      = 50 * time.Millisecond
	afterEvents = 500 * time.Millisecond
	pollEvery   = 10 * time.Second
	pulseEvery  = 5 * time.Second
)

// page is an open page. It follows the stream and requests its part as ui/src/more.ts does.
type page struct {
	client api.Client
	path   string
	group  uint64 // 0 for a page about the whole school

	mu       sync.Mutex
	due      time.Time // of the next refresh
	earliest time.Time // of one after a check-in
	index    uint64    // that it must show
	shown    []refresh
	wake     chan struct{}
}

// refresh is a response that a page has shown.
type refresh struct {
	at    time.Time
	index uint64
}

// run keeps the page open until ctx ends.
func (p *page) run(ctx context.Context) error {
	socket, err := p.client.Stream(ctx, url.Values{"topics": {"attendance,facts"}})
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, socket.Close)()
	p.wake, p.due = make(chan struct{}, 1), time.Now()
	errs := make(chan error, 2)
	go func() { errs <- p.follow(socket) }()
	go func() { errs <- p.poll(ctx) }()
	select {
	case <-ctx.Done():
	case err = <-errs:
	}
	if ctx.Err() != nil { // which ends both with an error
		return nil //nolint:nilerr // the page was closed
	}
	return fmt.Errorf("%s: %w", p.path, err)
}

// follow plans a refresh after each frame that concerns the page.
func (p *page) follow(socket *api.Socket) error {
	var lastFacts uint64
	for {
		f, err := socket.Next(time.Time{})
		if err != nil {
			return err
		}
		var frame struct {
			Index uint64
			Data  struct {
				Index, After uint64
				Groups       []uint64
			}
		}
		isCheckIn := f.T == "event" && strings.HasPrefix(f.Type, "attendance.")
		if !isCheckIn && f.T != "facts" {
			continue
		}
		if err := json.Unmarshal([]byte(f.Text), &frame); err != nil {
			return err
		}
		facts := frame.Data
		switch {
		case isCheckIn:
			p.plan(frame.Index, true)
		case p.group == 0, facts.After != lastFacts, facts.Groups == nil, slices.Contains(facts.Groups, p.group):
			p.plan(facts.Index, false)
		}
		lastFacts = cmp.Or(facts.Index, lastFacts)
	}
}

func (p *page) plan(index uint64, isCheckIn bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	due := time.Now().Add(gather)
	if isCheckIn && p.earliest.After(due) {
		due = p.earliest
	}
	if p.index = max(p.index, index); due.Before(p.due) {
		p.due = due
	}
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// poll requests the part when it is due, and the state of the servers at its interval.
func (p *page) poll(ctx context.Context) (err error) {
	pulse := time.NewTicker(pulseEvery)
	defer pulse.Stop()
	for err == nil {
		p.mu.Lock()
		wait := time.Until(p.due)
		p.mu.Unlock()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.wake:
		case <-pulse.C:
			_, err = get(ctx, p.client, "/pulse")
		case <-time.After(wait):
			err = p.refresh(ctx)
		}
	}
	return err
}

func (p *page) refresh(ctx context.Context) error {
	p.mu.Lock()
	path := fmt.Sprintf("%s?min_index=%d", p.path, p.index)
	p.due, p.earliest = time.Now().Add(pollEvery), time.Now().Add(afterEvents)
	p.mu.Unlock()
	r, err := get(ctx, p.client, path)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.shown = append(p.shown, refresh{time.Now(), indexOf(r.Header)})
	return nil
}

var errNotShown = errors.New("a page has not shown a check-in")

// shownAt returns when the page first showed a raft index.
func (p *page) shownAt(index uint64) (time.Time, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.shown {
		if r.index >= index {
			return r.at, nil
		}
	}
	return time.Time{}, errNotShown
}

// get requests a page or a part. The transport accepts gzip, as browsers do.
func get(ctx context.Context, c api.Client, path string) (*api.Response, error) {
	r, err := c.Do(ctx, http.MethodGet, path, "", nil)
	if err != nil {
		return nil, fmt.Errorf("GET %s: %w", path, err)
	}
	if r.Status != http.StatusOK {
		return nil, fmt.Errorf("GET %s: %s", path, r)
	}
	return r, nil
}
