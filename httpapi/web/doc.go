// Package web reads HTTP requests and writes responses.
//
// It is independent of authentication and of the cluster state. Package auth identifies the caller, and the higher
// layers provide the handlers.
//
// # Invariants
//
//   - [problem.Of] is the only place that maps errors to HTTP statuses.
//   - Every response includes the headers X-Request-Id, X-Hadir-Node and X-Hadir-Index. Every API error is a problem
//     document (RFC 9457).
//   - Every request body is subject to a size limit and a deadline, and must be of the expected media type.
package web
