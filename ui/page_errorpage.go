package ui

// ErrorPage reports that a request has failed.
type ErrorPage struct {
	Status  int
	Code    string // selects the text with the cause and the next step, such as forbidden.own_groups
	Request string // request id
}
