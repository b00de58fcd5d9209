// Command lintnew checks the rules for new and changed lines that no stock linter covers: the form of assignments and
// guards in Go, and the width of templates.
//
//	lintnew COMMIT
//
// It runs at the top of a clone and reads the files as they are, committed or not. A line is old if any file of
// COMMIT has a line with the same text, so code that has only moved stays old. Findings on old lines are ignored. A
// finding that spans several lines is old only if COMMIT has them in the same order.
// One finding counts on old lines, too: a result that the program uses before it has checked the error.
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
