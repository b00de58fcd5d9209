package sheet

import "github.com/xuri/excelize/v2"

// format is the number format of a cell in a workbook.
type format uint8

const (
	generalFormat format = iota
	textFormat           // keeps the leading zeros of a text such as 0042 when it is edited
	dateFormat
	timeFormat
	durationFormat
)

// formats has the number format of each kind of cell.
var formats = [...]format{
	textKind: textFormat, wordKind: textFormat, numberKind: generalFormat,
	dateKind: dateFormat, timeKind: timeFormat, durationKind: durationFormat,
}

// style is the formatting of a cell in a workbook.
type style struct {
	format                                         format
	bold, ruled, centred, hatched, shaded, wrapped bool
}

// numStyles is the number of combinations of a format and the five flags.
const numStyles = (durationFormat + 1) << 5

// index returns a number below numStyles that identifies the style.
func (s style) index() int {
	index := int(s.format)
	for _, flag := range [...]bool{s.bold, s.ruled, s.centred, s.hatched, s.wrapped} {
		index <<= 1
		if flag {
			index++
		}
	}
	return index
}

// definition returns the style in the terms of excelize.
func (s style) definition() *excelize.Style {
	const (
		builtInTime, builtInText = 21, 49
		thinLine, lightUpPattern = 1, 14
		solidPattern             = 1
		grey, lightGrey          = "808080", "D0D0D0"
	)
	d := &excelize.Style{
		Font:      &excelize.Font{Family: "Calibri", Size: 11, Bold: s.bold},
		Alignment: &excelize.Alignment{Vertical: "center", WrapText: s.wrapped},
	}
	switch s.format {
	case textFormat:
		d.NumFmt = builtInText
	case timeFormat:
		d.NumFmt = builtInTime
	case dateFormat:
		d.CustomNumFmt = new(`yyyy\-mm\-dd`)
	case durationFormat:
		d.CustomNumFmt = new("[h]:mm")
	}

	if s.centred {
		d.Alignment.Horizontal = "center"
	}
	if s.hatched {
		d.Fill = excelize.Fill{Type: "pattern", Pattern: lightUpPattern, Color: []string{grey}}
	}
	if s.shaded {
		d.Fill = excelize.Fill{Type: "pattern", Pattern: solidPattern, Color: []string{lightGrey}}
	}
	if s.ruled {
		for _, side := range []string{"left", "right", "top", "bottom"} {
			d.Border = append(d.Border, excelize.Border{Type: side, Color: grey, Style: thinLine})
		}
	}
	return d
}
