package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the reference pages of the manual")

const (
	manualDir = "../../docs/operate"
	// generatedMark ends the part of a reference page that is written by hand.
	generatedMark = "<!-- The rest is written from the program: " +
		"go test ./cmd/hadir -run TestReferencePages -update -->\n"
)

// model returns the root of hadir's tree of commands and flags.
func model(t *testing.T) *kong.Node {
	t.Helper()
	parser, err := newParser(&cli{}, &process{stdout: io.Discard, stderr: io.Discard}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	return parser.Model.Node
}

func readText(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// child returns the subcommand with a name, or nil.
func child(parent *kong.Node, name string) *kong.Node {
	for _, c := range parent.Children {
		if c.Name == name {
			return c
		}
	}
	return nil
}

func TestReferencePagesAreUpToDate(t *testing.T) {
	root := model(t)
	pages := map[string]string{"commands.md": table(signInFlags(root)), "flags.md": table(serveFlags(root))}
	for name, want := range pages {
		path := filepath.Join(manualDir, name)
		head, got, found := strings.Cut(readText(t, path), generatedMark)
		if !found {
			t.Fatalf("%s lacks the line %s", name, generatedMark)
		}
		if *update {
			if err := os.WriteFile(path, []byte(head+generatedMark+want), 0o600); err != nil {
				t.Fatal(err)
			}
		} else if diff := cmp.Diff(strings.Split(got, "\n"), strings.Split(want, "\n")); diff != "" {
			t.Errorf("%s is out of date: run this test with -update (-page +program):\n%s", name, diff)
		}
	}
}

func TestManualNamesEveryCommand(t *testing.T) {
	page := readText(t, filepath.Join(manualDir, "commands.md"))
	for _, c := range model(t).Children {
		if !c.Hidden && !regexp.MustCompile("`"+c.Name+"[ `]").MatchString(page) {
			t.Errorf("commands.md lacks the command %s", c.Name)
		}
	}
}

// serveFlags returns the flags of hadir serve, without those that exist for tests and the demo.
func serveFlags(root *kong.Node) []*kong.Flag {
	return slices.DeleteFunc(slices.Clone(child(root, "serve").Flags), func(f *kong.Flag) bool { return f.Hidden })
}

// signInFlags returns --url and the flags with which a command signs in.
func signInFlags(root *kong.Node) []*kong.Flag {
	own, signIn := splitAccess(child(root, "backup"))
	url := own[slices.IndexFunc(own, func(f *kong.Flag) bool { return f.Name == "url" })]
	return slices.Insert(signIn, 0, url)
}

// splitAccess separates the flags of a command from those that it has from an embedded access.
func splitAccess(c *kong.Node) (own, signIn []*kong.Flag) {
	var fields []uintptr
	if embedded := c.Target.FieldByName("access"); embedded.IsValid() {
		for i := range embedded.NumField() {
			fields = append(fields, embedded.Field(i).UnsafeAddr())
		}
	}
	for _, f := range c.Flags {
		if slices.Contains(fields, f.Target.UnsafeAddr()) {
			signIn = append(signIn, f)
		} else {
			own = append(own, f)
		}
	}
	return own, signIn
}

// table returns a Markdown table of flags.
func table(flags []*kong.Flag) string {
	var rows strings.Builder
	for _, f := range flags {
		usage := strings.TrimSpace("--" + f.Name + " " + strings.ReplaceAll(f.PlaceHolder, "|", `\|`))
		fmt.Fprintf(&rows, "| `%s` | %s | %s |\n", usage, defaultOf(f.Value), cell(f.Help))
	}
	return "\n| option | default | meaning |\n|---|---|---|\n" + rows.String()
}

func defaultOf(v *kong.Value) string {
	switch {
	case v.Tag.Get("default") == "${hostname}":
		return "the host name"
	case v.Default == "":
		return ""
	}
	return "`" + v.Default + "`"
}

// literal matches the parts of a help text that Markdown would turn into links or break apart: URLs and flags.
var literal = regexp.MustCompile(`[a-z]+://[^ ,]*[^ ,.]|--[a-z][a-z-]*`)

// cell returns a help text as Markdown.
func cell(help string) string {
	return strings.ReplaceAll(literal.ReplaceAllString(help, "`$0`"), "|", `\|`)
}

var (
	// code matches a block or a span of code in Markdown.
	code = regexp.MustCompile("(?s)```.*?```|`[^`]+`")
	// invocation matches hadir as the name of a program, with the rest of its command line.
	invocation = regexp.MustCompile("(?m)(?:^|`|^bin/|node-\\d |=\\S+ )hadir ([a-z][^`#>\n]*)")
	flagName   = regexp.MustCompile(`--([a-z][a-z-]*)`)
	variable   = regexp.MustCompile(`HADIR_[A-Z_]+`)
)

// TestManualNamesOnlyWhatExists checks the commands, flags and variables in the code of the operator's pages.
func TestManualNamesOnlyWhatExists(t *testing.T) {
	root := model(t)
	flags := map[string]bool{"help": true}
	compose := readText(t, "../../deploy/installation.env.example") + readText(t, "../../deploy/installation.sh") +
		readText(t, "../../docker-compose.yml")
	variables := variable.FindAllString(compose, -1)
	for _, c := range root.Leaves(false) {
		for _, f := range c.Flags {
			flags[f.Name] = true
			variables = append(variables, f.Envs...)
		}
	}
	pages, err := filepath.Glob(filepath.Join(manualDir, "*.md"))
	if err != nil {
		t.Fatal(err)
	}

	commands := 0
	for _, page := range pages {
		for _, text := range code.FindAllString(readText(t, page), -1) {
			for _, m := range invocation.FindAllStringSubmatch(strings.ReplaceAll(text, "\\\n", ""), -1) {
				commands++
				if err := checkCommandLine(root, m[1]); err != nil {
					t.Errorf("%s: hadir %s: %v", page, m[1], err)
				}
			}
			if m := flagName.FindStringSubmatch(text); strings.HasPrefix(text, "`--") && m != nil && !flags[m[1]] {
				t.Errorf("%s: no command has the flag %s", page, m[0])
			}
			for _, name := range variable.FindAllString(text, -1) {
				if !slices.Contains(variables, name) {
					t.Errorf("%s: neither hadir nor Compose reads %s", page, name)
				}
			}
		}
	}
	if commands < 50 {
		t.Errorf("found only %d commands in %d pages", commands, len(pages))
	}
}

// checkCommandLine returns an error if the command of a line does not exist, or lacks one of its flags.
func checkCommandLine(command *kong.Node, line string) error {
	for words := strings.Fields(line); len(command.Children) > 0; words = words[1:] {
		if len(words) == 0 || child(command, words[0]) == nil {
			return fmt.Errorf("%s has no such command", command.FullPath())
		}
		command = child(command, words[0])
	}
	flags := slices.Concat(command.AllFlags(false)...) // including the root's --help
	for _, m := range flagName.FindAllStringSubmatch(line, -1) {
		if !slices.ContainsFunc(flags, func(f *kong.Flag) bool { return f.Name == m[1] }) {
			return fmt.Errorf("%s has no flag %s", command.FullPath(), m[0])
		}
	}
	return nil
}
