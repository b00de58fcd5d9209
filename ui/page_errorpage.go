package ui

// ErrorPage reports that a request has failed.
type ErrorPage struct {
	Status  int
	Code    string // error code
	Request string // request id
	NoDuty  bool   // the page needs a duty that the user lacks today
}
