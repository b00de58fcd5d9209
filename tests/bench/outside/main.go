// Command outside measures check-ins at a school's only node while its outside listener is flooded, in turns with
// times without a flood. The flood has ten times the rate that the outside may use, and stays on loopback.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

var (
	bin    = flag.String("hadir", "", "program to measure; by default it is built")
	port   = flag.Int("port", 0, "port of the outside listener; by default a free one")
	rounds = flag.Int("rounds", 3, "number of turns of each kind")
	turn   = flag.Duration("turn", 5*time.Second, "length of a turn")
)

const (
	pupils      = 1_000
	floodRate   = 2_000 // requests a second
	connections = 256
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "hadir-outside")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	if *bin == "" {
		if *bin, err = harness.Build(ctx, dir, false); err != nil {
			return err
		}
	}
	if *port == 0 {
		if *port, err = ports.Free(1); err != nil {
			return err
		}
	}
	addr := ports.Loopback(*port)
	args := []string{"--outside-addr", addr}
	c, err := harness.New(harness.Options{Bin: *bin, Dir: dir, Nodes: 1, Students: pupils, Args: args})
	if err != nil {
		return err
	}
	defer c.Close()

	if err := c.Up(ctx); err != nil {
		return err
	}
	if err := openWayIn(ctx, c.Admin); err != nil {
		return err
	}
	return takeTurns(ctx, c, "http://"+addr)
}

// openWayIn sends the form of the page From home. The page that follows it waits for the listener.
func openWayIn(ctx context.Context, admin api.Client) error {
	form := url.Values{"key": {api.NewKey()}, "way": {"tunnel"}, "members": {"on"}}
	header := http.Header{"Authorization": {"Bearer " + admin.Token}}
	status, err := send(ctx, &http.Client{}, admin.Base+"/admin/home", form, header)
	if err == nil && status != http.StatusOK {
		return fmt.Errorf("cannot open the way in: status %d", status)
	}
	return err
}

// takeTurns prints the times of check-ins without a flood, with that of one visitor, and with that of many.
func takeTurns(ctx context.Context, c *harness.Cluster, base string) error {
	floods := []*flood{{base: base}, {base: base, visitors: 1}, {base: base, visitors: 50_000}}
	took := make([][]time.Duration, len(floods))
	for range *rounds {
		for i, f := range floods {
			each, _, err := c.CheckInDuring(ctx, func() error { return f.run(ctx) })
			if err != nil {
				return err
			}
			took[i] = append(took[i], each...)
		}
	}

	for i, f := range floods {
		fmt.Printf("%d visitors: %s; statuses outside: %v\n", f.visitors, harness.Summarize(took[i]), f.statuses)
	}
	return nil
}

// flood sends what a stranger can: wrong passwords, invented links, and requests for pages.
type flood struct {
	base     string
	visitors int // 0 for no flood

	mu       sync.Mutex
	statuses map[int]int
	err      error
}

// run floods for one turn.
func (f *flood) run(ctx context.Context) error {
	if f.visitors == 0 {
		return clock.Sleep(ctx, clock.System{}, *turn, nil)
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
	for n := 0; time.Since(began) < *turn; n++ {
		next <- n
		time.Sleep(time.Until(began.Add(time.Duration(n) * time.Second / floodRate)))
	}
	close(next)
	senders.Wait()
	return f.err
}

// request sends request number n, as a tunnel would.
func (f *flood) request(ctx context.Context, client *http.Client, n int) (status int, err error) {
	visitor := n % f.visitors
	header := http.Header{"X-Forwarded-For": {fmt.Sprintf("198.18.%d.%d", visitor>>8, visitor&255)}}
	paths := []string{"/sign-in", "/family?k=" + strings.Repeat("a", 26) + "7", "/", "/admin", "/guide/cards"}

	var form url.Values
	if n%len(paths) == 0 {
		form = url.Values{"login": {harness.StudentEmail(n / len(paths) % pupils)}, "password": {"a wrong one"}}
	}
	return send(ctx, client, f.base+paths[n%len(paths)], form, header)
}

func (f *flood) count(status int, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.statuses == nil {
		f.statuses = make(map[int]int)
	}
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
