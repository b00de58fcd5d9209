package pages

import (
	"bytes"
	"io"
	"net/http"
	"strconv"

	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// attachment is a file that the browser saves.
type attachment struct {
	name, mediaType string
	size            int64
	content         io.Reader
}

// workbook returns an Excel file with some tables.
func (r *request) workbook(name string, tables ...sheet.Table) (attachment, error) {
	file, err := r.site.Spool.Encode(r.Context(), sheet.XLSX, tables...)
	if err != nil {
		return attachment{}, err
	}
	return attachment{name, web.MediaXLSX, int64(len(file)), bytes.NewReader(file)}, nil
}

// send responds with the file, and can be used as a next. If the copy fails, send aborts the connection, so that the
// browser does not keep an incomplete file.
func (a attachment) send(r *request) error {
	if err := r.Attach(a.name); err != nil {
		return err
	}
	h := r.Header()
	h.Set("Content-Type", a.mediaType)
	h.Set("Content-Length", strconv.FormatInt(a.size, 10))
	r.Writer().WriteHeader(http.StatusOK)

	if _, err := io.Copy(steadyWriter{r.Request.Request}, a.content); err != nil {
		r.site.Log.Warn("cannot send a download", "request", r.ID, "error", err)
		panic(http.ErrAbortHandler)
	}
	return nil
}

// steadyWriter writes a response, and resets the deadline on each write.
type steadyWriter struct{ *web.Request }

// Write implements io.Writer.
func (w steadyWriter) Write(b []byte) (int, error) {
	w.WriteWithin(web.ResponseTimeout)
	return w.Writer().Write(b)
}
