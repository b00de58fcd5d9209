// Package httpapi serves hadir's HTTP interface: the JSON API, the WebSocket stream and the web pages.
//
// A handler decodes a request, calls a package under school, and encodes the result. The subpackages form layers, and
// imports point downwards:
//
//	httpapi      route table, server, job dispatch
//	  pages      HTML handlers; the only subpackage that imports ui
//	  rest       JSON handlers
//	  zkteco     handlers for attendance machines, on a separate listener
//	    live     stream topics: cluster state, presence, totals, progress
//	      auth   routes, sign-in, cookies, rate limits
//	        web  a single request and its response
//
// Package selfcheck verifies the public URL. The packages journal, metrics, openapi and stream import none of these
// layers. The black-box tests are in tests/http, and beside each area of the pages.
//
// No decision depends on another node's HTTP state. Sessions are signed tokens, and everything else is replicated.
//
// # Invariants
//
//   - Invalid input is rejected with a 4xx status before any command is proposed.
//   - A response states that nothing was recorded only if that is certain. Otherwise it reports unknown_outcome, and
//     the client retries under the same idempotency key.
//   - The outside listener, which receives requests from the internet through a tunnel, serves only routes that are
//     marked FromHome or FromAnywhere. The tests list these routes. On that listener, administrators and token
//     holders are treated as unauthenticated.
//   - Passwords, tokens, keys and bodies are never logged.
package httpapi
