package ui

import "net/http"

// ErrorPage reports that a request has failed.
type ErrorPage struct {
	Status  int
	Code    string // selects the text with the cause and the next step, such as forbidden.own_groups
	Request string // request id
}

// OwnServerCode is the [ErrorPage.Code] of a page that only the browser's own server can send.
const OwnServerCode = "own_server"

// AdjustFrame implements [FramedPage].
func (e ErrorPage) AdjustFrame(f *Frame) {
	f.OffersServers = e.Code == OwnServerCode
	if e.Status >= http.StatusInternalServerError { // Reload then retries the form with its idempotency key.
		f.FormPage = ""
	}
}
