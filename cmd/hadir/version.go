package main

import (
	"cmp"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/release"
)

// commit is set by the linker in builds in which the go command does not record it: -X main.commit=…
var commit string

// pseudoVersion matches the version that Go gives to a commit without a tag, such as
// v0.0.0-20261229214316-1a2b3c4d5e6f. Its group is the start of the commit.
var pseudoVersion = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{12})$`)

// build returns the source of this binary.
func build() release.Build {
	info, _ := debug.ReadBuildInfo() // nil if there is none
	return buildOf(commit, info)
}

// buildOf returns the build of a program. Outside a clone, go install records the commit only in the module's version.
func buildOf(stamp string, info *debug.BuildInfo) release.Build {
	b := release.BuildOf(stamp, info)
	if b.Commit != "" || info == nil {
		return b
	}
	if m := pseudoVersion.FindStringSubmatch(info.Main.Version); m != nil {
		b.Commit = m[1]
	}
	return b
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
