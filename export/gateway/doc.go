// Package gateway sends a text to a phone through a service of the school's choice, such as a WhatsApp gateway.
//
// An [Endpoint] describes the request of the service as templates, and [Endpoint.Send] makes one attempt. The caller
// decides about order, pace and retries by the class of the error:
//
//	ErrUnavailable  not sent; the next message would probably fail, too
//	ErrRefused      not sent; only this message is concerned, and a retry needs a person
//	ErrUnknown      perhaps sent: the response was lost, is an error that can follow a delivery, or is not understood
//
// A response is read by answer.go, and judged in this order: is it a proxy's (proxy.go), is it a refusal (response.go,
// whatsapp.go), has it the sign of a success (sign.go)?
//
// # Invariants
//
//   - A value is escaped for its place, and is never searched for placeholders. So a name cannot change the request.
//   - Success needs a sign, because the usual gateways report an empty quota with the status 200. The sign is that of
//     the preset, or the shape of a trial that a person has confirmed. Until then, common words such as "sent" count.
//   - A shape is a digest of statuses, so it has neither a secret nor personal data.
//   - A message counts as not sent only if the response says so. An error of the server alone does not.
//   - An error has neither the token nor the phone number, the text, its link or the URL.
//   - The rules of package outbound apply.
//
// # Trade-offs
//
//   - Success means that the gateway has queued the message. Its delivery to the phone is not followed.
//   - An endpoint from 0.4.0 or from the API needs no sign until its trial is confirmed, unless it has the host of a
//     preset. So an upgrade stops nothing.
//   - Each message has its own connection. A reused one may be closed just then, and the outcome would be unknown.
package gateway
