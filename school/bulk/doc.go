// Package bulk runs the changes that concern a whole school: issuing cards and guardians' links (the secret URLs of
// their child's page), moving classes up a year, ending leavers' accounts, undoing an act such as an import, and
// closing a month, which makes its reports final.
//
// [Submit] runs a small [Task] within the request. A large task becomes a job, and the caller later fetches the same
// [Outcome] with [ReadOutcome]. In both cases, the commands are proposed through [access.Batch].
//
// # Invariants
//
//   - A task reads what is left to do each time it runs, or uses the idempotency key of its form. It can therefore be
//     repeated after an interruption, and can run twice at the same time.
//   - A job has the permissions that its owner has when it runs.
//   - A change of past days is confirmed before its job starts. The job's owner has no [access.Caller.Confirmation], so
//     a resumed job always continues, even if a day has ended or a month was closed meanwhile.
//   - A refusal, such as a missing reason, is the outcome of a job. Only a failure of the cluster is retried.
//
// # Trade-offs
//
//   - A task is not atomic. While it runs, and after an interruption, some classes are changed and others are not.
package bulk
