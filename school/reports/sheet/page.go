package sheet

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"
)

// This file arranges a worksheet on printed pages. Lengths are in points, and column widths are in digits.

// The paper is A4 in landscape.
const (
	a4                      = 9 // the number of the paper size
	paperWidth, paperHeight = 842, 595
	pointsPerInch           = 72

	sideMargin              = 36
	topMargin, bottomMargin = 29, 40
	headerMargin            = 18 // from the edge of the paper to the header or footer
	headerHeight            = 30 // two lines
)

const (
	lineHeight = 15 // of a row with one line of text

	// A digit is at least this wide. With a wider font, the page is scaled down further, and has room for more rows.
	minDigitWidth = 5.25
	maxDigitWidth = 7.2

	// heightSlack is the share of a page that stays free, because printers round the height of each row.
	heightSlack = 0.03

	// minListPercent is the smallest scale of a list. A wider list continues on pages to the right.
	minListPercent = 65
)

// page describes the printed pages of a worksheet.
type page struct {
	isFitted bool    // all columns are scaled to the width of one page
	top      float64 // the margin above the rows
	room     float64 // the total height of the rows that fit on a page, before scaling

	// A heading or a note may span these first columns, which are on the first page.
	spanColumns int
	spanWidth   float64
}

// newPage returns the page for columns of some widths.
func newPage(layout Layout, widths []float64) page {
	const printWidth, minScale = paperWidth - 2*sideMargin, minListPercent / 100.0
	var total float64
	for _, width := range widths {
		total += width
	}
	scale := min(1, printWidth/(total*minDigitWidth))

	p := page{isFitted: layout == Paper || scale >= minScale, top: topMargin}
	if layout != Paper {
		p.top += headerHeight
	}
	if !p.isFitted {
		scale = minScale
	}
	p.room = (paperHeight - p.top - bottomMargin) * (1 - heightSlack) / scale

	for _, width := range widths {
		if !p.isFitted && p.spanColumns > 0 && (p.spanWidth+width)*maxDigitWidth*scale > printWidth {
			break
		}
		p.spanColumns++
		p.spanWidth += width
	}
	return p
}

// setUp stores the page settings of a worksheet. Each page repeats the first rows, so that it names its table and its
// columns.
func (p page) setUp(file *excelize.File, name string, t Table, repeatedRows int) error {
	layout := excelize.PageLayoutOptions{Size: new(a4), Orientation: new("landscape"), FitToHeight: new(0)}
	repeated := fmt.Sprintf("'%s'!$1:$%d", name, repeatedRows)
	if !p.isFitted {
		layout.AdjustTo = new(uint(minListPercent))
		last, err := excelize.ColumnNumberToName(t.namingColumns())
		if err != nil {
			return err
		}
		repeated = fmt.Sprintf("'%s'!$A:$%s,%s", name, last, repeated)
	}

	margins := excelize.HeaderFooterOptions{OddFooter: "&R&P"} // the page number, on the right
	if t.Layout != Paper {
		margins.OddHeader = t.pageHeader()
	}
	inches := func(points float64) *float64 { return new(points / pointsPerInch) }
	return errors.Join(
		file.SetSheetProps(name, &excelize.SheetPropsOptions{FitToPage: &p.isFitted}),
		file.SetPageLayout(name, &layout),
		file.SetPageMargins(name, &excelize.PageLayoutMarginsOptions{
			Left: inches(sideMargin), Right: inches(sideMargin), Top: inches(p.top), Bottom: inches(bottomMargin),
			Header: inches(headerMargin), Footer: inches(headerMargin),
		}),
		file.SetHeaderFooter(name, &margins),
		file.SetDefinedName(&excelize.DefinedName{Name: "_xlnm.Print_Titles", Scope: name, RefersTo: repeated}),
	)
}

// namingColumns returns the number of first columns that identify a row, and that the pages to the right repeat. They
// end with the column of the class "name". Without such a column, they are the first three.
func (t Table) namingColumns() int {
	if i := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Class == "name" }); i >= 0 {
		return i + 1
	}
	return min(3, len(t.Columns))
}

// pageHeader returns the header of a list's pages, with the heading and the status on a line each.
func (t Table) pageHeader() string {
	lines := withoutEmpty([]string{headerLine(joined(t.Title, t.Period, t.Name)), headerLine(t.Status)})
	if len(lines) == 0 {
		return ""
	}
	return "&L" + strings.Join(lines, "\n")
}

// headerLine escapes a text for a header, in which & starts a code. It cuts the text, so that two lines stay within
// Excel's limit of 255 characters.
func headerLine(text string) string {
	const maxLength = 125
	var b strings.Builder
	length := 0
	for _, r := range text {
		escaped, size := string(r), utf16.RuneLen(r)
		switch {
		case r == '&':
			escaped, size = "&&", 2
		case unicode.IsControl(r):
			escaped = " "
		}
		length += size
		if length > maxLength {
			return b.String() + "…"
		}
		b.WriteString(escaped)
	}
	return b.String()
}

// keptRows is the number of a table's last rows that are printed on the same page as the signatures.
const keptRows = 2

// maxBreaks is Excel's limit of manual page breaks in a worksheet.
const maxBreaks = 1026

// pageBreaks returns the indexes of the lines that start a new page. heights has the height of each line below the
// repeated rows, and room is the height that a page has for them. The lines from the index kept on stay together, or
// as many of the last ones as fit on a page.
//
// A workbook has no setting that keeps rows together. And one manual break is not enough, because the place of an
// automatic break depends on the font.
func pageBreaks(heights []float64, kept int, room float64) (breaks []int) {
	first, keptHeight := len(heights), 0.0
	for first > kept && keptHeight+heights[first-1] <= room {
		first--
		keptHeight += heights[first]
	}

	used := 0.0
	for i, height := range heights {
		needed := height
		if i == first {
			needed = keptHeight
		}
		if used > 0 && used+needed > room {
			breaks = append(breaks, i)
			used = 0
		}
		used += height
	}
	return breaks[max(0, len(breaks)-maxBreaks):]
}
