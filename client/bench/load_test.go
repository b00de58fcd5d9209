package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

func TestPercentiles(t *testing.T) {
	var d []time.Duration
	for i := 1000; i >= 1; i-- {
		d = append(d, time.Duration(i)*time.Millisecond)
	}
	if got, want := percentiles(d), (Percentiles{500, 900, 990, 999, 1000}); got != want {
		t.Fatalf("got %+v, want %+v", got, want)
	}
	if got, want := percentiles(d[:1]), (Percentiles{1, 1, 1, 1, 1}); got != want {
		t.Fatalf("one value: %+v", got)
	}
	if got := percentiles(nil); got != (Percentiles{}) {
		t.Fatalf("nothing: %+v", got)
	}
}

// fakeNode is an HTTP transport. Each request for metrics reports another half second of CPU time.
type fakeNode struct{ requests atomic.Int64 }

func (f *fakeNode) RoundTrip(*http.Request) (*http.Response, error) {
	text := fmt.Sprintf("process_cpu_seconds_total %.1f\nprocess_resident_memory_bytes 2097152\n", float64(f.requests.Add(1))/2)
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(text))}, nil
}

func TestRunCountsResponsesByStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sent [4]int // by client
		node := api.Client{HTTP: &http.Client{Transport: &fakeNode{}}, Base: "http://n1"}
		r, err := Run(t.Context(), Config{
			Clients: 4, Duration: 301 * time.Millisecond, Nodes: []api.Client{node, node},
			Send: func(_ context.Context, client int) (int, error) {
				time.Sleep(10 * time.Millisecond)
				sent[client]++
				if n := sent[client] % 4; n > 0 {
					return []int{0, 201, 409, 429}[n], nil
				}
				return 0, errors.New("refused")
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		// A failure is followed by a pause as long as a response, so four requests take 50 ms.
		if r.Answered != r.Accepted+r.Duplicate || r.Accepted != 24 || r.Duplicate != 24 || r.Status["429"] != 24 || r.Failed != 24 {
			t.Errorf("%+v", r)
		}
		if r.LatencyMS.Max != 10 || r.LastError != "refused" {
			t.Errorf("%+v", r)
		}
		if r.Usage == nil || r.Usage.RSSMiB != 4 || r.Usage.CPUSeconds*float64(r.Answered) != 2000 {
			t.Errorf("%+v", r.Usage)
		}
	})
}

// lateNode is like fakeNode, but its first request fails.
type lateNode struct {
	fakeNode
	isUp atomic.Bool
}

func (l *lateNode) RoundTrip(r *http.Request) (*http.Response, error) {
	if !l.isUp.Swap(true) {
		return nil, errors.New("refused")
	}
	return l.fakeNode.RoundTrip(r)
}

func TestRunReportsNoUsageWithoutTheFirstMetrics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := api.Client{HTTP: &http.Client{Transport: &lateNode{}}, Base: "http://n1"}
		r, err := Run(t.Context(), Config{
			Clients: 1, Duration: 25 * time.Millisecond, Nodes: []api.Client{node},
			Send: func(context.Context, int) (int, error) {
				time.Sleep(10 * time.Millisecond)
				return http.StatusCreated, nil
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		if r.Answered == 0 || r.Usage != nil {
			t.Errorf("answered %d with usage %+v, want some and no usage", r.Answered, r.Usage)
		}
	})
}

func TestEveryoneComesOnceForEachType(t *testing.T) {
	next := Everyone([]uint64{1, 2, 3})
	seen := map[api.CheckIn]int{}
	for i := range 12 {
		in := next()
		seen[in]++
		if want := []string{"in", "out"}[i/3%2]; in.Type != want || seen[in] != i/6+1 {
			t.Errorf("check-in %d: %+v for the %dth time", i, in, seen[in])
		}
	}
}

func TestFewClientsUseAllNodes(t *testing.T) {
	var requests [2]atomic.Int64
	var nodes []string
	for i := range requests {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			requests[i].Add(1)
			w.WriteHeader(http.StatusCreated)
		}))
		defer s.Close()
		nodes = append(nodes, s.URL)
	}
	client, err := api.New(nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	defer client.HTTP.CloseIdleConnections()
	send := CheckIns([]api.Client{client}, nodes, Everyone([]uint64{1}))
	for range 4 {
		if status, err := send(t.Context(), 0); status != http.StatusCreated || err != nil {
			t.Fatal(status, err)
		}
	}
	if requests[0].Load() != 2 || requests[1].Load() != 2 {
		t.Errorf("the nodes got %d and %d requests, want 2 each", requests[0].Load(), requests[1].Load())
	}
}
