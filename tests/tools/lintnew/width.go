package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"strings"
)

const tabWidth = 4

// maxWidth is the limit in columns, by the extension of a file.
var maxWidth = map[string]int{".go": 120, ".html": 160}

func hasWidthLimit(f file) bool { return maxWidth[path.Ext(f.path)] > 0 }

func checkWidth(_ string, files []file) ([]finding, error) {
	var findings []finding
	for _, f := range files {
		generated, err := isGenerated(f)
		if err != nil {
			return nil, err
		}
		if generated {
			continue
		}

		limit := maxWidth[path.Ext(f.path)]
		for i, line := range f.lines {
			if n := width(line); n > limit {
				message := fmt.Sprintf("line has %d columns, want at most %d (a tab has %d)", n, limit, tabWidth)
				findings = append(findings, finding{path: f.path, line: i + 1, message: message})
			}
		}
	}
	return findings, nil
}

func width(line string) (columns int) {
	for _, r := range line {
		if r == '\t' {
			columns += tabWidth - columns%tabWidth
		} else {
			columns++
		}
	}
	return columns
}

// isGenerated reports whether a file is generated Go code, whose lines have no limit.
func isGenerated(f file) (bool, error) {
	if path.Ext(f.path) != ".go" {
		return false, nil
	}

	source := strings.Join(f.lines, "\n")
	tree, err := parser.ParseFile(token.NewFileSet(), f.path, source, parser.PackageClauseOnly|parser.ParseComments)
	if err != nil {
		return false, err
	}
	return ast.IsGenerated(tree), nil
}
