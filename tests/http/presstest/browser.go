package presstest

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
)

// browser makes requests with cookies.
type browser struct {
	site    http.Handler
	cookies map[string]*http.Cookie // by name and path
}

const maxRedirects = 10

// open takes an offer and follows its redirects within the site. It returns the last address with its response.
func (b browser) open(ctx context.Context, o offer) (*url.URL, *httptest.ResponseRecorder, error) {
	for range maxRedirects {
		response, err := b.send(ctx, o)
		if err != nil {
			return nil, nil, err
		}
		if response.Code/100 != 3 {
			return o.url, response, nil
		}

		to, err := resolve(o.url, response.Header().Get("Location"))
		if err != nil || !isSameSite(o.url, to) {
			return o.url, response, err
		}
		o = offer{method: http.MethodGet, url: to}
	}
	return nil, nil, errors.New("too many redirects")
}

func (b browser) send(ctx context.Context, o offer) (*httptest.ResponseRecorder, error) {
	r := httptest.NewRequestWithContext(ctx, o.method, o.url.String(), nil)
	if o.method == http.MethodPost {
		body, mediaType, err := o.body()
		if err != nil {
			return nil, err
		}
		r = httptest.NewRequestWithContext(ctx, o.method, o.url.String(), bytes.NewReader(body))
		r.Header.Set("Content-Type", mediaType)
	}
	r.Header.Set("Accept", "text/html,*/*")
	r.Header.Set("Sec-Fetch-Site", "same-origin")
	for _, key := range slices.Sorted(maps.Keys(b.cookies)) {
		if c := b.cookies[key]; strings.HasPrefix(o.url.Path+"/", strings.TrimSuffix(c.Path, "/")+"/") {
			r.AddCookie(c)
		}
	}

	response := httptest.NewRecorder()
	b.site.ServeHTTP(response, r)
	b.keep(response.Result().Cookies())
	return response, nil
}

func (b browser) keep(cookies []*http.Cookie) {
	for _, c := range cookies {
		key := c.Name + " " + c.Path
		b.cookies[key] = c
		if c.MaxAge < 0 {
			delete(b.cookies, key)
		}
	}
}
