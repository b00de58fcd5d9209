package release

import (
	"regexp"
	"runtime/debug"
	"strings"
)

// Build identifies the source of a program.
type Build struct {
	Commit   string // "" if it is unknown
	Modified bool   // the source differed from the commit
}

// dirty follows a commit from which the source differs, as in the output of git describe.
const dirty = "-dirty"

// pseudoVersion matches the version that Go gives to a commit without a tag, such as
// v0.0.0-20261229214316-1a2b3c4d5e6f. Its group is the start of the commit.
var pseudoVersion = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{12})$`)

// BuildOf returns the build of a program. stamp is the commit that the linker has set, perhaps with the suffix -dirty.
// Without one, BuildOf reads what the go command has recorded in info, which may be nil. Outside a clone, go install
// records the commit only in the module's version.
func BuildOf(stamp string, info *debug.BuildInfo) Build {
	var b Build
	b.Commit, b.Modified = strings.CutSuffix(stamp, dirty)
	if stamp != "" || info == nil {
		return b
	}

	if m := pseudoVersion.FindStringSubmatch(info.Main.Version); m != nil {
		b.Commit = m[1]
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.Commit = s.Value
		case "vcs.modified":
			b.Modified = s.Value == "true"
		}
	}
	return b
}

// Version returns [Current]. Many commits share a version with -dev, so it adds the commit to those as build metadata
// of Semantic Versioning: 0.3.0-dev+1a2b3c4.
func (b Build) Version() string { return b.version(Current) }

func (b Build) version(source string) string {
	released := !strings.HasSuffix(source, "-dev") && !b.Modified
	if b.Commit == "" || released {
		return source
	}

	version := source + "+" + b.Commit[:min(7, len(b.Commit))]
	if b.Modified {
		version += dirty
	}
	return version
}
