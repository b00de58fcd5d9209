// Package fsync makes changes of directories durable.
package fsync

// Dir syncs the entries of a directory. Until then, a power cut can undo the creation, renaming or removal of a file
// in it, even if the file itself is synced.
func Dir(dir string) error { return syncDir(dir) }
