// Package logs writes hadir's log as text or as JSON.
//
// The text format is for people. Each record is one line with the time, level, message and key=value pairs, in color
// on a terminal. The JSON format is for log collectors, and is produced by log/slog. Both formats escape values, so
// untrusted input cannot forge a log line.
//
// The levels are:
//
//	error  an operator must act
//	warn   a problem that resolves itself, or that the cluster tolerates
//	info   a change of state
//	debug  details for troubleshooting
//
// At level info and above, identical lines are written at most once a minute.
package logs
