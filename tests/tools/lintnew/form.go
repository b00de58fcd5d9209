package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"strings"
)

// maxValues is the most values that one statement may assign. The results of a call count as one.
const maxValues = 2

const unchecked = "result is used before its error is checked: check the error directly after the call"

// ofTests matches the paths of tests, and of the packages that only tests use.
var ofTests = regexp.MustCompile(`_test\.go$|^tests/|/[a-z]+test/`)

// checkForm finds statements that do more than a reader expects of one line, and guards that are late or hidden.
func checkForm(f file) ([]finding, error) {
	positions := token.NewFileSet()
	source := strings.Join(f.lines, "\n")
	tree, err := parser.ParseFile(positions, f.path, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	if ast.IsGenerated(tree) {
		return nil, nil
	}

	var findings []finding
	excused := excusedLines(tree, positions)
	ast.PreorderStack(tree, nil, func(node ast.Node, ancestors []ast.Node) bool {
		message, last := faultOfForm(node, ancestors)
		if message == "" {
			return true
		}
		line := positions.Position(node.Pos()).Line
		if message == unchecked && excused[line] {
			return true
		}
		findings = append(findings, finding{
			line: line, more: positions.Position(last.Pos()).Line - line, message: message,
			isNeverOld: message == unchecked && !ofTests.MatchString(f.path),
		})
		return true
	})
	return findings, nil
}

// faultOfForm returns what is wrong with a node, or "". The violation extends from the node to the start of last.
func faultOfForm(node ast.Node, ancestors []ast.Node) (message string, last ast.Node) {
	const tooMany = "statement assigns more than two values: split it"
	switch n := node.(type) {
	case *ast.AssignStmt:
		if len(n.Rhs) > maxValues {
			return tooMany, n
		}
		if use := useBeforeCheck(n, ancestors); use != nil {
			return unchecked, use
		}
	case *ast.ValueSpec:
		if len(n.Values) > maxValues {
			return tooMany, n
		}
	case *ast.IfStmt:
		if outlivesIf(n.Init) {
			return "if hides an assignment: move it to a line of its own", n
		}
	case *ast.CaseClause:
		if guarded := guardedBy(n, ancestors[len(ancestors)-2]); guarded != nil {
			return "empty case is a guard: return or continue early", guarded
		}
	}
	return "", nil
}

// guardedBy returns the first statement that an empty case of a switch skips, or nil. Only a switch without a value
// has guards: in any other, an empty case lists values that need no action.
func guardedBy(clause *ast.CaseClause, statement ast.Node) ast.Node {
	s, ok := statement.(*ast.SwitchStmt)
	if !ok || s.Tag != nil || len(clause.Body) > 0 || clause.List == nil {
		return nil
	}
	for _, other := range s.Body.List {
		if body := other.(*ast.CaseClause).Body; other.Pos() > clause.Pos() && len(body) > 0 {
			return body[0]
		}
	}
	return clause
}

// outlivesIf reports whether the first statement of an if changes a variable outside of the if.
// A statement that ends with the variable err is the usual check of an error, and is allowed.
func outlivesIf(init ast.Stmt) bool {
	switch s := init.(type) {
	case *ast.IncDecStmt:
		return true
	case *ast.AssignStmt:
		last, isName := s.Lhs[len(s.Lhs)-1].(*ast.Ident)
		return s.Tok != token.DEFINE && (!isName || last.Name != "err")
	}
	return false
}
