package main

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// maxTemplateWidth is the limit of a template's lines in columns. A tab counts 4.
const maxTemplateWidth = 160

func checkWidth(f file) (findings []finding) {
	for i, line := range f.lines {
		width := utf8.RuneCountInString(strings.ReplaceAll(line, "\t", "    "))
		if width > maxTemplateWidth {
			message := fmt.Sprintf("line has %d columns, want at most %d", width, maxTemplateWidth)
			findings = append(findings, finding{line: i + 1, message: message})
		}
	}
	return findings
}
