// Package grade parses and sorts class names by the grade that they contain, as in X-1, XI IPA 2, VIIA or Kelas 7B.
//
// Indonesian schools write the grade in Roman or Arabic numerals. "Kelas" means class, and abbreviations such as IPA
// (science) and TKJ (computer networks) name a course of study.
package grade

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance/names"
)

var (
	roman = []string{"i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix", "x", "xi", "xii", "xiii"}
	// tokens matches the numbers and the words in a result of names.Key.
	tokens = regexp.MustCompile(`\d+|[^\d ]+`)
	// titles are words that may precede the grade, as in Kelas 7B.
	titles = []string{"kelas", "kls", "tingkat", "class", "grade", "year"}
	// joined matches a Roman grade that is joined to the next word without a space. The first matching pattern wins.
	joined = []*regexp.Regexp{
		regexp.MustCompile(`^(xi{0,3})(ipa|ips|iis|ibb|ipk)$`), // XIPA is X IPA
		regexp.MustCompile(`^(xi{0,3})([a-z]{1,4})$`),          // XITKJ, but not Xaverius
		regexp.MustCompile(`^(viii?|ix)([a-z])$`),              // VIIA, but not Ixora
		regexp.MustCompile(`^(i{1,3}|iv|vi?)([a-h])$`),         // IVB, but not IT
	}
)

// width is the number of digits of each number in a key.
const width = 8

// words splits a class name into numbers and words, drops a title, and converts a Roman grade to digits: "Kelas VIIA"
// yields 7 and a. Only the first word can be a Roman number: the I of VII-I is a letter.
func words(name string) []string {
	all := tokens.FindAllString(names.Key(name), -1)
	if len(all) > 1 && slices.Contains(titles, all[0]) {
		all = all[1:]
	}
	if len(all) == 0 {
		return nil
	}
	for _, pattern := range joined {
		// Split a joined word, unless the whole word is a Roman number: XII is not class I of grade XI.
		if m := pattern.FindStringSubmatch(all[0]); m != nil && !slices.Contains(roman, all[0]) {
			all = slices.Replace(all, 0, 1, m[1], m[2])
			break
		}
	}
	if i := slices.Index(roman, all[0]); i >= 0 {
		all[0] = strconv.Itoa(i + 1)
	}
	return all
}

// key returns the words of a name with all numbers padded to the same width, so that keys sort in natural order.
func key(name string) string {
	all := words(name)
	for i, word := range all {
		if '0' <= word[0] && word[0] <= '9' {
			all[i] = fmt.Sprintf("%0*s", width, word)
		}
	}
	return strings.Join(all, " ")
}

// Sort sorts items by class name in natural order: VIII-2, VIII-10, IX-1. The sort is stable.
func Sort[T any](items []T, name func(T) string) {
	names.SortByKey(items, func(item T) string { return key(name(item)) })
}

// Class is a parsed class name. Different spellings, such as 7a and VII-A, yield equal values.
type Class struct {
	Year int    // the grade; 0 if the name does not begin with one
	rest string // the normalized name after the grade, such as "a" for VII-A
}

// Parse parses a class name.
func Parse(name string) Class {
	k := key(name)
	first, rest, _ := strings.Cut(k, " ")
	year, err := strconv.Atoi(first)
	if err != nil || year < 1 || year > len(roman) {
		return Class{rest: k}
	}
	return Class{year, rest}
}

// Same reports whether two names are spellings of one class, such as VII A and 7a. Names without any letter or digit
// must be equal.
func Same(a, b string) bool {
	class := Parse(a)
	return a == b || class != Class{} && class == Parse(b)
}

// Fits reports whether search matches a class name, either as a substring or as another spelling, such as 7a for VII-A.
func Fits(search, name string) bool {
	return names.Find(names.Key(search), names.Key(name)) != names.None || key(search) == key(name)
}

// FitsWords is like [Fits], but search may leave out words. Grades and numbers must be equal: "11 2" matches XI IPA 2,
// but neither XII IPA 2 nor XI IPA 21.
func FitsWords(search, name string) bool {
	return Fits(search, name) || names.FindWords(key(search), key(name)) != names.None
}

// Next returns the same class one year later.
func (c Class) Next() Class { return Class{c.Year + 1, c.rest} }

// MayGraduate reports whether the grade can be a school's final grade: 6, 9, or 12 and above.
func (c Class) MayGraduate() bool { return c.Year == 6 || c.Year == 9 || c.Year >= 12 }
