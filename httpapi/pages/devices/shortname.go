package devices

import (
	"regexp"
	"strings"

	"github.com/hadir-school/hadir/attendance/names"
)

// muhammad matches the usual spellings and abbreviations of Muhammad, as normalized by names.Key.
var muhammad = regexp.MustCompile(`^(m|mhd|mohd|m[ou]c?h(amm?[ae]d)?)$`)

// shortName returns a given name and the initial of the last name, as in "Aditya P.", because everyone in the queue can
// read the kiosk's screen. If the first word is one that many people share, it keeps the second word, too: "M. Rizki",
// "Ni Putu A.". It omits academic degrees, which follow a comma.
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
