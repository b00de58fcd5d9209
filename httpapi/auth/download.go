package auth

import (
	"errors"
	"net/http"
)

// Attach makes the response a file. The name is plain ASCII without quotation marks. After an error the file must not
// be sent.
//
// A download through the outside listener is recorded first. That needs a quorum, and counts for the caller's rate.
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
	r.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
	return nil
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
