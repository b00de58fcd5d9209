package ui

// Notice is an error page.
type Notice struct {
	Status  int
	Code    string // error code
	Request string // request id
	NoDuty  bool   // the page needs a duty that the user lacks today
}
