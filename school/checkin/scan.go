package checkin

import (
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// inEitherBase returns the card of a scan. An untested reader may write either base, so if the usual reading has no
// holder and the other has one, the other counts.
func inEitherBase(tx *store.ReadTx, req Request) (attendance.Identifier, error) {
	usual := req.Body.Badge
	digits := len(attendance.BareCard(req.Scan))
	if req.Format != attendance.UntestedFormat || digits != 8 && digits != 10 {
		return usual, nil
	}
	for _, format := range []attendance.CardFormat{req.Format, attendance.Decimal, attendance.Hex} {
		card, notCard := format.Parse(req.Scan)
		if notCard != nil {
			continue
		}
		if holder, err := tx.HolderID(card); holder != 0 || err != nil {
			return card, err
		}
	}
	return usual, nil
}

// minNewCardDigits tells an unknown NIS from a new card, which the front desk may link to a pupil.
const minNewCardDigits = 7

// badgeOf returns what the text of a kiosk means in the present state. card is what it means in the format of the
// reader; zero for nothing.
//
// Where the school admits barcodes, a text can be the card of one user and the NIS of another. It is then the badge of
// neither, and its time waits at the front desk.
func badgeOf(tx *store.ReadTx, text string, card attendance.Identifier) (none attendance.Identifier, err error) {
	admits, err := people.AdmitsBarcodes(tx)
	if err != nil {
		return none, err
	}
	barcode, notBarcode := attendance.ParseIdentifier(attendance.Barcode, text)
	if admits && notBarcode == nil && card.Kind != attendance.PrintedCard {
		byNumber, err := tx.HolderID(barcode)
		if err != nil {
			return attendance.Identifier{}, err
		}
		byCard, err := tx.HolderID(card)
		if err != nil {
			return attendance.Identifier{}, err
		}

		isNumber := strings.Trim(barcode.Value, "0123456789./-") == ""
		mayBeCard := card != none && (byCard != 0 || len(barcode.Value) >= minNewCardDigits)
		switch {
		case byNumber != 0 && byCard != 0 && byNumber != byCard:
			return attendance.Identifier{Kind: attendance.Ambiguous, Value: barcode.Value}, nil
		case byNumber != 0, isNumber && !mayBeCard:
			return barcode, nil
		}
	}

	if card == none {
		return none, problem.InvalidField("card", invalid.NotCard)
	}
	return card, nil
}
