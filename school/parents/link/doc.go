// Package link lets the guardians of a pupil see that pupil and request leave, through a secret link.
//
// Teachers issue, print, replace and unlock links. A device opens a link with the last four digits of a guardian's
// number, and gets a token. With it, the device is an [access.Caller] of the kind Guardian.
//
// A device without a slip gets the same tokens for a key, which package notices sends to a guardian's number.
//
// # Invariants
//
//   - The secret is random, and part of the state. It depends on no key, class or node, so a slip stays valid until its
//     link is replaced. No JSON of an event, log line or error has it.
//   - A link is shown to the staff only after an event has recorded that.
//   - Each try is decided in the log before the device learns its result. So parallel tries, other nodes and restarts
//     share one limit. A locked link causes no further event.
//   - A lock stops only new devices, and only those with a slip.
//   - A key is spent in the log, so all nodes together accept it once. It shows nothing of the link's secret.
//   - A token ends with the link, the guardian's number or the secret of sessions. The state machine checks that again
//     for each request for leave.
//   - While check-ins may be missing, the running day is never shown as absent.
//
// # Trade-offs
//
//   - Reading needs no quorum, so a node that is cut off accepts a replaced link's devices until it returns.
//   - The first opening needs a quorum.
//   - The holder of a slip can lock its link for new devices.
//   - A restore brings back the links of the backup, also one that was replaced since.
package link
