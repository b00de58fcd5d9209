package roster

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// This file compares the names of people, so that an import recognizes a person whose name two lists spell differently.
// For example, "M. Rizky" may be "Muhammad Rizki", and "Dra. Siti Aminah, M.Pd." is "Siti Aminah".

// degrees matches the academic titles around a name, which one list has and another lacks.
var degrees = regexp.MustCompile(`^((?i:prof|drs|dra|dr|ir|hj|h)\.\s*)+|` +
	`,\s*(([SMA]|Ph|Dipl)\.\s?\pL|[SM]Pd|Lc\b|Gr\b).*$`)

// nameKey returns the form in which two spellings of a person's name are equal.
func nameKey(name string) string { return compact(degrees.ReplaceAllString(name, "")) }

func sameName(a, b string) bool { return a == b || nameKey(a) == nameKey(b) }

// nameWords returns the words of a name in lower case, without punctuation and academic titles.
func nameWords(name string) (words []string) {
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(".,-/", r) }
	for _, word := range strings.FieldsFunc(degrees.ReplaceAllString(name, ""), isSeparator) {
		if key := compact(word); key != "" {
			words = append(words, key)
		}
	}
	return words
}

// wordStarts returns the first three letters of each word of a name. Most respellings keep them in at least one word.
func wordStarts(name string) []string {
	words := nameWords(name)
	for i, word := range words {
		letters := []rune(word)
		words[i] = string(letters[:min(len(letters), 3)])
	}
	return words
}

// isRespelled reports whether two names differ only by typing mistakes, abbreviations, added words and their order.
// "M. Rizky" is a respelling of "Muhammad Rizki Pratama", and "Muhammad Fajar" is not.
func isRespelled(a, b string) bool {
	x, y := nameWords(a), nameWords(b)
	if len(x) == 0 || len(y) == 0 {
		return false
	}
	if len(x) != len(y) && isSameWord(nameKey(a), nameKey(b)) { // as "Nur Aini" and "Nuraeni"
		return true
	}

	// Pair the equal words, and then the abbreviations. One of the names must have no word left.
	restX, restY := dropPairs(x, y, isSameWord)
	if len(restX) == len(x) { // Abbreviations alone fit too many names.
		return false
	}
	restX, restY = dropPairs(restX, restY, isAbbreviated)
	return len(restX) == 0 || len(restY) == 0
}

// dropPairs returns the words of two lists that have no partner in the other one.
func dropPairs(x, y []string, isPair func(a, b string) bool) (restX, restY []string) {
	restY = slices.Clone(y)
	for _, a := range x {
		if at := slices.IndexFunc(restY, func(b string) bool { return isPair(a, b) }); at >= 0 {
			restY = slices.Delete(restY, at, at+1)
		} else {
			restX = append(restX, a)
		}
	}
	return restX, restY
}

// isSameWord reports whether two words differ by at most one typing mistake, or by two if they are long. Initials and
// numbers must be equal.
func isSameWord(a, b string) bool {
	x, y := []rune(a), []rune(b)
	switch shorter := min(len(x), len(y)); {
	case shorter < 3 || onlyDigits(a) != onlyDigits(b):
		return a == b
	case shorter < 7:
		return isWithin(x, y, 1)
	}
	return isWithin(x, y, 2)
}

// isWithin reports whether at most the given number of mistakes turn a into b. A mistake adds, drops or replaces a
// letter, or swaps two neighbouring letters.
func isWithin(a, b []rune, mistakes int) bool {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	if len(a) == 0 || len(b) == 0 || mistakes == 0 {
		return len(a)+len(b) <= mistakes
	}

	left := mistakes - 1
	isSwap := len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0]
	return isWithin(a[1:], b, left) || isWithin(a, b[1:], left) || isWithin(a[1:], b[1:], left) ||
		isSwap && isWithin(a[2:], b[2:], left)
}

// muhammad matches the spellings and abbreviations of that name.
var muhammad = regexp.MustCompile(`^(m|mhd|m[ou]c?h(amm?[ae]d)?)$`)

// isAbbreviated reports whether one word is the first one or two letters of the other, or both stand for Muhammad.
func isAbbreviated(a, b string) bool {
	if len(a) > len(b) {
		a, b = b, a
	}
	isInitial := len(a) <= 2 && !isDigits(a) && strings.HasPrefix(b, a)
	return isInitial || muhammad.MatchString(a) && muhammad.MatchString(b)
}

// sharedFirstNames are first names so common that they do not tell classmates apart.
var sharedFirstNames = strings.Fields("ahmad achmad akhmad abdul siti sri nur nurul putri dwi tri andi raden " +
	"ni gede putu wayan made kadek nyoman komang ketut luh gusti ida anak agung la wa ode maria")

// ownName returns the words of a name, from the first one that tells classmates apart.
func ownName(name string) []string {
	words := nameWords(name)
	for len(words) > 1 &&
		(len(words[0]) == 1 || muhammad.MatchString(words[0]) || slices.Contains(sharedFirstNames, words[0])) {
		words = words[1:]
	}
	return words
}

// beginAlike reports whether two lists of words have the same first one.
func beginAlike(a, b []string) bool { return len(a) > 0 && len(b) > 0 && a[0] == b[0] }
