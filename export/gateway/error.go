package gateway

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// These are the classes of a failed attempt to send a message through a gateway, such as a WhatsApp service. They
// determine whether a retry is safe.
var (
	// ErrUnavailable means that the message was not sent, and that the next message would probably fail too.
	ErrUnavailable = errors.New("gateway is unavailable")
	// ErrRefused means that the message was not sent, but that other messages are unaffected.
	ErrRefused = errors.New("gateway refused the message")
	// ErrUnknown means that the message may have been sent, so a retry could deliver it twice.
	ErrUnknown = errors.New("gateway may have taken the message")
)

// Fault is an error code that identifies why an attempt failed. Each code has its own remedy.
type Fault string

// The causes of a failed attempt.
const (
	Misconfigured Fault = "settings"
	Unreachable   Fault = "unreachable"
	NotPublic     Fault = "private"
	Untrusted     Fault = "certificate"
	NoAnswer      Fault = "no_answer"
	WrongURL      Fault = "url"
	WrongToken    Fault = "token"
	NoQuota       Fault = "quota"
	Disconnected  Fault = "disconnected" // the gateway has lost its link to the school's WhatsApp account
	RateLimited   Fault = "limit"
	WrongNumber   Fault = "number"
	Restricted    Fault = "restricted"  // WhatsApp bars the school's account from new chats
	WrongTemplate Fault = "template"    // WhatsApp lacks the template, or has it with other parameters
	Unconfirmed   Fault = "unconfirmed" // the response indicates neither a refusal nor a success
	PlainText     Fault = "plain_text"  // the Cloud API has accepted plain text, which it usually drops
	Unclear       Fault = "unclear"     // an error that may have followed the delivery
	Other         Fault = "other"       // a refusal for an unknown reason
)

// IsAccepted reports whether the gateway has responded with a 2xx status and without a refusal. The gateway then works,
// and a retry may deliver the message twice.
func (f Fault) IsAccepted() bool { return f == Unconfirmed || f == PlainText }

// Error describes a failed attempt to send a message.
type Error struct {
	Class      error // ErrUnavailable, ErrRefused or ErrUnknown
	Fault      Fault
	Status     int           // HTTP status; 0 if there was no response
	Detail     string        // the reason in the words of the gateway or the network; may be empty
	RetryAfter time.Duration // the pause that the gateway has asked for, or 0
}

// Error implements error.
func (e *Error) Error() string {
	text := e.Class.Error()
	if e.Status != 0 {
		text += fmt.Sprintf(": status %d", e.Status)
	}
	if e.Detail != "" {
		text += ": " + e.Detail
	}
	return text
}

// Unwrap returns the class.
func (e *Error) Unwrap() error { return e.Class }

const maxDetail = 160 // bytes

var (
	phoneLike = regexp.MustCompile(`\d{7,}`)
	linkLike  = regexp.MustCompile(`https?(://|%3A)\S+`) // A link may contain a guardian's secret key.
	tokenWord = regexp.MustCompile(`[A-Za-z0-9]{4,}`)
)

// redacted removes secrets and personal data from failure.Detail, because a gateway's error may repeat the request. It
// also shortens the detail to maxDetail, and returns failure.
func (e Endpoint) redacted(m Message, failure *Error) error {
	const gap = "…"
	// The gateway Wablas joins two secrets with a dot, and may repeat either. Each run of letters and digits in the
	// token is removed too, because such runs stay the same however the gateway escapes the token.
	secrets := []string{m.Text, oneLine(m.Text), e.Token, escapeURL(e.Token)}
	secrets = slices.Concat(secrets, strings.Split(e.Token, "."), tokenWord.FindAllString(e.Token, -1))
	secrets = append(secrets, linkLike.FindAllString(failure.Detail, -1)...)
	for _, p := range m.Params {
		if p.Name == "name" || p.Name == "link" {
			secrets = append(append(secrets, p.Value), tokenWord.FindAllString(p.Value, -1)...)
		}
	}

	// Longer secrets come first. Replacing a short secret at the start of a long one would leave the rest visible.
	slices.SortStableFunc(secrets, func(a, b string) int { return len(b) - len(a) })
	var pairs []string
	for _, secret := range secrets {
		if secret != "" {
			pairs = append(pairs, secret, gap)
		}
	}

	detail := strings.NewReplacer(pairs...).Replace(failure.Detail)
	detail = strings.Join(strings.Fields(phoneLike.ReplaceAllString(detail, gap)), " ")
	failure.Detail = strings.ToValidUTF8(detail[:min(len(detail), maxDetail)], "")
	return failure
}
