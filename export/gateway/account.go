package gateway

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/hadir-school/hadir/export/outbound"
)

const (
	// accountTimeout is the part of Timeout that the request for the account's status may take.
	accountTimeout = 3 * time.Second
	// accountInterval is the time between two such requests while the account works.
	accountInterval = time.Minute
)

// AccountGuard stops messages while a WhatsApp Cloud API account is blocked, for example after a failed payment. A
// blocked account may accept messages without delivering them. The zero value is ready for use by one goroutine.
type AccountGuard struct {
	checked Endpoint  // the endpoint whose account last passed the check
	at      time.Time // the time of that check
}

// Send is like [Endpoint.Send], but checks the account first, at most once a minute while it works.
func (g *AccountGuard) Send(ctx context.Context, e Endpoint, m Message, now time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()

	if e != g.checked || now.Sub(g.at).Abs() >= accountInterval {
		if failure := e.CheckAccount(ctx, m); failure != nil {
			return failure
		}
		g.checked, g.at = e, now
	}
	return e.Send(ctx, m)
}

// CheckAccount returns an error with the cause Restricted if the message would be sent through a blocked Cloud API
// account. Otherwise it returns nil.
func (e Endpoint) CheckAccount(ctx context.Context, m Message) *Error {
	if !e.IsCloudAPI() || !e.isBlocked(ctx, m) {
		return nil
	}
	return &Error{Class: ErrUnavailable, Fault: Restricted, Detail: "the account's health status is BLOCKED"}
}

// isBlocked reports whether the Cloud API states that the account cannot send. An unreadable status stops no message:
// the token may lack the permission to read it, and the attempt itself reports an unreachable service.
func (e Endpoint) isBlocked(ctx context.Context, m Message) bool {
	post, err := e.request(m)
	if err != nil || !strings.HasSuffix(post.URL.Path, "/messages") {
		return false
	}
	// The account's URL is the URL for messages without its last element.
	account, query := *post.URL, post.URL.Query()
	query.Set("fields", "health_status")
	account.Path, account.RawQuery = strings.TrimSuffix(account.Path, "/messages"), query.Encode()
	post.Header.Del(IDHeader)

	get := &http.Request{Method: http.MethodGet, URL: &account, Header: post.Header, Close: true}
	resp, err := outbound.NewClient(e.reach(), accountTimeout).Do(get.WithContext(ctx))
	if err != nil {
		return false
	}
	defer resp.Body.Close()

	var status struct {
		Health struct {
			CanSend string `json:"can_send_message"`
		} `json:"health_status"`
	}
	err = json.NewDecoder(io.LimitReader(resp.Body, outbound.MaxAnswer)).Decode(&status)
	return err == nil && status.Health.CanSend == "BLOCKED"
}
