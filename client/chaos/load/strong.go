package load

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
)

// ReadStrongly starts to send strong (linearizable) reads to each node, until Stop is called. A response must include
// everything that was acknowledged before its read began.
func ReadStrongly(nodes []api.Client, l *Load) *Reader {
	ctx, end := context.WithCancel(context.Background())
	r := &Reader{load: l, end: end}
	for _, at := range nodes {
		r.wg.Go(func() {
			for clock.Sleep(ctx, clock.System{}, readEvery, nil) == nil {
				r.readStrongly(ctx, at)
			}
		})
	}
	return r
}

func (r *Reader) readStrongly(ctx context.Context, at api.Client) {
	want, ok := r.load.newestDecision()
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	record := want.Attendance
	path := fmt.Sprintf("/api/v1/attendances?consistency=strong&user_id=%d&type=%s", record.UserID, record.Type)
	resp, err := at.Do(ctx, http.MethodGet, path, "", nil)

	r.mu.Lock()
	defer r.mu.Unlock()
	r.counts.Sent++
	switch {
	case err != nil: // The node may be away.
	case resp.Status == http.StatusOK:
		r.counts.Answered++
		r.checkStrong(resp, want)
	case !isTemporary(resp):
		r.faults = append(r.faults, "unexpected response to a strong read: "+resp.String())
	}
}

// checkStrong records a violation unless the response contains the record of want, and was read at its Raft index or
// later.
func (r *Reader) checkStrong(resp *api.Response, want api.Decision) {
	var page struct {
		Items []api.Attendance `json:"items"`
		Index uint64           `json:"index"`
	}
	if err := json.Unmarshal(resp.Body, &page); err != nil {
		r.faults = append(r.faults, fmt.Sprintf("invalid response to a strong read: %s: %v", resp, err))
		return
	}

	r.counts.Checked++
	found := slices.ContainsFunc(page.Items, func(a api.Attendance) bool { return a.ID == want.Attendance.ID })
	if !found || page.Index < want.Sync.Index {
		r.faults = append(r.faults, fmt.Sprintf("strong read of %s at index %d misses index %d with record %d",
			resp.Header.Get("X-Hadir-Node"), page.Index, want.Sync.Index, want.Attendance.ID))
	}
}

// newestDecision returns the received decision with the highest Raft index. Only decisions that include an attendance
// record count.
func (l *Load) newestDecision() (d api.Decision, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.newest, l.newest.Attendance != nil
}
