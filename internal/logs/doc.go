// Package logs writes hadir's log in two formats.
//
// Text is for people: time, level, message, then key=value, one line for each record, with colours on a
// terminal. JSON is for log collectors and comes from log/slog. Both escape their values, so that input
// from outside cannot forge a line.
//
// Levels: error, a person has to act; warn, a problem that ends by itself or that the cluster
// tolerates; info, what changed; debug, details for troubleshooting. From info on, the same line is
// written at most once a minute.
package logs
