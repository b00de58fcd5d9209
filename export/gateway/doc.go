// Package gateway sends a text to a phone through a service of the school's choice, such as a WhatsApp gateway.
//
// An [Endpoint] describes the request of the service as templates, and [Endpoint.Send] makes one attempt. The caller
// decides about order, pace and retries by the class of the error:
//
//	ErrUnavailable  not sent; the next message would probably fail, too
//	ErrRefused      not sent; only this message is concerned, and a retry needs a person
//	ErrUnknown      perhaps sent: the response was lost, or is an error that can follow a delivery
//
// # Invariants
//
//   - A value is escaped for its place, and is never searched for placeholders. So a name cannot change the request.
//   - Success needs more than the status 200: the usual gateways report an empty quota in the body of such a response.
//   - A message counts as not sent only if the response says so. An error of the server alone does not.
//   - An error has neither the token nor the phone number, the text or the URL.
//   - The rules of package outbound apply.
//
// # Trade-offs
//
//   - Success means that the gateway has queued the message. Its delivery to the phone is not followed.
//   - Each message has its own connection. A reused one may be closed just then, and the outcome would be unknown.
package gateway
