package host

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/node/textfile"
)

// namePattern matches a label of a host name that also fits into the name of a user: "hadir_" and 25 characters.
var namePattern = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,23}[a-z0-9])?$`)

// titles are the first cells of a header, which is no school.
var titles = []string{"name", "nama", "school", "sekolah", "nama sekolah"}

// checkNames returns the names in lower case. A name that is invalid or repeated is an error.
func checkNames(given []string) ([]string, error) {
	var names []string
	for _, typed := range given {
		name := strings.ToLower(typed)
		if !namePattern.MatchString(name) {
			return nil, fmt.Errorf("%q cannot begin an address: use 1 to 25 letters, digits and inner hyphens, "+
				"such as smp1", typed)
		}
		if slices.Contains(names, name) {
			return nil, fmt.Errorf("%s is named twice: give each school its own name", name)
		}
		names = append(names, name)
	}
	return names, nil
}

// ReadNames returns the names in the first column of a CSV file, which may have a header.
func ReadNames(path string) ([]string, error) {
	text, err := textfile.ReadValues(path)
	if err != nil {
		return nil, err
	}

	var names []string
	for i, line := range strings.Split(text, "\n") {
		if strings.Trim(line, ",;\t\" ") == "" || strings.HasPrefix(line, "sep=") {
			continue
		}
		cell := line
		if end := strings.IndexAny(line, ",;\t"); end >= 0 {
			cell = line[:end]
		}
		cell = strings.TrimSpace(strings.Trim(strings.TrimSpace(cell), `"`))
		if len(names) == 0 && slices.Contains(titles, strings.ToLower(cell)) {
			continue
		}
		if names, err = checkNames(append(names, cell)); err != nil {
			return nil, fmt.Errorf("%s, line %d: %w", path, i+1, err)
		}
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("%s names no school: write one name in each line", path)
	}
	return names, nil
}
