package presstest

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"time"

	"golang.org/x/net/html"
)

// Step is an offer that was taken, with its redirects and progress pages.
type Step struct {
	Page    string // path and query of the page with the offer
	Offer   string // method, path and query, and the fields of a POST
	Address string // path and query of the last response
	Status  int    // of the last response
	Fault   string // "" if the offer has worked

	Elements    int  // of the last response; 0 unless it is HTML
	HasProgress bool // a progress page came before the result
	IsStale     bool // the page no longer offered the form at its turn, so it was not posted

	// Wait is the longest time until a result or a progress page had arrived, and CPU is what the site used meanwhile.
	Wait, CPU time.Duration
}

// result is a step with its last response.
type result struct {
	Step
	url          *url.URL
	isRedirected bool
	doc          *html.Node // nil unless the response is HTML
	body         string
}

const (
	// pollEvery is how often a progress page is opened again.
	pollEvery = 250 * time.Millisecond
	// maxProgress is how long a page may show progress before it counts as a timeout.
	maxProgress = 15 * time.Minute
)

// Measure opens an address, waits while the page shows progress, and returns the step. cpu is as in [Rules].
func (b Browser) Measure(ctx context.Context, address string, cpu func() (time.Duration, error)) (Step, error) {
	to, err := url.Parse(address)
	if err != nil {
		return Step{}, err
	}
	return b.measure(ctx, offer{page: to, method: http.MethodGet, url: to}, cpu)
}

// MeasurePress is like [Browser.Measure], but posts a form with its usual button.
func (b Browser) MeasurePress(ctx context.Context, f Form, cpu func() (time.Duration, error)) (Step, error) {
	o, err := f.offer("")
	if err != nil {
		return Step{}, err
	}
	return b.measure(ctx, o, cpu)
}

func (b Browser) measure(ctx context.Context, o offer, cpu func() (time.Duration, error)) (Step, error) {
	r, err := b.follow(ctx, o, cpu)
	if err != nil {
		return Step{}, err
	}
	r.Fault = faultOf(o, r)
	return r.Step, nil
}

// follow takes an offer. It reloads a page that asks for a refresh in a second, until the page shows a result.
func (b Browser) follow(ctx context.Context, o offer, cpu func() (time.Duration, error)) (result, error) {
	if cpu == nil {
		cpu = func() (time.Duration, error) { return 0, nil }
	}
	r := result{Step: Step{Page: o.page.RequestURI(), Offer: o.String()}}
	ticker, deadline := time.NewTicker(pollEvery), time.Now().Add(maxProgress)
	defer ticker.Stop()

	for {
		isPending, err := b.timedOpen(ctx, o, cpu, &r)
		if err != nil || !isPending {
			return r, err
		}
		r.HasProgress = true
		if time.Now().After(deadline) {
			r.Status, r.doc = http.StatusGatewayTimeout, nil
			r.body = "the page still shows progress after " + maxProgress.String()
			return r, nil
		}

		select {
		case <-ticker.C:
		case <-ctx.Done():
			return r, ctx.Err()
		}
		o = offer{method: http.MethodGet, url: r.url}
	}
}

// timedOpen takes an offer, and stores the response in r. It reports whether the response is a progress page.
func (b Browser) timedOpen(
	ctx context.Context, o offer, cpu func() (time.Duration, error), r *result,
) (isPending bool, err error) {
	before, err := cpu()
	if err != nil {
		return false, err
	}
	began := time.Now()
	at, response, err := b.open(ctx, o)
	if err != nil {
		return false, err
	}
	took := time.Since(began)
	after, err := cpu()
	if err != nil {
		return false, err
	}
	if took > r.Wait {
		r.Wait, r.CPU = took, after-before
	}

	r.url, r.Address = at, at.RequestURI()
	r.isRedirected = r.isRedirected || at != o.url
	r.Status, r.body = response.Code, response.Body.String()
	r.doc, r.Elements = nil, 0
	if strings.HasPrefix(response.Header().Get("Content-Type"), "text/html") {
		if r.doc, err = html.ParseWithOptions(response.Body, html.ParseOptionEnableScripting(false)); err != nil {
			return false, err
		}
		r.Elements = countElements(r.doc)
	}
	return response.Header().Get("Refresh") == "1", nil
}
