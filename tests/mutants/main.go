// Command mutants runs mutation tests. Each mutant is a deliberate bug, defined in this package and applied through a
// build overlay that leaves the source unchanged. The tests of the packages that the mutant names must then fail.
//
//	go run ./tests/mutants [-list] [-check] [-only name,…] [-share i/n] [-simulation]
//
// The run fails if a mutant survives, does not compile, or is stale. A mutant is stale unless the text that it
// replaces occurs exactly once. A mutant that makes its named tests hang counts as detected. A timeout of a whole
// package fails the run, because it may only mean that the machine is slow.
//
// With -simulation, the command runs only tests/simulation, against the mutants that the simulation must detect on
// its own.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// mutant is one mistake.
type mutant struct {
	name   string
	breaks string // the effect of the mistake
	edits  []edit
	pkgs   []string // packages whose tests must fail, the fastest first
	run    string   // -run pattern; "" for every test

	simulated bool // the simulation finds it, too
}

// weight is about how many tens of seconds the mutant takes: mostly to compile all that imports the edited file.
func (m mutant) weight() int {
	switch pkg := m.pkgs[0]; {
	case pkg == "./tests/compat/promises":
		return 12
	case pkg == "./tests/http", pkg == "./cluster", pkg == "./node/serve", strings.HasPrefix(pkg, "./httpapi/pages"):
		return 4
	default:
		return 1
	}
}

// edit replaces text that occurs exactly once in a file.
type edit struct{ file, old, new string }

func main() {
	list := flag.Bool("list", false, "list the mutants and report stale ones")
	check := flag.Bool("check", false, "only check that each mutant compiles")
	only := flag.String("only", "", "comma-separated `names`; a final * matches any rest")
	share := flag.String("share", "1/1", "run only share `i/n`")
	timeout := flag.Duration("timeout", 15*time.Minute, "for all tests of one package")
	simulation := flag.Bool("simulation", false, "try the simulation alone, on the mutants that it must find")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	chosen, err := choose(*only, *share)
	if err == nil {
		r := runner{ctx: ctx, timeout: *timeout, compileOnly: *check || *list, noCompile: *list}
		if *simulation {
			chosen, r.env = forSimulation(chosen), []string{"HADIR_SIMULATE=1m"}
		}
		err = r.all(chosen)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

func choose(only, share string) ([]mutant, error) {
	var i, n int
	if _, err := fmt.Sscanf(share, "%d/%d", &i, &n); err != nil || i < 1 || i > n {
		return nil, fmt.Errorf("share %q is not i/n", share)
	}
	names := strings.FieldsFunc(only, func(r rune) bool { return r == ',' })
	var all, before int
	for _, m := range mutants {
		all += m.weight()
	}

	var out []mutant
	seen := map[string]bool{}
	for _, m := range mutants {
		// A share has neighbouring mutants, so that few packages are tested without one.
		inShare := before*n/all == i-1
		before += m.weight()
		if seen[m.name] {
			return nil, fmt.Errorf("two mutants have the name %s", m.name)
		}
		seen[m.name] = true
		if slices.ContainsFunc(names, m.matches) || len(names) == 0 && inShare {
			out = append(out, m)
		}
	}
	for _, name := range names {
		if !slices.ContainsFunc(out, func(m mutant) bool { return m.matches(name) }) {
			return nil, fmt.Errorf("-only %s: unknown name", name)
		}
	}
	return out, nil
}

// matches reports whether name selects the mutant. A name that ends in * is a prefix.
func (m mutant) matches(name string) bool {
	if prefix, ok := strings.CutSuffix(name, "*"); ok {
		return strings.HasPrefix(m.name, prefix)
	}
	return m.name == name
}

// forSimulation returns the mutants that the simulation must find, with that as their only test.
func forSimulation(all []mutant) (found []mutant) {
	for _, m := range all {
		if m.simulated {
			m.pkgs, m.run = []string{"./tests/simulation"}, ""
			found = append(found, m)
		}
	}
	return found
}

type runner struct {
	ctx                    context.Context
	timeout                time.Duration
	compileOnly, noCompile bool
	env                    []string // added to that of the tests
}

// all runs the chosen mutants. It returns an error if one survived or is stale.
func (r *runner) all(chosen []mutant) error {
	if !r.compileOnly {
		if err := r.baseline(chosen); err != nil {
			return err
		}
	}

	// A compiler that waits for one changed package uses one core, so several mutants run at once.
	var failures atomic.Int64
	var wg sync.WaitGroup
	cores := make(chan struct{}, runtime.GOMAXPROCS(0))
	for _, m := range chosen {
		cores <- struct{}{}
		wg.Go(func() {
			defer func() { <-cores }()
			if !r.report(m) {
				failures.Add(1)
			}
		})
	}
	wg.Wait()
	if r.ctx.Err() != nil {
		return r.ctx.Err()
	}

	bad := int(failures.Load())
	if r.compileOnly {
		fmt.Printf("%d mutants, %d stale\n", len(chosen), bad)
	} else {
		fmt.Printf("%d mutants, %d killed\n", len(chosen), len(chosen)-bad)
	}
	if bad > 0 {
		return fmt.Errorf("%d of %d survived or are stale", bad, len(chosen))
	}
	return nil
}

// report tries a mutant, prints the result, and reports whether that is good.
func (r *runner) report(m mutant) bool {
	start := time.Now()
	test, err := r.try(m)
	took := time.Since(start).Seconds()
	switch {
	case r.ctx.Err() != nil:
		return false
	case err != nil:
		fmt.Printf("STALE     %s: %v\n", m.name, err)
		return false
	case r.compileOnly:
		fmt.Printf("%-24s %s\n", m.name, m.breaks)
	case test == "":
		fmt.Printf("SURVIVED  %s (%.1fs): %s\n", m.name, took, m.breaks)
		return false
	default:
		fmt.Printf("killed    %s (%.1fs, by %s)\n", m.name, took, test)
	}
	return true
}

// baseline checks that the tests pass without a mutant.
func (r *runner) baseline(chosen []mutant) error {
	pkgs := make(map[string][]string) // by -run pattern
	for _, m := range chosen {
		pkgs[m.run] = append(pkgs[m.run], m.pkgs...)
	}
	start := time.Now()
	for _, run := range slices.Sorted(maps.Keys(pkgs)) {
		slices.Sort(pkgs[run])
		if out, ok := r.test("", slices.Compact(pkgs[run]), run); !ok {
			return fmt.Errorf("the tests fail without any mutant:\n%s", out)
		}
	}
	fmt.Printf("passed    without a mutant (%.1fs)\n", time.Since(start).Seconds())
	return nil
}

// try returns the test that failed, or "" if the mutant survived.
func (r *runner) try(m mutant) (test string, err error) {
	dir, err := os.MkdirTemp("", "mutant-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	overlay, err := m.write(dir)
	if err != nil || r.noCompile {
		return "", err
	}
	// A test that builds a binary would fail for a mutant that does not compile. Its own tests compile a package.
	unbuilt := slices.DeleteFunc(m.packages(), func(pkg string) bool { return !r.compileOnly && pkg == m.pkgs[0] })
	if len(unbuilt) > 0 {
		if out, ok := r.command(overlay, "build", unbuilt...); !ok {
			return "", fmt.Errorf("it does not compile:\n%s", out)
		}
	}
	if r.compileOnly {
		return "", nil
	}
	// One package after the other: if a fast one fails, the slow ones need not run.
	for _, pkg := range m.pkgs {
		out, ok := r.test(overlay, []string{pkg}, m.run)
		if ok {
			continue
		}
		if strings.Contains(out, "[build failed]") || strings.Contains(out, "[setup failed]") {
			return "", fmt.Errorf("its tests do not compile:\n%s", out)
		}
		if m.run == "" && !failed.MatchString(out) && running.MatchString(out) {
			return "", fmt.Errorf("the tests of %s took more than %s, and none has failed", pkg, r.timeout)
		}
		return failedTest(out), nil
	}
	return "", nil
}

// write writes an overlay with the changed files into dir and returns its path.
func (m mutant) write(dir string) (string, error) {
	text := map[string]string{}
	for _, e := range m.edits {
		if _, ok := text[e.file]; !ok {
			b, err := os.ReadFile(e.file)
			if err != nil {
				return "", err
			}
			text[e.file] = string(b)
		}
		if n := strings.Count(text[e.file], e.old); n != 1 {
			return "", fmt.Errorf("%s has the text %d times, want once: %q", e.file, n, e.old)
		}
		text[e.file] = strings.Replace(text[e.file], e.old, e.new, 1)
	}
	replace := map[string]string{}
	for file, s := range text {
		path, err := filepath.Abs(file)
		if err != nil {
			return "", err
		}
		copied := filepath.Join(dir, strings.ReplaceAll(file, "/", "_"))
		if err := os.WriteFile(copied, []byte(s), 0o600); err != nil {
			return "", err
		}
		replace[path] = copied
	}
	b, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(dir, "overlay.json")
	return overlay, os.WriteFile(overlay, b, 0o600)
}

// packages returns the packages that the mutant edits. Those of its tests may have no other files, and cannot be built.
func (m mutant) packages() []string {
	var pkgs []string
	for _, e := range m.edits {
		dir := filepath.Dir(e.file)
		if filepath.Ext(e.file) == ".html" { // The package above the folder of a template embeds it.
			dir = filepath.Dir(dir)
		}
		pkgs = append(pkgs, "./"+filepath.ToSlash(dir))
	}
	slices.Sort(pkgs)
	return slices.Compact(pkgs)
}

func (r *runner) test(overlay string, pkgs []string, run string) (out string, ok bool) {
	timeout := r.timeout
	if run != "" {
		timeout = time.Minute // many mutants make their test wait for ever
	}
	// The test cache knows nothing of the binaries that tests build.
	args := []string{"-count=1", "-vet=off", "-failfast", "-timeout", timeout.String()}
	if run != "" {
		args = append(args, "-run", run)
	}
	args = append(args, pkgs...)
	if len(pkgs) == 1 && r.usesRapid(pkgs[0]) {
		// Without a smaller example, and without a file that the tests of the next mutant would read.
		args = append(args, "-args", "-rapid.nofailfile", "-rapid.shrinktime=0s")
	}
	return r.command(overlay, "test", args...)
}

// usesRapid reports whether the tests of a package accept the flags of rapid.
func (r *runner) usesRapid(pkg string) bool {
	out, _ := r.command("", "list", "-f", "{{.TestImports}} {{.XTestImports}}", pkg)
	return strings.Contains(out, "pgregory.net/rapid")
}

// command runs go in its own process group, so that no test or server outlives an interrupt or a timeout.
func (r *runner) command(overlay, verb string, args ...string) (out string, ok bool) {
	cmd := exec.CommandContext(r.ctx, "go", append([]string{verb}, args...)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.Env = os.Environ()
	if overlay != "" { // GOFLAGS also applies to binaries that the tests build
		cmd.Env = append(cmd.Env, "GOFLAGS="+os.Getenv("GOFLAGS")+" -overlay="+overlay)
	}
	cmd.Env = append(cmd.Env, r.env...)
	b, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		return err.Error(), false
	}
	if left := cmd.Cancel(); left != nil && !errors.Is(left, syscall.ESRCH) {
		fmt.Fprintln(os.Stderr, "mutants: cannot end what the tests have left:", left)
	}
	return string(b), err == nil
}

var (
	failed  = regexp.MustCompile(`(?m)^\s*--- FAIL: (\S+)`)
	running = regexp.MustCompile(`(?m)^\s*running tests:\s+(\S+)`)
	check   = regexp.MustCompile(`check failed: (.*)`) // of the simulation
)

// failedTest returns the name of the failed test. For subtests that is the longest name.
func failedTest(out string) string {
	name := ""
	for _, m := range failed.FindAllStringSubmatch(out, -1) {
		if strings.HasPrefix(m[1], name) {
			name = m[1]
		}
	}
	if m := check.FindStringSubmatch(out); m != nil {
		return name + ": " + m[1]
	}
	if name != "" {
		return name
	}
	if m := running.FindStringSubmatch(out); m != nil {
		return m[1] + " (timeout)"
	}
	return "the end of the process"
}
