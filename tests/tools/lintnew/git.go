package main

import (
	"errors"
	"io/fs"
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
	list, err := command.Git("ls-files", "-z", "--cached", "--others", "--exclude-standard", "--deduplicate")
	if err != nil {
		return nil, err
	}
	var files []file
	for path := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == 0 }) {
		info, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
			continue
		}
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

// hasLinesOf reports whether the baseline has the lines of a finding in one of the files, adjacent and in their order.
func (b baseline) hasLinesOf(f finding, files []file) bool {
	i := slices.IndexFunc(files, func(in file) bool { return in.path == f.path })
	if i < 0 || f.line < 1 || f.line+f.more > len(files[i].lines) {
		return false
	}
	var lines []string
	for _, line := range files[i].lines[f.line-1 : f.line+f.more] {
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
