package export

// closeMayUnlock reports false: on Windows, closing a file releases only the locks of that handle.
func closeMayUnlock(string) bool { return false }
