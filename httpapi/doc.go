// Package httpapi serves hadir's HTTP interface: the JSON API, the stream and the web pages.
//
// A handler decodes a request, calls a package of school, and encodes the result. The packages import each other in
// one direction:
//
//	httpapi    route table, server, dispatch of jobs
//	  pages    HTML handlers, the only importer of ui
//	  rest     JSON handlers
//	  zkteco   handlers for attendance machines, on a listener of their own
//	    live   what the stream sends: cluster, presence, numbers, progress
//	      auth routes, sign-in, cookies, limits
//	        web one request and its response
//
// journal, metrics, openapi and stream are leaves. The black-box tests of all these packages are in tests/http.
//
// No decision depends on what another node keeps here: sessions are signed texts, and everything else is in the
// replicated state.
//
// # Invariants
//
//   - Invalid input is answered with a 4xx status before anything is proposed.
//   - "Nothing was recorded" is said only if it is certain. Otherwise the response is
//     unknown_outcome, and the client repeats the request under the same key.
//   - At the outside listener a route is closed unless its row has FromHome or FromAnywhere. The tests list those
//     routes. Administrators and tokens are guests there.
//   - Nothing secret is logged: no password, token or key, and no body.
package httpapi
