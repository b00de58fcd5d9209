package system_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// shellBlock matches the blocks of a section that contain commands.
var shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")

// manualPages returns the pages of docs/operate by the name of their file.
func manualPages(t *testing.T) map[string]string {
	t.Helper()
	paths, err := filepath.Glob("../../docs/operate/*.md")
	must(t, err)
	pages := make(map[string]string)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		must(t, err)
		pages[filepath.Base(path)] = string(text)
	}
	return pages
}

// manualSection returns the text of the one section of docs/operate that has a heading.
func manualSection(t *testing.T, heading string) string {
	t.Helper()
	var found []string
	for _, page := range manualPages(t) {
		for _, rest := range strings.Split(page, "\n## "+heading+"\n")[1:] {
			body, _, _ := strings.Cut(rest, "\n## ")
			found = append(found, body)
		}
	}
	if len(found) != 1 {
		t.Fatalf("docs/operate has %d sections %q, want one", len(found), heading)
	}
	return found[0]
}

// recipe returns the shell blocks of a section of docs/operate that start with prefix.
func recipe(t *testing.T, section, prefix string) string {
	t.Helper()
	var script strings.Builder
	for _, m := range shellBlock.FindAllStringSubmatch(manualSection(t, section), -1) {
		if strings.HasPrefix(m[1], prefix) {
			script.WriteString(m[1])
		}
	}
	if script.Len() == 0 {
		t.Fatalf("the section %q of docs/operate has no recipe that starts with %q", section, prefix)
	}
	return script.String()
}

// runSection runs the shell blocks of a section of docs/operate in a directory, as the
// administrator of a cluster. If prefix is not empty, it runs only the blocks that start with it.
func runSection(t *testing.T, section, prefix, dir, stdin string, at api.Client) (string, error) {
	t.Helper()
	script := recipe(t, section, prefix)
	path, secret := t.TempDir(), filepath.Join(t.TempDir(), "password")
	must(t, os.Symlink(bin, filepath.Join(path, "hadir")))
	must(t, os.WriteFile(secret, []byte(harness.AdminPassword+"\n"), 0o600))
	cmd := shell(within(t, longTimeout), script)
	cmd.Dir, cmd.Stdin = dir, strings.NewReader(stdin)
	cmd.Env = append(os.Environ(), "PATH="+path+":"+os.Getenv("PATH"), "HADIR_URL="+at.Base,
		"HADIR_EMAIL="+harness.AdminEmail, "HADIR_PASSWORD_FILE="+secret)
	out, err := cmd.CombinedOutput()
	t.Logf("%s:\n%s\n%s", section, script, out)
	return string(out), err
}

// shell returns the command that runs a script. The commands of the script end with ctx.
func shell(ctx context.Context, script string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-eu", "-c", script)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd
}

// codeBlock matches a block of Markdown, with its language.
var codeBlock = regexp.MustCompile("(?s)```([a-z]*)\n.*?```")

// TestEveryRecipeIsRun checks that a test names each section of docs/operate that contains commands. A block without
// commands has the language text. The README of the folder names the pages that are exempt.
func TestEveryRecipeIsRun(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("*_test.go")
	must(t, err)
	var tests strings.Builder
	for _, file := range files {
		b, err := os.ReadFile(file)
		must(t, err)
		tests.Write(b)
	}

	pages := manualPages(t)
	delete(pages, "compose.md") // needs a container engine
	delete(pages, "chaos.md")   // takes minutes
	recipes := 0
	for name, page := range pages {
		for _, section := range strings.Split(page, "\n## ") {
			heading, body, _ := strings.Cut(section, "\n")
			for _, block := range codeBlock.FindAllStringSubmatch(body, -1) {
				if block[1] == "text" {
					continue
				}
				recipes++
				runnable := block[1] == "sh" || block[1] == "sql"
				if !runnable || !strings.Contains(tests.String(), fmt.Sprintf("%q", heading)) {
					t.Errorf("no test runs this block of %q in %s:\n%s", heading, name, block[0])
				}
			}
		}
	}
	if recipes < 20 {
		t.Errorf("docs/operate has only %d blocks of commands", recipes)
	}
}
