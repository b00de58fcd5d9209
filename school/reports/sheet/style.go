package sheet

import (
	"fmt"
	"slices"
	"strings"
)

// A cell of an Excel file refers to its formatting by a number, an index into the file's styles.xml. This file collects
// the styles that a workbook uses, and writes that part of it.

// The number formats. Those below 164 are built in, and sharedStyles defines the others.
const (
	generalFormat  = 0
	timeFormat     = 21
	textFormat     = 49 // keeps the leading zeros of a text such as 0042 when it is edited
	dateFormat     = 164
	durationFormat = 165
)

// formats has the number format of each kind of cell.
var formats = [...]int{
	textKind: textFormat, wordKind: textFormat, numberKind: generalFormat,
	dateKind: dateFormat, timeKind: timeFormat, durationKind: durationFormat,
}

// style is the formatting of a cell in a workbook.
type style struct {
	format                        int
	bold, ruled, centred, hatched bool
}

// The fonts, fills and borders that styles refer to, by their places in sharedStyles.
const (
	boldFont    = 1
	hatchedFill = 2
	ruledBorder = 1
)

const (
	grey = `rgb="FF808080"`
	rule = ` style="thin"><color ` + grey + `/>`

	sharedStyles = `<numFmts count="2"><numFmt numFmtId="164" formatCode="yyyy\-mm\-dd"/>` +
		`<numFmt numFmtId="165" formatCode="[h]:mm"/></numFmts>` +
		`<fonts count="2"><font><sz val="11"/><name val="Calibri"/></font>` +
		`<font><b/><sz val="11"/><name val="Calibri"/></font></fonts>` +
		`<fills count="3"><fill><patternFill patternType="none"/></fill>` +
		`<fill><patternFill patternType="gray125"/></fill>` +
		`<fill><patternFill patternType="lightUp"><fgColor ` + grey + `/></patternFill></fill></fills>` +
		`<borders count="2"><border/><border><left` + rule + `</left><right` + rule + `</right>` +
		`<top` + rule + `</top><bottom` + rule + `</bottom></border></borders>` +
		`<cellStyleXfs count="1"><xf/></cellStyleXfs>`
)

// styles lists the styles that a workbook uses. The first one is the default.
type styles []style

// id returns the index of a style in the list. It appends a style that is not listed yet.
func (all *styles) id(s style) int {
	if i := slices.Index(*all, s); i >= 0 {
		return i
	}
	*all = append(*all, s)
	return len(*all) - 1
}

// part returns the part of the workbook with the styles.
func (all *styles) part() string {
	var b strings.Builder
	fmt.Fprintf(&b, `<styleSheet xmlns="%s">%s<cellXfs count="%d">`, sheetML, sharedStyles, len(*all))
	for _, s := range *all {
		var font, fill, border int
		alignment := "general"
		if s.bold {
			font = boldFont
		}
		if s.hatched {
			fill = hatchedFill
		}
		if s.ruled {
			border = ruledBorder
		}
		if s.centred {
			alignment = "center"
		}
		fmt.Fprintf(&b, `<xf numFmtId="%d" fontId="%d" fillId="%d" borderId="%d" xfId="0" applyNumberFormat="1" `+
			`applyFont="1" applyFill="1" applyBorder="1" applyAlignment="1"><alignment horizontal="%s"/></xf>`,
			s.format, font, fill, border, alignment)
	}
	b.WriteString(`</cellXfs></styleSheet>`)
	return b.String()
}
