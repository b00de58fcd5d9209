// Package webhook delivers committed events to external HTTP endpoints. Each event of a type that a hook subscribes
// to is signed and posted to the hook's URL at least once.
//
// All nodes must have the same hook configuration, but only the leader delivers. As with SQL exports, a replicated
// watermark records each hook's progress, and a new leader resumes from that watermark.
//
// # Request format
//
//	POST /hook HTTP/1.1
//	Content-Type: application/json
//	X-Hadir-Event: attendance.accepted
//	X-Hadir-Id: c7f2-1/10482            epoch of the history, and the event's seq
//	X-Hadir-Timestamp: 1795388294      seconds since 1970
//	Webhook-Id: c7f2-1/10482
//	Webhook-Timestamp: 1795388294
//	Webhook-Signature: v1,<HMAC-SHA256 of id, ".", timestamp, ".", body, in base64>
//
// The last three headers follow the Standard Webhooks specification. The body is the event in the format of
// GET /logs. Any 2xx status acknowledges it.
//
// # Failures
//
//   - After any other status, or ten seconds without a response, the same event is retried with a backoff of up to a
//     minute, and later events wait. Each hook has its own goroutine, so the other hooks continue.
//   - An administrator can skip the event for which a hook waits; see [Hooks.Skip].
//   - After a leader change, the events after the last watermark are delivered again. Receivers deduplicate them by id.
//   - After a restore, a hook resumes from the watermark in the backup. A restored copy delivers nothing until an
//     administrator confirms it.
//
// # Invariants
//
//   - The watermark advances past an event only if the event was delivered, skipped, or filtered out.
//   - Events are delivered in order.
//   - Requests follow no redirects and use no proxies, and at most 64 KiB of a response is read. Only hooks marked as
//     private may connect to non-public addresses.
//   - Audit events about webhooks are never delivered, because each skipped event would create another one.
//
// # Trade-offs
//
//   - A new hook starts with the next event, and receives no history.
//   - Each hook delivers one event at a time, which favors order over throughput.
package webhook
