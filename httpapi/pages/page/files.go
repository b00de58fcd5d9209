package page

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
	"github.com/klauspost/compress/gzip"
)

// SendShell sends a page that a phone caches for use without a connection.
func (s *Site) SendShell(r *auth.Request, template string, data any) error {
	f := ui.Frame{Lang: LangOf(r), IsOffline: true, OtherServers: s.directory(r, s.Node.Status()).origins()}
	return s.SendTemplate(r, http.StatusOK, template, f, data)
}

// SendWorker sends the service worker. Its URL is at the root, because a service worker controls only the paths below
// its own.
func (s *Site) SendWorker(r *auth.Request) error {
	origins := s.directory(r, s.Node.Status()).origins()
	script := s.Templates.ServiceWorker(origins)
	if script == nil {
		return problem.NotFound("The JavaScript was not built.")
	}
	r.AllowConnections(origins)
	return r.Send(http.StatusOK, "text/javascript; charset=utf-8", script)
}

type iconJSON struct {
	Source string `json:"src"`
	Sizes  string `json:"sizes"`
	Type   string `json:"type"`
}

// SendManifest lets a phone install the site. Its colours are those of the style sheet.
func (s *Site) SendManifest(r *auth.Request) error {
	text, err := json.Marshal(struct {
		Name       string     `json:"name"`
		Short      string     `json:"short_name"`
		Language   string     `json:"lang"`
		Start      string     `json:"start_url"`
		Scope      string     `json:"scope"`
		Display    string     `json:"display"`
		Background string     `json:"background_color"`
		Theme      string     `json:"theme_color"`
		Icons      []iconJSON `json:"icons"`
	}{
		Name: "hadir", Short: "hadir", Language: string(LangOf(r)), Start: "/", Scope: "/", Display: "standalone",
		Background: "#f6f4ee", Theme: "#0f4d36",
		Icons: []iconJSON{{Source: s.Templates.AssetURL("icon.svg"), Sizes: "any", Type: "image/svg+xml"}},
	})
	if err != nil {
		return err
	}
	return r.Send(http.StatusOK, "application/manifest+json", text)
}

const cacheForEver = "public, max-age=31536000, immutable"

// SendAsset sends a static file, such as a style sheet. If the requested name contains the hash of the current content,
// the browser may cache the file for ever.
func (s *Site) SendAsset(r *auth.Request) error {
	if tag, is := strings.CutPrefix(r.Var("name"), ui.LogoPrefix); is {
		return s.logo(r, tag)
	}
	a, exact, exists := s.Templates.Asset(r.Var("name"))
	if !exists {
		return problem.NotFound("The file does not exist.")
	}
	h := r.Header()
	if exact {
		h.Set("Cache-Control", cacheForEver)
	}
	content := a.Content
	for _, encoded := range []struct {
		coding string
		body   []byte
	}{{"br", a.Brotli}, {"gzip", a.Gzip}} {
		if encoded.body != nil && accepts(r.HTTP.Header.Get("Accept-Encoding"), encoded.coding) {
			content = encoded.body
			h.Set("Content-Encoding", encoded.coding)
			break
		}
	}
	h.Add("Vary", "Accept-Encoding")
	return r.Send(http.StatusOK, a.Type, content)
}

// accepts reports whether an Accept-Encoding header allows a content coding, such as gzip. A weight of q=0 forbids it.
func accepts(header, coding string) bool {
	for part := range strings.SplitSeq(header, ",") {
		name, weight, weighted := strings.Cut(strings.TrimSpace(part), ";")
		if strings.EqualFold(strings.TrimSpace(name), coding) {
			weight = strings.TrimRight(strings.TrimPrefix(strings.TrimSpace(weight), "q=0"), ".0")
			return !weighted || weight != ""
		}
	}
	return false
}

// minCompressed is the size in bytes from which a page is compressed.
const minCompressed = 4 << 10

// compress returns content as gzip.
func compress(content []byte) ([]byte, error) {
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.StatelessCompression) // the other levels allocate large tables
	if err != nil {
		return nil, err
	}
	_, err = w.Write(content)
	err = errors.Join(err, w.Close())
	return b.Bytes(), err
}
