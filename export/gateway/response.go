package gateway

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// This file decides whether a gateway, a service that delivers WhatsApp or text messages, has refused a message, and
// why. Gateways share no error codes, and many refuse with status 200, as in {"status": false, "reason": "insufficient
// quota"}. The patterns below therefore search the response for known English and Indonesian phrases. A pattern with
// "=" matches a field of the response in the form path=value, such as status=false.

const maxRetryAfter = time.Hour

var (
	failedFlag = words(`^(status|success|ok)=(false|error|fail|failed|failure)$|^error=true$`)
	anyFlag    = words(`^(status|success|ok)=`)
	errorText  = words(`^error=`)
	// later matches the promise to send a message when the gateway can.
	later = words(`queue|pending|schedul|retry|antr[ie]|will be (sent|delivered)|akan (di|ter)kirim`)
	// maybeGood matches the codes that are a success at some gateways.
	maybeGood = words(`=(10*|2\d\d)$`)
	// noSuchNumber matches how the gateway Evolution API reports a number without a WhatsApp account.
	noSuchNumber = words(`(^|\.)exists=false$`)
)

// isRefusal reports whether a response with a 2xx status states that the message was not sent.
//
// A known reason, such as "insufficient quota", is enough unless a status field contradicts it. For example, with
// "status": 1 beside that reason, the gateway may still send the message, and each retry would send it again.
func (a answer) isRefusal() bool {
	// A flag such as status=false is a refusal. So is a field "error", unless it has a value such as "none", or a
	// status flag is present, which takes precedence.
	if a.has(failedFlag) || (a.has(errorText) && !a.has(noError) && !a.has(anyFlag)) {
		return true
	}
	// a.own returns the gateway's status fields, without any text that they repeat from the message.
	isPositive := func(f field) bool { return f.isGood() || maybeGood.MatchString(f.String()) }
	return a.namesFault() && !slices.ContainsFunc(a.own(statusPath), isPositive)
}

// namesFault reports whether an answer has a known cause of a refusal, and no promise to send the message later.
func (a answer) namesFault() bool {
	fault := faultIn(a.cause(), knownReasons)
	return fault != "" && fault != Unclear && !later.MatchString(a.cause())
}

// knownReasons are phrases that identify the cause of a failure. They take precedence over the HTTP status.
var knownReasons = []reason{
	// WhatsApp answers 463 while it bars an account from new chats, and 475 when the account has begun too many.
	{words(`error 4(63|75)\b|reach.?out.?time.?lock|account (is |was |has been )?(banned|restricted)`), Restricted},
	{words(`no LID (found|for)|invalid (chat.?id|wid)|(not|tidak) (on|ada di) whatsapp`), WrongNumber},
	{words(`(number|phone|nomor|recipient).{0,30}(not (registered|found|exist)|tidak terdaftar)`), WrongNumber},
	// The engine whatsapp-web.js can fail in these ways after it has sent the message.
	{words(`evaluation failed|cannot read propert|timed? ?out`), Unclear},
	{words(`token invalid|invalid token`), WrongToken},
	{words(`(insufficient|not enough) quota|quota (is )?not enough|kuota habis`), NoQuota},
	{words(`(device|session) (is )?(disconnected|not connected|expired)|disconnected device`), Disconnected},
	// Evolution API forwards these errors of its WhatsApp library. "Connection closed" must be the whole text, because
	// a longer sentence may describe a browser that crashed after sending.
	{words(`^(error: )?connection closed$|instance (is )?not (started|connected)`), Disconnected},
}

// hints are single words that suggest the cause of a refusal. They are the last resort, and do not apply to a 5xx
// status, whose text may mention any part of the gateway's code.
var hints = []reason{
	{words(`token|api.?key|secret|authori`), WrongToken},
	{words(`quota|kuota|credit|saldo|balance|expired`), NoQuota},
	{words(`too many|rate.?limit`), RateLimited},
	{words(`connect|session|device|offline`), Disconnected},
	{words(`target|phone|number|nomor|chat.?id|recipient|\d{9}`), WrongNumber},
}

var (
	// unlinkedCause matches phrases which mean that the school's phone is no longer linked to the gateway. Several
	// gateways delete a session when its phone logs out, so a missing session counts too.
	unlinkedCause = words(`(phone|device|session|instance|client|whatsapp)[ _](is )?` +
		`(not|isn't)[ _](connected|linked|paired|logged in)|(phone|whatsapp) (is )?(disconnected|logged out)|` +
		`(device|session|instance)[ _](not[ _]found|does not exist)|didn't find a session|^session closed$|` +
		`^you are not (logged in$|connect)|need channel authorization`)
	unlinkedStatus = words(`(^|\.)(status|state)=disconnected$`)
)

// unlinkedFault returns Disconnected if a response with a 4xx status reports an unlinked phone; "" for any other.
// Gateways use 401 and 404 for that, although the token and the URL are right.
func (a answer) unlinkedFault() Fault {
	if a.status/100 == 4 && (unlinkedCause.MatchString(a.cause()) || a.has(unlinkedStatus)) {
		return Disconnected
	}
	return ""
}

// reason maps a gateway's error text to a cause.
type reason struct {
	words *regexp.Regexp
	fault Fault
}

// faultIn returns the cause of the first reason that matches text, or "" if no reason matches.
func faultIn(text string, reasons []reason) Fault {
	for _, r := range reasons {
		if r.words.MatchString(text) {
			return r.fault
		}
	}
	return ""
}

// errorOf returns the error that a response indicates, or nil for a success.
func (e Endpoint) errorOf(a answer) *Error {
	fault, class := a.proxyFault()
	switch {
	case fault != "":
		return a.failure(fault, class)
	case a.status/100 != 2 || a.isRefusal():
		return a.failure(e.classify(a))
	case e.SendsPlainText(): // WhatsApp's Cloud API accepts plain text, but usually drops it.
		return a.failure(PlainText, ErrUnknown)
	case e.hasSign(a): // The response contains a sign of success.
		return nil
	}
	return a.failure(Unconfirmed, ErrUnknown)
}

func (a answer) failure(fault Fault, class error) *Error {
	failure := &Error{Class: class, Fault: fault, Status: a.status, Detail: a.detail()}
	if seconds, err := strconv.ParseUint(a.header.Get("Retry-After"), 10, 31); err == nil {
		failure.RetryAfter = min(time.Duration(seconds)*time.Second, maxRetryAfter)
	}
	return failure
}

// classify returns the cause and the error class of a gateway's refusal or error.
func (e Endpoint) classify(a answer) (_ Fault, class error) {
	// The most specific evidence comes first: a code of WhatsApp's Cloud API, then known phrases, then the HTTP status.
	fault := cmp.Or(e.cloudFault(a), a.unlinkedFault(), faultIn(a.cause(), knownReasons), faultOfStatus(a.status))
	if fault == "" && a.has(noSuchNumber) {
		fault = WrongNumber
	}

	switch fault = cmp.Or(fault, faultIn(a.cause(), hints), Other); fault {
	case Unclear:
		return fault, ErrUnknown
	// These affect only some messages. A restricted account can still write in existing chats, and each kind of message
	// has its own template.
	case WrongNumber, Restricted, WrongTemplate, Other:
		return fault, ErrRefused
	}
	return fault, ErrUnavailable
}

// faultOfStatus returns the cause that an HTTP status alone implies, or "".
func faultOfStatus(status int) Fault {
	switch {
	case status == http.StatusTooManyRequests:
		return RateLimited
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return WrongToken
	case status == http.StatusPaymentRequired:
		return NoQuota
	case status/100 == 3, status == http.StatusNotFound, status == http.StatusMethodNotAllowed:
		return WrongURL
	case status >= http.StatusInternalServerError:
		return Unclear
	}
	return ""
}
