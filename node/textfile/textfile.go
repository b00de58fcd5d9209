// Package textfile reads small text files that are named by flags. It accepts the variations that editors and shells
// produce: a byte order mark, UTF-16, and any line endings.
//
// Errors never include a file's content, because most of these files contain secrets.
package textfile

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hadir-school/hadir/school/imports/table"
)

// Errors about the content of a file. Each continues a sentence that begins with its path.
var (
	ErrEmpty = errors.New("is empty: write the secret into it")

	// ErrUnclear means that a file has no single meaning. The errors below wrap it.
	ErrUnclear   = errors.New("is unclear")
	ErrEncoding  = fmt.Errorf("%w: it is no text, or mixes encodings: save it as UTF-8", ErrUnclear)
	ErrLines     = fmt.Errorf("%w: it has more than one line: leave only the secret, without a comment", ErrUnclear)
	ErrSpace     = fmt.Errorf("%w: the password has a leading or trailing space: remove the space", ErrUnclear)
	ErrInvisible = fmt.Errorf("%w: the password has an invisible character: type it anew", ErrUnclear)
)

const byteOrderMark = "\ufeff"

// A line has a byte order mark if files were joined.
var lineEnds = strings.NewReplacer("\r\n"+byteOrderMark, "\n", "\n"+byteOrderMark, "\n", "\r\n", "\n", "\r", "\n")

// Decode returns the text of a file, with \n between its lines, or ErrEncoding. Unless the file is UTF-16, all other
// bytes stay as they are: a webhook signs with the bytes of its secret.
func Decode(file []byte) (string, error) {
	text := string(file)
	isMarked := strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff")
	zeros := strings.Count(text, "\x00")
	if !isMarked && zeros > 0 && zeros != len(text)/2 { // PowerShell's >> adds UTF-16 to any file
		return "", ErrEncoding
	}
	if isMarked || zeros > 0 {
		var err error
		if text, err = decode(file); err != nil {
			return "", err
		}
	}
	return lineEnds.Replace(strings.TrimPrefix(text, byteOrderMark)), nil
}

func decode(file []byte) (string, error) {
	text, err := table.Decode(file)
	if err != nil {
		return "", ErrEncoding
	}
	return text, nil
}

// Read returns the text of a file, as Decode does.
func Read(path string) (string, error) {
	file, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	text, err := Decode(file)
	if err != nil {
		return "", fmt.Errorf("%s %w", path, err)
	}
	return text, nil
}

var comment = regexp.MustCompile(`(^|\s)#.*`)

// ReadValues returns the text of a file with one key, token or URL a line. It removes comments and the space around
// values, and keeps the numbers of the lines.
func ReadValues(path string) (string, error) {
	text, err := Read(path)
	if err != nil {
		return "", err
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = strings.TrimFunc(comment.ReplaceAllString(line, ""), isBlank)
	}
	return strings.Join(lines, "\n"), nil
}

// ReadValue returns the only value of such a file.
func ReadValue(path string) (string, error) {
	text, err := ReadValues(path)
	if err != nil {
		return "", err
	}
	text = strings.TrimSpace(text)
	switch {
	case text == "":
		return "", fmt.Errorf("%s %w", path, ErrEmpty)
	case strings.Contains(text, "\n"):
		return "", fmt.Errorf("%s %w", path, ErrLines)
	}
	return text, nil
}

func isBlank(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) }

var blankLines = regexp.MustCompile(`^([ \t]*\n)+|(\n[ \t]*)+$`)

// readPassword returns the bytes of a file, and its text without the blank lines around it. A password has no
// comments, because it may contain any sign.
func readPassword(path string) (raw, text string, err error) {
	file, err := os.ReadFile(path)
	if err != nil {
		return "", "", err
	}
	raw = strings.TrimRight(string(file), "\r\n")
	text, err = Decode(file)
	if err == nil && !utf8.ValidString(text) {
		text, err = decode([]byte(text))
	}
	if err != nil {
		return raw, "", fmt.Errorf("%s %w", path, err)
	}
	text = blankLines.ReplaceAllString(text, "")
	if text == "" {
		return raw, "", fmt.Errorf("%s %w", path, ErrEmpty)
	}
	return raw, text, nil
}

// ReadNewPassword returns a password to set. It refuses one that differs from what a person sees in the file.
func ReadNewPassword(path string) (string, error) {
	_, text, err := readPassword(path)
	switch {
	case err != nil:
		return "", err
	case strings.Contains(text, "\n"):
		err = ErrLines
	case strings.TrimSpace(text) != text:
		err = ErrSpace
	case strings.ContainsFunc(text, isInvisible):
		err = ErrInvisible
	default:
		return text, nil
	}
	return "", fmt.Errorf("%s %w", path, err)
}

// isInvisible reports whether a character shows as nothing, or as a space that it is not. Emoji contain the joiner.
func isInvisible(r rune) bool {
	const joiner = '\u200d'
	return r != ' ' && r != joiner && (isBlank(r) || unicode.IsControl(r))
}

// ReadPasswords returns what a file may mean as a password to sign in with, the likeliest first: its text, the text
// without space around it, and its bytes, which is what hadir 0.2.0 sets from the same file.
func ReadPasswords(path string) ([]string, error) {
	raw, text, err := readPassword(path)
	if err != nil && raw == "" { // A file that cannot be decoded still has its raw reading.
		return nil, err
	}
	var all []string
	for _, reading := range []string{text, strings.TrimFunc(text, isBlank), raw} {
		if reading != "" && !slices.Contains(all, reading) {
			all = append(all, reading)
		}
	}
	return all, nil
}
