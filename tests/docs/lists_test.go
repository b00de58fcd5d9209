package docs_test

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v4"

	"github.com/hadir-school/hadir/school/facts"
)

var update = flag.Bool("update", false, "rewrite the lists of the manual")

const (
	jobsPage         = "docs/integrate/jobs.md"
	dependenciesPage = "docs/develop/dependencies.md"
	// unwritten stands in the cells of a new row that a person has to write.
	unwritten = "?"
)

// A list is a table of the manual. Its rows and their first cells are generated from the code, and a person writes the
// other cells. The first cell identifies a row.
type list struct {
	page   string
	titles string // the beginning of the table, with the titles of the generated columns
	rows   [][]string
}

func TestListsAreUpToDate(t *testing.T) {
	packages := programPackages(t)
	for _, l := range []list{
		{"docs/integrate/facts.md", "| kind | route | affects attendance codes |", factRows()},
		{jobsPage, "| kind of job |", jobRows(t, packages)},
		{dependenciesPage, "| module | in |", moduleRows(t, packages)},
		{dependenciesPage, "| package | in |", npmRows(t)},
	} {
		page := read(t, l.page)
		got := tableOf(t, page, l.titles)
		want := withRows(got, l.rows)
		if *update {
			updated := strings.Replace(page, got, want, 1)
			if err := os.WriteFile(filepath.Join(root, l.page), []byte(updated), 0o600); err != nil {
				t.Fatal(err)
			}
		} else if diff := cmp.Diff(strings.Split(got, "\n"), strings.Split(want, "\n")); diff != "" {
			t.Errorf("%s is out of date: run this test with -update (-page +program):\n%s", l.page, diff)
		}

		if strings.Contains(want, "| "+unwritten+" |") {
			t.Errorf("%s: write the cells that have a %s after -update", l.page, unwritten)
		}
	}
}

func TestListKeepsWhatAPersonHasWritten(t *testing.T) {
	const head = "| name | in | reason |\n|---|---|---|\n"
	got := withRows(head+"| b | tests | x \\| y |\n| gone | tests | z |", [][]string{{"a", "tests"}, {"b", "program"}})
	if want := head + "| a | tests | ? |\n| b | program | x \\| y |"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestListOfJobsHasExactlyTheRoutesThatStartOne(t *testing.T) {
	var contract struct {
		Paths map[string]struct {
			Post struct{ Responses map[string]yaml.Node }
		}
	}
	if err := yaml.Unmarshal([]byte(read(t, "httpapi/openapi/openapi.yaml")), &contract); err != nil {
		t.Fatal(err)
	}
	var want []string
	for route, operations := range contract.Paths {
		accepted, ok := operations.Post.Responses["202"]
		if ok && refersTo(&accepted, "#/components/schemas/Job") {
			want = append(want, "`POST "+strings.TrimPrefix(route, "/api/v1")+"`")
		}
	}
	slices.Sort(want)

	var got []string
	for _, row := range strings.Split(tableOf(t, read(t, jobsPage), "| kind of job |"), "\n")[2:] {
		got = append(got, regexp.MustCompile("`POST [^`]+`").FindAllString(cells(row)[1], -1)...)
	}
	slices.Sort(got)
	if diff := cmp.Diff(got, want); diff != "" {
		t.Errorf("%s (-page +contract):\n%s", jobsPage, diff)
	}
}

// refersTo reports whether a node, or one below it, has a value.
func refersTo(n *yaml.Node, value string) bool {
	return n.Value == value || slices.ContainsFunc(n.Content, func(n *yaml.Node) bool { return refersTo(n, value) })
}

// tableOf returns the table of a page that has a beginning, without its last line break.
func tableOf(t *testing.T, page, beginning string) string {
	t.Helper()
	for block := range strings.SplitSeq(page, "\n\n") {
		if strings.HasPrefix(block, beginning) {
			return strings.TrimSpace(block)
		}
	}
	t.Fatalf("no table begins with %s", beginning)
	return ""
}

func cells(row string) []string {
	return strings.Split(strings.TrimSuffix(strings.TrimPrefix(row, "| "), " |"), " | ")
}

// withRows returns a table with other rows. Each keeps the further cells that the table has for it.
func withRows(table string, rows [][]string) string {
	lines := strings.Split(table, "\n")
	written := make(map[string][]string)
	for _, line := range lines[2:] {
		row := cells(line)
		written[row[0]] = row
	}

	columns := len(cells(lines[0]))
	lines = lines[:2]
	for _, first := range rows {
		row := slices.Repeat([]string{unwritten}, columns)
		copy(row, written[first[0]])
		copy(row, first)
		lines = append(lines, "| "+strings.Join(row, " | ")+" |")
	}
	return strings.Join(lines, "\n")
}

func factRows() (rows [][]string) {
	for _, k := range facts.Kinds() {
		route := "–" // The kind has routes of its own, or none.
		if k.Collection != "" {
			route = "`/" + k.Collection + "`"
		}
		decides := "no"
		if k.Of.ChangesCodes() {
			decides = "yes"
		}
		rows = append(rows, []string{"`" + k.Of.String() + "`", route, decides})
	}
	return rows
}

// goPackage is a package as go list describes it.
type goPackage struct {
	ImportPath string
	Module     struct {
		Path string
		Main bool
	}
}

// goCommand returns a decoder for the JSON that a command of the go tool prints in the root of the repository.
func goCommand(t *testing.T, args ...string) *json.Decoder {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = root
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, &stderr)
	}
	return json.NewDecoder(strings.NewReader(string(out)))
}

// programPackages returns all packages that the binary is built from.
func programPackages(t *testing.T) (all []goPackage) {
	t.Helper()
	for out := goCommand(t, "list", "-deps", "-json=ImportPath,Module", "./cmd/hadir"); out.More(); {
		var p goPackage
		if err := out.Decode(&p); err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
	return all
}

// jobKind matches the constant with which a package names a kind of job.
var jobKind = regexp.MustCompile(`(?m)^(?:const |\t)\w*JobKind += "(\w+)"`)

// jobRows returns the kinds of job. The code has no list of them, so they are found by parsing the source.
func jobRows(t *testing.T, packages []goPackage) (rows [][]string) {
	t.Helper()
	for _, p := range packages {
		if !p.Module.Main {
			continue
		}
		dir := strings.TrimPrefix(p.ImportPath, p.Module.Path)
		for _, m := range jobKind.FindAllStringSubmatch(readAll(t, path.Join(root, dir, "*.go")), -1) {
			rows = append(rows, []string{"`" + m[1] + "`"})
		}
	}
	slices.SortFunc(rows, slices.Compare)
	return rows
}

// moduleRows returns the modules that our code imports: first those in the binary, then those of the tests alone.
func moduleRows(t *testing.T, packages []goPackage) [][]string {
	t.Helper()
	read(t, "go.mod") // The cache of go test knows only the files that the test itself opens.
	var file struct {
		Require []struct {
			Path     string
			Indirect bool
		}
	}
	if err := goCommand(t, "mod", "edit", "-json").Decode(&file); err != nil {
		t.Fatal(err)
	}

	var program, tests [][]string
	for _, m := range file.Require {
		name := strings.TrimPrefix(m.Path, "github.com/")
		switch {
		case m.Indirect:
		case slices.ContainsFunc(packages, func(p goPackage) bool { return p.Module.Path == m.Path }):
			program = append(program, []string{name, "program"})
		default:
			tests = append(tests, []string{name, "tests"})
		}
	}
	slices.SortFunc(program, slices.Compare)
	slices.SortFunc(tests, slices.Compare)
	return slices.Concat(program, tests)
}

// npmRows returns the packages of the pages: first those in their JavaScript, then those that build and test them.
func npmRows(t *testing.T) (rows [][]string) {
	t.Helper()
	var file struct{ Dependencies, DevDependencies map[string]string }
	if err := json.Unmarshal([]byte(read(t, "ui/package.json")), &file); err != nil {
		t.Fatal(err)
	}

	for _, name := range slices.Sorted(maps.Keys(file.Dependencies)) {
		rows = append(rows, []string{name, "program"})
	}
	for _, name := range slices.Sorted(maps.Keys(file.DevDependencies)) {
		rows = append(rows, []string{name, "build, tests"})
	}
	return rows
}
