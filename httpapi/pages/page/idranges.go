package page

import (
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// IDRanges is a set of ids in a URL. Its ranges are in ascending order, and are never adjacent.
//
// A few ranges are written as 3-35.40-40. But a list that was imported in the order of the names scatters each class
// over the ids of the whole school, and a proxy may refuse a redirect above 4 KiB. So a longer text is packed, to about
// a quarter of a character for each id up to the highest, at worst.
type IDRanges []idRange

type idRange struct{ first, last uint64 }

const (
	maxPlainRanges = 100 // bytes; a longer text is packed
	packedPrefix   = "~" // begins a packed text
	packedBase     = 62
)

// ReadRanges returns the ids in a parameter; nil without it.
func (r *Request) ReadRanges(param string) IDRanges {
	text := r.LongParam(param)
	if text == "" {
		return nil
	}
	ranges, ok := ParseRanges(text)
	if !ok {
		r.Params.Wrong(param, invalid.NotID)
	}
	return ranges
}

// RangesOf returns the fewest ranges that contain exactly ids. The ids may be unsorted or repeated.
func RangesOf(ids []uint64) (all IDRanges) {
	for _, id := range slices.Sorted(slices.Values(ids)) {
		if n := len(all); n > 0 && id <= all[n-1].last+1 {
			all[n-1].last = id
			continue
		}
		all = append(all, idRange{id, id})
	}
	return all
}

// Has reports whether one of the ranges contains id.
func (all IDRanges) Has(id uint64) bool {
	return slices.ContainsFunc(all, func(r idRange) bool { return r.first <= id && id <= r.last })
}

// Count returns the number of ids in the ranges.
func (all IDRanges) Count() (n uint64) {
	for _, r := range all {
		n += r.last + 1 - r.first
	}
	return n
}

// String returns the text that ParseRanges reads.
func (all IDRanges) String() string {
	parts := make([]string, len(all))
	for i, r := range all {
		parts[i] = fmt.Sprint(r.first, "-", r.last)
	}
	if plain := strings.Join(parts, "."); len(plain) <= maxPlainRanges {
		return plain
	}
	return packedPrefix + all.pack()
}

// ParseRanges parses the plain or packed text that [IDRanges.String] returns. It reports whether the text is valid.
func ParseRanges(text string) (all IDRanges, ok bool) {
	if packed, isPacked := strings.CutPrefix(text, packedPrefix); isPacked {
		return unpackRanges(packed)
	}

	for part := range strings.SplitSeq(text, ".") {
		from, to, _ := strings.Cut(part, "-")
		first, errFirst := strconv.ParseUint(from, 10, 63)
		last, errLast := strconv.ParseUint(to, 10, 63)
		if errFirst != nil || errLast != nil || first > last {
			return nil, false
		}
		all = append(all, idRange{first, last})
	}
	return all, true
}

// pack encodes the ranges compactly. It writes the length of each gap and of each range in Elias gamma code, in which a
// number of n bits is preceded by n-1 zeros. The first gap starts at id 0. A leading 1 preserves the first zeros, and
// all bits are then printed as one number in base 62.
//
// For example, the ids 3 to 4 are a gap of 3 and a range of 2, so the bits are 1 011 010.
func (all IDRanges) pack() string {
	bits := []byte{'1'}
	var next uint64
	for _, r := range all {
		for _, length := range []uint64{r.first - next, r.last + 1 - r.first} {
			binary := strconv.FormatUint(length, 2)
			bits = append(bits, strings.Repeat("0", len(binary)-1)+binary...)
		}
		next = r.last + 1
	}

	number, _ := new(big.Int).SetString(string(bits), 2)
	return number.Text(packedBase)
}

// unpackRanges is the inverse of pack.
func unpackRanges(text string) (all IDRanges, ok bool) {
	number, ok := new(big.Int).SetString(text, packedBase)
	if !ok || number.Sign() <= 0 {
		return nil, false
	}

	var next uint64
	for bits := number.Text(2)[1:]; bits != ""; {
		gap, rest := cutGamma(bits)
		size, rest := cutGamma(rest)
		if gap == 0 || size == 0 {
			return nil, false
		}
		first := next + gap
		all = append(all, idRange{first, first + size - 1})
		next, bits = first+size, rest
	}
	return all, len(all) > 0
}

// cutGamma decodes the gamma-coded number at the start of bits, and returns the remaining bits. n is 0 if bits does not
// start with a valid number.
func cutGamma(bits string) (n uint64, rest string) {
	zeros := strings.IndexByte(bits, '1')
	if zeros < 0 || 2*zeros >= len(bits) {
		return 0, ""
	}
	n, err := strconv.ParseUint(bits[zeros:2*zeros+1], 2, 63)
	if err != nil {
		return 0, ""
	}
	return n, bits[2*zeros+1:]
}
