package pages

// AudienceNotice is the page with which a demo refuses a request from a phone of its audience. People who watch a demo
// can scan a QR code, and check in with their own phones.
type AudienceNotice struct {
	Reason    string // unauthenticated, not_found, rate_limited, cookies or full
	MaxPhones int
	HasJoined bool // the phone can open the check-in page
}
