package promises_test

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// guest is the token of a request without credentials.
const guest = "guest"

// request is a request to the API, or with page to any other path.
type request struct {
	method, path string
	page         bool
	body         any    // a string is CSV, url.Values a form, and everything else JSON
	token        string // the administrator's by default
	key          string
	header       map[string]string
	node         *harness.Node // the first by default
}

// response has a body that is decoded from JSON or CSV, or else nil.
type response struct {
	status int
	header http.Header
	media  string
	raw    []byte
	body   any
	tries  int // of call
}

func (r response) ok() bool { return r.status/100 == 2 }

func (r response) id() int { return int(number(r.body, "id")) }

func (r response) String() string { return fmt.Sprintf("%d %.300s", r.status, r.raw) }

// newClient returns a client that follows no redirect, so that the story sees the cookies. transport may be nil.
func newClient(transport http.RoundTripper) *http.Client {
	return &http.Client{
		Transport: transport, Timeout: patience,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// call repeats a request under one key until its response is final.
func (s *site) call(q request) (r response) {
	s.t.Helper()
	if q.method != http.MethodGet {
		q.key = cmp.Or(q.key, api.NewKey())
	}
	tries := 0
	s.await(q.method+" "+q.path, func() (err error) {
		tries++
		if r, err = s.send(q); err != nil {
			return err
		}
		busy := r.status == http.StatusServiceUnavailable || r.status == http.StatusTooManyRequests
		if busy || text(r.body, "status") == "queued" {
			return errors.New(r.String())
		}
		return nil
	})
	r.tries = tries
	return r
}

// send sends a request once.
func (s *site) send(q request) (response, error) {
	body, media := encode(s.t, q.body)
	if !q.page {
		q.path = prefix + q.path
	}
	base := cmp.Or(q.node, s.Nodes[0]).URL
	req, err := http.NewRequestWithContext(s.t.Context(), q.method, base+q.path, strings.NewReader(body))
	must(s.t, err)

	header := map[string]string{"Content-Type": media, "Idempotency-Key": q.key}
	if q.token != guest {
		header["Authorization"] = "Bearer " + cmp.Or(q.token, s.Admin.Token)
	}
	maps.Copy(header, q.header)
	for name, value := range header {
		if value != "" {
			req.Header.Set(name, value)
		}
	}

	resp, err := s.client.Do(req)
	if err != nil {
		return response{}, err
	}
	defer resp.Body.Close()
	return decode(resp)
}

func encode(t *testing.T, body any) (content, media string) {
	switch body := body.(type) {
	case nil:
		return "", ""
	case string:
		return body, "text/csv"
	case url.Values:
		return body.Encode(), "application/x-www-form-urlencoded"
	}
	b, err := json.Marshal(body)
	must(t, err)
	return string(b), "application/json"
}

func decode(resp *http.Response) (r response, err error) {
	r = response{status: resp.StatusCode, header: resp.Header}
	if r.raw, err = io.ReadAll(resp.Body); err != nil || len(r.raw) == 0 {
		return r, err
	}
	if r.media, _, err = mime.ParseMediaType(resp.Header.Get("Content-Type")); err != nil {
		return r, err
	}

	switch {
	case strings.HasSuffix(r.media, "json"):
		err = json.Unmarshal(r.raw, &r.body)
	case r.media == "text/csv":
		r.body, err = decodeCSV(string(r.raw))
	}
	return r, err
}

// decodeCSV returns the lines as objects whose names are the numbers of the columns. So a column may be added only
// at the end.
func decodeCSV(content string) (any, error) {
	reader := csv.NewReader(strings.NewReader(strings.TrimPrefix(content, "\ufeff")))
	reader.FieldsPerRecord = -1
	lines, err := reader.ReadAll()
	rows := []any{}
	for _, line := range lines {
		row := object{}
		for i, cell := range line {
			row[fmt.Sprint(i+1)] = cell
		}
		rows = append(rows, row)
	}
	return rows, err
}

// read returns the content of a strong read with all its pages, and without what describes the read itself.
func (s *site) read(node *harness.Node, path string) any {
	s.t.Helper()
	target, err := url.Parse(path)
	must(s.t, err)
	query := target.Query()
	query.Set("consistency", "strong")
	cursor := "cursor"
	if query.Has("after") {
		cursor = "after"
	}

	var items []any
	for {
		r := s.call(request{method: http.MethodGet, path: target.Path + "?" + query.Encode(), node: node})
		page, isObject := r.body.(object)
		if !r.ok() {
			return object{"refused": r.String()}
		}
		if !isObject {
			return r.body
		}
		items = append(items, list(page, "items")...)
		if next := text(page, "next_cursor"); next != "" {
			query.Set(cursor, next)
			continue
		}
		if items != nil {
			page["items"] = items
		}
		return without(page, "index", "as_of", "stale", "sync", "next_change_at", "next_cursor")
	}
}

// events returns all events that the first node has.
func (s *site) events() []any {
	s.t.Helper()
	return list(s.read(nil, "/logs?after=0&limit=200"), "items")
}
