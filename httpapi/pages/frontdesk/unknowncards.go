package frontdesk

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/undo"
	"github.com/hadir-school/hadir/ui"
)

// When a device reads a card that belongs to no user, the front desk (the teacher on duty) sees it in a list, and can
// find out whose card it is. This file builds that list, and the list of the links that can be undone.

// readUnknownCards lists the badges (cards or PINs) that were used at a device but belong to no user, each with its
// first check-in. It covers today, and a night session that is still running.
func (b Rows) readUnknownCards(cards *people.FormerCards, d *DeskBoard) error {
	firsts, err := people.UnknownBadges(b.Tx, b.since, b.day)
	if err != nil {
		return err
	}
	// Show the newest badges first, as many as the list has room for.
	d.AllCards = len(firsts)
	for _, seq := range slices.Backward(firsts[max(0, len(firsts)-maxRowsOf(d)):]) {
		row, _, err := ReadUnknownCard(b.Tx, cards, seq)
		if err != nil {
			return err
		}
		d.Cards = append(d.Cards, row)
	}
	return nil
}

// readLinkedCards lists today's latest links of unknown badges. The printed report omits them.
func (b Rows) readLinkedCards(d *DeskBoard) error {
	if d.IsWhole {
		return nil
	}
	links, err := undo.CardLinks(b.Tx, b.since, maxDeskRows)
	if err != nil {
		return err
	}
	for _, link := range links {
		name, err := page.NamesOf(b.Tx)(link.UserID)
		if err != nil {
			return err
		}
		class, err := schoolday.ClassOf(b.Tx, link.UserID)
		if err != nil {
			return err
		}
		at := page.Zone(b.Tx.Params().Zone).Local(link.At)
		d.Linked = append(d.Linked, LinkedCard{Name: name, Class: class, At: at, Undo: ui.Undo{Seq: link.ID}})
	}
	return nil
}

// ReadUnknownCard returns today's check-in of an unknown badge, and the badge.
func ReadUnknownCard(
	tx *access.Scope, cards *people.FormerCards, seq uint64,
) (row UnknownCard, badge attendance.Identifier, err error) {
	tap, sender, err := people.UnknownBadge(tx, seq)
	if err != nil {
		return row, badge, err
	}
	device, err := people.DeviceName(tx, sender)
	if err != nil {
		return UnknownCard{}, attendance.Identifier{}, err
	}
	former, err := cards.Holder(tx, tap.Badge)
	if err != nil {
		return UnknownCard{}, attendance.Identifier{}, err
	}

	at := page.Zone(tx.Params().Zone).Local(tap.At)
	row = UnknownCard{Seq: seq, Badge: BadgeView(tap.Badge), At: at, Device: device, IsReplaced: former.ID != 0}
	if former.Role == attendance.Student {
		row.Former = tx.NameInSchool(former.ID, former.Name)
	}
	if tap.Badge.Kind.IsScanned() {
		row.ByHand = tap.Day.String()
	}
	return row, tap.Badge, nil
}

// BadgeView returns a PIN in full, and of a card only the last four characters. They are enough to tell cards apart,
// but not to check in.
func BadgeView(id attendance.Identifier) Badge {
	b := Badge{Kind: id.Kind.String(), Digits: id.Value}
	if id.Kind != attendance.MachinePIN {
		b.Digits = id.Value[max(0, len(id.Value)-4):]
	}
	return b
}
