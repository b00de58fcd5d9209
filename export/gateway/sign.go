package gateway

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Status 200 does not prove that a gateway has accepted a message, so hadir looks for a sign of success in the
// response. For a known gateway, the preset defines the sign. For any other gateway, hadir learns it: the school sends
// a test message (a trial), and a person confirms that it has arrived. The shape of that response, a digest of the
// parts that are the same for every success, is then the sign. Until the confirmation, common words such as "sent"
// count.

const (
	goodWords = `\b(ok|true|success\w*|sent|submitted|accepted|delivered|queued?|pending|processing|scheduled|` +
		`sukses|berhasil|terkirim|dikirim|diproses|antr[ie]an)\b`
	badWords = `\b(no|not|cannot|unable|false|err|\w*error|fail\w*|invalid|expired|denied|rejected|blocked|` +
		`held\w*|paused|offline|disconnected|insufficient|exceeded|tidak|belum|gagal|habis)\b|n't\b`
)

var (
	good = words(goodWords)
	bad  = words(badWords)
	// noError matches a field that reports the absence of an error, such as error=false.
	noError = words(`(^|\.)error(_?code)?=(false|0|none|null|ok|no error)$`)
	// goodCode matches a number or a flag that always means success. It omits status=0 and status=1, because each means
	// success at some gateways and failure at others.
	goodCode = words(`=20[012]$|(^|\.)(success|ok|sent)=1$`)
	// failedSign matches a status that names a failure, or has one of the usual codes for that.
	failedSign = words(`(status|state|result|ack)=(fail\w*|\w*error|rejected)$|success=false$|` +
		`^(status|code)=([45]\d\d|100[1-9])$`)

	// outcomePath is like statusPath, but also matches names such as isSuccess or failed. It is used only for shapes,
	// because only a trial shows which value of such a field means success.
	outcomePath = words(statusPath.String() + `|(status|success|sent|error|failed)$`)
	// outerFlag matches a boolean at the top level, or directly in "data", "result" or "response". A deeper boolean may
	// describe a link in the message, and so differ between successes.
	outerFlag = words(`^((data|result|response)\.)?[^.=]+=(true|false)$`)
	// counter matches a number or a time that may differ for each message. A value that also matches usualCode is
	// treated as a status code instead.
	counter   = words(`(result|success)=\d+$|sent=.*\d`)
	usualCode = words(`=(-?\d|10+|[245]0\d|100\d)$`)

	idPath = words(`(^|\.)(s?id|(message|msg)_?id)$`)
	// steady matches the words that a shape keeps: those without digits, and codes of up to four characters. Other
	// words are probably ids or times.
	steady = words(`^(\pL+|-?\w{1,4})$`)
	word   = words(`-?[\pL\d]+`)
	// codeInText matches the code of a text such as "1701|62812" or "<status>5</status>".
	codeInText = words(`(^|(status|code|result|error)\W{1,4})-?\d{1,4}($|[^\w:./-])`)
)

// hasSign reports whether a response with a 2xx status contains a sign of success.
func (e Endpoint) hasSign(a answer) bool {
	sign := e.presetSign()
	switch {
	case e.Shape == e.shapeOf(a): // The response looks like that of the confirmed trial.
		return true
	case sign != nil: // The preset's sign counts, unless a status field contradicts it.
		return a.has(sign) && !slices.ContainsFunc(a.own(statusPath), field.isBad)
	case e.isConfirmed(): // The shape of a success is known, and this response differs.
		return false
	}
	// Nothing is known about the gateway, so the response needs a word such as "sent", and must not indicate a failure.
	return a.claimsSuccess() && !a.has(failedSign) && !a.namesFault()
}

// NeedsTrial reports whether hadir has yet to learn how the gateway reports a success.
func (e Endpoint) NeedsTrial() bool { return e.URL != "" && e.presetSign() == nil && !e.isConfirmed() }

func (e Endpoint) isConfirmed() bool { return e.Fits(e.Shape) }

// Fits reports whether a shape comes from a trial with the endpoint's current URL, headers and body.
func (e Endpoint) Fits(shape string) bool {
	return len(shape) == 2*digestLength && strings.HasPrefix(shape, e.requestDigest())
}

// SameRequest reports whether two endpoints have the same URL, headers and body.
func (e Endpoint) SameRequest(other Endpoint) bool { return e.requestDigest() == other.requestDigest() }

// requestDigest returns a digest of the URL, the headers and the body. It treats CRLF as LF, because a browser changes
// the line ends in a form.
func (e Endpoint) requestDigest() string {
	lines := func(s string) string { return strings.TrimSpace(strings.ReplaceAll(s, "\r\n", "\n")) }
	return digest(e.URL, lines(e.Headers), lines(e.Body))
}

const digestLength = 2 * sha256.Size

func digest(parts ...string) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", parts)))
}

// isBad reports whether a field has a word for failure. error=false and the like do not count.
func (f field) isBad() bool { return bad.MatchString(f.value) && !noError.MatchString(f.String()) }

// isGood reports whether a field indicates success: by the absence of an error, by a code, or by a word.
func (f field) isGood() bool {
	return noError.MatchString(f.String()) || goodCode.MatchString(f.String()) || f.namesSuccess()
}

func (f field) namesSuccess() bool { return good.MatchString(f.value) && !f.isBad() }

// claimsSuccess reports whether an answer names a success in common words, and has nothing that contradicts them. It
// stands in for the shape until a trial is confirmed.
func (a answer) claimsSuccess() bool {
	statuses, causes := a.own(statusPath), a.own(causePath)
	isDoubtful := func(f field) bool { return !f.isGood() }
	return slices.ContainsFunc(slices.Concat(statuses, causes), field.isGood) &&
		!slices.ContainsFunc(statuses, isDoubtful) && !slices.ContainsFunc(causes, field.isBad)
}

// shapeOf returns the shape of a response: the endpoint's requestDigest, followed by a digest of the parts that are the
// same for every success. These are the HTTP status, the status fields, the gist of the explanations, the presence of
// ids, and the outer booleans. If the response has no status field, explanation or id, its top-level keys are used
// instead.
//
// For example, {"code": 200, "id": "A1", "info": "Sent to Ani"} has the same shape as {"code": 200, "id": "B2", "info":
// "Sent to Budi"}. The shape differs with the code 1005, with an empty id, or with "Not sent".
func (e Endpoint) shapeOf(a answer) string {
	var parts []string
	add := func(f field, gist string) { parts = append(parts, steadyWords(f.path)+"="+gist) }

	for _, f := range a.own(outcomePath) {
		add(f, f.outcome())
	}
	for _, f := range a.own(causePath) {
		add(f, f.gist())
	}
	for _, f := range a.own(idPath) {
		// An id differs for each message, so the shape records only whether it stands for "no id".
		add(f, strconv.FormatBool(slices.Contains([]string{"0", "-1", "false"}, f.value)))
	}
	// isBare is true if the response has no status field, explanation or id.
	isBare := len(parts) == 0
	for _, f := range a.fields {
		switch {
		case outerFlag.MatchString(f.String()), isBare && (f.value == "true" || f.value == "false"):
			add(f, f.outcome())
		case isBare:
			top, _, _ := strings.Cut(f.path, ".")
			add(field{path: top}, "")
		}
	}

	slices.Sort(parts)
	return e.requestDigest() + digest(append(slices.Compact(parts), strconv.Itoa(a.status))...)
}

// outcome returns the value of a status field as a shape records it. All words for success become "+", because a
// gateway may respond "sent" to one message and "queued" to the next. A counter becomes "".
func (f field) outcome() string {
	switch {
	case f.namesSuccess():
		return "+"
	case counter.MatchString(f.String()) && !usualCode.MatchString(f.String()):
		return ""
	}
	return steadyWords(f.value)
}

// gist returns an explanation as a shape records it: its status code, if any, and its words without digits. Every
// sentence that names a success becomes "+", because it may also name the recipient.
func (f field) gist() string {
	if f.namesSuccess() {
		return "+"
	}
	hasDigit := func(w string) bool { return strings.ContainsAny(w, "0123456789") }
	plainWords := slices.DeleteFunc(word.FindAllString(f.value, -1), hasDigit)
	return codeInText.FindString(f.value) + strings.Join(plainWords, " ")
}

// steadyWords returns a status or a path without ids and times.
func steadyWords(text string) string {
	varies := func(w string) bool { return !steady.MatchString(w) }
	return strings.Join(slices.DeleteFunc(word.FindAllString(strings.ToLower(text), -1), varies), " ")
}
