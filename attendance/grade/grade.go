// Package grade reads the school year in the names of classes, such as X-1, XI IPA 2 or Kelas 7B.
package grade

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	roman = []string{"I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X", "XI", "XII", "XIII"}
	// numerals matches numbers, and Roman ones only at the start: the I of VII-I is a letter.
	numerals = regexp.MustCompile(`^[IVX]+\b|\d+`)
)

// width is the number of digits of each number in a key.
const width = 8

// key returns a name in capitals, with all numbers as digits of one width.
func key(name string) string {
	name = strings.TrimPrefix(strings.ToUpper(name), "KELAS ")
	return numerals.ReplaceAllStringFunc(name, func(number string) string {
		if i := slices.Index(roman, number); i >= 0 {
			number = strconv.Itoa(i + 1)
		}
		return fmt.Sprintf("%0*s", width, number)
	})
}

// Sort sorts items by their names, in the order of a school: VIII-2, VIII-10, IX-1. It is stable.
func Sort[T any](items []T, name func(T) string) {
	keys := make(map[string]string)
	for _, item := range items {
		keys[name(item)] = key(name(item))
	}
	slices.SortStableFunc(items, func(a, b T) int { return strings.Compare(keys[name(a)], keys[name(b)]) })
}

// Class is the meaning of a name. Two spellings of a name have the same one.
type Class struct {
	Year int // 0 if the name begins with none
	rest string
}

// Parse returns the meaning of a name.
func Parse(name string) Class {
	k := key(name)
	digits := min(len(k), width)
	year, err := strconv.Atoi(k[:digits])
	if err != nil || year < 1 || year > len(roman) {
		return Class{rest: k}
	}
	return Class{year, k[digits:]}
}

// Next returns the same class one year later.
func (c Class) Next() Class { return Class{c.Year + 1, c.rest} }

// MayGraduate reports whether the year is the last one of some kind of school.
func (c Class) MayGraduate() bool { return c.Year == 6 || c.Year == 9 || c.Year >= 12 }
