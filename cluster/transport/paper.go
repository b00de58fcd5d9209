package transport

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// This file converts a cluster key to and from the form on the printed recovery sheet, from which an operator may have
// to type it. The key and three bytes of its SHA-256 hash are written in Crockford's base 32, which has no letters that
// look like digits. Each group consists of four such characters and a check character. The check character locates a
// group with one wrong character or two swapped characters, and the hash detects other mistakes.
const (
	// PaperGroups is the number of character groups in a key on the printed recovery sheet.
	PaperGroups = 14

	paperAlphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	paperData     = 4             // data characters in a group
	paperGroup    = paperData + 1 // characters in a group, with the check character
	paperHash     = 3             // bytes of the hash
)

var paperEncoding = base32.NewEncoding(paperAlphabet).WithPadding(base32.NoPadding)

// TypingError is a mistake in a key that was typed from paper. It matches ErrBadKey.
type TypingError struct {
	Group int // 1-based number of the first wrong or missing group; 0 if the position is unknown
}

// Error implements error.
func (e *TypingError) Error() string {
	if e.Group == 0 {
		return "the key has a typing mistake: compare it with the recovery sheet"
	}
	return fmt.Sprintf("group %d of the key has a typing mistake: compare it with the recovery sheet", e.Group)
}

// Unwrap returns ErrBadKey.
func (e *TypingError) Unwrap() error { return ErrBadKey }

// Paper formats each key for the printed recovery sheet, as groups of characters that are easy to type. The result is
// secret, and must not be logged.
func (ks Keys) Paper() (keys [][]string) {
	for _, k := range ks.keys {
		key := k()
		sum := sha256.Sum256(key[:])
		text := paperEncoding.EncodeToString(slices.Concat(key[:], sum[:paperHash]))
		groups := make([]string, PaperGroups)
		for i := range groups {
			data := text[i*paperData:][:paperData]
			groups[i] = data + string(checkCharacter(i, data))
		}
		keys = append(keys, groups)
	}
	return keys
}

// checkCharacter returns the check character of a group. It evaluates the position and the characters of a group as a
// polynomial over GF(32).
func checkCharacter(position int, data string) byte {
	// double multiplies by x, modulo the polynomial x⁵ + x² + 1.
	double := func(n int) int { return n<<1 ^ n>>4*0b100101 }
	sum := position + 1
	for i := range len(data) {
		sum = double(sum) ^ strings.IndexByte(paperAlphabet, data[i])
	}
	return paperAlphabet[double(sum)]
}

// ParsePaper converts a key that was typed from the recovery sheet into a line of a key file. It ignores case, spaces
// and dashes, and reads O as 0, and I and L as 1. All errors have type [*TypingError].
func ParsePaper(typed string) (string, error) {
	text := strings.Map(func(r rune) rune {
		switch r = unicode.ToUpper(r); {
		case unicode.IsSpace(r), unicode.Is(unicode.Dash, r):
			return -1
		case r == 'O':
			return '0'
		case r == 'I', r == 'L':
			return '1'
		}
		return r
	}, typed)

	var data strings.Builder
	for i := range PaperGroups {
		// The group is wrong if it is incomplete, has a character outside the alphabet, or contradicts its check
		// character.
		if len(text) < paperGroup || strings.Trim(text[:paperGroup], paperAlphabet) != "" ||
			checkCharacter(i, text[:paperData]) != text[paperData] {
			return "", &TypingError{Group: i + 1}
		}
		data.WriteString(text[:paperData])
		text = text[paperGroup:]
	}
	raw, err := paperEncoding.DecodeString(data.String())
	if err != nil || text != "" {
		return "", &TypingError{}
	}
	if sum := sha256.Sum256(raw[:keySize]); !slices.Equal(sum[:paperHash], raw[keySize:]) {
		return "", &TypingError{}
	}
	return base64.StdEncoding.EncodeToString(raw[:keySize]), nil
}
