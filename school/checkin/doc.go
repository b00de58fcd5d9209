// Package checkin takes check-ins from people, devices and machines, and has administrators decide the open reviews.
//
// It checks whom the caller may check in, and adds the evidence: the place, a gate code, the phone, and what supports
// the time of a check-in that was made offline. The state machine decides. Without a quorum the check-in is queued.
package checkin
