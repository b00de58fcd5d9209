package attendance

import (
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"hadir/attendance/invalid"
)

// CardFormat is how a reader writes the 32 bits of a card.
type CardFormat string

// The formats.
const (
	UntestedFormat  CardFormat = "untested" // Hex for eight characters, else as a person writes it
	Decimal         CardFormat = "decimal"
	DecimalReversed CardFormat = "decimal_reversed"
	Hex             CardFormat = "hex"
	HexReversed     CardFormat = "hex_reversed"
)

// CardFormats returns the formats that a test card can reveal.
func CardFormats() []CardFormat { return []CardFormat{Decimal, DecimalReversed, Hex, HexReversed} }

// IsKnown reports whether f is one of the formats.
func (f CardFormat) IsKnown() bool { return f == UntestedFormat || slices.Contains(CardFormats(), f) }

// Parse returns the card that a reader has written, or an invalid.Field named card. An unknown format reads no card.
func (f CardFormat) Parse(text string) (Identifier, error) {
	id := Identifier{Card, f.number(text)}
	if id.Value == "" {
		return id, invalid.New("card", invalid.NotCard)
	}
	return id, nil
}

// number returns the stored form of a card, or "" if text is none.
func (f CardFormat) number(text string) string {
	var base int
	switch f {
	case Decimal, DecimalReversed:
		base = 10
	case Hex, HexReversed:
		base = 16
	case UntestedFormat:
		if len(text) == 8 {
			return Hex.number(text)
		}
		return cardNumber(text)
	default:
		return ""
	}
	n, err := strconv.ParseUint(text, base, 32)
	if err != nil {
		return ""
	}
	if f == DecimalReversed || f == HexReversed {
		n = uint64(bits.ReverseBytes32(uint32(n)))
	}
	return fmt.Sprintf("%010d", n)
}

// cardNumber returns the stored form of a number that a person has written, or "" if text is none.
func cardNumber(text string) string {
	if number := Decimal.number(text); number != "" {
		return number
	}
	return Hex.number(strings.TrimPrefix(text, "0x"))
}
