package longtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/needs"
)

// npmProject returns a project with hadir's npm settings. Its packages are local folders, so npm needs no network.
func npmProject(t *testing.T) (dir string) {
	t.Helper()
	needs.Programs(t, "npm", "npm")
	dir = t.TempDir()
	for name, text := range map[string]string{
		".npmrc":     read(t, "ui/.npmrc"),
		"user.npmrc": "omit[]=dev\nomit[]=optional\nloglevel=silent\nignore-scripts=false\n",
		"package.json": `{"devDependencies": {"tool": "file:tool"}, "optionalDependencies": {"binary": "file:binary"},
			"scripts": {"postinstall": "exit 1"}}`,
		"package-lock.json": `{"lockfileVersion": 3, "packages": {
			"": {"devDependencies": {"tool": "file:tool"}, "optionalDependencies": {"binary": "file:binary"}},
			"node_modules/tool": {"resolved": "tool", "link": true}, "tool": {"dev": true},
			"node_modules/binary": {"resolved": "binary", "link": true}, "binary": {"optional": true}}}`,
		"tool/package.json":   "{}",
		"binary/package.json": "{}",
	} {
		path := filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o700))
		must(t, os.WriteFile(path, []byte(text), 0o600))
	}
	return dir
}

// runNPM runs npm in a project, as a user whose settings suit a production server.
func runNPM(t *testing.T, dir string, args ...string) (string, error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "npm", args...)
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(strings.ToLower(v), "npm_")
	})
	cmd.Env = append(cmd.Env, "NODE_ENV=production", "npm_config_offline=true",
		"npm_config_userconfig="+filepath.Join(dir, "user.npmrc"), "npm_config_cache="+filepath.Join(dir, "cache"))
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestNPMInstallsTheToolsAndRunsNoScriptDespiteTheUsersSettings(t *testing.T) {
	dir := npmProject(t)
	if out, err := runNPM(t, dir, "ci"); err != nil {
		t.Fatalf("npm ci: %v\n%s", err, out)
	}

	for _, name := range []string{"tool", "binary"} {
		if _, err := os.Stat(filepath.Join(dir, "node_modules", name)); err != nil {
			t.Error(err)
		}
	}
}

func TestNPMShowsItsErrorsDespiteTheUsersSettings(t *testing.T) {
	dir := npmProject(t)
	must(t, os.Remove(filepath.Join(dir, "package-lock.json")))

	for command, want := range map[string]string{"ci": "package-lock.json", "run build": "Missing script"} {
		if out, err := runNPM(t, dir, strings.Fields(command)...); err == nil || !strings.Contains(out, want) {
			t.Errorf("npm %s: got %v and the output %q, want %q", command, err, out, want)
		}
	}
}

func TestEveryCallOfNPMTakesItsSettingsFromOneFile(t *testing.T) {
	// The pattern matches a flag of npm, in a shell command or among the arguments of a Go function.
	withFlag := regexp.MustCompile(`\bnpm(?:[", ]+[a-z]+)*[", ]+-[-a-z]+`)
	callers := []string{"Dockerfile", "ui/bundles.go", "ui/bundles/build.go", "tests/released/released.go"}
	for _, name := range slices.Concat(makefilesOf(read(t, "Makefile")), callers) {
		for _, call := range withFlag.FindAllString(read(t, name), -1) {
			t.Errorf("%s runs %s: move the flag into ui/.npmrc", name, call)
		}
	}

	if read(t, "tests/tools/eslint/.npmrc") != read(t, "ui/.npmrc") {
		t.Error("tests/tools/eslint/.npmrc differs from ui/.npmrc")
	}
	if !regexp.MustCompile(`(?s)COPY ui/\.npmrc .*npm ci`).MatchString(read(t, "Dockerfile")) {
		t.Error("the Dockerfile runs npm without ui/.npmrc")
	}
}
