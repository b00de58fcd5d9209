package release

import (
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestVersionOfEveryKindOfBuild(t *testing.T) {
	const commit = "1a2b3c4d5e6f1a2b3c4d5e6f1a2b3c4d5e6f1a2b"
	recorded := func(modified string) *debug.BuildInfo {
		return &debug.BuildInfo{Settings: []debug.BuildSetting{
			{Key: "vcs.revision", Value: commit}, {Key: "vcs.modified", Value: modified},
		}}
	}
	for _, c := range []struct {
		name, source, stamp string
		info                *debug.BuildInfo
		version, commit     string
	}{
		{"make build", "0.3.0-dev", commit, &debug.BuildInfo{}, "0.3.0-dev+1a2b3c4", commit},
		{"make build with changes", "0.3.0-dev", commit + "-dirty", nil, "0.3.0-dev+1a2b3c4-dirty", commit},
		{"go install", "0.3.0-dev", "", recorded("false"), "0.3.0-dev+1a2b3c4", commit},
		{"go install with changes", "0.3.0-dev", "", recorded("true"), "0.3.0-dev+1a2b3c4-dirty", commit},
		{"source without git", "0.3.0-dev", "", &debug.BuildInfo{}, "0.3.0-dev", ""},
		{"short stamp", "0.3.0-dev", "1a2b", recorded("true"), "0.3.0-dev+1a2b", "1a2b"},
		{"release", "0.3.0", "", recorded("false"), "0.3.0", commit},
		{"release with changes", "0.3.0", "", recorded("true"), "0.3.0+1a2b3c4-dirty", commit},
	} {
		b := BuildOf(c.stamp, c.info)
		if got := b.version(c.source); got != c.version || b.Commit != c.commit {
			t.Errorf("%s: version %q of commit %q, want %q of %q", c.name, got, b.Commit, c.version, c.commit)
		}
	}
}

func TestCommitIsReadFromTheVersionOfTheModule(t *testing.T) {
	for _, c := range []struct{ stamp, version, want string }{
		{"", "v0.0.0-20261229214316-1a2b3c4d5e6f", "1a2b3c4d5e6f"},
		{"", "v0.4.1-0.20261229214316-1a2b3c4d5e6f", "1a2b3c4d5e6f"},
		{"", "v0.4.0", ""},
		{"", "(devel)", ""},
		{"9f8e7d6", "v0.0.0-20261229214316-1a2b3c4d5e6f", "9f8e7d6"},
	} {
		info := &debug.BuildInfo{Main: debug.Module{Version: c.version}}
		if got := BuildOf(c.stamp, info).Commit; got != c.want {
			t.Errorf("stamp %q, version %s: commit %q, want %q", c.stamp, c.version, got, c.want)
		}
	}
}

func TestDateOfEveryKindOfBuild(t *testing.T) {
	module := func(version string) *debug.BuildInfo { return &debug.BuildInfo{Main: debug.Module{Version: version}} }
	clone := &debug.BuildInfo{Settings: []debug.BuildSetting{{Key: "vcs.time", Value: "2026-12-28T10:00:00Z"}}}
	const unknown = "0001-01-01"
	for _, c := range []struct {
		name, stated string
		info         *debug.BuildInfo
		want         string
	}{
		{"package", "2026-12-27", nil, "2026-12-27"},
		{"go install of a release", "2026-12-27", module("v0.5.0"), "2026-12-27"},
		{"go install in a clone", "", clone, "2026-12-28"},
		{"go install of a commit", "", module("v0.4.1-0.20261229214316-1a2b3c4d5e6f"), "2026-12-29"},
		{"source without git", "", module("(devel)"), unknown},
		{"no information", "", nil, unknown},
		{"tests", "unknown", clone, unknown},
	} {
		if got := dateOf(c.stated, c.info).Format(time.DateOnly); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestReleaseHasTheDateOfTheChangelog(t *testing.T) {
	changelog, err := os.ReadFile("../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	if strings.HasSuffix(Current, "-dev") {
		if Date != "" {
			t.Errorf("%s has the date %s of a release", Current, Date)
		}
		return
	}
	if heading := "\n## " + Current + " (" + Date + ")\n"; !strings.Contains(string(changelog), heading) {
		t.Errorf("the changelog has no heading %q", heading)
	}
}

// A release commit that did not list itself would leave its command level open to further changes.
func TestReleaseCommitListsItself(t *testing.T) {
	isRelease := !strings.HasSuffix(Current, "-dev")
	if isListed := Newest().Version == Current; isListed != isRelease {
		t.Errorf("Current is %s and All ends with %s: a release commit adds itself to All", Current, Newest().Version)
	}
	for _, r := range Earlier() {
		if len(r.Commit) != 40 {
			t.Errorf("release %s has the commit %q, want its full hash", r.Version, r.Commit)
		}
	}
}

func TestReleaseIsNotEarlierThanItself(t *testing.T) {
	all := []Release{{Version: "0.1.0"}, {Version: "0.2.0"}}
	for current, want := range map[string][]Release{"0.2.0": all[:1], "0.3.0-dev": all} {
		if got := before(all, current); !slices.Equal(got, want) {
			t.Errorf("before %s: %v, want %v", current, got, want)
		}
	}
}

func TestVersionsAscend(t *testing.T) {
	var versions []string
	for _, r := range Earlier() {
		versions = append(versions, r.Version)
	}
	versions = append(versions, strings.TrimSuffix(Current, "-dev"))

	var previous []int
	for _, version := range versions {
		var numbers []int
		for part := range strings.SplitSeq(version, ".") {
			n, err := strconv.Atoi(part)
			if err != nil {
				t.Fatal(err)
			}
			numbers = append(numbers, n)
		}
		if len(numbers) != 3 || slices.Compare(previous, numbers) >= 0 {
			t.Errorf("version %s follows %v", version, previous)
		}
		previous = numbers
	}
}
