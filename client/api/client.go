package api

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Client sends requests to one address, as the owner of the token, if there is one.
type Client struct {
	HTTP  *http.Client
	Base  string // scheme://host:port, optionally with a path
	Token string
}

// New returns a client of an address, after checking the address.
func New(base string) (Client, error) {
	u, err := url.Parse(base)
	if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return Client{}, fmt.Errorf("invalid node address %q: use http://host:port", base)
	}
	return Client{HTTP: NewHTTP(nil)}.At(base), nil
}

// NewHTTP returns an HTTP client that keeps many connections to few hosts. It trusts the given
// certificate authorities, or those of the system if trusted is nil.
func NewHTTP(trusted *x509.CertPool) *http.Client {
	return &http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{
		TLSClientConfig:     &tls.Config{RootCAs: trusted, MinVersion: tls.VersionTLS12},
		DialContext:         (&net.Dialer{Timeout: 2 * time.Second}).DialContext,
		MaxIdleConnsPerHost: 512, IdleConnTimeout: 30 * time.Second, DisableCompression: true,
	}}
}

// At returns a client with the same token for another address.
func (c Client) At(base string) Client {
	c.Base = strings.TrimRight(base, "/")
	return c
}

// ErrUnreachable means that no complete response arrived.
var ErrUnreachable = errors.New("no response")

func (c Client) unreachable(err error) error {
	if ue, ok := errors.AsType[*url.Error](err); ok {
		err = ue.Err // without the URL, which the text has already
	}
	return fmt.Errorf("%w from %s: %w", ErrUnreachable, c.Base, err)
}

// Spreadsheet is a request body in CSV or XLSX.
type Spreadsheet []byte

// Image is a request body in JPEG or PNG.
type Image []byte

// Do sends a request and returns the response, whatever its status. key is the idempotency
// key, or "". The body is encoded as JSON, except for strings and bytes, which are sent as they
// are. The error is ErrUnreachable, or the body cannot be encoded.
func (c Client) Do(ctx context.Context, method, path, key string, body any) (*Response, error) {
	var in io.Reader
	mediaType := "application/json"
	switch b := body.(type) {
	case nil:
	case Spreadsheet:
		in, mediaType = bytes.NewReader(b), "text/csv; charset=utf-8"
		if http.DetectContentType(b) == "application/zip" {
			mediaType = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
		}
	case Image:
		in, mediaType = bytes.NewReader(b), http.DetectContentType(b)
	case []byte:
		in = bytes.NewReader(b)
	case string:
		in = strings.NewReader(b)
	default:
		raw, err := json.Marshal(b)
		if err != nil {
			return nil, err
		}
		in = bytes.NewReader(raw)
	}
	req, err := c.request(ctx, method, path, in)
	if err != nil {
		return nil, err
	}
	if body != nil {
		req.Header.Set("Content-Type", mediaType)
	}
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	resp, err := c.HTTP.Do(req)
	if err != nil {
		return nil, c.unreachable(err)
	}
	return c.read(resp)
}

func (c Client) request(ctx context.Context, method, path string, body io.Reader) (*http.Request, error) {
	req, err := http.NewRequestWithContext(ctx, method, c.Base+path, body)
	if err != nil {
		return nil, err
	}
	// net/http repeats requests that it considers idempotent if it can read the body again.
	// The caller must see the broken connection instead.
	req.GetBody = nil
	if c.Token != "" {
		req.Header.Set("Authorization", "Bearer "+c.Token)
	}
	return req, nil
}

// maxResponseBytes bounds the body of a response that is read into memory.
const maxResponseBytes = 16 << 20

// read reads a response and closes its body.
func (c Client) read(resp *http.Response) (*Response, error) {
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes+1))
	if err != nil {
		return nil, c.unreachable(err)
	}
	if len(body) > maxResponseBytes {
		return nil, fmt.Errorf("response with status %d is larger than %d MiB", resp.StatusCode, maxResponseBytes>>20)
	}
	return &Response{Status: resp.StatusCode, Header: resp.Header, Body: body}, nil
}

// Call sends a request like Do and decodes the response into out, unless out is nil. A
// response without a 2xx status is returned as a *Problem.
func (c Client) Call(ctx context.Context, method, path, key string, body, out any) error {
	r, err := c.Do(ctx, method, path, key, body)
	if err != nil {
		return err
	}
	if r.Status < 200 || r.Status > 299 {
		return r.Problem()
	}
	if out == nil {
		return nil
	}
	return c.decode(r.Body, out)
}

func (c Client) decode(body []byte, out any) error {
	if err := json.Unmarshal(body, out); err != nil {
		return fmt.Errorf("invalid response from %s: %w", c.Base, err)
	}
	return nil
}

// Get sends a GET request, and decodes the response into out.
func (c Client) Get(ctx context.Context, path string, out any) error {
	return c.Call(ctx, http.MethodGet, path, "", nil, out)
}

// Response is an HTTP response with its body.
type Response struct {
	Status int
	Header http.Header
	Body   []byte
}

// String returns the status, the node and the beginning of the body.
func (r *Response) String() string {
	body := r.Body
	if len(body) > 600 {
		body = append(body[:600:600], "…"...)
	}
	return fmt.Sprintf("%d from %s: %s", r.Status, r.Header.Get("X-Hadir-Node"), body)
}

// Problem is an error response as RFC 9457 describes it.
type Problem struct {
	Status int    `json:"-"` // the HTTP status; not decoded, as a rejected check-in has a text there
	Code   string `json:"code"`
	Detail string `json:"detail"`
	Errors []struct {
		Field  string `json:"field"`
		Reason string `json:"reason"`
	} `json:"errors"`
}

// Error implements error, in one line.
func (p *Problem) Error() string {
	text := cmp.Or(strings.TrimSpace(p.Code+" "+p.Detail), http.StatusText(p.Status))
	s := fmt.Sprintf("%d %s", p.Status, text)
	for _, e := range p.Errors {
		s += "; " + strings.TrimSpace(e.Field+" "+e.Reason)
	}
	return s
}

// Problem decodes the response as a Problem. If the body is not JSON, such as the error page of a proxy, only Status is
// set.
func (r *Response) Problem() *Problem {
	p := &Problem{}
	if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err == nil && strings.HasSuffix(kind, "json") {
		if json.Unmarshal(r.Body, p) != nil {
			p = &Problem{}
		}
	}
	p.Status = r.Status
	return p
}

// maxPages ends a list that a faulty server would continue for ever.
const maxPages = 10_000

// List returns all items of a list as the node sent them, so that the responses of nodes can be
// compared byte by byte.
func (c Client) List(ctx context.Context, path string, query url.Values) ([]json.RawMessage, error) {
	return list(ctx, c, path, query, func(json.RawMessage) bool { return false })
}

// list reads a list page by page, to its end or to the first item for which stop returns true. It sends each
// next_cursor in the parameter "after" if the query has that parameter, and otherwise in "cursor".
func list[T any](ctx context.Context, c Client, path string, query url.Values, stop func(T) bool) ([]T, error) {
	q := url.Values{"limit": {"100"}}
	maps.Copy(q, query)
	param := "cursor"
	if q.Has("after") {
		param = "after"
	}
	var all []T
	for range maxPages {
		var page struct {
			Items []T    `json:"items"`
			Next  string `json:"next_cursor"` // null at the end
		}
		if err := c.Get(ctx, path+"?"+q.Encode(), &page); err != nil {
			return nil, err
		}
		for _, item := range page.Items {
			if stop(item) {
				return all, nil
			}
			all = append(all, item)
		}
		if page.Next == "" {
			return all, nil
		}
		q.Set(param, page.Next)
	}
	return nil, fmt.Errorf("list %s from %s has more than %d pages", path, c.Base, maxPages)
}
