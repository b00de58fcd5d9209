package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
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
		exempt, err := exemptLines(f)
		if err != nil {
			return nil, err
		}
		limit := maxWidth[path.Ext(f.path)]
		for i, line := range f.lines {
			if n := width(line); n > limit && !exempt[i+1] {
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

// exemptLines returns the numbers of the lines that have no limit: generated Go code, and the translations, which
// are the literals of [2]string in package ui and its tables of them.
func exemptLines(f file) (map[int]bool, error) {
	if path.Ext(f.path) != ".go" {
		return nil, nil
	}
	positions := token.NewFileSet()
	source := strings.Join(f.lines, "\n")
	tree, err := parser.ParseFile(positions, f.path, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	exempt := make(map[int]bool)
	add := func(from, to token.Pos) {
		for line := positions.Position(from).Line; line <= positions.Position(to).Line; line++ {
			exempt[line] = true
		}
	}
	if ast.IsGenerated(tree) {
		add(tree.FileStart, tree.FileEnd)
	}
	if tree.Name.Name == "ui" {
		for node := range ast.Preorder(tree) {
			if l, ok := node.(*ast.CompositeLit); ok && strings.HasSuffix(types.ExprString(l.Type), "[2]string") {
				add(l.Pos(), l.End())
			}
		}
	}
	return exempt, nil
}
