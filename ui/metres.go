package ui

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Metres is a distance.
type Metres float64

// Text returns the distance as "12 m", "2.3 km" or "120 km".
func (m Metres) Text(decimalSeparator, thousandsSeparator string) string {
	switch rounded := math.Round(float64(m)); {
	case rounded < 1000:
		return fmt.Sprintf("%.0f m", rounded)
	case rounded < 100_000:
		kilometres := strconv.FormatFloat(math.Round(rounded/100)/10, 'f', -1, 64)
		return strings.Replace(kilometres, ".", decimalSeparator, 1) + " km"
	default:
		return grouped(fmt.Sprintf("%.0f", rounded/1000), thousandsSeparator) + " km"
	}
}
