// Package eventjson encodes events as JSON for the API, its streams and the SQL export.
//
//	{"seq":42,"id":"0193…","type":"attendance.accepted","at":"2026-11-23T06:58:14.011Z","node_id":"n2",
//	 "index":99,"principal":"user:7","user_id":7,"attendance_id":42,"data":{…}}
//
// The encoding is deterministic: an event has the same bytes, including the field order, on every node and at any time.
// The output begins with {"seq": and contains no line break, so a caller may insert fields at the front or write one
// event per line.
//
//   - id is the idempotency key, or null if the command had no key.
//   - at is the time of the decision. Times are RFC 3339 in UTC with milliseconds.
//   - principal is the sender of the command: user:7, device:2, or system:0 for a node itself.
//   - user_id is the user that the event is about. attendance_id is the record that the event created or refers to.
//     Each is omitted if it does not apply.
//   - data contains the event's detail, and is self-contained. It omits false flags, and absent reasons and references.
//   - Fractional numbers (degrees, metres) are exact decimals.
//
// The output contains no passwords, tokens or secret keys, and no hashes of them.
//
// New fields may be added. The name, position and format of a field never change, because exports and clients compare
// bytes.
package eventjson
