// Package resend reconciles the forms that teachers' phones resend after a restore with the restored state.
//
// Restoring a backup loses everything that was stored after the backup. It also begins a new history of events, with a
// new epoch. A phone keeps its acknowledged roll calls and lessons, and resends them when it sees the epoch change.
// [FindDecision] detects a form that the restored state already contains.
//
// A restored cluster reuses the ids and sequence numbers of the lost interval, so an id in a form may now refer to
// something else. For example, if user 42 was created after the backup, a different person may become user 42 after
// the restore. A user or group is considered the same only if it is older than the form; see [Origin]. A lesson is
// the same only if the same request stored it; see [LessonVersion].
//
// [Kiosks] reports how far the kiosks, the card readers at the entrance, have resent their card scans.
//
// The package only reads, and checks no permissions. The caller then saves the form as usual.
package resend
