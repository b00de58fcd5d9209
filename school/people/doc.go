// Package people lists and changes users, groups and device tokens.
//
// Its functions act for a caller and know no HTTP: the JSON API, the pages and background
// jobs use them alike. Every change goes through the replicated log under an idempotency
// key, so a repeated request returns the first decision.
//
// One command has a maximum size. A larger change is made in steps, of which the last has
// the request's key: until that is decided, the same request continues where it stopped.
package people
