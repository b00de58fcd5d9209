package load

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
)

// freshness is the API's guarantee: a response that is not marked stale includes everything that
// was acknowledged this long before.
const freshness = 2 * time.Second

const (
	readEvery   = 150 * time.Millisecond
	readTimeout = 5 * time.Second
)

// Reader sends reads while a load runs, and checks that each response is as fresh as it must be.
type Reader struct {
	at   api.Client
	load *Load

	mu     sync.Mutex
	counts Reads
	faults []string // violations found

	end context.CancelFunc
	wg  sync.WaitGroup
}

// Reads counts reads.
type Reads struct {
	Sent     int `json:"sent"`
	Answered int `json:"answered"`
	Stale    int `json:"stale"`   // marked stale
	Checked  int `json:"checked"` // responses that had to include a known record
}

// Read starts to send reads, until Stop is called.
func Read(at api.Client, l *Load) *Reader {
	ctx, end := context.WithCancel(context.Background())
	r := &Reader{at: at, load: l, end: end}
	r.wg.Go(func() {
		for n := 0; clock.Sleep(ctx, clock.System{}, readEvery, nil) == nil; n++ {
			r.read(ctx, n*7919) // The prime scatters the reads over the check-ins.
		}
	})
	return r
}

// read requests the records of an accepted check-in, which n selects, and checks the response.
func (r *Reader) read(ctx context.Context, n int) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	want, acceptedAt, ok := r.load.Sample(n)
	path := "/api/v1/attendances?limit=20"
	if ok {
		path += fmt.Sprintf("&user_id=%d&type=%s", want.UserID, want.Type)
	}
	began := time.Now()
	resp, err := r.at.Do(ctx, http.MethodGet, path, "", nil)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.counts.Sent++
	switch {
	case err != nil: // expected during faults
	case resp.Status == http.StatusOK:
		r.counts.Answered++
		r.check(resp, want, ok && acceptedAt.Add(freshness).Before(began))
	case !isTemporary(resp):
		r.faults = append(r.faults, "unexpected response to a read: "+resp.String())
	}
}

// check records a violation if the response lacks want, although want is required and the response is not marked stale.
func (r *Reader) check(resp *api.Response, want api.Attendance, required bool) {
	var page struct {
		Items []api.Attendance `json:"items"`
		Stale bool             `json:"stale"`
	}
	if err := json.Unmarshal(resp.Body, &page); err != nil {
		r.faults = append(r.faults, fmt.Sprintf("invalid response to a read: %s: %v", resp, err))
		return
	}
	if page.Stale {
		r.counts.Stale++
		return
	}
	if !required {
		return
	}
	r.counts.Checked++
	if !slices.ContainsFunc(page.Items, func(a api.Attendance) bool { return a.ID == want.ID }) {
		r.faults = append(r.faults, fmt.Sprintf("response of %s is not marked stale but lacks record %d",
			resp.Header.Get("X-Hadir-Node"), want.ID))
	}
}

// Counts returns the counts so far.
func (r *Reader) Counts() Reads {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.counts
}

// Stop stops reading and returns the faults that were found.
func (r *Reader) Stop() (faults []string) {
	r.end()
	r.wg.Wait()
	return r.faults
}
