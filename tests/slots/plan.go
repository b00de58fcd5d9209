package slots

import (
	"cmp"
	"path"
	"slices"
)

// Change describes a clone, and what has changed in it. Its paths are from the top of the clone.
type Change struct {
	// Files has the path of each file, and whether the file has changed. A deleted file has.
	Files map[string]bool
	// Tests has the paths of the files that define a test, by its name.
	Tests map[string][]string
	// Turn is the place at which the rotation begins. It may exceed the number of slots.
	Turn int
}

// Plan returns the slots that are due because their files have changed, and the others in the order of the rotation.
//
// CI seldom has time for all that are due, so the slot with the largest share of changed files comes first. One new
// line in the package's 20 files thus outranks ten changed files among the 400 of httpapi.
func Plan(c Change) (due, others []Slot) {
	first := c.Turn % len(All)
	shares := make(map[string]float64)
	for _, s := range slices.Concat(All[first:], All[:first]) {
		shares[s.Name] = c.share(s)
		if shares[s.Name] > 0 {
			due = append(due, s)
		} else {
			others = append(others, s)
		}
	}

	slices.SortStableFunc(due, func(a, b Slot) int { return cmp.Compare(shares[b.Name], shares[a.Name]) })
	return due, others
}

// share returns the part of a slot's files that has changed, from 0 to 1.
func (c Change) share(s Slot) float64 {
	patterns := slices.Clone(s.Folders)
	for _, test := range s.Long {
		patterns = append(patterns, c.Tests[test]...)
	}

	var all, changed int
	for file, hasChanged := range c.Files {
		if !slices.ContainsFunc(patterns, func(pattern string) bool { return covers(pattern, file) }) {
			continue
		}
		all++
		if hasChanged {
			changed++
		}
	}
	return float64(changed) / float64(max(all, 1))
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
