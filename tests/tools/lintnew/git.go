package main

import (
	"os"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/tools/command"
)

// A file is a file of the working tree.
type file struct {
	path  string // from the top of the clone
	lines []string
}

// readFiles reads the regular files that git tracks or would add.
func readFiles() ([]file, error) {
	paths, err := command.Files()
	if err != nil {
		return nil, err
	}
	var files []file
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		files = append(files, file{path, strings.Split(string(text), "\n")})
	}
	return files, nil
}

// A baseline has the lines in the text files of a commit, without their alignment.
type baseline struct {
	lines  []string         // of all files, one after the other
	places map[string][]int // of each text in lines
}

func readBaseline(commit string) (baseline, error) {
	text, err := command.Git("grep", "-I", "-h", "--no-color", "--no-line-number", "--no-column",
		"-e", "", commit, "--")
	if err != nil {
		return baseline{}, err
	}
	old := baseline{places: make(map[string][]int)}
	for line := range strings.SplitSeq(text, "\n") {
		line = unaligned(line)
		old.places[line] = append(old.places[line], len(old.lines))
		old.lines = append(old.lines, line)
	}
	return old, nil
}

// contains reports whether the baseline contains some lines, adjacent and in their order.
func (b baseline) contains(aligned []string) bool {
	var lines []string
	for _, line := range aligned {
		lines = append(lines, unaligned(line))
	}
	return slices.ContainsFunc(b.places[lines[0]], func(first int) bool {
		return slices.Equal(b.lines[first:min(first+len(lines), len(b.lines))], lines)
	})
}

// unaligned returns a line with its indentation and single spaces, because gofmt realigns the neighbours of a new line.
func unaligned(line string) string {
	text := strings.TrimLeft(line, " \t")
	return line[:len(line)-len(text)] + strings.Join(strings.Fields(text), " ")
}
