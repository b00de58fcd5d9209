package auth

import (
	"errors"
	"mime"
	"net/http"
	"strings"
)

// Attach makes the response a file with a name. It first records a download through the outside listener, which needs
// a quorum, and counts for the caller's rate like any other event. After an error the file must not be sent.
func (r *Request) Attach(name string) error {
	if r.IsOutside && r.HTTP.Method != http.MethodHead {
		if wait := r.auth.rates.take(r.Began, r.Principal(), rates[r.Kind()]); wait > 0 {
			return rateLimited(wait, "This account downloads too many files. Wait before the next one.")
		}
		if err := r.RecordDownload(r.Context(), name); err != nil {
			return err
		}
	}

	r.isAttached = true
	r.Header().Set("Content-Disposition", disposition(name))
	return nil
}

// disposition returns the header for a file. The name is always quoted, because simple clients expect that.
func disposition(name string) string {
	const prefix = "attachment; filename="
	header := mime.FormatMediaType("attachment", map[string]string{"filename": name})
	if token, _ := strings.CutPrefix(header, prefix); token == name {
		return prefix + `"` + name + `"`
	}
	return header
}

// errUnattached is an error in a handler.
var errUnattached = errors.New("handler sends a file outside without Attach")

// CheckAttached returns an error if the response is a file that would leave the school without a record.
func (r *Request) CheckAttached() error {
	if r.IsOutside && !r.isAttached && r.Header().Get("Content-Disposition") != "" {
		return errUnattached
	}
	return nil
}
