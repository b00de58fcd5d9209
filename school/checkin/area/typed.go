package area

import (
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// ParsePoint parses a latitude and a longitude as map applications copy them:
//
//	-6.2009, 106.8451
//	(-6,2009; 106,8451)
//	6.2009° S, 106.8451° E
//	6°12'03.2"LS 106°50'42.4"BT
//	https://www.google.com/maps/@-6.2009,106.8451,17z
//
// A link must contain the coordinates of the place that it shows. It is never fetched, so a short link is refused.
func ParsePoint(text string) (_ attendance.Point, ok bool) {
	text = strings.TrimSpace(text)
	if strings.Contains(text, "://") || strings.HasPrefix(text, "geo:") {
		return parseLink(text)
	}
	return parsePair(text)
}

// plainSigns replaces the typographic signs of angles.
var plainSigns = strings.NewReplacer(
	"−", "-", "–", "-", "º", "°", "˚", "°", "′′", `"`, "''", `"`, "′", "'", "’", "'", "″", `"`, "”", `"`,
	"\u00a0", " ", "\u202f", " ", "\u200e", "",
)

const (
	number = `\d+(?:[.,]\d+)?`
	// angle requires a fraction or a degree sign, because "6,106" could be one number or two.
	angle = `([-+]?)(\d+[.,]\d+|\d+\s*°)\s*°?(?:\s*(` + number + `)\s*')?(?:\s*(` + number + `)\s*")?`

	// Indonesian abbreviates the hemispheres as LU (north), LS (south), BT (east) and BB (west). The first letter may
	// be omitted.
	northSouth = `(L?[US]|N)`
	eastWest   = `(B?[TB]|E|W)`
)

// pairPattern matches two angles. The groups of each are a leading hemisphere, the sign, the degrees, the minutes, the
// seconds and a trailing hemisphere.
var pairPattern = regexp.MustCompile(`^` + northSouth + `?\s*` + angle + `\s*` + northSouth + `?[,;\s]+` +
	eastWest + `?\s*` + angle + `\s*` + eastWest + `?$`)

func parsePair(text string) (_ attendance.Point, ok bool) {
	text = strings.Trim(plainSigns.Replace(strings.ToUpper(text)), "()[] ")
	match := pairPattern.FindStringSubmatch(text)
	if match == nil {
		return attendance.Point{}, false
	}
	lat, isLat := angleE7(match[1:7], attendance.MaxLatE7)
	lon, isLon := angleE7(match[7:], attendance.MaxLonE7)
	return attendance.Point{LatE7: lat, LonE7: lon}, isLat && isLon
}

// angleE7 converts the groups of one angle in pairPattern to units of 10⁻⁷ degrees. ok is false if the angle exceeds
// limit, or is inconsistent.
func angleE7(groups []string, limit float64) (_ int32, ok bool) {
	sign, hemisphere := groups[1], groups[0]+groups[5]
	if groups[0] != "" && groups[5] != "" {
		return 0, false
	}

	// Add up degrees, minutes and seconds. Minutes and seconds must be below 60.
	degrees, unit := 0.0, 1.0
	for i, part := range groups[2:5] {
		if part != "" {
			n, err := strconv.ParseFloat(strings.Replace(strings.TrimRight(part, "° \t"), ",", ".", 1), 64)
			if err != nil || (i > 0 && n >= 60) {
				return 0, false
			}
			degrees += n / unit
		}
		unit *= 60
	}

	isSouthOrWest := strings.HasSuffix(hemisphere, "S") || hemisphere == "W" || strings.HasSuffix(hemisphere, "B")
	e7 := math.Round(degrees * 1e7)
	// A minus sign contradicts the hemispheres north and east.
	if e7 > limit || (sign == "-" && hemisphere != "" && !isSouthOrWest) {
		return 0, false
	}
	if sign == "-" || isSouthOrWest {
		e7 = -e7
	}
	return int32(e7), true
}

// The patterns of the coordinates in a decoded link, in the order of precedence.
var (
	pinPatterns = pointPatterns(
		`.*!3dN!4dN`, // Google; the last place is the selected one
		`[?&]mlat=N&mlon=N`,
		`[?&]sp=point\.N_N`,
		`[?&](?:q|query|coordinate|destination|daddr)=(?:loc:)?N,[ +]*N`,
		`/(?:place|search)/N,[ +]*N`,
		`[?&]ll=N,[ +]*N`, // Apple; q is then the label of the pin
	)
	centrePatterns = pointPatterns(`[?&]center=N,[ +]*N`, `[?&]cp=N~N`, `/@N,N`, `#map=[\d.]+/N/N`, `^geo:N,N`)
)

// placePattern matches a link that shows a place, a search or a route. The centre of its map can be streets away.
var placePattern = regexp.MustCompile(`/(?:place|search|dir|directions|node|way|relation)[/?]|` +
	`[?&](?:q|query|where1|sp|ss|ppois|rtp)=`)

// pointPatterns compiles patterns in which N stands for a coordinate.
func pointPatterns(patterns ...string) (all []*regexp.Regexp) {
	for _, pattern := range patterns {
		all = append(all, regexp.MustCompile(strings.ReplaceAll(pattern, "N", `(-?\d+\.\d+)`)))
	}
	return all
}

// parseLink returns the pin of a link, or the centre of a map that shows no place.
func parseLink(link string) (_ attendance.Point, ok bool) {
	link, err := url.PathUnescape(link)
	if err != nil {
		return attendance.Point{}, false
	}
	patterns := pinPatterns
	if !placePattern.MatchString(link) {
		patterns = slices.Concat(pinPatterns, centrePatterns)
	}
	for _, pattern := range patterns {
		if match := pattern.FindStringSubmatch(link); match != nil {
			return parsePair(match[1] + " " + match[2])
		}
	}
	return attendance.Point{}, false
}
