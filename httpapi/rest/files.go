package rest

import (
	"bytes"
	"cmp"
	"fmt"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui/texts"
)

// Lists and reports can be downloaded as CSV or Excel files instead of JSON, as in GET /attendances?format=csv. This
// file chooses the format and sends the download.

// fileFormats are the values of the parameter format that ask for a file.
var fileFormats = []string{"csv", "xlsx"}

// fileTypes has the content type of each format of files.
var fileTypes = map[string]string{"csv": web.MediaCSV + "; charset=utf-8; header=present", "xlsx": web.MediaXLSX}

// fileForm returns the form of the file that a request asks for. isFile is false if it asks for JSON. The parameter
// spreadsheet selects the variant of CSV that the pages offer for download.
func fileForm(r *auth.Request, q *input.Query) (form sheet.Form, isFile bool) {
	format := fileFormat(r, q)
	return sheet.FormOf(format, q.Flag("spreadsheet")), format != ""
}

// fileFormat returns the format that a request asks for, or "" for JSON. It is in the header Accept, or in the
// parameter format, which a link can set.
func fileFormat(r *auth.Request, q *input.Query) string {
	switch format := q.Text("format"); {
	case slices.Contains(fileFormats, format):
		return format
	case format == "json":
		return ""
	case format != "":
		q.Wrong("format", invalid.Choice, "json, "+strings.Join(fileFormats, ", "))
	}
	for accepted := range strings.SplitSeq(strings.Join(r.HTTP.Header.Values("Accept"), ","), ",") {
		media, params, err := mime.ParseMediaType(accepted)
		if err != nil {
			continue
		}
		if weight, err := strconv.ParseFloat(params["q"], 64); err == nil && weight <= 0 {
			continue
		}
		for _, format := range fileFormats {
			if offered, _, _ := strings.Cut(fileTypes[format], ";"); offered == media {
				return format
			}
		}
	}
	return ""
}

// fileLanguage returns the tag of the language in which a request asks for a file.
func fileLanguage(q *input.Query) string {
	lang := cmp.Or(q.Text("lang"), texts.Default)
	if _, ok := texts.Find(lang); !ok {
		q.Wrong("lang", invalid.Choice, texts.Tags())
	}
	return lang
}

// setFreshness describes the state from which a file was read.
func setFreshness(r *auth.Request, fresh cluster.Freshness) {
	r.Header().Set("X-Hadir-As-Of", input.FormatTime(fresh.AsOf))
	r.Header().Set("X-Hadir-Stale", strconv.FormatBool(fresh.Stale))
}

// sendTables sends the tables of a report as a file.
func (a *API) sendTables(
	r *auth.Request, name string, form sheet.Form, fresh cluster.Freshness, tables ...sheet.Table,
) error {
	file, err := a.Spool.Encode(r.Context(), form, tables...)
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", name, err)
	}
	if err := r.Attach(name); err != nil {
		return err
	}
	setFreshness(r, fresh)
	return r.Send(http.StatusOK, fileTypes[form.Extension()], file)
}

// sendRecords streams all records of a list. It holds one page in memory and reads each in its own transaction, so a
// slow client blocks nothing. It disconnects a client that stops reading. It also disconnects the client if a later
// page cannot be read or written, because an incomplete file must not look complete.
func (a *API) sendRecords(r *auth.Request, l register.List, form sheet.Form, how cluster.Read) error {
	body := &download{request: r}
	out := a.Spool.NewWriter(r.Context(), body, form)
	defer out.Discard()
	missing := r.Incomplete().On(l.Days()) // Reasons why check-ins may be missing on these days.
	file := register.NewFile(out, form, missing)

	var next store.Cursor
	var key resultKey // under which the whole file may be cached
	readPage := func(s *access.Scope) (err error) {
		all := l // The cache key describes the whole list, so it omits the cursor.
		all.Before = store.Cursor{}
		key = keyOf(s, all, form, missing)
		next, _, err = file.ReadPage(s, l)
		return err
	}

	// The first page sets the headers. If more pages follow, the cache may have the whole file.
	fresh, err := r.Read(how, readPage)
	if err != nil {
		return err
	}
	if err := r.Attach(l.Filename(form)); err != nil {
		return err
	}
	r.Header().Set("Content-Type", fileTypes[form.Extension()])
	setFreshness(r, fresh)
	body.isCached = !next.IsZero()
	if body.isCached {
		if cached, hit := a.results.get(r.Context(), key); hit {
			sendFile(r, cached)
			return nil
		}
	}
	if form == sheet.XLSX {
		// nginx would hold back the headers, and the few bytes that a workbook sends until it is complete.
		r.Header().Set("X-Accel-Buffering", "no")
	}
	r.Writer().WriteHeader(http.StatusOK)
	if r.HTTP.Method == http.MethodHead {
		return nil
	}

	firstKey := key
	a.abortOn(r, file.WritePage())
	for !next.IsZero() {
		// The next page must come from a state that is at least as new.
		l.Before = next
		fresh, err = r.Read(cluster.Read{MinIndex: fresh.Index}, readPage)
		a.abortOn(r, err)
		body.isCached = body.isCached && key == firstKey
		a.abortOn(r, file.WritePage())
	}
	a.abortOn(r, out.Close())
	if body.isCached {
		a.results.put(key, slices.Concat(body.parts...))
	}
	return nil
}

// abortOn disconnects the client of a download that has begun, unless err is nil.
func (a *API) abortOn(r *auth.Request, err error) {
	if err == nil {
		return
	}
	if r.Context().Err() == nil { // Otherwise the client has left.
		a.Log.Warn("download of records failed", "request", r.ID, "error", err)
	}
	panic(http.ErrAbortHandler)
}

// writePart writes a part of a file, for which the client has ResponseTimeout.
func writePart(r *auth.Request, b []byte) {
	r.WriteWithin(web.ResponseTimeout)
	if _, err := r.Writer().Write(b); err != nil {
		panic(http.ErrAbortHandler) // the client has disconnected or does not read
	}
}

// sendFile sends a file from the cache in parts.
func sendFile(r *auth.Request, file []byte) {
	const part = 64 << 10
	r.Header().Set("Content-Length", strconv.Itoa(len(file)))
	r.Writer().WriteHeader(http.StatusOK)
	if r.HTTP.Method == http.MethodHead {
		return
	}
	for b := range slices.Chunk(file, part) {
		writePart(r, b)
	}
}

// download sends the parts of a file as they are written, and collects them for the cache.
type download struct {
	request *auth.Request

	isCached bool // false if the file has only one page, is too large, or has pages from different states
	parts    [][]byte
	size     int
}

func (d *download) Write(part []byte) (int, error) {
	writePart(d.request, part)
	_ = http.NewResponseController(d.request.Writer()).Flush() // After a failure, the next write fails.

	d.size += len(part)
	if d.isCached && d.size <= maxResult {
		d.parts = append(d.parts, bytes.Clone(part))
	} else {
		d.isCached, d.parts = false, nil
	}
	return len(part), nil
}
