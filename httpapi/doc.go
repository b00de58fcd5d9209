// Package httpapi serves hadir's HTTP interface: the JSON API, the stream and the web pages.
//
// It consists of rooms that import each other in one direction:
//
//	httpapi    route table, server
//	  pages    HTML handlers, the only importer of ui
//	  rest     JSON handlers
//	    live   what the stream sends: cluster, presence, numbers, progress
//	    roster imports of people from files
//	    machine
//	           attendance machines, on a listener of their own
//	    people, records, facts, recap, operator
//	           what callers read and change, without HTTP
//	      auth callers, their rights, sessions
//	        web one request and its response
//
// activity, area, calendar, grade, metrics, journal, openapi, password, proof, stream and today are leaves.
//
// It decides who may ask for what. The state machine decides about check-ins, and ui how a
// page looks. No decision depends on what another node keeps here: sessions are signed texts, and
// everything else is in the replicated state.
//
// # Invariants
//
//   - Invalid input is answered with a 4xx status before anything is proposed.
//   - "Nothing was recorded" is said only if it is certain. Otherwise the response is
//     unknown_outcome, and the client repeats the request under the same key.
//   - Nothing secret is logged: no password, token or key, and no body.
package httpapi
