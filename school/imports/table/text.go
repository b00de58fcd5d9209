package table

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Decode returns the text of a file in UTF-8, Windows-1252 or UTF-16 with a byte order mark. The text has no such mark,
// and its lines end in "\n". For any other content the error is an invalid.Field named "file".
func Decode(content []byte) (string, error) {
	text, err := decode(content)
	if err != nil || isDamaged(text) || strings.Contains(text, "\x00") {
		return "", invalid.New("file", invalid.NotText)
	}
	return text, nil
}

var (
	lineEnds = strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n")
	// misread matches what Windows-1252 makes of other code pages, as "AndrŽ" in Excel's CSV for Macintosh, and
	// of a damaged line in UTF-8, as "Maâ€™ruf".
	misread = regexp.MustCompile(`[‚ƒ„†‡ˆ‰‹˜›¤]|\p{Ll}[À-ÖØ-ÞŠŒŽ]|[À-ÿ]{4}|â€`)
)

// decode converts a text file to UTF-8. Without a byte order mark, each line is UTF-8 if it is valid as such, and
// otherwise Windows-1252, which Excel writes on Windows. What cannot be decoded becomes U+FFFD.
func decode(content []byte) (string, error) {
	content, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), content)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	text.Grow(len(content))
	for line := range strings.Lines(lineEnds.Replace(string(content))) {
		if !utf8.ValidString(line) {
			line, err = charmap.Windows1252.NewDecoder().String(line)
			if err != nil {
				return "", err
			}
			line = misread.ReplaceAllString(line, string(utf8.RuneError))
		}
		text.WriteString(line)
	}
	return strings.TrimRight(text.String(), "\x00\x1a"), nil // Devices pad files, and DOS marks their end.
}

// isDamaged reports whether a text contains a character that could not be decoded.
func isDamaged(text string) bool { return strings.ContainsRune(text, utf8.RuneError) }
