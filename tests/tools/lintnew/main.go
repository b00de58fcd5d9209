// Command lintnew checks new and changed lines: their width in Go and in templates, the form of Go's assignments and
// guards, and the findings of eslint, shellcheck and ruff.
//
//	lintnew COMMIT
//
// It runs at the top of a clone and reads the files as they are, committed or not. A line is old if any file of
// COMMIT has a line with the same text, so code that has only moved stays old. Findings on old lines are ignored. A
// finding that spans several lines is old only if COMMIT has them in the same order.
// One finding counts on old lines, too: a result that the program uses before it has checked the error.
//
// A check whose program is missing is left out. Without COMMIT, all checks are. This is an error if
// HADIR_TEST_REQUIRE contains the name of the program, or "history" for the commit.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/tools/command"
)

var (
	errFindings = errors.New("new or changed lines have findings")
	errRequired = errors.New("required by HADIR_TEST_REQUIRE")
)

// A check examines the files of one language.
type check struct {
	name    string
	program string // what must be installed, if anything
	reads   func(f file) bool
	run     func(program string, files []file) ([]finding, error)
}

// A finding is a fault in a line, or in several adjacent ones.
type finding struct {
	path    string
	line    int // from 1
	more    int // the number of further lines
	message string
	// syntax marks a file that the linter cannot parse. That hides its other findings, so it counts on old lines too.
	syntax bool
	// isNeverOld marks a fault that is refused on old lines, too.
	isNeverOld bool
}

var checks = []check{
	{name: "width", reads: hasWidthLimit, run: checkWidth},
	{name: "form", reads: isGo, run: checkForm},
	{name: "eslint", program: eslintDir + "/node_modules/.bin/eslint", reads: isTypeScript, run: eslint},
	{name: "shellcheck", program: "shellcheck", reads: isShell, run: shellcheck},
	{name: "ruff", program: "ruff", reads: isPython, run: ruff},
}

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: lintnew COMMIT")
		os.Exit(2)
	}
	if err := run(os.Stdout, os.Args[1], checks); err != nil {
		fmt.Fprintln(os.Stderr, "lintnew:", err)
		os.Exit(1)
	}
}

// run prints the findings on lines that the commit lacks, and returns errFindings if there are any.
func run(out io.Writer, commit string, checks []check) error {
	if _, err := command.Git("cat-file", "-e", commit+"^{commit}"); err != nil {
		return leaveOut(out, "history", fmt.Sprintf("all checks of new lines, they need a git clone (%v)", err))
	}
	old, err := readBaseline(commit)
	if err != nil {
		return err
	}
	files, err := readFiles()
	if err != nil {
		return err
	}

	var errs []error
	for _, c := range checks {
		if !c.installed() {
			errs = append(errs, leaveOut(out, c.name, c.name+" on new lines, it is not installed"))
		} else if err := c.report(out, files, old); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", c.name, err))
		}
	}
	return errors.Join(errs...)
}

// leaveOut prints what is left out and why. It returns errRequired instead if HADIR_TEST_REQUIRE contains name.
func leaveOut(out io.Writer, name, what string) error {
	if required(name) {
		return fmt.Errorf("%s is %w: cannot leave out %s", name, errRequired, what)
	}
	fmt.Fprintln(out, "left out:", what)
	return nil
}

func required(name string) bool {
	return slices.Contains(strings.Split(os.Getenv("HADIR_TEST_REQUIRE"), ","), name)
}

func (c check) installed() bool {
	_, err := exec.LookPath(c.program)
	return c.program == "" || err == nil
}

// report runs the check and prints its findings on new lines.
func (c check) report(out io.Writer, all []file, old baseline) error {
	files := slices.DeleteFunc(slices.Clone(all), func(f file) bool { return !c.reads(f) })
	if len(files) == 0 {
		return nil // Without arguments, a linter would choose files itself.
	}
	findings, err := c.run(c.program, files)
	if err != nil {
		return err
	}

	findings = slices.DeleteFunc(findings, func(f finding) bool {
		return !f.syntax && !f.isNeverOld && old.hasLinesOf(f, files)
	})
	for _, f := range findings {
		fmt.Fprintf(out, "%s:%d: %s\n", f.path, f.line, f.message)
	}
	if len(findings) > 0 {
		return errFindings
	}
	fmt.Fprintf(out, "%s: no findings on new lines (files: %d)\n", c.name, len(files))
	return nil
}
