package roster

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// This file parses the class names in an imported list of people. In "VII A", the year (grade) is VII and the section
// is A. Files spell a class in many ways, split it across two columns, or list several classes in one cell. "Kelas"
// means class.

var (
	// fullDate matches a date in digits, and the bare number that a spreadsheet stores for one.
	fullDate = regexp.MustCompile(`^(\d{1,2}[-/.]\d{1,2}[-/.](19|20)\d\d|\d{1,2}/\d{1,2}/\d\d|` +
		`20\d\d-\d\d-\d\d|4[3-9]\d{3})([ T]\d+[:.]\d\d.*)?$`)
	// listSeparator matches what people put between classes, besides "|". A single name may have it, too.
	listSeparator = regexp.MustCompile(`(?i)\s*(?:[,;&\r\n]|\bdan\b|\band\b)+\s*`)
	slash         = regexp.MustCompile(`\s*/\s*`)
	// section matches the section of a class, such as "A" or "2".
	section = regexp.MustCompile(`^(\pL|\d{1,2})$`)
	// homeroom finds "wali kelas" (homeroom teacher) in a list of duties, and captures the class that follows.
	homeroom = regexp.MustCompile(`(?i)\b(?:wali\s*kelas|walas|wali\s*kls)\b[\s:.(]*([^,;|)\r\n]*)`)
)

func hasYear(name string) bool { return grade.Parse(name).Year > 0 }

// isYear reports whether a name is only a year, such as "VII" or "Kelas 7".
func isYear(name string) bool {
	class := grade.Parse(name)
	return class.Year > 0 && class == grade.Parse(strconv.Itoa(class.Year))
}

// readGroups returns the names of the groups in a cell that has "|" between them.
func readGroups(field, text string) (all []string, err error) {
	for name := range strings.SplitSeq(unmark(text), "|") {
		if name = strings.TrimSpace(name); isNone(name) {
			continue
		}
		if err := checkFormula(field, name); err != nil {
			return nil, err
		}
		if err := attendance.CheckText(field, name, attendance.MaxName); err != nil {
			return nil, err
		}
		all = append(all, name)
	}
	return all, nil
}

// readClasses returns the names of the classes in a cell. "|" always separates classes. Other separators, such as a
// comma, do so only if every part begins with a year, as in "VII A, VII B".
func readClasses(c table.Cell) ([]string, error) {
	text := unmark(c.Text)
	if isDate(c) || monthDate.MatchString(text) || fullDate.MatchString(text) {
		return nil, invalid.New(classField, invalid.BecameDate, shorten(text))
	}
	if ditto.MatchString(text) { // The cell says "as above", which the import never resolves.
		return nil, invalid.New(classField, invalid.NoClassName)
	}
	// A spreadsheet has turned the class 7 into 7.00.
	if m := decimals.FindStringSubmatch(text); m != nil && m[1] != "" {
		return readGroups(classField, m[1])
	}
	if strings.Contains(text, "|") {
		return readGroups(classField, text)
	}

	parts := slices.DeleteFunc(listSeparator.Split(c.Text, -1), isNone)
	if len(parts) == 1 {
		parts = slash.Split(text, -1)
	}
	isClass := func(name string) bool { return hasYear(name) && !isYear(name) }
	switch {
	case len(parts) > 1 && all(parts, isClass): // as in "7A/7B" or "7A dan 7B"
		text = strings.Join(parts, "|")
	case strings.ContainsAny(text, ",;") && all(parts, hasYear) && strings.Contains(text, " "):
		// "7, 8" is a list of years. Without the space, "7,1" may be the class 7.1 with a decimal comma.
		text = strings.Join(parts, "|")
	case strings.ContainsAny(text, ",;"):
		return nil, invalid.New(classField, invalid.GroupList, shorten(text))
	}
	return readGroups(classField, text)
}

func all(texts []string, f func(string) bool) bool {
	return !slices.ContainsFunc(texts, func(text string) bool { return !f(text) })
}

// withYear returns the name of a class that a file has in two parts. "Kelas 7" and "A" become "7 A", and "7" and "1"
// become "7-1". A name that already begins with the year stays as it is.
func withYear(year, name string) string {
	number := grade.Parse(year).Year
	if number == 0 || (grade.Parse(name).Year == number && !section.MatchString(name)) {
		return name
	}
	year = year[strings.LastIndexByte(year, ' ')+1:]
	if isDigits(name) {
		return year + "-" + name
	}
	return year + " " + name
}

// splitYear returns the class in a cell that begins with the year, as in exports from EMIS, the national database of
// Islamic schools. For "Kelas 7 - VII A", it returns "VII A". It returns "" for "Kelas 7 -", and any other text
// unchanged.
func splitYear(text string) string {
	year, name, _ := strings.Cut(text+" ", " - ")
	name = strings.TrimSpace(name)
	switch {
	case isYear(year) && isNone(name):
		return ""
	case isYear(year):
		return withYear(year, name)
	}
	return text
}
