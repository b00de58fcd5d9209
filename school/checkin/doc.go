// Package checkin accepts check-ins from people and devices, and lets administrators resolve those that need a manual
// review.
//
// [Service.CheckIn] is the entry point. It handles a request in four steps:
//
//  1. Identify the subject: the caller, another user, or a badge, such as a card that a kiosk has scanned.
//  2. Attach evidence: the location, a code scanned from a screen at the gate, the phone that signed the request,
//     and what supports the time of an offline check-in.
//  3. Check that the caller may check in the subject, and that a remote check-in carries any required proof.
//  4. Pass the command to package queue, which returns the cluster's decision or stores the check-in for later.
//
// Whether a check-in is accepted or a duplicate is decided by the state machine in package fsm.
//
// # Invariants
//
//   - A check-in needs no quorum. Every node stores the school's places, and can derive the key of each gate screen.
//   - Evidence is evaluated on receipt, and travels in the command. A gate code that is valid at 06:50 still counts
//     if the check-in leaves the queue at 07:30.
//   - Evidence that cannot be verified is omitted. The check-in fails only if the school requires that evidence.
//   - A retry under the same idempotency key gets the first decision, even if its gate code has expired since.
//   - An outcome shows a device only the coordinates that it has sent itself.
package checkin
