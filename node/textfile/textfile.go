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

// lineEnds converts line endings to \n. It also removes a byte order mark at the start of a line, which appears when
// files are concatenated.
var lineEnds = strings.NewReplacer("\r\n"+byteOrderMark, "\n", "\n"+byteOrderMark, "\n", "\r\n", "\n", "\r", "\n")

// Decode returns the text of a file with \n line endings, or ErrEncoding. It converts UTF-16 to UTF-8. In any other
// file, it leaves even invalid UTF-8 unchanged, because a webhook signs with the exact bytes of its secret.
func Decode(file []byte) (string, error) {
	text := string(file)
	isMarked := strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff") // UTF-16's mark
	zeros := strings.Count(text, "\x00")
	// In ASCII text encoded as UTF-16, every second byte is zero. Any other share of zeros suggests mixed encodings, as
	// when PowerShell's >> appends UTF-16 to a UTF-8 file.
	if !isMarked && zeros > 0 && zeros != len(text)/2 {
		return "", ErrEncoding
	}
	// UTF-16 needs its mark, whose byte order shows in the first character.
	if !isMarked && zeros > 0 {
		mark := "\xff\xfe"
		if file[0] == 0 {
			mark = "\xfe\xff"
		}
		file = []byte(mark + text)
	}
	if isMarked || zeros > 0 {
		var err error
		if text, err = decode(file); err != nil {
			return "", err
		}
	}
	return lineEnds.Replace(strings.TrimPrefix(text, byteOrderMark)), nil
}

// decode converts a file in another encoding, such as UTF-16, to UTF-8.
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

// ReadValues returns the text of a file that has one key, token or URL on each line. It removes comments and the space
// around values. Empty lines remain, so that line numbers in errors match the file.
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

// ReadValue is like ReadValues for a file that must contain exactly one value.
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

// isBlank reports whether r is a space, or a formatting character such as a zero-width space.
func isBlank(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) }

var blankLines = regexp.MustCompile(`^([ \t]*\n)+|(\n[ \t]*)+$`)

// readPassword returns a file's raw bytes without the final line ending, and its decoded text without the blank lines
// around it. It does not remove comments, because a password may contain #.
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

// ReadNewPassword reads a password that is about to be set. It returns an error if the user could not retype the
// password from what an editor shows, for example because of a trailing space.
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

// isInvisible reports whether a character is invisible, or only looks like an ordinary space. The zero-width joiner is
// allowed, because emoji contain it.
func isInvisible(r rune) bool {
	const joiner = '\u200d'
	return r != ' ' && r != joiner && (isBlank(r) || unicode.IsControl(r))
}

// ReadPasswords returns the passwords to try for a sign-in with a password file, the likeliest first. They are the
// file's text, that text without surrounding space, and the raw bytes, which hadir 0.2.0 used when it set a password.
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
