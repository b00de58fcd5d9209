//go:build unix

package private

// protect does nothing: the mode suffices.
func protect(string) error { return nil }
