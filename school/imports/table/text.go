package table

import (
	"bytes"
	"encoding/binary"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file converts a text file to UTF-8. A CSV file does not state its encoding: Excel on Windows writes
// Windows-1252, or UTF-16 for "Unicode text". So the encoding is guessed from the bytes.

// Decode returns the text of a file in UTF-8, UTF-16 or Windows-1252, without a byte order mark and with "\n" as the
// end of each line. For any other content the error is an invalid.Field named "file".
func Decode(content []byte) (string, error) {
	text := decode(content)
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		return "", invalid.New("file", invalid.NotText)
	}
	return text, nil
}

var lineEnds = strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n")

// decode converts the content of a text file to UTF-8. What it cannot decode stays invalid UTF-8.
func decode(content []byte) string {
	var text string
	if order := utf16Order(content); order != nil {
		text = fromUTF16(content, order)
	} else {
		text = string(content)
	}
	if strings.Contains(text, "\r") {
		text = lineEnds.Replace(text)
	}
	text = strings.TrimRight(text, "\x00\x1a") // Devices pad files, and DOS marks their end.

	text, marked := strings.CutPrefix(text, "\ufeff")
	if marked || utf8.ValidString(text) {
		return text
	}
	// Each line is examined separately, because a file may have been joined from two.
	var b strings.Builder
	for line := range strings.Lines(text) {
		if utf8.ValidString(line) || !isWindows1252(line) {
			b.WriteString(line)
			continue
		}
		for i := range len(line) {
			b.WriteRune(charmap.Windows1252.DecodeByte(line[i]))
		}
	}
	return b.String()
}

// utf16Order returns the byte order of UTF-16 content, or nil for other content. Without a byte order mark, the
// position of the zero bytes in ASCII characters shows the order.
func utf16Order(content []byte) binary.ByteOrder {
	switch {
	case bytes.HasPrefix(content, []byte("\xff\xfe")):
		return binary.LittleEndian
	case bytes.HasPrefix(content, []byte("\xfe\xff")):
		return binary.BigEndian
	}
	var little, big int
	units := min(len(content), 4096) / 2
	for i := range units {
		switch first, second := content[2*i], content[2*i+1]; {
		case first != 0 && second == 0:
			little++
		case first == 0 && second != 0:
			big++
		}
	}
	// Over a quarter of the units must show one order, and far fewer the other.
	switch {
	case little > units/4 && little > 4*big:
		return binary.LittleEndian
	case big > units/4 && big > 4*little:
		return binary.BigEndian
	}
	return nil
}

// fromUTF16 converts text to UTF-8 with a byte order mark. Half a character becomes an invalid byte.
func fromUTF16(content []byte, order binary.ByteOrder) string {
	const broken = 0xff
	var b strings.Builder
	b.Grow(len(content) / 2)
	if len(content) < 2 || order.Uint16(content) != '\ufeff' {
		b.WriteRune('\ufeff')
	}
	for ; len(content) >= 2; content = content[2:] {
		r := rune(order.Uint16(content))
		if utf16.IsSurrogate(r) && len(content) >= 4 {
			if pair := utf16.DecodeRune(r, rune(order.Uint16(content[2:]))); pair != utf8.RuneError {
				r, content = pair, content[2:]
			}
		}
		if utf16.IsSurrogate(r) {
			b.WriteByte(broken)
		} else {
			b.WriteRune(r)
		}
	}
	// An odd byte at the end is half a character, unless it is a line break or padding.
	if len(content) == 1 && content[0] != '\n' && content[0] != 0 {
		b.WriteByte(broken)
	}
	return b.String()
}

// isWindows1252 reports whether a line is plausible in Windows-1252. Any bytes can be decoded that way, but text in
// another encoding, or damaged UTF-8, then yields characters that do not occur in names.
func isWindows1252(line string) bool {
	var previous rune
	accented := 0 // non-ASCII letters since the last ASCII character
	for i := range len(line) {
		r := charmap.Windows1252.DecodeByte(line[i])
		if r < utf8.RuneSelf {
			previous, accented = r, 0
			continue
		}
		if unicode.IsLetter(r) {
			accented++
		}
		// Signs of another encoding are a valid UTF-8 sequence (of two bytes only up to U+017F, the Latin letters), a
		// rare symbol, four accented letters in a row, and an accented capital after a small letter.
		_, size := utf8.DecodeRuneInString(line[i:])
		isUTF8 := size > 2 || size == 2 && line[i] <= 0xc5
		isRare := r == utf8.RuneError || unicode.IsControl(r) || strings.ContainsRune("‚ƒ„†‡ˆ‰‹˜›¤", r)
		if isUTF8 || isRare || accented > 3 || unicode.IsUpper(r) && unicode.IsLower(previous) {
			return false
		}
		previous = r
	}
	return true
}
