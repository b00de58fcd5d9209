package table

import (
	"archive/zip"
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
)

// workbook reads an XLSX file, which is a ZIP archive of XML files called parts. Most text cells contain only an index
// into one list of shared texts.
type workbook struct {
	*scanner
	parts    map[string]*zip.File // by name in lower case
	buffer   *bufio.Reader        // for one part at a time
	unpacked uint64               // total size of the parts that were read

	is1904  bool            // dates count days from 1904 instead of 1900
	formats []*numberFormat // by style
	texts   strings.Builder // all shared texts
	ends    []uint32        // offset in texts at which each shared text ends
}

// relation is a reference from one part to another.
type relation struct{ kind, part string }

// maxItems bounds the relations and the styles of a workbook. Excel allows 65,490 styles.
const maxItems = 1 << 18

// damaged returns the error of a workbook that breaks the rules of its format.
func damaged(cause error) error {
	why := invalid.New("file", invalid.Workbook)
	return problem.InvalidBody(why).Because(errors.Join(why, cause))
}

// scanWorkbook emits the lines of all visible sheets of an XLSX file.
func (s *scanner) scanWorkbook(content []byte) error {
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return damaged(err)
	}
	w := &workbook{scanner: s, parts: make(map[string]*zip.File), buffer: bufio.NewReaderSize(nil, maxToken)}
	for _, file := range archive.File {
		w.parts[partName("", file.Name)] = file
	}

	// Find the sheets. An archive without any is another format, which the error names.
	main, err := w.mainPart()
	if err != nil {
		return err
	}
	if w.parts[main] == nil {
		return nameArchive(archive)
	}
	relations, err := w.readRelations(main)
	if err != nil {
		return err
	}
	ids, err := w.readSheetList(main)
	if err != nil {
		return err
	}
	if len(ids) == 0 {
		return nameArchive(archive)
	}
	// Read what the cells refer to: the number formats and the shared texts.
	if err := w.readStyles(w.related(relations, "styles")); err != nil {
		return err
	}
	if err := w.readTexts(w.related(relations, "sharedStrings")); err != nil {
		return err
	}

	for i, sheet := range s.sheets {
		if sheet.Ignored != "" {
			continue
		}
		if err := w.readSheet(sheet.Name, relations[ids[i]].part); err != nil {
			return err
		}
	}
	return nil
}

// partName returns the key in workbook.parts for a reference to target from the directory dir.
func partName(dir, target string) string {
	target = strings.ToLower(strings.ReplaceAll(target, `\`, "/"))
	if strings.HasPrefix(target, "/") {
		dir = ""
	}
	return strings.TrimPrefix(path.Join("/", dir, target), "/")
}

// open calls read with the content of a part in w.buffer.
func (w *workbook) open(part string, read func() error) error {
	file := w.parts[part]
	if file == nil {
		return damaged(fmt.Errorf("part %q is missing", part))
	}
	// The package zip fails if a part is longer than it claims.
	if file.UncompressedSize64 > maxUnpacked-w.unpacked {
		return tooLarge(invalid.Unpacked, maxUnpacked>>20)
	}
	in, err := file.Open()
	if err != nil {
		return damaged(err)
	}
	defer in.Close()
	w.buffer.Reset(in)
	return read()
}

// walk calls visit for each tag of a part, and counts the part against the limit. visit may read further tags.
func (w *workbook) walk(part string, visit func(*xmlReader) error) error {
	return w.open(part, func() error {
		w.unpacked += w.parts[part].UncompressedSize64
		x := newXMLReader(w.buffer)
		for x.next() {
			if err := visit(x); err != nil {
				return err
			}
		}
		switch {
		case x.in.N == 0:
			return checkCell(maxToken)
		case x.err != nil:
			return damaged(fmt.Errorf("%s: %w", part, x.err))
		}
		return nil
	})
}

// mainPart returns the name of the part that lists the sheets, or "".
func (w *workbook) mainPart() (string, error) {
	const usual = "xl/workbook.xml"
	if w.parts[usual] != nil || w.parts["_rels/.rels"] == nil {
		return usual, nil
	}
	relations, err := w.readRelations("")
	if err != nil {
		return "", err
	}
	if part := w.related(relations, "officeDocument"); strings.Contains(part, "workbook") && path.Ext(part) == ".xml" {
		return part, nil
	}
	return "", nil
}

// readRelations returns the relations of a part by id.
func (w *workbook) readRelations(part string) (map[string]relation, error) {
	dir, name := path.Split(part)
	relations := make(map[string]relation)
	size := 0
	err := w.walk(dir+"_rels/"+name+".rels", func(x *xmlReader) error {
		if !x.starts("Relationship") {
			return nil
		}
		id := x.attr("Id")
		kind, target := x.attr("Type"), x.attr("Target")
		size += len("<Relationship/>") + len(id) + len(kind) + len(target)
		// Nearly all relations are sheets, so the error blames their number.
		if size > 4*maxToken {
			return tooLarge(invalid.ManySheets, maxSheets)
		}
		relations[id] = relation{path.Base(kind), partName(dir, target)}
		return nil
	})
	return relations, err
}

// related returns the name of the existing part of a kind, or "".
func (w *workbook) related(relations map[string]relation, kind string) (part string) {
	for _, r := range relations {
		if r.kind == kind && w.parts[r.part] != nil {
			part = max(part, r.part) // The order of the map must not matter.
		}
	}
	return part
}

// readSheetList fills w.sheets, and returns the id of the relation to each.
func (w *workbook) readSheetList(part string) (ids []string, err error) {
	err = w.walk(part, func(x *xmlReader) error {
		if x.starts("workbookPr") {
			w.is1904 = w.is1904 || isTrue(x.attr("date1904"))
		}
		if !x.starts("sheet") {
			return nil
		}
		if len(ids) == maxSheets {
			return tooLarge(invalid.ManySheets, maxSheets)
		}
		sheet := Sheet{Name: shorten(unescapeText(x.attr("name")), maxTitle)}
		if state := x.attr("state"); state == "hidden" || state == "veryHidden" {
			sheet.Ignored = invalid.HiddenSheet
		}
		w.sheets = append(w.sheets, sheet)
		ids = append(ids, shorten(x.attr("id"), maxTitle))
		return nil
	})
	return ids, err
}

func isTrue(attribute string) bool { return attribute == "1" || attribute == "true" }

// shorten cuts s to size bytes plus an ellipsis. It returns a copy, so that the longer original can be freed.
func shorten(s string, size int) string {
	return strings.Clone(strings.ToValidUTF8(input.Shorten(s, size), string(utf8.RuneError)))
}

// readStyles fills w.formats. The element numFmts defines the custom number formats. cellXfs lists the styles to which
// cells refer, each with the id of a custom or a built-in format.
func (w *workbook) readStyles(part string) error {
	if part == "" {
		return nil
	}
	custom := make(map[int]*numberFormat)
	var list string // the element whose children are read
	return w.walk(part, func(x *xmlReader) error {
		switch {
		case len(custom) > maxItems/16 || len(w.formats) > maxItems:
			return tooLarge(invalid.ManyStyles, maxItems/16)
		case x.starts("numFmts") || x.starts("cellXfs"):
			list = x.name
		case x.ends(list):
			list = ""
		case list == "numFmts" && x.starts("numFmt"):
			id, _ := index(x.attr("numFmtId"))
			if custom[id] == nil {
				custom[id] = parseFormat(x.attr("formatCode"))
			}
		case list == "cellXfs" && x.starts("xf"):
			id, _ := index(x.attr("numFmtId"))
			format := custom[id]
			if format == nil {
				format = builtinFormat(id)
			}
			w.formats = append(w.formats, format)
		}
		return nil
	})
}

// index parses an unsigned decimal number of at most nine digits.
func index[T string | []byte](text T) (n int, ok bool) {
	if len(text) == 0 || len(text) > 9 {
		return 0, false
	}
	for i := range len(text) {
		if !isDigit(rune(text[i])) {
			return 0, false
		}
		n = 10*n + int(text[i]-'0')
	}
	return n, true
}

// readTexts reads the shared texts.
func (w *workbook) readTexts(part string) error {
	if part == "" {
		return nil
	}
	return w.walk(part, func(x *xmlReader) error {
		if !x.starts("si") {
			return nil
		}
		text, err := readRichText(x, "si")
		switch {
		case err != nil:
			return err
		case len(w.ends) == maxTexts:
			return tooLarge(invalid.ManyTexts, maxTexts)
		case w.texts.Len()+len(text) > maxText:
			return tooLarge(invalid.MuchText, maxText>>20)
		}
		w.texts.Grow(len(text)) // Grow doubles the capacity, which leaves less garbage than append.
		w.texts.WriteString(text)
		w.ends = append(w.ends, uint32(w.texts.Len()))
		return nil
	})
}

// sharedText returns the shared text with the number in value.
func (w *workbook) sharedText(value []byte) (string, error) {
	i, ok := index(value)
	if !ok || i >= len(w.ends) {
		return "", damaged(errors.New("a cell refers to a text that is missing"))
	}
	var start uint32
	if i > 0 {
		start = w.ends[i-1]
	}
	return w.texts.String()[start:w.ends[i]], nil
}

// readRichText returns the text up to the end of an element, without phonetic hints.
func readRichText(x *xmlReader, element string) (string, error) {
	var text strings.Builder
	isHint := false
	for x.next() && !x.ends(element) {
		switch {
		case x.name == "rPh":
			isHint = !x.isEnd
		case x.ends("t") && !isHint:
			text.Write(x.text)
			if err := checkCell(text.Len()); err != nil {
				return "", err
			}
		}
	}
	return unescapeText(text.String()), nil
}

// unescapeText returns the text of a cell. Excel writes a control character as _x000D_.
func unescapeText(s string) string {
	if strings.Contains(s, "_x") {
		var b strings.Builder
		for i := 0; i < len(s); i++ {
			if e := s[i:min(i+7, len(s))]; len(e) == 7 && e[:2] == "_x" && e[6] == '_' {
				if r, err := strconv.ParseUint(e[2:6], 16, 16); err == nil {
					b.WriteRune(rune(r))
					i += 6
					continue
				}
			}
			b.WriteByte(s[i])
		}
		s = b.String()
	}
	if strings.Contains(s, "\r") {
		s = lineEnds.Replace(s)
	}
	text := textCell(strings.ToValidUTF8(s, string(utf8.RuneError))).Text
	if len(text) < len(s) {
		return strings.Clone(text) // The limits do not count what was trimmed.
	}
	return text
}
