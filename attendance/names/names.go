// Package names sorts, compares and searches names, ignoring case, accents, apostrophes and spacing. Package grade uses
// it to sort classes.
//
// All functions work on normalized strings, called keys. The package has no state, and is safe for concurrent use. A
// key may change with the Unicode version, so it must not be stored, and the state machine must not depend on it.
package names

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// apostrophes are the signs that people and their keyboards write in a name such as Ma'ruf.
const apostrophes = "'`´‘’‛′ʹʻʼʽʾʿ＇"

// plain maps the lower-case letters that Unicode does not split into a base letter and an accent to their spelling in a
// key.
var plain = map[rune]string{
	'ß': "ss", 'æ': "ae", 'œ': "oe", 'þ': "th", 'ø': "o", 'đ': "d", 'ð': "d", 'ħ': "h", 'ı': "i", 'ł': "l", 'ς': "σ",
}

// Key normalizes a name: lower case, without accents and apostrophes, and with single spaces between words. Names that
// differ only in these respects have the same key, and keys sort alphabetically.
func Key(name string) string {
	key := make([]byte, 0, 64)
	for _, r := range name {
		if r < utf8.RuneSelf || strings.ContainsRune(apostrophes, r) { // ´ would decompose into a space
			key = appendRune(key, r)
			continue
		}
		for _, part := range norm.NFKD.String(string(r)) {
			key = appendRune(key, part)
		}
	}
	return strings.TrimSuffix(string(key), " ")
}

// appendRune appends what a rune of a decomposed name contributes to its key.
func appendRune(key []byte, r rune) []byte {
	switch r = unicode.ToLower(r); {
	case 'a' <= r && r <= 'z', '0' <= r && r <= '9':
		return append(key, byte(r))
	case unicode.IsSpace(r), strings.ContainsRune(".,_/", r), unicode.Is(unicode.Dash, r):
		// Spaces and punctuation separate words, with a single space.
		if len(key) == 0 || key[len(key)-1] == ' ' {
			return key
		}
		return append(key, ' ')
	case strings.ContainsRune(apostrophes, r), unicode.In(r, unicode.Mn, unicode.Cf):
		// Drop apostrophes, accents (Mn) and invisible formatting characters (Cf).
		return key
	case plain[r] != "":
		return append(key, plain[r]...)
	}
	return utf8.AppendRune(key, r)
}

// Sort sorts items in the alphabetical order of their names. It is stable.
func Sort[T any](items []T, name func(T) string) {
	SortByKey(items, func(item T) string { return Key(name(item)) })
}

// SortByKey sorts items by a key that it computes once for each. It is stable.
func SortByKey[T any](items []T, key func(T) string) {
	type place struct {
		key   string
		index int
	}
	places := make([]place, len(items))
	for i, item := range items {
		places[i] = place{key(item), i}
	}
	slices.SortFunc(places, func(a, b place) int { return cmp.Or(strings.Compare(a.key, b.key), a.index-b.index) })

	before := slices.Clone(items)
	for i, p := range places {
		items[i] = before[p.index]
	}
}

// Fit is the quality of a search match. A greater value is a better match.
type Fit uint8

// Match qualities, worst first.
const (
	None      Fit = iota
	Words         // "siti aisyah" in Siti Nur Aisyah; only [FindWords] returns it
	Inside        // "ani" in Rani
	WordStart     // "ani" in Dewi Anita, or "nuraini" in Nur Aini
	Whole
)

// Find returns how well name matches search. Both must be results of [Key]. An empty search matches nothing.
func Find(search, name string) Fit {
	switch search {
	case "":
		return None
	case name:
		return Whole
	}
	// Try the name from the start of each of its words.
	for rest, more := name, true; more; _, rest, more = strings.Cut(rest, " ") {
		if beginsWith(rest, search) {
			return WordStart
		}
	}
	if strings.Contains(name, search) {
		return Inside
	}
	return None
}

// FindWords is like [Find], but also matches if each word of search begins a different word of name, in any order.
// It is for searches in which a user picks from the results: "m rizki" finds both Muhammad Rizki and Rizki Maulana.
func FindWords(search, name string) Fit {
	if fit := Find(search, name); fit != None || !strings.Contains(search, " ") {
		return fit
	}

	// Longer words choose first. Otherwise the "m" of "m muh" would take the first word of Muhammad Maulana.
	prefixes, unused := strings.Fields(search), strings.Fields(name)
	slices.SortFunc(prefixes, func(a, b string) int { return len(b) - len(a) })
	for _, prefix := range prefixes {
		i := slices.IndexFunc(unused, func(word string) bool { return strings.HasPrefix(word, prefix) })
		if i < 0 {
			return None
		}
		unused = slices.Delete(unused, i, i+1)
	}
	return Words
}

// beginsWith reports whether s has a prefix. It ignores spaces, except that they keep numbers apart: X 1 2 is not X 12.
func beginsWith(s, prefix string) bool {
	for s != "" && prefix != "" {
		a, b := s[0], prefix[0]
		switch {
		case a == b:
			s, prefix = s[1:], prefix[1:]
			if isDigit(a) && s != "" && prefix != "" && isDigit(s[0]) != isDigit(prefix[0]) {
				// A number ends here in one string, and continues in the other.
				return false
			}
		case a == ' ':
			s = s[1:]
		case b == ' ':
			prefix = prefix[1:]
		default:
			return false
		}
	}
	return prefix == ""
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
