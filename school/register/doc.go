// Package register reads attendance data: records, events, attendance codes, a class's current attendance and daily
// totals. It also converts a teacher's answers into a roll call, and exports records as CSV, using a job for large
// files.
//
// Lists contain only what the caller may see. A request scans a bounded number of rows, so a short page may still be
// followed by another page.
//
// # Terms
//
//   - A [Roll] is a group with each member's current mark, as shown on the live pages. Comments call it a class list.
//   - A [RollCall] is the form on which a teacher records a group's attendance in one session, with a [Row] per member.
//     Identifiers sometimes shorten "roll call" to "roll".
//   - In identifiers, a tick is a stored observation that a member was present or late, a miss is an observation that
//     the member was absent, and a letter is an attendance code.
//   - A look is the time to which a form's answers refer.
//   - A person's running session is the session that applies at a given time, even before its start or after its end;
//     see [attendance.EvalInput.Running].
//   - A night is a session that is open at midnight.
package register
