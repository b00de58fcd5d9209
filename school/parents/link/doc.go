// Package link lets guardians view a pupil's attendance and request leave through a secret link.
//
// Teachers issue, replace and unlock links, and print them on paper slips. To open a link, a guardian enters the last
// four digits of a guardian's phone number. The device receives a token, which authenticates it as an [access.Caller]
// of the kind Guardian.
//
// A slip admits new devices for a limited time, which unlocking renews.
//
// A guardian without a valid slip obtains the same tokens with a one-time key, which package notices sends to the
// guardian's phone.
//
// # Invariants
//
//   - The secret is random, and is stored in the replicated state. It is independent of keys, classes and nodes, and
//     changes only when the link is replaced. It never appears in event JSON, logs or errors.
//   - Staff see a link only after an event has recorded the access.
//   - Each attempt to open a link is committed before the device learns the result, so one limit holds across
//     concurrent attempts, nodes and restarts. Attempts on a locked link create no events.
//   - A lock and the expiry of a slip block only new devices that use the slip.
//   - The use of a one-time key is committed to the log, so the cluster accepts the key once. The key reveals nothing
//     about the link's secret.
//   - A token becomes invalid when the link, the guardian's phone number or the sign-in secret changes. The state
//     machine rechecks this for every leave request.
//   - A withdrawal changes no attendance code of a day that has begun.
//   - While check-ins may be missing, the current day is never shown as an absence.
//
// # Trade-offs
//
//   - Reads need no quorum, so a partitioned node accepts the tokens of a replaced link until it reconnects.
//   - Opening a link for the first time requires a quorum.
//   - Any holder of a slip can lock its link for new devices.
//   - A restore reinstates the links in the backup, including links that were replaced later. It signs all devices
//     out, so expired slips admit new devices again.
package link
