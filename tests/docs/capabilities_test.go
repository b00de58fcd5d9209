package docs_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// capabilityRow matches a row of four cells that ends with an acceptance test.
	capabilityRow  = regexp.MustCompile("(?m)^(?:\\| [^|\n]+ ){3}\\| `(TestAcceptance\\w+)` \\|$")
	acceptanceTest = regexp.MustCompile(`(?m)^func (TestAcceptance\w+)\(`)
)

func TestEachAcceptanceTestHasOneCapability(t *testing.T) {
	t.Parallel()
	listed := sortedMatches(capabilityRow, read(t, "docs/develop/capabilities.md"))
	defined := sortedMatches(acceptanceTest, readAll(t, "../browser/*_test.go"))
	if len(defined) == 0 || !slices.Equal(listed, defined) {
		t.Errorf("capabilities.md has rows for\n%q,\nand the acceptance tests are\n%q", listed, defined)
	}
}

func TestNoAcceptanceTestIsALongTest(t *testing.T) {
	t.Parallel()
	if strings.Contains(readAll(t, "../browser/acceptance_*_test.go"), "/tests/longtest\"") {
		t.Error("an acceptance test imports package longtest, but every CI run must include the whole suite")
	}
}

// sortedMatches returns the first group of each match.
func sortedMatches(pattern *regexp.Regexp, text string) (groups []string) {
	for _, m := range pattern.FindAllStringSubmatch(text, -1) {
		groups = append(groups, m[1])
	}
	slices.Sort(groups)
	return groups
}
