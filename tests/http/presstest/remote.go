package presstest

import (
	"bytes"
	"compress/gzip"
	"io"
	"maps"
	"net/http"
	"strings"
)

// StatusDropped is the status with which [Remote] reports that no complete response has arrived.
const StatusDropped = 599

// maxKept is how many bytes [Remote] keeps of a response that is not HTML.
const maxKept = 4 << 10

// Remote returns a handler that sends each request to the host in its URL, as an English browser does. It follows no
// redirect. It reads a download to its end, and keeps only the beginning.
func Remote(client *http.Client) http.Handler {
	direct := *client
	direct.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := relay(&direct, w, r); err != nil {
			http.Error(w, err.Error(), StatusDropped)
		}
	})
}

// relay writes to w only after it has read the whole response.
func relay(client *http.Client, w http.ResponseWriter, r *http.Request) error {
	out := r.Clone(r.Context())
	out.RequestURI = ""
	out.Header.Set("Accept-Language", "en")
	out.Header.Set("Accept-Encoding", "gzip")
	response, err := client.Do(out) //nolint:gosec // the test chooses the host
	if err != nil {
		return err
	}
	defer response.Body.Close()

	body, err := readBody(response)
	if err != nil {
		return err
	}
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.StatusCode)
	if len(body) > 0 {
		_, err = io.Copy(w, bytes.NewReader(body))
	}
	return err
}

func readBody(response *http.Response) (_ []byte, err error) {
	var body io.Reader = response.Body
	if response.Header.Get("Content-Encoding") == "gzip" {
		if body, err = gzip.NewReader(body); err != nil {
			return nil, err
		}
	}
	if strings.HasPrefix(response.Header.Get("Content-Type"), "text/html") {
		return io.ReadAll(body)
	}

	kept, err := io.ReadAll(io.LimitReader(body, maxKept))
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(io.Discard, body)
	return kept, err
}
