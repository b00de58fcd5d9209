package deploy_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/needs"
)

// collectLicenses runs deploy/licenses.sh in the root of a module. npmNotices replaces the output of Node.
func collectLicenses(t *testing.T, module, npmNotices string) (string, error) {
	t.Helper()
	needs.Programs(t, "make", "bash")
	script, err := filepath.Abs(filepath.Join(root, "deploy/licenses.sh"))
	if err != nil {
		t.Fatal(err)
	}
	npmFile := filepath.Join(writeFiles(t, map[string]string{"npm.txt": npmNotices}), "npm.txt")

	cmd := exec.CommandContext(t.Context(), "bash", script, npmFile, "linux/amd64")
	cmd.Dir = module
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// writeFiles writes texts into a new directory by their paths, and returns the directory.
func writeFiles(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "Tugas Jum'at")
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestNoticesCoverTheRuntimeAndEachLinkedModule(t *testing.T) {
	t.Parallel()
	out, err := collectLicenses(t, root, "the notices of npm")
	if err != nil {
		t.Fatalf("%v\n%s", err, out[max(0, len(out)-1000):])
	}

	for _, want := range []string{
		file(t, "LICENSE"), "======== The Go runtime and standard library\n\n-------- LICENSE\n\nCopyright",
		"======== github.com/hashicorp/raft@", "Mozilla Public License", "go mod download", "the notices of npm",
		"-------- LICENSE-3RD-PARTY.md", // musl, which modernc.org/libc contains
	} {
		if !strings.Contains(out, want) {
			t.Errorf("the notices lack %q", want)
		}
	}
}

func TestMissingOrEmptyNoticeFailsTheBuild(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, file, text, npm string
		fails                 bool
		want                  string
	}{
		{"complete", "LICENSE", "Terms", "npm", false, "Terms\n-------- copied/COPYING\n\nCopied terms"},
		{"empty license", "LICENSE", " \n", "npm", true, "LICENSE is empty"},
		{"only a notice", "NOTICE", "Thanks", "npm", true, "example.org/library@v0.0.0 has no license file"},
		{"only a license of copied code", "README", "Hello", "npm", true, "has no license file"},
		{"no notices of npm", "LICENSE", "Terms", "", true, "npm.txt is missing or empty"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			module := writeFiles(t, map[string]string{
				"go.mod": "module example.org/app\ngo 1.26\n" +
					"require example.org/library v0.0.0\nreplace example.org/library => ./library\n" +
					"require golang.org/x/sys v0.0.0\nreplace golang.org/x/sys => ./sys\n",
				"LICENSE":                   "Our terms",
				"cmd/hadir/main.go":         `package main; import _ "example.org/library/copied/part"`,
				"sys/go.mod":                "module golang.org/x/sys",
				"sys/LICENSE":               "Terms of Go",
				"library/go.mod":            "module example.org/library",
				"library/" + c.file:         c.text,
				"library/copied/COPYING":    "Copied terms",
				"library/copied/part/in.go": "package part",
			})

			out, err := collectLicenses(t, module, c.npm)
			if (err != nil) != c.fails || !strings.Contains(out, c.want) {
				t.Errorf("got %v, want failure %t and %q in:\n%s", err, c.fails, c.want, out)
			}
		})
	}
}
