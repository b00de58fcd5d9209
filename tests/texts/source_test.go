package texts

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// source contains the strings in the product's code, excluding tests and comments.
type source struct {
	t        *testing.T
	strings  []literal
	declared map[place][]string
}

// literal is a string in the source.
type literal struct {
	text, file string
	call       string // function of which it is the first word or argument; "" for none
}

// place is a declaration in a folder. The name is one of these:
//
//	Fault       the constants of a type, or the strings in a constant, a variable or a function
//	Step.Key    the values of a field in composite literals; Step.0 for the first of those without names
//	add()       the first word in each call of a function
//	""          all strings of the folder
type place struct{ folder, name string }

func readSource(t *testing.T) *source {
	t.Helper()
	s := &source{t: t, declared: make(map[place][]string)}
	root := os.DirFS("../..")
	skipped := []string{"tests", "client", "deploy", "docs", "dist", "node_modules", "testdata", "pb"}
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && name != "." && (d.Name()[0] == '.' || slices.Contains(skipped, d.Name())) {
			return fs.SkipDir
		}

		read := map[string]func(name, content string){".go": s.readGo, ".html": s.readTemplate, ".ts": s.readScript}
		if read[path.Ext(name)] == nil || strings.HasSuffix(name, "_test.go") || strings.HasSuffix(name, ".test.ts") {
			return nil
		}
		content, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		read[path.Ext(name)](name, string(content))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *source) add(l literal) {
	s.strings = append(s.strings, l)
	s.declare(l.file, "", l.text)
	if l.call != "" {
		s.declare(l.file, l.call+"()", l.text)
	}
}

// word matches a string that can be a part of a key.
var word = regexp.MustCompile(`^[a-z0-9_]+(\.[a-z0-9_]+)*$`)

// folderOf returns the folder under which the strings of a file are found. All areas of the pages count as one, with
// their templates and their views apart from their handlers.
func folderOf(file string) string {
	switch {
	case path.Ext(file) == ".html":
		return templates
	case strings.HasSuffix(file, "_view.go"):
		return "ui"
	case strings.HasPrefix(file, pages+"/"):
		return pages
	}
	return path.Dir(file)
}

func (s *source) declare(file, name string, values ...string) {
	at := place{folderOf(file), name}
	for _, value := range values {
		if word.MatchString(value) {
			s.declared[at] = append(s.declared[at], value)
		}
	}
}

var (
	action         = regexp.MustCompile(`(?s)\{\{.*?\}\}`)
	templateString = regexp.MustCompile(`(?:(\w+) )?"([^"]*)"`)
	// inputField matches the template "input" or one like it, which shows the label input.NAME.
	inputField = regexp.MustCompile(`template "\w+" \([\w.$]*\.Input "(\w+)"`)
	// choice matches the function choose with its group of keys, its chosen value and its values.
	choice = regexp.MustCompile(`choose "(\w+)" (?:\(.*\)|\S+)((?: "\w+")+)\)`)
	// forScript matches the function texts with the prefixes of the keys that JavaScript receives.
	forScript = regexp.MustCompile(`\{\{texts((?: "[\w.]+")+)\}\}`)
)

func (s *source) readTemplate(name, content string) {
	for _, a := range action.FindAllString(content, -1) {
		for _, m := range inputField.FindAllStringSubmatch(a, -1) {
			s.declare(name, "input", m[1])
		}
		for _, m := range choice.FindAllStringSubmatch(a, -1) {
			for _, value := range quoted(m[2]) {
				s.add(literal{m[1] + "." + value, name, "t"})
			}
		}

		if forScript.MatchString(a) {
			for _, prefix := range quoted(a) {
				s.add(literal{prefix, name, "texts"})
			}
			continue
		}
		for _, m := range templateString.FindAllStringSubmatch(strings.ReplaceAll(a, "(printf ", ""), -1) {
			s.add(literal{m[2], name, m[1]})
		}
	}
}

// quoted returns the strings in a piece of a template or of JavaScript.
func quoted(code string) (all []string) {
	for _, m := range templateString.FindAllStringSubmatch(code, -1) {
		all = append(all, m[2])
	}
	return all
}

var (
	// scriptString matches a string, or a template literal between backticks (\x60), with the lookup before it.
	scriptString = regexp.MustCompile(`(?:\b(texts\.get|texts\.count|words\.count|words\.byCount|text)\()?` +
		`(?:"([\w.]+)"|\x60([\w.]*\$\{[^\x60\n]*)\x60)`)
	scriptUnion = regexp.MustCompile(`\b(\w+)(?: =|:) ("\w+"(?: \| "\w+")+)`)
)

func (s *source) readScript(name, content string) {
	for _, m := range scriptString.FindAllStringSubmatch(content, -1) {
		s.add(literal{m[2] + m[3], name, m[1]})
	}
	for _, m := range scriptUnion.FindAllStringSubmatch(content, -1) {
		s.declare(name, m[1], quoted(m[2])...)
	}
}

func (s *source) readGo(name, content string) {
	file, err := parser.ParseFile(token.NewFileSet(), name, content, parser.SkipObjectResolution)
	if err != nil {
		s.t.Fatal(err)
	}

	calls := make(map[ast.Node]string)
	for node := range ast.Preorder(file) {
		switch n := node.(type) {
		case *ast.BasicLit:
			for _, text := range s.stringsIn(n) {
				s.add(literal{text, name, calls[n]})
			}
		case *ast.CallExpr:
			if i := slices.IndexFunc(n.Args, isWord); i >= 0 {
				calls[n.Args[i]] = nameOf(n.Fun)
			}
		case *ast.FuncDecl:
			s.declare(name, n.Name.Name, s.stringsIn(n)...)
		case *ast.ValueSpec:
			s.declare(name, n.Names[0].Name, s.stringsIn(n)...)
			if n.Type != nil {
				s.declare(name, nameOf(n.Type), s.stringsIn(n)...)
			}
		case *ast.CompositeLit:
			s.readFields(name, n)
		}
	}
}

// readFields declares the strings in the fields of a composite literal. It also writes the omitted types into the
// literal's elements, which readGo visits afterwards.
func (s *source) readFields(name string, lit *ast.CompositeLit) {
	var elementType ast.Expr
	switch t := lit.Type.(type) {
	case *ast.ArrayType:
		elementType = t.Elt
	case *ast.MapType:
		elementType = t.Value
	}

	for i, element := range lit.Elts {
		field := strconv.Itoa(i)
		if pair, ok := element.(*ast.KeyValueExpr); ok {
			field, element = nameOf(pair.Key), pair.Value
		}
		if isString(element) {
			s.declare(name, nameOf(lit.Type)+"."+field, s.stringsIn(element)...)
		}
		if inner, ok := element.(*ast.CompositeLit); ok && inner.Type == nil {
			inner.Type = elementType
		}
	}
}

func (s *source) stringsIn(root ast.Node) (all []string) {
	for node := range ast.Preorder(root) {
		if lit, ok := node.(*ast.BasicLit); ok && isString(lit) {
			text, err := strconv.Unquote(lit.Value)
			if err != nil {
				s.t.Fatal(err)
			}
			all = append(all, text)
		}
	}
	return all
}

func isString(e ast.Expr) bool {
	lit, ok := e.(*ast.BasicLit)
	return ok && lit.Kind == token.STRING
}

func isWord(e ast.Expr) bool {
	return isString(e) && word.MatchString(strings.Trim(e.(*ast.BasicLit).Value, `"`))
}

// nameOf returns the last name of an expression such as ui.Step, or "".
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// values are the words that can stand for the * of a pattern.
type values []string

// from returns the words of some declarations in a folder. The type place describes their names.
func (s *source) from(folder string, names ...string) (all values) {
	s.t.Helper()
	for _, name := range names {
		found := s.declared[place{folder, name}]
		if len(found) == 0 {
			s.t.Errorf("%s has no strings in a declaration %q", folder, name)
		}
		all = append(all, found...)
	}
	return all
}

// among returns words that no declaration lists. It checks that the folder still has each of them as a string.
func (s *source) among(folder, words string) values {
	s.t.Helper()
	all := strings.Fields(words)
	for _, w := range all {
		if !slices.Contains(s.declared[place{folder, ""}], w) {
			s.t.Errorf("%s no longer has the string %q", folder, w)
		}
	}
	return all
}

func (v values) and(more ...values) values { return slices.Concat(v, slices.Concat(more...)) }

// but returns the values without some that need no text.
func (v values) but(words string) values {
	return slices.DeleteFunc(slices.Clone(v), func(w string) bool { return slices.Contains(strings.Fields(words), w) })
}

// joined returns each value with each of the others behind it, and a dot between them.
func (v values) joined(others values) (all values) {
	for _, first := range v {
		for _, second := range others {
			all = append(all, first+"."+second)
		}
	}
	return all
}

func numbers(first, last int) (all values) {
	for n := first; n <= last; n++ {
		all = append(all, strconv.Itoa(n))
	}
	return all
}

// after returns each value behind a prefix.
func (v values) after(prefix string) (all values) {
	for _, w := range v {
		all = append(all, prefix+w)
	}
	return all
}
