package host

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/node/textfile"
)

// On a machine that runs many schools, each school has a short name, such as smp1 in smp1.absen.example.org. This file
// validates those names, and reads a list of them from a spreadsheet's CSV export.

// namePattern matches a school's name. It must be a valid DNS label, and has at most 25 characters so that the user
// name hadir_NAME is not too long for systemd.
var namePattern = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,23}[a-z0-9])?$`)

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

// ReadNames returns the school names in a CSV file. A file with several columns needs a header row, in which the column
// of names is titled name, nama, school or sekolah.
func ReadNames(path string) ([]string, error) {
	text, err := textfile.ReadValues(path)
	if err != nil {
		return nil, err
	}
	rows := csv.NewReader(strings.NewReader(text))
	// Accept rows of any length. The separator is the first comma, semicolon or tab in the file.
	rows.FieldsPerRecord, rows.LazyQuotes = -1, true
	if i := strings.IndexAny(text, ",;\t"); i >= 0 {
		rows.Comma = rune(text[i])
	}

	var names []string
	column := -1 // index of the column of names; -1 until the first row is read
	for {
		cells, err := rows.Read()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		line, _ := rows.FieldPos(0)
		// Skip empty rows, and the line "sep=;" with which a file declares its separator to Excel.
		if all := strings.TrimSpace(strings.Join(cells, "")); all == "" || all == "sep=" {
			continue
		}

		// The first row is either a header, or the first name of a file with one column.
		if column < 0 {
			column = slices.IndexFunc(cells, isTitle)
			if column >= 0 {
				continue
			}
			if len(cells) > 1 {
				return nil, fmt.Errorf("%s has several columns: give one the title name, in line %d", path, line)
			}
			column = 0
		}
		var name string
		if column < len(cells) {
			name = strings.TrimSpace(cells[column])
		}
		if names, err = checkNames(append(names, name)); err != nil {
			return nil, fmt.Errorf("%s, line %d: %w", path, line, err)
		}
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("%s names no school: write one name in each line", path)
	}
	return names, nil
}

// isTitle reports whether a cell is the title of the column of names.
func isTitle(cell string) bool {
	return slices.Contains([]string{"name", "nama", "school", "sekolah"}, strings.ToLower(strings.TrimSpace(cell)))
}
