package deploy_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// TestImageGetsEveryPackageOfTheProgram checks .dockerignore, which lists the folders that a build may see.
func TestImageGetsEveryPackageOfTheProgram(t *testing.T) {
	t.Parallel()
	const module = "github.com/hadir-school/hadir/"
	packages, err := exec.CommandContext(t.Context(), "go", "list", "-deps", module+"cmd/hadir").Output()
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(packages), module+"attendance\n") {
		t.Fatalf("the program's packages are not listed:\n%s", packages)
	}

	allowed := strings.Fields(file(t, ".dockerignore"))
	for path := range strings.FieldsSeq(string(packages)) {
		inModule, isOurs := strings.CutPrefix(path, module)
		folder, _, _ := strings.Cut(inModule, "/")
		if isOurs && !slices.Contains(allowed, "!"+folder) {
			t.Errorf(".dockerignore hides %s", path)
		}
	}
}
