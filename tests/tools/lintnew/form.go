package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"strings"
)

// maxValues is the most values that one statement may assign. The results of a call count as one.
const maxValues = 2

func isGo(f file) bool { return path.Ext(f.path) == ".go" }

// checkForm finds statements that do more than a reader expects of one line.
func checkForm(_ string, files []file) ([]finding, error) {
	var findings []finding
	for _, f := range files {
		positions := token.NewFileSet()
		source := strings.Join(f.lines, "\n")
		tree, err := parser.ParseFile(positions, f.path, source, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		if ast.IsGenerated(tree) {
			continue
		}

		for node := range ast.Preorder(tree) {
			if message := faultOfForm(node); message != "" {
				line := positions.Position(node.Pos()).Line
				findings = append(findings, finding{path: f.path, line: line, message: message})
			}
		}
	}
	return findings, nil
}

// faultOfForm returns what is wrong with a node, or "".
func faultOfForm(node ast.Node) string {
	const tooMany = "statement assigns more than two values: split it"
	switch n := node.(type) {
	case *ast.AssignStmt:
		if len(n.Rhs) > maxValues {
			return tooMany
		}
	case *ast.ValueSpec:
		if len(n.Values) > maxValues {
			return tooMany
		}
	case *ast.IfStmt:
		if outlivesIf(n.Init) {
			return "if hides an assignment: move it to a line of its own"
		}
	}
	return ""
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
