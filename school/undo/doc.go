// Package undo takes back an act on behalf of a caller. An act is what one press did: a save of a roll call, an entry
// on a person's day, leave for a group, a departure from the school, an import, a removal or the link of an unknown
// card. All saves of a roll call together are an act, too. A [Ref] addresses an act by the seq (sequence number) of any
// of its events.
//
// Package store plans what an undo reverts, and the state machine carries that out. This package checks the caller's
// permissions, describes the plan, proposes its steps, and revises the closed months.
//
// # Invariants
//
//   - The caller needs the permission to make each change that is reverted. It does not matter who made the act.
//   - Each step carries out the plan that was checked. If another change comes first, the step is checked again.
//   - The preview finds every refusal, so an undo is refused after its first step only because of such a change.
//   - A [Plan] names only people whom the caller may see, and contains no reasons or other texts.
//   - A change in a closed month requires an administrator and a reason.
//   - [Run] can be repeated. It continues after the last step, and stores the revisions that are still missing.
//
// # Trade-offs
//
//   - An act about many people is reverted in steps, so that check-ins do not wait for it. Between two steps, and after
//     an interruption, some of its people are reverted and others are not.
package undo
