package pages

import (
	"regexp"
	"strings"

	"github.com/hadir-school/hadir/attendance/names"
)

// muhammad matches the keys of the usual spellings and abbreviations of Muhammad.
var muhammad = regexp.MustCompile(`^(m|mhd|mohd|m[ou]c?h(amm?[ae]d)?)$`)

// shortName returns a given name and the initial of the last name, as in "Aditya P.", because a whole queue reads the
// kiosk. A first word that many people share keeps the next word: "M. Rizki", "Ni Putu A.". Degrees are left out.
func shortName(name string) string {
	withoutDegrees, _, _ := strings.Cut(name, ",")
	words := strings.Fields(withoutDegrees)
	if len(words) < 2 {
		return withoutDegrees
	}

	first := names.Key(words[0])
	if muhammad.MatchString(first) {
		words[0] = "M."
	}
	kept := 1
	if first == "i" || first == "ni" || strings.HasSuffix(words[0], ".") {
		kept = 2
	}

	short := strings.Join(words[:kept], " ")
	if len(words) == kept {
		return short
	}
	return short + " " + string([]rune(words[len(words)-1])[0]) + "."
}
