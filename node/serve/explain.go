package serve

import (
	"errors"
	"io/fs"
	"strings"

	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/internal/errno"
	"github.com/hadir-school/hadir/internal/logs"
)

// UsageError reports an invalid command line. The process exits with code 2.
type UsageError struct{ Text string }

// Error implements error.
func (e *UsageError) Error() string { return e.Text }

// hints contains advice for errors of the operating system. hadir's own errors already end with their advice.
var hints = []struct {
	err  error
	hint string
}{
	{errno.AddrInUse, "stop the program that uses this address, or choose another one"},
	{errno.AddrNotAvailable, "this machine has no such address: give one of its own, or only :PORT"},
	{raftlog.ErrLocked, "another hadir uses this data directory: stop it, or give this node its own --data-dir"},
	{errno.NoSpace, "free disk space and start again"},
	{errno.Quota, "the disk quota is exhausted: free disk space and start again"},
	{errno.ReadOnly, "this file system is read-only: choose another --data-dir"},
	{fs.ErrPermission, "give this user access, or choose another path"},
	{fs.ErrNotExist, "check the name"},
}

// Explain returns an error as one line that ends with what to do.
func Explain(err error) string {
	line := logs.OneLine(err.Error())
	if hint := hintFor(err); hint != "" {
		return line + ": " + hint
	}
	return line
}

// hintFor returns the hint for an error, or "".
func hintFor(err error) string {
	line := logs.OneLine(err.Error())
	for _, h := range hints {
		// Compare the text, too: memberlist does not wrap errors.
		if errors.Is(err, h.err) || strings.HasSuffix(line, ": "+h.err.Error()) {
			return h.hint
		}
	}
	return ""
}
