package longtest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/needs"
)

const root = "../.."

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, path))
	must(t, err)
	return string(text)
}

// variable returns the words of a variable that a suite gives to make.
func (s Suite) variable(name string) []string {
	for _, arg := range s.Make {
		if value, ok := strings.CutPrefix(arg, name+"="); ok {
			return strings.Fields(value)
		}
	}
	return nil
}

// goFiles returns the paths of all Go files, relative to the top of the clone.
func goFiles(t *testing.T) (paths []string) {
	t.Helper()
	must(t, fs.WalkDir(os.DirFS(root), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != "." && (strings.HasPrefix(entry.Name(), ".") || entry.Name() == "node_modules"):
			return fs.SkipDir
		case strings.HasSuffix(path, ".go"):
			paths = append(paths, path)
		}
		return nil
	}))
	return paths
}

// testsOf returns the names of the functions in the test files of some folders.
func testsOf(t *testing.T, folders []string) (names []string) {
	t.Helper()
	for _, folder := range folders {
		paths, err := filepath.Glob(filepath.Join(root, folder, "*_test.go"))
		must(t, err)
		for _, path := range paths {
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			must(t, err)
			for _, declaration := range file.Decls {
				if function, ok := declaration.(*ast.FuncDecl); ok {
					names = append(names, function.Name.Name)
				}
			}
		}
	}
	return names
}

// A suite passes without running anything if its test has been renamed or moved.
func TestLongTestsExistInThePackagesOfTheirSuite(t *testing.T) {
	for _, s := range All {
		if len(s.Tests) == 0 {
			continue
		}
		found := testsOf(t, s.variable("PKG"))
		for _, name := range s.Tests {
			if !slices.Contains(found, name) {
				t.Errorf("suite %s: %s is not in %v", s.Name, name, s.variable("PKG"))
			}
		}
	}
}

// fatalRecorder is a test of any name whose failure does not fail the real test.
type fatalRecorder struct {
	testing.TB
	name, failure, skip string
}

func (r *fatalRecorder) Name() string { return r.name }

func (r *fatalRecorder) Fatalf(format string, args ...any) {
	r.failure = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func (r *fatalRecorder) Skipf(format string, args ...any) {
	r.skip = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestLongTestRunsInItsSuiteAndFailsWithoutOne(t *testing.T) {
	for _, tc := range []struct{ name, long, failure, skip string }{
		{name: "TestChaos", long: "1"},
		{name: "TestChaos/part", long: "1"},
		{name: "TestChaos", skip: "make test-long LONG=chaos runs it"},
		{name: "TestForgotten", failure: "TestForgotten is a long test in no suite"},
		{name: "TestForgotten", long: "1", failure: "TestForgotten is a long test in no suite"},
	} {
		t.Setenv(longVariable, tc.long)
		r := &fatalRecorder{TB: t, name: tc.name}
		done := make(chan struct{})
		go func() {
			defer close(done)
			Only(r)
		}()
		<-done

		failure, _, _ := strings.Cut(r.failure, ",")
		if failure != tc.failure || r.skip != tc.skip {
			t.Errorf("%+v: failed with %q, skipped with %q", tc, r.failure, r.skip)
		}
	}
}

func TestNoTestDecidesByItselfWhetherItIsLong(t *testing.T) {
	for _, path := range goFiles(t) {
		if filepath.Dir(path) != "tests/longtest" && strings.Contains(read(t, path), longVariable) {
			t.Errorf("%s uses %s: call longtest.Enabled or longtest.Only", path, longVariable)
		}
	}
}

func TestSuitesShareNoNameOrTestAndCallExistingTargets(t *testing.T) {
	makefile := readMakefiles(t)
	seen := make(map[string]bool)
	for _, s := range Full {
		for _, name := range slices.Concat([]string{s.Name}, s.Tests) {
			if seen[name] {
				t.Errorf("two suites contain %s", name)
			}
			seen[name] = true
		}
		for _, arg := range s.Make {
			if !strings.Contains(arg, "=") && !strings.Contains(makefile, "\n.PHONY: "+arg+"\n") {
				t.Errorf("suite %s: the Makefile has no target %s", s.Name, arg)
			}
		}
	}
}

func TestUpgradesStartFromEveryRelease(t *testing.T) {
	upgrades, err := Named("upgrades")
	must(t, err)
	if from := upgrades.variable("HADIR_UPGRADE_FROM"); !slices.Equal(from, []string{"all"}) {
		t.Errorf("the upgrades start from %q", from)
	}
}

// tested returns the packages with tests that match some patterns. A pattern with a minus sign removes packages.
func tested(t *testing.T, patterns ...string) (packages []string) {
	t.Helper()
	all := make(map[string]bool)
	for _, path := range goFiles(t) {
		all["./"+filepath.Dir(path)] = all["./"+filepath.Dir(path)] || strings.HasSuffix(path, "_test.go")
	}
	for folder, hasTests := range all {
		chosen := false
		for _, pattern := range patterns {
			pattern, removes := strings.CutPrefix(pattern, "-")
			top, below := strings.CutSuffix(pattern, "/...")
			if folder == top || below && strings.HasPrefix(folder, top+"/") {
				chosen = !removes
			}
		}
		if chosen && hasTests {
			packages = append(packages, folder)
		}
	}
	return packages
}

func TestRaceDetectorReachesEveryPackageOfTheBinary(t *testing.T) {
	var raced []string
	for _, s := range All {
		if s.variable("RACE") != nil && s.variable("RUN") == nil {
			raced = append(raced, tested(t, s.variable("PKG")...)...)
		}
	}
	for _, folder := range tested(t, "./...", "-./tests/...") {
		if !slices.Contains(raced, folder) {
			t.Errorf("no suite runs %s with the race detector", folder)
		}
	}
}

// make expands the dollar sign of a pattern, so a suite doubles it.
func TestPatternOfASuitePassesMakeUnchanged(t *testing.T) {
	needs.Programs(t, "make", "make", "bash")
	chaos, err := Named("chaos")
	must(t, err)
	cmd := exec.Command("make", append([]string{"--dry-run", "-C", root}, chaos.Make...)...)
	cmd.Env = append(os.Environ(), "MAKEFLAGS=")
	out, err := cmd.CombinedOutput()
	must(t, err)
	if got := regexp.MustCompile(`-run \S+`).Find(out); string(got) != `-run '^(TestChaos)$'` {
		t.Errorf("go test gets %s", got)
	}
}
