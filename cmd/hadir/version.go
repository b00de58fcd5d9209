package main

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/release"
)

// The linker sets the commit and its date in builds in which the go command does not record them: -X main.commit=…
var commit, date string

// build returns the version and the commit from which this binary was built.
func build() release.Build {
	info, _ := debug.ReadBuildInfo() // nil if there is none
	return release.BuildOf(commit, info)
}

// sourceDate returns the date of this binary's source; zero if it is unknown.
func sourceDate() time.Time {
	info, _ := debug.ReadBuildInfo() // nil if there is none
	return release.DateOf(date, info)
}

// versionCmd prints the version of this binary. The command level is the newest version of the Raft log's commands that
// the binary supports.
type versionCmd struct{}

// Run implements the command.
func (versionCmd) Run(proc *process) error {
	b := build()
	_, err := fmt.Fprintf(proc.stdout, "hadir %s\ncommit %s\ncommand level %d\n%s %s/%s\n",
		b.Version(), cmp.Or(b.Commit, "unknown"), attendance.Level, runtime.Version(), runtime.GOOS, runtime.GOARCH)
	return err
}
