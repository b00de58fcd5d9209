//go:build !unix

package main

// actAsOwner does nothing. On Unix, it keeps a command that runs as root from creating files that the node cannot open.
// Here, new files inherit the permissions of their directory.
func actAsOwner(string) error { return nil }

// giveToOwner does nothing, for the same reason.
func giveToOwner(string) error { return nil }
