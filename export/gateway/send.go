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
	r, err := e.request(m)
	if err != nil {
		return &Error{Class: ErrUnavailable, Fault: Misconfigured, Detail: err.Error()}
	}
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}

	reach := outbound.Public
	if e.Private {
		reach = outbound.Nearby
	}
	resp, err := outbound.NewClient(reach, Timeout).Do(r.WithContext(httptrace.WithClientTrace(ctx, trace)))
	if err != nil {
		return e.redacted(m, transportError(outbound.WithoutURL(err), connected.Load()))
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, outbound.MaxAnswer))
	if err != nil && resp.StatusCode/100 == 2 { // the body may have had a refusal
		return e.redacted(m, transportError(err, true))
	}
	if failure := responseError(resp, body); failure != nil {
		return e.redacted(m, failure)
	}
	return nil
}

// transportError returns the error of an attempt without a whole response.
func transportError(err error, connected bool) *Error {
	failure := &Error{Class: ErrUnavailable, Fault: Unreachable, Detail: err.Error()}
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
