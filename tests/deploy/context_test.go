package deploy_test

import (
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
)

// TestImageGetsEverySourceFileOfTheBinary checks .dockerignore, which lists the files and folders that a build may see.
func TestImageGetsEverySourceFileOfTheBinary(t *testing.T) {
	t.Parallel()
	const (
		module = "github.com/hadir-school/hadir/"
		format = `{{range .GoFiles}}{{$.ImportPath}}/{{.}} {{end}}{{range .EmbedFiles}}{{$.ImportPath}}/{{.}} {{end}}`
	)
	files, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", format, module+"cmd/hadir").Output()
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(files), module+"deploy/nginx/nginx.conf ") {
		t.Fatalf("the program's files are not listed:\n%s", files)
	}

	rules := strings.Fields(file(t, ".dockerignore"))
	for name := range strings.FieldsSeq(string(files)) {
		name, isOurs := strings.CutPrefix(name, module)
		isAllowed := slices.ContainsFunc(rules, func(rule string) bool {
			matches, err := path.Match(rule, "!"+name)
			must(t, err)
			return rule[0] == '!' && (matches || strings.HasPrefix("!"+name, rule+"/"))
		})
		if isOurs && !isAllowed {
			t.Errorf(".dockerignore hides %s", name)
		}
	}
}
