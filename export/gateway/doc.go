// Package gateway sends text messages to phones through a service that the school chooses, such as a WhatsApp
// gateway.
//
// An [Endpoint] describes the service's HTTP request as templates. [Endpoint.Send] makes a single attempt. The caller
// is responsible for ordering, pacing and retries, based on the class of the error:
//
//	ErrUnavailable  not sent, and the next message would probably fail too
//	ErrRefused      not sent; other messages are unaffected, and a person must decide whether to retry
//	ErrUnknown      possibly sent: the response was lost, unrecognized, or an error that can occur after delivery
//
// A response is parsed (answer.go) and then classified by three checks, in this order: whether it came from a proxy
// (proxy.go), whether it is a rejection (response.go, whatsapp.go), and whether it indicates success (sign.go).
//
// # Recognizing success
//
// Status 200 is not enough, because common gateways also return it when the quota is exhausted. The response must
// match either the success indicator of the gateway's preset, or the shape of the response to a test message whose
// arrival a person has confirmed. Until that confirmation, common words such as "sent" are accepted.
//
// A shape is a digest of the status values in a response, so it contains no secrets or personal data. For example,
// {"code": 200, "id": "A1"} has the same shape as {"code": 200, "id": "B2"}, but a response with code 1005 differs.
//
// # Invariants
//
//   - Each value is escaped for its context in the template, and is never scanned for placeholders. A person's name
//     therefore cannot alter the request.
//   - A response counts as "not sent" only if it states that. A server error alone leaves the outcome unknown.
//   - Errors never contain the token, the phone number, the message, its link or the URL.
//   - Requests follow the rules of package outbound.
//
// # Trade-offs
//
//   - Success means that the gateway has queued the message. Delivery to the phone is not tracked.
//   - Each message uses a new connection. The server might close an idle connection just as it is reused, which would
//     leave the outcome unknown.
package gateway
