// Package past caches the attendance codes of past days, so that a report over a semester needs to compute only the
// most recent days.
//
// # Invariants
//
//   - An [Index] returns the same results as a newly built index. The exception is during a time correction, when
//     cached days may lack the latest changes. Reports then warn that check-ins may be missing.
//   - Neither the passage of time nor today's check-ins can change a cached code.
//
// # Trade-offs
//
//   - An event about a past day invalidates that day and all later days, for all people. The index thus avoids
//     tracking dependencies, such as an absence's dependency on the class or school. For example, after a late note
//     for last Monday, the next report recomputes that week for the whole school.
//   - A change to a group, a schedule, a role or an inactive person invalidates all days, and so does a deactivation.
//     A new name or identifier invalidates none: the index caches no names, and each read returns the current user.
//   - The signed sheets and files of package recap never use the index.
package past
