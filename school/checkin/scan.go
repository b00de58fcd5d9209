package checkin

import (
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// A kiosk is a browser with a card or barcode reader, which types what it has scanned as plain text. This file
// determines which badge (identifier of a person) that text stands for. It may be a card number in decimal or
// hexadecimal, or the barcode of a pupil number (NIS or NISN).

// inEitherBase returns the card of a scan. A reader whose format is untested may write decimal or hexadecimal digits.
// So if the usual interpretation, req.Body.Badge, has no holder, inEitherBase tries both bases, and returns the first
// card that has one.
func inEitherBase(tx *store.ReadTx, req Request) (attendance.Identifier, error) {
	usual := req.Body.Badge
	digits := len(attendance.BareCard(req.Scan))
	// Only a number of 8 or 10 digits is tried in both bases.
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

// minNewCardDigits is the length from which an unknown number counts as a new card, which the front desk (the teacher
// on duty) may link to a pupil. A shorter one counts as an unknown pupil number.
const minNewCardDigits = 7

// badgeOf returns the badge that a kiosk's text stands for. card is the text as a card number in the reader's format,
// or zero if the text is not a valid card number.
//
// If the school accepts barcodes, a text can be the card of one user and the pupil number of another. The badge is then
// Ambiguous, and the check-in waits for the front desk.
func badgeOf(tx *store.ReadTx, text string, card attendance.Identifier) (none attendance.Identifier, err error) {
	admits, err := people.AdmitsBarcodes(tx)
	if err != nil {
		return none, err
	}
	barcode, notBarcode := attendance.ParseIdentifier(attendance.Barcode, text)
	// Look the text up both as a pupil number and as a card. A code that hadir has printed is never a pupil number.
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
		if mayBeCard && byNumber == 0 && byCard == 0 {
			// The number of a removed pupil stays a barcode, so that it counts if the removal is undone.
			isRemoved, err := isRemovedNumber(tx, barcode.Value)
			if err != nil || isRemoved {
				return barcode, err
			}
		}
		switch {
		case byNumber != 0 && byCard != 0 && byNumber != byCard:
			return attendance.Identifier{Kind: attendance.Ambiguous, Value: barcode.Value}, nil
		case byNumber != 0, isNumber && !mayBeCard: // a known pupil number, or an unknown number that cannot be a card
			return barcode, nil
		}
	}

	if card == none {
		return none, problem.InvalidField("card", invalid.NotCard)
	}
	return card, nil
}

// isRemovedNumber reports whether a text is the pupil number of a removed user.
func isRemovedNumber(tx *store.ReadTx, text string) (bool, error) {
	for id := range tx.RemovedUsers() {
		if u, err := tx.User(id); err != nil || u.HasNumber(text) {
			return err == nil, err
		}
	}
	return false, nil
}
