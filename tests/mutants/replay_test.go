package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	featureLevel = regexp.MustCompile(`\battendance\.\w+Level\b`)
	levelNumber  = regexp.MustCompile(`[lL]evel [<>=!]+ \d+$|^\d+ [<>=!]+ \S*[lL]evel$`)
)

// isLevelComparison reports whether e compares a level with a number, or with the level of a feature.
func isLevelComparison(e *ast.BinaryExpr) bool {
	if e.Op.Precedence() != token.EQL.Precedence() {
		return false
	}
	text := strings.ReplaceAll(types.ExprString(e), "attendance.MinLevel", "floor")
	return featureLevel.MatchString(text) || levelNumber.MatchString(text)
}

// isFolded reports whether a replay mutant changes the source of a file between two offsets.
func isFolded(file, source string, from, until int) bool {
	return slices.ContainsFunc(replayMutants, func(m mutant) bool {
		e := m.edits[0]
		if e.file != file {
			return false
		}
		folded := strings.Replace(source, e.old, e.new, 1)
		return strings.HasPrefix(folded, source[:from]) && !strings.HasPrefix(folded, source[:until])
	})
}

func TestEveryLevelComparisonHasAMutant(t *testing.T) {
	t.Chdir("../..")
	for _, pkg := range []string{"fsm", "store"} {
		files, err := filepath.Glob(pkg + "/*.go")
		if err != nil {
			t.Fatal(err)
		}
		comparisons := 0
		for _, file := range files {
			if !strings.HasSuffix(file, "_test.go") {
				comparisons += checkComparisons(t, filepath.ToSlash(file))
			}
		}
		if comparisons == 0 {
			t.Errorf("found no level comparison in %s: has their form changed?", pkg)
		}
	}
}

// checkComparisons fails for each level comparison in a file that has no mutant. It returns the number of comparisons.
func checkComparisons(t *testing.T, file string) (n int) {
	t.Helper()
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	positions := token.NewFileSet()
	tree, err := parser.ParseFile(positions, file, source, 0)
	if err != nil {
		t.Fatal(err)
	}

	for node := range ast.Preorder(tree) {
		e, ok := node.(*ast.BinaryExpr)
		if !ok || !isLevelComparison(e) {
			continue
		}
		n++
		from, until := positions.Position(e.Pos()), positions.Position(e.End())
		if !isFolded(file, string(source), from.Offset, until.Offset) {
			t.Errorf("%s: %s has no mutant: guard the old rule with a TestStoredLog test in fsm, "+
				"and add a row to replayMutants", from, types.ExprString(e))
		}
	}
	return n
}
