// Package register reads attendance: records, events, letters, the roll of a class and the numbers of the day. It also
// turns a teacher's answers into a roll call, and writes records to CSV files, large ones in a job.
//
// A [Roll] is a group with the current mark of each member, as the live pages show it. A [RollCall] is the form on
// which a teacher answers for a group in one session, with one [Row] for each member. A roll that is "taken" or "saved"
// is a roll call. A tick is a stored observation that a member was there, and a miss is one that the member was not. A
// look is the moment that the answers of a form describe.
//
// The running session of a person is the one that applies at a time, even before its start or after its end; see
// [attendance.JudgeInput.Running]. A night is a session that is open at midnight.
//
// Lists contain what the caller may see. A request reads a bounded number of rows, so a page may be short and still
// have a next one.
package register
