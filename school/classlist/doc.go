// Package classlist decides who belongs to a class or a department in a period, and computes what a backdated change of
// membership would alter. It only reads the state, and checks no permissions.
//
// [Belongs] is the rule for reports, head counts, promotions and a teacher's choice of classes.
//
// A [Draft] collects changes before they are proposed. Its [Impact] names the people whose past school days would
// change, and the closed months that contain those days. A page saves a change only after a [Confirmation] covers its
// impact. The API saves it at once, and reports the closed months.
//
// The state machine does not repeat this check. If a month is closed between the check and the change, its report shows
// that it differs from its last revision.
package classlist
