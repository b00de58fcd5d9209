package deploy_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// submatches returns the first group of each match of a pattern in a file.
func submatches(t *testing.T, pattern, name string) (groups []string) {
	t.Helper()
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(file(t, name), -1) {
		groups = append(groups, match[1])
	}
	if len(groups) == 0 {
		t.Fatalf("%s has no match of %s", name, pattern)
	}
	return groups
}

// baseImages returns the images that the Dockerfile builds on.
func baseImages(t *testing.T) []string {
	t.Helper()
	return submatches(t, `(?m)^FROM (?:--\S+ )*(\S+)`, "Dockerfile")
}

// serviceImages returns the default images of a Compose file, except for the image of hadir.
func serviceImages(t *testing.T, name string) []string {
	t.Helper()
	images := submatches(t, `(?m)^ +image: (?:\$\{\w+:-)?([^\s}]+)`, name)
	return slices.DeleteFunc(images, func(image string) bool { return strings.HasPrefix(image, "hadir") })
}

// A release reviews the images in that list, so an unlisted image would never be updated.
func TestDependenciesListEveryImage(t *testing.T) {
	used := slices.Concat(baseImages(t), serviceImages(t, installationFile), serviceImages(t, demoComposeFile))
	slices.Sort(used)
	listed := submatches(t, "(?m)^\\| `([^`]+:[^`]+)` \\|", "docs/develop/dependencies.md")
	slices.Sort(listed)
	if diff := cmp.Diff(slices.Compact(used), listed); diff != "" {
		t.Errorf("images (-used +listed):\n%s", diff)
	}
}
