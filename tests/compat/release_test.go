package compat_test

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/store"
)

// frozen has the checksum of the golden data of each released level. A release commit adds a line, and no line ever
// changes.
var frozen = map[uint32]string{
	1:  "a0e7b7c177807eebae012ab87017a221e3038df486f02334ae6cddb1d74a5f26",
	13: "0e8da3effbd03d1899cc589456fd189484870b37cafb37e45cdb86fb07bd0488",
	14: "69df1dad932e824ed3a281fa453517cdceaa3a31cb4ddc0f80955b5d56641e6b",
	15: "155caee778cb06ac7e90dbe3fa37f709edc97cda194336527e7cf8b476aaa865",
	16: "6b8200aac55bac656be7c78dd6cc8cfbf8c06714d3ac9c0c5d6ea6599df4aad7",
	17: "deb4e610d91d465a29565625e69896b987c76759056cbace7c76c569f688cabd",
	18: "5f466a94bc96e4ce7c8206c61fd84e974066bd383860beb38e02086b402b24f5",
	19: "cd32006ffa4fb33395379c937f21e4ee3e8846c648441dfda3ff499206ae1549",
	20: "3efabee0a0849fc6fd77acb8bee7eac7695745146b3c7827ddfa28361e30a740",
}

// checksum returns the SHA-256 of the names and contents of the files in a directory.
func checksum(t *testing.T, dir string) string {
	t.Helper()
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}

	var all []byte
	for _, f := range files {
		content, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		all = fmt.Appendf(all, "%s %d\n%s", f.Name(), len(content), content)
	}
	return fmt.Sprintf("%x", sha256.Sum256(all))
}

func TestGoldenDataOfReleasesIsFrozen(t *testing.T) {
	for _, r := range release.All {
		level := r.Level
		switch sum := checksum(t, levelDir(level)); frozen[level] {
		case sum:
		case "":
			t.Errorf("level %d is released: add its checksum %q to frozen", level, sum)
		default:
			t.Errorf("the golden data of the released level %d has changed: restore it from git", level)
		}
	}
}

func TestUnreleasedFormatsShareOneLevel(t *testing.T) {
	newest := release.Newest()
	if attendance.Level != newest.Level && attendance.Level != newest.Level+1 {
		t.Errorf("attendance.Level is %d, want %d or, for anything new, %d",
			attendance.Level, newest.Level, newest.Level+1)
	}
	if store.Schema != newest.Schema && attendance.Level == newest.Level {
		t.Errorf("schema %d of state.db is new: raise attendance.Level to %d", store.Schema, newest.Level+1)
	}
}

func TestReleaseCommitFreezesItsLevel(t *testing.T) {
	if strings.HasSuffix(release.Current, "-dev") {
		return
	}
	if newest := release.Newest(); newest.Version != release.Current || newest.Level != attendance.Level {
		t.Errorf("release.All ends with %s at level %d: list this release, %s, with level %d",
			newest.Version, newest.Level, release.Current, attendance.Level)
	}
}

func TestMinLevelIsThatOfThePreviousRelease(t *testing.T) {
	if previous := release.Previous(); attendance.MinLevel != previous.Level {
		t.Errorf("attendance.MinLevel is %d, want %d, the level of %s",
			attendance.MinLevel, previous.Level, previous.Version)
	}
}

// releasedFeatures has the constants of package attendance that name a released level, without their suffix Level.
// A release commit adds its level. A constant that nothing uses may be deleted from that package.
var releasedFeatures = map[uint32][]string{
	2: {"salt"}, 3: {"People"}, 4: {"Accounts"}, 5: {"Retention"}, 6: {"SchoolDay"}, 7: {"Desk"}, 8: {"Recap"},
	9: {"Card"}, 10: {"Machine"}, 11: {"Place"}, 12: {"Phone"}, 13: {"Claim"},
	14: {
		"API", "Choice", "Counsellor", "Direction", "Guardian", "Hours", "Item", "Leave", "Lists", "LongCard", "Memory",
		"Notice", "Printed", "Sender", "Sequence", "Zone",
	},
	15: {
		"Authority", "Break", "Bulletin", "ByHand", "Clock", "JoinGrant", "Lesson", "LongDuty", "Mask", "NotTaken",
		"Once", "Outside", "Replace", "Roll", "Secret", "Span",
	},
	16: {
		"AtSchool", "BoundedLog", "ClockRun", "Doubt", "Ends", "Extension", "Gateway", "Key", "Minutes", "Nickname",
		"NonTeaching", "Observation", "PasswordGuard", "SentHome", "Staff", "StandIn",
	},
	17: {"Leaver", "SavedAt"},
	18: {"BothLists", "EarlierTotals", "FirstCounted", "LargeClosing", "LostTime", "SecondClass", "UnchangedRow"},
	19: {"Mention", "OldClock", "Photo", "RunsClass", "SheetChoice"},
	20: {
		"CalendarOrder", "Dispute", "Equipment", "Exit", "ExpiredPhoto", "Gap", "Imprint", "KeepYears", "LargeLesson",
		"LastDay", "LessonReport", "Receipt", "Request", "Reversal", "SignOut", "Slip", "Undo",
	},
}

// featureLevel matches the declaration of the command level of a feature. In a block of constants it matches only
// exported names and saltLevel, which leaves out the field numbers of the wire format.
var featureLevel = regexp.MustCompile(`(?m)^(?:const (\w+)|\t([A-Z]\w*|salt))Level(?: +uint32)? += (\d+)\b`)

// featureLevels reads the command level of each feature from the source.
func featureLevels(t *testing.T) map[string]uint32 {
	t.Helper()
	files, err := filepath.Glob("../../attendance/*.go")
	if err != nil {
		t.Fatal(err)
	}

	levels := map[string]uint32{}
	for _, name := range slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") }) {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range featureLevel.FindAllStringSubmatch(string(source), -1) {
			level, err := strconv.ParseUint(m[3], 10, 32)
			if err != nil {
				t.Fatal(err)
			}
			levels[cmp.Or(m[1], m[2])] = uint32(level)
		}
	}
	delete(levels, "Min") // MinLevel names no feature.
	if levels["Lists"] == 0 {
		t.Fatal("cannot find attendance.ListsLevel: has the declaration of the constants changed?")
	}
	return levels
}

// releasedLevel returns the level with which a feature was released, or 0.
func releasedLevel(feature string) uint32 {
	for level, features := range releasedFeatures {
		if slices.Contains(features, feature) {
			return level
		}
	}
	return 0
}

// This test guards stored data: with another value, the log entries of a release would replay under other rules.
func TestReleasedFeaturesKeepTheirLevel(t *testing.T) {
	for feature, level := range featureLevels(t) {
		if want := releasedLevel(feature); want != 0 && level != want {
			t.Errorf("%sLevel is %d, and was released as %d: stored log entries depend on it", feature, level, want)
		}
	}
}

// A node of a release would misread a new feature that claims the level of that release.
func TestNewFeaturesHaveTheNextLevel(t *testing.T) {
	next := release.Newest().Level + 1
	for feature, level := range featureLevels(t) {
		if releasedLevel(feature) == 0 && (level != next || attendance.Level != next) {
			t.Errorf("%sLevel is %d and attendance.Level is %d: a new feature needs %d in both. "+
				"Only a release commit adds its own features to releasedFeatures",
				feature, level, attendance.Level, next)
		}
	}
}
