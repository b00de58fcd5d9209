//go:build unix

package export

import "golang.org/x/sys/unix"

// closeMayUnlock reports whether opening and closing a file could release SQLite's locks on it. That applies to every
// readable file, because closing any descriptor releases all POSIX locks that this process holds on the file. Another
// program could then take itself for the last user of the database, and delete the write-ahead log that is in use.
func closeMayUnlock(path string) bool { return unix.Access(path, unix.R_OK) == nil }
