// Package sample generates the demo's sample school. All names are fictional, and all email addresses use the
// reserved domain .example.
//
// The demo writes a [School] to a file. The first leader reads the file, and proposes [School.Commands]. Whenever the
// demo starts, or simulates a morning's arrivals, one node runs [School.BeginDay], which generates today's data with
// the same code.
//
// Today's hours follow the clock: school starts within 15 minutes, so that a visitor can check in on time. The classes
// of the final year are the early classes. They started 90 minutes earlier, so they already have late and absent pupils
// to show.
//
// # Invariants
//
//   - The history consists of ordinary commands with past timestamps, in chronological order. The state machine
//     applies its usual rules, and accepts all of them.
//   - A person's attendance on a day is a function of the person and the day, so a new leader can resume the setup.
//   - Whenever the demo starts, a pupil who checks in immediately is on time, unless the pupil is in the final year.
package sample
