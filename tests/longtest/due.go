package longtest

import (
	"path"
	"slices"
)

// Change describes what has changed in a clone. Its paths are from the top of the clone.
type Change struct {
	// Files has the paths of the files that were added, changed or deleted.
	Files []string
	// Tests has the paths of the files that define a test, by its name.
	Tests map[string][]string
}

// Due returns the suites whose files have changed.
func Due(c Change) (due []Suite) {
	for _, s := range All {
		if c.touches(s) {
			due = append(due, s)
		}
	}
	return due
}

// touches reports whether a file in the folders of a suite, or the file of one of its long tests, has changed.
func (c Change) touches(s Suite) bool {
	patterns := slices.Clone(s.Folders)
	for _, test := range s.Tests {
		patterns = append(patterns, c.Tests[test]...)
	}

	for _, file := range c.Files {
		if slices.ContainsFunc(patterns, func(pattern string) bool { return covers(pattern, file) }) {
			return true
		}
	}
	return false
}

// covers reports whether a pattern matches a file or a folder above it. A malformed pattern matches nothing.
func covers(pattern, file string) bool {
	for name := file; name != "."; name = path.Dir(name) {
		if matches, err := path.Match(pattern, name); err == nil && matches {
			return true
		}
	}
	return false
}
