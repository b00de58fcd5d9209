package page

import (
	"bytes"
	"io"
	"net/http"
	"strconv"

	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// Attachment is a file that the browser saves.
type Attachment struct {
	Name, MediaType string
	Size            int64
	Content         io.Reader
}

// Workbook returns an Excel file with some tables.
func (r *Request) Workbook(name string, tables ...sheet.Table) (Attachment, error) {
	file, err := r.Site.Spool.Encode(r.Context(), sheet.XLSX, tables...)
	if err != nil {
		return Attachment{}, err
	}
	return Attachment{name, web.MediaXLSX, int64(len(file)), bytes.NewReader(file)}, nil
}

// Send responds with the file, and can be used as a next. If the copy fails, send aborts the connection, so that the
// browser does not keep an incomplete file.
func (a Attachment) Send(r *Request) error {
	if err := r.Attach(a.Name); err != nil {
		return err
	}
	h := r.Header()
	h.Set("Content-Type", a.MediaType)
	h.Set("Content-Length", strconv.FormatInt(a.Size, 10))
	r.Writer().WriteHeader(http.StatusOK)

	if _, err := io.Copy(steadyWriter{r.Request.Request}, a.Content); err != nil {
		r.Site.Log.Warn("cannot send a download", "request", r.ID, "error", err)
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
