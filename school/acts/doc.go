// Package acts builds the activity log from events. Each row states who did what to whom.
//
// An act is the work of one request or job, and consists of one or more commands. Each command comprises its decision
// and the resulting events, such as the observations of a roll call. Commands are grouped by idempotency key, so
// unrelated events may lie between them. An act is listed at its newest event, regardless of pagination.
//
// A row states only what the events prove. Events do not store previous values, so a row shows a previous value only
// if the earlier event is close enough to be read. People, groups and devices appear under their current names.
//
// The sentences are the texts with the key deed.NAME, where NAME is an event type, a fact kind with its change, or an
// audit action. {0} is the actor, and {1} is the object. If the actor is also the object, deed.NAME.own applies.
package acts
