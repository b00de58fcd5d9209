// Package laws checks that the result of every press is right, whoever presses. A press is a button on a page, with
// the answers to its questions, or a write of the JSON API.
//
// # The laws
//
//  1. An undo is exact. After an Undo or a Cancel that a press has offered, every code, report, list and permission is
//     as if that press had not happened. Later changes stay, and ended sessions stay ended. The confirmation names
//     what stays.
//  2. No secret travels. Each private value contains a unique marker. No page, download, stream or API response shows
//     one to an actor who may not read it. After an erasure, none of that person's is in the state, a new backup or an
//     export.
//  3. Only the entitled change a day. A closed month changes only as the manual says.
//  4. A response is true. A refusal changes nothing. After a success, each marker that was sent is stored, or is named
//     as ignored, and a later read agrees with the response. Whatever else the press has deleted is named.
//  5. Two presses at once obey these laws, too. Both are checked against the same state, and committed in either order.
//
// The laws name no feature. They compare views: all that the school knows, as rows by kind, person, group and day.
// rights.go has the table for laws 2 and 3, and exceptions.go has every exception.
//
// # Walks
//
// A [Walk] is a list of steps on a fork of one [School] with a past. [School.SinglePresses] crawls the pages with
// package presstest, and returns a walk for each button. [RandomWalk] returns presses by different actors about one
// pupil, with days passing. offers.go lists the pages and the API's writes that they use.
//
// Each undo that a press offers is tried on a fork at once, and again at the end of the walk. The later one is compared
// with a twin that has taken all steps but the undone one. If a later step then sends another request, stores other
// kinds of facts or promotes other pupils, it has relied on the undone press, and only laws 2 to 4 apply.
//
// After a fault, [School.Check] removes steps for as long as the fault remains, and prints the rest.
//
// # Invariants
//
//   - A walk depends only on its seed.
//   - The table of rights is written from the manual, and uses no code of package access.
package laws
