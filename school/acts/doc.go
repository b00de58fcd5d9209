// Package acts builds the activity log, an administrator's page that shows who changed what. It turns events into rows
// such as "Sri took the roll call of 7A".
//
// One row describes one act: the work of one request or job, which consists of one or more commands. Each command
// produces a decision event, which carries its idempotency key, and may produce further events, called its parts. For
// example, the parts of a roll call are the marks of single pupils. Commands are grouped by idempotency key, so
// unrelated events may lie between them. An act is listed at its newest event, regardless of pagination.
//
// A row states only what the events prove. Events do not store previous values, so a row shows a previous value only
// if the earlier event is close enough to be read. People, groups and devices appear under their current names.
//
// The sentences are the translated texts with the key deed.NAME, where NAME is an event type, a fact kind with its
// change, or an audit action. {0} is the actor, and {1} is the object. If the actor is also the object, deed.NAME.own
// applies.
package acts
