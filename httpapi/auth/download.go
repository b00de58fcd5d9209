package auth

import (
	"errors"
	"net/http"
)

// Attach marks the response as a file download. name must be plain ASCII without quotation marks. If Attach returns an
// error, the handler must not send the file.
//
// A download through the outside listener, which serves the internet, is first recorded in the audit trail. That needs
// a quorum, and counts towards the caller's rate limit.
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

// errUnattached reports a bug in a handler.
var errUnattached = errors.New("handler sends a file outside without Attach")

// CheckAttached returns an error if the handler is about to send a file through the outside listener without having
// called Attach. Such a download would be missing from the audit trail.
func (r *Request) CheckAttached() error {
	if r.IsOutside && !r.isAttached && r.Header().Get("Content-Disposition") != "" {
		return errUnattached
	}
	return nil
}
