// Package command runs other programs for the tools.
package command

import (
	"bytes"
	"errors"
	"fmt"
	"os/exec"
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
