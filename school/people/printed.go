package people

import (
	"context"
	"io"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
)

// A printed card has a random code that hadir generates, and that a kiosk scans. An enrolled card is an existing chip
// card whose number was assigned to a user. This file issues and replaces printed cards.

// IssueCards issues a printed card to each of the given users who is active and has no such card. The caller must be an
// administrator. After an error, a repeated call issues the rest.
func IssueCards(ctx context.Context, c *access.Caller, random io.Reader, users []uint64) error {
	var active Picked
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		active, err = PickActive(s, users)
		return err
	}); err != nil {
		return err
	}

	lacking := WithoutPrintedCard(Coming{People: active.Users})
	return changeEach(ctx, c, lacking, func(user uint64) error { return issueCard(ctx, c, random, user) })
}

// WithoutPrintedCard returns the ids of the people in some groups who have no printed card.
func WithoutPrintedCard(groups ...Coming) (ids []uint64) {
	for _, g := range groups {
		for _, u := range g.People {
			if u.PrintedCard == "" {
				ids = append(ids, u.ID)
			}
		}
	}
	return ids
}

// CountCards returns how many active users have a printed card, and how many an enrolled one.
func CountCards(tx structure.Reader) (printed, enrolled int, err error) {
	err = eachActive(unchecked.Tx(tx), func(u attendance.User) {
		if u.PrintedCard != "" {
			printed++
		}
		if u.Card != "" {
			enrolled++
		}
	})
	return printed, enrolled, err
}

// ReplaceCard makes the printed card of a user invalid, and issues another. Under the same key it does so once.
func ReplaceCard(ctx context.Context, c *access.Caller, random io.Reader, key string, user uint64) error {
	// An identifier without a value removes the card.
	if err := SetBadge(ctx, c, key, user, attendance.Identifier{Kind: attendance.PrintedCard}); err != nil {
		return err
	}
	return issueCard(ctx, c, random, user)
}

// issueCard gives a user a printed card with a new code. It has no effect on a user who already has one.
func issueCard(ctx context.Context, c *access.Caller, random io.Reader, user uint64) error {
	card, err := attendance.NewPrintedCard(random)
	if err != nil {
		return err
	}
	return c.CardStep(ctx, user, card)
}

// barcodes stores the setting that AdmitsBarcodes reports.
var barcodes = items.Plain[bool](attendance.BarcodesItem)

// AdmitsBarcodes reports whether kiosks accept a barcode with a pupil's school number (NIS) or national number (NISN)
// as a card.
func AdmitsBarcodes(tx structure.Reader) (bool, error) {
	admits, _, err := barcodes.Get(unchecked.Tx(tx))
	return admits, err
}

// SetBarcodes sets what AdmitsBarcodes reports.
func SetBarcodes(ctx context.Context, c *access.Caller, key string, admit bool) error {
	put, err := barcodes.Put(admit)
	if err != nil {
		return err
	}
	_, err = c.Change(ctx, key, put)
	return err
}
