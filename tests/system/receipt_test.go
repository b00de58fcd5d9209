package system_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// resendingPhone sends one check-in as the check-in page does.
type resendingPhone struct {
	user  uint64
	key   string
	nodes []api.Client // signed in as the pupil

	mu       sync.Mutex
	first    time.Time      // the time on its first receipt
	receipts map[string]int // number of the responses "queued", by node
	decided  bool
}

// press sends the check-in until it is decided or ctx ends. It begins with the node own, tries the next node if one
// fails to answer, and sends a queued check-in again every two seconds.
func (p *resendingPhone) press(ctx context.Context, own int) {
	body := map[string]any{"type": "in", "client_time": time.Now()}
	resend := time.NewTicker(2 * time.Second)
	defer resend.Stop()
	for ; ; own++ {
		for i := range p.nodes {
			if p.send(ctx, p.nodes[(own+i)%len(p.nodes)], body) {
				break
			}
		}
		if p.isDecided() {
			return
		}
		select {
		case <-resend.C:
		case <-ctx.Done():
			return
		}
	}
}

// send makes one attempt, and reports whether the node has queued or accepted the check-in.
func (p *resendingPhone) send(ctx context.Context, node api.Client, body any) bool {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	resp, err := node.Do(ctx, "POST", "/api/v1/checkins", p.key, body)
	if err != nil {
		return false
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if resp.Status == http.StatusCreated {
		p.decided = true
		return true
	}
	var r receipt
	if json.Unmarshal(resp.Body, &r) != nil || r.Status != "queued" {
		return false
	}
	if p.first.IsZero() {
		p.first = r.At
	}
	p.receipts[r.Copies[0].Where]++
	return true
}

func (p *resendingPhone) isDecided() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.decided
}

func (p *resendingPhone) receiptsOf(node string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.receipts[node]
}

// awaitPhones waits until a condition holds for each phone.
func awaitPhones(t *testing.T, phones []*resendingPhone, what string, holds func(*resendingPhone) bool) {
	t.Helper()
	must(t, api.Await(within(t, time.Minute), func() error {
		for _, p := range phones {
			if !holds(p) {
				return fmt.Errorf("the phone of user %d is not %s", p.user, what)
			}
		}
		return nil
	}))
}

// Each node runs alone for a while, and queues the check-ins of further phones and the resent ones of all earlier
// phones. Two nodes then return and decide every check-in, before the third returns.
func TestPhonesCountAtTheirFirstReceiptInEveryOrderOfReturn(t *testing.T) {
	longtest.Only(t)
	for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		t.Run(fmt.Sprint(order), func(t *testing.T) {
			const pupils = 200
			c := newCluster(t, harness.Options{Students: pupils, Prefix: "r"})
			must(t, c.Up(within(t, time.Minute)))
			phones := signInPhones(t, c, pupils)
			must(t, c.Healthy(within(t, time.Minute)))
			for _, n := range c.Nodes {
				n.Kill()
			}

			var pressing sync.WaitGroup
			defer pressing.Wait()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			for i, n := range c.Nodes {
				must(t, n.Start())
				from, until := i*pupils/3, (i+1)*pupils/3
				for k, p := range phones[from:until] {
					pressing.Go(func() { p.press(ctx, k) })
				}
				// The third receipt shows that the next node's copy will be clearly later.
				isQueued := func(p *resendingPhone) bool { return p.receiptsOf(n.ID) >= 3 }
				awaitPhones(t, phones[:until], "queued", isQueued)
				n.Kill()
			}

			must(t, c.Nodes[order[0]].Start())
			must(t, c.Nodes[order[1]].Start())
			awaitPhones(t, phones, "accepted", (*resendingPhone).isDecided)
			must(t, c.Nodes[order[2]].Start())
			must(t, c.Healthy(within(t, time.Minute)))
			for _, n := range c.Nodes {
				ctx := within(t, time.Minute)
				must(t, api.Await(ctx, func() error { return checkFirstReceipts(ctx, c.At(n), phones) }))
			}
			check(t, c, nil)
		})
	}
}

// signInPhones returns the phones of the first n pupils.
func signInPhones(t *testing.T, c *harness.Cluster, n int) (phones []*resendingPhone) {
	t.Helper()
	for i := range n {
		p := &resendingPhone{user: uint64(harness.FirstStudent + i), key: api.NewKey(), receipts: map[string]int{}}
		me := signInStudent(t, c, p.user, c.Nodes[i%len(c.Nodes)])
		for _, node := range c.Nodes {
			p.nodes = append(p.nodes, me.At(node.URL))
		}
		phones = append(phones, p)
	}
	return phones
}

// checkFirstReceipts returns an error unless each phone's pupil has one record, with the time of her first receipt.
func checkFirstReceipts(ctx context.Context, node api.Client, phones []*resendingPhone) error {
	all, err := node.RecordsSince(ctx, time.Time{})
	if err != nil {
		return err
	}
	records := map[uint64][]api.Attendance{}
	for _, r := range all {
		records[r.UserID] = append(records[r.UserID], r)
	}
	for _, p := range phones {
		if own := records[p.user]; len(own) != 1 || !sameTime(own[0].FirstSeenAt, p.first) {
			return fmt.Errorf("user %d was first received at %s, and has the records %+v", p.user, p.first, own)
		}
	}
	return nil
}
