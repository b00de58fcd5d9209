package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// site is the demo with its browser.
type site struct {
	options
	browser *chromium.Browser

	gate   api.Client   // at the node that receives the check-ins
	admins []api.Client // one for each page, at the node that serves the pages
	pid    int          // of the node that serves the pages
	people []uint64
	sent   int // check-ins of the earlier phases
}

func newSite(ctx context.Context, demo *harness.Demo, o options) (*site, error) {
	admin, err := demo.SignIn(ctx, "admin")
	if err != nil {
		return nil, err
	}
	view, errView := admin.Cluster(ctx)
	info, errInfo := demo.Info()
	people, err := admin.People(ctx)
	if err := errors.Join(errView, errInfo, err); err != nil {
		return nil, err
	}

	var followers []int
	for i, n := range info.Nodes {
		if n.ID != view.LeaderID {
			followers = append(followers, i)
		}
	}
	if len(followers) != 2 {
		return nil, errors.New("the demo has no leader")
	}
	receiver, server := info.Nodes[followers[0]], info.Nodes[followers[1]]
	gate := api.Client{HTTP: admin.HTTP, Base: receiver.URL, Token: sample.GateToken}
	s := &site{options: o, gate: gate, pid: server.PID, people: people}
	for i := range o.pages {
		viewer, err := addAdmin(ctx, admin.At(server.URL), i+1)
		if err != nil {
			return nil, err
		}
		s.admins = append(s.admins, viewer)
	}
	return s, nil
}

// addAdmin creates the n-th administrator, and returns a client with their session. A node allows one user only five
// streams, so each page has its own user.
func addAdmin(ctx context.Context, by api.Client, n int) (api.Client, error) {
	const temporary, password = "hanya sementara saja", "buku gambar yang baru"
	email := fmt.Sprintf("viewer%d@bench.example", n)
	user, err := by.AddUser(ctx, api.NewKey(), api.NewUser{
		Name: fmt.Sprint("Viewer ", n), Email: email, Role: "admin", Password: temporary,
	})
	if err != nil {
		return api.Client{}, err
	}

	// With a password that another person has set, the pages would only ask for a new one.
	own, err := by.SignIn(ctx, email, temporary)
	if err != nil {
		return api.Client{}, err
	}
	if err := own.SetPassword(ctx, api.NewKey(), user.ID, password, temporary); err != nil {
		return api.Client{}, err
	}
	return by.SignIn(ctx, email, password)
}

// result is the measurement of one phase.
type result struct {
	pages, maxRows, neverShown int

	delays      []float64 // in milliseconds, ascending
	requestRate float64   // per page and second
	cpuPercent  float64
}

func (r result) percentile(p int) float64 { return r.delays[(len(r.delays)*p+99)/100-1] }

// measure runs a phase with some open pages.
func (s *site) measure(ctx context.Context, pages int) (result, error) {
	var tabs []*chromium.Page
	for i := range pages {
		device, err := s.browser.Device(chromium.Desktop)
		if err != nil {
			return result{}, err
		}
		defer device.Close()
		tab, err := openRecords(ctx, device, s.admins[i], i == 0)
		if err != nil {
			return result{}, err
		}
		tabs = append(tabs, tab)
	}

	began := time.Now()
	before, errBefore := harness.UsageOf(s.pid)
	sent, errSend := s.sendCheckIns(ctx)
	after, errAfter := harness.UsageOf(s.pid)
	ended := time.Now()
	if err := errors.Join(errBefore, errSend, errAfter); err != nil {
		return result{}, err
	}
	seconds := ended.Sub(began).Seconds()
	r := result{pages: pages, cpuPercent: 100 * (after.CPU - before.CPU).Seconds() / seconds}

	for i, tab := range tabs {
		seen, err := readPage(ctx, tab, sent)
		if err != nil {
			return result{}, fmt.Errorf("page %d: %w", i+1, err)
		}
		r.requestRate += float64(seen.countRequests(began, ended)) / seconds / float64(pages)
		if i == 0 {
			r.addDelays(sent, seen)
		}
	}
	return r, nil
}

// addDelays compares the check-ins with the rows that a page has shown.
func (r *result) addDelays(sent []checkIn, seen pageLog) {
	r.maxRows = seen.MaxRows
	for _, c := range sent {
		delay := math.Inf(1)
		if at, isShown := seen.Shown[rowID(c.seq)]; isShown {
			delay = float64(at - c.sentAt.UnixMilli())
		} else {
			r.neverShown++
		}
		r.delays = append(r.delays, delay)
	}
	slices.Sort(r.delays)
}

// checkIn is a check-in that has been decided.
type checkIn struct {
	sentAt time.Time
	seq    uint64 // of its event
}

// sendCheckIns sends the check-ins of a phase.
func (s *site) sendCheckIns(ctx context.Context) ([]checkIn, error) {
	sent := make([]checkIn, s.checkIns())
	_, err := harness.OpenLoop(s.rate, len(sent), func(i int) (err error) {
		sent[i], err = s.send(ctx, s.sent+i)
		return err
	})
	s.sent += len(sent)
	return sent, err
}

// send sends the n-th check-in. Everyone arrives, then everyone leaves, and a fifth of the check-ins have a location.
// A duplicate also counts, because the page shows it to an administrator.
func (s *site) send(ctx context.Context, n int) (checkIn, error) {
	user := s.people[n%len(s.people)]
	kind := []attendance.Kind{attendance.In, attendance.Out}[n/len(s.people)%2]
	body := api.CheckIn{Type: kind.String(), UserID: user}
	if l := sample.PhoneLocation(user, 0, kind); l.Known && sample.UsesPhone(user) {
		body.Latitude, body.Longitude = new(float64(l.LatE7)/1e7), new(float64(l.LonE7)/1e7)
		body.AccuracyM = new(float64(l.AccuracyCM) / 100)
	}

	sentAt := time.Now()
	r, err := s.gate.Do(ctx, http.MethodPost, "/api/v1/checkins", api.NewKey(), body)
	if err != nil {
		return checkIn{}, err
	}
	if r.Status != http.StatusCreated && r.Status != http.StatusConflict {
		return checkIn{}, fmt.Errorf("check-in is not decided: %s", r)
	}
	var decision api.Decision
	if err := json.Unmarshal(r.Body, &decision); err != nil {
		return checkIn{}, fmt.Errorf("cannot read the decision: %w", err)
	}
	return checkIn{sentAt, decision.Seq}, nil
}
