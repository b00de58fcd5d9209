package main

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/release"
)

// commit is set by the linker in builds in which the go command does not record it: -X main.commit=…
var commit string

// build returns the source of this binary.
func build() release.Build {
	info, _ := debug.ReadBuildInfo() // nil if there is none
	return release.BuildOf(commit, info)
}

// versionCmd prints the version of this binary.
type versionCmd struct{}

// Run implements the command.
func (versionCmd) Run(proc *process) error {
	b := build()
	_, err := fmt.Fprintf(proc.stdout, "hadir %s\ncommit %s\ncommand level %d\n%s %s/%s\n",
		b.Version(), cmp.Or(b.Commit, "unknown"), attendance.Level, runtime.Version(), runtime.GOOS, runtime.GOARCH)
	return err
}
