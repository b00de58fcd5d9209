// Package people manages users, groups and device tokens.
//
// Its functions act on behalf of a caller and are independent of HTTP, so the API, the pages and background jobs
// share them. Every change is committed under an idempotency key, so a retry returns the original decision.
//
// A change that exceeds the maximum command size is split into steps, and only the last step uses the request's key.
// Until that step is decided, a retry resumes where the previous attempt stopped.
//
// A change of memberships that may be backdated begins with [CheckPast]. It checks the whole change once, before the
// first step, so the caller gets one question and no refusal between two steps.
package people
