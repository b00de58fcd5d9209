package main

import (
	"runtime/debug"
	"testing"
)

func TestCommitIsReadFromTheVersionOfTheModule(t *testing.T) {
	for _, c := range []struct{ stamp, version, want string }{
		{"", "v0.0.0-20261229214316-1a2b3c4d5e6f", "1a2b3c4d5e6f"},
		{"", "v0.4.1-0.20261229214316-1a2b3c4d5e6f", "1a2b3c4d5e6f"},
		{"", "v0.4.0", ""},
		{"", "(devel)", ""},
		{"9f8e7d6", "v0.0.0-20261229214316-1a2b3c4d5e6f", "9f8e7d6"},
	} {
		info := &debug.BuildInfo{Main: debug.Module{Version: c.version}}
		if got := buildOf(c.stamp, info).Commit; got != c.want {
			t.Errorf("stamp %q, version %s: commit %q, want %q", c.stamp, c.version, got, c.want)
		}
	}
}
