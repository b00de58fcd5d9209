package attendance

import (
	"fmt"
	"io"
	"math/big"
	"strings"
)

// A printed card is a paper card with a random QR code, which the school prints itself. The code contains only digits,
// because a scanner acts as a keyboard and types digits the same way in every layout. The code is longer than any other
// card number. It just fits the smallest QR code with error correction level Q, which survives 25% damage.
const (
	printedPrefix = "9"
	printedDigits = 26 // after the prefix: 86 random bits
)

// NewPrintedCard returns a printed card with a new code. random must be cryptographically secure.
func NewPrintedCard(random io.Reader) (Identifier, error) {
	var b [32]byte // 256 bits make the bias of the modulo negligible.
	if _, err := io.ReadFull(random, b[:]); err != nil {
		return Identifier{}, fmt.Errorf("cannot generate the code of a card: %w", err)
	}
	return printedCardOf(b), nil
}

func printedCardOf(random [32]byte) Identifier {
	n, limit := new(big.Int).SetBytes(random[:]), new(big.Int).Exp(big.NewInt(10), big.NewInt(printedDigits), nil)
	return Identifier{PrintedCard, fmt.Sprintf("%s%0*d", printedPrefix, printedDigits, n.Mod(n, limit))}
}

// IsPrintedCode reports whether a text has the form of the code of a printed card.
func IsPrintedCode(text string) bool {
	digits, found := strings.CutPrefix(text, printedPrefix)
	return found && len(digits) == printedDigits && strings.Trim(digits, "0123456789") == ""
}

// IsScanned reports whether identifiers of this kind are read by a scanner or a camera, as a QR code or a barcode.
// Staff cannot enter such an identifier for a user.
func (k IdentifierKind) IsScanned() bool { return k == PrintedCard || k == Barcode || k == Ambiguous }

// HasNumber reports whether a text is the user's pupil number within the school (NIS) or the national one (NISN).
func (u User) HasNumber(text string) bool {
	return text != "" && (u.Has(Identifier{NIS, text}) || u.Has(Identifier{NISN, text}))
}

// Indexed returns all identifiers under which the store indexes the user: [User.Identifiers] and the printed card. The
// printed card's code is a secret, and must appear only on the card and in the store. The identifiers of a removed user
// are free for others, so she has none here.
func (u User) Indexed() []Identifier {
	if u.Removed {
		return nil
	}
	if u.PrintedCard == "" {
		return u.Identifiers()
	}
	return append(u.Identifiers(), Identifier{PrintedCard, u.PrintedCard})
}
