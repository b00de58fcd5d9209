// Package sample has the school of the demo. The names are made up. The email addresses end in .example, which cannot
// be registered.
//
// The demo writes a [School] to a file. The first leader reads it, and proposes its [School.Commands].
//
// # Invariants
//
//   - The history consists of ordinary commands with past times, in their order. The state machine decides them by the
//     usual rules, and refuses none.
//   - What a person did on a day depends only on person and day, so another leader can continue the setup.
//   - At any time of any day, a pupil outside the last year who checks in at once is on time.
package sample
