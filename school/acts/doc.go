// Package acts turns the events into the rows of the activity log: who did what to whom.
//
// An act is what one request or one job has done. It has one or more commands, and a command has its decision and the
// events that it has caused, such as the observations of a roll. The commands of an act are found by their idempotency
// keys, so other events may lie between them. An act stands at its newest event, whatever the page is.
//
// A sentence states only what the events prove. An event has no former value, so a row shows one only if the earlier
// event is near enough to be read. People, groups and devices have their present names.
//
// The sentences are the texts deed.NAME. NAME is the type of the event, the kind of the fact with its change, or the
// action of an audit note. {0} is the actor, and {1} the object. The text deed.NAME.own is for an actor who is the
// object.
package acts
