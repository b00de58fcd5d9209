package setup

import "net/http"

// sheetPath is the page of the recovery sheet. The parameter sheetParam makes the first sign-in lead there.
const sheetPath, sheetParam = "/admin/backups/sheet", "sheet"

// toSheet is the response of a sign-in, whose redirect leads to the recovery sheet.
type toSheet struct{ http.ResponseWriter }

// WriteHeader implements http.ResponseWriter.
func (w toSheet) WriteHeader(status int) {
	if status == http.StatusSeeOther {
		w.Header().Set("Location", sheetPath)
	}
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap serves http.ResponseController.
func (w toSheet) Unwrap() http.ResponseWriter { return w.ResponseWriter }
