package sheet

import (
	"math"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file estimates how a spreadsheet wraps a text. Excel does not fit the height of a row to a merged cell, and
// page breaks need the heights in advance. The estimate errs on the wide side, for Calibri and for its substitutes.
// As in a workbook, the unit of width is the width of a digit.

const (
	cellPadding = 0.75
	boldFactor  = 1.12
)

// runeWidth returns the width of a character.
func runeWidth(r rune) float64 {
	const firstWideRune = 0x2190 // Arrows, other symbols, East Asian scripts and emoji follow.
	switch r {
	case ' ', '.', ',', ':', ';', '\'', '!', '(', ')', '/', '-', '·', 'I', 'f', 'i', 'j', 'l':
		return 0.6
	case 'r', 't':
		return 0.7
	case 'm', 'w', 'M', 'W', '@', '%', '…', '—':
		return 1.7
	}
	switch {
	case r >= firstWideRune:
		return 2
	case unicode.IsUpper(r):
		return 1.3
	case unicode.IsLetter(r):
		return 1.05
	}
	return 1
}

// asciiWidths contains the results of runeWidth for the most common characters.
var asciiWidths = func() (widths [utf8.RuneSelf]float64) {
	for r := range widths {
		widths[r] = runeWidth(rune(r))
	}
	return widths
}()

// textWidth returns the width of a text on one line.
func textWidth(text string) (width float64) {
	for _, r := range text {
		if r < utf8.RuneSelf {
			width += asciiWidths[r]
		} else {
			width += runeWidth(r)
		}
	}
	return width
}

// countLines returns the number of lines that a text takes in a cell of some width.
func countLines(text string, cellWidth float64, bold bool) (lines int) {
	room := max(cellWidth-cellPadding, 1)
	if bold {
		room /= boldFactor
	}
	if textWidth(text) <= room && !strings.Contains(text, "\n") {
		return 1
	}

	for paragraph := range strings.SplitSeq(text, "\n") {
		lines++
		used := 0.0
		for word := range strings.SplitSeq(paragraph, " ") {
			width := textWidth(word)
			if used > 0 && used+width > room {
				lines++
				used = 0
			}
			if width > room { // The word is broken.
				lines += int(width / room)
				width = math.Mod(width, room)
			}
			used += width + runeWidth(' ')
		}
	}
	return lines
}
