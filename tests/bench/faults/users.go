package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	requestTimeout = 70 * time.Second       // longer than nginx waits for a node
	rollTimeout    = 5 * time.Second        // after which the page of a roll call sends its form again
	retryAfter     = 500 * time.Millisecond // the first failure; users wait longer after each further one
	maxTries       = 10
)

// action is something that a user has tried until it succeeded.
type action struct {
	began time.Time
	took  time.Duration
	tries int
}

// actionsOf returns the actions of check-ins. One that is only queued has not succeeded yet.
func actionsOf(checkIns []*load.Op) (all []action) {
	for _, op := range checkIns {
		all = append(all, action{op.Start, op.End.Sub(op.Start), len(op.Tries)})
	}
	return all
}

// visits are the actions other than check-ins.
type visits struct{ signIns, pageLoads, rollCalls []action }

// users act at fixed rates, without waiting for each other.
type users struct {
	checkIns *load.Load
	visits   visits
	running  sync.WaitGroup
	errs     [3]error
}

// startUsers starts the actions of the warm-up and of the observed time.
func startUsers(ctx context.Context, s *site) *users {
	ids := make([]uint64, pupils)
	for i := range ids {
		ids[i] = harness.FirstStudent + uint64(i)
	}
	config := load.Config{Rate: 5, URLs: []string{s.nginx.URL}, TryTimeout: requestTimeout}
	u := &users{checkIns: load.Start(config, s.admin, load.AllPairs(ids))}
	time.AfterFunc(warmUp+observed, u.checkIns.Halt)

	seconds := int((warmUp + observed).Seconds())
	u.running.Go(func() { u.visits.signIns, u.errs[0] = s.repeat(ctx, 1, seconds, s.signIn) })
	u.running.Go(func() { u.visits.pageLoads, u.errs[1] = s.repeat(ctx, 2, 2*seconds, s.loadClassPage) })
	u.running.Go(func() { u.visits.rollCalls, u.errs[2] = s.repeat(ctx, 1, seconds, s.saveRollCall) })
	return u
}

// wait returns the visits when all have ended.
func (u *users) wait() (visits, error) {
	u.running.Wait()
	return u.visits, errors.Join(u.errs[:]...)
}

// attempt is one try of the i-th action of its kind. All tries of an action have the same idempotency key.
type attempt func(ctx context.Context, i int, key string) error

// repeat starts n actions at a rate per second, and returns them when all have succeeded.
func (s *site) repeat(ctx context.Context, rate, n int, try attempt) ([]action, error) {
	all := make([]action, n)
	_, err := harness.OpenLoop(rate, n, func(i int) (err error) {
		all[i], err = s.insist(ctx, i, try)
		return err
	})
	return all, err
}

// insist tries the i-th action until it succeeds.
func (s *site) insist(ctx context.Context, i int, try attempt) (action, error) {
	began, key := time.Now(), api.NewKey()
	for tries := 1; ; tries++ {
		err := try(ctx, i, key)
		if err == nil || tries == maxTries {
			return action{began, time.Since(began), tries}, err
		}
		if s.verbose {
			log.Print(err)
		}
		if err := sleep(ctx, time.Duration(tries*tries)*retryAfter); err != nil {
			return action{}, err
		}
	}
}

func (s *site) signIn(ctx context.Context, i int, _ string) error {
	_, err := s.admin.SignIn(ctx, harness.StudentEmail(i), harness.StudentPassword)
	return err
}

func (s *site) loadClassPage(ctx context.Context, i int, _ string) error {
	_, err := s.browse(ctx, http.MethodGet, fmt.Sprint("/groups/", 1+i%(pupils/classSize)), nil)
	return err
}

// saveRollCall sends the form of the i-th class with every pupil present, and loads the confirmation.
func (s *site) saveRollCall(ctx context.Context, i int, key string) error {
	form := url.Values{"key": {key}, "date": {s.today()}, "session": {"1"}, "reason": {"Roll call"}, "anyway": {"on"}}
	for seat := range classSize {
		id := fmt.Sprint(harness.FirstStudent + i*classSize + seat)
		form.Set("was."+id, "")
		form.Set("pick."+id, "on")
	}
	ctx, cancel := context.WithTimeout(ctx, rollTimeout)
	defer cancel()
	shown, err := s.browse(ctx, http.MethodPost, fmt.Sprintf("/groups/%d/roll-call", i+1), form)
	if err != nil {
		return err
	}
	if !shown.Query().Has("did") {
		return fmt.Errorf("the roll call has led to %s, which is no confirmation", shown)
	}
	return nil
}

// browse sends a request as the teacher's browser does, and returns the URL of the page after all redirects.
func (s *site) browse(ctx context.Context, method, path string, form url.Values) (*url.URL, error) {
	req, err := http.NewRequestWithContext(ctx, method, s.nginx.URL+path, strings.NewReader(form.Encode()))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.Header.Set("Origin", s.nginx.URL)
	req.Header.Set("Cookie", "hadir_session="+s.teacher.Token)
	resp, err := s.teacher.HTTP.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	if _, err := io.Copy(io.Discard, resp.Body); err != nil {
		return nil, err
	}
	shown := resp.Request.URL
	if resp.StatusCode != http.StatusOK || !strings.HasPrefix(shown.Path, "/groups/") {
		return nil, fmt.Errorf("%s %s: status %d at %s", method, path, resp.StatusCode, shown.Path)
	}
	return shown, nil
}
