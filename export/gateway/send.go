package gateway

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/export/outbound"
)

// Timeout bounds one attempt.
const Timeout = 20 * time.Second

// Send makes one attempt to send a message. Its error is an *Error.
func (e Endpoint) Send(ctx context.Context, m Message) error {
	_, err := e.Try(ctx, m)
	return err
}

// Try is like Send, but is meant for a test message, from which hadir learns how an unknown gateway reports success.
//
// If a person should confirm that the message has arrived, Try also returns the shape of the response: a digest of its
// status values, to be stored in [Endpoint.Shape]. That applies after the error Unconfirmed, and after a success from a
// gateway that is not among the [Presets].
func (e Endpoint) Try(ctx context.Context, m Message) (shape string, err error) {
	a, failure := e.post(ctx, m)
	if failure == nil {
		failure = e.errorOf(a)
	}

	switch {
	case failure == nil && e.presetSign() != nil: // The gateway is known, so there is nothing to learn.
		return "", nil
	case failure == nil:
		return e.shapeOf(a), nil
	case failure.Fault == Unconfirmed:
		shape = e.shapeOf(a)
	}
	return shape, e.redacted(m, failure)
}

// post sends the request, and returns the response without evaluating it.
func (e Endpoint) post(ctx context.Context, m Message) (none answer, failure *Error) {
	r, err := e.request(m)
	if err != nil {
		return none, &Error{Class: ErrUnavailable, Fault: Misconfigured, Detail: err.Error()}
	}
	// Once a connection exists, the gateway may have received the message, whatever fails afterwards.
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}

	resp, err := outbound.NewClient(e.reach(), Timeout).Do(r.WithContext(httptrace.WithClientTrace(ctx, trace)))
	if err != nil {
		return none, e.transportError(outbound.WithoutURL(err), connected.Load())
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, outbound.MaxAnswer))
	if err != nil && resp.StatusCode/100 == 2 { // The lost body may have contained a refusal.
		return none, e.transportError(err, true)
	}
	return readAnswer(resp, body, m), nil
}

// reach returns which addresses the request may go to: also private networks, only other machines on the internet, or
// any public address.
func (e Endpoint) reach() outbound.Reach {
	switch {
	case e.Private:
		return outbound.Nearby
	case e.IsHosted:
		return outbound.Elsewhere
	}
	return outbound.Public
}

// transportError returns the error of an attempt without a whole response.
func (e Endpoint) transportError(err error, connected bool) *Error {
	failure := &Error{Class: ErrUnavailable, Fault: Unreachable}
	if !e.IsHosted { // The error may reveal the address of this machine or of its DNS server.
		failure.Detail = err.Error()
	}

	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case connected:
		failure.Class, failure.Fault = ErrUnknown, NoAnswer
	case errors.Is(err, outbound.ErrAddress):
		failure.Fault = NotPublic
	case untrusted:
		failure.Fault = Untrusted
	}
	return failure
}
