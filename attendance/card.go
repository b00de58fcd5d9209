package attendance

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Card readers type the same card number in different formats: decimal or hexadecimal, and with the bytes in either
// order. For example, 0563537489, 2196E651 and 51E69621 may all be one card. This file converts each format to one
// stored form, so that a card works on every reader.

// A number that fits in 32 bits is stored as ten decimal digits. A longer number is stored as longPrefix and 5, 7 or 10
// bytes in hexadecimal, whichever is the shortest that holds it.
const (
	shortCardBytes = 4
	wiegandDigits  = 5 // digits after the comma in the Wiegand notation 188,24910
	longPrefix     = "0x"
)

// MaxCardBytes is the size of the longest card.
const MaxCardBytes = 10

// cardSizes are the sizes of cards in bytes: EM4100 has 5, and ISO 14443 has the others.
var cardSizes = []int{shortCardBytes, 5, 7, MaxCardBytes}

// CardFormat is the format in which a card reader outputs card numbers.
type CardFormat string

// Card formats.
const (
	UntestedFormat  CardFormat = "untested" // Hex for eight hex digits; otherwise parsed like manual input
	Decimal         CardFormat = "decimal"
	DecimalReversed CardFormat = "decimal_reversed"
	Hex             CardFormat = "hex"
	HexReversed     CardFormat = "hex_reversed"
	DecimalTail     CardFormat = "decimal_tail" // only the last four bytes of a five-byte card are used
	HexTail         CardFormat = "hex_tail"
	Wiegand         CardFormat = "wiegand" // 18824910 for 188,24910
)

// CardFormats returns the formats that scanning a test card can detect, simplest first.
func CardFormats() []CardFormat {
	return []CardFormat{Decimal, DecimalReversed, Hex, HexReversed, DecimalTail, HexTail, Wiegand}
}

// IsKnown reports whether f is one of the formats.
func (f CardFormat) IsKnown() bool {
	return f == UntestedFormat || slices.Contains(CardFormats(), f)
}

// IsReversed reports whether f has the least significant byte first.
func (f CardFormat) IsReversed() bool { return f == DecimalReversed || f == HexReversed }

// IsHex reports whether f reads digits as hexadecimal.
func (f CardFormat) IsHex() bool { return f == Hex || f == HexReversed || f == HexTail }

// Parse parses the output of a card reader. It returns an invalid.Field named card if the text is malformed or the
// format is unknown.
func (f CardFormat) Parse(text string) (Identifier, error) {
	id := Identifier{Card, storedCard(f.number(BareCard(text)))}
	if id.Value == "" {
		return id, invalid.New("card", invalid.NotCard)
	}
	return id, nil
}

var (
	// framedCard matches a number between the sentinels of a magnetic stripe, which some readers imitate.
	framedCard = regexp.MustCompile(`^[;%](.+)\?$`)
	// groupedCard matches bytes with separators, such as 04:A1:B2:C3.
	groupedCard = regexp.MustCompile(`^[[:xdigit:]]{2}([ :-][[:xdigit:]]{2}){3,}$`)
	// wiegandCard matches a facility code, a comma and a 16-bit number. The number must have all five digits, because a
	// spreadsheet that reads 188,24910 as a decimal fraction drops the last zero.
	wiegandCard = regexp.MustCompile(`^(\d{1,5}),(\d{5})$`)
)

// BareCard returns the text of a reader without the sentinels around it and the separators between its bytes.
func BareCard(text string) string {
	text = framedCard.ReplaceAllString(strings.TrimSpace(text), "$1")
	if groupedCard.MatchString(text) {
		return strings.NewReplacer(" ", "", ":", "", "-", "").Replace(text)
	}
	return text
}

// number parses text and returns the bytes of the card number, or nil if text is not a card number.
func (f CardFormat) number(text string) []byte {
	switch {
	case !f.IsKnown():
		return nil
	case f == UntestedFormat && len(text) == 2*shortCardBytes && hexCard(text) != nil:
		// Nothing is known about the reader. Eight digits are four bytes in hexadecimal, even without a letter.
		return hexCard(text)
	case f == UntestedFormat:
		return writtenCard(text)
	case f.Writes(text):
		return f.strictCard(text)
	}
	return evidentCard(text)
}

// Writes reports whether text is valid output of a reader with this format. Parse is more lenient: it also accepts text
// whose format is evident, such as a number with the prefix 0x.
func (f CardFormat) Writes(text string) bool { return f.strictCard(BareCard(text)) != nil }

// strictCard parses text strictly in the format f. It returns nil if text does not have that format.
func (f CardFormat) strictCard(text string) (b []byte) {
	switch {
	case f.IsHex():
		b = hexCard(text)
	case f == Decimal && strings.Contains(text, ","):
		// A decimal reader may also type the Wiegand notation with its comma.
		b = commaCard(text)
	case f != Wiegand:
		b = decimalCard(text)
	case len(text) > wiegandDigits:
		// A Wiegand reader omits the comma before the last five digits.
		b = commaCard(text[:len(text)-wiegandDigits] + "," + text[len(text)-wiegandDigits:])
	}

	switch {
	case f.IsReversed():
		slices.Reverse(b)
	case (f == DecimalTail || f == HexTail) && len(b) == shortCardBytes+1:
		// Drop the first of five bytes, so that the number matches that of a reader which types only four.
		return b[1:]
	}
	return b
}

// evidentCard parses a text whose format is evident: it begins with longPrefix, is a hexadecimal number of more than 32
// bits with a letter, or contains a comma. It returns nil for any other text.
func evidentCard(text string) []byte {
	if digits, found := strings.CutPrefix(strings.ToLower(text), longPrefix); found {
		return hexCard(digits)
	}
	if b := hexCard(text); len(b) > shortCardBytes && !isDigits(text) {
		return b
	}
	return commaCard(text)
}

// cardNumber returns the stored form of a number that a person has written, or "" if text is not a card number.
func cardNumber(text string) string {
	bare := BareCard(text)
	if groupedCard.MatchString(text) {
		return storedCard(hexCard(bare))
	}
	return storedCard(writtenCard(bare))
}

// writtenCard parses a number whose format is unknown. Digits alone are read as decimal, unless their count shows that
// they are hexadecimal. It returns nil for an invalid or ambiguous text.
func writtenCard(text string) []byte {
	if !isDigits(text) {
		if b := hexCard(text); b != nil {
			return b
		}
		return evidentCard(text)
	}

	b := decimalCard(text)
	switch {
	case len(b) == shortCardBytes:
		return b
	case len(text) <= 10: // Ten digits above 32 bits are ambiguous: decimal, hexadecimal, or a typo.
		return nil
	case len(text) == 14, len(text) == 20 && !strings.HasPrefix(text, "000"):
		// These are 7 or 10 bytes in hexadecimal. 20 digits that begin with 000 are a padded decimal number.
		return hexCard(text)
	}
	return b
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// decimalCard parses a decimal number. It returns nil for any other text, and for a number that is too large.
func decimalCard(text string) []byte {
	n, ok := new(big.Int).SetString(text, 10)
	if !ok || !isDigits(text) {
		return nil
	}
	return fitCard(n)
}

// hexCard parses a hexadecimal number of up to 32 bits, or of exactly one of the cardSizes. It returns nil otherwise.
func hexCard(text string) []byte {
	if n, err := strconv.ParseUint(text, 16, 32); err == nil {
		return binary.BigEndian.AppendUint32(nil, uint32(n))
	}
	b, err := hex.DecodeString(text)
	if err != nil || !slices.Contains(cardSizes, len(b)) {
		return nil
	}
	return b
}

// commaCard parses the Wiegand notation, such as 188,24910, in which each part becomes two bytes. It returns nil for
// any other text.
func commaCard(text string) (b []byte) {
	parts := wiegandCard.FindStringSubmatch(text)
	if parts == nil {
		return nil
	}
	for _, part := range parts[1:] {
		n, err := strconv.ParseUint(part, 10, 16)
		if err != nil {
			return nil
		}
		b = binary.BigEndian.AppendUint16(b, uint16(n))
	}
	return b
}

// fitCard returns the bytes of n in the smallest of the cardSizes that holds it, or nil if n is too large.
func fitCard(n *big.Int) []byte {
	for _, size := range cardSizes {
		if n.BitLen() <= 8*size {
			return n.FillBytes(make([]byte, size))
		}
	}
	return nil
}

// storedCard returns the stored form of a card, or "" for nil.
func storedCard(b []byte) string {
	if b == nil {
		return ""
	}
	b = fitCard(new(big.Int).SetBytes(b))
	if len(b) == shortCardBytes {
		return fmt.Sprintf("%010d", binary.BigEndian.Uint32(b))
	}
	return longPrefix + hex.EncodeToString(b)
}
