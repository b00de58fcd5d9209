package promises_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/system/harness"
)

// runProgram runs a program to its end, and returns its standard output.
func runProgram(t *testing.T, program string, args []string, env ...string) (string, error) {
	p, err := harness.Start("hadir", program, args, env)
	must(t, err)
	defer p.Kill()
	code, err := p.Wait(within(t))
	if err == nil && code != 0 {
		err = fmt.Errorf("exit code %d: %s", code, strings.TrimSpace(p.Stderr.String()))
	}
	return p.Stdout.String(), err
}

// usage is what the help of a command says.
type usage struct {
	required int // arguments and flags
	flags    map[string]flagUsage
}

func (u usage) has(flag string) bool {
	_, ok := u.flags[flag]
	return ok
}

type flagUsage struct {
	byDefault string
	variables []string
}

// Parts of a help text. A value in capitals is a placeholder, and any other the default.
var (
	commandLine  = regexp.MustCompile(`(?m)^  ([a-z][\w-]*(?: [a-z][\w-]*)*)(?:  |$)`)
	flagLine     = regexp.MustCompile(`(?m)^  (?:(-\w), |    )?(--[\w\[\]-]+)(?:=([^A-Z\s]\S*))?`)
	variableName = regexp.MustCompile(`\$HADIR_\w+`)
	optionalPart = regexp.MustCompile(`\[.*\]`)
	requiredPart = regexp.MustCompile(`<[\w-]+>|--[\w-]+`)
)

// commandsOf reads the help of a command and of all commands below it.
func commandsOf(t *testing.T, program string, words ...string) map[string]usage {
	help, err := runProgram(t, program, append(slices.Clone(words), "--help"))
	must(t, err)
	first, _, _ := strings.Cut(help, "\n")
	u := usage{len(requiredPart.FindAllString(optionalPart.ReplaceAllString(first, ""), -1)), map[string]flagUsage{}}
	descriptions := flagLine.Split(help, -1)[1:]
	for i, m := range flagLine.FindAllStringSubmatch(help, -1) {
		f := flagUsage{m[3], variableName.FindAllString(descriptions[i], -1)}
		u.flags[m[2]] = f
		if m[1] != "" {
			u.flags[m[1]] = f
		}
	}

	all := map[string]usage{strings.Join(append([]string{"hadir"}, words...), " "): u}
	_, below, _ := strings.Cut(help, "\nCommands:\n")
	for _, m := range commandLine.FindAllStringSubmatch(below, -1) {
		name := strings.Fields(m[1])
		if len(name) <= len(words) || !slices.Equal(name[:len(words)], words) {
			name = slices.Concat(words, name)
		}
		maps.Copy(all, commandsOf(t, program, name...))
	}
	return all
}

func (g *guard) compareCommands(old, current map[string]usage) {
	if f := old["hadir serve"].flags["--http-addr"]; f.byDefault == "" || f.variables == nil || len(old) < 20 {
		g.t.Fatalf("cannot read the help of the release: %v", old)
	}
	for name, was := range old {
		is, ok := current[name]
		switch {
		case !ok:
			g.add(programs, "%s is gone", name)
			continue
		case is.required > was.required:
			g.add(programs, "%s needs more arguments", name)
		}
		for flag, f := range was.flags {
			now, ok := is.flags[flag]
			if !ok {
				g.add(programs, "%s %s is gone", name, flag)
				continue
			}
			if f.byDefault != "" && f.byDefault != now.byDefault {
				g.add(programs, "%s %s: the default was %s, is %s", name, flag, f.byDefault, now.byDefault)
			}
			for _, variable := range f.variables {
				if !slices.Contains(now.variables, variable) {
					g.add(programs, "%s %s: %s is gone", name, flag, variable)
				}
			}
		}
	}
}

// viewCommand keeps the JSON that a command prints, whatever its exit code.
func (s *school) viewCommand(name string, args ...string) {
	s.t.Helper()
	var v any
	s.await("hadir "+name, func() error {
		out, errRun := s.command(s.program, slices.Concat(strings.Fields(name), args, []string{"--json"})...)
		if err := json.Unmarshal([]byte(out), &v); err != nil {
			return errors.Join(errRun, err)
		}
		return nil
	})
	s.view("hadir "+name, v)
}

// verifyCopies checks that the upgraded nodes agree with each other, and with their SQL exports.
func (g *guard) verifyCopies() {
	s := g.school
	for _, args := range [][]string{{"cluster", "verify"}, {"export", "verify"}} {
		s.await("hadir "+strings.Join(args, " "), func() error { // the result is incomplete while a node catches up
			out, err := s.command(g.current, args...)
			if err != nil {
				return fmt.Errorf("%w: %s", err, out)
			}
			return nil
		})
	}
}

// runReleasedCommands runs commands of the released binary against the upgraded nodes.
func (g *guard) runReleasedCommands() {
	for _, args := range [][]string{
		{"cluster", "status"},
		{"user", "import", writeFile(g.t, "people.csv", "name,email,role\nFile,file@school.example,student\n")},
		{"backup", filepath.Join(g.t.TempDir(), "new.backup")},
	} {
		if _, err := g.school.command(g.old, args...); err != nil {
			g.add(programs, "hadir %s of the release fails at an upgraded node: %v", args[0], err)
		}
	}
}
