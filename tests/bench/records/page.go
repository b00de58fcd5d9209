package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

const pageTimeout = time.Minute

// pageLog is what a page has recorded. Its times are Unix milliseconds, by the clock that the benchmark also reads.
type pageLog struct {
	Shown    map[string]int64 `json:"shown"` // by the id of a row
	MaxRows  int              `json:"maxRows"`
	Requests []int64          `json:"requests"`
}

// recordRequests makes a page keep a pageLog with its requests.
const recordRequests = `window.pageLog = { shown: {}, maxRows: 0, requests: [] };
new PerformanceObserver((list) => {
	for (const entry of list.getEntries()) pageLog.requests.push(Math.round(performance.timeOrigin + entry.startTime));
}).observe({ type: "resource" });`

// recordRows adds the rows to the pageLog, each with the time of the first frame that contains it.
const recordRows = `new MutationObserver(() => requestAnimationFrame(() => {
	const rows = document.querySelectorAll("#records tbody tr");
	pageLog.maxRows = Math.max(pageLog.maxRows, rows.length);
	for (const row of rows) pageLog.shown[row.id] ??= Date.now();
})).observe(document.body, { childList: true, subtree: true, attributeFilter: ["id"] });`

// skipDrawing saves the browser's CPU time. The page runs its JavaScript, and makes the same requests.
const skipDrawing = `document.body.style.display = "none";`

func rowID(seq uint64) string { return fmt.Sprint("event-", seq) }

// openRecords opens the records page with the session of a client, and waits for its stream. Only a measured page is
// drawn, because the browser shares the machine with the nodes.
func openRecords(ctx context.Context, d *chromium.Device, as api.Client, isMeasured bool) (*chromium.Page, error) {
	p, err := d.Page()
	if err != nil {
		return nil, err
	}
	if _, err := p.Open(as.Base + "/"); err != nil {
		return nil, err
	}
	if _, err := chromium.Eval[string](p, fmt.Sprintf("document.cookie = %q", "hadir_session="+as.Token)); err != nil {
		return nil, err
	}
	if _, err := p.Open(as.Base + "/records"); err != nil {
		return nil, err
	}

	script := recordRequests + skipDrawing
	if isMeasured {
		script = recordRequests + recordRows
	}
	if _, err := chromium.Eval[bool](p, script+"true"); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	return p, api.Await(ctx, func() error {
		if p.Stream() == "" {
			return errors.New("the records page has no stream")
		}
		return nil
	})
}

// readPage waits until a page has the row of the newest check-in, and returns its log.
func readPage(ctx context.Context, p *chromium.Page, sent []checkIn) (pageLog, error) {
	var newest uint64
	for _, c := range sent {
		newest = max(newest, c.seq)
	}
	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	if err := p.Await(ctx, fmt.Sprintf("document.getElementById(%q)", rowID(newest))); err != nil {
		return pageLog{}, err
	}
	if faults := p.Faults(); len(faults) > 0 {
		return pageLog{}, fmt.Errorf("the page has errors: %q", faults)
	}
	return chromium.Eval[pageLog](p, "new Promise((done) => requestAnimationFrame(() => done(pageLog)))")
}

// countRequests returns the number of requests that began between two times.
func (l pageLog) countRequests(from, until time.Time) (n int) {
	for _, at := range l.Requests {
		if from.UnixMilli() <= at && at <= until.UnixMilli() {
			n++
		}
	}
	return n
}
