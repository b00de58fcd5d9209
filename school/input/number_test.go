package input_test

import (
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/input"
)

func TestFixedPoint(t *testing.T) {
	const most = 900_000_000
	for s, want := range map[string]int64{
		"0": 0, "-0": 0, "0.0": 0, "0e999999999999": 0, "1": 10_000_000, "-6.2009": -62_009_000, "106.8451e-1": 106_845_100,
		"0.00000005": 1, "0.00000004": 0, "-0.00000005": -1, "0.00000000000000000000000001": 0, "1e-400": 0, "-1e-99999999999": 0,
		"90": most, "-90": -most, "9e1": most, "900e-1": most, "89.99999995": most, "0.9E+2": most, "90.000000": most,
	} {
		if got, ok := input.FixedPoint(s, 7, -most, most); !ok || got != want {
			t.Errorf("%s = %d %v, want %d", s, got, ok, want)
		}
	}
	for _, s := range []string{"90.00000001", "-90.00000000000000001", "1e2", "1e18", "1e19", "1e400", "-1e99999999999999999999", "123456789012345678901234567890", "0." + strings.Repeat("0", 1000)} {
		if got, ok := input.FixedPoint(s, 7, -most, most); ok {
			t.Errorf("%s = %d", s, got)
		}
	}
	if _, ok := input.FixedPoint("-0.001", 2, 0, 100); ok {
		t.Error("a little below 0 is not 0")
	}
	// Against floats, where those are exact enough.
	rnd := rand.New(rand.NewPCG(1, 1))
	for range 20_000 {
		v := (rnd.Float64() - 0.5) * 180
		s := strconv.FormatFloat(v, "fe"[rnd.IntN(2)], rnd.IntN(12), 64)
		v, _ = strconv.ParseFloat(s, 64)
		got, ok := input.FixedPoint(s, 7, -most, most)
		if !ok || math.Abs(float64(got)-v*1e7) > 0.5001 {
			t.Fatalf("%s = %d %v", s, got, ok)
		}
	}
}
