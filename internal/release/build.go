package release

import (
	"cmp"
	"regexp"
	"runtime/debug"
	"strings"
	"time"
)

// Build identifies the source of a binary.
type Build struct {
	Commit   string // "" if it is unknown
	Modified bool   // the source differed from the commit
}

// dirty follows a commit from which the source differs, as in the output of git describe.
const dirty = "-dirty"

// pseudoVersion matches the version that Go gives to a commit without a tag, such as
// v0.0.0-20261229214316-1a2b3c4d5e6f. Its groups are the time and the start of the commit.
var pseudoVersion = regexp.MustCompile(`[-.](\d{14})-([0-9a-f]{12})$`)

// BuildOf returns the build of a binary. stamp is the commit that the linker has set, perhaps with the suffix -dirty.
// Without one, BuildOf reads what the go command has recorded in info, which may be nil. Outside a clone, go install
// records the commit only in the module's version.
func BuildOf(stamp string, info *debug.BuildInfo) Build {
	var b Build
	b.Commit, b.Modified = strings.CutSuffix(stamp, dirty)
	if stamp != "" || info == nil {
		return b
	}

	if m := pseudoVersion.FindStringSubmatch(info.Main.Version); m != nil {
		b.Commit = m[2]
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

// DateOf returns the date of a binary's source, or the zero time if it is unknown. stamp is what the linker has set: a
// date as YYYY-MM-DD. Any other text means that the date is unknown. If stamp is empty, DateOf uses the release's
// [Date], or else the commit's time in info, which may be nil.
func DateOf(stamp string, info *debug.BuildInfo) time.Time { return dateOf(cmp.Or(stamp, Date), info) }

func dateOf(text string, info *debug.BuildInfo) time.Time {
	layout := time.DateOnly
	if text == "" && info != nil {
		if m := pseudoVersion.FindStringSubmatch(info.Main.Version); m != nil {
			layout, text = "20060102150405", m[1]
		}
		for _, s := range info.Settings {
			if s.Key == "vcs.time" {
				layout, text = time.RFC3339, s.Value
			}
		}
	}

	date, err := time.Parse(layout, text)
	if err != nil {
		return time.Time{}
	}
	return date
}

// Version returns [Current]. Many commits share a version that ends in -dev, so Version appends the commit to such a
// version, as in 0.3.0-dev+1a2b3c4. It also does so if the source was modified.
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
