package system_test

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"hadir/client/api"
	"hadir/tests/system/harness"
)

// shellBlock matches the blocks of a section that contain commands.
var shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")

// recipe returns the shell blocks of a section of docs/operations.md that start with prefix.
func recipe(t *testing.T, section, prefix string) string {
	t.Helper()
	text, err := os.ReadFile("../../docs/operations.md")
	must(t, err)
	_, rest, found := strings.Cut(string(text), "\n## "+section+"\n")
	body, _, _ := strings.Cut(rest, "\n## ")
	var script strings.Builder
	for _, m := range shellBlock.FindAllStringSubmatch(body, -1) {
		if strings.HasPrefix(m[1], prefix) {
			script.WriteString(m[1])
		}
	}
	if !found || script.Len() == 0 {
		t.Fatalf("docs/operations.md has no recipe %q", section)
	}
	return script.String()
}

// runSection runs the shell blocks of a section of docs/operations.md in a directory, as the
// administrator of a cluster. If prefix is not empty, it runs only the blocks that start with it.
func runSection(t *testing.T, section, prefix, dir, stdin string, at api.Client) (string, error) {
	t.Helper()
	script := recipe(t, section, prefix)
	path, secret := t.TempDir(), filepath.Join(t.TempDir(), "password")
	must(t, os.Symlink(bin, filepath.Join(path, "hadir")))
	must(t, os.WriteFile(secret, []byte(harness.AdminPassword+"\n"), 0o600))
	cmd := exec.CommandContext(within(t, longTimeout), "sh", "-eu", "-c", script)
	cmd.Dir, cmd.Stdin = dir, strings.NewReader(stdin)
	// The commands of the shell end with it.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.Env = append(os.Environ(), "PATH="+path+":"+os.Getenv("PATH"), "HADIR_URL="+at.Base,
		"HADIR_EMAIL="+harness.AdminEmail, "HADIR_PASSWORD_FILE="+secret)
	out, err := cmd.CombinedOutput()
	t.Logf("%s:\n%s\n%s", section, script, out)
	return string(out), err
}

// TestEveryRecipeIsRun checks that a test names each section of docs/operations.md that contains
// commands. The recipes end where the section about the log begins.
func TestEveryRecipeIsRun(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../docs/operations.md")
	must(t, err)
	recipes, _, found := strings.Cut(string(text), "\n## What the log says\n")
	if !found {
		t.Fatal("docs/operations.md has no section after its recipes")
	}
	files, err := filepath.Glob("*_test.go")
	must(t, err)
	var tests strings.Builder
	for _, file := range files {
		b, err := os.ReadFile(file)
		must(t, err)
		tests.Write(b)
	}
	sections := strings.Split(recipes, "\n## ")[1:]
	for _, section := range sections {
		name, body, _ := strings.Cut(section, "\n")
		if shellBlock.MatchString(body) && !strings.Contains(tests.String(), fmt.Sprintf("%q", name)) {
			t.Errorf("no test runs the recipe %q", name)
		}
	}
	if len(sections) < 5 {
		t.Errorf("docs/operations.md has only %d sections of recipes", len(sections))
	}
}

// testName matches a test or fuzz target in the pages of guarantees.
var testName = regexp.MustCompile("`((?:Test|Fuzz)[A-Za-z0-9]+)`")

// TestGuaranteesNameExistingTests checks that every test in docs/develop/guarantees*.md exists.
func TestGuaranteesNameExistingTests(t *testing.T) {
	t.Parallel()
	pages, err := filepath.Glob("../../docs/develop/guarantees*.md")
	must(t, err)
	var text []byte
	for _, page := range pages {
		b, err := os.ReadFile(page)
		must(t, err)
		text = append(text, b...)
	}
	existing := map[string]bool{}
	function := regexp.MustCompile(`(?m)^func ((?:Test|Fuzz)[A-Za-z0-9]+)\(`)
	must(t, filepath.WalkDir("../..", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "node_modules" || d.Name() == ".git" || d.Name() == ".cache"):
			return fs.SkipDir
		case d.IsDir() || !strings.HasSuffix(path, "_test.go"):
			return nil
		}
		b, err := os.ReadFile(path)
		for _, m := range function.FindAllSubmatch(b, -1) {
			existing[string(m[1])] = true
		}
		return err
	}))
	named := testName.FindAllStringSubmatch(string(text), -1)
	if len(named) < 20 {
		t.Fatalf("the guarantees name only %d tests", len(named))
	}
	for _, m := range named {
		if !existing[m[1]] {
			t.Errorf("the guarantees name %s, which does not exist", m[1])
		}
	}
}
