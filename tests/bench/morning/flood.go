package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// The flood has ten times the rate that the outside may use, and stays on loopback.
const (
	floodRate   = 2_000 // requests a second
	connections = 256
	floodCards  = 10 // a second at the gates
)

// floods measures the cards at the gates without a flood of the outside listener, with that of one visitor, and with
// that of many.
func (s *site) floods(ctx context.Context) error {
	cookie, err := s.openWayIn(ctx)
	if err != nil {
		return err
	}

	for _, visitors := range []int{0, 1, 50_000} {
		f := &flood{base: "http://" + s.outside, cookie: cookie, visitors: visitors, statuses: make(map[int]int)}
		var flooding sync.WaitGroup
		flooding.Go(func() { f.run(ctx, s.phase) })
		took, err := harness.OpenLoop(floodCards, floodCards*int(s.phase/time.Second), func(int) error {
			_, _, err := s.card(ctx)
			return err
		})
		flooding.Wait()
		if err := cmp.Or(err, f.err); err != nil {
			return err
		}

		slices.Sort(took)
		name := fmt.Sprintf("flood of %d visitors: ", visitors)
		s.report(name+"p99 of a card, ms", harness.Millis(took[len(took)*99/100]))
		s.report(name+"pages a second", float64(f.statuses[http.StatusOK])/s.phase.Seconds())
	}
	return nil
}

// openWayIn sends the form of the page From home, and returns the cookie of a guardian. The page that follows the form
// waits for the listener.
func (s *site) openWayIn(ctx context.Context) (cookie string, err error) {
	form := url.Values{"key": {api.NewKey()}, "way": {"tunnel"}, "members": {"on"}}
	header := http.Header{"Authorization": {"Bearer " + s.Admin.Token}}
	status, err := send(ctx, &http.Client{}, s.Admin.Base+"/admin/home", form, header)
	if err != nil {
		return "", err
	}
	if status != http.StatusOK {
		return "", fmt.Errorf("cannot open the way in: status %d", status)
	}

	return s.cookieOf(ctx, largeschool.Guardian)
}

// flood sends what a stranger can: wrong passwords, invented links and keys, requests for keys and for pages. Half of
// its requests are those of a guardian.
type flood struct {
	base     string
	cookie   string
	visitors int // 0 for no flood

	mu       sync.Mutex
	statuses map[int]int
	err      error
}

// run floods for some time.
func (f *flood) run(ctx context.Context, length time.Duration) {
	if f.visitors == 0 {
		return
	}
	client, next := api.NewHTTP(nil), make(chan int)
	defer client.CloseIdleConnections()
	var senders sync.WaitGroup
	for range connections {
		senders.Go(func() {
			for n := range next {
				f.count(f.request(ctx, client, n))
			}
		})
	}

	began := time.Now()
	for n := 0; time.Since(began) < length; n++ {
		next <- n
		// The sleep keeps the rate, and waits for no condition.
		time.Sleep(time.Until(began.Add(time.Duration(n) * time.Second / floodRate)))
	}
	close(next)
	senders.Wait()
}

// request sends request number n, as a tunnel would.
func (f *flood) request(ctx context.Context, client *http.Client, n int) (status int, err error) {
	visitor := n % f.visitors
	header := http.Header{"X-Forwarded-For": {fmt.Sprintf("198.18.%d.%d", visitor>>8, visitor&255)}}
	if n%2 == 0 {
		header.Set("Cookie", f.cookie)
		paths := []string{auth.ChildPath(1), auth.ChildPath(1), auth.FamilyPath}
		return send(ctx, client, f.base+paths[n/2%len(paths)], nil, header)
	}

	forms := map[string]url.Values{
		"/sign-in":    {"login": {largeschool.TeacherEmail(1 + n%20)}, "password": {"a wrong one"}},
		"/family/ask": {"phone": {fmt.Sprintf("0812%08d", n)}},
	}
	paths := []string{
		"/sign-in", "/family/ask", "/family?k=" + strings.Repeat("a", 26) + "7", auth.KeyPath("1-a"), "/", "/admin",
		"/guide/cards",
	}
	path := paths[n/2%len(paths)]
	return send(ctx, client, f.base+path, forms[path], header)
}

func (f *flood) count(status int, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()

	f.statuses[status]++
	f.err = cmp.Or(f.err, err)
}

// send posts a form, or gets a page if that is nil. It reads the whole response.
func send(ctx context.Context, client *http.Client, to string, form url.Values, header http.Header) (int, error) {
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
		header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	req, err := http.NewRequestWithContext(ctx, method, to, strings.NewReader(form.Encode()))
	if err != nil {
		return 0, err
	}
	req.Header = header

	response, err := client.Do(req)
	if err != nil {
		return 0, err
	}
	_, err = io.Copy(io.Discard, response.Body)
	return response.StatusCode, errors.Join(err, response.Body.Close())
}
