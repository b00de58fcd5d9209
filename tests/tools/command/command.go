// Package command runs external commands for the development tools.
package command

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// Output runs a program and returns its output, also if it fails. The error includes the program's own message.
func Output(program string, args ...string) ([]byte, error) {
	out, err := exec.Command(program, args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%w: %s", err, bytes.TrimSpace(exit.Stderr))
	}
	return out, err
}

// Git runs git and returns its output, in which paths are not quoted. In CI, the clone may have another owner.
func Git(args ...string) (string, error) {
	options := []string{"-c", "safe.directory=*", "-c", "core.quotePath=false"}
	out, err := Output("git", append(options, args...)...)
	if err != nil {
		return "", fmt.Errorf("git %s: %w", args[0], err)
	}
	return string(out), nil
}

// Files returns the sorted paths of the regular files that git tracks or would add, below the working directory.
func Files() ([]string, error) {
	list, err := Git("ls-files", "-z", "--cached", "--others", "--exclude-standard", "--deduplicate")
	if err != nil {
		return nil, err
	}

	var paths []string
	for path := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == 0 }) {
		info, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue // The deletion is not committed yet.
		}
		if err != nil {
			return nil, err
		}
		if info.Mode().IsRegular() {
			paths = append(paths, path)
		}
	}
	slices.Sort(paths)
	return paths, nil
}
