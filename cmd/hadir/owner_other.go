//go:build !unix

package main

// actAsOwner does nothing: new files inherit the permissions of their directory.
func actAsOwner(string) error { return nil }

// giveToOwner does nothing, for the same reason.
func giveToOwner(string) error { return nil }
