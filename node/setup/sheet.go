package setup

import "net/http"

// sheetPath is the page of the recovery sheet, a printout of the key that decrypts the school's backups. If the first
// sign-in has the query parameter sheetParam, it redirects there.
const sheetPath, sheetParam = "/admin/backups/sheet", "sheet"

// toSheet wraps the response to a sign-in, and changes its redirect to the recovery sheet.
type toSheet struct{ http.ResponseWriter }

// WriteHeader implements http.ResponseWriter.
func (w toSheet) WriteHeader(status int) {
	if status == http.StatusSeeOther {
		w.Header().Set("Location", sheetPath)
	}
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap returns the wrapped writer, for http.ResponseController.
func (w toSheet) Unwrap() http.ResponseWriter { return w.ResponseWriter }
