// Package web reads HTTP requests and writes their responses.
//
// It knows neither callers nor the state of the cluster. Package auth adds the caller,
// and the packages above it the handlers.
//
// # Invariants
//
//   - Each error becomes a status in one place, problem.Of.
//   - Every response has X-Request-Id, X-Hadir-Node and X-Hadir-Index, and every error
//     response of the API is a problem document (RFC 9457).
//   - Bodies have a size limit, a deadline and one media type.
package web
