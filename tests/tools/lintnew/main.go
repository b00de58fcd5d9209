// Command lintnew checks new and changed lines against the rules that no standard linter covers: the form of
// assignments and guards in Go, and the line width of templates.
//
//	lintnew COMMIT
//
// Run it at the repository root. It reads the working tree, including uncommitted changes, and ignores findings on
// old lines. A line is old if any file in COMMIT contains the same text, so moved code stays old. A multi-line
// finding is old only if COMMIT contains its lines in the same order.
//
// One rule also applies to old lines: product code must check an error before it uses the result.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path"
)

var errFindings = errors.New("new or changed lines have findings")

// A finding is a broken rule in a line, or in several adjacent lines.
type finding struct {
	line       int // from 1
	more       int // the number of further lines
	message    string
	isNeverOld bool // the finding counts on old lines, too
}

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: lintnew COMMIT")
		os.Exit(2)
	}
	if err := run(os.Stdout, os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "lintnew:", err)
		os.Exit(1)
	}
}

// run prints the findings on lines that the commit lacks, and returns errFindings if there are any.
func run(out io.Writer, commit string) error {
	old, err := readBaseline(commit)
	if err != nil {
		return err
	}
	files, err := readFiles()
	if err != nil {
		return err
	}

	var result error
	for _, f := range files {
		findings, err := check(f)
		if err != nil {
			return err
		}
		for _, found := range findings {
			if found.isNeverOld || !old.contains(f.lines[found.line-1:found.line+found.more]) {
				fmt.Fprintf(out, "%s:%d: %s\n", f.path, found.line, found.message)
				result = errFindings
			}
		}
	}
	return result
}

// check returns the findings of a file, on old and new lines.
func check(f file) ([]finding, error) {
	switch path.Ext(f.path) {
	case ".go":
		return checkForm(f)
	case ".html":
		return checkWidth(f), nil
	}
	return nil, nil
}
