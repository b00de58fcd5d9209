package input

import (
	"math"
	"strconv"
	"time"
)

// TimeLayout is the layout of times in the API.
const TimeLayout = "2006-01-02T15:04:05.000Z"

// FormatTime returns t in UTC and in TimeLayout. It starts from time.RFC3339, for which package time has a fast path.
func FormatTime(t time.Time) string {
	b := t.UTC().AppendFormat(make([]byte, 0, len(TimeLayout)), time.RFC3339)
	ms := t.Nanosecond() / int(time.Millisecond)
	return string(append(b[:len(b)-len("Z")], '.', digit(ms/100), digit(ms/10), digit(ms), 'Z'))
}

// digit returns the last decimal digit of n.
func digit(n int) byte { return "0123456789"[n%10] }

// Decimal returns n divided by 10^places. Its shortest text, as in JSON, is exact up to 15 digits.
func Decimal(n int64, places int) float64 { return float64(n) / math.Pow10(places) }

// DecimalText returns Decimal without an exponent.
func DecimalText(n int64, places int) string {
	return strconv.FormatFloat(Decimal(n, places), 'f', -1, 64)
}
