package presstest

import (
	"net/url"
	"slices"
	"testing"
)

// routeList is a Router with routes such as "GET /".
type routeList []string

func (l routeList) HasRoute(method, path string) bool { return slices.Contains(l, method+" "+path) }

func TestEmptyLinkAtAPostOnlyAddressIsUnrouted(t *testing.T) {
	t.Parallel()
	const page = `<a href="#top"></a><a href="/"></a><a href=""></a><form method="post"><button></button></form>`
	got, err := Unrouted(routeList{"GET /", "POST /move"}, &url.URL{Path: "/move"}, []byte(page))
	if err != nil {
		t.Fatal(err)
	}
	if want := []Fault{{Page: "/move", Offer: "GET /move", Text: "no route"}}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestCrawlChecksTheRoutesOfSkippedOffers(t *testing.T) {
	t.Parallel()
	var requests []string
	site := struct {
		Site
		Router
	}{
		&stage{page: `<a href="/day/1"></a><a href="/day/2"></a>`, requests: &requests},
		routeList{"GET /day/1"},
	}
	report, err := Crawl(t.Context(), site, Visitor{Start: []string{"https://school.test/"}}, Breadth{PerFamily: 1})
	if err != nil {
		t.Fatal(err)
	}

	want := []Fault{{Page: "/", Offer: "GET /day/2", Text: "no route"}}
	if !slices.Equal(report.Faults, want) || !slices.Equal(requests, []string{"GET /day/1"}) {
		t.Errorf("got %+v after %q, want %+v after one request", report.Faults, requests, want)
	}
}
