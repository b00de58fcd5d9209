// Package people manages users, groups and device tokens.
//
// Its functions act on behalf of a caller and are independent of HTTP, so the API, the pages and background jobs
// share them. Every change is committed under an idempotency key, so a retry returns the original decision.
//
// A change that exceeds the maximum command size is split into steps, and only the last step uses the request's key.
// Until that step is decided, a retry resumes where the previous attempt stopped.
//
// A change of memberships may be backdated, and then needs the user's confirmation. It begins with [CheckPast], which
// checks the whole change before the first step. So the user is asked once, and never between two steps.
//
// A group is a class or a department. A promotion moves the pupils of a class to the next class, or lets them graduate,
// at the end of a school year.
package people
