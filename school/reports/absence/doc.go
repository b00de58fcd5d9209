// Package absence builds two lists about the pupils who have missed school: the absentees of one day ([ReadDay]), and
// the sick and leave notes of a class ([ReadNotes]).
//
// Both start from the per-class attendance reports of package recap, so they agree with the monthly report, and contain
// only what the caller may see there. Only the list of notes contains reasons.
package absence
