package page

import (
	"math/rand/v2"
	"net/url"
	"slices"
	"testing"
)

func TestScatteredIDsFitIntoAnAddress(t *testing.T) {
	t.Parallel()
	const people, maxBytes = 10_000, 2_600
	random := rand.New(rand.NewPCG(1, 2))
	for name, has := range map[string]func(id uint64) bool{
		"all":             func(uint64) bool { return true },
		"one":             func(id uint64) bool { return id == 1 },
		"one class":       func(id uint64) bool { return id%300 == 7 },
		"all but a class": func(id uint64) bool { return id%300 != 7 },
		"every other":     func(id uint64) bool { return id%2 == 1 },
		"two of four":     func(id uint64) bool { return id%4 < 2 },
		"a random half":   func(uint64) bool { return random.IntN(2) == 0 },
	} {
		var ids []uint64
		for id := uint64(1); id <= people; id++ {
			if has(id) {
				ids = append(ids, id)
			}
		}

		text := RangesOf(ids).String()
		if size := len(url.QueryEscape(text)); size > maxBytes {
			t.Errorf("%s: %d bytes, want at most %d", name, size, maxBytes)
		}
		if got, ok := ParseRanges(text); !ok || !slices.Equal(got, RangesOf(ids)) {
			t.Errorf("%s: %q is read as other ids", name, text)
		}
	}
}

func TestMalformedIDsAreRefused(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"5", "5-3", "3-5.", "a-b", "~", "~0", "~1", "~2", "~3", "~-7", "~7.7", "~100000000000",
	} {
		if got, ok := ParseRanges(text); ok {
			t.Errorf("%q is read as %v", text, got)
		}
	}
}
