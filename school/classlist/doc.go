// Package classlist determines who belongs to a class or department in a date range, and computes the impact of
// backdated changes. For example, moving a pupil to 7B as of last month rewrites that month's reports, which the school
// may already have closed and signed. A page therefore asks before it saves such a change. The package only reads the
// state, and checks no permissions.
//
// [Belongs] defines membership for reports, head counts, promotions, and the classes that a teacher can select.
//
// A [Draft] collects membership changes before they are proposed, and an [Edit] describes any other change. The
// [Impact] of either contains the past school days that would change, and the closed months that contain those days.
// [LateCheckIns] reports only the closed months.
//
// A change from a page is refused with an [UnconfirmedError] until a [Confirmation] covers its impact. The API saves a
// change immediately, and reports the closed months that a membership change affects.
//
// The state machine does not repeat this check. If a month is closed between the check and the change, its report is
// marked as differing from its last revision.
package classlist
